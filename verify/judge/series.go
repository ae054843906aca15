package judge

// unitOfWeight is the factor by which weights are multiplied. It is so large that the penalties for jumps only break
// ties between series of equal weight.
const unitOfWeight = 1 << 20

// series finds the consistent sets of a part's readings that have the greatest total weight. It marks the readings
// that are in some or all of these sets.
//
// Each reading r represents the interval [r.low, r.up]. A set is consistent if a non-decreasing mileage passes
// through every interval. Formally, for each reading B, let A be the earlier reading with the greatest lower bound.
// Then B.up >= A.low must hold, and the step from A to B must not be too fast.
//
// The search represents such a set as a path through readings with increasing lower bounds. A step of the path may
// skip readings. A skipped reading still belongs to the set if it is within the slack of the reading at which the
// step starts.
func (q *inquiry) series(part []*point) {
	if q.consistent(part) {
		for _, r := range part {
			r.some, r.Kept = true, true
		}
		return
	}
	q.settle(part)
	ls := lanes(part)
	n := len(part)
	// ahead holds the greatest weight of a path from the start to each reading. Index n represents the end.
	ahead := make([]int64, n+1)
	for i, r := range part {
		ahead[i] = unitOfWeight * r.Weight
	}
	for i := range part {
		q.edges(part, ls, i, func(j int, gain int64) { ahead[j] = max(ahead[j], ahead[i]+gain) })
	}
	total := ahead[n]
	// behind holds the greatest weight of a path from each reading to the end.
	behind := make([]int64, n+1)
	crossed := make([]bool, n) // true for a reading that at least one heaviest set omits
	for i := n - 1; i >= 0; i-- {
		best, furthest := int64(-1), 0 // greatest gain, and the furthest reading that achieves it
		q.edges(part, ls, i, func(j int, gain int64) {
			if g := gain + behind[j]; g >= best {
				best, furthest = g, j
			}
		})
		behind[i] = best
		if ahead[i]+best != total {
			continue // the reading is on no heaviest path
		}
		part[i].some = true
		for k := i + 1; k < furthest; k++ {
			if inBand(part[i], part[k]) {
				part[k].some = true
			} else {
				crossed[k] = true
			}
		}
	}
	first := 0 // the latest reading that starts a set of maximum weight
	for i, r := range part {
		if unitOfWeight*r.Weight+behind[i] == total {
			first = i
		}
	}
	for k := range first {
		crossed[k] = true
	}
	for i, r := range part {
		r.Kept = r.some && !crossed[i]
	}
}

// consistent checks in one pass whether all readings agree, which is the usual case.
func (q *inquiry) consistent(part []*point) bool {
	var top *point
	for _, r := range part {
		if top != nil && (r.up < top.low || q.p.tooFast(top, r)) {
			return false
		}
		if top == nil || r.low >= top.low {
			top = r
		}
	}
	return true
}

// settle marks the readings that contradict no other reading. Every heaviest set contains these readings, so the
// search never needs to skip them. The work is then quadratic only around contradictions.
func (q *inquiry) settle(part []*point) {
	n := len(part)
	least := make([]int64, n) // running minimum of X, allowing for rounding
	high := part[0].low       // greatest lower bound among earlier readings
	for i, r := range part {
		r.settled = r.up >= high
		high = max(high, r.low)
		least[i] = r.X + r.half
		if i > 0 {
			least[i] = min(least[i], least[i-1])
		}
	}
	up := part[n-1].up // smallest upper bound among later readings
	for i := n - 1; i >= 0; i-- {
		r := part[i]
		r.settled = r.settled && r.low <= up
		up = min(up, r.up)
		for m := i - 1; m >= 0 && !q.p.never(least[m], part[m].Day, r); m-- {
			if q.p.tooFast(part[m], r) {
				part[m].settled, r.settled = false, false
			}
		}
	}
}

// never is a shortcut for the speed check. It considers all readings of at least x mm that were taken on or before
// the given day. If it returns true, none of them implies an excessive speed when compared with r.
func (p *Params) never(x, day int64, r *point) bool {
	return r.X-r.half-x <= min(p.Rate, p.RateImpossible)*kmMM*max(1, r.Day-day-3)
}

// inBand reports whether the second reading is lower than the first, but close enough for their intervals to
// overlap. The second reading must be the later one.
func inBand(a, e *point) bool { return e.low < a.low && a.low <= e.up }

// lane holds the fields that the edges method reads for every pair of readings, packed for cache locality.
type lane struct {
	low, up, x, near, far, day, weight int64
	settled                            bool
}

func lanes(part []*point) []lane {
	ls := make([]lane, len(part))
	for i, r := range part {
		ls[i] = lane{r.low, r.up, r.X, r.X - r.half, r.X + r.half, r.Day, r.Weight, r.settled}
	}
	return ls
}

// edges calls f for each possible step from reading i to a later reading or to the end, and passes the weight that
// the step adds. It stops at the first reading that contradicts no other, because no heaviest path skips such a
// reading.
func (q *inquiry) edges(part []*point, ls []lane, i int, f func(j int, gain int64)) {
	a := ls[i]
	band := int64(0)
	// These limits are cheap to test, and rule out most pairs of readings before the exact checks run.
	rate := min(q.p.Rate, q.p.RateImpossible) * kmMM
	leap, leapDay := q.p.JumpDistance*mileMM, q.p.JumpYear*mileMM/365
	for j := i + 1; j < len(ls); j++ {
		b := &ls[j]
		if b.low < a.low {
			if a.low <= b.up {
				band += b.weight
			}
			continue
		}
		days := max(1, b.day-a.day-3)
		if b.near-a.far > rate*days && q.p.tooFast(part[i], part[j]) {
			continue
		}
		gain := unitOfWeight * (band + b.weight)
		if b.x-a.x >= leap && b.x-a.x > leapDay*days && q.p.jump(part[i], part[j]) {
			gain--
		}
		f(j, gain)
		if b.settled {
			return
		}
	}
	f(len(part), unitOfWeight*band)
}
