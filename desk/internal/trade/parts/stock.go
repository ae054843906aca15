package parts

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Warehouse is a place from which parts are supplied.
type Warehouse struct {
	ID   int64
	Name string
	Days int64 // working days until goods are ready to leave
}

// SaveWarehouse adds a warehouse, or updates the existing warehouse with the same name.
func SaveWarehouse(tx *store.Tx, w Warehouse) error {
	return tx.Exec(`INSERT INTO warehouses (name, days) VALUES (?, ?)
		ON CONFLICT (name) DO UPDATE SET days = excluded.days`, w.Name, w.Days)
}

// Warehouses returns all warehouses, sorted by delivery time.
func Warehouses(tx *store.Tx) ([]Warehouse, error) {
	return store.All(tx, scanWarehouse, `SELECT id, name, days FROM warehouses ORDER BY days, id`)
}

// FindWarehouse returns the warehouse with the given name, or store.ErrNotFound.
func FindWarehouse(tx *store.Tx, name string) (Warehouse, error) {
	return store.One(tx, scanWarehouse, `SELECT id, name, days FROM warehouses WHERE name = ?`, name)
}

func scanWarehouse(row store.Row) (w Warehouse, err error) {
	err = row.Scan(&w.ID, &w.Name, &w.Days)
	return w, err
}

// MovementKind is the reason for a movement. Its values are stored.
type MovementKind string

// The kinds of movement.
const (
	Received MovementKind = "received"
	Counted  MovementKind = "counted"
	Reserved MovementKind = "reserved"
	Released MovementKind = "released"
	Shipped  MovementKind = "shipped"
	Returned MovementKind = "returned"
	Fitted   MovementKind = "fitted" // in the workshop
)

// Movement is a change to the stock of one part in one warehouse.
type Movement struct {
	At               time.Time // set by Move
	Part             int64
	Warehouse        Warehouse // Move uses only the ID
	Kind             MovementKind
	OnHand, Reserved int64 // changes in quantity; negative for a decrease
	Order            int64 // 0 if no order caused the movement
}

// Move appends a movement, unless it changes nothing. After an error the caller must abandon the transaction.
func Move(tx *store.Tx, m Movement) error {
	if m.OnHand == 0 && m.Reserved == 0 {
		return nil
	}
	return errors.Join(
		tx.Exec(`INSERT INTO stock_movements (at, part, warehouse, kind, on_hand, reserved, order_id)
			VALUES (?, ?, ?, ?, ?, ?, ?)`, tx.Now(), m.Part, m.Warehouse.ID, m.Kind, m.OnHand, m.Reserved, m.Order),
		tx.Exec(`INSERT INTO stock_levels (part, warehouse) VALUES (?, ?) ON CONFLICT DO NOTHING`, m.Part, m.Warehouse.ID),
		tx.Exec(`UPDATE stock_levels SET on_hand = on_hand + ?, reserved = reserved + ? WHERE part = ? AND warehouse = ?`,
			m.OnHand, m.Reserved, m.Part, m.Warehouse.ID),
		tx.Exec(`INSERT INTO stock_bitmap (block, bits)
			VALUES (?1 / 64, EXISTS (SELECT 1 FROM stock_levels WHERE part = ?1 AND on_hand > reserved) << (?1 % 64))
			ON CONFLICT (block) DO UPDATE SET bits = (bits & ~(1 << (?1 % 64))) | excluded.bits`, m.Part),
	)
}

// Movements returns a page of a part's movements, newest first.
func Movements(tx *store.Tx, part int64, after string) (store.Page[Movement], error) {
	scan := func(row store.Row) (m Movement, err error) {
		err = row.Scan(&m.At, &m.Part, &m.Warehouse.Name, &m.Kind, &m.OnHand, &m.Reserved, &m.Order)
		return m, err
	}
	return store.List(tx, scan, store.Query{
		Select: "at, part, name, kind, on_hand, reserved, order_id",
		From:   "stock_movements m JOIN warehouses w ON w.id = warehouse", Where: "part = ?", Args: []any{part},
		Key: []string{"m.id"}, Descending: true, After: after,
	})
}

// Level is the stock of one part in one warehouse.
type Level struct {
	Warehouse
	OnHand, Reserved int64
}

// Available returns the quantity that a new order can reserve.
func (l Level) Available() int64 { return l.OnHand - l.Reserved }

// Levels returns a part's stock level in each warehouse that has the part, sorted by delivery time.
func Levels(tx *store.Tx, part int64) (levels []Level, err error) {
	// A search calls this function for every result. Use Get, which reuses its compiled statement within a
	// transaction; store.All would compile the statement on every call.
	err = tx.Get(`SELECT json_group_array(
			json_object('ID', id, 'Name', name, 'Days', days, 'OnHand', on_hand, 'Reserved', reserved) ORDER BY days, id)
		FROM stock_levels JOIN warehouses ON id = warehouse WHERE part = ? AND on_hand > 0`, part).Scan(store.JSON(&levels))
	return levels, err
}

// Bitmap returns one bit for each part ID below blocks * 64. A bit is set if that part is available in any
// warehouse.
func Bitmap(tx *store.Tx, blocks int) ([]uint64, error) {
	bitmap := make([]uint64, blocks)
	_, err := store.All(tx, func(row store.Row) (struct{}, error) {
		var block, word int64
		err := row.Scan(&block, &word)
		bitmap[block] = uint64(word)
		return struct{}{}, err
	}, `SELECT block, bits FROM stock_bitmap WHERE block < ?`, blocks)
	return bitmap, err
}

// SetReorderLevel sets the unreserved quantity below which a warehouse should reorder a part. Zero means never.
func SetReorderLevel(tx *store.Tx, part, warehouse, level int64) error {
	return tx.Exec(`INSERT INTO stock_levels (part, warehouse, reorder) VALUES (?, ?, ?)
		ON CONFLICT (part, warehouse) DO UPDATE SET reorder = excluded.reorder`, part, warehouse, level)
}

// StockItem is a row of the stock list.
type StockItem struct {
	Number    string `json:"number"`
	Name      string `json:"name"`
	Warehouse string `json:"warehouse"`
	OnHand    int64  `json:"on_hand"`
	Reserved  int64  `json:"reserved"`
	Reorder   int64  `json:"reorder_level"`
}

// Shortfall returns the quantity that would restore the reorder level.
func (i StockItem) Shortfall() int64 { return max(0, i.Reorder-(i.OnHand-i.Reserved)) }

// Stock returns a page of the parts that have stock or a reorder level, or only of those below that level.
func (s *Service) Stock(ctx context.Context, by authz.Principal, onlyLow bool, after string) (store.Page[StockItem], error) {
	scan := func(row store.Row) (i StockItem, err error) {
		var p Part
		err = row.Scan(store.JSON(&p), &i.Warehouse, &i.OnHand, &i.Reserved, &i.Reorder)
		i.Number, i.Name = p.Number, p.Name
		return i, err
	}
	query := store.Query{
		// A withdrawn part can still have stock, so use its last listing.
		Select: `(SELECT detail FROM part_revisions r JOIN catalogue_versions USING (version)
			WHERE r.part = l.part AND detail <> '' ORDER BY version DESC LIMIT 1), name, on_hand, reserved, reorder`,
		From: "stock_levels l CROSS JOIN warehouses w ON w.id = warehouse", Where: "(on_hand > 0 OR reorder > 0)",
		Key: []string{"l.part", "l.warehouse"}, After: after,
	}
	if onlyLow {
		query.Where = "on_hand - reserved < reorder"
	}
	return Read(ctx, s.cfg.DB, by, SupplyParts, func(tx *store.Tx) (store.Page[StockItem], error) {
		return store.List(tx, scan, query)
	})
}
