package visits

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

// ReviewClosing is like Review, but adds the checks and reminders that apply before an order is closed.
func (s *Service) ReviewClosing(ctx context.Context, by authz.Principal, v *Visit) (*Review, error) {
	r, err := s.Review(ctx, by, v)
	if err != nil {
		return nil, err
	}
	if v.Order == "" {
		r.Errors["order"] = i18n.M("repair.error.number")
	}
	if !v.HasWork() {
		r.Errors["work0"] = i18n.M("visit.error.work_missing")
	}
	for i, line := range v.Lines {
		if h := r.History; line.Campaign != "" && h != nil && h.Complete() && !slices.Contains(h.Recalls, line.Campaign) {
			r.Errors["campaign"+strconv.Itoa(i)] = i18n.M("repair.error.recall")
		}
	}
	r.addReminders()
	return r, nil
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
	if r.Stage == AwaitingApproval {
		remind(i18n.M("repair.reminder.unapproved"))
	}
	if r.Decision.Declined() {
		remind(i18n.M("repair.reminder.declined"))
	}
	if r.Decision.Approved && r.Bill().Gross.Hundredths > r.Decision.Gross.Hundredths {
		remind(i18n.M("repair.reminder.estimate", "amount", r.Decision.Gross))
	}
	// This check gives only a reminder, because it has false positives: part of a name may be an ordinary word, and
	// a part number may resemble a phone number.
	words := strings.Fields(strings.Join(r.known, " "))
	for _, line := range r.FilledLines() {
		if !privacy.Check(line.Work+"; "+line.Part, words...).IsZero() {
			remind(i18n.M("repair.reminder.personal", "work", line.Work))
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
		if err := s.signWork(tx, by, current, review); err != nil {
			return err
		}
		if err := s.register(tx.Tx, by, current); err != nil {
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
	v.Currency = review.Currency
	// An autosave may have left a price on a line whose work was cleared. Check for this here, because prices are
	// hidden from the review when the user is a mechanic.
	priceOnly := slices.ContainsFunc(v.Lines, func(line Line) bool { return line.Work == "" && line.Price != "" })
	if priceOnly || len(v.validatePrices()) > 0 {
		return form.Errors{"": i18n.M("repair.error.hidden_price")}
	}
	// Add labour to the line prices and clear the hourly rate, so that erased prices cannot be recalculated.
	v.Lines, v.Rate, v.Decision = v.PricedLines(), "", Decision{}
	v.Order = cmp.Or(v.Order, v.CreatedAt.In(tx.Zone).Format("060102")+"-"+v.ID[len(v.ID)-5:])
	readingOut, err := signOdometerWork(tx, by, v)
	if err != nil {
		return err
	}
	entry := v.workEntry(tx.Zone, readingOut)
	if entry.Attachments, err = attachments.Unsigned(tx.Tx, v.ID); err != nil {
		return err
	}
	v.State, v.Account = Closed, by.Account
	if v.WorkID, err = v.signStep(tx, by, WorkStep, "visit.work_recorded", entry); err != nil {
		return err
	}
	// Name each step after its content rather than its position, because the lines may have changed since a refused
	// attempt.
	occurrences := map[[sha256.Size]byte]int{}
	for _, entry := range v.componentEntries() {
		digest := sha256.Sum256(entry.Body.Bytes())
		occurrences[digest]++
		step := fmt.Sprintf("/component-%d-%x", occurrences[digest], digest[:8])
		if _, err := v.signOnce(tx, by, step, "visit.component_recorded", entry); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(v.Lines, func(line Line) bool { return line.Campaign != "" }) {
		if err := s.jobs.Enqueue(tx.Tx, remedyJob, v.ID); err != nil {
			return err
		}
	}
	return s.closeEarlierVisits(tx, by, v)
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
		if !earlier.Closable() || earlier.Notes != "" {
			continue
		}
		earlier.State = Closed
		if err := s.advance(tx, by, earlier, Progress{Stage: Collected}); err != nil {
			return err
		}
	}
	return nil
}
