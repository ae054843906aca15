package authz

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Permission names something that a user may do.
type Permission string

// The permissions.
const (
	OwnAccount     Permission = "account.own"     // open the home page and manage one's own credentials
	ViewVehicles   Permission = "vehicles.view"   // search, read histories, download proofs and reports
	ShareVehicles  Permission = "vehicles.share"  // create and revoke buyers' links
	ViewVisits     Permission = "visits.view"     // see the workshop's current and queued visits
	EnterVisits    Permission = "visits.enter"    // check vehicles in and record work
	ViewPrices     Permission = "prices.view"     // see amounts, and attachments that may contain them
	ViewCustomers  Permission = "customers.view"  // see and search customers' contact details
	EditCustomers  Permission = "customers.edit"  // add and change customers and number plates
	EraseCustomers Permission = "customers.erase" // erase a customer's personal data
	ViewCases      Permission = "cases.view"      // read corrections, disputes, claims and parts orders
	HandleCases    Permission = "cases.handle"    // act in a case, limited further by Principal.CanSubmit
	OpenCases      Permission = "cases.open"      // open a case about a vehicle
	SignRecords    Permission = "records.sign"    // use the account's record key
	ManageAccounts Permission = "accounts.manage" // invite, change, reset and close accounts
	ViewAudit      Permission = "audit.view"      // read the desk's audit trail
	ViewStatus     Permission = "status.view"     // see the health of the log and the desk

	ViewReports      Permission = "reports.view"       // see recall progress and the statistics on members for auditors
	RecordReadings   Permission = "records.readings"   // open the record forms, and enter readings and outages
	RecordTechnical  Permission = "records.technical"  // enter inspections, scans, parts, software and modifications
	RecordCommercial Permission = "records.commercial" // enter sales, leases, insurance events and documents
	ManageProducts   Permission = "products.manage"    // publish cover, service plans, required software and recalls
	PlaceHolds       Permission = "holds.place"        // place and release legal holds
	EraseDocuments   Permission = "documents.erase"    // erase documents and values on the nodes
	ImportRecords    Permission = "records.import"     // import readings and work orders from a file
)

// Role is a named set of permissions with a scope.
type Role string

// The roles. Their values are stored.
const (
	Administrator Role = "administrator"
	Reception     Role = "reception"
	Workshop      Role = "workshop"
	Support       Role = "support"
	Arbitrator    Role = "arbitrator"
	Financier     Role = "financier"
	Customer      Role = "customer"
	Reader        Role = "reader"
)

// Roles lists the roles in the order in which forms offer them.
var Roles = []Role{Reception, Workshop, Support, Arbitrator, Financier, Customer, Reader, Administrator}

// policy is everything that a role grants. The zero value grants nothing.
type policy struct {
	permissions []Permission
	allVehicles bool     // false limits the role to the vehicles assigned to the account
	caseRecords []string // record types that the role may submit in a case
	logRole     string   // role that the account must also hold on the log to decide cases
}

var (
	staff    = []Permission{OwnAccount, ViewVehicles, ViewVisits, ViewCases, ViewReports}
	handlers = slices.Concat(staff, []Permission{HandleCases, SignRecords, RecordReadings})
	deciders = slices.Concat(handlers, []Permission{ViewPrices})
	workshop = slices.Concat(handlers, []Permission{EnterVisits, ViewCustomers, RecordTechnical})

	partsDepartment = []Permission{ViewParts, OrderParts, SupplyParts}

	support = slices.Concat(deciders, partsDepartment, []Permission{
		RecordTechnical, RecordCommercial, ManageProducts, PlaceHolds, AnswerTickets, PriceParts,
	})
	arbitration = slices.Concat(deciders, []Permission{PlaceHolds, EraseDocuments})
	finance     = slices.Concat(deciders, []Permission{
		RecordCommercial, ManageBilling, ConfigureBilling, ViewParts, ApproveOrders,
	})

	reception = slices.Concat(workshop, partsDepartment, []Permission{
		ViewPrices, EditCustomers, OpenCases, ShareVehicles, ManagePortal, RecordCommercial, ImportRecords,
		ManageBilling, AnswerTickets, ViewProfiles, MergeCustomers,
	})
	administration = slices.Concat(reception, []Permission{
		EraseCustomers, ManageAccounts, ViewAudit, ViewStatus, ManageProducts, PlaceHolds, EraseDocuments,
		ConfigureBilling, PriceParts, ApproveOrders, ManageFlows, UseFunction,
	})
)

var (
	correspondence = []string{"case.evidence/1", "case.message/1"}
	decisions      = []string{
		"correction.decided/1", "record.reattributed/1", "warranty.status/1", "warranty.appeal_decided/1",
	}

	workshopRecords  = slices.Concat(correspondence, []string{"warranty.job_report/1"})
	receptionRecords = slices.Concat(workshopRecords, []string{
		"case.withdrawn/1", "warranty.claim/1", "warranty.payment_requested/1", "warranty.appealed/1",
		"correction.requested/1", "dispute.opened/1", "dispute.answered/1", "dispute.appealed/1",
		"part.order/1", "part.return/1",
	})
	supportRecords = slices.Concat(correspondence, decisions, []string{
		"warranty.assessed/1", "part.order/1", "part.return/1", "dispute.answered/1",
	})
	arbitratorRecords = slices.Concat(correspondence, decisions, []string{
		"dispute.decided/1", "dispute.appeal_decided/1",
	})
	financierRecords = slices.Concat(correspondence, []string{"warranty.paid/1", "part.return/1"})
	allRecords       = slices.Concat(receptionRecords, supportRecords, arbitratorRecords, financierRecords)
)

var policies = map[Role]policy{
	Administrator: {permissions: administration, allVehicles: true, caseRecords: allRecords},
	Reception:     {permissions: reception, allVehicles: true, caseRecords: receptionRecords},
	Workshop:      {permissions: workshop, allVehicles: true, caseRecords: workshopRecords},
	Support:       {permissions: support, allVehicles: true, caseRecords: supportRecords, logRole: "support"},
	Arbitrator:    {permissions: arbitration, allVehicles: true, caseRecords: arbitratorRecords, logRole: "arbitrator"},
	Financier:     {permissions: finance, allVehicles: true, caseRecords: financierRecords, logRole: "financier"},
	Reader:        {permissions: slices.Concat(staff, []Permission{ViewPrices}), allVehicles: true},
	Customer:      {permissions: []Permission{OwnAccount, ViewVehicles}},

	Owner:               {permissions: owner},
	ClientAdministrator: {permissions: clientAdministrator},
	ClientCustomer:      {permissions: clientCustomer},
	ClientFinancier:     {permissions: clientFinancier},
	PortalKey:           {permissions: []Permission{SignRecords}},
}

// Valid reports whether r is one of AssignableRoles.
func (r Role) Valid() bool { return slices.Contains(Roles, r) || r.Function() != "" }

// Can reports whether the role has a permission.
func (r Role) Can(permission Permission) bool {
	if r.Function() != "" {
		return slices.Contains(functionPermissions, permission)
	}
	return slices.Contains(policies[r].permissions, permission)
}

// IsStaff reports whether the role is for the member's own staff, who see all of its vehicles.
func (r Role) IsStaff() bool { return policies[r].allVehicles }

// LogRole returns the role that an account also needs on the log, or "" if it needs none.
func (r Role) LogRole() string { return policies[r].logRole }

// Label returns the role's name for display.
func (r Role) Label() i18n.Message {
	if r.Function() != "" {
		return r.Function().Label()
	}
	if !r.Valid() && !r.IsPortal() {
		return i18n.Raw(string(r))
	}
	return i18n.M("role." + string(r))
}

// Description explains what the role is for. It is empty for an unknown role.
func (r Role) Description() i18n.Message {
	if r.Function() != "" {
		return i18n.M("function.role")
	}
	if !r.Valid() && !r.IsPortal() {
		return i18n.Message{}
	}
	return i18n.M("role." + string(r) + ".description")
}
