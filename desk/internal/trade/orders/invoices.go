package orders

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/verify/cases"
)

// invoice issues the invoice for the shipment at an index, less the quantities that have come back from each of its
// lines. The delivery fee is charged with the order's first shipment.
func (op operation) invoice(o *Order, index int, received map[int]int64) error {
	shipment := &o.Shipments[index]
	var lines []billing.Line
	for i, shipped := range shipment.Lines {
		l, kept := o.Lines[shipped.Line], shipped.Quantity-received[i]
		if shipment.Lines[i].Omitted = kept == 0; kept > 0 {
			lines = append(lines, billing.Line{Item: l.Number, Description: l.Name, Quantity: kept, Unit: l.Unit, UnitPrice: l.Price})
		}
	}
	if index == 0 && o.Fee > 0 {
		lines = append(lines, billing.Line{Description: o.Method.Label().String(), Quantity: 1, UnitPrice: o.Fee})
	}
	if o.Client == 0 || !slices.ContainsFunc(lines, func(l billing.Line) bool { return l.UnitPrice > 0 }) {
		return nil
	}
	draft := billing.Draft{
		Key: fmt.Sprint(o.source(), "/", index+1), Customer: o.Client, Source: o.source(),
		Reference: cmp.Or(o.Reference, o.Number()), Currency: o.Currency, Lines: lines,
	}
	if shipment.Invoice != 0 {
		day, err := time.ParseInLocation(time.DateOnly, shipment.Day, cases.ZoneAt(op.calendar.Zone, 0))
		if err != nil {
			return err
		}
		draft.Key, draft.Reissue, draft.Delivered = fmt.Sprint(draft.Key, "/", shipment.Invoice), true, day.Add(12*time.Hour)
	}
	invoice, err := op.Billing.Issue(op.tx, op.by.Account, draft)
	shipment.Invoice, shipment.InvoiceNumber, shipment.Due = invoice.ID, invoice.Number, invoice.Due
	return err
}

// received returns the quantity that the seller has taken back from each line of a shipment.
func (op operation) received(o *Order, shipment int) (map[int]int64, error) {
	returns, err := store.All(op.tx, scanRequest, `SELECT `+requestColumns+` FROM part_requests WHERE detail ->> 'order' = ?`, o.ID)
	quantities := map[int]int64{}
	for _, r := range returns {
		if r.Shipment == shipment && r.Stage == Credited {
			quantities[r.Line] += r.Quantity
		}
	}
	return quantities, err
}

// issueCredit issues a credit note within the user's approval limit.
func (op operation) issueCredit(draft billing.CreditDraft) error {
	note, err := op.Billing.Credit(op.tx, op.by.Account, draft)
	return cmp.Or(err, op.by.CheckApproval(note.Total(), true))
}

// reinvoice replaces a shipment's invoice. Only the latest invoice of a shipment is ever in force, so nothing is
// billed twice.
func (op operation) reinvoice(o *Order, position int64) error {
	if err := checkRange("shipment", position, 1, int64(len(o.Shipments))); err != nil {
		return err
	}
	index := int(position - 1)
	replaced := o.Shipments[index].Invoice
	if replaced == 0 {
		return errWrongState
	}
	billed, err := billing.Creditable(op.tx, replaced)
	if err == nil && len(billed) > 0 {
		err = op.issueCredit(billing.CreditDraft{
			Key: fmt.Sprint("reissue/", replaced), Invoice: replaced, Reason: o.Number(), Quantities: billed,
		})
	}
	received, readErr := op.received(o, index)
	if err := cmp.Or(err, readErr); err != nil {
		return err
	}
	if err := op.invoice(o, index, received); err != nil || o.Shipments[index].Invoice == replaced {
		return cmp.Or[error](err, form.Errors{"shipment": i18n.M("billing.no_lines")})
	}
	return op.commit(o, "parts.reinvoiced")
}

// creditReturn credits as much as is billed beyond the quantity that the client keeps. That is less than the
// returned quantity if staff have already issued a credit note.
func (op operation) creditReturn(o *Order, r *Request) error {
	shipment := o.Shipments[r.Shipment]
	if shipment.Invoice == 0 || o.Lines[shipment.Lines[r.Line].Line].Price == 0 {
		return nil
	}
	billed, err := billing.Creditable(op.tx, shipment.Invoice)
	received, readErr := op.received(o, r.Shipment)
	line := r.Line
	for _, earlier := range shipment.Lines[:r.Line] {
		if earlier.Omitted {
			line--
		}
	}
	excess := billed[line] - (shipment.Lines[r.Line].Quantity - received[r.Line] - r.Quantity)
	if err := cmp.Or(err, readErr); err != nil || excess <= 0 {
		return err
	}
	return op.issueCredit(billing.CreditDraft{
		Key: r.source(), Invoice: shipment.Invoice, Reason: r.Number(), Quantities: map[int]int64{line: excess},
	})
}

// checkNotCharged refuses the workshop's return of a part for which the vehicle's repair orders would still charge.
// The order must already be saved with the return.
func (op operation) checkNotCharged(o *Order, returned Line) error {
	if o.Client != 0 || o.Warranty || returned.VIN == "" {
		return nil
	}
	supplying, err := store.All(op.tx, scanOrder, selectOrder+`+customer = 0 AND NOT warranty AND instr(detail, ?)
		AND id IN (SELECT order_id FROM stock_movements WHERE part = ? AND kind = 'shipped')`, returned.VIN, returned.Part)
	ids, readErr := store.All(op.tx, store.Column[string], `SELECT id FROM visits WHERE vehicle = ? ORDER BY id`, returned.VIN)
	if err := cmp.Or(err, readErr); err != nil {
		return err
	}
	var kept int64 // in hundredths
	for _, order := range supplying {
		kept += 100 * order.fitted(returned)
	}
	for _, id := range ids {
		repair, err := visits.Find(op.tx, id)
		if err != nil {
			return err
		}
		for _, job := range repair.Bill().Jobs {
			for _, charge := range job.Charges {
				if charge.Delivered && charge.Price.Hundredths > 0 && parts.Key(charge.Number) == parts.Key(returned.Number) {
					kept -= int64(charge.Quantity)
				}
			}
		}
	}
	if kept < 0 {
		return form.Errors{"quantity": i18n.M("parts.error.on_repair", "number", returned.Number)}
	}
	return nil
}

// fitted returns the quantity of a line's part that the order has added to its vehicle's repair orders, less returns.
func (o *Order) fitted(like Line) (quantity int64) {
	for i, l := range o.Lines {
		if l.Part != like.Part || l.VIN != like.VIN {
			continue
		}
		quantity -= l.ToFit
		for _, s := range o.Shipments {
			for _, shipped := range s.Lines {
				if s.Delivered && shipped.Line == i {
					quantity += shipped.Quantity - shipped.Returned
				}
			}
		}
	}
	return quantity
}
