package judge

import (
	"slices"
	"sort"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/cases"
)

// level describes an odometer rollback that an arbitrator established in a dispute. The decision corrects only
// specific readings. The other readings of the same odometer are still too low by the distance that was removed.
// This distance is called the shortfall.
type level struct {
	anchor  point // the reading that the decision concerns, at its corrected mileage
	missing int64 // the shortfall in mm
}

// raise adds the shortfall of each established rollback to the readings that are still too low. Readings taken after
// the odometer was restored are unchanged.
func (q *inquiry) raise() {
	if len(q.h.RolledBack) == 0 {
		return
	}
	raised := false
	lift := func(r *point, missing int64) {
		r.shift(r.off + missing)
		r.Missing, raised = missing, true
	}
	for _, part := range q.parts {
		levels := q.levels(part)
		if len(levels) == 0 {
			continue
		}
		tops := topsBefore(part)
		for _, l := range levels {
			anchor := &l.anchor
			for k := firstOf(part, anchor.Day) - 1; k >= 0; k-- {
				r, top := part[k], tops[k]
				if top == nil || r.By != "" || r.Missing > 0 || !q.p.below(top, r, l.missing) ||
					q.p.contradict(top, r.higher(l.missing)) != "" || q.p.contradict(r.higher(l.missing), anchor) != "" {
					break
				}
				lift(r, l.missing)
				anchor = r
			}
		}
		var anchor *point
		missing, next := int64(0), 0
		for _, r := range part {
			for ; next < len(levels) && levels[next].anchor.Day <= r.Day; next++ {
				anchor, missing = &levels[next].anchor, levels[next].missing
			}
			if anchor != nil && r.By == "" && r.Missing == 0 && q.p.below(anchor, r, missing) {
				lift(r, missing)
				if r.X > anchor.X {
					// If the raised reading is still too low, it is an entry error or a further rollback, so it is
					// not used as the anchor.
					anchor = r
				}
			}
		}
	}
	if raised {
		q.order()
	}
}

// below reports whether the shortfall should be added to r. This requires that r is lower than the earlier reading,
// and that the raised value would not imply an excessive speed.
func (p *Params) below(before, r *point, missing int64) bool {
	return r.up < before.low && !p.tooFast(before, r.higher(missing))
}

func (r *point) higher(mm int64) *point {
	h := *r
	h.shift(r.off + mm)
	return &h
}

// levels lists the rollbacks that decisions have established in a part, sorted by day.
func (q *inquiry) levels(part []*point) (levels []level) {
	for _, e := range q.h.Effects {
		r := q.byHash[e.Target]
		if r == nil || r.By != e.By || r.Part != part[0].Part || !slices.Contains(q.h.RolledBack, e.Case) {
			continue
		}
		l := level{anchor: *r, missing: r.mm - r.Entered.Value*scalar.Length(r.Entered.Unit)}
		if e.Kind == cases.Excluded {
			l.missing = q.fallTo(part, r)
			l.anchor.shift(r.off + l.missing)
		}
		if l.missing > q.p.tol(r.Effective.Unit) {
			levels = append(levels, l)
		}
	}
	sort.SliceStable(levels, func(i, j int) bool { return levels[i].anchor.Day < levels[j].anchor.Day })
	for i := 1; i < len(levels); i++ {
		levels[i].follow(&levels[i-1], part)
	}
	return levels
}

// follow raises the shortfall of l to match the previous rollback. Two conditions must hold: the shortfall of l is
// only an estimate, and the odometer was not restored between the two readings that the decisions concern.
func (l *level) follow(before *level, part []*point) {
	more := before.missing - l.missing
	between := part[firstOf(part, before.anchor.Day):firstOf(part, l.anchor.Day)]
	if l.anchor.Status == Excluded && more > 0 && !slices.ContainsFunc(between, func(r *point) bool { return r.up >= before.anchor.low }) {
		l.missing += more
		l.anchor.shift(l.anchor.off + more)
	}
}

// fallTo estimates the minimum size of a rollback when the decision excluded r without giving a true value. It
// measures the decrease from the last trustworthy reading to r. A reading counts as trustworthy if it is consistent
// with its predecessor.
func (q *inquiry) fallTo(part []*point, r *point) int64 {
	k, lowest := firstOf(part, r.Day)-1, r.X
	for ; k > 0 && q.p.contradict(part[k-1], part[k]) != ""; k-- {
		lowest = min(lowest, part[k].X)
	}
	if k < 0 {
		return 0
	}
	return part[k].X - lowest
}

// firstOf returns the position of the first reading on or after a day.
func firstOf(part []*point, day int64) int {
	return sort.Search(len(part), func(i int) bool { return part[i].Day >= day })
}

// topsBefore returns, for each reading, the highest reading on earlier days.
func topsBefore(part []*point) []*point {
	tops := make([]*point, len(part))
	var top, ofDay *point
	for i, r := range part {
		if i > 0 && part[i-1].Day != r.Day && (top == nil || ofDay.X >= top.X) {
			top = ofDay
		}
		tops[i], ofDay = top, r // a day's last reading is its highest
	}
	return tops
}
