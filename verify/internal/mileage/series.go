package mileage

import (
	"cmp"
	"slices"
)

// Step is the movement of the odometer between two readings.
type Step struct{ From, To Point }

// Days returns the time between the readings.
func (s Step) Days() int64 { return s.To.Day - s.From.Day }

// Distance returns the distance between the readings, which is negative for a decrease.
func (s Step) Distance() int64 { return s.To.Distance - s.From.Distance }

func (s Step) pace() int64 { return s.Distance() / max(1, s.Days()) }

// series is a list of readings in event order.
type series []Point

func (s series) last() Point { return s[len(s)-1] }

func (s series) days() int64 {
	if len(s) == 0 {
		return 0
	}
	return s.last().Day - s[0].Day
}

func (s series) without(drop func(Point) bool) series {
	return slices.DeleteFunc(slices.Clone(s), drop)
}

func (s series) authors() int {
	seen := map[string]bool{}
	for _, p := range s {
		seen[p.Author] = true
	}
	return len(seen)
}

// usualPace estimates how far the vehicle normally travels in a day, from the readings before and after a suspect
// step. It takes the time-weighted median, so that other errors have little effect. It prefers the readings before
// the step, because fraud would also affect those after it. With too few readings, it returns defaultPace and false.
func usualPace(before, after series) (pace int64, known bool) {
	const minDays = 60
	type sample struct{ pace, days int64 }
	samples := make([]sample, 0, 2*paceWindow)
	var total int64
	eachPace(before, after, func(pace, days int64) {
		samples = append(samples, sample{pace, days})
		total += days
	})
	if total < minDays {
		return defaultPace, false
	}
	slices.SortFunc(samples, func(a, b sample) int { return cmp.Compare(a.pace, b.pace) })
	i := 0
	for days := samples[0].days; 2*days < total; days += samples[i].days {
		i++
	}
	return samples[i].pace, true
}

// paceBound returns an upper bound of the usual pace. A median of positive numbers is at most twice their mean.
func paceBound(before, after series) int64 {
	var distance, total int64
	eachPace(before, after, func(pace, days int64) { distance, total = distance+pace*days, total+days })
	return 2*distance/max(1, total) + 1
}

// paceWindow is the number of readings on each side of a step from which the usual pace is estimated.
const paceWindow = 36

// eachPace visits the plausible steps from which the usual pace is estimated.
func eachPace(before, after series, visit func(pace, days int64)) {
	before, after = before[max(0, len(before)-paceWindow):], after[:min(len(after), paceWindow)]
	if before.days() >= minObservedDays {
		after = nil
	}
	for _, side := range []series{before, after} {
		for i := 1; i < len(side); i++ {
			distance, days := side[i].Distance-side[i-1].Distance, side[i].Day-side[i-1].Day
			if pace := distance / max(1, days); distance > 0 && pace < side[i].maxPace() {
				visit(pace, days)
			}
		}
	}
}

func percent(n, p int64) int64 { return n * p / 100 }

func abs(n int64) int64 { return max(n, -n) }
