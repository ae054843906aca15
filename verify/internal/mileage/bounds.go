package mileage

import "slices"

// This file derives the two lower bounds of a view: for the value on the dashboard, and for the distance covered.

// reliable returns the accepted readings that are not suspected of being too high. A reading that may be too low is
// still a valid lower bound.
func (v *View) reliable() series {
	return v.accepted.without(func(p Point) bool { return v.tooHigh[p.Hash] })
}

// Reference returns the highest reliable reading of the current odometer, or nil if there is no reading. The value on
// the dashboard today should be no lower. An open dispute does not affect it.
func (v *View) Reference() *Point {
	if len(v.current) == 0 {
		return nil
	}
	newest := &v.current[len(v.current)-1]
	for i := range v.current { // the old odometer's last reading may be dated after the new one's first
		if v.current[i].Segment > newest.Segment {
			newest = &v.current[i]
		}
	}
	var reference *Point
	for i := range v.current {
		p := &v.current[i]
		if !p.sameOdometer(newest) {
			continue
		}
		if reference == nil || !v.tooHigh[p.Hash] && p.leastDisplayed() >= reference.leastDisplayed() {
			reference = p
		}
	}
	return reference
}

// Total is a lower bound of the distance that a vehicle has covered: one reading plus the distance recorded since.
type Total struct {
	Base   Point
	Added  int64
	Source *View
}

// Distance returns the lower bound.
func (t Total) Distance() int64 { return t.Base.Displayed() + t.Added }

// total returns a lower bound on the distance covered, or nil if there is no reading. After an unexplained decrease,
// it adds the distance driven since only if package judge does so.
func (v *View) total() *Total {
	reliable := v.reliable()
	var distance int64
	for rest := reliable; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(p Point) bool { return p.Part != rest[0].Part })
		if n < 0 {
			n = len(rest)
		}
		distance += rest[n-1].Distance
		if rest[0].Part > 0 { // the odometer started from an unknown distance
			distance -= rest[0].Distance
		}
		rest = rest[n:]
	}
	if decreases := v.With(Rollback, Repeated, UnknownEvent); len(decreases) > 0 {
		distance = min(distance, v.Judgement.AtLeast)
		for _, x := range decreases {
			distance = max(distance, x.From.Offset()+x.From.Displayed())
			reliable = append(reliable, x.From)
		}
	}
	var total *Total
	for _, p := range reliable {
		if p.Displayed() <= distance && (total == nil || p.Displayed() >= total.Base.Displayed()) {
			total = &Total{p, distance - p.Displayed(), v}
		}
	}
	return total
}
