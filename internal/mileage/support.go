package mileage

import (
	"slices"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Coverage summarises the readings that can support a verdict.
type Coverage struct {
	Sources, Readings int
	Days, LongestGap  int64
	LastDay           int64
}

// Coverage summarises the readings, excluding probable entry errors, postdated readings and readings by discredited
// authors.
func (a *Analysis) Coverage() Coverage {
	c := Coverage{Sources: a.credible.authors(), Readings: len(a.credible), Days: a.credible.days()}
	for i, p := range a.credible {
		if i > 0 {
			c.LongestGap = max(c.LongestGap, p.Day-c.LastDay)
		}
		c.LastDay = p.Day
	}
	return c
}

// Discredited returns the latest reading that was signed by a fraudulent author or with a compromised key. It
// returns nil if at least two other members have credible readings, and one of those readings is more recent.
func (a *Analysis) Discredited() *Point {
	for _, p := range slices.Backward(a.accepted) {
		if p.discredited() && (a.credible.authors() < 2 || a.credible.last().Day <= p.Day) {
			return &p
		}
	}
	return nil
}

// SingleSource detects a history that a single member could have fabricated after the fact, and returns one of that
// member's readings. An inspection body is trusted unless it also bought or sold the vehicle. Promptly logged
// readings are trusted because they cannot have been invented later.
func (a *Analysis) SingleSource() *Point {
	if len(a.credible) == 0 {
		return nil
	}
	sellers := a.sellers()
	for _, author := range append(sellers, a.soleAuthor()) {
		interested := slices.Contains(sellers, author)
		unattested := func(p Point) bool {
			return p.Author == author && !p.prompt() && (interested || p.Standing != verify.StandingInspector)
		}
		i, rest := slices.IndexFunc(a.credible, unattested), a.credible.without(unattested)
		// An earlier reading by another member limits the values that this author could plausibly invent.
		if i >= 0 && (len(rest) == 0 || a.credible.last().Day-rest[0].Day < minObservedDays) {
			return &a.credible[i]
		}
	}
	return nil
}

func (a *Analysis) soleAuthor() string {
	if a.credible.authors() == 1 {
		return a.credible[0].Author
	}
	return ""
}

// sellers returns the members that bought or sold the vehicle in the last year of its history.
func (a *Analysis) sellers() (members []string) {
	for _, e := range a.records {
		r := e.Record
		purpose := r.Body.Get("purpose").Str
		trade := purpose == "sale" || purpose == "purchase" || r.Type == "vehicle.sold/1" || r.Type == "odometer.disclosure/1"
		if trade && a.credible.last().Day-Day(r.EventTime) <= year && !slices.Contains(members, r.Author) {
			members = append(members, r.Author)
		}
	}
	return members
}

// ShortHistory returns the first reading if the history begins too late in the vehicle's life.
func (a *Analysis) ShortHistory() *Point {
	if len(a.accepted) == 0 {
		return nil
	}
	first, observed := a.accepted[0], a.credible.days()
	start := first.Day
	if !a.built.IsZero() {
		start = Day(a.built)
	}
	for _, e := range a.records {
		start = min(start, Day(e.Record.EventTime))
	}
	unseen := first.Day - start
	if len(a.credible) < 2 || observed < minObservedDays && first.Distance > newVehicle ||
		unseen > firstInspection && observed < percent(unseen+observed, minObservedPercent) {
		return &first
	}
	return nil
}

// Stale returns the last reading if it is too old to be a useful check on the current mileage.
func (a *Analysis) Stale(today int64) *Point {
	if n := len(a.credible); n > 0 && today-a.credible[n-1].Day > staleDays {
		return &a.credible[n-1]
	}
	return nil
}

// Unreadable returns the latest failed attempt to read the odometer, unless it has been read since.
func (a *Analysis) Unreadable() *judge.Reading {
	for _, r := range slices.Backward(a.meaning.Judgement.Readings) {
		failed := r.Status == judge.Unreadable || r.Status == judge.NoOdometer
		if failed && (len(a.credible) == 0 || r.Day > a.credible.last().Day) {
			return &r
		}
	}
	return nil
}
