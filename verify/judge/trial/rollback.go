package main

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/verify/judge"
)

// rollbackTally counts the outcomes of a 40,000-mile rollback.
type rollbackTally struct {
	name        string
	cuts        int
	silent      int // not detected
	sustained   int // reported as a sustained shift, with both sides listed
	bothSides   int // reported as a break in which either side may be right
	namedLow    int // a false reading after the rollback is named as suspect
	namedHonest int // a true reading before the rollback is named as suspect
}

func (t *rollbackTally) add(o rollbackTally) {
	t.cuts += o.cuts
	t.silent += o.silent
	t.sustained += o.sustained
	t.bothSides += o.bothSides
	t.namedLow += o.namedLow
	t.namedHonest += o.namedHonest
}

// count judges a history in which the readings rs[cut:] have been rolled back, and counts the outcome.
func (t *rollbackTally) count(rs []entered, cut int) {
	t.cuts++
	j := judge.Judge(history(rs), judge.ParamsOf(nil), 0)
	low, honest := false, false
	for _, r := range j.Readings {
		if r.Named {
			before := r.Hash < name(cut)
			low, honest = low || !before, honest || before
		}
	}
	has := func(kind string) bool {
		return slices.ContainsFunc(j.Breaks, func(b judge.Break) bool { return b.Kind == kind })
	}
	switch {
	case honest:
		t.namedHonest++
	case low:
		t.namedLow++
	case has(judge.Sustained):
		t.sustained++
	case has(judge.BothSides):
		t.bothSides++
	case len(j.Breaks) == 0:
		t.silent++
	}
}

// places groups rollbacks by the readings that must be removed to make the history consistent. Readings on the same
// day count as one.
type places struct {
	two     rollbackTally // at least two readings on one side of the rollback
	oneEach rollbackTally // one reading on each side
	oneHigh rollbackTally // one reading before the rollback
	oneLow  rollbackTally // one reading after the rollback
	none    rollbackTally // no reading, because the car made up the removed distance before the next reading
}

func (p *places) rows() []*rollbackTally {
	return []*rollbackTally{&p.two, &p.oneEach, &p.oneHigh, &p.oneLow, &p.none}
}

// pair holds the days of two contradicting readings, before and after the rollback.
type pair [2]time.Time

// of classifies a rollback without using package judge.
func (p *places) of(high, low []entered) *rollbackTally {
	var pairs []pair
	for _, a := range high {
		for _, b := range low {
			if contradicts(a, b) {
				pairs = append(pairs, pair{a.day, b.day})
			}
		}
	}
	switch {
	case len(pairs) == 0:
		return &p.none
	case oneDay(pairs, 0):
		return &p.oneHigh
	case oneDay(pairs, 1):
		return &p.oneLow
	}
	// One reading of the first pair must be removed. Check whether also removing one reading from the other side
	// resolves all remaining pairs.
	for side := range 2 {
		rest := slices.DeleteFunc(slices.Clone(pairs), func(c pair) bool { return c[side].Equal(pairs[0][side]) })
		if oneDay(rest, 1-side) {
			return &p.oneEach
		}
	}
	return &p.two
}

// oneDay reports whether all pairs share the same day on the given side of the rollback.
func oneDay(pairs []pair, side int) bool {
	return !slices.ContainsFunc(pairs, func(c pair) bool { return !c[side].Equal(pairs[0][side]) })
}

// rollbacks injects a rollback at every position of each series.
func rollbacks(all []series) *places {
	const back = 40_000
	p := &places{rollbackTally{name: "two or more of one side"}, rollbackTally{name: "one of each"}, rollbackTally{name: "one before"}, rollbackTally{name: "one after"}, rollbackTally{name: "none"}}
	for _, s := range all {
		for cut := 1; cut < len(s.readings); cut++ {
			rs := s.entered()
			if rs[cut].value < back+2 || rs[cut].day.Equal(rs[cut-1].day) {
				continue
			}
			for i := cut; i < len(rs); i++ {
				rs[i].value -= back
			}
			p.of(rs[:cut], rs[cut:]).count(rs, cut)
		}
	}
	return p
}
