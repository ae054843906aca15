package store_test

import (
	"fmt"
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
