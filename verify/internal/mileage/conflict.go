package mileage

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Conflict describes a control unit or document that shows a higher mileage than the odometer readings allow.
type Conflict struct {
	Value   judge.Value
	Day     int64
	Reading Point // the nearest reading
	// Unchecked is true for a document whose original the member that submitted it has not seen.
	Unchecked bool
}

// ControlUnit returns the highest control-unit value that conflicts with the readings. A value below the odometer's
// is not a conflict, because the control unit may have been replaced.
func (v *View) ControlUnit() (worst *Conflict) {
	for _, e := range v.entries {
		p, ok := v.points[e.hash]
		if ok && e.Record.Body.Has("ecu_km") && !p.Confirmed {
			worst = v.worse(worst, judge.Value{Value: e.Record.Body.Get("ecu_km").Int, Unit: "KMT"}, p.Day)
		}
	}
	return worst
}

// Document compares the readings with external documents, such as extracts from foreign registers. It returns the
// highest conflicting mileage, and prefers documents whose original a member has seen.
func (v *View) Document() *Conflict {
	var checked, unchecked *Conflict
	for _, e := range v.entries {
		body := e.Record.Body
		if e.Record.Type != rectype.EvidenceExternal {
			continue
		}
		issued, err := time.Parse(time.DateOnly, body.Get("issued").Str)
		if err != nil {
			continue
		}
		quoted := recbody.ReadingIn(e.Record.Type, body)
		value := judge.Value{Value: quoted.Value, Unit: quoted.Unit}
		if body.Get("trust").Str == "document_seen" {
			checked = v.worse(checked, value, Day(issued))
		} else {
			unchecked = v.worse(unchecked, value, Day(issued))
		}
	}
	if unchecked != nil {
		unchecked.Unchecked = true
	}
	return cmp.Or(checked, unchecked)
}

// worse checks whether a mileage, observed on the given day, conflicts with the readings. It returns the new
// conflict if the value is also higher than the value in the worst conflict so far. Otherwise it returns its first argument.
func (v *View) worse(worst *Conflict, value judge.Value, day int64) *Conflict {
	if len(v.accepted) == 0 || worst != nil && Length(worst.Value) >= Length(value) {
		return worst
	}
	i := min(v.accepted.firstOn(day), len(v.accepted)-1)
	p := v.accepted[i]
	limit := p.Distance
	if p.Day < day {
		// There is no later reading to compare with, so allow for heavy use since the last reading.
		pace, _ := usualPace(v.current, nil)
		limit += percent(pace, jumpPercent) * (day - p.Day)
	}
	if exceeds(Length(value), limit) {
		return &Conflict{Value: value, Day: day, Reading: p}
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
func (v *View) SelfCorrection() *Point {
	for _, e := range v.history.meaning.Effects {
		p, ok := v.points[e.Target]
		if !ok || !SelfCorrected(e) || p.By != e.By {
			continue
		}
		if p.Status == judge.Excluded {
			entered := judge.Value{Value: judge.In("KMT", p.X), Unit: "KMT"}
			if v.worse(nil, entered, p.Day) != nil {
				return &p
			}
		} else if Length(p.Entered)-Length(p.Effective) > smallDifference && !v.evidentTypo(p) {
			return &p
		}
	}
	return nil
}

// evidentTypo reports whether a corrected reading was clearly mistyped. The two values must differ by one typing
// error. The original must also be uncorroborated, and further from the expected mileage than the corrected value
// is. An original value that the vehicle cannot have reached also counts as mistyped, unless a control unit agrees
// with it.
func (v *View) evidentTypo(p Point) bool {
	candidates := scalar.Typos(p.Entered.Value, p.Entered.Unit)
	i := slices.IndexFunc(candidates, func(c scalar.Typo) bool {
		return c.Value == p.Effective.Value && c.Unit == p.Effective.Unit
	})
	if i < 0 {
		return false
	}
	original := p
	original.Reading = &judge.Reading{Effective: p.Entered, Day: p.Day}
	original.Distance += Length(p.Entered) - Length(p.Effective)
	before := v.accepted[:v.accepted.firstOn(p.Day)]
	if len(before) == 0 {
		return !corroborated(p) && distinctive(original, candidates[i])
	}
	if (Step{before.last(), original}).pace() > p.maxPace() && !p.controlUnitNear(Length(p.Entered)) {
		return true // the vehicle cannot have reached the original value
	}
	pace, _ := usualPace(before, nil)
	expected := before.last().Distance + pace*(p.Day-before.last().Day)
	return !corroborated(p) && abs(p.Distance-expected) < abs(original.Distance-expected)
}
