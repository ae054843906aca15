package orders

import (
	"cmp"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// A hold sets a special part aside from the moment it is available until its requester orders it or withdraws the
// request. It is a Line without an order.

// selectHolding is completed by a condition on the ID of the held part.
const selectHolding = `SELECT ` + requestColumns + ` FROM part_requests WHERE detail ->> '$.hold.part' `

func saveRequest(tx *store.Tx, r *Request) error {
	return tx.Exec(`UPDATE part_requests SET finished = ?, detail = ? WHERE id = ?`, r.Stage.finished(), store.JSON(r), r.ID)
}

// hold starts to set aside the part that fulfils a request.
func (op operation) hold(r *Request, number string) error {
	catalogue, err := parts.Current(op.tx)
	if err := cmp.Or(err, requireText("number", number, maxLine)); err != nil {
		return err
	}
	offer, err := op.findOffer(catalogue, "number", number)
	if err != nil {
		return err
	}
	r.Part, r.Hold = offer.Number, &Line{Part: offer.ID, Quantity: r.Quantity}
	return op.reserve(&Order{}, r.Hold)
}

// fillHolds reserves a part's available stock for the requests that still lack it, oldest first.
func (op operation) fillHolds(part int64) error {
	holding, err := store.All(op.tx, scanRequest, selectHolding+`= ? ORDER BY id`, part)
	for _, r := range holding {
		if err == nil && r.Hold.BackOrdered() > 0 {
			err = cmp.Or(op.reserve(&Order{}, r.Hold), saveRequest(op.tx, r))
		}
	}
	return err
}

// releaseHold reduces a hold by a quantity, and makes its stock available.
func (op operation) releaseHold(r *Request, quantity int64) error {
	err := op.consume(&Order{}, r.Hold, parts.Released, min(quantity, r.Hold.Reserved()))
	if r.Hold.Quantity -= quantity; r.Hold.Quantity == 0 {
		r.Hold = nil
	}
	return cmp.Or(err, saveRequest(op.tx, r))
}

// redeemHolds releases the stock that is held for the buyer of an item, so that the order can reserve it.
func (op operation) redeemHolds(item Item) error {
	holding, err := store.All(op.tx, scanRequest,
		selectHolding+`= (SELECT id FROM parts WHERE key = ?) AND +customer = ? ORDER BY id`, parts.Key(item.Number), op.by.Client)
	for _, r := range holding {
		share := min(item.Quantity, r.Hold.Quantity)
		item.Quantity, err = item.Quantity-share, cmp.Or(err, op.releaseHold(r, share))
	}
	return err
}
