package store_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestRetainedStatementsFollowTheSchema(t *testing.T) {
	db := storetest.Open(t)
	for i, columns := range []string{"n INTEGER", "other TEXT, n INTEGER"} {
		storetest.Update(t, db, func(tx *store.Tx) error {
			if err := tx.Exec(`DROP TABLE IF EXISTS sample; CREATE TABLE sample (` + columns + `)`); err != nil {
				return err
			}
			return tx.Exec(`INSERT INTO sample (n) VALUES (?)`, i)
		})
		if got := storetest.Value[int](t, db, `SELECT n FROM sample`); got != i {
			t.Errorf("with the columns %s, n = %d, want %d", columns, got, i)
		}
	}
}

func TestQueriesBeyondTheStatementCacheRun(t *testing.T) {
	db := storetest.Open(t)
	for i := range 2000 {
		want := i % 1000
		if got := storetest.Value[int](t, db, fmt.Sprint("SELECT ", want)); got != want {
			t.Fatalf("query %d returns %d", want, got)
		}
	}
}

func TestAQueryCanRunWhileItsRowsAreRead(t *testing.T) {
	db := storetest.Open(t)
	const query = `SELECT value FROM json_each(?)`
	for range 2 { // the second transaction uses the retained statement
		sums, err := store.Read(t.Context(), db, func(tx *store.Tx) ([]int, error) {
			return store.All(tx, func(row store.Row) (int, error) {
				outer, outerErr := store.Column[int](row)
				inner, innerErr := store.Value[int](tx, query, "[10]")
				return outer + inner, errors.Join(outerErr, innerErr)
			}, query, "[1, 2, 3]")
		})
		if err != nil || !slices.Equal(sums, []int{11, 12, 13}) {
			t.Errorf("the sums are %v (%v)", sums, err)
		}
	}
}

func TestATransactionOutlivesTheRetentionOfItsStatement(t *testing.T) {
	db := storetest.Open(t)
	const query = `SELECT 42`
	storetest.Value[int](t, db, query)
	err := db.View(t.Context(), func(tx *store.Tx) error {
		for i := range 8000 {
			if got, err := store.Value[int](tx, query); err != nil || got != 42 {
				return fmt.Errorf("after %d other queries, the result is %d (%v)", i, got, err)
			}
			storetest.Value[int](t, db, fmt.Sprint("SELECT -", i))
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
