package fsm

import (
	"encoding/binary"
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// Limits of one batch, which is one entry of the Raft log.
const (
	batchVersion    = 1
	MaxBatchRecords = 512
	MaxBatchBytes   = 256 << 10 // size at which a batch is closed
	maxEntryBytes   = MaxBatchBytes + record.MaxBytes + 16
)

// Batch is a leader's proposal: its current time and an ordered list of records. The encoding is:
//
//	byte version (1) || uint64 time (ms since 1970) || uvarint count || (uvarint length || note)*
type Batch struct {
	Time  int64
	Notes [][]byte
}

func (b *Batch) Encode() []byte {
	size := 16
	for _, n := range b.Notes {
		size += len(n) + 4
	}
	out := append(make([]byte, 0, size), batchVersion)
	out = binary.BigEndian.AppendUint64(out, uint64(b.Time))
	out = binary.AppendUvarint(out, uint64(len(b.Notes)))
	for _, n := range b.Notes {
		out = binary.AppendUvarint(out, uint64(len(n)))
		out = append(out, n...)
	}
	return out
}

// DecodeBatch parses a batch and rejects any non-canonical encoding. The returned notes share memory with data. It
// fails with the code ledger_entry or newer_needed.
func DecodeBatch(data []byte) (*Batch, error) {
	bad := func(why string) (*Batch, error) {
		return nil, fault.New("ledger_entry", "", "a ledger entry cannot be decoded: "+why)
	}
	if len(data) < 10 || len(data) > maxEntryBytes {
		return bad("its size is wrong")
	}
	if data[0] != batchVersion {
		// Nodes that run a newer version will apply this entry, so this node would fork the tree if it skipped the
		// entry.
		return nil, fault.New("newer_needed", "", fmt.Sprintf("a ledger entry has format version %d, which this version of milepost does not support", data[0])).
			WithHint("install a newer milepost")
	}
	b := &Batch{Time: int64(binary.BigEndian.Uint64(data[1:]))}
	rest := data[9:]
	n, used := minimalUvarint(rest)
	if used <= 0 || n == 0 || n > MaxBatchRecords {
		return bad("its count is wrong")
	}
	rest, b.Notes = rest[used:], make([][]byte, 0, n)
	for range n {
		var note []byte
		if note, rest = cutNote(rest); note == nil {
			return bad("a record's length is wrong")
		}
		b.Notes = append(b.Notes, note)
	}
	if len(rest) > 0 || b.Time < 0 || b.Time > maxTime {
		return bad("it has trailing bytes, or its time is out of range")
	}
	return b, nil
}

// noteAt returns one record of an encoded batch without decoding the later records. It returns nil if there is no such
// record.
func noteAt(data []byte, pos uint64) (note []byte) {
	if len(data) < 10 || data[0] != batchVersion {
		return nil
	}
	n, used := minimalUvarint(data[9:])
	if used <= 0 || n > MaxBatchRecords || pos >= n {
		return nil
	}
	rest := data[9+used:]
	for range pos + 1 {
		note, rest = cutNote(rest)
	}
	return note
}

// cutNote splits data after its first length-prefixed record. Both results are nil if the length is invalid.
func cutNote(data []byte) (note, rest []byte) {
	length, used := minimalUvarint(data)
	if used <= 0 || length == 0 || length > record.MaxBytes || uint64(len(data)-used) < length {
		return nil, nil
	}
	end := used + int(length)
	return data[used:end:end], data[end:]
}

// maxTime is the end of the year 2999, the latest time that the formats allow.
const maxTime = 32503679999999

// minimalUvarint is like binary.Uvarint but rejects non-minimal encodings.
func minimalUvarint(b []byte) (uint64, int) {
	n, used := binary.Uvarint(b)
	if used > 1 && b[used-1] == 0 {
		return 0, -1
	}
	return n, used
}
