package mileage

import (
	"slices"
	"sort"
	"time"

	"github.com/milepost-log/milepost/internal/mileage/typo"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Conflict describes a control unit or document that shows a higher mileage than the odometer readings allow.
type Conflict struct {
	Value   judge.Value
	Day     int64
	Reading Point // the nearest reading
}

// ControlUnit returns the highest control-unit value that conflicts with the readings. A value below the odometer's
// is not a conflict, because the control unit may have been replaced.
func (a *Analysis) ControlUnit() (worst *Conflict) {
	for _, e := range a.records {
		p, ok := a.points[verify.Hex(e.Hash)]
		if ok && e.Record.Body.Has("ecu_km") && !p.Confirmed {
			worst = a.worse(worst, judge.Value{Value: e.Record.Body.Get("ecu_km").Int, Unit: "KMT"}, p.Day)
		}
	}
	return worst
}

// Document compares the readings with external documents, such as extracts from foreign registers. It returns the
// highest conflicting mileage.
func (a *Analysis) Document() (worst *Conflict) {
	for _, e := range a.records {
		if e.Record.Type != "evidence.external/1" {
			continue
		}
		reading := e.Record.Body.Get("reading")
		if issued, err := time.Parse(time.DateOnly, e.Record.Body.Get("issued").Str); err == nil {
			worst = a.worse(worst, judge.Value{Value: reading.Get("value").Int, Unit: reading.Get("unit").Str}, Day(issued))
		}
	}
	return worst
}

// worse checks whether the mileage v, observed on the given day, conflicts with the readings. It returns the new
// conflict if v is also higher than the value in the worst conflict so far. Otherwise it returns its first argument.
func (a *Analysis) worse(worst *Conflict, v judge.Value, day int64) *Conflict {
	if len(a.accepted) == 0 || worst != nil && Length(worst.Value) >= Length(v) {
		return worst
	}
	i := min(a.accepted.firstOn(day), len(a.accepted)-1)
	p := a.accepted[i]
	limit := p.Distance
	if p.Day < day {
		// There is no later reading to compare with, so allow for heavy use since the last reading.
		pace, _ := usualPace(a.current, nil)
		limit += percent(pace, jumpPercent) * (day - p.Day)
	}
	if exceeds(Length(v), limit) {
		return &Conflict{v, day, p}
	}
	return worst
}

// firstOn returns the position of the first reading on or after a day.
func (s series) firstOn(day int64) int {
	return sort.Search(len(s), func(i int) bool { return s[i].Day >= day })
}

// SelfCorrected reports whether an author changed its own reading without anybody else's decision. In that case the
// request that opened the case is also the record that decided it.
func SelfCorrected(e cases.Effect) bool { return e.By == e.Case }

// SelfCorrection returns a reading that its own author lowered or withdrew, unless the original was evidently an error.
func (a *Analysis) SelfCorrection() *Point {
	for _, e := range a.meaning.Effects {
		p, ok := a.points[e.Target]
		if !ok || !SelfCorrected(e) || p.By != e.By {
			continue
		}
		if p.Status == judge.Excluded {
			entered := judge.Value{Value: judge.In("KMT", p.X), Unit: "KMT"}
			if a.worse(nil, entered, p.Day) != nil {
				return &p
			}
		} else if Length(p.Entered)-Length(p.Effective) > smallDifference && !a.evidentTypo(p) {
			return &p
		}
	}
	return nil
}

// evidentTypo reports whether a corrected reading was clearly mistyped. The two values must differ by one typing
// error. The original must also be uncorroborated, and further from the expected mileage than the corrected value
// is. An original value that the vehicle cannot have reached also counts as mistyped, unless a control unit agrees
// with it.
func (a *Analysis) evidentTypo(p Point) bool {
	candidates := typo.Candidates(p.Entered.Value, p.Entered.Unit)
	i := slices.IndexFunc(candidates, func(c typo.Candidate) bool {
		return c.Value == p.Effective.Value && c.Unit == p.Effective.Unit
	})
	if i < 0 {
		return false
	}
	original := p
	original.Reading = &judge.Reading{Effective: p.Entered, Day: p.Day}
	original.Distance += Length(p.Entered) - Length(p.Effective)
	before := a.accepted[:a.accepted.firstOn(p.Day)]
	if len(before) == 0 {
		return !corroborated(p) && distinctive(original, candidates[i])
	}
	if (Step{before.last(), original}).pace() > impossiblePace && !p.controlUnitNear(Length(p.Entered)) {
		return true // the vehicle cannot have reached the original value
	}
	pace, _ := usualPace(before, nil)
	expected := before.last().Distance + pace*(p.Day-before.last().Day)
	return !corroborated(p) && abs(p.Distance-expected) < abs(original.Distance-expected)
}

// BackdatedEvent returns an odometer replacement or rollover that may have been invented to hide a rollback. An
// event is suspect if it was logged late and one of two conditions holds: a reading had already revealed the
// decrease, or the supposedly new odometer starts far from zero.
func (a *Analysis) BackdatedEvent() *verify.Result {
	for i, e := range a.records {
		r, day := e.Record, Day(e.Record.EventTime)
		if r.Type != "odometer.replaced/1" && r.Type != "odometer.rollover/1" || logDay(e)-day <= promptDays {
			continue
		}
		before, known := a.points[r.Body.Get("before_ref").Str]
		revealed := func(earlier *verify.Result) bool {
			p, ok := a.points[verify.Hex(earlier.Hash)]
			afterwards := ok && p.Status == judge.Judged && (p.Day > day || p.Day == day && p.Author != r.Author)
			return afterwards && before.Displayed()-p.Displayed() > smallDifference
		}
		after, hasAfter := a.points[r.Body.Get("after_ref").Str]
		setLower := known && hasAfter && r.Type == "odometer.replaced/1" &&
			after.Displayed() > newVehicle && before.Displayed()-after.Displayed() > smallDifference
		if setLower || known && slices.ContainsFunc(a.records[:i], revealed) {
			return e
		}
	}
	return nil
}
