package visits

import (
	"cmp"
	"context"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Row is a repair order in a list. Plate and Customer are empty if the user may not see them.
type Row struct {
	Progress
	ID, Order, Vehicle, VehicleName, Plate, Customer string
	State                                            State
	Work                                             string // the first line of work, or else the notes
	Flagged                                          bool
	OpenRecall                                       bool // set only for a booking, so that staff can plan the remedy
	Declined                                         bool // the customer declined work, and staff have not moved the order on
	Late                                             bool // edits arrived after the order was closed
	Invoicing                                        Invoicing
	Appointment                                      string // see Visit.Appointment
}

// Path returns the URL path of the order's page.
func (r Row) Path() string { return "/visit/" + r.ID }

// Title returns the vehicle's make and model, or its VIN if they are unknown.
func (r Row) Title() string { return cmp.Or(r.VehicleName, r.Vehicle) }

// Current reports whether the order is booked, open or ready for collection.
func (r Row) Current() bool { return r.State == Open || r.Stage == Booked || r.Stage == Ready }

const (
	// isCurrent is the condition of the indexes visits_open and visits_board.
	isCurrent  = `(state = 'open' OR stage IN ('booked', 'ready'))`
	notRefused = `coalesce(reading_id, 0) NOT IN (
		SELECT id FROM records INDEXED BY records_outstanding WHERE state <> 'accepted' AND state = 'refused')`
	isListedVehicle = "o.vehicle IN (SELECT value FROM json_each(?))"
	dueDay          = "coalesce(nullif(expected, ''), 'never')"
	// rowJoins selects the order's customer as loadUnchecked does.
	rowJoins = ` LEFT JOIN vehicles v ON v.vin = o.vehicle LEFT JOIN registrations r ON r.vehicle = v.id
		LEFT JOIN customers c ON c.id = coalesce(o.customer, CASE WHEN state <> 'closed' AND input ->> 'assigned' IS NULL
			AND v.has_customer AND v.owner_changed_at <= o.created_at THEN r.customer END)`
	// isUnbilled is the condition of the index visits_unbilled.
	isUnbilled  = "bill_version <> billed_version"
	vehicleName = "coalesce(nullif(v.name, ''), o.vehicle_name)"
)

// rowQuery returns a query for the orders in a user's scope, newest first, and the expressions by which it can be sorted.
func rowQuery(by authz.Principal, from, condition string, args ...any) (store.Query, map[string]string, error) {
	scope, err := by.Scope(authz.EnterVisits)
	if err != nil {
		return store.Query{}, nil, err
	}
	inScope, scopeArgs := scope.SQL("o.vehicle")
	plate, customer := "''", "''"
	if by.Can(authz.ViewCustomers) {
		plate, customer = "coalesce(r.plate, '')", "coalesce(c.name, '')"
	}
	query := store.Query{
		Select: `o.id, state, stage, expected, flagged, coalesce(input ->> 'order', ''), o.vehicle, decision,
			time, appointment, bill_version, billed_version, input -> 'late' IS NOT NULL,
			coalesce((SELECT facts -> '$.recalls[0]' NOTNULL FROM vehicle_facts WHERE vin = o.vehicle AND stage = 'booked'), 0),
			coalesce(input ->> '$.lines[0].work', input ->> 'notes', ''), ` + vehicleName + ", " + plate + ", " + customer,
		From: from + rowJoins, Where: inScope + " AND " + condition + " AND " + notRefused, Args: append(scopeArgs, args...),
		Key: []string{"o.id"}, Descending: true,
	}
	return query, map[string]string{
		"vehicle": vehicleName + " || o.vehicle", "plate": plate, "customer": "lower(" + customer + ")",
		"state": "instr('booked diagnosing awaiting_approval awaiting_parts in_progress ready collected', stage)",
		"due":   dueDay,
	}, nil
}

func scanRow(row store.Row) (r Row, err error) {
	var decided summary
	var bill, billed int64
	err = row.Scan(&r.ID, &r.State, &r.Stage, &r.Expected, &r.Flagged, &r.Order, &r.Vehicle, store.JSON(&decided),
		&r.Time, &r.Appointment, &bill, &billed, &r.Late,
		&r.OpenRecall, &r.Work, &r.VehicleName, &r.Plate, &r.Customer)
	r.Declined, r.Invoicing = decided.Declined && r.Stage == Diagnosing, invoicing(bill, billed)
	return r, err
}

func (s *Service) rows(ctx context.Context, query store.Query) (store.Page[Row], error) {
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Row], error) { return store.List(tx, scanRow, query) })
}

// ListFilter selects and orders the current orders.
type ListFilter struct {
	Stages   []Stage  // all if empty
	Text     string   // part of an order number, plate, VIN, model or customer's name
	Vehicles []string // the VINs that the search index finds for Text
	Sort     store.Sort
	After    string

	// Only Archived uses these fields.
	Customer int64
	Limit    int // 0 for the usual page size
}

// InWorkshop returns a page of the orders that are booked, open or ready for collection, by default newest first.
// An order stays listed however old it is.
func (s *Service) InWorkshop(ctx context.Context, by authz.Principal, f ListFilter) (store.Page[Row], error) {
	query, sortable, err := rowQuery(by, "visits o INDEXED BY visits_open",
		isCurrent+" AND (? OR stage IN (SELECT value FROM json_each(?)))", len(f.Stages) == 0, store.JSON(&f.Stages))
	if err != nil {
		return store.Page[Row]{}, err
	}
	if f.Text != "" {
		described := strings.Join([]string{"coalesce(input ->> 'order', '')", sortable["plate"], sortable["customer"],
			sortable["vehicle"]}, " || '|' || ")
		query.Where += " AND (" + isListedVehicle + " OR instr(" + search.CompactSQL(described) + ", " + search.CompactSQL("?") + "))"
		query.Args = append(query.Args, store.JSON(&f.Vehicles), f.Text)
	}
	query.After = f.After
	return s.rows(ctx, query.Sorted(f.Sort, sortable))
}

// DueFirst returns the current orders in some stages that are due first.
func (s *Service) DueFirst(ctx context.Context, by authz.Principal, stages []Stage, limit int) (store.Page[Row], error) {
	return s.firstCurrent(ctx, by, limit, "stage IN (SELECT value FROM json_each(?))", store.JSON(&stages))
}

// Troubled returns the current orders that are flagged or whose estimate was declined, with those due first.
func (s *Service) Troubled(ctx context.Context, by authz.Principal, limit int) (store.Page[Row], error) {
	return s.firstCurrent(ctx, by, limit, `(flagged OR state = 'open' AND stage = 'diagnosing' AND decision ->> 'declined')`)
}

// firstCurrent chooses the orders from the index visits_board, and reads only their rows. The condition must use only
// the columns of that index.
func (s *Service) firstCurrent(
	ctx context.Context, by authz.Principal, limit int, condition string, args ...any,
) (store.Page[Row], error) {
	scope, err := by.Scope(authz.EnterVisits)
	if err != nil {
		return store.Page[Row]{}, err
	}
	inScope, scopeArgs := scope.SQL("vehicle")
	chosen := `o.id IN (SELECT id FROM visits INDEXED BY visits_board WHERE ` + isCurrent + ` AND ` + inScope +
		` AND ` + condition + ` AND ` + notRefused + ` ORDER BY ` + dueDay + `, id LIMIT ?)`
	// The extra order reveals whether there are more.
	query, sortable, err := rowQuery(by, "visits o", chosen, append(append(scopeArgs, args...), limit+1)...)
	if err != nil {
		return store.Page[Row]{}, err
	}
	query.Limit = limit
	return s.rows(ctx, query.Sorted(store.Sort{Column: "due"}, sortable))
}

// CountByStage counts the orders that InWorkshop lists.
func (s *Service) CountByStage(ctx context.Context, by authz.Principal) (counts map[Stage]int, err error) {
	scope, err := by.Scope(authz.EnterVisits)
	if err != nil {
		return nil, err
	}
	inScope, args := scope.SQL("vehicle")
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT json_group_object(stage, orders) FROM (SELECT stage, count(*) AS orders
			FROM visits INDEXED BY visits_board WHERE `+inScope+` AND `+isCurrent+` AND `+notRefused+` GROUP BY stage)`,
			args...).Scan(store.JSON(&counts))
	})
	return counts, err
}

// Archive selects orders regardless of their stage.
type Archive string

// The selections.
const (
	AllOrders      Archive = "all"
	FinishedOrders Archive = "finished"     // those that have left the workshop or were cancelled
	UnbilledOrders Archive = "not_invoiced" // closed ones whose invoice is missing or outdated
	LateOrders     Archive = "late"         // closed ones with edits that arrived afterwards
)

var archives = map[Archive]struct{ from, where string }{
	AllOrders:      {"visits o", "stage <> ''"},
	FinishedOrders: {"visits o", "state = 'closed' AND stage <> 'ready'"},
	UnbilledOrders: {"visits o INDEXED BY visits_unbilled", isUnbilled},
	LateOrders:     {"visits o INDEXED BY visits_late", "input -> 'late' IS NOT NULL"},
}

// Valid reports whether a is one of the selections.
func (a Archive) Valid() bool { return archives[a].from != "" }

// Archived returns a page of a selection, newest first. A filter with a text selects the orders of its Vehicles, and a
// filter with a customer selects that customer's orders.
func (s *Service) Archived(ctx context.Context, by authz.Principal, selection Archive, f ListFilter) (store.Page[Row], error) {
	query, _, err := rowQuery(by, archives[selection].from, archives[selection].where)
	if err != nil {
		return store.Page[Row]{}, err
	}
	if f.Text != "" {
		query.Where, query.Args = query.Where+" AND "+isListedVehicle, append(query.Args, store.JSON(&f.Vehicles))
	}
	if f.Customer != 0 {
		query.Where += " AND o.customer IN (SELECT id FROM customers WHERE id = ? OR merged_into = ?)"
		query.Args, err = append(query.Args, f.Customer, f.Customer), by.Require(authz.ViewCustomers)
	}
	if query.After, query.Limit = f.After, f.Limit; err != nil {
		return store.Page[Row]{}, err
	}
	return s.rows(ctx, query)
}

// Matching returns a page of the orders of some vehicles that are current or whose number contains a text. An empty
// text selects only the current ones.
func (s *Service) Matching(ctx context.Context, by authz.Principal, vins []string, number, after string) (store.Page[Row], error) {
	query, _, err := rowQuery(by, "visits o INDEXED BY visits_by_vehicle",
		`o.vehicle IN (SELECT value FROM json_each(?)) AND stage <> ''
			AND (`+isCurrent+` OR ? AND instr(`+search.CompactSQL("input ->> 'order'")+`, ?))`,
		store.JSON(&vins), search.Normalise(number) != "", search.Normalise(number))
	if err != nil {
		return store.Page[Row]{}, err
	}
	query.After = after
	return s.rows(ctx, query)
}

// Drafts returns a page of the draft visits for which the user is responsible (see drafts.InCareOf), newest first.
func (s *Service) Drafts(ctx context.Context, by authz.Principal, after string) (store.Page[*Visit], error) {
	inCare, args := drafts.InCareOf(by)
	condition := `state = 'draft' AND stage = '' AND ` + inCare
	scope, err := by.Scope(authz.ViewVisits)
	if err != nil {
		return store.Page[*Visit]{}, err
	}
	inScope, scopeArgs := scope.SQL("vehicle")
	page, err := store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[*Visit], error) {
		return store.List(tx, scan, store.Query{
			Select: columns, From: "visits", Where: inScope + " AND " + condition, Args: append(scopeArgs, args...),
			Key: []string{"id"}, Descending: true, After: after,
		})
	})
	for _, v := range page.Items {
		v.redact(by)
	}
	return page, err
}
