package effective

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Input is a vehicle's history as it was logged.
type Input struct {
	Vehicle, Workshop []judge.Entry    // the two histories, in log order
	Cases             []cases.Status   // as the case rules compute them
	Effects           []cases.Effect   // effects of cases on readings, in log order
	Bounds            map[string]int64 // case limits under the log's rules; missing ones have their default
}

// History is a vehicle's effective history. A nil History treats every record as unchanged.
type History struct {
	in          Input
	entries     []Entry // the visible records of the vehicle's history, then of the workshop's
	byHash      map[string]*Entry
	corrections map[string]*Correction // by their own leaf hash, including ignored ones
}

// Entry is a record in both versions.
type Entry struct {
	Hash     string // leaf hash, in hex
	Index    uint64
	Time     int64 // log time, in Unix milliseconds
	Original *record.Record
	// Current is the version in force, or nil if the entry was withdrawn or struck out. An amended version has the
	// original's hash, author, note and envelope. Its references name readings, never their stand-ins.
	Current *record.Record
	State   State

	Corrections []*Correction // the author's withdrawals and amendments, in log order
	Finding     *Finding      // the arbitrator's finding in force; nil if there is none
	Visit       *Entry        // for a recall remedy that was removed with its work, the visit
	StandsFor   string        // for a stand-in, the leaf hash of the reading

	inWorkshop bool
	latest     *record.Record // the last version in force, even if the entry has been removed since
	settled    bool           // a third party has decided about the entry, so its author alone cannot change it
}

// State describes how an entry's current version relates to the original.
type State string

// The states of an entry.
const (
	Unchanged State = "unchanged"
	Amended   State = "amended"    // by its author or by a decision
	Withdrawn State = "withdrawn"  // at its author's request
	StruckOut State = "struck_out" // by a decision on the entry
)

// Of computes the effective history. It never fails: corrections that break the rules are ignored.
func Of(in Input) *History {
	size := len(in.Vehicle) + len(in.Workshop)
	h := &History{
		in: in, entries: make([]Entry, 0, size), byHash: make(map[string]*Entry, size), corrections: map[string]*Correction{},
	}
	findings := Findings(in.Cases)
	for i, history := range [][]judge.Entry{in.Vehicle, in.Workshop} {
		for _, logged := range history {
			if r := logged.Record; r != nil && h.byHash[logged.Hash] == nil {
				h.entries = append(h.entries, Entry{
					Hash: logged.Hash, Index: logged.Index, Time: logged.Time, Original: r, Current: r, latest: r,
					State: Unchanged, Finding: findings[logged.Hash], inWorkshop: i == 1,
				})
				h.byHash[logged.Hash] = &h.entries[len(h.entries)-1]
			}
		}
	}
	h.findStandIns()
	steps := h.steps()
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.index, b.index) })
	for _, s := range steps {
		s.apply()
	}
	h.removeUnsupportedRemedies()
	h.replaceStandIns()
	return h
}

// Entry returns the record with a leaf hash, or nil if it is withheld or belongs to another history.
func (h *History) Entry(hash string) *Entry {
	if h == nil {
		return nil
	}
	return h.byHash[hash]
}

// Correction returns the withdrawal or amendment with a leaf hash, or nil.
func (h *History) Correction(hash string) *Correction {
	if h == nil {
		return nil
	}
	return h.corrections[hash]
}

// Versions returns the original and every amended version that took effect. It returns nil if the entry is nil.
func (e *Entry) Versions() (all []*record.Record) {
	if e == nil {
		return nil
	}
	all = append(all, e.Original)
	for _, c := range e.Corrections {
		if c.Version != nil && c.Outcome.TakesEffect() {
			all = append(all, c.Version)
		}
	}
	return all
}

// Excused reports whether the original version was evidently an error, or a third party found it to be one. Otherwise
// the author's word is the only evidence against it.
func (e *Entry) Excused() bool {
	promptly := func(c *Correction) bool { return c.prompt && c.Outcome.TakesEffect() }
	return e.State != Unchanged && (e.settled || slices.ContainsFunc(e.Corrections, promptly))
}

// Changed lists the entries that were changed, or that their author or a third party tried to change, in log order.
func (h *History) Changed() (all []*Entry) {
	if h == nil {
		return nil
	}
	for i := range h.entries {
		if e := &h.entries[i]; e.State != Unchanged || len(e.Corrections) > 0 || e.Finding != nil {
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b *Entry) int { return cmp.Compare(a.Index, b.Index) })
	return all
}

// Version returns the version in force of a logged record. It returns nil if the record states nothing about the
// vehicle itself: a removed entry, a withdrawal, an amendment or a stand-in.
func (h *History) Version(hash string, logged *record.Record) *record.Record {
	switch e := h.Entry(hash); {
	case e == nil:
		return logged
	case e.StandsFor != "" || isCorrection(e.Original):
		return nil
	default:
		return e.Current
	}
}

// InForce returns the versions in force of logged entries. Withheld entries are retained.
func (h *History) InForce(logged []judge.Entry) []judge.Entry {
	return h.versions(logged, h.Version)
}

// ForJudge returns the input for the mileage judgement. It differs from InForce in that readings with a value are as
// they were entered, because package judge applies the effects and reports both values.
func (h *History) ForJudge() (entries []judge.Entry, effects []cases.Effect) {
	entries = h.versions(h.in.Vehicle, func(hash string, logged *record.Record) *record.Record {
		if hasMileage(logged) {
			return logged
		}
		return h.Version(hash, logged)
	})
	return entries, h.effects()
}

func (h *History) versions(logged []judge.Entry, version func(string, *record.Record) *record.Record) []judge.Entry {
	if logged == nil {
		return nil // callers distinguish an unavailable history from an empty one
	}
	entries := make([]judge.Entry, 0, len(logged))
	for _, e := range logged {
		if e.Record != nil {
			if e.Record = version(e.Hash, e.Record); e.Record == nil {
				continue
			}
		}
		entries = append(entries, e)
	}
	return entries
}

func hasMileage(r *record.Record) bool { return rectype.IsReading(r.Type) && r.Body.Has("value") }

func isOdometerEvent(r *record.Record) bool {
	return r.Type == rectype.OdometerReplaced || r.Type == rectype.OdometerRollover
}

func isCorrection(r *record.Record) bool {
	return r.Type == rectype.CorrectionWithdrawn || r.Type == rectype.CorrectionAmended
}

// Committer returns the record that first stated a commitment in one of an entry's versions, because the opening is
// bound to that record. It is the given record, unless an amendment has added the commitment. h may be nil.
func (h *History) Committer(hash string, r *record.Record, commitment string) *record.Record {
	states := func(r *record.Record) bool {
		return slices.ContainsFunc(r.Commitments(), func(c record.Committed) bool { return c.Commitment == commitment })
	}
	if e := h.Entry(hash); e != nil && len(e.Corrections) > 0 && !states(e.Original) {
		for _, c := range e.Corrections {
			if states(c.Record) {
				return c.Record
			}
		}
	}
	return r
}
