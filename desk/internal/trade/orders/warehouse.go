package orders

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

const maxBooked = 1_000_000 // maximum quantity of one item in a booking

// SaveWarehouse adds a warehouse. If a warehouse with that name exists, it updates that warehouse's delivery time
// instead.
func (s *Service) SaveWarehouse(ctx context.Context, by authz.Principal, w parts.Warehouse) error {
	return s.update(ctx, by, parts.SupplyParts, func(op operation) error {
		if err := cmp.Or(requireText("name", w.Name, maxLine), checkRange("days", w.Days, 0, parts.MaxDays)); err != nil {
			return err
		}
		return errors.Join(parts.SaveWarehouse(op.tx, w), op.auditTerms("warehouses"))
	})
}

func (op operation) findWarehouse(name string) (parts.Warehouse, error) {
	w, err := parts.FindWarehouse(op.tx, name)
	if errors.Is(err, store.ErrNotFound) {
		err = form.Errors{"warehouse": i18n.M("parts.error.warehouse")}
	}
	return w, err
}

// Booking is a delivery from a supplier, or the result of a stocktake.
type Booking struct {
	Kind  parts.MovementKind `json:"kind" doc:"received adds the quantities; counted sets them"`
	Items []BookedItem       `json:"items"`
}

// BookedItem is a quantity of a part in a warehouse.
type BookedItem struct {
	Warehouse string `json:"warehouse"`
	Number    string `json:"number"`
	Quantity  int64  `json:"quantity"`
	Reorder   *int64 `json:"reorder_level,omitempty" doc:"sets the reorder level; 0 removes it"`

	row int // row number in the imported file; 0 if the item was not imported
}

// StockLayout is the layout of a stock file. The number of rows is limited because the whole file is booked in one
// transaction.
var StockLayout = table.Layout{
	Required: []string{"warehouse", "number", "quantity"}, Optional: []string{"reorder_level"}, MaxRows: 10_000,
}

// ParseStock reads the items of a CSV or XLSX file.
func ParseStock(data []byte) (items []BookedItem, err error) {
	err = form.ReadTable(StockLayout, data, func(row table.Record) error {
		number := func(text string) int64 {
			if n, ok := scalar.ParseDecimal(text, 0); ok {
				return n
			}
			return -1 // the booking reports it, together with the file's other problems
		}
		item := BookedItem{Warehouse: row.Get("warehouse"), Number: row.Get("number"), row: row.Line}
		if item.Quantity = number(row.Get("quantity")); row.Has("reorder_level") {
			item.Reorder = new(number(cmp.Or(row.Get("reorder_level"), "0")))
		}
		items = append(items, item)
		return nil
	})
	return items, err
}

// Book records a stock booking atomically and fills back orders. The key is an idempotency key.
func (s *Service) Book(ctx context.Context, by authz.Principal, key string, b Booking) error {
	return s.update(ctx, by, parts.SupplyParts, func(op operation) error {
		_, err := once(op, key, b, func() (int64, error) { return 0, op.book(b, func(StockChange) {}) })
		return err
	})
}

// StockChange is the effect of one item of a booking on the quantity in its warehouse.
type StockChange struct {
	Warehouse string `json:"warehouse"`
	Number    string `json:"number"`
	Before    int64  `json:"before"`
	After     int64  `json:"after"`
	Reorder   *int64 `json:"reorder_level,omitempty"`
}

// TestBooking returns the effects that a booking would have, and stores nothing.
func (s *Service) TestBooking(ctx context.Context, by authz.Principal, b Booking) (changes []StockChange, err error) {
	err = s.update(ctx, by, parts.SupplyParts, func(op operation) error {
		return cmp.Or(op.book(b, func(c StockChange) { changes = append(changes, c) }), errTestPassed)
	})
	if !errors.Is(err, errTestPassed) {
		return nil, err
	}
	return changes, nil
}

func (op operation) book(b Booking, report func(StockChange)) error {
	if len(b.Items) == 0 || len(b.Items) > StockLayout.MaxRows {
		return form.Errors{"items": i18n.M("form.table.rows", "limit", StockLayout.MaxRows)}
	}
	if err := checkChoice("kind", b.Kind, []parts.MovementKind{parts.Received, parts.Counted}); err != nil {
		return err
	}
	var problems form.Problems
	counted := map[[2]string]bool{}
	for i, item := range b.Items {
		place := [2]string{strings.ToLower(item.Warehouse), parts.Key(item.Number)}
		var err error = form.Errors{"number": i18n.M("parts.error.counted_twice")}
		if !counted[place] {
			counted[place], err = b.Kind == parts.Counted, op.bookItem(b.Kind, item, report)
		}
		if err := problems.Collect(item.locate(i, err)); err != nil {
			return err
		}
	}
	if err := problems.Err(); err != nil {
		return err
	}
	return audit.Record(op.tx, audit.Event{Account: op.by.Account, Action: "parts.booked", Subject: "warehouses"})
}

// locate adds the item's row number or index to a validation error.
func (item BookedItem) locate(index int, err error) error {
	if item.row != 0 {
		return form.InRow(item.row, err)
	}
	errs, _ := errors.AsType[form.Errors](err)
	for field, problem := range errs {
		err = form.Errors{ItemField(index, field): problem}
	}
	return err
}

func (op operation) bookItem(kind parts.MovementKind, item BookedItem, report func(StockChange)) error {
	warehouse, err := op.findWarehouse(item.Warehouse)
	if err := cmp.Or(err, checkRange("quantity", item.Quantity, 0, maxBooked)); err != nil {
		return err
	}
	part, err := parts.ID(op.tx, item.Number) // a withdrawn part can still have stock and back orders
	if err != nil {
		return describeUnknown(err, "number", item.Number)
	}
	levels, err := parts.Levels(op.tx, part)
	if err != nil {
		return err
	}
	movement := parts.Movement{Part: part, Warehouse: warehouse, Kind: kind, OnHand: item.Quantity}
	var level parts.Level
	if i := slices.IndexFunc(levels, func(l parts.Level) bool { return l.ID == warehouse.ID }); i >= 0 {
		level = levels[i]
	}
	if kind == parts.Counted {
		if item.Quantity < level.Reserved {
			return form.Errors{"quantity": i18n.M("parts.error.reserved", "quantity", level.Reserved)}
		}
		movement.OnHand -= level.OnHand
	}
	report(StockChange{warehouse.Name, item.Number, level.OnHand, level.OnHand + movement.OnHand, item.Reorder})
	if item.Reorder != nil {
		err := checkRange("reorder_level", *item.Reorder, 0, maxBooked)
		if err := cmp.Or(err, parts.SetReorderLevel(op.tx, part, warehouse.ID, *item.Reorder)); err != nil {
			return err
		}
	}
	if err := parts.Move(op.tx, movement); err != nil {
		return err
	}
	return op.fillBackOrders(part)
}

// Movements returns a page of a part's stock movements, newest first.
func (s *Service) Movements(
	ctx context.Context, by authz.Principal, part int64, after string,
) (store.Page[parts.Movement], error) {
	return parts.Read(ctx, s.DB, by, parts.SupplyParts, func(tx *store.Tx) (store.Page[parts.Movement], error) {
		return parts.Movements(tx, part, after)
	})
}
