package log

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/milepost-log/milepost/verify"
)

// This file supports scrubbing. bbolt data pages have no checksums, so corruption can be detected only by
// recomputing stored values: leaf hashes from the ledger, tiles from lower tiles, and histories from leaves. All of
// these are authenticated by the root in the signed checkpoint.

// Batch maps a batch of leaves to its ledger entry.
type Batch struct {
	First uint64 // log index of its first record
	Seal  uint64 // log index of its seal
	Entry uint64 // index of the ledger entry that holds its records
	Time  int64  // log time in ms since 1970 UTC

	batch *batch
}

// Pos returns a record's position in the ledger entry. index must be in [First, Seal).
func (b *Batch) Pos(index uint64) int { return int(b.batch.pos(index - b.First)) }

// Batch returns the batch that contains a record or seal.
func (v *View) Batch(index uint64) (out *Batch, err error) {
	if err := v.leaf(index); err != nil {
		return nil, err
	}
	err = guarded(func() error {
		b, err := v.b.batchOf(index)
		if err != nil {
			return err
		}
		if b.first+b.count >= v.Size {
			return corrupt("the batch at leaf %d extends beyond the tree", b.first)
		}
		out = &Batch{First: b.first, Seal: b.first + b.count, Entry: b.ledger, Time: b.time, batch: b}
		return nil
	})
	return out, err
}

// SealHash recomputes the leaf hash of a batch's seal from the stored batch.
func (v *View) SealHash(b *Batch) [32]byte {
	return verify.LeafHash(b.batch.seal(originAt(v.origins, b.batch.first, v.log.origin)).Bytes())
}

// CheckTiles recomputes the root of each full chunk of hashes that was completed at a tree size in (from, to], and
// compares it with the hash stored one level up. Calling it on consecutive ranges checks each full chunk once.
// CheckRoot checks the incomplete chunks at the tree's right edge.
func (v *View) CheckTiles(from, to uint64) error {
	if err := v.covers(to); err != nil {
		return err
	}
	return guarded(func() error {
		for k := 0; k < maxLevels-1; k++ {
			shift := chunkBits * (k + 1)
			for c := from >> shift; c < to>>shift; c++ {
				below, err := v.b.hashesOf(k, c<<chunkBits, chunkLen)
				if err != nil {
					return err
				}
				stored, err := v.b.hashesOf(k+1, c, 1)
				if err != nil {
					return err
				}
				if perfectRoot(below) != stored[0] {
					return corrupt("the hash stored over leaves %d to %d (level %d) does not match the hashes below it",
						c<<shift, (c+1)<<shift-1, k+1)
				}
			}
		}
		return nil
	})
}

// CheckRoot verifies the root against the stored tiles.
func (v *View) CheckRoot() error {
	if err := v.check(); err != nil {
		return err
	}
	return guarded(func() error {
		got, err := v.b.rootAt(v.Size)
		if err == nil && got != v.Root {
			err = corrupt("the tiles hash to root %x, but the stored root is %x", got, v.Root)
		}
		return err
	})
}

// CheckHistories recomputes up to n histories whose keys follow the argument "after", which is nil for the first call.
// It compares each history with its stored value and the latest seal's index root. It calls bad for each mismatch, with
// the log index of the history's first record if known. It returns the last key visited (nil at the end) and the number
// of histories checked. An error means that the scan itself cannot continue.
func (v *View) CheckHistories(after []byte, n int, bad func(first uint64, known bool, err error)) (last []byte, seen int, err error) {
	if err := v.check(); err != nil {
		return nil, 0, err
	}
	err = guarded(func() error {
		c := v.b.histories.Cursor()
		k, _ := c.First()
		if after != nil {
			if k, _ = c.Seek(after); bytes.Equal(k, after) {
				k, _ = c.Next()
			}
		}
		for ; k != nil && seen < n; k, _ = c.Next() {
			if len(k) != 32 || last != nil && bytes.Compare(last, k) >= 0 {
				return corrupt("the histories are out of order")
			}
			key := [32]byte(k)
			var first uint64
			known := false
			if err := guarded(func() (err error) { first, known, err = v.checkHistory(&key); return err }); err != nil {
				bad(first, known, err)
			}
			last, seen = bytes.Clone(k), seen+1
		}
		if k == nil {
			last = nil
		}
		return nil
	})
	return last, seen, err
}

func (v *View) checkHistory(key *[32]byte) (first uint64, known bool, err error) {
	h, err := parseHistory(v.b.histories.Get(key[:]))
	if err != nil {
		return 0, false, err
	}
	if h.count > v.Size {
		return 0, false, corrupt("a history has an impossible length of %d records", h.count)
	}
	indices, err := v.b.historyIndices(key)
	if err != nil {
		return 0, false, err
	}
	for i, index := range indices {
		if index >= v.Size || i > 0 && index <= indices[i-1] {
			return 0, false, corrupt("a history lists leaf %d out of order", index)
		}
	}
	first = indices[0]
	entries, err := v.b.entries(indices)
	if err != nil {
		return first, true, err
	}
	made := &history{}
	for _, e := range entries {
		made.append(e)
	}
	if made.count != h.count || !slices.Equal(made.frontier, h.frontier) || h.leaf != verify.MPTLeaf(*key, made.value()) {
		return first, true, corrupt("the history that begins with leaf %d does not match its leaves", first)
	}
	_, err = v.b.prove(v.trie, *key) // verifies the leaf against the latest seal's index root
	return first, true, err
}

// State returns a copy of the application state stored under key in this view, or nil.
func (v *View) State(key string) (value []byte, err error) {
	if err := v.check(); err != nil {
		return nil, err
	}
	err = guarded(func() error { value = bytes.Clone(v.b.state.Get([]byte(key))); return nil })
	return value, err
}

// States is like Log.States, but reads from this view.
func (v *View) States(prefix string, fn func(key string, value []byte) error) error {
	if err := v.check(); err != nil {
		return err
	}
	return guarded(func() error { return v.b.states(prefix, fn) })
}

// CountStates counts the application state entries whose keys begin with prefix.
func (v *View) CountStates(prefix string) (n int, err error) {
	err = v.States(prefix, func(string, []byte) error { n++; return nil })
	return n, err
}

// Applied returns the last ledger entry applied in this view.
func (v *View) Applied() (index, term uint64, err error) {
	if err := v.check(); err != nil {
		return 0, 0, err
	}
	err = guarded(func() error {
		at := v.b.meta.Get(metaApplied)
		if len(at) != 16 {
			return corrupt("the stored ledger position is corrupt")
		}
		index, term = binary.BigEndian.Uint64(at), binary.BigEndian.Uint64(at[8:])
		return nil
	})
	return index, term, err
}

// Configuration returns the bytes that were last passed to Tx.SetConfiguration before this view was taken, or nil.
func (v *View) Configuration() (c []byte, err error) {
	if err := v.check(); err != nil {
		return nil, err
	}
	err = guarded(func() error { c = bytes.Clone(v.b.meta.Get(metaConfiguration)); return nil })
	return c, err
}

// FileSize is the number of bytes that WriteTo writes.
func (v *View) FileSize() int64 { return v.bolt.Size() }

// WriteTo writes a copy of tree.db as of this view. The copy includes any unflushed journal; see Log.Flush.
func (v *View) WriteTo(w io.Writer) (n int64, err error) {
	if err := v.check(); err != nil {
		return 0, err
	}
	if n, err = v.bolt.WriteTo(w); err != nil {
		return n, fmt.Errorf("copying the tree: %w", err)
	}
	return n, nil
}

// Guard runs fn, which accesses tree.db through bbolt, and converts a panic to a tree_corrupt error. This is
// necessary because bbolt does not validate the file that it maps.
func Guard(fn func() error) error { return guarded(fn) }
