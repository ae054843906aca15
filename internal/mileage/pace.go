package mileage

import "github.com/milepost-log/milepost/verify/judge"

// Deviation is a step whose distance or duration is unusual for the vehicle.
type Deviation struct {
	Step
	Expected int64 // distance expected at the usual pace; 0 if that pace is unknown
}

func deviation(s Step, pace int64, known bool) *Deviation {
	if !known {
		return &Deviation{Step: s}
	}
	return &Deviation{s, pace * s.Days()}
}

// Gap returns a gap between readings that could hide a rollback. A gap longer than maxGapDays always qualifies. A
// gap longer than longGapDays qualifies if the vehicle appears to have travelled much less than usual.
func (a *Analysis) Gap() *Deviation {
	for i := 1; i < len(a.current); i++ {
		s := Step{a.current[i-1], a.current[i]}
		if s.Days() <= longGapDays {
			continue
		}
		pace, known := usualPace(a.current[:i], a.current[i:])
		if slow := known && s.pace() < percent(pace, gapPacePercent); slow || s.Days() > maxGapDays {
			return deviation(s, pace, slow)
		}
	}
	return nil
}

// Stationary returns a period in which the odometer hardly moved. The period may span any number of readings.
func (a *Analysis) Stationary() *Deviation {
	from := 0
	for to, p := range a.current {
		for from+1 < to && p.Day-a.current[from+1].Day >= stationaryDays {
			from++
		}
		s := Step{a.current[from], p}
		if s.Days() < stationaryDays {
			continue
		}
		if pace, known := usualPace(a.current[:from+1], a.current[to:]); isStationary(s, pace, known) {
			return deviation(s, pace, known)
		}
	}
	return nil
}

func isStationary(s Step, pace int64, known bool) bool {
	inStock := s.To.Distance < smallDifference
	return s.Days() >= stationaryDays && !inStock &&
		(s.Distance() <= stationaryDistance || known && s.pace() < percent(pace, stationaryPercent))
}

// Jump returns an increase that is far above the usual pace. An increase that a later visit confirms is ignored,
// unless it exceeds extremePace.
func (a *Analysis) Jump() *Deviation {
	for i := len(a.current) - 1; i > 0; i-- {
		s := Step{a.current[i-1], a.current[i]}
		if s.Distance() < jumpDistance || a.suspect[s.From.Hash] || a.suspect[s.To.Hash] {
			continue
		}
		since := a.current[i:]
		confirmed := since.days() > retestDays || since.authors() > 1
		pace, known := usualPace(a.current[:i], since)
		if recent, ok := usualPace(a.current[max(0, i-2):i], nil); ok {
			pace = max(pace, recent) // the vehicle's use may already have changed
		}
		if isJump(s, pace) && (s.pace() > extremePace || !confirmed && (known || tenfold(s))) {
			return deviation(s, pace, known)
		}
	}
	return nil
}

func isJump(s Step, pace int64) bool {
	return s.Distance() >= jumpDistance && s.pace() > percent(pace, jumpPercent)
}

// tenfold reports whether the later reading may have an extra digit, because it is at least ten times the earlier
// reading. It returns false for a nearly new vehicle.
func tenfold(s Step) bool { return s.From.Distance > newVehicle && s.To.Distance/10 >= s.From.Distance }

// Projection returns the value that the odometer would show today at the usual pace, or 0 if there is no useful
// estimate.
func (a *Analysis) Projection(from *Point, today int64) int64 {
	pace, known := usualPace(a.current, nil)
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

// Compare treats a dashboard value as a reading taken today and compares it with the reference reading.
func (a *Analysis) Compare(reference *Point, dashboard judge.Value, today int64) Comparison {
	driven := Length(dashboard) - reference.Displayed()
	s := Step{*reference, Point{
		Reading:  &judge.Reading{Effective: dashboard, Day: max(today, reference.Day)},
		Distance: reference.Distance + driven,
		Unit:     dashboard.Unit,
	}}
	pace, known := usualPace(a.current, nil)
	switch {
	case driven < -smallDifference && a.rolloverRange(s, pace) > 0:
		return DashboardRolledOver
	case driven < -smallDifference:
		return DashboardLower
	case dashboard.Value < judge.In(dashboard.Unit, reference.Displayed()):
		return DashboardSlightlyLower
	case isStationary(s, pace, known):
		return DashboardStationary
	case isJump(s, pace), driven > impossiblePace*(s.Days()+2):
		return DashboardHigher
	}
	return DashboardConsistent
}
