package datadir

import (
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/node/heads"
)

// A node that is restored from another node's backup inherits its timestamps, which cannot be obtained again.
func TestNewHeadsRetainsTimestamps(t *testing.T) {
	dir := t.TempDir()
	update := func(fn func(*bolt.Tx) error) {
		store, err := heads.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer store.Close()
		if err := store.DB.Update(fn); err != nil {
			t.Fatal(err)
		}
	}
	update(func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucket(heads.TimestampsBucket)
		if err != nil {
			return err
		}
		return bucket.Put([]byte("key"), []byte("token"))
	})
	if err := newHeads(dir); err != nil {
		t.Fatal(err)
	}
	update(func(tx *bolt.Tx) error {
		if bucket := tx.Bucket(heads.TimestampsBucket); bucket == nil || string(bucket.Get([]byte("key"))) != "token" {
			t.Error("the timestamp is lost")
		}
		return nil
	})
}
