package forecast

import (
	"math"
	"time"
)

const (
	day  = 24 * time.Hour
	year = 365 * day

	minPaceSpan   = 60 * day // shortest period over which a pace is measured
	maxReadingAge = 2 * year
	maxProjection = 10 * year

	// The limits of a forecast's range, as multiples of the measured pace. The backtest reports how often the actual
	// distance is within them.
	slowPace, fastPace = 0.55, 1.45
)

// Reading is the total distance that a vehicle had covered at a point in time.
type Reading struct {
	At time.Time `json:"at"`
	KM float64   `json:"km"`
}

// Range is an estimate with its plausible limits.
type Range[T any] struct {
	Low, Likely, High T
}

// Pace is the average rate at which a vehicle covered distance between two readings.
type Pace struct {
	From, To Reading
}

// MeasurePace measures the pace over roughly the year before the latest reading. The readings must be in
// chronological order. It succeeds only if two conditions hold: the distance increased over a period of at least 60
// days, and the latest reading is at most two years old.
func MeasurePace(readings []Reading, asOf time.Time) (pace Pace, ok bool) {
	for len(readings) > 0 && readings[len(readings)-1].At.After(asOf) {
		readings = readings[:len(readings)-1]
	}
	if len(readings) == 0 {
		return Pace{}, false
	}
	pace.To = readings[len(readings)-1]
	target := pace.To.At.Add(-year)
	for _, r := range readings {
		nearer := !ok || r.At.Sub(target).Abs() < pace.From.At.Sub(target).Abs()
		if nearer && pace.To.At.Sub(r.At) >= minPaceSpan {
			pace.From, ok = r, true
		}
	}
	return pace, ok && pace.To.KM > pace.From.KM && asOf.Sub(pace.To.At) <= maxReadingAge
}

// PerYear returns the distance covered in 365 days.
func (p Pace) PerYear() float64 { return (p.To.KM - p.From.KM) / years(p.To.At.Sub(p.From.At)) }

// DistanceAt estimates the total distance at a time after the latest reading.
func (p Pace) DistanceAt(at time.Time) Range[float64] {
	driven := p.PerYear() * max(0, years(at.Sub(p.To.At)))
	return Range[float64]{Low: p.To.KM + slowPace*driven, Likely: p.To.KM + driven, High: p.To.KM + fastPace*driven}
}

// Reaches estimates when the vehicle will reach a total distance. It returns false if the vehicle has already
// reached that distance, or would take more than ten years to reach it.
func (p Pace) Reaches(km float64) (dates Range[time.Time], ok bool) {
	if p.To.KM <= p.From.KM {
		return dates, false
	}
	remaining := (km - p.To.KM) * (p.To.At.Sub(p.From.At).Hours() / 24) / (p.To.KM - p.From.KM) // in days
	if remaining <= 0 || remaining > float64(maxProjection/day) {
		return dates, false
	}
	at := func(factor float64) time.Time { return p.To.At.AddDate(0, 0, int(math.Ceil(remaining/factor))) }
	return Range[time.Time]{Low: at(fastPace), Likely: at(1), High: at(slowPace)}, true
}

func years(d time.Duration) float64 { return float64(d) / float64(year) }
