package handovers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
)

// batchSize limits the facts in one transaction and in one webhook request.
const batchSize = 500

// batch is a range of a delivery's rows.
type batch struct {
	Delivery
	first, last int64
}

// prepare is the job that selects a delivery's rows. After a crash, it continues from the stored position.
func (s *Service) prepare(ctx context.Context, key string) error {
	id, err := strconv.ParseInt(key, 10, 64)
	if err != nil {
		return err
	}
	// Counting reads every fact of the kind, so it must not hold the write lock.
	groups, err := store.Read(ctx, s.db, func(tx *store.Tx) ([]Row, error) { return countGroups(tx, id) })
	for more := true; more && err == nil; {
		more = false
		err = s.db.Update(ctx, func(tx *store.Tx) error {
			d, err := loadDelivery(tx, id)
			switch {
			case err != nil || d.State != Preparing:
				return err
			case d.Aggregate:
				err = d.addGroups(tx, groups)
			default:
				more, err = d.addNextFacts(tx)
			}
			if more || err != nil {
				return err
			}
			return errors.Join(tx.Exec(`UPDATE deliveries SET state = ? WHERE id = ?`, Sending, id), finish(tx, id))
		})
	}
	return err
}

// countGroups returns the rows of an aggregate that is being prepared, or nil for any other delivery. SQLite sorts in
// memory, so it counts one range of customers at a time.
func countGroups(tx *store.Tx, id int64) (groups []Row, err error) {
	d, err := loadDelivery(tx, id)
	if err != nil || !d.Aggregate || d.State != Preparing {
		return nil, err
	}
	last, err := store.Value[int64](tx, `SELECT coalesce(max(id), 0) FROM customers`)
	if err != nil {
		return nil, err
	}
	totals := map[string]int{} // keyed by the group's values as a JSON object
	for first := int64(1); first <= last; first += batchSize {
		var counts map[string]int
		err := tx.Get(`SELECT json_group_object(combination, customers) FROM (
			SELECT count(DISTINCT f.customer) AS customers,
				(SELECT json_group_object(value, coalesce(f.fields ->> value, '')) FROM json_each(permitted)) AS combination
			FROM facts CROSS JOIN deliverable_facts f ON f.fact = facts.id
			WHERE facts.customer BETWEEN ? AND ? AND delivery = ? AND usable_until > ? GROUP BY combination)`,
			first, first+batchSize-1, id, tx.Now()).Scan(store.JSON(&counts))
		if err != nil {
			return nil, err
		}
		for combination, count := range counts {
			totals[combination] += count
		}
	}
	maps.DeleteFunc(totals, func(_ string, count int) bool { return count < MinGroup })
	for _, combination := range slices.Sorted(maps.Keys(totals)) {
		group := Row{"customers": strconv.Itoa(totals[combination])}
		if err := json.Unmarshal([]byte(combination), &group); err != nil {
			return nil, err
		}
		groups = append(groups, group)
	}
	return groups, nil
}

func (d Delivery) addGroups(tx *store.Tx, groups []Row) error {
	for chunk := range slices.Chunk(groups, batchSize) {
		rows, err := store.All(tx, store.Column[int64], `INSERT INTO delivery_rows (delivery, series, totals)
			SELECT ?, ?, value FROM json_each(?) RETURNING id`, d.ID, d.series(), store.JSON(&chunk))
		if err != nil {
			return err
		}
		if err := d.dispatch(tx, rows); err != nil {
			return err
		}
	}
	return nil
}

// addNextFacts examines one batch of facts, and adds those that the flow may deliver and has not delivered yet.
func (d Delivery) addNextFacts(tx *store.Tx) (more bool, err error) {
	var examined, last int64
	err = tx.Get(`SELECT count(*), coalesce(max(id), ?2) FROM (SELECT id FROM facts WHERE kind = ?1 AND id > ?2
		ORDER BY id LIMIT ?3)`, d.Kind, d.position, batchSize).Scan(&examined, &last)
	if err != nil {
		return false, err
	}
	rows, err := store.All(tx, store.Column[int64], `INSERT INTO delivery_rows (delivery, series, fact)
		SELECT delivery, ?, fact FROM deliverable_facts WHERE delivery = ? AND fact > ? AND fact <= ? AND usable_until > ?
		ON CONFLICT DO NOTHING RETURNING id`, d.series(), d.ID, d.position, last, tx.Now())
	if err != nil {
		return false, err
	}
	return examined == batchSize,
		errors.Join(d.dispatch(tx, rows), tx.Exec(`UPDATE deliveries SET position = ? WHERE id = ?`, last, d.ID))
}

// dispatch releases new rows to the recipient, or queues them for the webhook destination.
func (d Delivery) dispatch(tx *store.Tx, rows []int64) error {
	if len(rows) == 0 {
		return nil
	}
	b := batch{Delivery: d, first: slices.Min(rows), last: slices.Max(rows)}
	if d.Method == Webhook {
		return b.enqueue(tx)
	}
	return b.release(tx)
}

// release makes the batch's rows visible to the recipient, and gives each of their customers a receipt.
func (b batch) release(tx *store.Tx) error {
	released, err := tx.ExecCount(`UPDATE delivery_rows SET released = 1 WHERE id BETWEEN ? AND ? AND NOT released`,
		b.first, b.last)
	if err != nil {
		return err
	}
	// A customer who withdrew and consented again during this delivery needs a new disclosure.
	customers, err := store.All(tx, store.Column[int64], `SELECT DISTINCT customer FROM received_facts f
		WHERE row_id BETWEEN ? AND ? AND customer IS NOT NULL AND NOT EXISTS (
			SELECT 1 FROM disclosures WHERE customer = f.customer AND delivery = f.delivery AND notice IS NULL)`,
		b.first, b.last)
	if err != nil {
		return err
	}
	stated := append(describe(b.Route, b.Terms), receipt.Fact{Name: "delivery", Value: strconv.FormatInt(b.ID, 10)})
	for _, customer := range customers {
		event := audit.Event{Account: b.account, Action: "handover.disclosed", Subject: customerSubject(customer)}
		id, err := receipts.Record(tx, event, customer, stated...)
		if err != nil {
			return err
		}
		err = tx.Exec(`REPLACE INTO disclosures (customer, delivery, receipt) VALUES (?, ?, ?)`, customer, b.ID, id)
		if err != nil {
			return err
		}
	}
	return tx.Exec(`UPDATE deliveries SET row_count = row_count + ? WHERE id = ?`, released, b.ID)
}

func customerSubject(customer int64) string { return fmt.Sprint("customer/", customer) }
