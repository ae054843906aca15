package orders

import (
	"errors"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// WorkshopStock supplies repair orders from the catalogue and the warehouses. Stock is counted in whole units, so an
// order takes a fraction of a unit as a whole one.
type WorkshopStock struct{ Orders *Service }

func stockPart(number, name, unit string) visits.StockPart {
	if unit == parts.Piece {
		unit = ""
	}
	return visits.StockPart{Number: number, Name: name, Unit: unit}
}

// Find implements visits.Stock.
func (WorkshopStock) Find(tx *store.Tx, number string, customer int64) (visits.StockPart, error) {
	catalogue, err := parts.Current(tx)
	if err != nil {
		return visits.StockPart{}, err
	}
	offer, err := catalogue.Offer(tx, customer, number)
	part := stockPart(offer.Number, offer.Name, offer.Unit)
	part.Price = offer.Net
	return part, err
}

// holding is the stock of one part that a repair order has from one warehouse.
type holding struct{ part, warehouse, reserved, fitted int64 }

// demand returns the whole units that an order needs of each catalogue part, the parts' IDs by number, and what the
// order holds.
func demand(tx *store.Tx, order string, needed map[string]int64) (units map[int64]int64, ids map[string]int64, held []holding, err error) {
	units, ids = map[int64]int64{}, map[string]int64{}
	for number, hundredths := range needed {
		id, err := parts.ID(tx, number)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, nil, nil, err
		}
		ids[number], units[id] = id, units[id]+hundredths
	}
	for id, hundredths := range units {
		units[id] = (hundredths + 99) / 100
	}
	held, err = store.All(tx, func(row store.Row) (h holding, err error) {
		err = row.Scan(&h.part, &h.warehouse, &h.reserved, &h.fitted)
		return h, err
	}, `SELECT part, warehouse, reserved, fitted FROM workshop_stock WHERE visit = ? ORDER BY part, warehouse`, order)
	return units, ids, held, err
}

// Covered implements visits.Stock.
func (WorkshopStock) Covered(tx *store.Tx, order string, needed map[string]int64) (map[string]bool, error) {
	lacking, ids, held, err := demand(tx, order, needed)
	for _, h := range held {
		lacking[h.part] -= h.reserved + h.fitted
	}
	covered := map[string]bool{}
	for number, id := range ids {
		covered[number] = lacking[id] <= 0
	}
	return covered, err
}

// Supply implements visits.Stock.
func (w WorkshopStock) Supply(tx *store.Tx, order string, needed map[string]int64, fitted bool) error {
	lacking, _, held, err := demand(tx, order, needed)
	if err != nil {
		return err
	}
	var freed []int64
	for _, h := range held {
		keepFitted := min(h.fitted, lacking[h.part])
		keepReserved := min(h.reserved, lacking[h.part]-keepFitted)
		lacking[h.part] -= keepFitted + keepReserved
		if keepFitted+keepReserved < h.fitted+h.reserved {
			freed = append(freed, h.part)
		}
		err = errors.Join(err,
			hold(tx, order, parts.Returned, holding{h.part, h.warehouse, 0, keepFitted - h.fitted}),
			hold(tx, order, parts.Released, holding{h.part, h.warehouse, keepReserved - h.reserved, 0}))
		if fitted {
			err = errors.Join(err, hold(tx, order, parts.Fitted, holding{h.part, h.warehouse, -keepReserved, keepReserved}))
		}
	}
	for _, part := range slices.Sorted(maps.Keys(lacking)) {
		err = errors.Join(err, take(tx, order, part, lacking[part], fitted))
	}
	for _, part := range freed {
		err = errors.Join(err, operation{Service: w.Orders, tx: tx}.fillBackOrders(part))
	}
	return err
}

// take reserves or fits up to a quantity of a part from the available stock.
func take(tx *store.Tx, order string, part, quantity int64, fitted bool) error {
	levels, err := parts.Levels(tx, part)
	for _, level := range levels {
		share := min(level.Available(), quantity)
		if quantity -= share; fitted {
			err = errors.Join(err, hold(tx, order, parts.Fitted, holding{part, level.ID, 0, share}))
		} else {
			err = errors.Join(err, hold(tx, order, parts.Reserved, holding{part, level.ID, share, 0}))
		}
	}
	return err
}

// hold changes an order's holding by the given quantities, and books the movement.
func hold(tx *store.Tx, order string, kind parts.MovementKind, change holding) error {
	if change.reserved == 0 && change.fitted == 0 {
		return nil
	}
	return errors.Join(
		tx.Exec(`INSERT INTO workshop_stock (visit, part, warehouse, reserved, fitted) VALUES (?1, ?2, ?3, ?4, ?5)
			ON CONFLICT (visit, part, warehouse) DO UPDATE SET reserved = reserved + ?4, fitted = fitted + ?5`,
			order, change.part, change.warehouse, change.reserved, change.fitted),
		parts.Move(tx, parts.Movement{
			Part: change.part, Warehouse: parts.Warehouse{ID: change.warehouse}, Kind: kind,
			Reserved: change.reserved, OnHand: -change.fitted,
		}),
	)
}
