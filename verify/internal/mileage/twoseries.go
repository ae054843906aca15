package mileage

import "slices"

// TwoSeries describes readings that alternate between two rising series, as when two vehicles share a VIN.
type TwoSeries struct {
	Higher, Lower Point // the last reading of each series
}

// TwoSeries returns the two series that together make up the readings, or nil. The mileage must fall to the lower
// series at least twice, and typing errors must not explain all of these decreases.
func (v *View) TwoSeries() *TwoSeries {
	if !slices.ContainsFunc(v.Anomalies, func(x Anomaly) bool {
		return x.Cause == Rollback || x.Cause == Repeated || x.Cause == EntryError && !x.clerical()
	}) {
		return nil
	}
	var higher, lower series
	falls, onHigher := 0, true
	for _, p := range v.judged {
		continues := func(s series) bool { return len(s) == 0 || p.X >= s.last().X-smallDifference }
		switch {
		case p.Part != v.judged.last().Part:
		case continues(higher):
			higher, onHigher = append(higher, p), true
		case !continues(lower):
			return nil
		default:
			if onHigher {
				falls++
			}
			lower, onHigher = append(lower, p), false
		}
	}
	if falls < 2 || lower.last().X <= lower[0].X {
		return nil
	}
	return &TwoSeries{higher.last(), lower.last()}
}
