package orders

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// reserve sets available stock aside for a line. It uses the preferred warehouse first, and then the other
// warehouses in order of delivery time.
func (op operation) reserve(o *Order, l *Line) error {
	levels, err := parts.Levels(op.tx, l.Part)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(levels, func(l parts.Level) bool { return strings.EqualFold(l.Name, o.Warehouse) }); i > 0 {
		levels = slices.Concat(levels[i:i+1], levels[:i], levels[i+1:])
	}
	for _, level := range levels {
		quantity := min(level.Available(), l.BackOrdered())
		if quantity == 0 {
			continue
		}
		l.Reservations = append(l.Reservations,
			Reservation{Warehouse: level.ID, Name: level.Name, Days: level.Days, Quantity: quantity})
		err := parts.Move(op.tx, parts.Movement{
			Part: l.Part, Warehouse: level.Warehouse, Kind: parts.Reserved, Reserved: quantity, Order: o.ID,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// consume ships or releases some of a line's reserved quantity.
func (op operation) consume(o *Order, l *Line, kind parts.MovementKind, quantity int64) error {
	for quantity > 0 {
		r := &l.Reservations[0]
		share := min(r.Quantity, quantity)
		movement := parts.Movement{
			Part: l.Part, Warehouse: parts.Warehouse{ID: r.Warehouse}, Kind: kind, Reserved: -share, Order: o.ID,
		}
		if kind == parts.Shipped {
			movement.OnHand = -share
		}
		if err := parts.Move(op.tx, movement); err != nil {
			return err
		}
		quantity -= share
		if r.Quantity -= share; r.Quantity == 0 {
			l.Reservations = l.Reservations[1:]
		}
	}
	return nil
}

// release cancels everything that has not been shipped. Call passOn once the order is saved.
func (op operation) release(o *Order) error {
	for i := range o.Lines {
		l := &o.Lines[i]
		if err := op.consume(o, l, parts.Released, l.Reserved()); err != nil {
			return err
		}
		l.Cancelled = l.Quantity - l.Shipped
	}
	return nil
}

// passOn reallocates the stock released by a cancelled order to back orders.
func (op operation) passOn(o *Order) error {
	for _, l := range o.Lines {
		if err := op.fillBackOrders(l.Part); err != nil {
			return err
		}
	}
	return nil
}

// fillBackOrders reserves a part's available stock for the special requests and then the orders that await it, oldest
// first.
func (op operation) fillBackOrders(part int64) error {
	if err := op.fillHolds(part); err != nil {
		return err
	}
	for {
		o, err := store.One(op.tx, scanOrder, selectOrder+`id = (SELECT min(order_id) FROM back_orders WHERE part = ?)`, part)
		if errors.Is(err, store.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		i := slices.IndexFunc(o.Lines, func(l Line) bool { return l.Part == part && l.BackOrdered() > 0 })
		l := &o.Lines[i]
		before := l.BackOrdered()
		if err := op.reserve(o, l); err != nil || l.BackOrdered() == before {
			return err
		}
		err = errors.Join(save(op.tx, o), op.Notify(op.tx, notify.Event{
			Client: o.Client, Kind: notify.Business, Path: Path(o.ID), Permission: parts.ViewParts,
			// Use the time as the state, so that every stock booking produces a new notification.
			Topic: fmt.Sprint(o.source(), "/", part), State: op.tx.Now().Format(time.RFC3339Nano),
			Message: i18n.M("parts.notify.arrived", "part", l.Number, "number", o.Number()),
		}))
		if err != nil {
			return err
		}
	}
}
