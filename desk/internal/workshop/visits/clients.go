package visits

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

// The functions in this file serve other services. They run in the caller's transaction, and the caller authorises
// and audits the action. They never disclose the workshop's notes.

// Find returns a repair order with its prices, or store.ErrNotFound.
func Find(tx *store.Tx, id string) (*Visit, error) {
	v, err := loadUnchecked(tx, id)
	if err != nil {
		return nil, err
	}
	if v.Stage == "" {
		return nil, store.ErrNotFound
	}
	v.Notes, v.Contact = "", Contact{}
	return v, nil
}

// Orders returns a page of a vehicle's repair orders that were created since the given time, newest first. If a
// customer ID is given, it returns only the orders that this customer booked or that are in this customer's name.
func Orders(tx *store.Tx, vehicle string, since time.Time, customer int64, after string) (store.Page[*Visit], error) {
	page, err := store.List(tx, scan, store.Query{
		Select: columns, From: "visits",
		Where: "vehicle = ? AND created_at >= ? AND stage <> '' AND ? IN (0, customer, booked_by)",
		Args:  []any{vehicle, since, customer}, Key: []string{"id"}, Descending: true, After: after,
	})
	for i := 0; err == nil && i < len(page.Items); i++ {
		page.Items[i], err = Find(tx, page.Items[i].ID)
	}
	return page, err
}

// Booking is a customer's request for an appointment.
type Booking struct {
	ID      string // form ID, which becomes the order's ID
	Client  int64  // customer who booked; the notes are erased together with this customer
	Vehicle string
	Day     string // YYYY-MM-DD
	Request string // becomes the order's notes
}

// Book creates a repair order in the Booked stage. Repeating the call has no further effect. Invalid input is
// reported as form.Errors for the "day" and "request" fields.
func (s *Service) Book(tx *store.Tx, booking Booking) error {
	switch existing, err := loadUnchecked(tx, booking.ID); {
	case err == nil && (existing.Vehicle != booking.Vehicle || existing.Stage == ""):
		return drafts.ErrInvalidForm
	case err == nil && existing.Day != booking.Day:
		return drafts.ErrSubmitted
	case !errors.Is(err, store.ErrNotFound):
		return err
	}
	if problem := checkAppointment(booking.Day, tx.Now()); !problem.IsZero() {
		return form.Errors{"day": problem}
	}
	if problem := checkNotes(booking.Request); !problem.IsZero() {
		return form.Errors{"request": problem}
	}
	v, err := begin(tx, booking.ID, 0)
	if err != nil {
		return err
	}
	v.Revision, v.Vehicle, v.VIN = 1, booking.Vehicle, booking.Vehicle
	v.Day, v.Notes, v.BookedBy = booking.Day, multiLine(booking.Request), booking.Client
	if v.Customer, _, err = registration(tx, v.Vehicle); err != nil {
		return err
	}
	if err := v.loadDefaultRates(tx); err != nil {
		return err
	}
	return s.advanceForClient(tx, v, Progress{Stage: Booked, Expected: booking.Day})
}

// checkAppointment rejects a date in the past. A date counts as past only once it has ended in every time zone.
func checkAppointment(day string, now time.Time) i18n.Message {
	if day < now.UTC().Add(-12*time.Hour).Format(time.DateOnly) {
		return i18n.M("repair.error.appointment")
	}
	return checkDay(day)
}

// Decision is the customer's response to an estimate. It is deleted when the order is closed.
type Decision struct {
	Approved bool          `json:"approved,omitempty"`
	Gross    scalar.Amount `json:"gross,omitzero"` // zero if there is no response
	Revision int64         `json:"revision,omitempty"`
}

// Declined reports whether the customer has refused the estimate.
func (d Decision) Declined() bool { return d.Revision > 0 && !d.Approved }

// DecideEstimate approves or declines the estimate of the given revision. It fails with desk_conflict if the order has
// changed since. A declined order returns to Diagnosing.
func (s *Service) DecideEstimate(tx *store.Tx, id string, revision int64, approve bool) error {
	v, err := loadUnchecked(tx, id)
	if err != nil {
		return err
	}
	decision := Decision{Approved: approve, Gross: v.Bill().Gross, Revision: revision}
	switch {
	case v.Revision != revision, decision.Gross.IsZero():
		return errChanged
	case v.Decision == decision:
		return nil // a repeated request
	case v.Stage != AwaitingApproval:
		return errChanged
	}
	next := Progress{Stage: Diagnosing, Expected: v.Expected}
	if v.Decision = decision; approve {
		next.Stage = InProgress
	}
	return s.advanceForClient(tx, v, next)
}

// advanceForClient is like advance, but acts for a portal user, who has no signing key. A background job signs the
// progress record later.
func (s *Service) advanceForClient(tx *store.Tx, v *Visit, next Progress) error {
	v.Progress = next
	if err := errors.Join(Put(tx, v), s.jobs.Enqueue(tx, progressJob, v.ID)); err != nil {
		return err
	}
	return s.notify(tx, v)
}

// DeliveredPart is a part that has been delivered for use in a repair order.
type DeliveredPart struct {
	Number, Description string
	Quantity100         int64         // quantity multiplied by 100
	Price               scalar.Amount // for the whole quantity, before VAT; zero if it is charged elsewhere
}

// ErrNotEditable reports that a repair order is closed or has no room for another line.
var ErrNotEditable error = i18n.NewError("desk_conflict", i18n.M("repair.not_editable"))

// AddPart adds a line for a delivered part to an order, or returns ErrNotEditable. Staff review this line with the
// other lines before they close the order.
func (s *Service) AddPart(tx *store.Tx, id string, part DeliveredPart) error {
	v, err := loadUnchecked(tx, id)
	if err != nil {
		return err
	}
	if v.State == Closed || len(v.FilledLines()) >= MaxLines {
		return ErrNotEditable
	}
	quantity := strings.TrimSuffix(fmt.Sprintf("%d.%02d", part.Quantity100/100, part.Quantity100%100), ".00")
	line := Line{
		Work: singleLine(cmp.Or(part.Description, part.Number)), Part: quantity + " x " + singleLine(part.Number),
		Pay: Payers[0],
	}
	if !part.Price.IsZero() {
		line.Price = part.Price.String()
	}
	v.Lines = append(v.FilledLines(), line)
	// Start a new revision, so that a form that is already open cannot overwrite the added line.
	v.Revision, v.editor = v.Revision+1, ""
	return Put(tx, v)
}
