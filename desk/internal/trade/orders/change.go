package orders

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// Action is a change to an order.
type Action string

// The actions.
const (
	Approve   Action = "approve"
	Ship      Action = "ship"
	Deliver   Action = "deliver"
	Fit       Action = "fit" // adds the parts to a repair order that was opened after their delivery
	Redirect  Action = "redirect"
	Cancel    Action = "cancel"    // also rejects an order that awaits approval
	Reinvoice Action = "reinvoice" // credits a shipment's invoice, and issues it again with the current billing details
)

// Actions lists every action.
var Actions = []Action{Approve, Ship, Deliver, Fit, Redirect, Cancel, Reinvoice}

// Change is an action with its arguments.
type Change struct {
	Action     Action  `json:"action" doc:"approve, ship, deliver, fit, redirect, cancel or reinvoice"`
	Revision   int64   `json:"revision" doc:"the order's current revision"`
	Address    string  `json:"address,omitempty" doc:"for redirect"`
	Quantities []int64 `json:"quantities,omitempty" doc:"for ship: one number for each line of the order"`
	Tracking   string  `json:"tracking,omitempty" doc:"for ship"`
	Shipment   int64   `json:"shipment,omitempty" doc:"for deliver and reinvoice: the shipment's position, from 1"`
}

var errWrongState = i18n.NewError("desk_conflict", i18n.M("parts.error.state"))

// Allows returns nil if a user may apply an action to the order in its current state.
func (o *Order) Allows(by authz.Principal, action Action) error {
	supplier := by.Can(parts.SupplyParts)
	buyer := by.Client == o.Client && by.Can(parts.OrderParts)
	approver := by.Client == o.Client && by.Can(parts.ApproveOrders) && by.Account != o.Account
	if o.Warranty {
		approver = supplier
	}
	var permitted, possible bool
	switch action {
	case Approve:
		permitted, possible = approver, o.State.Undecided()
	case Ship:
		permitted = supplier
		possible = !o.State.Undecided() && slices.ContainsFunc(o.Lines, func(l Line) bool { return l.Reserved() > 0 })
	case Deliver:
		permitted, possible = buyer || supplier, o.inTransit()
	case Fit:
		permitted, possible = supplier, slices.ContainsFunc(o.Lines, func(l Line) bool { return l.ToFit > 0 })
	case Redirect:
		permitted, possible = buyer || supplier, o.outstanding() && o.Method != Pickup
	case Reinvoice:
		permitted = by.Can(authz.ManageBilling)
		possible = slices.ContainsFunc(o.Shipments, func(s Shipment) bool { return s.Invoice != 0 })
	case Cancel:
		permitted, possible = buyer || supplier || approver && o.State.Undecided(), o.outstanding()
	}
	switch {
	case !permitted:
		return authz.ErrForbidden
	case !possible:
		return errWrongState
	}
	return nil
}

// Change applies a change to an order. Repeating the call with the same idempotency key has no further effect.
func (s *Service) Change(ctx context.Context, by authz.Principal, key string, id int64, c Change) (o *Order, err error) {
	if c.Action == Approve {
		if err := s.checkClaim(ctx, by, id); err != nil {
			return nil, err
		}
	}
	err = s.update(ctx, by, parts.ViewParts, func(op operation) (err error) {
		if o, err = load(op.tx, by, id); err != nil {
			return err
		}
		_, err = once(op, key, map[int64]Change{id: c}, func() (int64, error) { return id, op.change(o, c) })
		return err
	})
	return o, err
}

func (op operation) change(o *Order, c Change) (err error) {
	if err := cmp.Or(checkChoice("action", c.Action, Actions), o.Allows(op.by, c.Action)); err != nil {
		return err
	}
	if c.Revision != o.Revision {
		return store.ErrConflict
	}
	switch c.Action {
	case Approve:
		return op.approve(o)
	case Ship:
		return op.ship(o, c)
	case Deliver:
		return op.deliver(o, c.Shipment)
	case Reinvoice:
		return op.reinvoice(o, c.Shipment)
	case Fit:
		if fitted, err := op.fit(o); err != nil || !fitted {
			return cmp.Or[error](err, form.Errors{"": i18n.M("parts.error.no_repair")})
		}
		return op.commit(o, "parts.fitted")
	case Redirect:
		if err := requireText("address", c.Address, maxText); err != nil {
			return err
		}
		o.Address = c.Address
		return op.commit(o, "parts.redirected")
	}
	return op.cancel(o)
}

func (op operation) approve(o *Order) error {
	user, err := op.withRoleLimit(o.Currency)
	if err != nil {
		return err
	}
	value, known, err := op.approvalValue(o)
	if err := cmp.Or(err, user.CheckApproval(value, known)); err != nil {
		return err
	}
	tariff, err := tariffOf(op.tx, o.Method)
	if err != nil {
		return err
	}
	o.State = Confirmed
	op.promise(o, tariff) // recompute the delivery dates, which count from the approval
	return op.commit(o, "parts.approved")
}

func (op operation) cancel(o *Order) error {
	if err := cmp.Or(op.release(o), op.reserveCredit(o, o.Amount(0)), op.reopenProposals(o)); err != nil {
		return err
	}
	if err := op.commit(o, "parts.cancelled"); err != nil {
		return err
	}
	return op.passOn(o)
}

// QuantityField returns the field name under which form.Errors reports an invalid shipped quantity for a line.
func QuantityField(index int) string { return fmt.Sprintf("quantities[%d]", index) }

func (op operation) ship(o *Order, c Change) error {
	if len(c.Quantities) != len(o.Lines) || slices.Max(c.Quantities) <= 0 {
		return form.Errors{"quantities": i18n.M("parts.error.quantities")}
	}
	if err := checkText("tracking", c.Tracking, maxLine); err != nil {
		return err
	}
	shipment := Shipment{Day: op.day(0), Address: o.Address, Tracking: c.Tracking}
	for i, quantity := range c.Quantities {
		l := &o.Lines[i]
		if err := checkRange(QuantityField(i), quantity, 0, l.Reserved()); err != nil {
			return err
		}
		if quantity == 0 {
			continue
		}
		if err := op.checkShipment(*l, QuantityField(i), quantity); err != nil {
			return err
		}
		l.Shipped += quantity
		shipment.Lines = append(shipment.Lines, ShippedLine{
			Line: i, Quantity: quantity, Outstanding: l.Outstanding(), Warehouse: l.Reservations[0].Warehouse,
		})
		if err := op.consume(o, l, parts.Shipped, quantity); err != nil {
			return err
		}
	}
	if o.Method == Consolidated && o.outstanding() {
		return form.Errors{"quantities": i18n.M("parts.error.consolidated")}
	}
	o.Shipments = append(o.Shipments, shipment)
	if err := op.invoice(o, len(o.Shipments)-1, nil); err != nil {
		return err
	}
	return op.commit(o, "parts.shipped")
}

func (op operation) deliver(o *Order, position int64) error {
	if err := checkRange("shipment", position, 1, int64(len(o.Shipments))); err != nil {
		return err
	}
	shipment := &o.Shipments[position-1]
	if shipment.Delivered {
		return errWrongState
	}
	shipment.Delivered = true
	for i := range shipment.Lines {
		shipped := &shipment.Lines[i]
		l := &o.Lines[shipped.Line]
		own, err := op.ownVehicle(o, l.VIN)
		if err != nil {
			return err
		}
		if own {
			l.ToFit += shipped.Quantity
			shipped.withhold(l, shipped.Returned)
		}
	}
	if _, err := op.fit(o); err != nil {
		return err
	}
	return op.commit(o, "parts.delivered")
}

// ownVehicle reports whether an order may change the desk's data about a vehicle. The check is needed because a
// buyer can enter the VIN of someone else's vehicle.
func (op operation) ownVehicle(o *Order, vin string) (bool, error) {
	if vin == "" {
		return false, nil
	}
	client, err := clientaccounts.Of(op.tx, vin)
	return o.Client == 0 || o.Client == client, err
}

// fit moves delivered parts into open repair orders, and reports whether it moved any.
func (op operation) fit(o *Order) (moved bool, err error) {
	for i := range o.Lines {
		l := &o.Lines[i]
		if l.ToFit == 0 {
			continue
		}
		own, err := op.ownVehicle(o, l.VIN)
		if err != nil {
			return false, err
		}
		if !own { // the vehicle has been sold since the parts were delivered
			continue
		}
		part := visits.DeliveredPart{
			StockPart: stockPart(l.Number, l.Name, l.Unit), Quantity100: l.ToFit * 100, Warranty: o.Warranty,
		}
		if o.Client == 0 && !o.Warranty {
			// Set a price only for the workshop's own orders. A client has already been invoiced for the shipment.
			part.Price = o.Amount(l.Price)
		}
		fitted, err := op.Fit(op.tx, l.VIN, part)
		if err != nil {
			return false, err
		}
		if fitted {
			l.ToFit, moved = 0, true
		}
	}
	return moved, nil
}
