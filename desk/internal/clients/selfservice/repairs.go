package selfservice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/clients/reminders"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// maxBookings limits the open bookings of one vehicle.
const maxBookings = 3

const openRepairsPerPage = 6

// RepairPath returns the URL path of a repair order on the portal.
func RepairPath(id string) string { return "/repairs/" + id }

// Activity holds a vehicle's condition, repair orders and cases. The lists cover only the time since the user became
// the owner, and are sorted newest first.
type Activity struct {
	Condition []form.Fact
	Repairs   store.Page[*visits.Visit]
	Cases     []vehicles.CaseLink
}

// Activity returns a vehicle's condition, cases and a page of its repair orders.
func (s *Service) Activity(ctx context.Context, by authz.Principal, vin, after string) (activity Activity, err error) {
	history, err := s.history(ctx, by, authz.UsePortal, vin)
	if err != nil {
		return activity, err
	}
	activity.Condition = reminders.Condition(history)
	from := vehicles.OwnedFrom(by, history)
	for _, status := range slices.Backward(history.Meaning.Cases) {
		if opened := time.UnixMilli(status.Opened); status.Kind != "recall" && opened.After(from) {
			activity.Cases = append(activity.Cases, vehicles.CaseLink{
				Kind: vehicles.CodeLabel("case.kind", status.Kind), State: vehicles.CodeLabel("case.state", status.State),
				Opened: opened,
			})
		}
	}
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		activity.Repairs, err = visits.Orders(tx, vin, from, by.Client, isReadable(history), after)
		return err
	})
	return activity, err
}

// OpenRepair is a repair order that is booked, in progress or ready for collection.
type OpenRepair struct {
	Order *visits.Visit
	Plate string
	Name  string // make and model; empty if unknown
}

// OpenRepairs returns a page of the open repair orders of all the user's vehicles. Estimates that await approval come
// first.
func (s *Service) OpenRepairs(ctx context.Context, by authz.Principal, after string) (store.Page[OpenRepair], error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return store.Page[OpenRepair]{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[OpenRepair], error) {
		scan := func(row store.Row) (repair OpenRepair, err error) {
			repair.Order = new(visits.Visit)
			err = row.Scan(&repair.Order.ID, &repair.Plate, &repair.Name)
			return repair, err
		}
		page, err := store.List(tx, scan, store.Query{
			Select: "o.id, coalesce(r.plate, ''), coalesce(v.name, '')",
			From: `visits AS o INDEXED BY visits_open LEFT JOIN vehicles AS v ON v.vin = o.vehicle
				LEFT JOIN client_vehicles AS owned ON owned.vin = o.vehicle
				LEFT JOIN registrations AS r ON r.vehicle = v.id AND r.customer = owned.customer AND owned.customer = o.customer`,
			Where: `(state = 'open' OR stage IN ('booked', 'ready')) AND stage NOT IN ('', 'collected', 'cancelled')
				AND (o.customer IN (SELECT id FROM customers WHERE id = ? OR merged_into = ?) OR owned.customer = ?
					AND o.created_at >= owned_from AND coalesce(v.owner_changed_at, 0) <= owned.since
					AND ` + visits.OfClientSQL("owned.customer", "observed > 0") + `)`,
			Args: []any{by.Client, by.Client, by.Client}, Key: []string{"(stage <> 'awaiting_approval')", "o.id"},
			After: after, Limit: openRepairsPerPage,
		})
		for i := 0; err == nil && i < len(page.Items); i++ {
			page.Items[i].Order, err = visits.Find(tx, page.Items[i].Order.ID)
		}
		return page, err
	})
}

// Booking returns the form that books a service.
func (s *Service) Booking(ctx context.Context, by authz.Principal, vin string) (Request, error) {
	history, err := s.history(ctx, by, authz.RequestService, vin)
	if err != nil {
		return Request{}, err
	}
	spec := form.Spec{
		Name: "book", Title: i18n.M("portal.book"), Submit: i18n.M("portal.book"), Footnote: i18n.M("portal.book.effect"),
		Fields: []form.Field{
			{Name: "day", Kind: form.Date, Label: i18n.M("portal.book.day"), Required: true},
			{Name: "time", Kind: form.Time, Label: i18n.M("portal.book.time")},
			{Name: "request", Kind: form.TextArea, Label: i18n.M("portal.book.request")},
		},
	}
	send := func(ctx context.Context, posted form.Submission) (Result, error) {
		field := posted.Values.Get
		booking := visits.Booking{
			ID: field("id"), Client: by.Client, Vehicle: vin, Request: field("request"),
			Account: by.Account, Day: scalar.NormaliseDay(field("day")), Time: visits.NormaliseTime(field("time")),
		}
		return Result{Path: RepairPath(booking.ID)}, s.DB.Update(ctx, func(tx *store.Tx) error {
			return s.book(tx, by, booking, vehicles.OwnedFrom(by, history))
		})
	}
	return Request{Spec: spec, Send: send}, nil
}

func (s *Service) book(tx *store.Tx, by authz.Principal, booking visits.Booking, ownedFrom time.Time) error {
	if _, err := visits.Find(tx, booking.ID); err == nil {
		return s.Visits.Book(tx, booking) // succeeds only if this is a repeated request
	}
	open, err := store.Value[int](tx, `SELECT count(*) FROM visits WHERE vehicle = ? AND stage = ? AND created_at >= ?`,
		booking.Vehicle, visits.Booked, ownedFrom)
	if err != nil {
		return err
	}
	if open >= maxBookings {
		return form.Errors{"": i18n.M("portal.book.too_many")}
	}
	if err := s.Visits.Book(tx, booking); err != nil {
		return err
	}
	return recordEvent(tx, by, "portal.booked", booking.Vehicle)
}

func recordEvent(tx *store.Tx, by authz.Principal, action, vin string) error {
	return audit.Record(tx, audit.Event{Account: by.Account, Action: action, Subject: record.VehicleSubject(vin)})
}

// Repair returns one of the user's repair orders. It returns store.ErrNotFound if the order belongs to someone else.
func (s *Service) Repair(ctx context.Context, by authz.Principal, id string) (*visits.Visit, error) {
	var client int64
	order, err := store.Read(ctx, s.DB, func(tx *store.Tx) (order *visits.Visit, err error) {
		if client, err = visits.OwnClient(tx, id); err != nil {
			return nil, err
		}
		return visits.Find(tx, id)
	})
	if err = cmp.Or(by.Require(authz.UsePortal), err); err != nil {
		return nil, err
	}
	if client != 0 && client == by.Client {
		return order, nil
	}
	history, err := s.history(ctx, by, authz.UsePortal, order.Vehicle)
	switch {
	case fault.Code(err) == "forbidden", err == nil && order.CreatedAt.Before(vehicles.OwnedFrom(by, history)):
		return nil, store.ErrNotFound
	case err != nil:
		return nil, err
	}
	own, err := store.Read(ctx, s.DB, func(tx *store.Tx) (bool, error) {
		return store.Value[bool](tx, `SELECT `+visits.OfClientSQL("?2", "?3")+` FROM visits o WHERE id = ?1`,
			id, by.Client, isReadable(history))
	})
	if err != nil || !own {
		return nil, cmp.Or(err, store.ErrNotFound)
	}
	return order, nil
}

// Decisions returns what the customer has decided about an order from Repair, newest first.
func (s *Service) Decisions(ctx context.Context, order *visits.Visit) ([]visits.Event, error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]visits.Event, error) { return visits.Decisions(tx, order) })
}

// Decide approves or declines the jobs of an estimate. A user's approval limit applies to the order's whole total.
func (s *Service) Decide(ctx context.Context, by authz.Principal, id string, answer visits.Answer) error {
	if err := by.Require(authz.RequestService); err != nil {
		return err
	}
	if _, err := s.Repair(ctx, by, id); err != nil {
		return err
	}
	answer.Account, answer.Channel = by.Account, visits.InPortal
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		order, err := visits.Find(tx, id)
		if err != nil {
			return err
		}
		action := "portal.estimate_declined"
		if answer.Approves(order) {
			action, err = "portal.estimate_approved", by.CheckApproval(answer.Outcome(order).Gross, true)
		}
		if err == nil {
			_, err = s.Visits.DecideEstimate(tx, id, answer, action)
		}
		return err
	})
}

// NotifyProgress tells a vehicle's client about a repair order's stage and date. It is a hook for visits.Service.
func (s *Service) NotifyProgress(tx *store.Tx, order *visits.Visit) error {
	customer, err := visits.ClientOf(tx, order.ID)
	if err != nil {
		return err
	}
	vehicle, err := clientaccounts.IfOwned(tx, customer, order.Vehicle)
	if err != nil {
		return err
	}
	message := DescribeProgress(order.Progress)
	return s.Notify.Post(tx, notify.Event{
		Client: customer, Vehicle: vehicle, Kind: notify.Repair, Topic: order.ID,
		State: string(order.Stage) + " " + order.Expected + order.Time, Message: message, Path: RepairPath(order.ID),
	})
}

// DescribeProgress returns a message that tells the customer how far a repair order has progressed.
func DescribeProgress(progress visits.Progress) i18n.Message {
	day := i18n.Value(i18n.Day(progress.Expected))
	if progress.Time != "" {
		day = i18n.M("repair.day_and_time", "day", day, "time", progress.Time)
	}
	message := i18n.M("portal.repair."+string(progress.Stage), "day", day)
	switch progress.Stage {
	case visits.Diagnosing, visits.AwaitingApproval, visits.AwaitingParts, visits.InProgress:
		if progress.Expected != "" {
			return i18n.M("portal.repair.expected", "progress", message, "day", day)
		}
	}
	return message
}

// Appointments lists a client's service bookings and expected collection dates, for the calendar feed.
func Appointments(tx *store.Tx, customer int64) ([]reminders.Entry, error) {
	scan := func(row store.Row) (entry reminders.Entry, err error) {
		var stage visits.Stage
		err = row.Scan(&entry.Vehicle, &entry.Topic, &entry.Day, &stage)
		if entry.Summary = i18n.M("calendar.collection"); stage == visits.Booked {
			entry.Summary = i18n.M("calendar.appointment")
		}
		return entry, err
	}
	return store.All(tx, scan, `SELECT vin, id, expected, stage FROM client_vehicles AS owned JOIN visits AS o ON vehicle = vin
		WHERE owned.customer = ? AND created_at >= owned_from AND expected <> '' AND stage NOT IN ('', ?, ?)
			AND `+visits.OfClientSQL("owned.customer", "observed > 0"),
		customer, visits.Collected, visits.Cancelled)
}

// RepairsNumbered returns the user's repair orders that have a number, however it is typed.
func (s *Service) RepairsNumbered(ctx context.Context, by authz.Principal, number string) (found []*visits.Visit, err error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return nil, err
	}
	ids, err := store.Read(ctx, s.DB, func(tx *store.Tx) ([]string, error) {
		candidates, err := search.Vehicles.Exact(tx, store.PageSize, search.Order, number, "")
		if err != nil {
			return nil, err
		}
		return store.All(tx, store.Column[string], `SELECT o.id
			FROM json_each(?) AS hit CROSS JOIN vehicles AS v ON v.id = hit.value
				CROSS JOIN client_vehicles AS owned ON owned.vin = v.vin CROSS JOIN visits AS o ON o.vehicle = v.vin
			WHERE owned.customer = ? AND stage <> '' AND `+search.CompactSQL("input ->> 'order'")+` = ? ORDER BY o.id DESC`,
			store.JSON(&candidates), by.Client, search.Normalise(number))
	})
	for _, id := range ids {
		// Repair decides whether the order is this client's rather than a former owner's.
		order, err := s.Repair(ctx, by, id)
		if err == nil {
			found = append(found, order)
		} else if !errors.Is(err, store.ErrNotFound) && !errors.Is(err, vehicles.ErrSold) {
			return nil, err
		}
	}
	return found, err
}
