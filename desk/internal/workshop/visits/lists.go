package visits

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Row is a repair order in the workshop's list. Plate and Customer are empty if the user may not see them.
type Row struct {
	Progress
	ID, Order, Vehicle, VehicleName, Plate, Customer string
	Flagged                                          bool
}

// InWorkshop returns a page of the orders that are booked, open or ready for collection, by default newest first.
// An order stays listed however old it is.
func (s *Service) InWorkshop(
	ctx context.Context, by authz.Principal, sort store.Sort, after string,
) (store.Page[Row], error) {
	scope, err := by.Scope(authz.ViewVisits)
	if err != nil {
		return store.Page[Row]{}, err
	}
	inScope, args := scope.SQL("o.vehicle")
	name, plate, customer := "coalesce(nullif(v.name, ''), o.vehicle_name)", "''", "''"
	if by.Can(authz.ViewCustomers) {
		plate, customer = "coalesce(r.plate, '')", "coalesce(c.name, '')"
	}
	query := store.Query{
		Select: "o.id, stage, expected, flagged, coalesce(input ->> 'order', ''), o.vehicle, " +
			name + ", " + plate + ", " + customer,
		From: `visits o INDEXED BY visits_open LEFT JOIN vehicles v ON v.vin = o.vehicle
			LEFT JOIN registrations r ON r.vehicle = v.id LEFT JOIN customers c ON c.id = r.customer AND v.has_customer`,
		Where: inScope + ` AND (state = 'open' OR stage IN ('booked', 'ready'))
			AND NOT EXISTS (SELECT 1 FROM records WHERE records.id = reading_id AND records.state = 'refused')`,
		Args: args, Key: []string{"o.id"}, Descending: true, After: after,
	}.Sorted(sort, map[string]string{
		"vehicle": name + " || o.vehicle", "plate": plate, "customer": "lower(" + customer + ")",
		"state": "instr('booked diagnosing awaiting_approval awaiting_parts in_progress ready collected', stage)",
		"due":   "coalesce(nullif(expected, ''), 'never')",
	})
	scanRow := func(row store.Row) (r Row, err error) {
		err = row.Scan(&r.ID, &r.Stage, &r.Expected, &r.Flagged, &r.Order, &r.Vehicle, &r.VehicleName, &r.Plate, &r.Customer)
		return r, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Row], error) { return store.List(tx, scanRow, query) })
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
