package forecast

import (
	"math"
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
	minRepairs     = 10 // of one kind, in the whole fleet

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
	Since time.Time // first record

	exposure float64 // weighted years of observation
	kinds    map[string]tally
}

type tally struct {
	count    int
	weighted float64
	last     time.Time
}

// Observe summarises events, which must be in chronological order. It needs a first record that is at least a year
// old, and a latest one from about the last 18 months.
func Observe(events []Event, asOf time.Time) (e Experience, ok bool) {
	for len(events) > 0 && events[len(events)-1].At.After(asOf) {
		events = events[:len(events)-1]
	}
	if len(events) == 0 || asOf.Sub(events[0].At) < minObservation || asOf.Sub(events[len(events)-1].At) > maxSilence {
		return Experience{}, false
	}
	weight := func(at time.Time) float64 { return math.Exp(-years(asOf.Sub(at)) / memoryYears) }
	e = Experience{Since: events[0].At, exposure: memoryYears * (1 - weight(events[0].At)), kinds: map[string]tally{}}
	for _, event := range events {
		if t := e.kinds[event.Kind]; event.Kind != "" && event.At.Sub(t.last) >= episode {
			e.kinds[event.Kind] = tally{count: t.count + 1, weighted: t.weighted + weight(event.At), last: event.At}
		}
	}
	return e, true
}

// Repairs returns the number of repairs of one kind.
func (e Experience) Repairs(kind string) int { return e.kinds[kind].count }

// RepairRate is the gamma distribution of the yearly rate of one kind of repair across a fleet.
type RepairRate struct {
	Kind     string
	Vehicles int
	Repairs  int

	mean, shape float64
}

// FitRepairRates fits a rate, by the method of moments, to each kind of repair that occurred at least 10 times.
// It returns none for a fleet of fewer than 20 vehicles.
func FitRepairRates(fleet []Experience) map[string]RepairRate {
	if len(fleet) < minVehicles {
		return nil
	}
	rates, exposure := map[string]RepairRate{}, 0.0
	for _, e := range fleet {
		exposure += e.exposure
	}
	for _, e := range fleet {
		for kind, t := range e.kinds {
			rate := rates[kind]
			rate.Repairs += t.count
			rate.mean += t.weighted / exposure
			rates[kind] = rate
		}
	}
	for kind, rate := range rates {
		if rate.Repairs < minRepairs {
			delete(rates, kind)
			continue
		}
		rate.Kind, rate.Vehicles, rate.shape = kind, len(fleet), fitShape(fleet, kind, rate.mean)
		rates[kind] = rate
	}
	return rates
}

// fitShape attributes to differences between vehicles the variance that chance does not explain.
func fitShape(fleet []Experience, kind string, mean float64) float64 {
	var excess, scale float64
	for _, e := range fleet {
		expected := mean * e.exposure
		deviation := e.kinds[kind].weighted - expected
		chance := expected * (1 - e.exposure/(2*memoryYears)) // variance of an exponentially weighted Poisson count
		excess += deviation*deviation - chance
		scale += expected * expected
	}
	if excess <= 0 {
		return maxShape
	}
	return min(maxShape, max(minShape, scale/excess))
}

// Chance returns the probability that a vehicle needs at least one such repair within the Horizon.
func (r RepairRate) Chance(e Experience) float64 {
	shape, rate := r.shape+e.kinds[r.Kind].weighted, r.shape/r.mean+e.exposure
	return 1 - math.Pow(rate/(rate+years(Horizon)), shape)
}
