package log

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"

	"go.etcd.io/bbolt"
)

// buckets holds the file's buckets. Numbers in keys are big-endian so that they sort numerically. Numbers in values
// are uvarints unless stated otherwise. Values stay under half a page, because bbolt would otherwise give each its
// own page.
//
//	meta       see meta.go
//	batches    uint64 first leaf index -> batch, see batches.go
//	tiles      byte level || uint64 chunk number -> 1 to 16 hashes, see tiles.go
//	histories  32-byte subject key -> history, see histories.go
//	spill      subject key || uint64 chunk number -> 64 older log indices of a history
//	ids        16-byte ID || uint32 author number -> leaf index, see ids.go
//	authors    name -> uint32 author number
//	hashes     leaf hash prefixes -> leaf indices, see hashes.go
//	state      name -> opaque application state
//	journal    unflushed changes to the other buckets, see journal.go
type buckets struct {
	meta, batches, tiles, histories, spill, ids, hashes, state table

	authors *bbolt.Bucket // bypasses the journal, because an author number that no record uses is harmless
}

const tableCount = 8

// tables returns the tables indexed by journal number. The order is part of the file format.
func (b *buckets) tables() [tableCount]*table {
	return [...]*table{&b.meta, &b.batches, &b.tiles, &b.histories, &b.spill, &b.ids, &b.hashes, &b.state}
}

func (b *buckets) each(fn func(name string, bucket **bbolt.Bucket, fill float64) error) error {
	for _, e := range []struct {
		name   string
		bucket **bbolt.Bucket
		fill   float64 // page fill ratio after a split; 0 selects bbolt's default
	}{
		{"meta", &b.meta.bucket, 0},
		{"batches", &b.batches.bucket, 1},
		{"tiles", &b.tiles.bucket, 1},
		{"histories", &b.histories.bucket, 0},
		{"spill", &b.spill.bucket, 0},
		{"ids", &b.ids.bucket, 0.9}, // fill pages densely, because UUIDv7 keys arrive almost in order
		{"authors", &b.authors, 0},
		{"hashes", &b.hashes.bucket, 1},
		{"state", &b.state.bucket, 0},
	} {
		if err := fn(e.name, e.bucket, e.fill); err != nil {
			return err
		}
	}
	return nil
}

// openBuckets looks up all buckets in advance. A bbolt bucket lookup mutates the transaction but reads do not, so
// several goroutines can then share a read transaction.
func openBuckets(tx *bbolt.Tx) (b buckets, err error) {
	err = b.each(func(name string, bucket **bbolt.Bucket, fill float64) error {
		if *bucket = tx.Bucket([]byte(name)); *bucket == nil {
			return corrupt("bucket %q is missing", name)
		}
		if fill > 0 {
			(*bucket).FillPercent = fill
		}
		return nil
	})
	return b, err
}

// bucketsOf calls openBuckets for a long-lived transaction. It rolls back on failure, because a leaked transaction
// would prevent the file from closing.
func bucketsOf(tx *bbolt.Tx) (b buckets, err error) {
	if err = guarded(func() error { b, err = openBuckets(tx); return err }); err != nil {
		tx.Rollback()
	}
	return b, err
}

func createBuckets(tx *bbolt.Tx) (b buckets, err error) {
	err = b.each(func(name string, bucket **bbolt.Bucket, _ float64) error {
		*bucket, err = tx.CreateBucket([]byte(name))
		return err
	})
	return b, err
}

// mapSize returns the size of the initial memory mapping. bbolt can remap only when no read transaction is open, and
// this package always holds one, so outgrowing the mapping would deadlock. The mapping is therefore much larger than
// the file, which costs only address space, and MaxSize makes writes fail before it is exhausted. A restart maps at
// least four times the file size.
func mapSize(fileSize int64) int64 {
	switch {
	case math.MaxInt == math.MaxInt32:
		return 1 << 30
	case runtime.GOOS == "windows": // Windows grows the file to the size of its mapping
		return max(1<<30, 2*fileSize)
	default:
		return max(1<<38, 4*fileSize)
	}
}

// openFile opens tree.db.
func openFile(path string, cfg *Config) (*bbolt.DB, error) {
	var size int64
	switch info, err := os.Stat(path); {
	case err == nil:
		size = info.Size()
	case cfg.ReadOnly || !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("opening the tree: %w", err)
	}
	for mapped := mapSize(size); ; mapped /= 2 {
		opt := bbolt.Options{
			Timeout:         time.Second,             // time to wait for another process's file lock
			FreelistType:    bbolt.FreelistArrayType, // needs no sorting at commit, and gives better locality
			InitialMmapSize: int(mapped),
			MaxSize:         int(mapped - 1<<26), // leave headroom, because bbolt grows files in 16 MiB steps
			ReadOnly:        cfg.ReadOnly,
			NoStatistics:    true,
			NoSync:          cfg.noSync,
			NoGrowSync:      cfg.noSync,
		}
		if cfg.MaxSize > 0 && cfg.MaxSize < opt.MaxSize {
			opt.MaxSize = cfg.MaxSize
		}
		db, err := bbolt.Open(path, 0o600, &opt)
		if errors.Is(err, syscall.ENOMEM) && mapped/4 > size+1<<28 {
			continue // the address space is limited; retry with half the size
		}
		if err != nil {
			return nil, fmt.Errorf("opening the tree %s: %w", path, err)
		}
		return db, nil
	}
}

// guarded runs fn and converts a panic or memory fault to an error. bbolt trusts the mapped file, which may be
// corrupt or truncated.
func guarded(fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = corrupt("the file is corrupt: %v", r)
		}
	}()
	return fn()
}
