package judge

import (
	"slices"
	"sort"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
)

// Flag is an observation that does not affect the judgement's result.
type Flag struct {
	Code    string
	Record  string // leaf hash of the flagged record; "" if the flag concerns the whole vehicle
	By      string // leaf hash of the decision, for confirmed_by_decision and corrected_after_report
	Days    int64  // length of the period, set for the codes "gap", "jump" and "static"
	Seconds int64  // delay, set for the codes "late", "very_late" and "future_dated"
	Amount  int64  // distance in mm, set for the codes "jump" and "static"
	Count   int64  // number of readings, set for the code "thinned"
}

// flag adds the flags that concern single readings, pairs of consecutive readings, and the whole vehicle.
func (q *inquiry) flag() {
	add := func(f Flag) { q.out.Flags = append(q.out.Flags, f) }
	for _, r := range q.all {
		q.flagReading(r, add)
	}
	q.flagDuplicates(add)
	for _, part := range q.parts {
		var last *point
		for _, r := range part {
			if !r.Kept {
				continue
			}
			if last != nil {
				q.flagStep(last, r, add)
			}
			last = r
		}
	}
	for _, e := range q.ignored {
		add(Flag{Code: "rollover_implausible", Record: e.entry.Hash})
	}
	if q.created != nil && q.created.Record.Body.Get("imported").Int == 1 {
		add(Flag{Code: "imported", Record: q.created.Hash})
	}
	if q.vin().CheckDigit() == record.CheckBad {
		add(Flag{Code: "check_digit_bad"})
	}
	q.flagReports(add)
	if q.coarse > 0 {
		add(Flag{Code: "thinned", Count: int64(q.coarse)})
	}
	at := map[string]int{"": -1}
	for i := range q.h.Entries {
		if _, ok := at[q.h.Entries[i].Hash]; !ok {
			at[q.h.Entries[i].Hash] = i
		}
	}
	place := func(hash string) int {
		if i, ok := at[hash]; ok {
			return i
		}
		return len(q.h.Entries)
	}
	sort.SliceStable(q.out.Flags, func(i, j int) bool {
		a, b := q.out.Flags[i], q.out.Flags[j]
		if pa, pb := place(a.Record), place(b.Record); pa != pb {
			return pa < pb
		}
		if a.Record != b.Record {
			return a.Record < b.Record
		}
		return a.Code < b.Code
	})
}

func (q *inquiry) flagReading(r *point, add func(Flag)) {
	if r.entry != nil {
		q.flagDelay(r, add)
	}
	if r.Rounding != "" && r.Rounding != "exact" {
		add(Flag{Code: "rounded", Record: r.Hash})
	}
	if r.Source == "estimate" {
		add(Flag{Code: "estimate", Record: r.Hash})
	}
	if r.confirmed("sentinel") {
		add(Flag{Code: "sentinel_confirmed", Record: r.Hash})
	}
	if r.confirmed(WarnRate) || r.confirmed(WarnRateImpossible) {
		add(Flag{Code: "rate_warned", Record: r.Hash})
	}
	if r.Confirmed {
		add(Flag{Code: "confirmed_by_decision", Record: r.Hash, By: r.By})
	}
}

// flagDelay compares event time and log time. For an event without a time of day, the delay starts at the end of the
// day.
func (q *inquiry) flagDelay(r *point, add func(Flag)) {
	if !validTime(r.rec.EventTime) {
		return
	}
	event := r.rec.EventTime.Unix()
	delay := r.entry.Time/1000 - event
	if delay < -q.p.Future {
		add(Flag{Code: "future_dated", Record: r.Hash, Seconds: -delay})
	}
	if r.rec.Precision == "date" {
		delay -= daySeconds
	}
	switch {
	case delay > q.p.VeryLate:
		add(Flag{Code: "very_late", Record: r.Hash, Seconds: delay})
	case delay > q.p.Late:
		add(Flag{Code: "late", Record: r.Hash, Seconds: delay})
	}
}

func (r *point) confirmed(code string) bool {
	return r.rec != nil && slices.Contains(r.rec.Body.Get("confirmed").Strings(), code)
}

// flagDuplicates flags each reading that has the same author, day, value and purpose as an earlier reading.
func (q *inquiry) flagDuplicates(add func(Flag)) {
	type key struct {
		author, purpose, unit string
		day, value            int64
	}
	seen := map[key]bool{}
	for _, r := range q.all {
		if r.entry == nil || r.Status != Judged && r.Status != Thinned {
			continue
		}
		k := key{r.Author, r.purpose(), r.Effective.Unit, r.Day, r.Effective.Value}
		if seen[k] {
			add(Flag{Code: "duplicate", Record: r.Hash})
		}
		seen[k] = true
	}
}

// flagStep checks two consecutive kept readings. The annual rate is averaged over a period of at least jump_days, so
// that a single long journey is not flagged as a jump.
func (q *inquiry) flagStep(a, b *point, add func(Flag)) {
	p, d, t, days := &q.p, b.X-a.X, between(a, b), b.Day-a.Day
	period := max(t, p.JumpDays*daySeconds)
	jump := d >= p.JumpDistance*mileMM || d > 0 && more(d, yearSeconds, p.JumpYear*mileMM, period)
	if jump && (!q.out.LongHaul || more(d, daySeconds, p.Rate/longHaulFactor*kmMM, period)) {
		add(Flag{Code: "jump", Record: b.Hash, Days: days, Amount: d})
	}
	if days >= p.StaticDays && d <= p.StaticDistance*mileMM {
		add(Flag{Code: "static", Record: b.Hash, Days: days, Amount: max(d, 0)})
	}
	if days > p.GapDays {
		add(Flag{Code: "gap", Record: b.Hash, Days: days})
	}
	if a.Effective.Unit != b.Effective.Unit {
		add(Flag{Code: "unit_changed", Record: b.Hash})
	}
}

// flagReports flags decisions made after a mileage report was issued.
func (q *inquiry) flagReports(add func(Flag)) {
	first := slices.IndexFunc(q.h.Access, func(e Entry) bool { return e.Record != nil && e.Record.Type == rectype.ReportIssued })
	if first < 0 {
		return
	}
	for _, e := range q.h.Effects {
		changes := e.Kind == cases.Replaced || e.Kind == cases.Excluded
		if changes && e.Index > q.h.Access[first].Index && q.byHash[e.Target] != nil {
			add(Flag{Code: "corrected_after_report", Record: e.Target, By: e.By})
		}
	}
}

// vin returns the vehicle identification number, or "" if the vehicle has none.
func (q *inquiry) vin() record.VIN {
	for _, e := range q.h.Entries {
		if e.Record == nil {
			continue
		}
		s, ok := strings.CutPrefix(e.Record.Subject("vehicle"), "vehicle/")
		if !ok {
			continue
		}
		if v, err := record.ParseVIN(s); err == nil {
			return v
		}
		return ""
	}
	return ""
}
