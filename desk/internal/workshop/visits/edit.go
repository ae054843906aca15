package visits

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Intent selects what Service.Save does with an edit. An unknown value acts like CheckIn.
type Intent string

// The intents.
const (
	Book    Intent = "book" // make an appointment; needs no mileage
	CheckIn Intent = "save" // sign the reading, and leave the order open

	// Complete is like CheckIn but also signs any work, without a review. It is meant for programs that post
	// finished visits, and the web pages do not use it.
	Complete Intent = ""
)

// Edit is one submission of the check-in form.
type Edit struct {
	Input
	Intent   Intent
	ID       string
	Revision int64 // revision of the visit when the page was loaded

	// Editor identifies one load of the page, so that successive autosaves from that page do not conflict. An edit
	// without an Editor has no Revision either; all such edits by one user are treated as coming from the same page.
	Editor string

	RemoveFile   string   // ID of an unsent file to delete; optional
	Acknowledged []string // Warning.Token of each warning that the user has seen
	Expired      bool     // the session has timed out, so the edit may only change the user's own draft

	basicForm bool // true if the request had no Details fields, so that the stored details are retained
	explicit  bool // the edit came through Service.Save, not from an autosave
}

// ConflictError reports that an edit was not applied, and was stored as a separate draft instead.
type ConflictError struct{ Draft *Visit }

func (e *ConflictError) Error() string { return store.ErrConflict.Error() }

// Unwrap returns store.ErrConflict.
func (e *ConflictError) Unwrap() error { return store.ErrConflict }

// SaveDraft stores an edit without signing anything, and returns the resulting visit or a *ConflictError.
func (s *Service) SaveDraft(ctx context.Context, by authz.Principal, edit Edit) (v *Visit, err error) {
	if !s.Available(ctx) {
		return nil, errNoWorkshop
	}
	currency := s.currency(ctx)
	err = s.DB.Update(ctx, func(tx *store.Tx) (err error) {
		v, err = applyEdit(tx, by, edit, currency)
		return err
	})
	if err != nil {
		return nil, err
	}
	if v.redact(by); v.ID != edit.ID {
		return nil, &ConflictError{Draft: v}
	}
	return v, nil
}

// applyEdit stores an edit and returns the updated visit. After a conflict, it returns a separate draft with a
// different ID instead.
func applyEdit(tx *store.Tx, by authz.Principal, edit Edit, currency string) (*Visit, error) {
	v, err := loadOrBegin(tx, by, edit.ID)
	if err != nil {
		return nil, err
	}
	if v.Revision == 0 && !by.Can(authz.ViewPrices) {
		if err := v.loadDefaultRates(tx); err != nil {
			return nil, err
		}
	}
	edit.Currency = currency
	edit.complete(by, v)
	if edit.conflicts(by, v, currency) {
		return split(tx, by, edit, v, currency)
	}
	if v.Work() != nil {
		v.Contact = edit.Contact // contact details are the only part of a finished visit that Save can change
		return v, nil
	}
	if v.Revision == 0 && edit.empty() && len(v.Attachments) == 0 {
		v.Input = edit.Input
		return v, nil
	}
	if err := retractRefused(tx, v); err != nil {
		return nil, err
	}
	if edit.RemoveFile != "" && !edit.Expired {
		if err := attachments.Remove(tx, v.ID, edit.RemoveFile); err != nil {
			return nil, err
		}
	}
	if err := v.setInput(by, edit); err != nil {
		return nil, err
	}
	if err := Put(tx, v); err != nil {
		return nil, err
	}
	return load(tx, by, v.ID)
}

// complete normalises the edit and fills in the fields that the user's form did not have.
func (e *Edit) complete(by authz.Principal, v *Visit) {
	if v.ReadingID != 0 && e.VIN+e.Mileage == "" {
		e.VIN, e.Mileage, e.Unit = v.VIN, v.Mileage, v.Unit
	}
	if v.Work() != nil || v.ReadingID != 0 && e.basicForm {
		e.Order = cmp.Or(e.Order, v.Order)
	}
	if e.basicForm {
		e.Details, e.Operations = v.Details, v.Operations
	}
	if v.Stage != "" {
		// The form sets only the initial date. Later changes go through SetProgress.
		e.Day = v.Day
	}
	if !by.Can(authz.ViewPrices) {
		e.Rate, e.VAT = v.Rate, v.VAT
	}
	if e.Unit != "SMI" {
		e.Unit = "KMT"
	}
	if !by.Can(authz.EditCustomers) {
		e.Contact = v.Contact
	}
	e.Lines = slices.Clone(e.Lines)
	if v.Work() != nil {
		e.Lines, e.Rate = e.PricedLines(), "" // match the form in which signed lines are stored
	}
	for i := range e.Lines {
		line := &e.Lines[i]
		if !slices.Contains(Payers, line.Pay) {
			line.Pay = Payers[0]
		}
		if !slices.Contains(PartOrigins, line.Origin) {
			line.Origin = ""
		}
		if by.Can(authz.ViewPrices) {
			continue
		}
		line.Price = ""
		if i < len(v.Lines) && e.retainsPrice(v, i) {
			line.Price = v.Lines[i].Price
		}
	}
}

// retainsPrice reports whether a line keeps its stored price after an edit by a user who cannot see prices.
func (e *Edit) retainsPrice(v *Visit, row int) bool {
	line, stored := e.Lines[row], v.Lines[row]
	switch {
	case v.Work() != nil:
		return line.Work == stored.Work
	case line.Empty():
		// An autosave retains the price, because the user may have cleared the line only to type it again.
		return !e.explicit
	case stored.Work == "" && stored.Campaign == "":
		// A recall that is added in a cleared row must not inherit the row's old price.
		return line.Campaign == ""
	}
	return true
}

func (e *Edit) editorID(by authz.Principal) string { return by.Actor() + "/" + e.Editor }

// conflicts reports whether applying the edit would contradict a signed record, or would overwrite input that the
// user has not seen.
func (e *Edit) conflicts(by authz.Principal, v *Visit, currency string) bool {
	sameLines := slices.EqualFunc(e.FilledLines(), v.FilledLines(), func(a, b Line) bool {
		return sameLine(a, b, currency)
	})
	sameArrival := sameArrival(e.Input, v.Input)
	unchanged := sameArrival && sameLines && e.sameDetails(v.Input)
	vehicle, _ := authz.VehicleID(e.VIN)
	switch {
	case v.Stage == Cancelled, v.Stage == Booked && vehicle != v.Vehicle:
		return true
	case v.Work() != nil:
		return !sameArrival || !e.sameDetails(v.Input) || e.HasWork() && !sameLines
	case v.Reading() != nil && !sameArrival:
		return true
	case e.Expired && v.Outcome.Has(submit.Refused):
		return true
	case v.editor == e.editorID(by):
		return false
	case e.Expired && v.Account != by.Account:
		return true
	case unchanged && (v.Contact == e.Contact || v.Contact == Contact{}):
		return false
	case e.Editor == "":
		return v.HasWork()
	}
	return e.Revision != v.Revision
}

// sameArrival reports whether two inputs name the same vehicle and mileage, however they were typed.
func sameArrival(a, b Input) bool {
	vehicleA, _ := authz.VehicleID(a.VIN)
	vehicleB, _ := authz.VehicleID(b.VIN)
	if cmp.Or(vehicleA, a.VIN) != cmp.Or(vehicleB, b.VIN) {
		return false
	}
	valueA, unitA, validA := form.ParseReading(a.Mileage, a.Unit)
	valueB, unitB, validB := form.ParseReading(b.Mileage, b.Unit)
	if !validA || !validB {
		return a.Mileage == b.Mileage
	}
	return valueA == valueB && unitA == unitB
}

func sameLine(a, b Line, currency string) bool {
	if a.PriceErased || b.PriceErased {
		a.Price, b.Price, a.PriceErased, b.PriceErased = "", "", false, false
	}
	for _, line := range []*Line{&a, &b} {
		if amount, ok := scalar.ParseAmount(line.Price, currency); ok {
			line.Price = amount.String()
		}
	}
	return a == b
}

// setInput stores an edit as the next revision of the visit.
func (v *Visit) setInput(by authz.Principal, edit Edit) error {
	// Do not start a new revision for an edit that changes nothing, such as the autosave after an upload. A new
	// revision would cause conflicts in other open pages.
	unchanged := sameArrival(v.Input, edit.Input) && v.sameDetails(edit.Input) && v.Contact == edit.Contact &&
		slices.Equal(v.FilledLines(), edit.FilledLines())
	if !unchanged || v.Revision == 0 {
		v.Revision, v.editor = v.Revision+1, edit.editorID(by)
	}
	if v.ReadingID != 0 {
		v.State, v.Order, v.Contact, v.Lines = Open, edit.Order, edit.Contact, edit.Lines
		v.Details, v.Operations, v.Currency = edit.Details, edit.Operations, edit.Currency
		return nil
	}
	v.Input, v.Account, v.VehicleName = edit.Input, by.Account, ""
	v.Vehicle, _ = authz.VehicleID(edit.VIN) // a draft may have an incomplete VIN
	return by.RequireVehicle(authz.EnterVisits, v.Vehicle)
}

// split stores a conflicting edit as a separate draft. The draft omits any work that is already signed in the
// original visit. It uses the page's editor ID as its own ID, so that further edits from that page update the same
// draft.
func split(tx *store.Tx, by authz.Principal, edit Edit, original *Visit, currency string) (*Visit, error) {
	draft, err := loadOrBegin(tx, by, cmp.Or(edit.Editor, drafts.NewID(tx.Now())))
	if err != nil {
		return nil, err
	}
	reusable := draft.Stage == "" && draft.SplitFrom == original.ID && draft.editor == edit.editorID(by)
	if draft.ID == original.ID || draft.Revision > 0 && !reusable {
		draft = &Visit{ID: drafts.NewID(tx.Now()), State: Draft, CreatedAt: tx.Now()}
	}
	edit.reconcile(original, currency)
	draft.SplitFrom = original.ID
	if err := draft.setInput(by, edit); err != nil {
		return nil, err
	}
	return draft, Put(tx, draft)
}

// reconcile adjusts a conflicting edit that has the same vehicle and mileage as the original visit. It applies any
// correction of the original's mileage, and removes the work that is already signed.
func (e *Edit) reconcile(original *Visit, currency string) {
	arrival := original.Input
	if original.Corrected != nil {
		arrival.Mileage = strconv.FormatInt(*original.Corrected, 10)
		if sameArrival(e.Input, original.Input) {
			e.Mileage, e.Unit = arrival.Mileage, arrival.Unit
		}
	}
	if original.Work() == nil || !sameArrival(e.Input, arrival) {
		return
	}
	for _, signed := range original.Lines {
		if i := slices.IndexFunc(e.Lines, func(l Line) bool { return sameLine(l, signed, currency) }); i >= 0 {
			e.Lines = slices.Delete(e.Lines, i, i+1)
		}
	}
	e.Operations = slices.DeleteFunc(slices.Clone(e.Operations), original.HasOperation)
	value, unit, _ := form.ParseReading(e.OdometerAfter, original.Unit)
	signedValue, signedUnit, _ := form.ParseReading(original.OdometerAfter, original.Unit)
	if e.OdometerWork != "" && e.OdometerWork == original.OdometerWork && value == signedValue && unit == signedUnit {
		e.OdometerWork, e.OdometerAfter = "", ""
	}
}

// retractRefused deletes the visit's refused records, so that their content can be edited and signed again.
func retractRefused(tx *store.Tx, v *Visit) error {
	if v.Work() == nil && v.WorkID != 0 {
		v.State, v.WorkID = Open, 0
	}
	v.Outcome.Records = slices.DeleteFunc(v.Outcome.Records, func(r submit.Record) bool {
		return r.State == submit.Refused
	})
	if v.Reading() == nil && v.ReadingID != 0 {
		v.State, v.ReadingID, v.Progress = Draft, 0, Progress{}
		if len(v.Outcome.Records) > 0 { // the log still has the booking
			v.Progress = Progress{Stage: Booked, Expected: v.Day}
		}
	}
	return submit.Retract(tx, v.ID)
}
