package fsm

import (
	"bytes"
	"fmt"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// These limits hold the cache of parsed records to about 30 MB.
const (
	maxParsedRecords = 4096
	maxParsedBytes   = 2048 // a larger record is parsed for each use
)

// parsedRecords holds recently parsed records by leaf hash. Every read check loads a vehicle's whole history, and after
// a change every member that follows the log causes such a check. A hash determines its record, so entries never become
// outdated and all logs in a process can share them.
var parsedRecords, _ = lru.New[[32]byte, record.Record](maxParsedRecords) // fails only if the size is not positive

// openEntry returns the record of a history's entry. The caller must not modify the record's slices.
func openEntry(view *log.View, e verify.Entry) (*record.Record, error) {
	if r, ok := parsedRecords.Get(e.Hash); ok {
		return &r, nil
	}
	r, err := openRecord(view, e.Index)
	if err == nil && len(r.Note) <= maxParsedBytes {
		retained := *r
		retained.Note = bytes.Clone(r.Note) // the note may be part of a large ledger entry
		parsedRecords.Add(r.Hash, retained)
	}
	return r, err
}

// openRecord reads and parses the record at a log index.
func openRecord(view *log.View, index uint64) (*record.Record, error) {
	leaf, err := view.Leaf(index)
	if err != nil {
		return nil, err
	}
	r, err := record.Open(leaf)
	if err != nil {
		return nil, fmt.Errorf("record at log index %d: %w", index, err)
	}
	return r, nil
}
