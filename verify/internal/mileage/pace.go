package mileage

import "github.com/milepost-log/milepost/verify/judge"

// Deviation is a step whose distance or duration is unusual for the vehicle.
type Deviation struct {
	Step
	Expected int64 // distance expected at the usual pace; 0 if that pace is unknown
	Expired  bool  // the deviation is small, and years of higher readings have followed
}

// Missing returns the difference between the recorded and the expected distance, or 0 if the usual pace is unknown.
func (d *Deviation) Missing() int64 {
	if d.Expected == 0 {
		return 0
	}
	return abs(d.Expected - d.Distance())
}

func deviation(s Step, pace int64, known bool) *Deviation {
	if !known {
		return &Deviation{Step: s}
	}
	return &Deviation{Step: s, Expected: pace * s.Days()}
}

// Gap returns a gap between readings that could hide a rollback. A gap longer than maxGapDays always qualifies. A
// gap longer than longGapDays qualifies if the vehicle appears to have travelled much less than usual.
func (v *View) Gap() *Deviation {
	for i := 1; i < len(v.current); i++ {
		s := Step{v.current[i-1], v.current[i]}
		if s.Days() <= longGapDays {
			continue
		}
		pace, known := usualPace(v.current[:i], v.current[i:])
		if slow := known && s.pace() < percent(pace, gapPacePercent); slow || s.Days() > maxGapDays {
			return deviation(s, pace, slow)
		}
	}
	return nil
}

// Stationary returns the latest period in which the odometer hardly moved. The period may span any number of readings.
// It can expire only if it is the only such period.
func (v *View) Stationary() *Deviation {
	var latest *Deviation
	from, start, periods := 0, 0, 0
	for to, p := range v.current {
		for from+1 < to && p.Day-v.current[from+1].Day >= stationaryDays {
			from++
		}
		s := Step{v.current[from], p}
		// Estimating the usual pace is costly, so first compare with an upper bound of it.
		if s.Days() < stationaryDays || !isStationary(s, paceBound(v.current[:from+1], v.current[to:]), true) {
			continue
		}
		if pace, known := usualPace(v.current[:from+1], v.current[to:]); !isStationary(s, pace, known) {
			continue
		}
		if latest == nil || s.From.Day > latest.To.Day {
			start = from
			periods++
		}
		pace, known := usualPace(v.current[:start+1], v.current[to:])
		latest = deviation(Step{v.current[start], p}, pace, known)
	}
	if latest != nil {
		latest.Expired = periods == 1 && v.negligible(latest)
	}
	return latest
}

func isStationary(s Step, pace int64, known bool) bool {
	inStock := s.To.Distance < smallDifference
	return s.Days() >= stationaryDays && !inStock &&
		(s.Distance() <= stationaryDistance || known && s.pace() < percent(pace, stationaryPercent))
}

// Jump returns an increase that is far above the usual pace. An increase that a later visit confirms is ignored,
// unless it exceeds extremePace.
func (v *View) Jump() *Deviation {
	for i := len(v.current) - 1; i > 0; i-- {
		s := Step{v.current[i-1], v.current[i]}
		if s.Distance() < jumpDistance || v.suspect[s.From.Hash] || v.suspect[s.To.Hash] {
			continue
		}
		since := v.current[i:]
		confirmed := since.days() > retestDays || since.authors() > 1
		pace, known := usualPace(v.current[:i], since)
		if recent, ok := usualPace(v.current[max(0, i-2):i], nil); ok {
			pace = max(pace, recent) // the vehicle's use may already have changed
		}
		if s.From.longHaul && !known && s.pace() <= s.From.maxPace() {
			continue // a car's default pace says nothing about a lorry
		}
		if isJump(s, pace) && (s.pace() > extremePace || !confirmed && (known || tenfold(s))) {
			return deviation(s, pace, known)
		}
	}
	return nil
}

// doubtJump marks the readings that rest on an unconfirmed jump as possibly too high.
func (v *View) doubtJump() {
	if jump := v.Jump(); jump != nil {
		for _, p := range v.current[v.current.firstOn(jump.To.Day):] {
			if p.Day-jump.To.Day <= retestDays && p.Distance >= jump.To.Distance {
				v.tooHigh[p.Hash] = true
			}
		}
	}
}

func isJump(s Step, pace int64) bool {
	return s.Distance() >= jumpDistance && s.pace() > percent(pace, jumpPercent)
}

// tenfold reports whether the later reading may have an extra digit, because it is at least ten times the earlier
// reading. It returns false for a nearly new vehicle.
func tenfold(s Step) bool { return s.From.Distance > newVehicle && s.To.Distance/10 >= s.From.Distance }

// Projection returns the value that the odometer would show today at the usual pace, or 0 if there is no useful
// estimate.
func (v *View) Projection(from *Point, today int64) int64 {
	pace, known := usualPace(v.current, nil)
	if days := today - from.Day; known && days >= retestDays && days <= staleDays {
		return from.Displayed() + pace*days
	}
	return 0
}

// Comparison is the result of comparing the dashboard with the history. The values appear in JSON output.
type Comparison string

// The comparisons.
const (
	DashboardConsistent    Comparison = "consistent"
	DashboardLower         Comparison = "lower"
	DashboardSlightlyLower Comparison = "slightly_lower"
	DashboardRolledOver    Comparison = "rolled_over"
	DashboardStationary    Comparison = "stationary"
	DashboardHigher        Comparison = "higher"
)

// stepTo returns the step from a reading to a value that the same odometer shows on a day.
func stepTo(from Point, value judge.Value, day int64) Step {
	return Step{from, Point{
		Reading:  &judge.Reading{Effective: value, Day: max(day, from.Day)},
		Distance: from.Distance + Length(value) - from.Displayed(),
		Unit:     value.Unit,
	}}
}

// Compare treats a dashboard value as a reading taken today and compares it with the reference reading.
func (v *View) Compare(reference *Point, dashboard judge.Value, today int64) Comparison {
	s := stepTo(*reference, dashboard, today)
	driven := s.Distance()
	pace, known := usualPace(v.current, nil)
	switch {
	case driven < -smallDifference && v.rolloverRange(s, pace) > 0:
		return DashboardRolledOver
	case driven < -smallDifference:
		return DashboardLower
	case dashboard.Value < judge.In(dashboard.Unit, reference.Displayed()):
		return DashboardSlightlyLower
	case isStationary(s, pace, known):
		return DashboardStationary
	case isJump(s, pace) && (known || !reference.longHaul), driven > reference.maxPace()*(s.Days()+2):
		return DashboardHigher
	}
	return DashboardConsistent
}
