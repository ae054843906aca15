package orders

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/receipt"
)

// commit saves a new revision of an order, with its receipt, notification and webhook event.
func (op operation) commit(o *Order, action string) error {
	o.Revision++
	o.advance()
	event, err := op.record(action, o.source(), o.Number(), o.Client, o.Events, o.facts())
	if err != nil {
		return err
	}
	o.Events = append(o.Events, event)
	notice := notify.Event{
		Client: o.Client, Kind: notify.Business, Topic: o.source(), State: fmt.Sprint(o.State, len(o.Shipments)),
		Message: i18n.M("parts.notify.state", "number", o.Number(), "state", o.State.Label()),
		Path:    Path(o.ID), Permission: parts.ViewParts,
	}
	if o.State == AwaitingApproval {
		notice.Permission = parts.ApproveOrders
	}
	change := webhooks.OrderChange{
		ID: o.ID, Number: o.Number(), Revision: o.Revision, Action: action, State: string(o.State),
	}
	return errors.Join(save(op.tx, o), op.Notify(op.tx, notice), change.Publish(op.tx))
}

// record issues the receipt for the revision that follows the earlier events of an order or request.
func (op operation) record(action, subject, number string, client int64, earlier []Event, stated facts) (Event, error) {
	revision := receipts.Revision{Document: number, Earlier: len(earlier)}
	if len(earlier) > 0 {
		revision.Previous = earlier[len(earlier)-1].Receipt
	}
	event := audit.Event{Account: op.by.Account, Action: action, Subject: subject}
	id, err := receipts.Revise(op.tx, event, client, revision, stated...)
	return Event{At: op.tx.Now(), Action: action, Receipt: id}, err
}

// facts is the content of a receipt.
type facts []receipt.Fact

func (f *facts) add(name, value string) {
	if value != "" {
		*f = append(*f, receipt.Fact{Name: name, Value: value})
	}
}

func (f *facts) addCount(name string, count int64) {
	if count != 0 {
		f.add(name, strconv.FormatInt(count, 10))
	}
}

// facts describes the whole order instead of only the latest change, so that a receipt can serve as evidence without
// the earlier receipts.
func (o *Order) facts() (f facts) {
	f.add("order", o.Number())
	f.add("buyer", o.ClientName)
	f.add("reference", o.Reference)
	f.add("state", string(o.State))
	f.add("catalogue", o.Catalogue)
	f.add("claim", o.Claim)
	f.add("delivery", string(o.Method))
	f.add("address", o.Address)
	for i, l := range o.Lines {
		prefix := fmt.Sprintf("line.%d.", i+1)
		f.add(prefix+"part", l.Number)
		f.add(prefix+"name", l.Name)
		f.add(prefix+"vin", l.VIN)
		f.addCount(prefix+"quantity", l.Quantity)
		f.add(prefix+"unit", l.Unit)
		f.add(prefix+"earliest", l.Earliest)
		f.add(prefix+"price", o.Amount(l.Price).String())
		if !o.State.Undecided() && o.State != Cancelled {
			f.add(prefix+"promised", l.Promised)
		}
		f.addCount(prefix+"shipped", l.Shipped)
		f.addCount(prefix+"cancelled", l.Cancelled)
	}
	for i, s := range o.Shipments {
		prefix := fmt.Sprintf("shipment.%d.", i+1)
		f.add(prefix+"date", s.Day)
		f.add(prefix+"tracking", s.Tracking)
		f.add(prefix+"invoice", s.InvoiceNumber)
		f.add(prefix+"payment_due", s.Due)
	}
	f.add("fee", o.Amount(o.Fee).String())
	f.add("net", o.Total().String())
	return f
}
