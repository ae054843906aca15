package attest

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// archive stores verified timestamps in heads.db:
//
//	SHA-256 of the trust anchor || uint64 tree size -> uint32 CRC-32 || int64 Unix ms || token
//
// The checksum covers the key and the rest of the value. A corrupt entry is treated as missing, so that it is copied
// again. For each authority, times strictly increase with size: a timestamp is dropped if another dates at least the
// same leaves no later. The first timestamp that covers a leaf is therefore also the earliest.
type archive struct{ cfg Config }

// Entry identifies a stored timestamp.
type Entry struct {
	Size uint64 `json:"size"`
	Time int64  `json:"time"` // Unix ms
}

// timestamp is an entry with its token.
type timestamp struct {
	Entry
	token []byte
}

func keyOf(authority stamp.Authority, size uint64) []byte {
	anchor := sha256.Sum256(authority.Anchor.Raw)
	return binary.BigEndian.AppendUint64(anchor[:], size)
}

func checksum(key, rest []byte) uint32 {
	return crc32.Update(crc32.ChecksumIEEE(key), crc32.IEEETable, rest)
}

func (t timestamp) encode(key []byte) []byte {
	rest := append(binary.BigEndian.AppendUint64(nil, uint64(t.Time)), t.token...)
	return append(binary.BigEndian.AppendUint32(nil, checksum(key, rest)), rest...)
}

// decode reports false for a corrupt entry. The token is valid only during the transaction.
func decode(key, value []byte) (timestamp, bool) {
	if len(key) != sha256.Size+8 || len(value) < 12 || binary.BigEndian.Uint32(value) != checksum(key, value[4:]) {
		return timestamp{}, false
	}
	entry := Entry{Size: binary.BigEndian.Uint64(key[sha256.Size:]), Time: int64(binary.BigEndian.Uint64(value[4:]))}
	return timestamp{entry, value[12:]}, true
}

// scan calls visit with an authority's timestamps from the given size upwards, until visit returns false.
func scan(bucket *bolt.Bucket, authority stamp.Authority, size uint64, visit func(timestamp) bool) {
	if bucket == nil {
		return
	}
	start, cursor := keyOf(authority, size), bucket.Cursor()
	for key, value := cursor.Seek(start); bytes.HasPrefix(key, start[:sha256.Size]); key, value = cursor.Next() {
		if t, ok := decode(key, value); ok && !visit(t) {
			return
		}
	}
}

func (a *archive) read(authority stamp.Authority, size uint64, visit func(timestamp) bool) error {
	return log.Guard(func() error {
		return a.cfg.Heads.DB.View(func(tx *bolt.Tx) error {
			scan(tx.Bucket(heads.TimestampsBucket), authority, size, visit)
			return nil
		})
	})
}

// first returns an authority's earliest timestamp of a tree with at least the given size, or nil.
func (a *archive) first(authority stamp.Authority, size uint64) (found *timestamp, err error) {
	err = a.read(authority, size, func(t timestamp) bool {
		found = &timestamp{t.Entry, slices.Clone(t.token)}
		return false
	})
	return found, err
}

// checkpointText returns the text of this node's own checkpoint of the given size, and the log time of its seal.
func (a *archive) checkpointText(size uint64) (text []byte, sealed time.Time, err error) {
	view := a.cfg.Heads.Newest()
	if view == nil {
		return nil, sealed, heads.ErrNone
	}
	defer view.Release()
	if !view.IsSeal(size) {
		return nil, sealed, fault.New("timestamp_bad", "", fmt.Sprintf("the log has no checkpoint of size %d", size))
	}
	checkpoint := verify.Checkpoint{Origin: a.cfg.Origin, Size: size}
	if checkpoint.Root, err = view.RootAt(size); err != nil {
		return nil, sealed, err
	}
	ms, err := view.Time(size - 1)
	return []byte(checkpoint.Text()), time.UnixMilli(ms), err
}

// check verifies a token against this node's own tree.
func (a *archive) check(authority stamp.Authority, size uint64, token []byte) (rfc3161.Statement, error) {
	text, sealed, err := a.checkpointText(size)
	if err != nil {
		return rfc3161.Statement{}, err
	}
	statement, err := rfc3161.Verify(token, text, authority.Anchor)
	if err != nil {
		return statement, err
	}
	// An authority with a slow clock would otherwise displace the correct timestamps of earlier checkpoints.
	if statement.Time.Before(sealed.Add(-parties.ClockTolerance)) || statement.Time.After(a.cfg.Now().Add(parties.ClockTolerance)) {
		return statement, fault.New("timestamp_clock", "",
			"the authority's time, "+statement.Time.Format(time.RFC3339)+", contradicts the log's clock")
	}
	return statement, nil
}

// put durably stores a timestamp that has passed check, unless a stored timestamp is at least as good.
func (a *archive) put(authority stamp.Authority, t timestamp) error {
	defer a.cfg.Heads.Writes()()
	return store.WriteError(log.Guard(func() error {
		return a.cfg.Heads.DB.Update(func(tx *bolt.Tx) error {
			bucket, err := tx.CreateBucketIfNotExists(heads.TimestampsBucket)
			if err != nil {
				return err
			}
			redundant := false
			scan(bucket, authority, t.Size, func(next timestamp) bool {
				redundant = next.Time <= t.Time
				return false
			})
			if redundant {
				return nil
			}
			key := keyOf(authority, t.Size)
			if err := bucket.Put(key, t.encode(key)); err != nil {
				return err
			}
			return deleteSuperseded(bucket, key, t.Time)
		})
	}))
}

// deleteSuperseded deletes the timestamps of smaller trees that are not earlier than the timestamp under key.
func deleteSuperseded(bucket *bolt.Bucket, key []byte, at int64) error {
	for {
		cursor := bucket.Cursor()
		cursor.Seek(key)
		previous, value := cursor.Prev()
		if !bytes.HasPrefix(previous, key[:sha256.Size]) {
			return nil
		}
		if t, ok := decode(previous, value); ok && t.Time < at {
			return nil
		}
		if err := bucket.Delete(previous); err != nil {
			return err
		}
	}
}
