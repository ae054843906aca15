package handovers

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
)

// State is the progress of a delivery. Its values are stored.
type State string

// The states.
const (
	Preparing State = "preparing"
	Sending   State = "sending" // the webhook destination has not accepted every batch yet
	Delivered State = "delivered"
	Stopped   State = "stopped" // the flow's terms changed first
)

// Label returns the state's name for display.
func (s State) Label() i18n.Message { return i18n.M("flows.state." + string(s)) }

// Delivery is one run of a flow.
type Delivery struct {
	ID int64
	Route
	Terms
	At, Expires time.Time
	State       State
	Count       int64 // rows released to the recipient, including any that were withdrawn later
	Receipt     int64 // 0 until delivered

	account  int64 // the user who started the delivery; 0 for the schedule
	position int64 // ID of the last fact that was examined
}

const (
	deliveryColumns = "d.id, d.sender, d.recipient, d.kind, d.terms, d.created_at, d.expires_at, d.state, " +
		"d.row_count, d.receipt, d.account, d.position"
	selectDeliveries = `SELECT ` + deliveryColumns + ` FROM deliveries d WHERE `
)

func (d *Delivery) scanTargets() []any {
	return []any{
		&d.ID, &d.From, &d.To, &d.Kind, store.JSON(&d.Terms), &d.At, &d.Expires, &d.State, &d.Count, &d.Receipt,
		&d.account, &d.position,
	}
}

func scanDelivery(row store.Row) (d Delivery, err error) {
	err = row.Scan(d.scanTargets()...)
	return d, err
}

func loadDelivery(tx *store.Tx, id int64) (Delivery, error) {
	return store.One(tx, scanDelivery, selectDeliveries+`id = ?`, id)
}

func (d Delivery) subject() string { return fmt.Sprint("delivery/", d.ID) }

// series is equal for deliveries with the same recipient and terms, apart from retention. Such deliveries never
// repeat a fact. Its values are stored.
func (d Delivery) series() []byte {
	hash := sha256.Sum256(fmt.Appendln(nil, d.To, d.Purpose, d.Basis, d.Fields, d.Method, d.Destination))
	return hash[:8]
}

// Columns returns the names of a row's values. The customer's ID lets the recipient act on a deletion notice.
func (d Delivery) Columns() []string {
	switch {
	case d.Aggregate:
		return slices.Concat(d.Fields, []string{"customers"})
	case facts.Kinds[d.Kind].Document:
		return d.Fields
	}
	return slices.Concat([]string{"customer"}, d.Fields)
}

// describe returns the content that the receipts of a flow have in common.
func describe(r Route, t Terms) []receipt.Fact {
	return []receipt.Fact{
		{Name: "from", Value: string(r.From)},
		{Name: "to", Value: string(r.To)},
		{Name: "kind", Value: r.Kind},
		{Name: "purpose", Value: string(t.Purpose)},
		{Name: "legal basis", Value: string(t.Basis)},
		{Name: "fields", Value: strings.Join(t.Fields, ", ")},
		{Name: "aggregate", Value: strconv.FormatBool(t.Aggregate)},
		{Name: "retention days", Value: strconv.FormatInt(t.RetentionDays, 10)},
		{Name: "method", Value: string(t.Method)},
	}
}

// finish marks a prepared delivery as delivered, unless a batch still awaits its webhook destination.
func finish(tx *store.Tx, id int64) error {
	d, err := store.One(tx, scanDelivery, selectDeliveries+`id = ? AND state = ?
		AND NOT EXISTS (SELECT 1 FROM delivery_batches WHERE delivery = d.id)`, id, Sending)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	event := audit.Event{Account: d.account, Action: "handover.delivered", Subject: d.subject()}
	count := receipt.Fact{Name: "rows", Value: strconv.FormatInt(d.Count, 10)}
	if d.Receipt, err = receipts.Record(tx, event, 0, append(describe(d.Route, d.Terms), count)...); err != nil {
		return err
	}
	return tx.Exec(`UPDATE deliveries SET state = ?, receipt = ? WHERE id = ?`, Delivered, d.Receipt, id)
}

// stopDeliveries cancels a flow's unfinished deliveries. The next delivery includes the facts that did not arrive.
func stopDeliveries(tx *store.Tx, flow string) error {
	const ofFlow = `b.delivery IN (SELECT id FROM deliveries WHERE flow = ?)`
	return errors.Join(
		tx.Exec(`DELETE FROM delivery_rows WHERE id IN (SELECT r.id FROM delivery_batches b
			JOIN delivery_rows r ON r.id BETWEEN first_row AND last_row WHERE `+ofFlow+`)`, flow),
		tx.Exec(`DELETE FROM delivery_batches AS b WHERE `+ofFlow, flow),
		tx.Exec(`UPDATE deliveries SET state = ? WHERE flow = ? AND state IN (?, ?)`, Stopped, flow, Preparing, Sending),
	)
}
