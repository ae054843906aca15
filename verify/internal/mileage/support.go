package mileage

import (
	"slices"

	"github.com/milepost-log/milepost/verify/judge"
)

// Coverage summarises the readings that can support a verdict.
type Coverage struct {
	Sources, Readings int
	Late              int // number of readings that are not counted yet, because they were logged late
	Days, LongestGap  int64
	LastDay           int64
}

// Coverage summarises the readings, excluding probable entry errors, postdated readings, readings by discredited
// authors, and the late readings that a verdict did not count.
func (a *Analysis) Coverage(uncounted func(hash string) bool) Coverage {
	counted := a.credible.without(func(p Point) bool { return uncounted(p.Hash) })
	c := Coverage{Sources: counted.authors(), Readings: len(counted), Days: counted.days()}
	for _, r := range a.Judgement.Readings {
		if uncounted(r.Hash) {
			c.Late++
		}
	}
	for i, p := range counted {
		if i > 0 {
			c.LongestGap = max(c.LongestGap, p.Day-c.LastDay)
		}
		c.LastDay = p.Day
	}
	if len(counted) == 0 && len(a.judged) > 0 {
		c.LastDay = a.judged[0].Day // nothing has been confirmed since the history began
	}
	return c
}

// Discredited returns the latest reading that was signed by a fraudulent author or with a compromised key. It
// returns nil if at least two other members have credible readings, and one of those readings is more recent.
func (v *View) Discredited() *Point {
	for _, p := range slices.Backward(v.accepted) {
		if p.discredited() && (v.credible.authors() < 2 || v.credible.last().Day <= p.Day) {
			return &p
		}
	}
	return nil
}

// SingleSource detects a history that its only author could have fabricated after the fact, and returns one of that
// author's late readings. Promptly logged readings are trusted, because they cannot have been invented later.
func (v *View) SingleSource() *Point {
	if v.credible.authors() != 1 {
		return nil
	}
	late := func(p Point) bool { return !p.prompt() && !p.exempt }
	i, rest := slices.IndexFunc(v.credible, late), v.credible.without(late)
	// A prompt reading from long ago limits the values that the author could plausibly invent.
	if i >= 0 && (len(rest) == 0 || v.credible.last().Day-rest[0].Day < minObservedDays) {
		return &v.credible[i]
	}
	return nil
}

// ShortHistory returns the first reading if the history begins too late in the vehicle's life.
func (v *View) ShortHistory() *Point {
	if len(v.accepted) == 0 {
		return nil
	}
	first, observed := v.accepted[0], v.credible.days()
	start := first.Day
	if !v.built.IsZero() {
		start = Day(v.built)
	}
	start = min(start, v.history.earliest)
	for _, e := range v.entries {
		start = min(start, Day(e.Record.EventTime))
	}
	unseen := first.Day - start
	if len(v.credible) < 2 || observed < minObservedDays && first.Distance > newVehicle ||
		unseen > firstInspection && observed < percent(unseen+observed, minObservedPercent) {
		return &first
	}
	return nil
}

// Stale returns the last reading if it is too old to be a useful check on the current mileage.
func (v *View) Stale(today int64) *Point {
	if n := len(v.credible); n > 0 && today-v.credible[n-1].Day > staleDays {
		return &v.credible[n-1]
	}
	return nil
}

// Unreadable returns the latest failed attempt to read the odometer, unless it has been read since.
func (v *View) Unreadable() *judge.Reading {
	for _, r := range slices.Backward(v.Judgement.Readings) {
		failed := r.Status == judge.Unreadable || r.Status == judge.NoOdometer
		if failed && (len(v.credible) == 0 || r.Day > v.credible.last().Day) {
			return &r
		}
	}
	return nil
}
