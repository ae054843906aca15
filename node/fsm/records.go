package fsm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
	"github.com/milepost-log/milepost/certs/fault"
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
	for group := range slices.Chunk(entries, recordsPerGroup) {
		records := make([]*record.Record, len(group))
		if err := loadRecords(view, group, records); err != nil {
			return err
		}
		for i, e := range group {
			if err := fn(e, records[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

const (
	recordsPerGroup     = 128 // limits the memory that EachRecord needs for a long history
	recordsPerGoroutine = 32
)

// loadRecords reads and parses the record of each entry. It divides a long list between goroutines, because the records
// of a history are scattered over the ledger.
func loadRecords(view *log.View, entries []verify.Entry, records []*record.Record) error {
	if len(entries) > recordsPerGoroutine {
		half := len(entries) / 2
		second := make(chan error, 1)
		go func() { second <- loadRecords(view, entries[half:], records[half:]) }()
		err := loadRecords(view, entries[:half], records[:half])
		return cmp.Or(err, <-second)
	}
	for i, e := range entries {
		leaf, err := view.Leaf(e.Index)
		if err != nil {
			return err
		}
		if records[i], err = record.Open(leaf); err != nil {
			return fmt.Errorf("record at log index %d: %w", e.Index, err)
		}
	}
	return nil
}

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
