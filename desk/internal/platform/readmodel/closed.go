package readmodel

import (
	"net/url"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/verify/cases"
)

// ListedCase is the last known state of a case.
type ListedCase struct {
	ID, VIN     string
	Kind, State string // as in cases.Status
	Order       string // order number given by the member that opened the case, if any
	Opened      time.Time

	Vehicle, Plate, Customer string

	Figures // empty except for a warranty claim and a user who may see prices
}

// CasePath returns the escaped URL path of a case.
func CasePath(vin, id string) string {
	return "/cases/" + url.PathEscape(vin) + "/" + url.PathEscape(id)
}

// noteCases stores the latest state of a vehicle's cases, because nodes stop listing a case a month after it ends.
func noteCases(tx *store.Tx, vin string, all []cases.Status) error {
	for _, status := range all {
		if own, _ := vehicleOf(status.Subject); own != vin || status.Kind == "recall" {
			continue
		}
		err := tx.Exec(`INSERT OR REPLACE INTO known_cases (id, vin, kind, state, order_no, opened)
			VALUES (?, ?, ?, ?, ?, ?)`, status.Case, vin, status.Kind, status.State, status.Order, status.Opened)
		if err == nil && status.Kind == "warranty" {
			err = noteClaim(tx, vin, &status)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ListClosedCases returns a page of closed cases, most recently opened first.
func ListClosedCases(tx *store.Tx, by authz.Principal, after string) (store.Page[ListedCase], error) {
	return listKnownCases(tx, by, after, "(k.id NOT IN (SELECT id FROM cases WHERE NOT "+acceptedRefusal+"))")
}

// minReference is the number of digits that a search needs to find a case by the start of its ID.
const minReference = 6

// MatchingCases returns a page of the open and closed cases of some vehicles, and of those whose ID begins with a text.
// If that text is part of any of their order numbers, the vehicles' other cases are omitted.
func MatchingCases(tx *store.Tx, by authz.Principal, vins []string, text, after string) (store.Page[ListedCase], error) {
	const ofVehicles = "k.vin IN (SELECT value FROM json_each(?))"
	text = search.Normalise(text)
	numbered := ofVehicles + " AND instr(" + search.CompactSQL("k.order_no") + ", ?)"
	byNumber, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM known_cases k WHERE `+numbered+`)`,
		store.JSON(&vins), text)
	switch {
	case err != nil:
		return store.Page[ListedCase]{}, err
	case byNumber:
		return listKnownCases(tx, by, after, numbered, store.JSON(&vins), text)
	case len(vins) > 0:
		return listKnownCases(tx, by, after, ofVehicles, store.JSON(&vins))
	case len(text) >= minReference:
		return listKnownCases(tx, by, after, "k.id >= ? AND k.id < ?", text, text+"~")
	}
	return store.Page[ListedCase]{}, nil
}

func listKnownCases(tx *store.Tx, by authz.Principal, after, condition string, values ...any) (store.Page[ListedCase], error) {
	scope, err := by.Scope(authz.ViewCases)
	if err != nil {
		return store.Page[ListedCase]{}, err
	}
	inScope, args := scope.SQL("k.vin")
	scan := func(row store.Row) (c ListedCase, err error) {
		err = row.Scan(&c.ID, &c.VIN, &c.Kind, &c.State, &c.Order, &c.Opened, store.JSON(&c.Figures),
			&c.Vehicle, &c.Plate, &c.Customer)
		return c, err
	}
	return store.List(tx, scan, store.Query{
		Select: "k.id, k.vin, k.kind, k.state, k.order_no, k.opened, " + figuresColumn(by, "k.id") + ", " +
			VehicleColumns(by).Select(),
		From:  "known_cases k" + JoinVehicle("k.vin"),
		Where: inScope + " AND " + condition, Args: append(args, values...),
		Key: []string{"k.opened", "k.id"}, Descending: true, After: after,
	})
}
