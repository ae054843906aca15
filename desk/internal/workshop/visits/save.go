package visits

import (
	"cmp"
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/record"
)

// Save applies an edit, signs the records that the edit's Intent requires, and waits briefly for the log.
//
// If the input has errors or unacknowledged warnings, Save stores it as a draft, signs nothing and returns the
// review to show. Like SaveDraft, it returns a *ConflictError for a conflicting edit.
func (s *Service) Save(ctx context.Context, by authz.Principal, edit Edit) (blocked *Review, err error) {
	edit.explicit = true
	v, err := s.SaveDraft(ctx, by, edit)
	if err != nil {
		return nil, err
	}
	review, err := s.Review(ctx, by, v)
	if err != nil {
		return nil, err
	}
	if edit.Intent == Book && v.Reading() == nil {
		review.forBooking()
	}
	if review.blocks(edit.Acknowledged) {
		return review, nil
	}
	// The review ran outside the transaction because it uses the network, so another edit may have arrived in the
	// meantime. Apply this edit again before signing.
	edit.Revision = v.Revision
	err = s.commit(ctx, edit.ID, func(tx *submit.Tx) (err error) {
		if v, err = applyEdit(tx.Tx, by, edit, review.Currency); err != nil || v.ID != edit.ID {
			return err
		}
		return s.sign(tx, by, v, review, edit.Intent)
	})
	if err != nil {
		return nil, err
	}
	if v.ID != edit.ID {
		return nil, &ConflictError{Draft: v.redact(by)}
	}
	return nil, nil
}

// sign signs the parts of a visit that are not signed yet, and updates the desk's related data.
func (s *Service) sign(tx *submit.Tx, by authz.Principal, v *Visit, review *Review, intent Intent) error {
	if review.History != nil {
		v.VehicleName = cmp.Or(review.History.Name, v.VehicleName)
	}
	if err := v.saveDefaultRates(tx.Tx); err != nil {
		return err
	}
	next, closing := v.Progress, intent == Complete && v.WorkID == 0 && v.HasWork()
	switch {
	case v.ReadingID != 0:
	case intent == Book:
		next = Progress{Stage: Booked, Expected: cmp.Or(v.Expected, v.Day)}
		if err := v.audit(tx.Tx, by, "visit.booked"); err != nil {
			return err
		}
	default:
		if next = (Progress{Stage: Diagnosing}); v.Stage != Booked {
			next.Expected = v.Day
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
	if closing {
		next = Progress{Stage: Collected}
		if err := s.signWork(tx, by, v, review); err != nil {
			return err
		}
	}
	if err := s.register(tx.Tx, by, v); err != nil {
		return err
	}
	return s.advance(tx, by, v, next)
}

// register makes a visit searchable, and moves its contact details to the customer directory.
func (s *Service) register(tx *store.Tx, by authz.Principal, v *Visit) (err error) {
	if reading := v.record(v.ReadingID); reading != nil {
		err = Index(tx, v, reading)
	} else {
		err = readmodel.NoteVisit(tx, readmodel.Visit{VIN: v.Vehicle, Order: v.Order, At: tx.Now()})
	}
	if err != nil {
		return err
	}
	// Only users who may edit customers can enter contact details (see Edit.complete), so the details here are
	// already authorised. They are therefore stored even when a mechanic saves a draft that a receptionist began.
	if len(v.checkIn().Validate()) == 0 {
		reception := authz.Principal{Account: by.Account, Role: authz.Reception}
		if _, err := s.Customers.CheckIn(tx, reception, v.checkIn()); err != nil {
			return err
		}
		v.Contact = Contact{}
	}
	v.Customer, _, err = registration(tx, v.Vehicle)
	return err
}

// Index makes a signed visit's vehicle and order number searchable.
func Index(tx *store.Tx, v *Visit, reading *submit.Record) error {
	return readmodel.NoteVisit(tx, readmodel.Visit{
		VIN: v.Vehicle, Name: v.VehicleName, Order: v.Order,
		Value: v.CurrentMileage(), Unit: v.Unit, At: reading.SignedAt,
	})
}

func (v *Visit) checkIn() customers.CheckIn {
	return customers.CheckIn{VIN: v.Vehicle, Plate: v.Contact.Plate, Name: v.Contact.Name, Phone: v.Contact.Phone}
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
