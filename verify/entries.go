package verify

import (
	"fmt"
	"iter"

	"github.com/milepost-log/milepost/internal/parallel"
	"github.com/milepost-log/milepost/record"
)

// openedEntry is an entry with the result of parsing its note. Both rec and err are nil if the entry is withheld.
type openedEntry struct {
	FileEntry
	rec *record.Record
	err error
}

// A group of entries is parsed concurrently. Its size is limited, because a parsed note can be forty times as large.
const (
	maxGroupEntries = 128
	maxGroupBytes   = 128 << 10
)

// openEntries yields each entry with its position, in order.
func openEntries(entries []FileEntry) iter.Seq2[int, openedEntry] {
	return func(yield func(int, openedEntry) bool) {
		for first := 0; first < len(entries); {
			group := openGroup(entries[first:])
			for i, e := range group {
				if !yield(first+i, e) {
					return
				}
			}
			first += len(group)
		}
	}
}

// openGroup parses the first few entries.
func openGroup(entries []FileEntry) []openedEntry {
	group := make([]openedEntry, 0, min(len(entries), maxGroupEntries))
	for size := 0; len(group) < cap(group) && size < maxGroupBytes; {
		e := entries[len(group)]
		group, size = append(group, openedEntry{FileEntry: e}), size+len(e.Note)
	}
	_ = parallel.Each(group, func(e *openedEntry) error { // each entry retains its own error
		if e.Note != nil {
			e.rec, e.err = record.Open(e.Note)
		}
		return nil
	})
	return group
}

// position names an entry in error messages.
func (h *FileHistory) position(i int) string { return fmt.Sprintf("%s, entry %d", h.Subject, i) }
