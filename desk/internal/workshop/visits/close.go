package visits

import (
	"context"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/record"
)

var errChanged = i18n.NewError("desk_conflict", i18n.M("visit.changed"))

// Close ends a visit at which no work was done or all of it was declined, and removes it from the list of vehicles in the workshop.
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
		if v.Stage == "" { // a refused check-in may have reserved parts
			return errors.Join(s.put(tx, v), tx.Exec(`DELETE FROM visits WHERE id = ?`, id))
		}
		before := v.Sheet.Clone()
		if v.WorkID == 0 {
			// The customer's decisions remain, and so do their jobs.
			v.Jobs = slices.DeleteFunc(v.Jobs, func(job work.Job) bool { return job.Decision.Verdict == "" })
			v.Operations, v.Details = nil, Details{Day: v.Day, Clock: v.Clock}
		}
		v.Revision++
		return errors.Join(s.put(tx, v), v.noteChanges(tx, by.Account, before),
			tx.Exec(`DELETE FROM visit_conflicts WHERE visit = ?`, id))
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
