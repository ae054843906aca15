package mileage

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/judge"
)

// Cause is the most likely explanation of an anomaly.
type Cause int

// The causes. Only Rollback and Repeated lack an innocent explanation.
const (
	Rollback     Cause = iota // a decrease that nothing explains
	Repeated                  // the mileage decreased before more than one inspection
	Small                     // a small decrease, probably due to rounding or a wrong date
	UnitMixed                 // kilometres and miles were confused
	Rollover                  // the odometer passed its highest value
	EntryError                // a typing error, or another vehicle's reading
	UnknownEvent              // an odometer record of an unsupported type may explain the decrease
	Leap                      // an increase that is too fast to be true
)

// Anomaly is a pair of readings that cannot both be correct as they were entered.
type Anomaly struct {
	Step
	Cause    Cause
	Suspect  Point        // the wrong reading, for EntryError and UnitMixed
	Intended *scalar.Typo // probable true value of Suspect; nil if no single typing error explains it
	Expired  bool         // the anomaly is small, and years of higher readings have followed
	// OnDashboard is true if only the buyer's dashboard shows that Suspect is an entry error.
	OnDashboard bool
}

// clerical reports whether an obvious typing error explains the anomaly.
func (x *Anomaly) clerical() bool { return x.Intended != nil && distinctive(x.Suspect, *x.Intended) }

// walk is the state of one pass over a series. It holds the readings already processed (past) and the remaining
// readings (rest). The processed readings never decrease. Each time a decrease has been explained, readings are
// adjusted or removed so that the decrease disappears.
type walk struct {
	*View
	past, rest series
	dashboard  *Dashboard // the buyer's value, if it follows this series; otherwise nil
}

// explainDecreases records an anomaly for each decrease in s, and returns the adjusted series. It modifies s.
func (w *walk) explainDecreases(s series) series {
	w.past, w.rest = make(series, 0, len(s)), s
	for len(w.rest) > 0 {
		if len(w.past) > 0 {
			x := Anomaly{Step: Step{w.past.last(), w.rest[0]}}
			if -x.Distance() > tolerance && !(x.From.Kept && x.To.Kept) {
				x.Cause = w.explain(&x)
				w.Anomalies = append(w.Anomalies, x)
				continue
			}
			w.rest[0].Distance = max(x.From.Distance, x.To.Distance)
		}
		w.past, w.rest = append(w.past, w.rest[0]), w.rest[1:]
	}
	return w.past
}

// explain applies the first explanation that fits a decrease.
func (w *walk) explain(x *Anomaly) Cause {
	switch {
	case -x.Distance() <= smallDifference, roundedDown(x.Step):
		// Continue from the higher value, so that several small decreases cannot add up to a large one unnoticed.
		w.rest[0].Distance = x.From.Distance
		return Small
	case w.unitMixed(x):
		return UnitMixed
	case w.rollover(x):
		return Rollover
	case w.entryError(x):
		return EntryError
	}
	w.raise(-x.Distance())
	if w.unknownEventIn(x.Step) {
		return UnknownEvent
	}
	return Rollback
}

// roundedDown reports whether a decrease could be due to rounding, as when 118,400 is followed by 115,000.
func roundedDown(s Step) bool {
	return s.To.Effective.Value%roundFigure == 0 &&
		-s.Distance() < min(roundFigure*judge.Length(s.To.Unit), percent(s.From.Distance, roundingPercent))
}

func (w *walk) raise(distance int64) {
	for i := range w.rest {
		w.rest[i].Distance += distance
		w.rest[i].restarts++
	}
}

// unitMixed detects an apparent decrease in which the number rises but the unit changes from miles to kilometres. It
// corrects the unit of either the earlier or the later readings. If possible, it corrects the readings whose unit is
// unusual for the vehicle.
func (w *walk) unitMixed(x *Anomaly) bool {
	if x.From.Unit != "SMI" || x.To.Unit != "KMT" || x.To.Effective.Value < x.From.Effective.Value {
		return false
	}
	start, end := len(w.past)-1, 1
	for start > 0 && w.past[start-1].Unit == "SMI" {
		start--
	}
	for end < len(w.rest) && w.rest[end].Unit == "KMT" {
		end++
	}
	miles, kilometres := w.past[start:], w.rest[:end]
	fixed := func(p Point) bool {
		return p.Confirmed || p.Unit != p.Effective.Unit || p.controlUnitNear(p.Displayed())
	}
	milesWrong := !slices.ContainsFunc(miles, fixed) &&
		(start == 0 || w.past[start-1].Effective.Value <= miles[0].Effective.Value)
	kilometresWrong := !slices.ContainsFunc(kilometres, fixed) &&
		(end == len(w.rest) || kilometres.last().Effective.Value <= w.rest[end].Effective.Value)

	wrong, unit := miles, "KMT"
	if kilometresWrong && (w.usualUnit == "SMI" || !milesWrong) {
		wrong, unit = kilometres, "SMI"
	} else if !milesWrong {
		return false
	}
	x.Suspect = wrong[0]
	x.Intended = &scalar.Typo{Kind: scalar.UnitMixed, Value: wrong[0].Effective.Value, Unit: unit}
	for i := range wrong {
		p := &wrong[i]
		p.Distance += p.Effective.Value*judge.Length(unit) - p.Displayed()
		p.Unit = unit
	}
	return true
}

func (w *walk) rollover(x *Anomaly) bool {
	pace, _ := usualPace(w.past, w.rest)
	if later, known := usualPace(nil, w.rest[:min(2, len(w.rest))]); known && later <= percent(pace, jumpPercent) {
		pace = max(pace, later) // the vehicle's use may have increased
	}
	capacity := w.rolloverRange(x.Step, pace)
	if capacity == 0 {
		return false
	}
	// If the next reading returns to the old level implausibly fast, this was an entry error and not a rollover.
	if len(w.rest) > 1 && w.rest[1].Distance >= x.From.Distance && isJump(Step{x.To, w.rest[1]}, pace) {
		return false
	}
	w.raise(capacity)
	for i := range w.rest {
		w.rest[i].rollovers++
	}
	return true
}

// rolloverRange checks whether the decrease s could be a five- or six-digit odometer wrapping to zero during normal
// use. It returns the distance at which that odometer wraps, or 0 if a rollover is implausible.
func (v *View) rolloverRange(s Step, pace int64) int64 {
	digits, capacity := int64(5), 100_000*judge.Length(s.From.Unit)
	if s.From.Displayed() >= capacity {
		digits, capacity = 6, 10*capacity
	}
	built := cmp.Or(v.built, Date(s.From.Day)).Year() // if the build year is unknown, assume the reading's year
	driven := s.Distance() + capacity
	switch {
	case v.digits != 0 && v.digits != digits,
		v.digits == 0 && digits == 5 && v.built.Year() > lastFiveDigitYear,
		s.From.Unit != s.To.Unit, s.From.Displayed() >= capacity, driven < 0:
		return 0
	}
	// If the readings are far from the wrapping point, require stronger evidence. The vehicle must be likely to have
	// an odometer with this many digits, and the distance must match its usual pace more closely.
	margin := percent(capacity, rolloverMarginPercent)
	nearTop, nearZero := s.From.Displayed() >= capacity-margin, s.To.Displayed() <= margin
	likely := v.digits == digits || built <= lastFiveDigitYear && (nearTop || nearZero)
	within := func(p int64) bool { return driven <= percent(pace, p)*s.Days()+smallDifference }
	if nearTop && nearZero && within(recoveryPercent) || likely && within(offPacePercent) {
		return capacity
	}
	return 0
}

// unknownEventIn reports whether an odometer event of an unsupported type is dated within a step. Readings do not
// count as events.
func (v *View) unknownEventIn(s Step) bool {
	return slices.ContainsFunc(v.entries, func(e entry) bool {
		r := e.Record
		return r.Def == nil && isEvent(r) && s.From.Day <= Day(r.EventTime) && Day(r.EventTime) <= s.To.Day
	})
}

// markRepeatedDecreases reclassifies decreases as Repeated if the mileage dropped before more than one inspection.
// Obvious typing errors between two inspections do not count. Many histories contain only inspections, so every
// error in them precedes an inspection.
func (v *View) markRepeatedDecreases() {
	var pattern []*Anomaly
	for i := range v.Anomalies {
		x := &v.Anomalies[i]
		clerical := x.From.atInspection && x.clerical()
		if (x.Cause == EntryError || x.Cause == Rollback) && x.To.atInspection && !clerical {
			pattern = append(pattern, x)
		}
	}
	if len(pattern) > 1 {
		for _, x := range pattern {
			x.Cause, x.Intended = Repeated, nil
		}
	}
}

// explainRemainingBreaks adds an anomaly for each unexplained break that package judge found. This ensures that the
// verdict overlooks no contradiction. Most such breaks are impossible increases.
func (v *View) explainRemainingBreaks() {
	explained := map[string]bool{}
	for _, x := range v.Anomalies {
		explained[x.From.Hash], explained[x.To.Hash] = true, true
	}
	for i := range v.Judgement.Breaks {
		b := &v.Judgement.Breaks[i]
		if b.From == "" || explained[b.From] || explained[b.To] {
			continue
		}
		x := Anomaly{Step: Step{v.points[b.From], v.points[b.To]}, Cause: Leap}
		suspects := slices.Concat(b.Readings, b.Against)
		if b.Kind == judge.Isolated {
			suspects = b.Readings
		}
		if b.Why == judge.Drop && b.Amount <= smallDifference {
			x.Cause, suspects = Small, nil
		} else if s := v.suggestions(b); len(s) > 0 {
			x.Cause, x.Suspect = EntryError, v.points[s[0].Record]
			x.Intended = &scalar.Typo{Kind: s[0].Kind, Value: s[0].Value, Unit: s[0].Unit}
		}
		for _, hash := range suspects {
			v.suspect[hash] = true
			// Of two readings that conflict, the lower remains a valid lower bound.
			v.tooHigh[hash] = v.tooHigh[hash] || v.points[hash].X > min(x.From.X, x.To.X)
		}
		v.Anomalies = append(v.Anomalies, x)
	}
}
