// Package storetest opens temporary desk databases, with the production schema and encryption, for tests.
package storetest

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// emptyDatabase returns the file of a migrated database. Copying it is much cheaper than migrating for every test.
var emptyDatabase = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "storetest-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, store.FileName)
	db, err := store.Open(context.Background(), store.Config{Path: path})
	if err != nil {
		return nil, err
	}
	if err := db.Close(); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
})

// Open returns an empty database that is closed when the test ends.
func Open(t testing.TB) *store.DB { return OpenWithClock(t, time.Now) }

// OpenWithClock is like Open with the given clock.
func OpenWithClock(t testing.TB, now func() time.Time) *store.DB {
	t.Helper()
	path := filepath.Join(t.TempDir(), store.FileName)
	empty, err := emptyDatabase()
	if err == nil {
		err = os.WriteFile(path, empty, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	db, err := store.Open(t.Context(), store.Config{Path: path, Now: now})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// Update runs a write transaction that must succeed.
func Update(t testing.TB, db *store.DB, write func(*store.Tx) error) {
	t.Helper()
	if err := db.Update(t.Context(), write); err != nil {
		t.Fatal(err)
	}
}

// Read runs a read transaction that must succeed.
func Read[T any](t testing.TB, db *store.DB, read func(*store.Tx) (T, error)) T {
	t.Helper()
	result, err := store.Read(t.Context(), db, read)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// Value returns the result of a query for a single value.
func Value[T any](t testing.TB, db *store.DB, query string, args ...any) T {
	t.Helper()
	return Read(t, db, func(tx *store.Tx) (T, error) { return store.Value[T](tx, query, args...) })
}
