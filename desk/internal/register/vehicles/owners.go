package vehicles

import (
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/scalar"
)

// dailyRecords limits the records that portal users can add per vehicle per day, because records cannot be removed
// from the log.
const dailyRecords = 20

var (
	errNoPortalKey = i18n.NewError("unreachable", i18n.M("portal.no_key"))
	errDailyLimit  = i18n.NewError("overloaded", i18n.M("portal.daily_limit"))
)

// OwnedHistory returns the current history of one of a portal user's vehicles, or ErrSold or ErrUnknown.
func (s *Service) OwnedHistory(ctx context.Context, by authz.Principal, vin string) (*readmodel.History, error) {
	return s.open(ctx, by, vin, s.cfg.Model.History)
}

// OwnPlate returns the number plate for a portal user, and "" for staff.
func (s *Service) OwnPlate(ctx context.Context, by authz.Principal, vin string) (string, error) {
	if by.Client == 0 {
		return "", nil
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (string, error) { return customers.PlateOf(tx, vin, by.Client) })
}

// OwnedFrom returns the start of the user's ownership. Personal data from before that time belongs to a previous
// owner.
func OwnedFrom(by authz.Principal, history *readmodel.History) time.Time {
	from, sold := by.OwnedFrom[history.VIN], history.Ownership().LoggedAt
	if sold.After(from) {
		return sold
	}
	return from
}

// CheckSigning returns an error if the desk will not sign another record about a vehicle for a portal user.
func CheckSigning(by authz.Principal, history *readmodel.History, now time.Time) error {
	if !by.Role.IsPortal() {
		return nil
	}
	if by.Signer == 0 {
		return errNoPortalKey
	}
	recent := 0
	for _, result := range history.Results {
		if r := result.Record; r != nil && r.Actor == by.Actor() && now.Sub(r.EventTime) < 24*time.Hour {
			recent++
		}
	}
	if recent >= dailyRecords {
		return errDailyLimit
	}
	return nil
}

// checkRevocable ensures that portal users revoke only buyers' links, and only for vehicles that they still own.
func (s *Service) checkRevocable(ctx context.Context, by authz.Principal, vin, leaf string) error {
	if by.Role.IsStaff() {
		return nil
	}
	history, err := s.OwnedHistory(ctx, by, vin)
	if err != nil {
		return err
	}
	for _, grant := range s.readers(ctx, by, history).Grants {
		if grant.Leaf == leaf && grant.Revocable {
			return nil
		}
	}
	return store.ErrNotFound
}

// hideOthersCosts clears the cost of each visit that the customer did not pay for in full. This covers previous
// owners' visits, and visits with lines paid by a warranty, a campaign or the garage. Call it before applying
// filters, because a user could otherwise work out the hidden amounts by filtering by cost.
func hideOthersCosts(by authz.Principal, history *readmodel.History, events []Event) {
	if by.Role.IsStaff() {
		return
	}
	paidByOthers := func(line recbody.Line) bool { return line.Cost != "" && line.Pay != "customer" }
	for i, event := range events {
		for _, r := range event.disclosed() {
			if !ofCurrentOwner(by, history, r) || slices.ContainsFunc(recbody.LinesOf(r.Body), paidByOthers) {
				events[i].Cost, events[i].CostErased = scalar.Amount{}, false
			}
		}
	}
}

func (e Event) workTypes() (types []string) {
	for _, r := range e.disclosed() {
		for _, line := range recbody.LinesOf(r.Body) {
			if line.WorkType != "" {
				types = append(types, line.WorkType)
			}
		}
	}
	return types
}

func workTypes(events []Event) (options []form.Option) {
	var types []string
	for _, event := range events {
		types = append(types, event.workTypes()...)
	}
	slices.Sort(types)
	for _, code := range slices.Compact(types) {
		options = append(options, form.Option{Value: code, Label: Capitalised(CodeLabel("component", code))})
	}
	return options
}
