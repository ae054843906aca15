package judge

import "slices"

// Kinds of break.
const (
	Isolated  = "isolated"  // the readings contradict all others and are named as suspect
	Sustained = "sustained" // the mileage shifted to a new level and continued from there
	// Tied means that an equally credible series includes one of the omitted readings.
	Tied      = "tied"
	BothSides = "both_sides" // either of the two conflicting groups may be right
)

// Break is a sequence of consecutive readings that are omitted from the heaviest series. The heaviest series is the
// consistent set of readings with the greatest total weight. Only a break of kind Isolated marks its readings as
// suspect. The other kinds list two conflicting groups of readings, called sides, without choosing between them.
type Break struct {
	Kind        string
	Why         string   // drop, too_fast or impossible_speed
	From, To    string   // leaf hashes of the readings between which the mileage fell or jumped
	Amount      int64    // absolute distance between From and To, in mm
	OneDay      bool     // From and To were read on the same day, in an unknown order
	Readings    []string // leaf hashes of the readings omitted from the heaviest series
	Against     []string // leaf hashes of the kept readings that contradict the omitted readings
	Suggestions []Suggestion
}

// maxListed limits the total length of all Against lists, but each list may always have minListed entries. Only a
// history full of contradictions reaches these limits.
const (
	maxListed = 100_000
	minListed = 16
)

// findBreaks finds the breaks in each part of the history, using that part's heaviest series.
func (q *inquiry) findBreaks() {
	runs := 1
	for i, r := range q.judged {
		if !r.Kept && (i == 0 || q.judged[i-1].Kept) {
			runs++
		}
	}
	q.maxAgainst = max(minListed, maxListed/runs)
	for _, part := range q.parts {
		for i := 0; i < len(part); i++ {
			j := i
			for j < len(part) && !part[j].Kept {
				j++
			}
			if j > i {
				q.breaks = append(q.breaks, q.breakOf(part, i, j))
				i = j
			}
		}
		q.findSpeedBreaks(part)
	}
}

// findSpeedBreaks adds a break wherever two kept readings imply an excessive speed. The search for the heaviest
// series misses such a pair when one of the two is within the error margin (slack) of a third reading. Neither
// reading is named as suspect.
func (q *inquiry) findSpeedBreaks(part []*point) {
	if len(part) == 0 {
		return
	}
	least := part[0].X + part[0].half // lowest mileage so far
	for k, r := range part {
		if !r.Kept {
			continue
		}
		least = min(least, r.X+r.half)
		b := Break{Kind: BothSides, Readings: []string{r.Hash}, To: r.Hash}
		for m := k - 1; m >= 0 && len(b.Against) < q.maxAgainst; m-- {
			a := part[m]
			if q.p.never(least, a.Day, r) {
				break
			}
			if !a.Kept || !q.p.tooFast(a, r) {
				continue
			}
			if b.From == "" {
				b.From, b.Why, b.Amount, b.OneDay = a.Hash, q.p.contradict(a, r), r.X-a.X, unorderedSameDay(a, r)
			}
			b.Against = append(b.Against, a.Hash)
			a.BothSides, r.BothSides = true, true
		}
		if b.From != "" {
			q.breaks = append(q.breaks, b)
		}
	}
}

// breakOf determines which kind of break the readings part[i:j] form.
func (q *inquiry) breakOf(part []*point, i, j int) Break {
	run := part[i:j]
	b := Break{Kind: q.kindOf(part, i, j)}
	switch b.Kind {
	case Isolated, Tied, BothSides:
		for k := i; k < j; k++ {
			if !part[k].Confirmed {
				b.Suggestions = append(b.Suggestions, q.repairs(part, k)...)
			}
		}
	}
	for _, r := range run {
		b.Readings = append(b.Readings, r.Hash)
		r.Named = b.Kind == Isolated
		r.BothSides = b.Kind != Isolated
	}
	against := q.against(part, i, j, true)
	if len(against) == 0 && q.mutuallyConsistent(run) {
		against = q.against(part, i, j, false)
	}
	for _, r := range against {
		b.Against = append(b.Against, r.Hash)
		r.BothSides = r.BothSides || b.Kind != Isolated
	}
	from, to, why := q.gapOf(part, i, j, against)
	if from != nil {
		b.From, b.To, b.Why = from.Hash, to.Hash, why
		b.Amount, b.OneDay = max(from.X-to.X, to.X-from.X), unorderedSameDay(from, to)
	}
	return b
}

func unorderedSameDay(from, to *point) bool {
	return from.Day == to.Day && (from.DateOnly || to.DateOnly || from.Seconds >= to.Seconds)
}

func (q *inquiry) kindOf(part []*point, i, j int) string {
	run := part[i:j]
	for _, r := range run {
		if r.Confirmed {
			return BothSides
		}
	}
	for k, a := range run {
		for _, b := range run[k+1:] {
			if a.Day != b.Day && q.p.contradict(a, b) == "" {
				return Sustained
			}
		}
	}
	for _, r := range run {
		if r.some {
			return Tied
		}
	}
	for k := i; k < j; k++ {
		alone := q.outvoted(part, k) && (!q.peak(part, k) || keptBefore(part, k) && len(q.repairs(part, k)) > 0)
		if !alone {
			return BothSides
		}
	}
	return Isolated
}

// outvoted reports whether enough kept readings contradict part[k] to make it suspect. This requires either two
// readings from different authors or days, or one reading that an arbitrator confirmed. A single ordinary reading is
// not enough, because that reading could itself be wrong.
func (q *inquiry) outvoted(part []*point, k int) bool {
	var first *point
	for m, r := range part {
		if !r.Kept || q.compare(part, k, m) == "" {
			continue
		}
		if r.Confirmed || first != nil && (first.Author != r.Author || first.Day != r.Day) {
			return true
		}
		if first == nil {
			first = r
		}
	}
	return false
}

// peak reports whether part[k] is too high to be consistent with the kept readings. A reading that is too low is
// always wrong, but a reading that is too high may be a true value from before an odometer rollback.
func (q *inquiry) peak(part []*point, k int) bool {
	for m, r := range part {
		switch {
		case !r.Kept:
		case m < k && q.p.tooFast(r, part[k]), m > k && drop(part[k], r):
			return true
		}
	}
	return false
}

func keptBefore(part []*point, k int) bool {
	for _, r := range part[:k] {
		if r.Kept && r.Day < part[k].Day {
			return true
		}
	}
	return false
}

// compare calls contradict for the readings at two positions in a part, which may be given in either order.
func (q *inquiry) compare(part []*point, a, b int) string {
	if a > b {
		a, b = b, a
	}
	return q.p.contradict(part[a], part[b])
}

// against returns, in order, the other readings that contradict the readings part[i:j]. It returns at most
// q.maxAgainst readings, and prefers those nearest to part[i:j].
func (q *inquiry) against(part []*point, i, j int, kept bool) (rs []*point) {
	look := func(m int) {
		if kept && !part[m].Kept {
			return
		}
		for k := i; k < j; k++ {
			if q.compare(part, k, m) != "" {
				rs = append(rs, part[m])
				return
			}
		}
	}
	for before, after := i-1, j; (before >= 0 || after < len(part)) && len(rs) < q.maxAgainst; before, after = before-1, after+1 {
		if before >= 0 {
			look(before)
		}
		if after < len(part) {
			look(after)
		}
	}
	slices.SortFunc(rs, func(a, b *point) int {
		if earlier(a, b) {
			return -1
		}
		return 1
	})
	return rs
}

func (q *inquiry) mutuallyConsistent(run []*point) bool {
	for k, a := range run {
		for _, b := range run[k+1:] {
			if q.p.contradict(a, b) != "" {
				return false
			}
		}
	}
	return true
}

// gapOf finds the two readings between which the mileage fell. If the mileage did not fall, it finds the two
// readings between which the mileage jumped. It prefers adjacent readings. Otherwise it pairs a reading in part[i:j]
// with the nearest reading that contradicts it.
func (q *inquiry) gapOf(part []*point, i, j int, against []*point) (from, to *point, why string) {
	for m := max(i, 1); m <= j && m < len(part); m++ {
		if c := q.p.contradict(part[m-1], part[m]); c == Drop || c != "" && why == "" {
			from, to, why = part[m-1], part[m], c
			if c == Drop {
				return from, to, why
			}
		}
	}
	if why != "" {
		return from, to, why
	}
	isAgainst := map[*point]bool{}
	for _, r := range against {
		isAgainst[r] = true
	}
	for k := i; k < j; k++ {
		for d := 1; d < len(part); d++ {
			for _, m := range []int{k - d, k + d} {
				if m < 0 || m >= len(part) || !isAgainst[part[m]] && (m < i || m >= j) {
					continue
				}
				if c := q.compare(part, k, m); c != "" {
					return part[min(k, m)], part[max(k, m)], c
				}
			}
		}
	}
	return nil, nil, ""
}
