package handovers

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// ReceivedFact is the part of a fact that a function may see.
type ReceivedFact struct {
	ID        int64
	Kind      string
	Fields    map[string]string // the permitted fields, without contact details
	WithName  bool              // the customer's name is a permitted field
	Delivered time.Time         // start of the latest delivery that included the fact
}

// Received returns the facts about a customer that were handed to a function, and that their legal basis and retention
// period still cover. The caller checks that the user acts for the function.
func Received(tx *store.Tx, to authz.Function, customer int64) ([]ReceivedFact, error) {
	scan := func(row store.Row) (f ReceivedFact, err error) {
		var all map[string]string
		var permitted []string
		err = row.Scan(&f.ID, &f.Kind, store.JSON(&all), store.JSON(&permitted), &f.Delivered)
		f.Fields, f.WithName = map[string]string{}, slices.Contains(permitted, "name")
		for _, field := range permitted {
			if value, present := all[field]; present {
				f.Fields[field] = value
			}
		}
		return f, err
	}
	return store.All(tx, scan, `SELECT own.id, own.kind, own.fields, json_group_array(field.value), max(d.created_at)
		FROM facts own CROSS JOIN received_facts f ON f.fact = own.id
			CROSS JOIN deliveries d ON d.id = f.delivery CROSS JOIN json_each(f.permitted) field
		WHERE own.customer = ? AND f.recipient = ? AND usable_until > ? GROUP BY own.id`, customer, to, tx.Now())
}
