package judge

import (
	"cmp"
	"slices"
)

// A lorry with two drivers can cover about 1,800 km a day, which would be implausible for a car. No record declares a
// vehicle to be a lorry, so its readings decide.
const (
	longHaulFactor   = 2              // multiplies the highest plausible rate
	longHaulPace     = 300 * kmMM     // a day; about 110,000 km a year
	longHaulMileage  = 500_000 * kmMM // a vehicle whose history begins here is also in such use
	longHaulStepDays = 7              // shortest period over which a pace is measured
)

// allowLongHaul raises the highest plausible rate if the vehicle is in long-haul use.
func (q *inquiry) allowLongHaul() {
	var readings []*point
	for _, r := range q.all {
		if r.Status == Judged {
			readings = append(readings, r)
		}
	}
	if q.out.LongHaul = isLongHaul(readings); q.out.LongHaul {
		q.p.Rate *= longHaulFactor
	}
}

// isLongHaul reports whether every reading is very high, or more than half of at least two steps are fast. One
// mistyped reading makes only one step fast, so it does not suffice. The function sorts its argument.
func isLongHaul(readings []*point) bool {
	if len(readings) == 0 {
		return false
	}
	if !slices.ContainsFunc(readings, func(r *point) bool { return r.mm < longHaulMileage }) {
		return true
	}
	slices.SortFunc(readings, func(a, b *point) int { return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.mm, b.mm)) })
	steps, fast, from := 0, 0, readings[0]
	for _, r := range readings {
		if days := r.Day - from.Day; days >= longHaulStepDays {
			if steps++; r.mm-from.mm >= longHaulPace*days {
				fast++
			}
			from = r
		}
	}
	return steps >= 2 && 2*fast > steps
}
