package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/fault"
)

// A corrupt entry can be repaired in place once the caller has fetched a copy and verified it against the tree. The
// repair is safe for these reasons:
//   - Only an unreadable entry is replaced, and only by an entry with the same index and length.
//   - The entry's key and both neighbouring keys must be intact. Structural page damage is not repaired, because
//     bbolt would propagate it.
//   - bbolt writes the value to a new page in a synced transaction, so a crash leaves either the corrupt entry or
//     the repaired entry.

// Salvage returns an entry's unverified bytes, and the result of decoding them while ignoring the checksum. The
// decoded entry is nil if decoding fails.
func (s *Store) Salvage(index uint64) (stored []byte, l *raft.Log, err error) {
	err = s.view(func(tx *bolt.Tx) error {
		stored = bytes.Clone(tx.Bucket(logBucket).Get(key(index)))
		return nil
	})
	if err != nil || stored == nil {
		return nil, nil, err
	}
	l, _ = decodeBody(index, bytes.Clone(stored))
	return stored, l, nil
}

// Stored returns the encoded form of an entry after verifying its checksum.
func (s *Store) Stored(index uint64) ([]byte, error) {
	l, err := s.Entry(index)
	if err != nil {
		return nil, err
	}
	return encode(l), nil
}

// Parse decodes the stored form of the entry at index. It fails with ledger_corrupt.
func Parse(index uint64, stored []byte) (*raft.Log, error) { return decode(index, bytes.Clone(stored)) }

// SameSum reports whether a replacement entry matches the checksum in the damaged entry. A match suggests that the
// replacement has the original contents, but is not proof, because a CRC can be forged.
func SameSum(damaged, stored []byte) bool {
	if len(damaged) != len(stored) || len(stored) < SumSize {
		return false
	}
	body := stored[:len(stored)-SumSize]
	return binary.BigEndian.Uint32(damaged[len(body):]) == crc32.Checksum(body, castagnoli)
}

// Repair replaces a corrupt, already applied entry with an intact encoded copy. It fails with ledger_repair if the
// entry is not eligible, or with ledger_corrupt or disk_full.
func (s *Store) Repair(index uint64, stored []byte) error {
	if _, err := decode(index, stored); err != nil {
		return err
	}
	refuse := func(why string) error {
		return fault.New("ledger_repair", "",
			fmt.Sprintf("entry %d of the ledger cannot be repaired in place: %s", index, why)).
			WithHint("restore the node from its peers: docs/guides/operator/operations.md, A damaged node")
	}
	if index > s.applied() {
		return refuse("the entry has not been applied yet")
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	err := s.update(func(tx *bolt.Tx) error {
		b := tx.Bucket(logBucket)
		c := b.Cursor()
		k, v := c.Seek(key(index))
		if !bytes.Equal(k, key(index)) {
			return refuse("the entry's key is missing or misplaced")
		}
		if _, err := decode(index, v); err == nil {
			return refuse("the entry is not damaged")
		}
		if len(v) != len(stored) {
			return refuse("the replacement has a different length")
		}
		if next, _ := c.Next(); next == nil && index != s.last || next != nil && !bytes.Equal(next, key(index+1)) {
			return refuse("the next entry is missing or misplaced")
		}
		c.Seek(key(index))
		if prev, _ := c.Prev(); prev == nil && index != 1 || prev != nil && !bytes.Equal(prev, key(index-1)) {
			return refuse("the previous entry is missing or misplaced")
		}
		if err := b.Put(key(index), stored); err != nil {
			return fmt.Errorf("repair ledger entry %d: %w", index, err)
		}
		return nil
	})
	if fault.Code(err) == "ledger_repair" {
		return err // nothing was written
	}
	return s.failed(err)
}
