package log

import (
	"encoding/binary"
	"math/bits"

	"github.com/milepost-log/milepost/verify"
)

// spillLen is the number of log indices that a history accumulates inline before moving them to the spill bucket.
// Until then, an append touches only one page.
const spillLen = 64

// history holds the state needed to extend a history and compute its commitment. The key is the subject key, and the
// value is
//
//	32-byte leaf of the index tree || uvarint count || frontier || indices
//
// The frontier holds the perfect subtree roots of the history's own RFC 6962 tree, largest first, one for each set
// bit of count. The indices are the latest count%64 log indices, delta-encoded. The leaf comes first because index
// scans read nothing else.
type history struct {
	leaf     [32]byte
	count    uint64
	frontier [][32]byte
	recent   []uint64
}

func parseHistory(value []byte) (*history, error) {
	in := decoder{rest: value}
	h := &history{leaf: in.hash(), count: in.uvarint()}
	n := bits.OnesCount64(h.count)
	h.frontier = make([][32]byte, n, n+1)
	for i := range h.frontier {
		h.frontier[i] = in.hash()
	}
	h.recent = make([]uint64, 0, h.count%spillLen+1)
	h.recent = in.indices(h.recent, int(h.count%spillLen))
	if in.bad || len(in.rest) > 0 || h.count == 0 {
		return nil, corrupt("a history is corrupt")
	}
	return h, nil
}

func (h *history) bytes() []byte {
	out := make([]byte, 0, 32+binary.MaxVarintLen64+32*len(h.frontier)+5+3*len(h.recent))
	out = append(out, h.leaf[:]...)
	out = binary.AppendUvarint(out, h.count)
	for i := range h.frontier {
		out = append(out, h.frontier[i][:]...)
	}
	return appendIndices(out, h.recent)
}

// append adds an entry. It returns the 64 indices that must now move to the spill bucket, or nil if there are none.
// Their chunk number is count/64-1.
func (h *history) append(e verify.Entry) (spill []uint64) {
	leaf := verify.HistoryLeaf(e)
	for n := h.count; n&1 == 1; n >>= 1 {
		last := len(h.frontier) - 1
		leaf = verify.NodeHash(h.frontier[last], leaf)
		h.frontier = h.frontier[:last]
	}
	h.frontier = append(h.frontier, leaf)
	h.recent = append(h.recent, e.Index)
	h.count++
	if len(h.recent) == spillLen {
		spill, h.recent = h.recent, nil
	}
	return spill
}

// value returns the hash that represents the history in the index tree.
func (h *history) value() [32]byte {
	root := h.frontier[len(h.frontier)-1]
	for i := len(h.frontier) - 2; i >= 0; i-- {
		root = verify.NodeHash(h.frontier[i], root)
	}
	return verify.HistoryValue(h.count, root)
}

func appendIndices(out []byte, indices []uint64) []byte {
	last := uint64(0)
	for _, x := range indices {
		out = binary.AppendUvarint(out, x-last)
		last = x
	}
	return out
}

func (d *decoder) indices(out []uint64, n int) []uint64 {
	last := uint64(0)
	for range n {
		last += d.uvarint()
		out = append(out, last)
	}
	return out
}

func spillKey(key *[32]byte, chunk uint64) []byte {
	return binary.BigEndian.AppendUint64(key[:], chunk) // key[:] has no spare capacity, so this copies
}

// spilled reads one chunk of a history's log indices from the spill bucket. A chunk has 64 indices.
func (b *buckets) spilled(out []uint64, key *[32]byte, chunk uint64) ([]uint64, error) {
	in := decoder{rest: b.spill.Get(spillKey(key, chunk))}
	out = in.indices(out, spillLen)
	if in.bad || len(in.rest) > 0 {
		return nil, corrupt("chunk %d of a history is corrupt", chunk)
	}
	return out, nil
}

// extension holds the entries that a batch adds to one history.
type extension struct {
	key     [32]byte
	entries []verify.Entry

	value   []byte // encoded history after appending the entries
	spilled []change
}

// appendHistories applies the extensions, which must have distinct keys.
func (b *buckets) appendHistories(all []extension) error {
	if err := b.extendAll(all); err != nil {
		return err
	}
	for i := range all {
		x := &all[i]
		for _, c := range x.spilled {
			if err := b.spill.Put(c.key, c.value); err != nil {
				return err
			}
		}
		if err := b.histories.Put(x.key[:], x.value); err != nil {
			return err
		}
	}
	return nil
}

func (b *buckets) extendAll(all []extension) error {
	if mid := len(all) / 2; len(all) >= parallelThreshold {
		return inParallel(func() error { return b.extendAll(all[:mid]) }, func() error { return b.extendAll(all[mid:]) })
	}
	for i := range all {
		if err := b.extend(&all[i]); err != nil {
			return err
		}
	}
	return nil
}

// extend computes x.value and x.spilled without writing to the buckets.
func (b *buckets) extend(x *extension) (err error) {
	h := &history{}
	if old := b.histories.Get(x.key[:]); old != nil {
		if h, err = parseHistory(old); err != nil {
			return err
		}
	}
	for _, e := range x.entries {
		if full := h.append(e); full != nil {
			x.spilled = append(x.spilled, change{spillKey(&x.key, h.count/spillLen-1), appendIndices(nil, full)})
		}
	}
	h.leaf = verify.MPTLeaf(x.key, h.value())
	x.value = h.bytes()
	return nil
}

// historyIndices returns the log indices of a history, ascending.
func (b *buckets) historyIndices(key *[32]byte) ([]uint64, error) {
	value := b.histories.Get(key[:])
	if value == nil {
		return nil, nil
	}
	h, err := parseHistory(value)
	if err != nil {
		return nil, err
	}
	out := make([]uint64, 0, h.count)
	for chunk := range h.count / spillLen {
		if out, err = b.spilled(out, key, chunk); err != nil {
			return nil, err
		}
	}
	return append(out, h.recent...), nil
}

// historyCount returns the length of a history without reading the rest of it.
func (b *buckets) historyCount(key *[32]byte) (uint64, error) {
	value := b.histories.Get(key[:])
	if value == nil {
		return 0, nil
	}
	in := decoder{rest: value}
	in.hash()
	count := in.uvarint()
	if in.bad {
		return 0, corrupt("a history is corrupt")
	}
	return count, nil
}

// atLeast reports whether a history has at least n entries. Only long histories appear in the spill bucket, so that
// bucket is small. For large n, a lookup there usually gives the result without reading the history itself.
func (b *buckets) atLeast(subject string, n int) (bool, error) {
	key := verify.SubjectKey(subject)
	if n >= spillLen && b.spill.Get(spillKey(&key, 0)) == nil {
		return false, nil
	}
	count, err := b.historyCount(&key)
	return count >= uint64(max(n, 0)), err
}

// lastIndex returns the log index of a history's newest entry, and the number of entries in the history.
func (b *buckets) lastIndex(key *[32]byte) (index, count uint64, err error) {
	value := b.histories.Get(key[:])
	if value == nil {
		return 0, 0, nil
	}
	h, err := parseHistory(value)
	if err != nil {
		return 0, 0, err
	}
	last := h.recent
	if len(last) == 0 {
		if last, err = b.spilled(nil, key, h.count/spillLen-1); err != nil {
			return 0, 0, err
		}
	}
	return last[len(last)-1], h.count, nil
}

// entries returns the log time and leaf hash of the leaf at each of the given log indices.
func (b *buckets) entries(indices []uint64) ([]verify.Entry, error) {
	if len(indices) == 0 {
		return nil, nil
	}
	out := make([]verify.Entry, len(indices))
	var in *batch
	for i, index := range indices {
		var err error
		if in == nil || index > in.first+in.count {
			if in, err = b.batchOf(index); err != nil {
				return nil, err
			}
		}
		out[i] = verify.Entry{Index: index, Time: in.time}
		if out[i].Hash, err = b.leafHash(index); err != nil {
			return nil, err
		}
	}
	return out, nil
}
