package mileage

import (
	"slices"
	"strings"
	"time"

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
	// entries are the vehicle's visible records in log order, except those that a third party's decision excluded. A
	// record that its own author withdrew remains, because it may hold evidence other than its value.
	entries   []entry
	byHash    map[string]entry       // every visible record, including excluded ones
	trades    map[string][]int64     // by member, the days on which it bought or sold the vehicle
	decided   map[string]bool        // leaf hashes of the records that a third party's decision confirmed or corrected
	late      []LateRecord           // in log order
	backdated map[string]*LateRecord // by leaf hash
}

func newHistory(m *verify.Meaning, results []verify.Result) *history {
	h := &history{meaning: m, byHash: map[string]entry{}, trades: map[string][]int64{}, decided: map[string]bool{}}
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
		if !excluded[e.hash] {
			h.entries = append(h.entries, e)
		}
		if isTrade(r.Record) {
			h.trades[r.Record.Author] = append(h.trades[r.Record.Author], Day(r.Record.EventTime))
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

// confirmEvents adds each odometer event that an arbitrator found to be actual to the decided records, together with
// its two readings.
func (h *history) confirmEvents() {
	for _, s := range h.meaning.Cases {
		findings := map[string]string{}
		for _, d := range s.Decisions { // an appeal overrides the first decision
			for target, finding := range d.Finding {
				findings[target] = finding
			}
		}
		for _, target := range s.Targets {
			if e, ok := h.byHash[target]; ok && findings[target] == "actual" && isEvent(e.Record) {
				body := e.Record.Body
				h.decided[target], h.decided[body.Get("before_ref").Str], h.decided[body.Get("after_ref").Str] = true, true, true
			}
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
