package log

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/verify"
)

// Seal ends the current batch. It assigns the pending records their log time, adds them to their histories, and
// appends a seal leaf that commits to all histories. t is in Unix milliseconds, and is raised to the previous seal's
// time if necessary, so log time never decreases. Seal fails if no records are pending.
func (tx *Tx) Seal(t int64) (*Sealed, error) {
	if err := tx.check(); err != nil {
		return nil, err
	}
	if len(tx.pending) == 0 {
		return nil, misused("cannot seal an empty batch")
	}
	t = max(t, tx.state.seal.Time)
	if _, err := verify.ParseLogTime(verify.FormatLogTime(t)); err != nil {
		return nil, fmt.Errorf("sealing: %w", err)
	}
	sealed, err := tx.seal(t)
	if err := tx.fail("sealing", err); err != nil {
		return nil, err
	}
	return sealed, nil
}

func (tx *Tx) seal(t int64) (*Sealed, error) {
	keys, err := tx.updateHistories(t)
	if err != nil {
		return nil, err
	}
	s := &tx.state
	if s.trie, err = tx.b.updateTrie(s.trie, keys); err != nil {
		return nil, err
	}
	for i := range tx.pending {
		if err := s.edge.append(tx.pending[i].hash, tx.b.putChunk); err != nil {
			return nil, err
		}
	}
	tx.batch.time, tx.batch.root = t, s.trie.root()
	s.seal = *tx.batch.seal(originAt(s.origins, tx.batch.first, tx.log.origin))
	if err := s.edge.append(verify.LeafHash(s.seal.Bytes()), tx.b.putChunk); err != nil {
		return nil, err
	}
	if err := s.edge.flush(s.size, tx.b.putChunk); err != nil {
		return nil, err
	}
	if err := tx.b.indexHashes(s.size, s.edge.size); err != nil {
		return nil, err
	}
	if err := tx.b.putBatch(&tx.batch); err != nil {
		return nil, err
	}
	s.size, s.root = s.edge.size, s.edge.root()
	tx.pending = tx.pending[:0]
	clear(tx.histories)
	return &Sealed{Index: s.seal.Index, Time: t, Size: s.size, Root: s.root, IndexRoot: s.seal.IndexRoot}, nil
}

// updateHistories appends the pending records to their histories and returns the sorted history keys. Sorting makes
// page access sequential and the bbolt file identical on every node.
func (tx *Tx) updateHistories(t int64) ([][32]byte, error) {
	all := make([]extension, 0, len(tx.histories))
	for subject, records := range tx.histories {
		x := extension{key: verify.SubjectKey(subject), entries: make([]verify.Entry, len(records))}
		for i, r := range records {
			x.entries[i] = tx.unsealed(r)
			x.entries[i].Time = t
		}
		all = append(all, x)
	}
	slices.SortFunc(all, func(a, b extension) int { return compareKeys(a.key, b.key) })
	keys := make([][32]byte, len(all))
	for i := range all {
		keys[i] = all[i].key
	}
	return keys, tx.b.appendHistories(all)
}

// Commit durably writes the transaction and returns the latest view, or nil before the first seal. The log owns the
// view, which is valid until the next Commit; call Hold to retain it.
//
// A disk error during the commit breaks the log; see ErrBroken. A transaction that failed earlier is rolled back,
// and the log remains usable.
func (tx *Tx) Commit() (*View, error) {
	if err := tx.check(); err != nil {
		tx.Rollback()
		return nil, fmt.Errorf("committing: %w", err)
	}
	if len(tx.pending) > 0 {
		return nil, fmt.Errorf("committing: %w", ErrUnsealed)
	}
	l := tx.log
	err := tx.b.putMeta(&tx.state.meta, &l.state.meta)
	if err == nil && tx.frame != nil {
		err = tx.state.journal.append(tx.bolt, &tx.b, *tx.frame)
	}
	if err != nil {
		tx.Rollback()
		return nil, fmt.Errorf("committing: %w", err)
	}
	// The transaction becomes durable here. bbolt syncs the new pages before the meta page that refers to them, so a
	// crash leaves either the old state or the new state.
	err = tx.bolt.Commit()
	if tx.frame == nil {
		written := tx.bolt.Stats()
		tx.state.journal.limit = limitAfter(l.state.journal.size, written.GetPageCount())
	}
	tx.bolt = nil
	var view *View
	if err == nil && tx.state.size > 0 {
		view, err = l.newView(&tx.state)
	}
	l.mu.Lock()
	l.tx = nil
	if err != nil {
		l.broken = fmt.Errorf("%w: %w", ErrBroken, err)
		l.mu.Unlock()
		return nil, l.broken
	}
	old := l.view
	l.state, l.view = tx.state, view
	l.mu.Unlock()
	if old != nil {
		old.Release()
	}
	return view, nil
}

// Rollback discards the transaction. It does nothing after Commit.
func (tx *Tx) Rollback() {
	if tx.bolt == nil {
		return
	}
	tx.bolt.Rollback()
	tx.bolt = nil
	tx.log.mu.Lock()
	tx.log.tx = nil
	tx.log.mu.Unlock()
}
