package verify

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Mark codes annotate a record in addition to its verdict. A mark does not mean that the record is false.
// docs/reference/corrections.md lists the further codes for withdrawals, amendments and findings.
const (
	MarkLate         = "late"         // logged later than the rules expect
	MarkVeryLate     = "very_late"    // logged much later than expected
	MarkAhead        = "future_dated" // the event time is after the log time
	MarkCorrected    = "corrected"    // a decision corrected the value; the mark holds both values
	MarkExcluded     = "excluded"     // a decision excluded the reading
	MarkReattributed = "reattributed" // the record moves a reading here from another vehicle
	MarkAdmitted     = "admitted"     // the record is a decision that adds a reading from outside the log
	MarkConfirmed    = "confirmed"    // an arbitrator ruled that the reading is the actual mileage
	MarkDisputed     = "disputed"     // the record is the subject of an open dispute
	MarkContradicts  = "contradicts"  // the judgement finds that the reading contradicts the others
	MarkOneSide      = "one_side"     // the judgement puts the reading in one of two conflicting groups
)

// Mark is an annotation on a record.
type Mark struct {
	Code    string
	Seconds int64  // difference between event time and log time, for late and future-dated records
	Case    string // id of the case, hex
	By      string // hex leaf hash of the deciding record
	Index   uint64 // log index of the deciding record
	Author  string // author of the deciding record; "" if that record is withheld
	Unclear bool   // set on MarkDisputed if withheld records may have ended the dispute
	Reason  string // reason for MarkExcluded: not_actual, duplicate, wrong_vehicle or withdrawn

	Entered   *judge.Value // original value of a corrected reading
	Effective *judge.Value // effective value of a corrected, reattributed or admitted reading
}

// timeMarks compares a record's event time with its log time (ms). For an event with only a date, lateness is
// measured from the end of that day.
func timeMarks(r *record.Record, at int64, p *judge.Params) []Mark {
	happened := r.EventTime
	if r.Precision == "date" {
		happened = happened.AddDate(0, 0, 1)
	}
	late := int64(time.UnixMilli(at).Sub(happened) / time.Second)
	ahead := int64(r.EventTime.Sub(time.UnixMilli(at)) / time.Second)
	switch {
	case late > p.VeryLate:
		return []Mark{{Code: MarkVeryLate, Seconds: late}}
	case late > p.Late:
		return []Mark{{Code: MarkLate, Seconds: late}}
	case ahead > p.Future:
		return []Mark{{Code: MarkAhead, Seconds: ahead}}
	}
	return nil
}

// markEffects marks the readings that decisions affect, as well as any record that adds a reading. The records map
// holds the visible records, keyed by leaf hash.
func (m *Meaning) markEffects(records map[string]*record.Record) {
	readings := map[string]*judge.Reading{}
	for i := range m.Judgement.Readings {
		readings[m.Judgement.Readings[i].Hash] = &m.Judgement.Readings[i]
	}
	for i := range m.Effects {
		e := &m.Effects[i]
		mark := Mark{Case: e.Case, By: e.By, Index: e.Index, Reason: e.Reason}
		if by := records[e.By]; by != nil {
			mark.Author = by.Author
		}
		switch r := readings[e.Target]; e.Kind {
		case cases.Replaced:
			if r != nil && r.Corrected && r.By == e.By {
				mark.Code, mark.Entered, mark.Effective = MarkCorrected, &r.Entered, &r.Effective
				m.mark(e.Target, mark)
			}
		case cases.Excluded:
			mark.Code = MarkExcluded
			m.mark(e.Target, mark)
		case cases.Confirmed:
			mark.Code = MarkConfirmed
			m.mark(e.Target, mark)
		case cases.Reattributed:
			if r != nil && e.Note != "" {
				mark.Code, mark.Entered, mark.Effective = MarkReattributed, &r.Entered, &r.Effective
				m.mark(e.By, mark)
			} else if r != nil {
				mark.Code, mark.Reason = MarkExcluded, "wrong_vehicle"
				m.mark(e.Target, mark)
			}
		case cases.Admitted:
			if r := readings[e.By]; r != nil {
				mark.Code, mark.Effective = MarkAdmitted, &r.Effective
				m.mark(e.By, mark)
			}
		}
	}
}

// markChanges marks the entries that were corrected or decided, and those other than readings that are in dispute.
func (m *Meaning) markChanges(k *Known) {
	for _, e := range slices.Concat(k.Entries, k.Workshop) {
		for _, r := range m.Effective.Remarks(e.Hash) {
			m.mark(e.Hash, Mark{Code: r.Code, By: r.By, Case: r.Case, Index: r.Index, Author: r.Author})
		}
	}
	marked := slices.Clone(k.Disputed)
	for _, s := range k.Cases {
		if s.Kind != "dispute" || !s.Open || s.State == "decided" {
			continue
		}
		for _, target := range s.Targets {
			// A dispute about a correction case is marked on the reading that the case concerns.
			e := m.Effective.Entry(target)
			if e != nil && (e.Original.Def == nil || e.Original.Def.Case != "correction") && !slices.Contains(marked, target) {
				marked = append(marked, target)
				m.mark(target, Mark{Code: MarkDisputed, Unclear: s.Unclear})
			}
		}
	}
}
