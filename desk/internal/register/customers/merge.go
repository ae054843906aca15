package customers

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// RecordsSQL is a subquery for the numbers of the customer ?1 and of the records that were merged into that customer.
const RecordsSQL = `(SELECT id FROM customers WHERE id = ?1 OR merged_into = ?1)`

// Current returns the customer whom a number identifies now. For a merged record, that is the retained record. The
// caller checks the permission.
func Current(tx *store.Tx, id int64) (Customer, error) {
	return store.One(tx, scan, `SELECT `+columns+` FROM customers
		WHERE id = (SELECT coalesce(merged_into, id) FROM customers WHERE id = ?)`, id)
}

// Record returns the details that are stored under a number, even if that record is merged. The caller checks the
// permission.
func Record(tx *store.Tx, id int64) (Customer, error) {
	return store.One(tx, scan, `SELECT `+columns+` FROM customers WHERE id = ?`, id)
}

// Merge hides a duplicate record behind the retained one, and moves its vehicles there. The caller checks the
// permission, and that neither record is merged already.
func Merge(tx *store.Tx, retained, duplicate int64) error {
	return errors.Join(
		tx.Exec(`UPDATE customers SET merged_into = ? WHERE id = ?`, retained, duplicate),
		tx.Exec(`INSERT INTO merged_vehicles SELECT customer, vehicle FROM registrations WHERE customer = ?`, duplicate),
		tx.Exec(`UPDATE registrations SET customer = ?, revision = revision + 1 WHERE customer = ?`, retained, duplicate),
	)
}

// Unmerge reverses Merge. A vehicle does not return if staff have since registered it to another customer, or have
// given the retained record portal access to it.
func Unmerge(tx *store.Tx, retained, duplicate int64) error {
	return errors.Join(
		tx.Exec(`UPDATE customers SET merged_into = NULL WHERE id = ?`, duplicate),
		tx.Exec(`UPDATE registrations SET customer = ?2, revision = revision + 1
			WHERE customer = ?1 AND vehicle IN (SELECT vehicle FROM merged_vehicles WHERE duplicate = ?2)
			AND vehicle NOT IN (SELECT id FROM client_vehicles JOIN vehicles USING (vin) WHERE customer = ?1)`,
			retained, duplicate),
		tx.Exec(`DELETE FROM merged_vehicles WHERE duplicate = ?`, duplicate),
	)
}

// MergedInto returns the records that were merged into a customer. The caller checks the permission.
func MergedInto(tx *store.Tx, id int64) ([]Customer, error) {
	return store.All(tx, scan, `SELECT `+columns+` FROM customers WHERE merged_into = ? ORDER BY id`, id)
}
