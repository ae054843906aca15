package handovers

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Merge removes a duplicate record's facts from earlier deliveries, which would otherwise show them with the retained
// record's contact details. Later deliveries include them under the retained number. Call it before the facts move.
func Merge(tx *store.Tx, m privacy.Merge) error {
	return tx.Exec(`DELETE FROM delivery_rows WHERE fact IN (SELECT id FROM facts WHERE customer = ?)`, m.Duplicate)
}

// Unmerge recalls the data that was handed over since a merge, which is identified by its receipt, because that data
// may describe two people. Each recipient gets a deletion notice, and later deliveries include the facts again under
// the correct numbers. Call it after the records are separated, and before the facts move back.
func Unmerge(tx *store.Tx, m privacy.Merge) error {
	retained, duplicate := m.Retained, m.Duplicate
	scanNotice := func(row store.Row) (n Notice, err error) {
		n.Customer, n.Unmerged = retained, true
		err = row.Scan(&n.To, &n.Purpose)
		return n, err
	}
	// A delivery gets its receipt when it finishes.
	notices, err := store.All(tx, scanNotice, `SELECT DISTINCT recipient, purpose
		FROM disclosures JOIN deliveries d ON id = delivery
		WHERE customer = ? AND notice IS NULL AND (d.receipt = 0 OR d.receipt > ?)`, retained, m.Receipt)
	if err != nil {
		return err
	}
	for _, n := range notices {
		err := errors.Join(
			tx.Exec(`DELETE FROM delivery_rows WHERE fact IN (SELECT id FROM facts WHERE customer = ?)
				AND (SELECT recipient = ? AND purpose = ? FROM deliveries WHERE id = delivery)`, retained, n.To, n.Purpose),
			notifyRecipients(tx, n, `recipient = ? AND purpose = ? AND notice IS NULL`, n.To, n.Purpose),
		)
		if err != nil {
			return err
		}
	}
	return tx.Exec(`DELETE FROM delivery_rows WHERE fact IN (SELECT id FROM facts WHERE supplied_for = ?)`, duplicate)
}
