package mileage

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Point is a reading together with the facts that determine how far it can be trusted.
type Point struct {
	*judge.Reading
	Standing verify.Standing
	Distance int64  // total distance, adjusted for the anomalies before it
	Unit     string // unit that the odometer probably displayed

	record *record.Record // nil if a case decision moved the reading here from another history
	logDay int64
}

// Displayed returns the distance that the odometer itself showed.
func (p *Point) Displayed() int64 { return p.Effective.Value * judge.Length(p.Unit) }

func (p *Point) purpose() string {
	if p.record == nil {
		return ""
	}
	return p.record.Body.Get("purpose").Str
}

func (p *Point) inspection() bool {
	return p.purpose() == "inspection" || p.Standing == verify.StandingInspector
}

func (p *Point) discredited() bool {
	return p.Standing == verify.StandingFraud || p.Standing == verify.StandingCompromised
}

func (p *Point) prompt() bool { return p.record != nil && p.logDay-p.Day <= promptDays }

// controlUnitNear reports whether the record has a control-unit value that agrees with a distance.
func (p *Point) controlUnitNear(distance int64) bool {
	if p.record == nil || !p.record.Body.Has("ecu_km") {
		return false
	}
	ecu := p.record.Body.Get("ecu_km").Int * km
	return !exceeds(ecu, distance) && !exceeds(distance, ecu)
}

// corroborated reports whether a photo, a control unit or an arbitrator supports the value as it was entered. Such a
// value is never called a typing error.
func corroborated(p Point) bool {
	switch {
	case p.Confirmed, p.Source == "photo", p.Source == "obd", p.Source == "telematics":
		return true
	case p.record == nil:
		return false
	}
	isPhoto := func(a record.Attachment) bool { return a.Kind == "photo" }
	return p.controlUnitNear(Length(p.Entered)) || slices.ContainsFunc(p.record.Attachments(), isPhoto)
}

// exceeds reports whether a value from another source is higher than an odometer value by more than normal drift.
func exceeds(other, odometer int64) bool {
	return other-odometer > max(smallDifference, percent(odometer, otherSourcePercent))
}

// Length converts a value to millimetres.
func Length(v judge.Value) int64 { return v.Value * judge.Length(v.Unit) }

// Step is the movement of the odometer between two readings.
type Step struct{ From, To Point }

// Days returns the time between the readings.
func (s Step) Days() int64 { return s.To.Day - s.From.Day }

// Distance returns the distance between the readings, which is negative for a decrease.
func (s Step) Distance() int64 { return s.To.Distance - s.From.Distance }

func (s Step) pace() int64 { return s.Distance() / max(1, s.Days()) }

// series is a list of readings in event order.
type series []Point

func (s series) last() Point { return s[len(s)-1] }

func (s series) days() int64 {
	if len(s) == 0 {
		return 0
	}
	return s.last().Day - s[0].Day
}

func (s series) without(drop func(Point) bool) series {
	return slices.DeleteFunc(slices.Clone(s), drop)
}

func (s series) authors() int {
	seen := map[string]bool{}
	for _, p := range s {
		seen[p.Author] = true
	}
	return len(seen)
}

// usualPace estimates how far the vehicle normally travels in a day, from the readings before and after a suspect
// step. It takes the time-weighted median, so that other errors have little effect. It prefers the readings before
// the step, because fraud would also affect those after it. With too few readings, it returns defaultPace and false.
func usualPace(before, after series) (pace int64, known bool) {
	const window, minDays = 36, 60
	before, after = before[max(0, len(before)-window):], after[:min(len(after), window)]
	if before.days() >= minObservedDays {
		after = nil
	}
	type sample struct{ pace, days int64 }
	var samples []sample
	var total int64
	for _, side := range []series{before, after} {
		for i := 1; i < len(side); i++ {
			if s := (Step{side[i-1], side[i]}); s.Distance() > 0 && s.pace() < impossiblePace {
				samples = append(samples, sample{s.pace(), s.Days()})
				total += s.Days()
			}
		}
	}
	if total < minDays {
		return defaultPace, false
	}
	slices.SortFunc(samples, func(a, b sample) int { return cmp.Compare(a.pace, b.pace) })
	i := 0
	for days := samples[0].days; 2*days < total; days += samples[i].days {
		i++
	}
	return samples[i].pace, true
}

func percent(n, p int64) int64 { return n * p / 100 }

func abs(n int64) int64 { return max(n, -n) }
