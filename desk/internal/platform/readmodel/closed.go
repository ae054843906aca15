package readmodel

import (
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/verify/cases"
)

// ClosedCase is a case that awaits no further step. It stays in the list for as long as the member may read the
// vehicle's history.
type ClosedCase struct {
	ID, VIN     string
	Kind, State string // as in cases.Status
	Order       string // order number given by the member that opened the case, if any
	Opened      time.Time

	Vehicle, Plate, Customer string
}

// noteCases stores the latest state of a vehicle's cases, because nodes stop listing a case a month after it ends.
func noteCases(tx *store.Tx, vin string, all []cases.Status) error {
	for _, status := range all {
		if own, _ := vehicleOf(status.Subject); own != vin || status.Kind == "recall" {
			continue
		}
		err := tx.Exec(`INSERT OR REPLACE INTO known_cases (id, vin, kind, state, order_no, opened)
			VALUES (?, ?, ?, ?, ?, ?)`, status.Case, vin, status.Kind, status.State, status.Order, status.Opened)
		if err != nil {
			return err
		}
	}
	return nil
}

// ListClosedCases returns a page of closed cases, most recently opened first.
func ListClosedCases(tx *store.Tx, by authz.Principal, after string) (store.Page[ClosedCase], error) {
	scope, err := by.Scope(authz.ViewCases)
	if err != nil {
		return store.Page[ClosedCase]{}, err
	}
	inScope, args := scope.SQL("k.vin")
	scan := func(row store.Row) (c ClosedCase, err error) {
		err = row.Scan(&c.ID, &c.VIN, &c.Kind, &c.State, &c.Order, &c.Opened, &c.Vehicle, &c.Plate, &c.Customer)
		return c, err
	}
	return store.List(tx, scan, store.Query{
		Select: "k.id, k.vin, k.kind, k.state, k.order_no, k.opened, " + VehicleColumns(by).Select(),
		From:   "known_cases k" + JoinVehicle("k.vin"),
		Where:  inScope + " AND k.id NOT IN (SELECT id FROM cases)", Args: args,
		Key: []string{"k.opened", "k.id"}, Descending: true, After: after,
	})
}
