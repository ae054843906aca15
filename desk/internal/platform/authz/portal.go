package authz

import (
	"slices"
)

// The permissions that concern the portal.
const (
	ManagePortal   Permission = "portal.manage"   // staff: decide applications, and manage clients' accounts and vehicles
	UsePortal      Permission = "portal.use"      // open the portal's home page, notifications and settings
	RequestService Permission = "service.request" // book, approve estimates, upload receipts and request corrections
	ViewInvoices   Permission = "invoices.view"   // see the client's own costs and invoices
	ViewFleet      Permission = "fleet.view"      // see the reports on a corporate client's fleet
	ManageClient   Permission = "client.manage"   // manage the accounts and settings of one's own company
)

// The roles of portal accounts. They never apply to an account on the staff site.
const (
	Owner               Role = "owner"
	ClientAdministrator Role = "client_administrator"
	ClientCustomer      Role = "client_customer"
	ClientFinancier     Role = "client_financier"
)

// PortalKey is the role of the account that signs records on behalf of all portal users. Nobody can sign in to that
// account.
const PortalKey Role = "portal_key"

var (
	// CompanyRoles lists the roles within a corporate client.
	CompanyRoles = []Role{ClientCustomer, ClientFinancier, ClientAdministrator}
	// PortalRoles lists all roles of portal accounts.
	PortalRoles = slices.Concat([]Role{Owner}, CompanyRoles)
)

var (
	portalUser = []Permission{OwnAccount, UsePortal, ViewVehicles}
	owner      = slices.Concat(portalUser, []Permission{RequestService, SignRecords, ViewInvoices, ShareVehicles})

	clientCustomer = slices.Concat(portalUser, []Permission{ViewFleet, RequestService, SignRecords, ViewParts, OrderParts})

	clientFinancier = slices.Concat(portalUser, []Permission{ViewFleet, ViewInvoices, ViewParts, ApproveOrders})

	clientAdministrator = slices.Concat(clientCustomer, clientFinancier, []Permission{ManageClient, ShareVehicles})
)

// IsPortal reports whether the role is for an account on the portal.
func (r Role) IsPortal() bool { return slices.Contains(PortalRoles, r) }
