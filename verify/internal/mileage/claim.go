package mileage

import (
	"slices"

	"github.com/milepost-log/milepost/verify/judge"
)

// ClaimResult says how a mileage that somebody stated for a past day compares with the history.
type ClaimResult struct {
	Comparison Comparison // DashboardConsistent, DashboardLower or DashboardHigher
	Reading    Point      // the reading with which the mileage conflicts, or else the nearest one
	Difference int64      // the stated mileage minus that reading
}

// CompareClaim compares a stated mileage with the readings before and after its day. People state mileages from
// memory, so a small difference is consistent. The result is nil if there is no reading.
func (a *Analysis) CompareClaim(value judge.Value, day int64) (worst *ClaimResult) {
	conflict := func(r *ClaimResult) int64 {
		if r.Comparison == DashboardConsistent {
			return 0
		}
		return abs(r.Difference)
	}
	for _, v := range slices.Backward(a.Views) {
		if r := v.compareClaim(value, day); r != nil && (worst == nil || conflict(r) > conflict(worst)) {
			worst = r
		}
	}
	return worst
}

func (v *View) compareClaim(value judge.Value, day int64) *ClaimResult {
	// A reading that nobody has had time to dispute must not make a claimant look dishonest.
	reliable := v.reliable().without(func(p Point) bool { return p.Backdated != nil && p.Backdated.Fresh })
	before, after := reliable[:reliable.firstOn(day+1)], reliable[reliable.firstOn(day):]
	against := func(p Point, c Comparison, conflicts bool) *ClaimResult {
		if !conflicts {
			c = DashboardConsistent
		}
		return &ClaimResult{c, p, Length(value) - p.Displayed()}
	}
	var lower, higher *ClaimResult
	if len(before) > 0 {
		highest := before.last()
		for _, p := range before {
			if p.sameCounter(&highest) && p.Displayed() > highest.Displayed() {
				highest = p
			}
		}
		lower = against(highest, DashboardLower, Length(value) < highest.Displayed()-smallDifference)
	}
	if len(after) > 0 {
		higher = against(after[0], DashboardHigher, Length(value) > after[0].Displayed()+smallDifference)
	} else if lower != nil {
		higher = against(lower.Reading, DashboardHigher, v.Compare(&lower.Reading, value, day) == DashboardHigher)
	}
	switch {
	case lower == nil:
		return higher
	case !lower.Reading.sameCounter(&higher.Reading):
		// The odometer restarted around the day of the claim, so the mileage may belong to either odometer.
		if lower.Comparison != DashboardConsistent && higher.Comparison == DashboardConsistent {
			return higher
		}
		return lower
	case lower.Comparison == DashboardConsistent && higher.Comparison != DashboardConsistent:
		return higher
	}
	return lower
}
