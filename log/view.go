package log

import (
	"fmt"
	"sync/atomic"

	"github.com/transparency-dev/merkle/proof"
	"go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/verify"
)

// tileWidth is the number of hashes of a full C2SP tile.
const tileWidth = 256

// View is an immutable snapshot of the log immediately after a seal. It consists of a bbolt read transaction and the
// matching index trie, and is safe for concurrent use.
//
// A view prevents bbolt from reusing its pages, so the file grows while the view is held. Release views promptly.
type View struct {
	Size uint64      // number of leaves
	Root [32]byte    // RFC 6962 tree hash at Size
	Seal verify.Seal // the seal that is the view's last leaf

	log     *Log
	bolt    *bbolt.Tx
	b       buckets
	trie    *node
	origins []span
	refs    atomic.Int64
}

// newView opens a view of the latest commit, whose state is s. Only the writer calls it, so no commit can intervene.
func (l *Log) newView(s *state) (*View, error) {
	bolt, err := l.db.Begin(false)
	if err != nil {
		return nil, fmt.Errorf("begin read transaction: %w", err)
	}
	v := &View{log: l, bolt: bolt}
	if v.b, err = bucketsOf(bolt); err != nil {
		return nil, err
	}
	s.journal.overlay(&v.b)
	v.fill(s)
	v.refs.Store(1)
	l.mu.Lock()
	l.views++
	l.mu.Unlock()
	return v, nil
}

func (v *View) fill(s *state) {
	v.Size, v.Root, v.Seal, v.trie, v.origins = s.size, s.root, s.seal, s.trie, s.origins
}

// View returns the latest view, which the caller must release. It returns nil before the first seal and after Close.
func (l *Log) View() *View {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.view == nil {
		return nil
	}
	return l.view.Hold()
}

// Views returns the number of open views. The file grows while an old view is open.
func (l *Log) Views() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.views
}

// Hold adds a reference to the view and returns the view. The caller must already hold a reference. The writer may
// also call Hold on the view that Commit returned, until the next Commit.
func (v *View) Hold() *View {
	for {
		n := v.refs.Load()
		if n <= 0 {
			panic("log: Hold of a view that was released")
		}
		if v.refs.CompareAndSwap(n, n+1) {
			return v
		}
	}
}

// Release drops a reference. Dropping the last reference closes the view.
func (v *View) Release() {
	switch n := v.refs.Add(-1); {
	case n > 0:
		return
	case n < 0:
		panic("log: Release of a view that was released")
	}
	v.bolt.Rollback() // cannot fail for a read transaction
	l := v.log
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.views--; l.views == 0 && l.closed {
		close(l.idle)
	}
}

// check returns an error if the view has been released. It cannot detect a concurrent release, so callers must still
// hold a reference.
func (v *View) check() error {
	if v.refs.Load() <= 0 {
		return fmt.Errorf("view: %w", ErrClosed)
	}
	return nil
}

func (v *View) batch(index uint64) (in *batch, err error) {
	err = guarded(func() error { in, err = v.b.batchOf(index); return err })
	return in, err
}

// leaf checks that index is within the view.
func (v *View) leaf(index uint64) error {
	if err := v.check(); err != nil {
		return err
	}
	if index >= v.Size {
		return outside(fmt.Sprintf("leaf %d", index), v.Size)
	}
	return nil
}

func (v *View) reader() *reader {
	return &reader{b: &v.b, origin: v.log.origin, origins: v.origins, ledger: v.log.ledger}
}

// History returns the entries of a history, oldest first; nil if there is no
// such history.
func (v *View) History(subject string) (entries []verify.Entry, err error) {
	if err := v.check(); err != nil {
		return nil, err
	}
	err = guarded(func() error { entries, err = v.b.history(subject); return err })
	return entries, err
}

// AtLeast reports whether a history has n entries or more, without reading it.
func (v *View) AtLeast(subject string, n int) (has bool, err error) {
	if err := v.check(); err != nil {
		return false, err
	}
	err = guarded(func() error { has, err = v.b.atLeast(subject, n); return err })
	return has, err
}

// IndexProof returns an encoded proof of the subject's presence or absence under the seal's index root. A proof of
// absence reveals the key and value of a neighbouring history.
func (v *View) IndexProof(subject string) ([]byte, error) {
	if err := v.check(); err != nil {
		return nil, err
	}
	var p *verify.MPTProof
	err := guarded(func() (err error) { p, err = v.b.prove(v.trie, verify.SubjectKey(subject)); return err })
	if err != nil {
		return nil, fmt.Errorf("proving a history: %w", err)
	}
	return p.Bytes(), nil
}

// Inclusion returns the RFC 6962 inclusion proof of a leaf at Size, from the
// leaf's sibling up.
func (v *View) Inclusion(index uint64) (hashes [][32]byte, err error) {
	if err := v.leaf(index); err != nil {
		return nil, err
	}
	err = guarded(func() error { hashes, err = v.b.proveNodes(proof.Inclusion(index, v.Size)); return err })
	return hashes, err
}

// Consistency returns the RFC 6962 consistency proof from the given tree size to v.Size. The proof is empty if the
// given size is 0 or v.Size.
func (v *View) Consistency(from uint64) (hashes [][32]byte, err error) {
	if err := v.covers(from); err != nil {
		return nil, err
	}
	err = guarded(func() error { hashes, err = v.b.proveNodes(proof.Consistency(from, v.Size)); return err })
	return hashes, err
}

// RootAt returns the RFC 6962 tree hash at any size, whether or not a checkpoint has that size.
func (v *View) RootAt(size uint64) (root [32]byte, err error) {
	if err := v.covers(size); err != nil {
		return root, err
	}
	err = guarded(func() error { root, err = v.b.rootAt(size); return err })
	return root, err
}

// covers checks that size does not exceed the view's size.
func (v *View) covers(size uint64) error {
	if err := v.check(); err != nil {
		return err
	}
	if size > v.Size {
		return outside(fmt.Sprintf("tree size %d", size), v.Size)
	}
	return nil
}

// Leaf returns the bytes of a seal, or of a record read from the ledger and verified against the tree. The caller
// must not modify them.
func (v *View) Leaf(index uint64) (leaf []byte, err error) {
	if err := v.leaf(index); err != nil {
		return nil, err
	}
	err = guarded(func() error { leaf, err = v.reader().leaf(index); return err })
	return leaf, err
}

// Leaves calls fn with the bytes of each requested leaf. If indices is sorted, each ledger entry is read at most
// twice.
func (v *View) Leaves(indices []uint64, fn func(index uint64, leaf []byte) error) error {
	if err := v.check(); err != nil {
		return err
	}
	r := v.reader()
	for _, index := range indices {
		if err := v.leaf(index); err != nil {
			return err
		}
		var leaf []byte
		err := guarded(func() (err error) { leaf, err = r.leaf(index); return err })
		if err == nil {
			err = fn(index, leaf)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// LeafHash returns the RFC 6962 hash of a leaf.
func (v *View) LeafHash(index uint64) (hash [32]byte, err error) {
	if err := v.leaf(index); err != nil {
		return hash, err
	}
	err = guarded(func() error { hash, err = v.b.leafHash(index); return err })
	return hash, err
}

// Time returns a leaf's log time, which is the time of its batch's seal, in Unix milliseconds.
func (v *View) Time(index uint64) (int64, error) {
	if err := v.leaf(index); err != nil {
		return 0, err
	}
	in, err := v.batch(index)
	if err != nil {
		return 0, err
	}
	return in.time, nil
}

// Find returns the log index of a leaf with the given hash. If several leaves match, it returns any one of them.
func (v *View) Find(hash [32]byte) (index uint64, ok bool, err error) {
	if err := v.check(); err != nil {
		return 0, false, err
	}
	err = guarded(func() error { index, ok, err = v.b.findHash(&hash, v.Size); return err })
	return index, ok, err
}

// Lookup returns the log index of the record with the given author and ID.
func (v *View) Lookup(author string, id [16]byte) (index uint64, ok bool, err error) {
	if err := v.check(); err != nil {
		return 0, false, err
	}
	err = guarded(func() error { index, ok, err = v.b.lookupID(author, id); return err })
	return index, ok, err
}

// Place returns a record's ledger entry and its position within that entry. Seals are not stored in the ledger; for
// a seal, Place returns the entry whose records it seals.
func (v *View) Place(index uint64) (ledgerIndex uint64, pos int, seal bool, err error) {
	if err := v.leaf(index); err != nil {
		return 0, 0, false, err
	}
	in, err := v.batch(index)
	if err != nil {
		return 0, 0, false, err
	}
	if index == in.first+in.count {
		return in.ledger, 0, true, nil
	}
	return in.ledger, int(in.pos(index - in.first)), false, nil
}

// IsSeal reports whether leaf size-1 is a seal, which makes size a valid checkpoint size.
func (v *View) IsSeal(size uint64) bool {
	if size == 0 || v.leaf(size-1) != nil {
		return false
	}
	in, err := v.batch(size - 1)
	return err == nil && size-1 == in.first+in.count
}

// Tile returns a C2SP tlog-tiles hash tile: the first width hashes, 32 bytes
// each, of tile n of a level. The width is 1 to 256.
func (v *View) Tile(level int, n uint64, width int) (hashes []byte, err error) {
	if err := v.tile(level, n, width); err != nil {
		return nil, err
	}
	err = guarded(func() error { hashes, err = v.b.tile(level, n, width); return err })
	return hashes, err
}

// Entries returns a C2SP tlog-tiles entry bundle: the first width leaves of bundle n, each prefixed with its uint16
// length.
func (v *View) Entries(n uint64, width int) (bundle []byte, err error) {
	if err := v.tile(0, n, width); err != nil {
		return nil, err
	}
	err = guarded(func() error { bundle, err = v.reader().bundle(n*tileWidth, width); return err })
	return bundle, err
}

// tile returns an error unless the requested tile exists in the view's tree.
func (v *View) tile(level int, n uint64, width int) error {
	if err := v.check(); err != nil {
		return err
	}
	if level < 0 || level > 7 || width < 1 || width > tileWidth ||
		n >= 1<<56 || n*tileWidth+uint64(width) > v.Size>>(8*level) {
		return outside(fmt.Sprintf("tile %d of level %d with %d hashes", n, level, width), v.Size)
	}
	return nil
}
