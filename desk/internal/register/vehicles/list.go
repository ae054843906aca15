package vehicles

import (
	"cmp"
	"context"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Summary is a vehicle in a list. Fields are empty if they are unknown or the user may not see them.
type Summary struct {
	VIN      string
	Name     string
	Plate    string
	Customer string
	Sold     bool // the vehicle has changed owner since its customer was entered
	Known    bool // set by Identify if the vehicle has a page for this user
	Reading  readmodel.Reading
}

// Title returns the make and model, or the VIN if they are unknown.
func (s Summary) Title() string { return cmp.Or(s.Name, s.VIN) }

const (
	summaryColumns = `v.vin, v.name, coalesce(r.plate, ''), coalesce(c.name, ''),
		r.customer IS NOT NULL AND NOT v.has_customer, v.reading_value, v.reading_unit, v.reading_at`
	summaryJoins = ` LEFT JOIN registrations AS r ON r.vehicle = v.id
		LEFT JOIN customers AS c ON c.id = r.customer AND v.has_customer`
)

func summaryScanner(by authz.Principal) func(store.Row) (Summary, error) {
	return func(row store.Row) (s Summary, err error) {
		err = row.Scan(&s.VIN, &s.Name, &s.Plate, &s.Customer, &s.Sold, &s.Reading.Value, &s.Reading.Unit, &s.Reading.At)
		if !by.Can(authz.ViewCustomers) {
			s.Plate, s.Customer, s.Sold = "", "", false
		}
		return s, err
	}
}

// Behind reports whether lists may be missing recent changes on the log.
func (s *Service) Behind() bool { return s.cfg.Model.Behind() }

// Search finds vehicles by any part of the VIN or plate, by order number, or by make and model.
// An empty query lists all vehicles, most recently active first.
func (s *Service) Search(ctx context.Context, by authz.Principal, query, after string) (store.Page[Summary], error) {
	scope, err := by.Scope(authz.ViewVehicles)
	if err != nil {
		return store.Page[Summary]{}, err
	}
	s.cfg.Model.CatchUp(ctx)
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Summary], error) {
		switch {
		case !scope.All():
			return listAssigned(tx, by, query, after)
		case query != "":
			return find(tx, by, query, after)
		}
		return store.List(tx, summaryScanner(by), store.Query{
			Select: summaryColumns, From: "vehicles AS v" + summaryJoins, Where: "true",
			Key: []string{"v.active_at", "v.id"}, Descending: true, After: after,
		})
	})
}

// Identify returns the names by which a user knows a vehicle. It does not contact a node.
func (s *Service) Identify(ctx context.Context, by authz.Principal, vin string) (Summary, error) {
	if by.RequireVehicle(authz.ViewVehicles, vin) != nil {
		return Summary{VIN: vin}, nil
	}
	found, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]Summary, error) {
		if by.Role.IsStaff() {
			return store.All(tx, summaryScanner(by), `SELECT `+summaryColumns+` FROM vehicles AS v`+summaryJoins+` WHERE v.vin = ?`, vin)
		}
		by.Vehicles = map[string]time.Time{vin: by.Vehicles[vin]}
		assigned, err := listAssigned(tx, by, "", "")
		return assigned.Items, err
	})
	if len(found) == 0 {
		return Summary{VIN: vin}, err
	}
	found[0].Known = true
	return found[0], err
}

func find(tx *store.Tx, by authz.Principal, query, after string) (store.Page[Summary], error) {
	q := search.Query{Text: query, After: after}
	if !by.Can(authz.ViewCustomers) {
		q.Exclude = search.Plate
	}
	hits, err := search.Vehicles.Find(tx, q)
	if err != nil || len(hits.Items) == 0 {
		return store.Page[Summary]{}, err
	}
	found, err := store.All(tx, summaryScanner(by), `SELECT `+summaryColumns+`
		FROM json_each(?) AS hit CROSS JOIN vehicles AS v ON v.id = hit.value`+summaryJoins+` ORDER BY hit.key`,
		store.JSON(&hits.Items))
	return store.Page[Summary]{Items: found, Next: hits.Next}, err
}

// listAssigned lists the vehicles that are assigned to a customer. It shows and searches only the VIN, make and
// model, and the plate as in customers.PlateOf. Other details could belong to a new owner, because the read model may not
// know of a recent sale yet.
func listAssigned(tx *store.Tx, by authz.Principal, query, after string) (store.Page[Summary], error) {
	assignedAt := map[string]int64{}
	for vin, at := range by.Vehicles {
		assignedAt[vin] = max(0, at.UnixMilli())
	}
	scan := func(row store.Row) (s Summary, err error) {
		err = row.Scan(&s.VIN, &s.Name, &s.Plate)
		return s, err
	}
	return store.List(tx, scan, store.Query{
		Select: "assigned.key, coalesce(v.name, ''), coalesce(r.plate, '')",
		From: `json_each(?1) AS assigned LEFT JOIN vehicles AS v ON v.vin = assigned.key
			LEFT JOIN registrations AS r ON r.vehicle = v.id AND r.customer = ?2`,
		Where: `coalesce(v.owner_changed_at, 0) <= assigned.value AND (instr(lower(assigned.key), ?3)
			OR instr(` + search.CompactSQL("r.plate") + `, ?3) OR instr(lower(v.name), lower(?4)))`,
		Args:  []any{store.JSON(&assignedAt), by.Client, search.Normalise(query), query},
		Key:   []string{"assigned.key"},
		After: after,
	})
}

// OfCustomer lists a customer's vehicles, including those that have been sold.
func (s *Service) OfCustomer(
	ctx context.Context, by authz.Principal, customer int64, after string,
) (store.Page[Summary], error) {
	scope, err := by.Scope(authz.ViewCustomers)
	if err != nil {
		return store.Page[Summary]{}, err
	}
	inScope, args := scope.SQL("v.vin")
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Summary], error) {
		return store.List(tx, summaryScanner(by), store.Query{
			Select: summaryColumns, From: "vehicles AS v" + summaryJoins,
			Where: inScope + " AND r.customer = ?", Args: append(args, customer),
			Key: []string{"r.vehicle"}, Descending: true, After: after,
		})
	})
}
