package identity

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Identifier is a customer's ID in a source.
type Identifier struct {
	Source
	Value string
}

// Identifiers returns the source IDs of a customer and of the merged records. The caller checks the permission.
func Identifiers(tx *store.Tx, customer int64) ([]Identifier, error) {
	scan := func(row store.Row) (i Identifier, err error) {
		err = row.Scan(&i.Function, &i.Name, &i.Value)
		return i, err
	}
	return store.All(tx, scan, `SELECT function, source, value FROM customer_identifiers
		WHERE customer IN `+customers.RecordsSQL+` AND type = 'id' ORDER BY 1, 2, 3`, customer)
}

// KnownTo reports whether a function has supplied data about a customer, and whether it has done so by name.
func KnownTo(tx *store.Tx, function authz.Function, customer int64) (supplied, named bool, err error) {
	err = tx.Get(`SELECT count(*) > 0, coalesce(max(named), 0) FROM function_customers
		WHERE customer IN `+customers.RecordsSQL+` AND function = ?2`, customer, function).Scan(&supplied, &named)
	return supplied, named, err
}

// MergedRecord is a duplicate that was merged into a customer.
type MergedRecord struct {
	customers.Customer
	At      time.Time
	Receipt int64
}

// Summary holds the details that staff need to decide whether two records describe the same person. It has no facts.
type Summary struct {
	customers.Customer
	HasPortal bool
	Vehicles  int64
	Merged    []MergedRecord
}

// Summary describes a customer. For a merged record, it describes the retained one.
func (s *Service) Summary(ctx context.Context, by authz.Principal, customer int64) (Summary, error) {
	if err := by.Require(MergeCustomers); err != nil {
		return Summary{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Summary, error) { return summarise(tx, customer) })
}

func summarise(tx *store.Tx, customer int64) (s Summary, err error) {
	if s.Customer, err = customers.Current(tx, customer); err != nil {
		return s, err
	}
	err = tx.Get(`SELECT EXISTS (SELECT 1 FROM clients WHERE customer = ?1),
		(SELECT count(*) FROM registrations WHERE customer = ?1)`, s.ID).Scan(&s.HasPortal, &s.Vehicles)
	if err != nil {
		return s, err
	}
	scan := func(row store.Row) (m MergedRecord, err error) {
		err = row.Scan(&m.ID, &m.Name, &m.Phone, &m.Email, &m.At, &m.Receipt)
		return m, err
	}
	s.Merged, err = store.All(tx, scan, `SELECT id, name, phone, email, merged_at, receipt
		FROM customers JOIN merges ON duplicate = id WHERE merged_into = ? ORDER BY id`, s.ID)
	return s, err
}

// Export adds the IDs by which other systems know an owner to the download of personal data.
func Export(e *privacy.Export) error {
	return e.CustomerRows("source_ids", `SELECT function, source, value AS id FROM customer_identifiers
		WHERE type = 'id' AND customer IN `+customers.RecordsSQL+` ORDER BY function, source, value`)
}
