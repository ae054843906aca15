package visits

import (
	"cmp"
	"context"
	"slices"

	"github.com/milepost-log/milepost/internal/desk/attachments"
	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/customers"
	"github.com/milepost-log/milepost/internal/desk/readmodel"
	"github.com/milepost-log/milepost/internal/desk/store"
	"github.com/milepost-log/milepost/internal/desk/submit"
	"github.com/milepost-log/milepost/record"
)

// Save signs the reading and, if any is entered, the work, then waits briefly for the log.
//
// If the input has errors or unacknowledged warnings, Save stores it as a draft, signs nothing and returns the review
// to show. It returns a *ConflictError like SaveDraft.
func (s *Service) Save(ctx context.Context, by authz.Principal, edit Edit) (blocked *Review, err error) {
	v, err := s.SaveDraft(ctx, by, edit)
	if err != nil {
		return nil, err
	}
	review, err := s.Review(ctx, by, v)
	if err != nil {
		return nil, err
	}
	if review.blocks(edit.Acknowledged) {
		return review, nil
	}
	// The review used the network, so another edit may have arrived since. Apply this one again before signing.
	edit.Revision = v.Revision
	err = s.Submit.Transact(ctx, func(tx *submit.Tx) (err error) {
		if v, err = applyEdit(tx.Tx, by, edit, review.Currency); err != nil || v.ID != edit.ID {
			return err
		}
		return s.sign(tx, by, v, review)
	})
	if err != nil {
		return nil, err
	}
	if v.ID != edit.ID {
		return nil, &ConflictError{Draft: v.redact(by)}
	}
	_, err = s.Submit.Await(ctx, v.ID)
	return nil, err
}

// sign signs the parts of a visit that are not signed yet, and stores everything that follows from them.
func (s *Service) sign(tx *submit.Tx, by authz.Principal, v *Visit, review *Review) error {
	if review.History != nil {
		v.VehicleName = cmp.Or(review.History.Name, v.VehicleName)
	}
	if v.ReadingID == 0 {
		if err := signReading(tx, by, v, review.Warnings); err != nil {
			return err
		}
	}
	if v.WorkID == 0 && v.HasWork() {
		if err := signWork(tx, by, v, review.Currency); err != nil {
			return err
		}
		if err := closeEarlierVisits(tx.Tx, by, v); err != nil {
			return err
		}
	}
	if err := Index(tx.Tx, v, v.record(v.ReadingID)); err != nil {
		return err
	}
	// Only users who may edit customers can enter contact details (see Edit.complete). When a mechanic saves the
	// reception's draft, the details are therefore stored on the reception's authority.
	if len(v.checkIn().Validate()) == 0 {
		reception := authz.Principal{Account: by.Account, Role: authz.Reception}
		if _, err := s.Customers.CheckIn(tx.Tx, reception, v.checkIn()); err != nil {
			return err
		}
		v.Contact = Contact{}
	}
	return Put(tx.Tx, v)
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

func signReading(tx *submit.Tx, by authz.Principal, v *Visit, warnings []Warning) (err error) {
	var confirmed []string
	for _, warning := range warnings {
		if !slices.Contains(confirmed, warning.Code) {
			confirmed = append(confirmed, warning.Code)
		}
	}
	v.Odometer, v.Unit, _ = ParseMileage(v.Mileage, v.Unit)
	entry := readingEntry(v.Vehicle, v.Odometer, v.Unit, confirmed)
	if !v.HasWork() { // otherwise the files belong to the work
		entry.Attachments = v.UnsentFiles()
	}
	v.State, v.Account = Open, by.Account
	v.ReadingID, err = v.signStep(tx, by, ReadingStep, "visit.checked_in", entry)
	return err
}

func signWork(tx *submit.Tx, by authz.Principal, v *Visit, currency string) (err error) {
	work, problems := parseWork(v.Lines, currency)
	if len(problems) > 0 {
		return problems // a price that this user cannot see is invalid
	}
	v.Order = cmp.Or(v.Order, v.CreatedAt.In(tx.Zone).Format("060102")+"-"+v.ID[len(v.ID)-5:])
	entry := work.entry(v, tx.Zone)
	if entry.Attachments, err = attachments.Unsigned(tx.Tx, v.ID); err != nil {
		return err
	}
	v.State, v.Account = Closed, by.Account
	v.WorkID, err = v.signStep(tx, by, WorkStep, "visit.work_recorded", entry)
	return err
}

// closeEarlierVisits closes the vehicle's older visits that have nothing left to send.
func closeEarlierVisits(tx *store.Tx, by authz.Principal, v *Visit) error {
	ids, err := store.All(tx, store.Column[string],
		`SELECT id FROM visits WHERE vehicle = ? AND id < ? AND state = ?`, v.Vehicle, v.ID, Open)
	if err != nil {
		return err
	}
	for _, id := range ids {
		earlier, err := load(tx, by, id)
		if err != nil {
			return err
		}
		if !earlier.Closable() {
			continue
		}
		earlier.State = Closed
		if err := Put(tx, earlier); err != nil {
			return err
		}
	}
	return nil
}
