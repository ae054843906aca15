package mileage

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/mileage/typo"
	"github.com/milepost-log/milepost/verify/judge"
)

// outlier is the hypothesis that a single wrong reading, just before or after a decrease, explains the decrease.
// A retest may have repeated the wrong value.
type outlier struct {
	before, wrong, after series
	pace                 int64 // usual pace without the wrong readings
	paceKnown            bool
}

// entryError reports whether the history continues normally without the readings on one side of the decrease. If so,
// it removes those readings.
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
				return false // the reading that looks most like an error is known to be right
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

// singleEntry reports whether the wrong readings can all stem from one mistake. A similar value from a second author
// normally counts as confirmation. The exception is an exact copy of a low value that later readings refute.
func (o *outlier) singleEntry() bool {
	first := o.wrong[0]
	refuted := o.enclosed() && first.Distance < o.before.last().Distance
	separate := func(p Point) bool {
		copied := p.Author == first.Author || refuted && p.Distance == first.Distance
		return !copied || abs(p.Distance-first.Distance) > smallDifference
	}
	return len(o.wrong) <= retestReadings && o.wrong.days() <= retestDays && !slices.ContainsFunc(o.wrong, separate)
}

// expected returns the distance that the other readings predict for the wrong one, and the range that would fit.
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

// deviation ranks the hypotheses: the reading that is furthest from its expected value is tried first.
func (o *outlier) deviation() int64 {
	distance, _, _ := o.expected()
	return abs(o.wrong[0].Distance - distance)
}

// intended returns the most likely value that is one typing error away and fits the other readings, or nil.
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

// distinctive reports whether an error is unlikely to match a rollback by chance: swapped digits, or a value that is
// wrong by an order of magnitude. A single changed digit is not distinctive, because a rollback by a round amount
// has the same effect.
func distinctive(p Point, c typo.Candidate) bool {
	const magnitude = 8
	return c.Kind == typo.Transposed || c.Value >= magnitude*p.Effective.Value || p.Effective.Value >= magnitude*c.Value
}

// plausible compares the hypothesis with a rollback. After a rollback the steps on both sides of the decrease have the
// usual pace, and the step across it is too slow. After an entry error the reverse is true.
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
