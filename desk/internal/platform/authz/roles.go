package authz

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/rectype"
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

// policy is what a role grants besides its permissions. The zero value grants nothing.
type policy struct {
	allVehicles bool     // false limits the role to the vehicles assigned to the account
	caseRecords []string // record types that the role may submit in a case
	logRole     string   // role that the account must also hold on the log to decide cases
}

var (
	correspondence = []string{rectype.CaseEvidence, rectype.CaseMessage}
	decisions      = []string{
		rectype.CorrectionDecided, rectype.RecordReattributed, rectype.WarrantyStatus, rectype.WarrantyAppealDecided,
	}

	workshopRecords  = slices.Concat(correspondence, []string{rectype.WarrantyJobReport})
	receptionRecords = slices.Concat(workshopRecords, []string{
		rectype.CaseWithdrawn, rectype.WarrantyClaim, rectype.WarrantyPaymentRequested, rectype.WarrantyAppealed,
		rectype.CorrectionRequested, rectype.DisputeOpened, rectype.DisputeAnswered, rectype.DisputeAppealed,
		rectype.PartOrder, rectype.PartReturn,
	})
	supportRecords = slices.Concat(correspondence, decisions, []string{
		rectype.WarrantyAssessed, rectype.PartOrder, rectype.PartReturn, rectype.DisputeAnswered,
	})
	arbitratorRecords = slices.Concat(correspondence, decisions, []string{
		rectype.DisputeDecided, rectype.DisputeAppealDecided,
	})
	financierRecords = slices.Concat(correspondence, []string{rectype.WarrantyPaid, rectype.PartReturn})
	allRecords       = slices.Concat(receptionRecords, supportRecords, arbitratorRecords, financierRecords)
)

var policies = map[Role]policy{
	Administrator: {allVehicles: true, caseRecords: allRecords},
	Reception:     {allVehicles: true, caseRecords: receptionRecords},
	Workshop:      {allVehicles: true, caseRecords: workshopRecords},
	Support:       {allVehicles: true, caseRecords: supportRecords, logRole: "support"},
	Arbitrator:    {allVehicles: true, caseRecords: arbitratorRecords, logRole: "arbitrator"},
	Financier:     {allVehicles: true, caseRecords: financierRecords, logRole: "financier"},
	Reader:        {allVehicles: true},
}

// Valid reports whether r is one of AssignableRoles.
func (r Role) Valid() bool { return slices.Contains(Roles, r) || r.Function() != "" }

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
