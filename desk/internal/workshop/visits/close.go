package visits

import (
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record"
)

var errChanged = i18n.NewError("desk_conflict", i18n.M("visit.changed"))

// Close ends a visit at which no work was done, and removes it from the list of vehicles in the workshop.
func (s *Service) Close(ctx context.Context, by authz.Principal, id string) error {
	return s.commit(ctx, id, func(tx *submit.Tx) error {
		v, err := load(tx.Tx, by, id)
		if err != nil || v.State == Closed {
			return err
		}
		if !v.Closable() {
			return errChanged
		}
		v.State = Closed
		return errors.Join(v.audit(tx.Tx, by, "visit.closed"), s.advance(tx, by, v, Progress{Stage: Collected}))
	})
}

// Discard deletes everything in a visit that is not on the log: the draft, refused records and unsent files.
// It fails if the visit has changed since the given revision.
func (s *Service) Discard(ctx context.Context, by authz.Principal, id string, revision int64) error {
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		v, err := load(tx, by, id)
		if err != nil {
			return err
		}
		if v.Revision != revision {
			return errChanged
		}
		if err := retractRefused(tx, v); err != nil {
			return err
		}
		if err := submit.Discard(tx, id); err != nil {
			return err
		}
		if err := v.audit(tx, by, "visit.discarded"); err != nil {
			return err
		}
		if v.Stage == "" {
			return tx.Exec(`DELETE FROM visits WHERE id = ?`, id)
		}
		if v.WorkID == 0 {
			v.Lines, v.Operations, v.Details = nil, nil, Details{Day: v.Day, Rate: v.Rate, VAT: v.VAT}
		}
		v.Revision++
		return Put(tx, v)
	})
}

// DismissRefusal deletes a visit's refused records. Refused mileage and work become editable again.
func (s *Service) DismissRefusal(ctx context.Context, by authz.Principal, id string) error {
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		v, err := load(tx, by, id)
		if err != nil || !v.Outcome.Has(submit.Refused) {
			return err
		}
		if err := retractRefused(tx, v); err != nil {
			return err
		}
		return errors.Join(Put(tx, v), v.audit(tx, by, "visit.discarded"))
	})
}

func (v *Visit) audit(tx *store.Tx, by authz.Principal, action string) error {
	event := audit.Event{Account: by.Account, Action: action}
	if v.Vehicle != "" {
		event.Subject = record.VehicleSubject(v.Vehicle)
	}
	return audit.Record(tx, event)
}
