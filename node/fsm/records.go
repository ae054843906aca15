package fsm

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/parallel"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Reused returns the error for a record whose author has already used its ID for a different record.
func Reused(r *record.Record, index uint64) error {
	return fault.New("id_reused", "id", fmt.Sprintf("%s has used this id for another record, at log index %d", r.Author, index))
}

// EachRecord calls fn for each record of a history, oldest first.
func EachRecord(view *log.View, subject string, fn func(verify.Entry, *record.Record) error) error {
	entries, err := view.History(subject)
	if err != nil {
		return err
	}
	type loaded struct {
		verify.Entry
		record *record.Record
	}
	for group := range slices.Chunk(entries, recordsPerGroup) {
		records := make([]loaded, len(group))
		for i, e := range group {
			records[i].Entry = e
		}
		err := parallel.Each(records, func(l *loaded) (err error) {
			l.record, err = openEntry(view, l.Entry)
			return err
		})
		if err != nil {
			return err
		}
		for _, l := range records {
			if err := fn(l.Entry, l.record); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordsPerGroup limits the memory and goroutines that EachRecord needs for a long history.
const recordsPerGroup = 128

// LedgerNotes gives the tree access to record bytes, which are stored only in the Raft log.
type LedgerNotes struct{ Store *store.Store }

func (l LedgerNotes) Notes(index uint64) ([][]byte, error) {
	e, err := l.Store.Entry(index)
	if err != nil {
		return nil, fmt.Errorf("ledger entry %d: %w", index, err)
	}
	b, err := DecodeBatch(e.Data)
	if err != nil {
		return nil, fmt.Errorf("ledger entry %d: %w", index, err)
	}
	return b.Notes, nil
}

// Note implements log.NoteLedger. It reads only the requested record, because the whole ledger entry may be 500
// times as large. The tree compares the result with its leaf hash, and calls Notes if they differ.
func (l LedgerNotes) Note(index, pos uint64) (note []byte, err error) {
	err = l.Store.Peek(index, func(e *raft.Log) { note = bytes.Clone(noteAt(e.Data, pos)) })
	if err != nil {
		return nil, fmt.Errorf("ledger entry %d: %w", index, err)
	}
	return note, nil
}

// AppliedState returns the tree's position in the ledger, which Raft uses instead of a snapshot.
func AppliedState(tree *log.Log) (store.Applied, error) {
	var a store.Applied
	a.Index, a.Term = tree.Applied()
	if c := tree.Configuration(); len(c) > 8 {
		a.ConfigurationIndex = binary.BigEndian.Uint64(c)
		a.Configuration = raft.DecodeConfiguration(c[8:])
	}
	return a, nil
}
