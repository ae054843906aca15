package api

import (
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

// historyEntries loads a history and copies the argument "as" into the Subject field of each entry. withhold may be
// nil.
func historyEntries(view *log.View, subject, as string, withhold func(*verify.FileHistory) error) ([]client.HistoryEntry, error) {
	return (*loadedRecords)(nil).historyEntries(view, subject, as, withhold)
}

func (l *loadedRecords) historyEntries(view *log.View, subject, as string,
	withhold func(*verify.FileHistory) error) ([]client.HistoryEntry, error) {
	f, err := l.fileHistory(view, subject, withhold)
	entries := make([]client.HistoryEntry, len(f.Entries))
	for i, e := range f.Entries {
		entries[i] = client.HistoryEntry{Subject: as, Index: e.Index, Time: e.Time, LeafHash: verify.Hex(e.Hash), Note: string(e.Note)}
	}
	return entries, err
}
