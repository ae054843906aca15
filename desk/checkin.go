package desk

import (
	"context"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// Line is one item of work, as typed on the check-in form.
type Line struct{ Work, Part, Price, Pay, Campaign string }

// CheckIn checks a vehicle in on behalf of an account, whose role must allow that. Warnings about the mileage are
// confirmed automatically. Without lines, the visit stays open. Error codes: field, forbidden, key_unknown.
func (d *Desk) CheckIn(ctx context.Context, account int64, vin, mileage string, lines ...Line) error {
	user, err := d.app.Auth.Lookup(ctx, account)
	if err != nil {
		return err
	}
	draft := d.app.Visits.Begin(ctx, vin)
	edit := visits.Edit{ID: draft.ID, Input: draft.Input}
	edit.Mileage = mileage
	for _, l := range lines {
		edit.Jobs = append(edit.Jobs, work.Job{
			Work: l.Work, Part: l.Part, Price: l.Price, Pay: l.Pay, Campaign: l.Campaign,
		})
	}
	for {
		blocked, err := d.app.Visits.Save(ctx, user.Principal, edit)
		switch {
		case blocked == nil:
			return err
		case len(blocked.Errors) > 0:
			return blocked.Errors
		case blocked.KeyUnknown:
			return fault.New("key_unknown", "", "the record key of account "+user.Actor()+" is not registered on the log")
		}
		for _, warning := range blocked.Warnings {
			edit.Acknowledged = append(edit.Acknowledged, warning.Token)
		}
	}
}
