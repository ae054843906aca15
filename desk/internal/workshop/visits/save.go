package visits

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record"
)

// Save applies an edit, signs the records that the edit's Intent requires, and waits briefly for the log.
//
// If the input has errors or unacknowledged warnings, Save stores it as a draft, signs nothing and returns the
// review to show. Like SaveDraft, it returns a *ConflictError for a conflicting edit.
func (s *Service) Save(ctx context.Context, by authz.Principal, edit Edit) (blocked *Review, err error) {
	edit.Tidy, edit.final = true, edit.Intent == Complete
	v, err := s.SaveDraft(ctx, by, edit)
	if err != nil {
		return nil, err
	}
	// The review runs outside the transaction because it uses the network. Repeat it if a colleague's edit arrives
	// in the meantime.
	const attempts = 3
	for range attempts {
		review, err := s.reviewFor(ctx, by, v, edit)
		if err != nil || review.blocks(edit.Acknowledged) {
			return review, err
		}
		outdated := false
		err = s.commit(ctx, edit.ID, func(tx *submit.Tx) error {
			current, err := load(tx.Tx, by, edit.ID)
			if err != nil {
				return err
			}
			if outdated = current.Revision != v.Revision; outdated {
				v = current.redact(by)
				return nil
			}
			return s.sign(tx, by, current, review, edit)
		})
		if err != nil || !outdated {
			return nil, err
		}
	}
	return nil, errChanged
}

// reviewFor is like Review, but applies the checks for an edit's intent.
func (s *Service) reviewFor(ctx context.Context, by authz.Principal, v *Visit, edit Edit) (*Review, error) {
	review, err := s.Review(ctx, by, v)
	if err != nil {
		return nil, err
	}
	if v.Work() != nil {
		clear(review.Errors)
		return review, nil
	}
	if edit.final { // a program cannot answer these questions
		delete(review.Errors, "role")
		if review.numberTaken {
			delete(review.Errors, "order")
		}
	}
	if slices.ContainsFunc(v.Conflicts, func(c Conflict) bool { return c.editor == edit.editorID(by) }) {
		review.Errors[""] = i18n.M("repair.error.conflicts")
	}
	if edit.Intent == Book && v.Reading() == nil {
		err = s.DB.View(ctx, review.forBooking)
	}
	return review, err
}

// sign signs the parts of a visit that are not signed yet, and updates the desk's related data.
func (s *Service) sign(tx *submit.Tx, by authz.Principal, v *Visit, review *Review, edit Edit) error {
	if review.History != nil {
		v.VehicleName = cmp.Or(review.History.Name, v.VehicleName)
	}
	if edit.final {
		if err := v.assumeRole(tx.Tx); err != nil {
			return err
		}
	}
	next, closing := v.Progress, edit.final && v.WorkID == 0 && v.HasWork()
	switch {
	case v.ReadingID != 0:
	case edit.Intent == Book && v.Stage == "":
		next = Progress{Stage: Booked, Expected: v.Day, Time: v.Clock}
		if err := v.audit(tx.Tx, by, "visit.booked"); err != nil {
			return err
		}
	case edit.Intent != Book:
		if next = (Progress{Stage: Diagnosing}); v.Stage != Booked {
			next.Expected, next.Time = v.Day, v.Clock
		}
		if now := tx.Now().In(tx.Zone); !strings.HasPrefix(v.Appointment, now.Format(time.DateOnly)) {
			v.Appointment = now.Format("2006-01-02 15:04")
		}
		if err := signReading(tx, by, v, review.Warnings, !closing); err != nil {
			return err
		}
		if review.Offline {
			if err := s.jobs.Enqueue(tx.Tx, recheckJob, v.ID); err != nil {
				return err
			}
		}
	}
	if err := s.register(tx.Tx, by, v); err != nil {
		return err
	}
	if closing {
		next = Progress{Stage: Collected}
		v.takeAsPosted()
		if err := s.signWork(tx, by, v, review); err != nil {
			return err
		}
	}
	return s.advance(tx, by, v, next)
}

// takeAsPosted interprets the prices of a program's finished visit. Without rates, they include labour and VAT.
func (v *Visit) takeAsPosted() {
	v.Gross = v.VAT == ""
	for i, job := range v.Jobs {
		if job.Hours != "" && job.Price != "" && job.Rate+v.Rate == "" {
			v.Jobs[i].Rate = "0"
		}
	}
}

// register gives an order its number and customer, and makes it searchable.
func (s *Service) register(tx *store.Tx, by authz.Principal, v *Visit) error {
	if err := v.assignNumber(tx); err != nil {
		return err
	}
	if err := s.assignCustomer(tx, by, v); err != nil {
		return err
	}
	if reading := v.record(v.ReadingID); reading != nil && v.WorkID == 0 {
		return Index(tx, v, reading)
	}
	return readmodel.NoteVisit(tx, readmodel.Visit{VIN: v.Vehicle, Order: v.Order, At: tx.Now()})
}

// Index makes a signed visit's vehicle and order number searchable.
func Index(tx *store.Tx, v *Visit, reading *submit.Record) error {
	return readmodel.NoteVisit(tx, readmodel.Visit{
		VIN: v.Vehicle, Name: v.VehicleName, Order: v.Order,
		Value: v.CurrentMileage(), Unit: v.Unit, At: reading.SignedAt,
	})
}

// Steps of the check-in form. Each is appended to the visit's ID to make a submit.Change.FormID.
const (
	ReadingStep    = "/reading"
	WorkStep       = "/work"
	correctionStep = "/correction"
)

// signStep signs the single record of a step and returns the record's ID.
func (v *Visit) signStep(tx *submit.Tx, by authz.Principal, step, action string, entry submit.Entry) (int64, error) {
	change := submit.Change{
		FormID: v.ID + step, By: by, Path: v.Path(), Action: action, Subject: record.VehicleSubject(v.Vehicle),
	}
	var signed submit.Record
	err := tx.Apply(change, func(w *submit.Writer) (err error) {
		signed, err = w.Sign(entry)
		return err
	})
	v.Outcome.Records = append(v.Outcome.Records, signed)
	return signed.ID, err
}

func signReading(tx *submit.Tx, by authz.Principal, v *Visit, warnings []Warning, withFiles bool) (err error) {
	var confirmed []string
	for _, warning := range warnings {
		if !slices.Contains(confirmed, warning.Code) {
			confirmed = append(confirmed, warning.Code)
		}
	}
	v.Odometer, v.Unit, _ = form.ParseReading(v.Mileage, v.Unit)
	entry := readingEntry(v.Vehicle, v.Odometer, v.Unit, confirmed)
	if withFiles { // otherwise the files are attached to the record of the work
		entry.Attachments = v.UnsentFiles()
	}
	v.State, v.Account = Open, by.Account
	v.ReadingID, err = v.signStep(tx, by, ReadingStep, "visit.checked_in", entry)
	return err
}
