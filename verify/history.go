package verify

import (
	"crypto/sha256"
	"encoding/binary"
)

// Domain separators for the index's keys and values.
const (
	keyHeader     = "milepost/key@v1\n"
	historyHeader = "milepost/history@v1\n"
)

// Entry is the data that the history index commits to for one record.
type Entry struct {
	Index uint64   // log index of the record
	Time  int64    // log time in Unix ms, taken from the seal that ends the record's batch
	Hash  [32]byte // RFC 6962 leaf hash of the record
}

// SubjectKey returns the key of a subject in the index of histories:
// SHA-256("milepost/key@v1\n" || subject).
func SubjectKey(subject string) [32]byte {
	buf := make([]byte, 0, 128) // large enough to avoid a heap allocation for any realistic subject
	buf = append(buf, keyHeader...)
	return sha256.Sum256(append(buf, subject...))
}

// HistoryValue returns the value that the index stores for a history, given the history's entry count and Merkle
// root. The value is the SHA-256 of "milepost/history@v1\n" || uint64 count || root.
func HistoryValue(count uint64, root [32]byte) [32]byte {
	buf := make([]byte, 0, len(historyHeader)+8+32)
	buf = append(buf, historyHeader...)
	buf = binary.BigEndian.AppendUint64(buf, count)
	return sha256.Sum256(append(buf, root[:]...))
}

// HistoryLeaf returns the RFC 6962 leaf hash of an entry, whose 48 bytes are
// uint64 index || uint64 time || hash. The time must not be negative.
func HistoryLeaf(e Entry) [32]byte {
	var buf [1 + 48]byte // buf[0] = 0 is the leaf prefix of RFC 6962
	binary.BigEndian.PutUint64(buf[1:], e.Index)
	binary.BigEndian.PutUint64(buf[9:], uint64(e.Time))
	copy(buf[17:], e.Hash[:])
	return sha256.Sum256(buf[:])
}

// HistoryRoot returns the RFC 6962 tree hash of a history's entries. For an empty history it returns the hash of the
// empty string, but empty histories are never stored in the index.
func HistoryRoot(entries []Entry) [32]byte {
	// Roots of the perfect subtrees so far, largest first: one for each bit set in the entry count.
	stack := make([][32]byte, 0, 64)
	for i, e := range entries {
		h := HistoryLeaf(e)
		for n := i; n&1 == 1; n >>= 1 {
			h = NodeHash(stack[len(stack)-1], h)
			stack = stack[:len(stack)-1]
		}
		stack = append(stack, h)
	}
	if len(stack) == 0 {
		return sha256.Sum256(nil)
	}
	root := stack[len(stack)-1]
	for i := len(stack) - 2; i >= 0; i-- {
		root = NodeHash(stack[i], root)
	}
	return root
}

// LeafHash returns the RFC 6962 hash of a leaf of the log: SHA-256(00 || leaf).
func LeafHash(leaf []byte) [32]byte {
	h := sha256.New()
	h.Write([]byte{0})
	h.Write(leaf)
	var sum [32]byte
	h.Sum(sum[:0])
	return sum
}

// NodeHash returns the RFC 6962 hash of an inner node:
// SHA-256(01 || left || right). It does what rfc6962.DefaultHasher does, but
// without allocating: the log spends much of its time here.
func NodeHash(left, right [32]byte) [32]byte {
	var buf [65]byte
	buf[0] = 1
	copy(buf[1:], left[:])
	copy(buf[33:], right[:])
	return sha256.Sum256(buf[:])
}
