package visits

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

// ReviewClosing is like Review, but adds the checks and reminders that apply before an order is closed.
func (s *Service) ReviewClosing(ctx context.Context, by authz.Principal, v *Visit) (*Review, error) {
	r, err := s.Review(ctx, by, v)
	if err != nil {
		return nil, err
	}
	if !v.HasWork() {
		r.Errors["work0"] = i18n.M("visit.error.work_missing")
	}
	r.checkRecalls(work.Sheet{})
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		// The user may not see the prices and contact details that are checked here.
		whole, err := load(tx, by, v.ID)
		if err != nil {
			return err
		}
		r.Unpriced, r.Unapproved = whole.Unpriced(), whole.Asked && len(whole.Estimate().Jobs) > 0
		question, err := customerQuestion(tx, whole)
		if question.Open() && !by.Can(authz.EditCustomers) {
			r.Errors[""] = i18n.M("repair.error.hidden_customer")
		}
		r.checkPrices(by, whole.Sheet)
		return err
	})
	if len(v.Conflicts) > 0 {
		r.Errors[""] = i18n.M("repair.error.conflicts")
	}
	r.addReminders()
	return r, err
}

// checkRecalls rejects the recalls that are not open for the vehicle, other than those that are already logged.
func (r *Review) checkRecalls(logged work.Sheet) {
	if r.History == nil || !r.History.Complete() {
		return
	}
	for row, job := range r.Jobs {
		if job.Campaign != "" && !slices.Contains(r.History.Recalls, job.Campaign) && !logged.HasRecall(job.Campaign) {
			r.Errors[work.JobField("campaign", row)] = i18n.M("repair.error.recall")
		}
	}
}

// checkPrices reports the prices and rates that are missing or invalid, unless the order has no prices at all.
func (r *Review) checkPrices(by authz.Principal, sheet work.Sheet) {
	if sheet.Unpriced() {
		return
	}
	problems := sheet.Missing()
	if maps.Copy(problems, sheet.Invalid()); by.Can(authz.ViewPrices) {
		maps.Copy(r.Errors, problems)
	} else if len(problems) > 0 {
		r.Errors[""] = i18n.M("repair.error.hidden_price")
	}
}

// addReminders points out details that the user has probably forgotten. Reminders never prevent an order from being
// closed.
func (r *Review) addReminders() {
	remind := func(message i18n.Message) { r.Reminders = append(r.Reminders, message) }
	for _, recall := range r.Recalls {
		if !r.HasRecall(recall.Campaign) {
			remind(i18n.M("repair.reminder.recall", "number", recall.Campaign))
		}
	}
	missing := slices.DeleteFunc(r.PlanOperations(), r.HasOperation)
	if len(missing) > 0 && (r.mentions("service") || r.mentions("oil") || len(r.Operations) > 0) {
		remind(i18n.M("repair.reminder.plan", "operations", missing))
	}
	if r.OdometerWork == "" && r.mentions("odometer") {
		remind(i18n.M("repair.reminder.odometer"))
	}
	if r.Unpriced && r.Chargeable() {
		remind(i18n.M("repair.reminder.unpriced"))
	} else if !r.Asked && len(r.Estimate().Jobs) > 0 {
		remind(i18n.M("repair.reminder.unasked"))
	}
	// This check gives only a reminder, because it has false positives: part of a name may be an ordinary word, and
	// a part number may resemble a phone number.
	words := strings.Fields(strings.Join(r.known, " "))
	for _, job := range r.Done() {
		if !privacy.Check(job.Work+"; "+job.PartNumbers(), words...).IsZero() {
			remind(i18n.M("repair.reminder.personal", "work", job.Work))
		}
	}
}

// Finish closes the given revision of an order, and signs the work and its related records. The stage becomes Ready,
// or Collected if the vehicle has left. If the order fails the checks of ReviewClosing, the error is a form.Errors.
func (s *Service) Finish(ctx context.Context, by authz.Principal, id string, revision int64, collected bool) error {
	v, err := s.Get(ctx, by, id)
	if err != nil {
		return err
	}
	review, err := s.ReviewClosing(ctx, by, v)
	if err != nil {
		return err
	}
	return s.commit(ctx, id, func(tx *submit.Tx) error {
		current, err := load(tx.Tx, by, id)
		switch {
		case err != nil:
			return err
		case current.Revision != revision, v.Revision != revision, current.Reading() == nil:
			return errChanged
		case current.Work() != nil:
			return nil // a repeated request
		case len(review.Errors) > 0:
			return review.Errors
		}
		if err := retractRefused(tx.Tx, current); err != nil {
			return err
		}
		// A new customer has approved nothing, so register the customer before checking the approvals.
		if err := s.register(tx.Tx, by, current); err != nil {
			return err
		}
		if current.Asked && len(current.Estimate().Jobs) > 0 {
			return form.Errors{"approval": i18n.M("repair.error.unapproved")}
		}
		if err := s.signWork(tx, by, current, review); err != nil {
			return err
		}
		if collected || current.Stage == Collected {
			return s.advance(tx, by, current, Progress{Stage: Collected})
		}
		return s.advance(tx, by, current, Progress{Stage: Ready})
	})
}

// signWork signs the visit's work, parts, software updates and odometer replacement, and schedules its recall remedies.
func (s *Service) signWork(tx *submit.Tx, by authz.Principal, v *Visit, review *Review) (err error) {
	v.Currency, v.Jobs, v.Itemised = review.Currency, v.FilledJobs(), true
	// The review of a user who cannot see prices has not checked them, or a price on a job whose text was cleared.
	if len(v.Invalid()) > 0 || slices.ContainsFunc(v.Jobs, work.Job.Blank) {
		return form.Errors{"": i18n.M("repair.error.hidden_price")}
	}
	if err := v.waiveApproval(tx.Tx, by); err != nil {
		return err
	}
	if v.BillVersion = 0; v.Chargeable() {
		v.BillVersion = v.Revision
	}
	readingOut, err := signOdometerWork(tx, by, v)
	if err != nil {
		return err
	}
	entry := v.workEntry(tx.Zone, readingOut)
	if entry.Attachments, err = attachments.Unsigned(tx.Tx, v.ID); err != nil {
		return err
	}
	if entry.Refs, err = comebackRefs(tx.Tx, v); err != nil {
		return err
	}
	v.State, v.Account = Closed, by.Account
	if v.WorkID, err = v.signStep(tx, by, WorkStep, "visit.work_recorded", entry); err != nil {
		return err
	}
	if err := errors.Join(v.noteCommitments(*v.Work()), v.note(tx.Tx, Event{Account: by.Account, Kind: "closed"})); err != nil {
		return err
	}
	for _, c := range v.components() {
		if _, err := v.signOnce(tx, by, c.step, "visit.component_recorded", c.Entry); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(v.Done(), func(job work.Job) bool { return job.Campaign != "" }) {
		if err := s.jobs.Enqueue(tx.Tx, remedyJob, v.ID); err != nil {
			return err
		}
	}
	return s.closeEarlierVisits(tx, by, v)
}

// comebackRefs returns the leaf hash of the earlier order's work, if the order is a comeback.
func comebackRefs(tx *store.Tx, v *Visit) ([]string, error) {
	return store.All(tx, store.Column[string], `SELECT leaf FROM visits o JOIN records r ON r.id = work_id
		WHERE o.id = ? AND o.vehicle = ? AND r.state = 'accepted'`, v.Comeback, v.Vehicle)
}

// signOnce signs the record for a step and returns its leaf hash. It skips signing if the log accepted that step
// during an earlier attempt to close the order.
func (v *Visit) signOnce(tx *submit.Tx, by authz.Principal, step, action string, entry submit.Entry) (string, error) {
	if v.stepRecord(step) == nil {
		if _, err := v.signStep(tx, by, step, action, entry); err != nil {
			return "", err
		}
	}
	return v.stepRecord(step).Leaf, nil
}

// signOdometerWork signs any work on the odometer, and returns the leaf hash of the reading after it.
func signOdometerWork(tx *submit.Tx, by authz.Principal, v *Visit) (after string, err error) {
	if v.OdometerWork == "" {
		return "", nil
	}
	value, unit, _ := form.ParseReading(v.OdometerAfter, v.Unit)
	entry := readingEntry(v.Vehicle, value, unit, requiredConfirmations(value))
	entry.Body = entry.Body.With("purpose", jcs.Text("after_replacement"))
	if after, err = v.signOnce(tx, by, "/new-reading", "visit.odometer_recorded", entry); err != nil {
		return "", err
	}
	entry.Type = rectype.OdometerReplaced
	entry.Body = jcs.Make(text("after_ref", after), text("before_ref", v.ReadingLeaf()), text("kind", v.OdometerWork))
	if _, err := v.signOnce(tx, by, "/odometer", "visit.odometer_recorded", entry); err != nil {
		return "", err
	}
	return after, readmodel.NoteVisit(tx.Tx, readmodel.Visit{VIN: v.Vehicle, Value: value, Unit: unit, At: tx.Now()})
}

// closeEarlierVisits closes the vehicle's older check-ins that never led to any work.
func (s *Service) closeEarlierVisits(tx *submit.Tx, by authz.Principal, v *Visit) error {
	ids, err := store.All(tx.Tx, store.Column[string],
		`SELECT id FROM visits WHERE vehicle = ? AND id < ? AND state = ? AND stage = ?`, v.Vehicle, v.ID, Open, Diagnosing)
	if err != nil {
		return err
	}
	for _, id := range ids {
		earlier, err := load(tx.Tx, by, id)
		if err != nil {
			return err
		}
		if !earlier.Closable() || earlier.Notes != "" || earlier.HasDeclined() {
			continue
		}
		earlier.State = Closed
		if err := s.advance(tx, by, earlier, Progress{Stage: Collected}); err != nil {
			return err
		}
	}
	return nil
}
