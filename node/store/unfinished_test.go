package store

import (
	"os"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"
)

// Unfinished distinguishes an interrupted file creation from a truncated file that once held data.
func TestUnfinished(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "new.db")
	for _, used := range []bool{false, true} {
		db, err := bolt.Open(path, 0o600, nil)
		if err != nil {
			t.Fatal(err)
		}
		for range 3 {
			if used {
				if err := db.Update(func(tx *bolt.Tx) error { _, err := tx.CreateBucketIfNotExists([]byte("b")); return err }); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := db.Close(); err != nil {
			t.Fatal(err)
		}
		whole, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		page := os.Getpagesize()
		for size, want := range map[int]bool{0: false, page / 2: !used, page: !used, 2 * page: !used, 3 * page: !used, 4 * page: false} {
			if err := os.WriteFile(path, whole[:size], 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := Unfinished(path); err != nil || got != want {
				t.Errorf("%d bytes, used %v: unfinished %v, %v", size, used, got, err)
			}
		}
		os.Remove(path)
	}
}
