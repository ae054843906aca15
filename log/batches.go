package log

import (
	"encoding/binary"

	"github.com/milepost-log/milepost/verify"
)

// batch stores the ledger positions of a batch's records and the fields of its seal, from which all its leaves can
// be reconstructed.
//
// The key is the first leaf index, and the value is
//
//	uvarint ledger index || uvarint time || 32-byte index root || runs
//
// Each run is two uvarints: the number of records skipped in the ledger entry, and the number then accepted as
// leaves. A batch with no skipped records has one run.
type batch struct {
	first  uint64 // log index of the first record
	ledger uint64 // index of the ledger entry
	time   int64  // seal time in Unix milliseconds
	root   [32]byte
	runs   []run
	count  uint64 // number of records; the seal's log index is first+count
}

type run struct{ pos, count uint64 }

// add appends the position of the next record. Positions must be added in increasing order.
func (b *batch) add(pos uint64) {
	b.count++
	if n := len(b.runs); n > 0 && b.runs[n-1].pos+b.runs[n-1].count == pos {
		b.runs[n-1].count++
		return
	}
	b.runs = append(b.runs, run{pos, 1})
}

// pos returns the position in the ledger entry of record i of the batch.
func (b *batch) pos(i uint64) uint64 {
	for _, r := range b.runs {
		if i < r.count {
			return r.pos + i
		}
		i -= r.count
	}
	panic("log: a record beyond its batch") // callers check the range
}

// seal rebuilds the seal that ends the batch.
func (b *batch) seal(origin string) *verify.Seal {
	s := &verify.Seal{Origin: origin, Index: b.first + b.count, Time: b.time, IndexRoot: b.root}
	if b.first > 0 {
		s.Prev = b.first - 1
	}
	return s
}

func (b *batch) bytes() []byte {
	out := binary.AppendUvarint(nil, b.ledger)
	out = binary.AppendUvarint(out, uint64(b.time))
	out = append(out, b.root[:]...)
	next := uint64(0)
	for _, r := range b.runs {
		out = binary.AppendUvarint(out, r.pos-next)
		out = binary.AppendUvarint(out, r.count)
		next = r.pos + r.count
	}
	return out
}

func parseBatch(key, value []byte) (*batch, error) {
	in := decoder{rest: value}
	if len(key) != 8 {
		in.bad = true
		key = make([]byte, 8)
	}
	b := &batch{first: binary.BigEndian.Uint64(key), ledger: in.uvarint(), time: int64(in.uvarint()), root: in.hash()}
	for next := uint64(0); len(in.rest) > 0 && !in.bad; {
		r := run{pos: next + in.uvarint(), count: in.uvarint()}
		if r.pos > 1<<32 || r.count == 0 || r.count > 1<<32 {
			in.bad = true // no ledger entry has this many records, and larger counts could overflow
		}
		b.runs = append(b.runs, r)
		b.count += r.count
		next = r.pos + r.count
	}
	if in.bad || b.count == 0 {
		return nil, corrupt("the batch at leaf %d is corrupt", b.first)
	}
	return b, nil
}

func (b *buckets) putBatch(x *batch) error {
	return b.batches.Put(binary.BigEndian.AppendUint64(nil, x.first), x.bytes())
}

// batchOf returns the batch that contains a record or seal.
func (b *buckets) batchOf(index uint64) (*batch, error) {
	k, v := b.batches.floor(binary.BigEndian.AppendUint64(nil, index))
	if k == nil {
		return nil, corrupt("no batch has leaf %d", index)
	}
	found, err := parseBatch(k, v)
	if err != nil {
		return nil, err
	}
	if index < found.first || index > found.first+found.count {
		return nil, corrupt("no batch has leaf %d", index)
	}
	return found, nil
}

// decoder reads stored values. After the first error it sets bad and returns zeros.
type decoder struct {
	rest []byte
	bad  bool
}

func (d *decoder) uvarint() uint64 {
	x, n := binary.Uvarint(d.rest)
	if n <= 0 {
		d.bad, d.rest = true, nil
		return 0
	}
	d.rest = d.rest[n:]
	return x
}

func (d *decoder) bytes(n uint64) (b []byte) {
	if uint64(len(d.rest)) < n {
		d.bad, d.rest = true, nil
		return nil
	}
	b, d.rest = d.rest[:n:n], d.rest[n:]
	return b
}

func (d *decoder) hash() (h [32]byte) {
	if len(d.rest) < 32 {
		d.bad, d.rest = true, nil
		return h
	}
	h = [32]byte(d.rest)
	d.rest = d.rest[32:]
	return h
}
