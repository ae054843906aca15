package forecast

import (
	"math"
	"slices"
	"time"
)

// Horizon is the period for which the chance of a repair is estimated.
const Horizon = 180 * day

const (
	memoryYears = 2.0      // a repair of this age has 1/e of the weight of a new one
	episode     = 30 * day // repeated work of one kind within this period counts as one repair

	minObservation = year
	maxSilence     = 18 * 30 * day // after this long without a record, a vehicle may be out of use or serviced elsewhere
	minVehicles    = 20
	minRepairs     = 10 // repairs of one kind that a fleet needs for a forecast

	// Limits of the gamma prior's shape. A large shape means that the fleet's vehicles are alike.
	minShape, maxShape = 0.3, 20.0
)

// Event is a dated record of a vehicle.
type Event struct {
	At   time.Time
	Kind string // kind of repair; empty if the record only shows that the vehicle was in use
}

// Experience summarises one vehicle's repairs up to a date, giving more weight to recent ones.
type Experience struct {
	exposure float64 // years of observation, with recent years weighted more
	tallies  []tally // one per kind of repair; with so few kinds, a slice is faster than a map
}

type tally struct {
	kind     string
	count    int
	weighted float64
	last     time.Time
}

// Observe summarises events, which must be in chronological order. It reports false if the first event is less than
// a year old, or if the latest is more than about 18 months old.
func Observe(events []Event, asOf time.Time) (e Experience, ok bool) {
	for len(events) > 0 && events[len(events)-1].At.After(asOf) {
		events = events[:len(events)-1]
	}
	if len(events) == 0 || asOf.Sub(events[0].At) < minObservation || asOf.Sub(events[len(events)-1].At) > maxSilence {
		return Experience{}, false
	}
	weight := func(at time.Time) float64 { return math.Exp(-years(asOf.Sub(at)) / memoryYears) }
	e.exposure = memoryYears * (1 - weight(events[0].At))
	tallies := make([]tally, 0, 16)
	for _, event := range events {
		if event.Kind == "" {
			continue
		}
		i := indexOf(tallies, event.Kind)
		if i < 0 {
			i, tallies = len(tallies), append(tallies, tally{kind: event.Kind})
		}
		if t := &tallies[i]; t.count == 0 || event.At.Sub(t.last) >= episode {
			t.count, t.weighted, t.last = t.count+1, t.weighted+weight(event.At), event.At
		}
	}
	e.tallies = append(e.tallies, tallies...)
	return e, true
}

func indexOf(tallies []tally, kind string) int {
	return slices.IndexFunc(tallies, func(t tally) bool { return t.kind == kind })
}

func (e Experience) tally(kind string) tally {
	if i := indexOf(e.tallies, kind); i >= 0 {
		return e.tallies[i]
	}
	return tally{}
}

// Repairs returns the number of repairs of one kind.
func (e Experience) Repairs(kind string) int { return e.tally(kind).count }

// RepairRate describes how often a fleet's vehicles need one kind of repair. It models the yearly rate as a gamma
// distribution.
type RepairRate struct {
	Kind     string
	Vehicles int
	Repairs  int

	mean, shape float64
}

// FitRepairRates estimates a rate for each kind of repair that occurred at least 10 times, using the method of
// moments. It returns no rates for a fleet of fewer than 20 vehicles.
func FitRepairRates(fleet []Experience) map[string]RepairRate {
	if len(fleet) < minVehicles {
		return nil
	}
	var exposure, squaredExposure float64
	byKind := map[string]*moments{}
	for _, e := range fleet {
		exposure += e.exposure
		squaredExposure += e.exposure * e.exposure
		for _, t := range e.tallies {
			if byKind[t.kind] == nil {
				byKind[t.kind] = new(moments)
			}
			byKind[t.kind].add(t, e.exposure)
		}
	}
	rates := map[string]RepairRate{}
	for kind, m := range byKind {
		if m.repairs >= minRepairs {
			mean, shape := m.fit(exposure, squaredExposure)
			rates[kind] = RepairRate{Kind: kind, Vehicles: len(fleet), Repairs: m.repairs, mean: mean, shape: shape}
		}
	}
	return rates
}

// moments sums up the vehicles' weighted counts of one kind of repair.
type moments struct {
	repairs                     int
	sum, squares, timesExposure float64
}

func (m *moments) add(t tally, exposure float64) {
	m.repairs += t.count
	m.sum += t.weighted
	m.squares += t.weighted * t.weighted
	m.timesExposure += t.weighted * exposure
}

// fit estimates the parameters of the gamma distribution. Any variance beyond Poisson noise is attributed to
// differences between vehicles.
func (m *moments) fit(exposure, squaredExposure float64) (mean, shape float64) {
	mean = m.sum / exposure
	scale := mean * mean * squaredExposure
	observed := m.squares - 2*mean*m.timesExposure + scale
	chance := mean * (exposure - squaredExposure/(2*memoryYears)) // variance of exponentially weighted Poisson counts
	if observed <= chance {
		return mean, maxShape
	}
	return mean, min(maxShape, max(minShape, scale/(observed-chance)))
}

// Chance returns the probability that a vehicle needs at least one such repair within the Horizon.
func (r RepairRate) Chance(e Experience) float64 {
	shape, rate := r.shape+e.tally(r.Kind).weighted, r.shape/r.mean+e.exposure
	return 1 - math.Exp(-shape*math.Log1p(years(Horizon)/rate))
}
