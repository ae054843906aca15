package api

import (
	"fmt"
	"slices"
	"sort"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Receipt returns the C2SP tlog-proof of a leaf in a cosigned checkpoint.
func Receipt(view *log.View, index uint64, checkpoint []byte) ([]byte, error) {
	hashes, err := view.Inclusion(index)
	if err != nil {
		return nil, err
	}
	return (&verify.TLogProof{Index: index, Hashes: hashes, Checkpoint: checkpoint}).Bytes(), nil
}

// ProofFile builds the proof file for the first subject. The file contains the history of every listed subject, the
// histories needed to verify the authors' keys and rights, and proofs that link each history to the checkpoint. The
// callback "withhold" removes content that the reader may not see.
func ProofFile(view *log.View, subjects []string, checkpoint []byte, bridges [][]byte, withhold func(*verify.FileHistory) error) (f *verify.File, err error) {
	return (*loadedRecords)(nil).proofFile(view, subjects, checkpoint, bridges, withhold)
}

// FileHistory reads one history with its index proof; withhold may be nil.
func FileHistory(view *log.View, subject string, withhold func(*verify.FileHistory) error) (verify.FileHistory, error) {
	return (*loadedRecords)(nil).fileHistory(view, subject, withhold)
}

// loadedRecords holds the history that a request has already read and parsed. A nil pointer holds nothing.
type loadedRecords struct {
	subject string
	entries []verify.Entry
	records map[uint64]*record.Record // keyed by log index
}

func newLoadedRecords(subject string) *loadedRecords {
	return &loadedRecords{subject: subject, records: map[uint64]*record.Record{}}
}

// add retains the next record of the history, unless l is nil.
func (l *loadedRecords) add(e verify.Entry, r *record.Record) {
	if l != nil {
		l.entries, l.records[e.Index] = append(l.entries, e), r
	}
}

// history returns the entries of a history.
func (l *loadedRecords) history(view *log.View, subject string) ([]verify.Entry, error) {
	if l != nil && l.subject == subject {
		return l.entries, nil
	}
	return view.History(subject)
}

// note returns the bytes of the record at a log index.
func (l *loadedRecords) note(view *log.View, index uint64) ([]byte, error) {
	if l != nil && l.records[index] != nil {
		return l.records[index].Note, nil
	}
	return view.Leaf(index)
}

// open returns the record of an entry that has not been withheld.
func (l *loadedRecords) open(e verify.FileEntry) (*record.Record, error) {
	if l != nil && l.records[e.Index] != nil {
		return l.records[e.Index], nil
	}
	return record.Open(e.Note)
}

func (l *loadedRecords) proofFile(view *log.View, subjects []string, checkpoint []byte, bridges [][]byte,
	withhold func(*verify.FileHistory) error) (f *verify.File, err error) {
	f = &verify.File{Subject: subjects[0], Seal: view.Seal.Bytes(), Bridges: limits.EssentialBridges(bridges)}
	var shown []*record.Record
	for _, s := range subjects {
		own, err := l.fileHistory(view, s, withhold)
		if err != nil {
			return nil, err
		}
		f.Histories = append(f.Histories, own)
		for _, e := range own.Entries {
			if e.Note != nil {
				r, err := l.open(e)
				if err != nil {
					return nil, fmt.Errorf("record at log index %d: %w", e.Index, err)
				}
				shown = append(shown, r)
			}
		}
	}
	for _, s := range verify.AuthorityHistories(shown) {
		h, err := FileHistory(view, s, nil)
		if err != nil {
			return nil, err
		}
		f.Histories = append(f.Histories, h)
	}
	sort.Slice(f.Histories, func(i, j int) bool { return f.Histories[i].Subject < f.Histories[j].Subject })
	f.TLogProof, err = Receipt(view, view.Size-1, checkpoint)
	return f, err
}

func (l *loadedRecords) fileHistory(view *log.View, subject string,
	withhold func(*verify.FileHistory) error) (verify.FileHistory, error) {
	h := verify.FileHistory{Subject: subject}
	entries, err := l.history(view, subject)
	if err != nil {
		return h, fmt.Errorf("history of %s: %w", subject, err)
	}
	size := 0
	h.Entries = slices.Grow(h.Entries, min(len(entries), verify.MaxEntries))
	for _, e := range entries {
		note, err := l.note(view, e.Index)
		if err != nil {
			return h, fmt.Errorf("history of %s: %w", subject, err)
		}
		// A recall can list a million vehicles, so stop as soon as the history exceeds the size limit. A few
		// oversized responses would exhaust memory, and clients would reject them anyway.
		if size += len(note); size > verify.MaxFile {
			return h, errResponseTooLarge
		}
		h.Entries = append(h.Entries, verify.FileEntry{Index: e.Index, Time: e.Time, Note: note, Hash: e.Hash})
	}
	if withhold != nil {
		if err := withhold(&h); err != nil {
			return h, fmt.Errorf("history of %s: %w", subject, err)
		}
	}
	h.IndexProof, err = view.IndexProof(subject)
	return h, err
}
