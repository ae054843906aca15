package authz

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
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
