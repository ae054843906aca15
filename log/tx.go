package log

import (
	"bytes"
	"fmt"

	"github.com/transparency-dev/merkle/proof"
	"go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/verify"
)

// Record holds the record metadata that the log indexes.
type Record struct {
	Hash     [32]byte // RFC 6962 leaf hash of the note
	Author   string   // name of the record's author; must not be empty
	ID       [16]byte // chosen by the author; unique among the author's records
	Subjects []string // histories that the record belongs to; non-empty, without duplicates
}

// Sealed is the state of the log right after a seal.
type Sealed struct {
	Index     uint64   // log index of the seal
	Time      int64    // log time in milliseconds since 1970 UTC
	Size      uint64   // number of leaves including the seal, which is Index+1
	Root      [32]byte // RFC 6962 tree hash at Size
	IndexRoot [32]byte // root of the history index, as recorded in the seal
}

// Tx is a write transaction. Its changes are visible only to itself until Commit. It is not safe for concurrent use.
//
// Add buffers records in memory until Seal assigns their log time and writes them to the transaction.
type Tx struct {
	log    *Log
	bolt   *bbolt.Tx
	b      buckets
	state  state  // initially a copy of the log's state
	frame  *frame // collects changes for the journal; nil when writing directly to the buckets
	failed error  // I/O error that invalidated the transaction

	// These fields hold the records that have been added since the last seal.
	pending   []pendingRecord
	batch     batch
	histories map[string][]int // maps each subject to the positions of its records in pending
}

type pendingRecord struct {
	hash [32]byte
	pos  int
}

// Begin starts a transaction. It returns ErrBusy if another transaction is open.
func (l *Log) Begin() (*Tx, error) { return l.begin(!l.journals) }

// Flush moves any journalled changes into the main buckets. Only the writer may call it. Afterwards, versions
// without journal support can read everything in the file, or in a copy of the latest view.
func (l *Log) Flush() error {
	if l.Flushed() {
		return nil
	}
	tx, err := l.begin(true)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	return guarded(func() error { _, err := tx.Commit(); return err })
}

// Flushed reports whether the journal is empty.
func (l *Log) Flushed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.journal.size == 0
}

// begin starts a transaction that either writes to the journal, or flushes the journal
// and writes directly to the buckets. Readers do not wait for a flush.
func (l *Log) begin(flush bool) (*Tx, error) {
	tx, err := l.newTx()
	if err != nil {
		return nil, err
	}
	j := &tx.state.journal
	err = guarded(func() error {
		if flush || tx.state.size == 0 || j.full() {
			return j.flush(tx.bolt, &tx.b)
		}
		tx.frame = j.begin(&tx.b)
		return nil
	})
	if err != nil {
		tx.Rollback()
		return nil, fmt.Errorf("beginning a transaction: %w", err)
	}
	return tx, nil
}

func (l *Log) newTx() (*Tx, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.closed:
		return nil, fmt.Errorf("beginning a transaction: %w", ErrClosed)
	case l.broken != nil:
		return nil, l.broken
	case l.tx != nil:
		return nil, fmt.Errorf("beginning a transaction: %w", ErrBusy)
	case l.readOnly:
		return nil, misused("the log is open for reading only")
	}
	bolt, err := l.db.Begin(true)
	if err != nil {
		return nil, fmt.Errorf("beginning a transaction: %w", err)
	}
	b, err := bucketsOf(bolt)
	if err != nil {
		return nil, err
	}
	tx := &Tx{log: l, bolt: bolt, b: b, state: l.state, histories: map[string][]int{}}
	tx.state.edge = l.state.edge.clone()
	l.tx = tx
	return tx, nil
}

// check returns an error if the transaction is closed or has failed.
func (tx *Tx) check() error {
	if tx.bolt == nil {
		return fmt.Errorf("transaction: %w", ErrClosed)
	}
	return tx.failed
}

// fail records an I/O error so that a partial change is never committed.
func (tx *Tx) fail(doing string, err error) error {
	if err != nil {
		tx.failed = fmt.Errorf("%s: %w", doing, err)
	}
	return tx.failed
}

// size returns the number of leaves, including unsealed records.
func (tx *Tx) size() uint64 { return tx.state.size + uint64(len(tx.pending)) }

// Lookup returns the log index of the record with the given author and ID, including uncommitted records.
func (tx *Tx) Lookup(author string, id [16]byte) (index uint64, found bool, err error) {
	if err := tx.check(); err != nil {
		return 0, false, err
	}
	return tx.b.lookupID(author, id)
}

// Add appends the record at position pos of ledger entry ledgerIndex, and returns its log index. All records between
// two seals must come from one ledger entry, in order. A duplicate (author, ID) is an error, so call Lookup first.
// On error, the record is not added.
func (tx *Tx) Add(ledgerIndex uint64, pos int, r Record) (index uint64, err error) {
	if err := tx.check(); err != nil {
		return 0, err
	}
	if n := len(tx.pending); n > 0 && (tx.batch.ledger != ledgerIndex || tx.pending[n-1].pos >= pos) || pos < 0 {
		return 0, misused("record %d of ledger entry %d is added out of order", pos, ledgerIndex)
	}
	if r.Author == "" || len(r.Subjects) == 0 {
		return 0, misused("record %d of ledger entry %d has no author or no subject", pos, ledgerIndex)
	}
	for i, s := range r.Subjects {
		for _, other := range r.Subjects[:i] {
			if s == other {
				return 0, misused("record %d of ledger entry %d has the subject %s twice", pos, ledgerIndex, s)
			}
		}
	}
	switch at, found, err := tx.b.lookupID(r.Author, r.ID); {
	case err != nil:
		return 0, err
	case found:
		return 0, misused("record %d of ledger entry %d has the author and id of leaf %d", pos, ledgerIndex, at)
	}
	index = tx.size()
	if err := tx.fail("indexing a record ID", tx.b.putID(r.Author, r.ID, index)); err != nil {
		return 0, err
	}
	if len(tx.pending) == 0 {
		tx.batch = batch{first: index, ledger: ledgerIndex}
	}
	tx.batch.add(uint64(pos))
	for _, s := range r.Subjects {
		tx.histories[s] = append(tx.histories[s], len(tx.pending))
	}
	tx.pending = append(tx.pending, pendingRecord{r.Hash, pos})
	return index, nil
}

// Last returns a history's latest entry and its length, including uncommitted records. An unsealed entry has time 0.
// The count is 0 if the history does not exist.
func (tx *Tx) Last(subject string) (e verify.Entry, count uint64, err error) {
	if err := tx.check(); err != nil {
		return e, 0, err
	}
	key := verify.SubjectKey(subject)
	index, count, err := tx.b.lastIndex(&key)
	if err != nil {
		return e, 0, err
	}
	if p := tx.histories[subject]; len(p) > 0 {
		return tx.unsealed(p[len(p)-1]), count + uint64(len(p)), nil
	}
	if count == 0 {
		return e, 0, nil
	}
	entries, err := tx.b.entries([]uint64{index})
	if err != nil {
		return e, 0, err
	}
	return entries[0], count, nil
}

// Count returns the length of a history, including uncommitted records.
func (tx *Tx) Count(subject string) (uint64, error) {
	if err := tx.check(); err != nil {
		return 0, err
	}
	key := verify.SubjectKey(subject)
	count, err := tx.b.historyCount(&key)
	return count + uint64(len(tx.histories[subject])), err
}

// AtLeast reports whether a history has at least n entries. For large n, it is faster than Count.
func (tx *Tx) AtLeast(subject string, n int) (bool, error) {
	if err := tx.check(); err != nil {
		return false, err
	}
	return tx.b.atLeast(subject, n-len(tx.histories[subject]))
}

// History returns a history's entries, oldest first, or nil if it does not exist. Unsealed entries have time 0.
func (tx *Tx) History(subject string) ([]verify.Entry, error) {
	if err := tx.check(); err != nil {
		return nil, err
	}
	entries, err := tx.b.history(subject)
	if err != nil {
		return nil, err
	}
	for _, i := range tx.histories[subject] {
		entries = append(entries, tx.unsealed(i))
	}
	return entries, nil
}

func (tx *Tx) unsealed(i int) verify.Entry {
	return verify.Entry{Index: tx.state.size + uint64(i), Hash: tx.pending[i].hash}
}

// LeafHash returns the RFC 6962 hash of a leaf.
func (tx *Tx) LeafHash(index uint64) ([32]byte, error) {
	switch err := tx.check(); {
	case err != nil:
		return [32]byte{}, err
	case index < tx.state.size:
		return tx.b.leafHash(index)
	case index < tx.size():
		return tx.pending[index-tx.state.size].hash, nil
	}
	return [32]byte{}, outside(fmt.Sprintf("leaf %d", index), tx.size())
}

// Leaf returns the bytes of a leaf: a record's note, or a seal.
func (tx *Tx) Leaf(index uint64) ([]byte, error) {
	switch err := tx.check(); {
	case err != nil:
		return nil, err
	case index < tx.state.size:
		return tx.reader().leaf(index)
	case index < tx.size():
		p := tx.pending[index-tx.state.size]
		return tx.reader().note(index, tx.batch.ledger, uint64(p.pos), p.hash)
	}
	return nil, outside(fmt.Sprintf("leaf %d", index), tx.size())
}

func (tx *Tx) reader() *reader {
	return &reader{b: &tx.b, origin: tx.log.origin, origins: tx.state.origins, ledger: tx.log.ledger}
}

// State returns a copy of the application state stored under key, or nil.
func (tx *Tx) State(key string) []byte {
	if tx.check() != nil {
		return nil // Commit reports the error
	}
	return bytes.Clone(tx.b.state.Get([]byte(key)))
}

// PutState stores application state, or deletes it if value is nil. Keys must be 1 byte to 32 KiB long, and values
// should be under 1.5 KiB. Any error is reported by Commit.
func (tx *Tx) PutState(key string, value []byte) {
	switch {
	case tx.check() != nil:
	case value == nil:
		tx.fail("deleting state", tx.b.state.Delete([]byte(key)))
	default:
		tx.fail("storing state", tx.b.state.Put([]byte(key), bytes.Clone(value)))
	}
}

// SetApplied records the last applied ledger entry.
func (tx *Tx) SetApplied(index, term uint64) { tx.state.index, tx.state.term = index, term }

// SetOrigin sets the origin of subsequent seals. A recovered log needs this because it begins with its predecessor's
// leaves. Call it only between batches.
func (tx *Tx) SetOrigin(origin string) {
	s := &tx.state
	if originAt(s.origins, s.size, tx.log.origin) != origin {
		s.origins = append(s.origins[:len(s.origins):len(s.origins)], span{s.size, origin})
	}
}

// Head returns the tree size and root at the latest seal, which may be uncommitted.
func (tx *Tx) Head() (size uint64, root [32]byte) { return tx.state.size, tx.state.root }

// Newest returns the latest seal, which may be uncommitted.
func (tx *Tx) Newest() verify.Seal { return tx.state.seal }

// Consistency returns the RFC 6962 consistency proof from the given tree size to the size at the latest seal.
func (tx *Tx) Consistency(from uint64) ([][32]byte, error) {
	switch err := tx.check(); {
	case err != nil:
		return nil, err
	case from > tx.state.size:
		return nil, outside(fmt.Sprintf("tree size %d", from), tx.state.size)
	}
	return tx.b.proveNodes(proof.Consistency(from, tx.state.size))
}

// SetConfiguration stores an opaque configuration for the caller.
func (tx *Tx) SetConfiguration(c []byte) { tx.state.configuration = bytes.Clone(c) }
