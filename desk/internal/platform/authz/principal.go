package authz

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// ErrForbidden is returned when a permission or scope check fails.
var ErrForbidden = i18n.NewError("forbidden", i18n.M("authz.forbidden")).WithHint(i18n.M("authz.forbidden.hint"))

// Principal is the user on whose behalf a service acts. The zero value is an anonymous visitor.
type Principal struct {
	Account int64 // account number, which appears on the log as the actor
	Name    string
	Role    Role
	Limit   *scalar.Amount // largest amount that the user may approve; nil for no limit
	// Vehicles maps the ID of each of a customer's vehicles to the time at which it was assigned to the customer.
	Vehicles map[string]time.Time

	Client int64 // the customer to which a portal account belongs; 0 on the staff site
	Signer int64 // the account whose key signs for a portal account

	// OwnedFrom maps each vehicle of a portal account to the time at which the client became its owner. Personal
	// data from before that time belongs to a previous owner.
	OwnedFrom map[string]time.Time
}

// SigningAccount returns the account whose key signs the user's records.
func (p Principal) SigningAccount() int64 { return cmp.Or(p.Signer, p.Account) }

// Actor returns the account's name on the log.
func (p Principal) Actor() string { return strconv.FormatInt(p.SigningAccount(), 10) }

// Can reports whether the user has a permission.
func (p Principal) Can(permission Permission) bool { return p.Role.Can(permission) }

// Require returns ErrForbidden unless the user has a permission.
func (p Principal) Require(permission Permission) error {
	if !p.Can(permission) {
		return ErrForbidden
	}
	return nil
}

// Scope returns the vehicles for which the user has a permission, or ErrForbidden.
func (p Principal) Scope(permission Permission) (Scope, error) {
	if err := p.Require(permission); err != nil {
		return Scope{}, err
	}
	return Scope{all: policies[p.Role].allVehicles, vehicles: p.Vehicles}, nil
}

// RequireVehicle returns ErrForbidden unless the user has a permission for the vehicle with the given ID.
func (p Principal) RequireVehicle(permission Permission, vehicle string) error {
	scope, err := p.Scope(permission)
	if err != nil || !scope.Allows(vehicle) {
		return ErrForbidden
	}
	return nil
}

// CanSubmit reports whether the user may submit a record type, such as "warranty.claim/1", in a case.
func (p Principal) CanSubmit(recordType string) bool {
	return slices.Contains(policies[p.Role].caseRecords, recordType)
}

// CheckApproval returns an *i18n.Error if an amount exceeds the user's approval limit. The second argument must be
// false if part of the total has not been disclosed to this desk. Only a user without a limit may approve such a
// total.
func (p Principal) CheckApproval(amount scalar.Amount, known bool) error {
	var reason i18n.Message
	switch {
	case p.Limit == nil:
		return nil
	case !known:
		reason = i18n.M("authz.limit.unknown", "limit", *p.Limit)
	case amount.IsZero(), amount.Currency == p.Limit.Currency && amount.Hundredths <= p.Limit.Hundredths:
		return nil
	default:
		reason = i18n.M("authz.limit.exceeded", "limit", *p.Limit, "amount", amount)
	}
	return i18n.NewError("field", reason).WithHint(i18n.M("authz.limit.hint"))
}

// CanForClient reports whether the user may access a client's data. Staff need the asStaff permission, and the
// client's own users need asClient.
func (p Principal) CanForClient(client int64, asStaff, asClient Permission) bool {
	if p.Client == 0 {
		return p.Can(asStaff)
	}
	return p.Client == client && p.Can(asClient)
}
