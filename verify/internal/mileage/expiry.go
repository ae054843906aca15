package mileage

import (
	"slices"

	"github.com/milepost-log/milepost/verify/judge"
)

// outgrown reports whether years of higher readings have followed a step.
func (v *View) outgrown(s Step) bool {
	later := v.credible[v.credible.firstOn(s.To.Day+1):]
	later = later.without(func(p Point) bool { return p.Distance <= max(s.From.Distance, s.To.Distance) })
	return len(later) >= 2 && later.last().Day-s.To.Day >= expiryDays
}

// expireAnomalies marks small anomalies as expired once the history has outgrown them. A history with many small
// anomalies shows a pattern, so none of them expires.
func (v *View) expireAnomalies() {
	var small []*Anomaly
	for i := range v.Anomalies {
		x := &v.Anomalies[i]
		minor := (x.Cause == EntryError || x.Cause == Leap) && abs(x.Distance()) <= smallDifference
		if x.Cause == Small || minor {
			small = append(small, x)
		}
	}
	if len(small) <= maxExpired {
		for _, x := range small {
			x.Expired = v.outgrown(x.Step)
		}
	}
}

// Expired returns the anomalies that no longer affect the verdict.
func (v *View) Expired() (all []Anomaly) {
	for _, x := range v.Anomalies {
		if x.Expired {
			all = append(all, x)
		}
	}
	return all
}

// Consistent reports whether the readings agree, apart from expired anomalies.
func (v *View) Consistent() bool {
	var largest int64
	for _, x := range v.Anomalies {
		if !x.Expired {
			return false
		}
		largest = max(largest, abs(x.Distance())+tolerance)
	}
	return !slices.ContainsFunc(v.Judgement.Breaks, func(b judge.Break) bool { return b.From == "" || b.Amount > largest })
}

// negligible reports whether a period of little use is old, and could hide only a small part of the vehicle's distance.
func (v *View) negligible(d *Deviation) bool {
	return d.Expected > 0 && v.outgrown(d.Step) &&
		d.Missing() <= min(maxExpiredDistance, percent(v.current.last().Distance, maxExpiredPercent))
}
