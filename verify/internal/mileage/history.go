package mileage

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// entry is a visible record of the vehicle.
type entry struct {
	*verify.Result
	hash   string // leaf hash in hex
	logDay int64
}

// history holds the facts that are the same in every view of a vehicle's records.
type history struct {
	meaning *verify.Meaning
	// entries are the vehicle's visible records in force, in log order. Readings are as they were entered, and one that
	// its own author withdrew remains, because it may hold evidence other than its value.
	entries   []entry
	byHash    map[string]entry       // every visible record, including excluded ones
	trades    map[string][]int64     // by member, the days on which it bought or sold the vehicle
	decided   map[string]bool        // leaf hashes of the records that a third party's decision confirmed or corrected
	earliest  int64                  // first date of any entry that its author has changed without an excuse; math.MaxInt64 if there is none
	late      []LateRecord           // in log order
	backdated map[string]*LateRecord // by leaf hash
}

func newHistory(m *verify.Meaning, results []verify.Result) *history {
	h := &history{meaning: m, byHash: map[string]entry{}, trades: map[string][]int64{}, decided: map[string]bool{}}
	h.earliest = math.MaxInt64
	excluded := map[string]bool{}
	for _, e := range m.Effects {
		removed := e.Kind == cases.Excluded || e.Kind == cases.Reattributed && e.Note == ""
		excluded[e.Target] = removed && !SelfCorrected(e)
		h.decided[e.Target] = !removed && !SelfCorrected(e)
	}
	for i := range results {
		r := &results[i]
		if r.Record == nil || !strings.HasPrefix(r.Subject, "vehicle/") {
			continue
		}
		e := entry{r, verify.Hex(r.Hash), Day(time.UnixMilli(r.Time).UTC())}
		h.byHash[e.hash] = e
		h.noteVersions(e)
		if current := h.inForce(e); current.Record != nil && !excluded[e.hash] {
			h.entries = append(h.entries, current)
		}
	}
	h.confirmEvents()
	h.late, h.backdated = h.lateRecords(), map[string]*LateRecord{}
	for i, r := range h.late {
		if r.Backdated {
			h.backdated[r.Hash] = &h.late[i]
		}
	}
	return h
}

// inForce returns an entry with its current record, which is nil if there is none. Readings with a value are unchanged.
func (h *history) inForce(e entry) entry {
	if rectype.IsReading(e.Record.Type) && e.Record.Body.Has("value") {
		return e
	}
	if version := h.meaning.Effective.Version(e.hash, e.Record); version != e.Record {
		current := *e.Result
		current.Record, e.Result = version, &current
	}
	return e
}

// noteVersions records what an entry shows however its author has corrected it: that the member traded the vehicle, and
// that the vehicle already existed.
func (h *history) noteVersions(e entry) {
	logged := h.meaning.Effective.Entry(e.hash)
	versions := logged.Versions()
	if logged == nil {
		versions = []*record.Record{e.Record}
	}
	for _, r := range versions {
		if isTrade(r) {
			h.trades[r.Author] = append(h.trades[r.Author], Day(r.EventTime))
		}
	}
	if logged != nil && logged.State != effective.Unchanged && !logged.Excused() {
		h.earliest = min(h.earliest, Day(e.Record.EventTime))
	}
}

// confirmEvents adds the two readings of each odometer event that a decision confirmed to the decided records.
func (h *history) confirmEvents() {
	for _, e := range h.entries {
		if h.decided[e.hash] && isEvent(e.Record) {
			h.decided[e.Record.Body.Get("before_ref").Str], h.decided[e.Record.Body.Get("after_ref").Str] = true, true
		}
	}
}

// withdrew reports whether an excluded reading was withdrawn by its own author.
func (h *history) withdrew(hash string) bool {
	return slices.ContainsFunc(h.meaning.Effects, func(e cases.Effect) bool {
		return e.Target == hash && e.Kind == cases.Excluded && SelfCorrected(e)
	})
}

// exempt reports whether a record counts however late it was logged. This requires a third party's decision, or an
// inspection body that has no interest in the vehicle's price.
func (h *history) exempt(hash, author string) bool {
	return h.decided[hash] || h.meaning.Standings[hash] == verify.StandingInspector && h.trades[author] == nil
}

func isTrade(r *record.Record) bool {
	switch r.Type {
	case rectype.VehicleSold, rectype.OdometerDisclosure:
		return true
	case rectype.OwnershipChanged:
		return r.Body.Get("kind").Str == "sale"
	}
	return slices.Contains([]string{"sale", "purchase"}, r.Body.Get("purpose").Str)
}

// isEvent reports whether a record says that the odometer restarted. An odometer record of an unsupported type may
// do so, unless it is a newer version of a reading.
func isEvent(r *record.Record) bool {
	if r.Def == nil {
		return strings.HasPrefix(r.Type, "odometer.") && !strings.HasPrefix(r.Type, "odometer.reading/")
	}
	return r.Type == rectype.OdometerReplaced || r.Type == rectype.OdometerRollover
}

// readings returns the readings of a judgement by leaf hash.
func readings(j *judge.Judgement) map[string]*judge.Reading {
	all := make(map[string]*judge.Reading, len(j.Readings))
	for i := range j.Readings {
		all[j.Readings[i].Hash] = &j.Readings[i]
	}
	return all
}

// Day returns the calendar date of t, in its own time zone, as days since 1970.
func Day(t time.Time) int64 {
	y, m, d := t.Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / daySeconds
}

// Date is the inverse of Day.
func Date(day int64) time.Time { return time.Unix(day*daySeconds, 0).UTC() }
