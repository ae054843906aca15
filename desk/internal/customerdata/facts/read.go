package facts

import (
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Stored is a fact in the database.
type Stored struct {
	ID int64
	Fact
	Imported time.Time // zero if Import is 0
}

const (
	storedColumns = "f.id, f.kind, f.source, source_id, coalesce(customer, 0), fields, coalesce(import_id, 0), created_at"
	storedTables  = "facts f LEFT JOIN fact_imports i ON i.id = import_id"
)

func scanStored(row store.Row) (s Stored, err error) {
	err = row.Scan(&s.ID, &s.Kind, &s.Source, &s.SourceID, &s.Customer, store.JSON(&s.Fields), &s.Import, &s.Imported)
	return s, err
}

// OfCustomer returns all facts about a customer, in the order in which they were supplied.
func OfCustomer(tx *store.Tx, customer int64) ([]Stored, error) {
	return store.All(tx, scanStored, `SELECT `+storedColumns+` FROM `+storedTables+` WHERE customer = ? ORDER BY f.id`,
		customer)
}

// OfKind returns a page of the facts of one kind, most recently supplied first.
func OfKind(tx *store.Tx, kind, after string) (store.Page[Stored], error) {
	return store.List(tx, scanStored, store.Query{
		Select: storedColumns, From: storedTables, Where: "f.kind = ?", Args: []any{kind},
		Key: []string{"f.id"}, Descending: true, After: after,
	})
}
