package consent

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

const (
	// decisionColumns follow the customer in the tables consents and unmerged_consents.
	decisionColumns = "purpose, channel, granted, expires_at, receipt"

	// adoptStricter gives the customer ?1 the withdrawals of the record ?2, and those of its consents that end earlier.
	adoptStricter = `REPLACE INTO consents SELECT ?1, ` + decisionColumns + ` FROM unmerged_consents u
		WHERE customer = ?2 AND coalesce(
			(SELECT u.expires_at < c.expires_at OR NOT u.granted AND u.receipt > c.receipt FROM consents c
				WHERE c.customer = ?1 AND c.purpose = u.purpose AND c.channel = u.channel),
			NOT u.granted)`
)

// Merge combines the decisions of two records, before they are merged. The retained record never gains or extends a
// consent: a withdrawal by either record applies, and so does the earlier of two expiry dates. A consent that only the
// duplicate has is suspended, because it was given for other contact details.
func (s *Service) Merge(tx *store.Tx, m privacy.Merge) error {
	retained, duplicate := m.Retained, m.Duplicate
	err := errors.Join(s.extendWithdrawals(tx, retained, duplicate), s.extendWithdrawals(tx, duplicate, retained))
	if err != nil {
		return err
	}
	return errors.Join(
		// After an earlier merge, the retained record's own decisions are stored already.
		tx.Exec(`INSERT INTO unmerged_consents SELECT customer, `+decisionColumns+` FROM consents
			WHERE customer IN (?, ?) AND NOT EXISTS (SELECT 1 FROM customers WHERE merged_into = consents.customer)`,
			retained, duplicate),
		tx.Exec(`DELETE FROM consents WHERE customer = ?`, duplicate),
		tx.Exec(adoptStricter, retained, duplicate),
	)
}

// extendWithdrawals recalls the hand-overs of one record for each purpose that only the other record has withdrawn.
func (s *Service) extendWithdrawals(tx *store.Tx, from, to int64) error {
	purposes, err := store.All(tx, store.Column[Purpose], `SELECT DISTINCT purpose FROM (
		SELECT purpose, channel FROM consents WHERE customer = ? AND NOT granted
		EXCEPT SELECT purpose, channel FROM consents WHERE customer = ? AND NOT granted)`, from, to)
	if err != nil {
		return err
	}
	for _, purpose := range purposes {
		if err := s.OnWithdraw(tx, to, purpose); err != nil {
			return err
		}
	}
	return nil
}

// narrowUnmerged limits the decisions that the records of a merged customer would get back. The desk cannot tell which
// of them decided, so a withdrawal or a shorter expiry applies to all.
func (d Decision) narrowUnmerged(tx *store.Tx, receiptID int64) error {
	if d.Granted {
		return tx.Exec(`UPDATE unmerged_consents SET expires_at = min(expires_at, ?2)
			WHERE customer IN `+customers.RecordsSQL+` AND purpose = ?3 AND channel IN (SELECT value FROM json_each(?4))`,
			d.Customer, d.Expires, d.Purpose, store.JSON(&d.Channels))
	}
	return tx.Exec(`REPLACE INTO unmerged_consents SELECT record.id, ?2, value, 0, 0, ?3
		FROM `+customers.RecordsSQL+` record, json_each(?4) WHERE EXISTS (SELECT 1 FROM customers WHERE merged_into = ?1)`,
		d.Customer, d.Purpose, receiptID, store.JSON(&d.Channels))
}

// Unmerge gives both records their own decisions back, after they are separated. A consent that was given during the
// merge lapses, because either person may have given it.
func Unmerge(tx *store.Tx, m privacy.Merge) error {
	retained, duplicate := m.Retained, m.Duplicate
	err := errors.Join(
		tx.Exec(`DELETE FROM consents WHERE customer = ?`, retained),
		tx.Exec(`INSERT INTO consents SELECT customer, `+decisionColumns+` FROM unmerged_consents WHERE customer IN (?, ?)`,
			retained, duplicate),
		tx.Exec(`DELETE FROM unmerged_consents WHERE customer IN (?, ?)
			AND NOT EXISTS (SELECT 1 FROM customers WHERE merged_into = unmerged_consents.customer)`, retained, duplicate),
	)
	if err != nil {
		return err
	}
	remaining, err := customers.MergedInto(tx, retained)
	for _, record := range remaining {
		err = errors.Join(err, tx.Exec(adoptStricter, retained, record.ID))
	}
	return err
}
