package visits

import (
	"cmp"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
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
	v.Notes, v.Contact, v.Driver, v.Late, v.Conflicts = "", Contact{}, "", nil, nil
	return v, nil
}

// OfClientSQL returns the condition under which a portal client may see an order, which must have the alias o. An order
// belongs to its own customer. One without a customer belongs to the client who booked it, or to the vehicle's client
// if the history is readable and so shows that the vehicle has not been sold. The arguments are SQL expressions.
func OfClientSQL(client, readable string) string {
	return `CASE WHEN o.customer IS NULL THEN o.booked_by IS ` + client + ` OR ` + readable + ` AND o.input ->> 'assigned' IS NULL
		ELSE ` + client + ` = (SELECT coalesce(merged_into, id) FROM customers WHERE id = o.customer) END`
}

// ownClient selects the portal client in whose name the order o is.
const ownClient = `(SELECT k.customer FROM customers c JOIN clients k ON k.customer = coalesce(c.merged_into, c.id)
	WHERE c.id = o.customer)`

// OwnClient returns the portal client in whose name an order is, or 0. That client sees it even after a sale.
func OwnClient(tx *store.Tx, id string) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(`+ownClient+`, 0) FROM visits o WHERE id = ?`, id)
}

// ClientOf returns the portal client who may see an order, or 0. See OfClientSQL.
func ClientOf(tx *store.Tx, id string) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(max(coalesce(`+ownClient+`,
		(SELECT customer FROM client_vehicles owned WHERE vin = o.vehicle AND owned_from <= o.created_at
			AND `+OfClientSQL("owned.customer", "observed > 0")+`))), 0) FROM visits o WHERE id = ?`, id)
}

// Orders returns a page of a client's repair orders for a vehicle that were created since the given time, newest
// first. See OfClientSQL.
func Orders(tx *store.Tx, vehicle string, since time.Time, client int64, readable bool, after string) (store.Page[*Visit], error) {
	page, err := store.List(tx, scan, store.Query{
		Select: columns, From: "visits o",
		Where: "vehicle = ? AND created_at >= ? AND stage <> '' AND " + OfClientSQL("?", "?"),
		Args:  []any{vehicle, since, client, readable, client}, Key: []string{"id"}, Descending: true, After: after,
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
	Account int64  // the portal user
	Vehicle string
	Day     string // YYYY-MM-DD
	Time    string // HH:MM; optional
	Request string // becomes the order's notes
}

// Book creates a repair order in the Booked stage. Repeating the call has no further effect. Invalid input is
// reported as form.Errors for the "day", "time" and "request" fields.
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
	if problem := checkTime(booking.Time); !problem.IsZero() {
		return form.Errors{"time": problem}
	}
	if problem, err := checkDiary(tx, booking.ID, booking.Day, booking.Time); err != nil || !problem.IsZero() {
		return cmp.Or(err, error(form.Errors{"day": problem}))
	}
	v, err := begin(tx, booking.ID, 0)
	if err != nil {
		return err
	}
	v.Revision, v.Vehicle, v.VIN = 1, booking.Vehicle, booking.Vehicle
	v.Day, v.Clock, v.Notes = booking.Day, booking.Time, multiLine(booking.Request)
	v.BookedBy, v.Customer = booking.Client, booking.Client
	v.VehicleName, err = store.Value[string](tx, `SELECT coalesce(max(name), '') FROM vehicles WHERE vin = ?`, v.Vehicle)
	if err := errors.Join(err, s.fillRates(tx, &v.Sheet), s.register(tx, authz.Principal{}, v)); err != nil {
		return err
	}
	return s.advanceForClient(tx, booking.Account, v, Progress{Stage: Booked, Expected: booking.Day, Time: booking.Time})
}

// advanceForClient is like advance, but acts for a portal user, who has no signing key. A background job signs the
// progress record later.
func (s *Service) advanceForClient(tx *store.Tx, account int64, v *Visit, next Progress) error {
	changed, err := v.setProgress(tx, account, next)
	if err = errors.Join(err, s.put(tx, v)); err != nil || !changed {
		return err
	}
	if err := s.jobs.Enqueue(tx, progressJob, v.ID); err != nil {
		return err
	}
	return s.notify(tx, v)
}

// MarkBilled records that an order has been invoiced to a customer as it now is.
func MarkBilled(tx *store.Tx, v *Visit, account, customer int64, invoice string) error {
	return errors.Join(
		tx.Exec(`UPDATE visits SET billed_version = bill_version, customer = coalesce(customer, ?),
			input = json_set(input, '$.assigned', json('true')) WHERE id = ?`, customer, v.ID),
		v.note(tx, Event{Account: account, Kind: "invoiced", Work: invoice}),
	)
}

// MarkCredited records a credit note for an order's invoice. An order whose whole invoice is credited can be invoiced
// again.
func MarkCredited(tx *store.Tx, id string, account int64, creditNote string, whole bool) error {
	found, err := tx.ExecCount(`UPDATE visits SET billed_version = CASE WHEN ? THEN 0 ELSE billed_version END
		WHERE id = ?`, whole, id)
	if err != nil || found == 0 {
		return err
	}
	return (&Visit{ID: id}).note(tx, Event{Account: account, Kind: "credited", Work: creditNote})
}
