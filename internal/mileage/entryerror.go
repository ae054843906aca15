package mileage

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/mileage/typo"
	"github.com/milepost-log/milepost/verify/judge"
)

// outlier is the hypothesis that a decrease was caused by one wrong reading, either just before or just after the
// decrease. The wrong value may appear more than once, because it may have been copied when the vehicle was
// retested.
type outlier struct {
	before, wrong, after series
	pace                 int64 // usual pace without the wrong readings
	paceKnown            bool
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
	var hypotheses []outlier
	for _, o := range []outlier{
		{before: w.past, wrong: w.rest[:end], after: w.rest[end:]},
		{before: w.past[:start], wrong: w.past[start:], after: w.rest},
	} {
		if o.singleEntry() {
			o.pace, o.paceKnown = usualPace(o.before, o.after)
			hypotheses = append(hypotheses, o)
		}
	}
	slices.SortStableFunc(hypotheses, func(a, b outlier) int { return cmp.Compare(b.deviation(), a.deviation()) })
	for _, o := range hypotheses {
		if slices.ContainsFunc(o.wrong, corroborated) {
			if o.enclosed() {
				return false // the most likely outlier is corroborated, so this is not an entry error
			}
			continue
		}
		if intended := o.intended(); o.plausible(intended) {
			x.Suspect, x.Intended = o.wrong[0], intended
			for _, p := range o.wrong {
				w.suspect[p.Hash] = true
			}
			w.past, w.rest = o.before, o.after
			return true
		}
	}
	return false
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
func (o *outlier) intended() *typo.Candidate {
	p := o.wrong[0]
	expected, low, high := o.expected()
	distance := func(c typo.Candidate) int64 { return p.Distance - p.Displayed() + c.Value*judge.Length(c.Unit) }
	fitting := slices.DeleteFunc(typo.Candidates(p.Effective.Value, p.Unit), func(c typo.Candidate) bool {
		return c.Guessed || distance(c) < low || distance(c) > high || !o.enclosed() && !distinctive(p, c)
	})
	if len(fitting) == 0 {
		return nil
	}
	best := slices.MinFunc(fitting, func(a, b typo.Candidate) int {
		return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(abs(distance(a)-expected), abs(distance(b)-expected)))
	})
	return &best
}

// distinctive reports whether a typing error is unlikely to be confused with a rollback. This is true of swapped
// digits and of values that are wrong by an order of magnitude. It is not true of a single changed digit, because a
// rollback by a round amount has the same effect.
func distinctive(p Point, c typo.Candidate) bool {
	const magnitude = 8
	return c.Kind == typo.Transposed || c.Value >= magnitude*p.Effective.Value || p.Effective.Value >= magnitude*c.Value
}

// plausible reports whether an entry error explains the decrease better than a rollback. With a rollback, the pace
// is normal before and after the decrease, but too slow when measured across it. With an entry error, the pace looks
// normal only when the wrong reading is skipped.
func (o *outlier) plausible(intended *typo.Candidate) bool {
	p := o.wrong[0]
	if !o.enclosed() {
		lowAtSale := len(o.after) == 0 && p.purpose() == "sale"
		return intended != nil && o.paceKnown && !lowAtSale
	}
	previous, next := o.before.last(), o.after[0]
	continues := Step{previous, next}.pace() >= percent(o.pace, onPacePercent)
	if p.Distance < previous.Distance {
		return continues || Step{o.wrong.last(), next}.pace() >= percent(o.pace, recoveryPercent)
	}
	rise := Step{previous, p}.pace()
	outOfCharacter := continues && rise >= percent(o.pace, offPacePercent) || rise >= percent(o.pace, jumpPercent)
	return intended != nil && outOfCharacter || rise > impossiblePace
}
