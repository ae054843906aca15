package log_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"sync"
	"testing"

	"go.etcd.io/bbolt"
)

// bbolt documents transactions as unsafe for concurrent use, but a View shares one read transaction and its buckets
// between requests. This relies on two implementation details:
//
//   - Buckets in a read transaction have no page or bucket cache, so reads modify only atomic counters.
//   - Pages visible to the transaction are not overwritten until it ends.
//
// Every bbolt upgrade must pass this test under the race detector (make race).
func TestAReadTransactionIsShared(t *testing.T) {
	t.Parallel()
	db, err := bbolt.Open(filepath.Join(t.TempDir(), "shared.db"), 0o600, &bbolt.Options{NoSync: true, InitialMmapSize: 256 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	const keys = 2000
	name, nested := []byte("outer"), []byte("inner")
	key := func(i int) []byte { return fmt.Appendf(nil, "key %04d", i) }
	value := func(i, round int) []byte { return bytes.Repeat(fmt.Appendf(nil, "%d of round %d;", i, round), 10) }
	write := func(round int) {
		err := db.Update(func(tx *bbolt.Tx) error {
			outer, err := tx.CreateBucketIfNotExists(name)
			if err != nil {
				return err
			}
			inner, err := outer.CreateBucketIfNotExists(nested)
			for i := 0; i < keys && err == nil; i++ {
				err = inner.Put(key(i), value(i, round))
			}
			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
	write(0)
	tx, err := db.Begin(false)
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback()
	shared := tx.Bucket(name).Bucket(nested)
	var readers sync.WaitGroup
	for r := range 8 {
		readers.Go(func() {
			for i := range keys {
				i = (i*7 + r) % keys
				if got := shared.Get(key(i)); !bytes.Equal(got, value(i, 0)) {
					t.Errorf("reader %d: %s is %.40q", r, key(i), got)
					return
				}
				own := tx.Bucket(name).Bucket(nested).Cursor()
				if k, v := own.Seek(key(i)); !bytes.Equal(k, key(i)) || !bytes.Equal(v, value(i, 0)) {
					t.Errorf("reader %d: the cursor is at %q", r, k)
					return
				}
			}
		})
	}
	for round := range 20 {
		write(round + 1)
	}
	readers.Wait()
}
