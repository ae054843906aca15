package mileage

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/judge"
)

// outlier is the hypothesis that a decrease was caused by one wrong reading, either just before or just after the
// decrease. The wrong value may appear more than once, because it may have been copied when the vehicle was
// retested.
type outlier struct {
	before, wrong, after series
	pace                 int64 // usual pace without the wrong readings
	paceKnown            bool
	onDashboard          bool // the reading after the wrong ones is the buyer's dashboard
}

// entryError reports whether the history would look normal without the suspect readings just before or just after
// the decrease. If so, it removes those readings.
func (w *walk) entryError(x *Anomaly) bool {
	start, end := len(w.past)-1, 1
	for start > 0 && len(w.past)-start <= retestReadings && w.past[start-1].Distance > x.To.Distance+tolerance {
		start--
	}
	for end < len(w.rest) && end <= retestReadings && w.rest[end].Distance < x.From.Distance-tolerance {
		end++
	}
	candidates := []outlier{
		{before: w.past, wrong: w.rest[:end], after: w.rest[end:]},
		{before: w.past[:start], wrong: w.past[start:], after: w.rest},
	}
	if next, ok := w.dashboardAfter(x.From); ok && end == len(w.rest) {
		candidates = append(candidates, outlier{before: w.past, wrong: w.rest, after: series{next}, onDashboard: true})
	}
	var hypotheses []outlier
	for _, o := range candidates {
		if o.singleEntry() {
			o.pace, o.paceKnown = usualPace(o.before, o.after)
			hypotheses = append(hypotheses, o)
		}
	}
	slices.SortStableFunc(hypotheses, func(a, b outlier) int { return cmp.Compare(b.deviation(), a.deviation()) })
	var fallback *outlier
	for _, o := range hypotheses {
		switch {
		case slices.ContainsFunc(o.wrong, corroborated):
			if o.enclosed() {
				return false // the most likely outlier is corroborated, so this is not an entry error
			}
		case o.plausible(o.intended()):
			w.remove(x, &o)
			return true
		case fallback == nil && o.farFromNeighbour():
			fallback = &o
		}
	}
	if fallback != nil {
		w.remove(x, fallback)
	}
	return fallback != nil
}

// remove explains an anomaly by an outlier, and takes the wrong readings out of the series.
func (w *walk) remove(x *Anomaly, o *outlier) {
	x.Suspect, x.Intended, x.OnDashboard = o.wrong[0], o.intended(), o.onDashboard
	for _, p := range o.wrong {
		w.suspect[p.Hash] = true
	}
	w.past, w.rest = o.before, o.after
	if o.onDashboard {
		w.rest = nil
	}
}

// dashboardAfter returns the buyer's dashboard as a reading, if it is a plausible continuation of an earlier reading.
func (w *walk) dashboardAfter(p Point) (Point, bool) {
	if w.dashboard == nil {
		return Point{}, false
	}
	s := stepTo(p, judge.Value{Value: w.dashboard.Value, Unit: cmp.Or(w.dashboard.Unit, p.Unit)}, w.dashboard.Day)
	pace, _ := usualPace(w.past, nil)
	return s.To, s.Distance() >= 0 && !isJump(s, pace) && s.pace() <= p.maxPace() && s.To.Day >= w.rest.last().Day
}

// enclosed reports whether there are readings on both sides of the wrong ones.
func (o *outlier) enclosed() bool { return len(o.before) > 0 && len(o.after) > 0 }

// singleEntry reports whether the wrong readings can all stem from one mistake. If a second author recorded a
// similar value, that normally confirms the value and rules out a mistake. It does not if the second value is an
// exact copy, and later readings show that it is too low.
func (o *outlier) singleEntry() bool {
	first := o.wrong[0]
	refuted := o.enclosed() && first.Distance < o.before.last().Distance
	separate := func(p Point) bool {
		copied := p.Author == first.Author || refuted && p.Distance == first.Distance
		return !copied || abs(p.Distance-first.Distance) > smallDifference
	}
	return len(o.wrong) <= retestReadings && o.wrong.days() <= retestDays && !slices.ContainsFunc(o.wrong, separate)
}

// expected uses the other readings to estimate the true distance at the wrong reading. It also returns the plausible
// range.
func (o *outlier) expected() (distance, low, high int64) {
	day := o.wrong[0].Day
	switch {
	case o.enclosed():
		s := Step{o.before.last(), o.after[0]}
		return s.From.Distance + s.pace()*(day-s.From.Day), s.From.Distance - tolerance, s.To.Distance + tolerance
	case len(o.before) > 0:
		from, driven := o.before.last().Distance, o.pace*(day-o.before.last().Day)
		return from + driven, from + max(0, percent(driven, onPacePercent)-smallDifference),
			from + percent(driven, offPacePercent) + smallDifference
	}
	to, driven := o.after[0].Distance, o.pace*(o.after[0].Day-day)
	return to - driven, to - percent(driven, offPacePercent) - smallDifference,
		to - max(0, percent(driven, onPacePercent)-smallDifference)
}

// deviation returns how far the wrong reading is from its expected value. The hypothesis with the largest deviation
// is tried first.
func (o *outlier) deviation() int64 {
	distance, _, _ := o.expected()
	return abs(o.wrong[0].Distance - distance)
}

// intended returns the value that the author most likely meant, or nil. The value must differ from the entered value
// by one typing error and be consistent with the other readings.
func (o *outlier) intended() *scalar.Typo {
	p := o.wrong[0]
	expected, low, high := o.expected()
	distance := func(c scalar.Typo) int64 { return p.Distance - p.Displayed() + c.Value*judge.Length(c.Unit) }
	fitting := slices.DeleteFunc(scalar.Typos(p.Effective.Value, p.Unit), func(c scalar.Typo) bool {
		return c.Guessed || distance(c) < low || distance(c) > high || !o.enclosed() && !distinctive(p, c)
	})
	if len(fitting) == 0 {
		return nil
	}
	best := slices.MinFunc(fitting, func(a, b scalar.Typo) int {
		return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(abs(distance(a)-expected), abs(distance(b)-expected)))
	})
	return &best
}

// distinctive reports whether a typing error is unlikely to be confused with a rollback. This is true of swapped
// digits and of values that are wrong by an order of magnitude. It is not true of a single changed digit, because a
// rollback by a round amount has the same effect.
func distinctive(p Point, c scalar.Typo) bool {
	return c.Kind == scalar.Transposed || c.Value >= magnitude*p.Effective.Value || p.Effective.Value >= magnitude*c.Value
}

// plausible reports whether an entry error explains the decrease better than a rollback. With a rollback, the pace
// is normal before and after the decrease, but too slow when measured across it. With an entry error, the pace looks
// normal only when the wrong reading is skipped.
func (o *outlier) plausible(intended *scalar.Typo) bool {
	p := o.wrong[0]
	if !o.enclosed() {
		return intended != nil && o.paceKnown && !o.lowAtSale()
	}
	previous, next := o.before.last(), o.after[0]
	continues := Step{previous, next}.pace() >= percent(o.pace, onPacePercent)
	if p.Distance < previous.Distance {
		return continues || Step{o.wrong.last(), next}.pace() >= percent(o.pace, recoveryPercent)
	}
	rise := Step{previous, p}.pace()
	// Without earlier readings, the usual pace is that of later use. A leased car is often driven much less after its
	// return, so a high reading at the end of a long first period is not out of character.
	firstUse := o.before.days() < minObservedDays && p.Day-previous.Day > firstUseDays && rise <= extremePace
	if firstUse && (intended == nil || !distinctive(p, *intended)) {
		return false
	}
	mistyped := intended != nil && continues && rise >= percent(o.pace, offPacePercent)
	return mistyped || rise >= percent(o.pace, jumpPercent) || rise > p.maxPace()
}

// lowAtSale reports whether the outlier is the last reading and was taken for a sale. The seller gains from such an
// error, so it is never excused.
func (o *outlier) lowAtSale() bool { return len(o.after) == 0 && o.wrong[0].atSale }

// farFromNeighbour reports whether the first or last reading is off by an order of magnitude. Such a value is more
// likely to come from the trip meter or from another vehicle than from a rollback.
func (o *outlier) farFromNeighbour() bool {
	wrong := o.wrong[0].Displayed()
	switch {
	case o.enclosed(), o.lowAtSale():
		return false
	case len(o.before) == 0:
		return wrong >= magnitude*o.after[0].Displayed()
	}
	previous := o.before.last()
	return previous.Displayed() >= magnitude*wrong
}
