package visits

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/record/jcs"
)

// AmendOrders lets a user change a closed order.
var AmendOrders = authz.Permit("orders.amend", authz.Administrator, authz.Reception)

var errNotClosed = i18n.NewError("desk_conflict", i18n.M("repair.error.not_closed"))

// Amendment is a change of a closed order.
type Amendment struct {
	Edit
	Reason  string
	Preview bool // only show the form again
	Late    bool // the user accepts the order's late edits, which the form includes
}

// BeginAmendment returns a closed order as the amendment's form first shows it, which includes any late edits.
func (s *Service) BeginAmendment(ctx context.Context, by authz.Principal, id string) (*Review, error) {
	return s.Amend(ctx, by, Amendment{Edit: Edit{ID: id, posted: map[string]bool{}}, Preview: true})
}

// Amend changes a closed order, and corrects its records on the log. The mileage and work on the odometer cannot be
// amended here. If the amendment is a preview or has errors, nothing changes and the result is the review to show.
func (s *Service) Amend(ctx context.Context, by authz.Principal, a Amendment) (blocked *Review, err error) {
	if err := by.Require(AmendOrders); err != nil {
		return nil, err
	}
	var stored, proposed *Visit
	var conflicts []Conflict
	err = s.DB.View(ctx, func(tx *store.Tx) (err error) {
		stored, proposed, conflicts, err = s.propose(tx, by, a.Edit)
		return err
	})
	if err != nil {
		return nil, err
	}
	revision, unchanged := stored.Revision, proposed.sameWork(stored.Input) && proposed.Contact == Contact{} &&
		proposed.Notes == stored.Notes
	if unchanged && !a.Preview && a.Revision != revision {
		return nil, nil // a repeated request
	}
	review, err := s.Review(ctx, by, proposed)
	if err != nil {
		return nil, err
	}
	if review.Amended = stored; a.Preview {
		return review, nil
	}
	review.checkRecalls(stored.Sheet)
	review.checkPrices(by, proposed.Sheet)
	switch a.Reason = work.SingleLine(a.Reason); {
	case len(conflicts) > 0, stored.Late != nil && a.Revision != revision:
		review.Errors[""] = i18n.M("repair.error.amended_meanwhile")
	case stored.Late != nil && !a.Late:
		review.Errors["late"] = i18n.M("repair.late.confirm.error")
	case unchanged:
		review.Errors[""] = i18n.M("repair.error.no_change")
	case a.Reason == "":
		review.Errors["reason"] = i18n.M("form.required")
	case !form.IsText(a.Reason, maxNote):
		review.Errors["reason"] = i18n.M("form.too_long", "limit", maxNote)
	}
	if len(review.Errors) > 0 {
		return review, nil
	}
	return nil, s.commit(ctx, a.ID, func(tx *submit.Tx) error {
		before, v, _, err := s.propose(tx.Tx, by, a.Edit)
		if err != nil || before.Revision != revision {
			return cmp.Or(err, error(errChanged))
		}
		return s.amend(tx, by, before, v, a.Reason)
	})
}

// propose returns a closed order, and a copy with an edit applied.
func (s *Service) propose(tx *store.Tx, by authz.Principal, edit Edit) (stored, proposed *Visit, _ []Conflict, err error) {
	if stored, err = load(tx, by, edit.ID); err != nil {
		return nil, nil, nil, err
	}
	if stored.Work() == nil {
		return nil, nil, nil, errNotClosed
	}
	proposed = new(*stored)
	proposed.Input = cmp.Or(stored.Late, &stored.Input).clone()
	proposed.Notes, proposed.Driver, proposed.Assigned, proposed.Late = stored.Notes, stored.Driver, stored.Assigned, nil
	for i, job := range proposed.Jobs { // decisions may be newer than the late edits
		if current := stored.Job(job.ID); current != nil {
			proposed.Jobs[i].Decision = current.Decision
		}
	}
	proposed.Base = proposed.baseline(by).String()
	edit.complete(stored)
	m := &merger{by: by, edit: &edit, base: parseBaseline(edit.Base), sent: baseline{}, preferMine: true}
	m.merge(stored, &proposed.Input)
	proposed.OdometerWork, proposed.OdometerAfter = stored.OdometerWork, stored.OdometerAfter
	for i, job := range proposed.Jobs {
		repriced := job.Price != "" || slices.ContainsFunc(job.Lines, func(line work.Line) bool { return line.Price != "" })
		proposed.Jobs[i].PriceErased = job.PriceErased && !repriced
	}
	edit.Tidy = true
	return stored, proposed, m.conflicts, errors.Join(m.err, s.refine(tx, by, edit, proposed))
}

func (s *Service) amend(tx *submit.Tx, by authz.Principal, before, v *Visit, reason string) error {
	v.Revision++
	err := errors.Join(
		v.note(tx.Tx, Event{Account: by.Account, Kind: "amended", Note: reason}),
		v.noteChanges(tx.Tx, by.Account, before.Sheet),
		s.register(tx.Tx, by, v),
		v.audit(tx.Tx, by, "visit.amended"),
	)
	if err != nil {
		return err
	}
	if v.billKey() != before.billKey() {
		if v.BillVersion = 0; v.Chargeable() {
			v.BillVersion = v.Revision
		}
	}
	if err := s.correctLog(tx, by, before, v); err != nil {
		return err
	}
	return s.put(tx.Tx, v)
}

// billKey changes whenever the order's invoice would change.
func (v *Visit) billKey() string {
	key := fmt.Sprintln(v.Customer, v.Order, v.IncludesVAT())
	for _, job := range v.Bill().Jobs {
		key += fmt.Sprintf("%q %d\n", job.Work, job.VATRate)
		for _, c := range job.Charges {
			key += fmt.Sprintf("%s %q %q %d %s %v\n", c.Kind, c.Number, c.Name, c.Quantity, c.Unit, c.Price)
		}
	}
	return key
}

// DismissLate discards the edits that arrived after an order was closed.
func (s *Service) DismissLate(ctx context.Context, by authz.Principal, id string, revision int64) error {
	if err := by.Require(AmendOrders); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		v, err := load(tx, by, id)
		switch {
		case err != nil, v.Work() == nil, v.Late == nil && len(v.Conflicts) == 0:
			return err
		case v.Revision != revision:
			return errChanged
		}
		v.Late = nil
		return errors.Join(Put(tx, v), tx.Exec(`DELETE FROM visit_conflicts WHERE visit = ?`, id),
			v.note(tx, Event{Account: by.Account, Kind: "late_dismissed"}))
	})
}

// Correction explains how the vehicle's history differs from a closed order, for example after a dispute. It returns
// the zero message if they agree, or if the history cannot be read.
func (s *Service) Correction(ctx context.Context, v *Visit) i18n.Message {
	if v.Work() == nil || !v.HasWork() || s.Log.Offline() {
		return i18n.Message{}
	}
	history, err := s.Model.History(ctx, v.Vehicle)
	if err != nil || v.Outcome.Has(submit.Pending) {
		return i18n.Message{}
	}
	switch entry := history.Meaning.Effective.Entry(v.Work().Leaf); {
	case entry == nil:
	case entry.Current == nil:
		return i18n.M("repair.history.removed")
	case !sameJobs(entry.Current.Body, v.workEntry(time.UTC, "").Body):
		return i18n.M("repair.history.differs")
	}
	return i18n.Message{}
}

func sameJobs(a, b jcs.Value) bool {
	return slices.EqualFunc(recbody.LinesOf(a), recbody.LinesOf(b), func(a, b recbody.Line) bool {
		return a.Correction == b.Correction && a.Pay == b.Pay && a.Hours100 == b.Hours100
	})
}

// LateJobs names the jobs that the late edits add, change or remove.
func (v *Visit) LateJobs() (names []string) {
	if v.Late == nil {
		return nil
	}
	for _, job := range v.Late.FilledJobs() {
		if stored := v.Job(job.ID); stored == nil || !maps.Equal(jobBaseline(everything, *stored), jobBaseline(everything, job)) {
			names = append(names, job.Work)
		}
	}
	for _, job := range v.Jobs {
		if v.Late.Job(job.ID) == nil {
			names = append(names, job.Work)
		}
	}
	return names
}
