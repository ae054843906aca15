package parts

import (
	"errors"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestTheDatabaseProtectsTheLedger(t *testing.T) {
	db := storetest.Open(t)
	move := func(part, onHand, reserved int64) error {
		return db.Update(t.Context(), func(tx *store.Tx) error {
			return Move(tx, Movement{Part: part, Warehouse: Warehouse{ID: 1}, OnHand: onHand, Reserved: reserved})
		})
	}
	storetest.Update(t, db, func(tx *store.Tx) error {
		return errors.Join(SaveWarehouse(tx, Warehouse{Name: "Central"}),
			tx.Exec(`INSERT INTO parts VALUES (1, 'a'), (63, 'b'), (64, 'c')`))
	})
	if err := errors.Join(move(1, 2, 0), move(63, 1, 0), move(64, 1, 0), move(1, 0, 2)); err != nil {
		t.Fatal(err)
	}
	for _, change := range [][2]int64{{0, 1}, {-1, 0}, {0, -3}} {
		if move(1, change[0], change[1]) == nil {
			t.Errorf("the change %v to fully reserved stock was accepted", change)
		}
	}
	for _, statement := range []string{`DELETE FROM stock_movements`, `UPDATE stock_movements SET on_hand = 9`} {
		if db.Update(t.Context(), func(tx *store.Tx) error { return tx.Exec(statement) }) == nil {
			t.Errorf("%s succeeded", statement)
		}
	}
	bitmap := storetest.Read(t, db, func(tx *store.Tx) ([]uint64, error) { return Bitmap(tx, 2) })
	if !slices.Equal(bitmap, []uint64{1 << 63, 1}) {
		t.Errorf("the bitmap of available parts is %x", bitmap)
	}
}
