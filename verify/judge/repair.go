package judge

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/milepost-log/milepost/internal/scalar"
)

// Kinds of entry error.
const (
	Transposed   = scalar.Transposed   // two neighbouring digits swapped
	UnitMixed    = scalar.UnitMixed    // miles entered as kilometres, or the reverse
	ExtraDigit   = scalar.ExtraDigit   // one digit too many
	MissingDigit = scalar.MissingDigit // one digit missing
	DigitTypo    = scalar.WrongDigit   // one digit wrong
)

// Suggestion is a value that the author may have intended. It is never applied automatically.
type Suggestion struct {
	Record string // leaf hash of the reading
	Kind   string
	Value  int64
	Unit   string
}

// Intended lists every value that one entry error could have turned into the given value. It does not consider the
// vehicle's history, and leaves the field Record empty.
func Intended(value int64, unit string) (all []Suggestion) {
	for _, c := range scalar.Typos(value, unit) {
		all = append(all, Suggestion{Kind: c.Kind, Value: c.Value, Unit: c.Unit})
	}
	return all
}

// maxSuggestions is the maximum number of suggestions for one reading.
const maxSuggestions = 3

type candidate struct {
	scalar.Typo
	x       int64
	outside bool  // the value agrees with a neighbour only because of the error margin
	off     int64 // distance in mm from the value interpolated between the neighbours
}

// repairs suggests values that the author of part[k] may have intended, best first. Each value differs from the
// reading by one entry error and contradicts no neighbouring reading. A missing final digit cannot be recovered. It
// is assumed to be 0, because people tend to round.
func (q *inquiry) repairs(part []*point, k int) []Suggestion {
	n := q.neighboursOf(part, k)
	var fits []candidate
	for _, t := range scalar.Typos(part[k].Entered.Value, part[k].Entered.Unit) {
		if c := (candidate{Typo: t}); q.fit(part[k], n, &c) {
			fits = append(fits, c)
		}
	}
	slices.SortFunc(fits, func(a, b candidate) int {
		return cmp.Or(last(a.outside, b.outside), cmp.Compare(a.Rank, b.Rank), last(a.Guessed, b.Guessed),
			cmp.Compare(a.off, b.off), cmp.Compare(a.Value, b.Value), cmp.Compare(a.Kind, b.Kind))
	})
	var best []candidate
	tol := q.p.tol(part[k].Effective.Unit)
	var out []Suggestion
	for _, c := range fits {
		if len(out) == maxSuggestions {
			break
		}
		if !slices.ContainsFunc(best, func(b candidate) bool {
			return b.Value == c.Value && b.Unit == c.Unit || b.Kind == c.Kind && max(b.x-c.x, c.x-b.x) <= tol
		}) {
			best = append(best, c)
			out = append(out, Suggestion{part[k].Hash, c.Kind, c.Value, c.Unit})
		}
	}
	return out
}

// last compares booleans so that true sorts after false.
func last(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// neighbours holds the readings that a suggested value must agree with. These are all readings on the same day, and
// the nearest earlier and later ones. They are chosen both from the kept readings and from the other side of the
// break.
type neighbours struct {
	earlier, later []*point // nearest first
	day            []*point
}

// neighboursOf returns the neighbours of part[k]. If no kept reading has more weight than part[k], the neighbours
// include readings from the other side of the break. Otherwise a suggested value could agree with the kept readings
// and still fail to resolve the break.
func (q *inquiry) neighboursOf(part []*point, k int) (n neighbours) {
	outdone := !part[k].some && slices.ContainsFunc(part, func(r *point) bool { return r.Kept && q.contradicting(part[k], r) })
	side := func(m, step int) (rs []*point) {
		kept, other := false, outdone // whether each kind of neighbour has been found
		for ; m >= 0 && m < len(part) && !(kept && other); m += step {
			r, found := part[m], &other
			if r.Kept {
				found = &kept
			}
			switch {
			case *found, !r.Kept && !(r.some && q.contradicting(part[k], r)):
			case r.Day == part[k].Day:
				n.day = append(n.day, r)
			default:
				*found = true
				rs = append(rs, r)
			}
		}
		return rs
	}
	n.earlier, n.later = side(k-1, -1), side(k+1, 1)
	return n
}

// contradicting reports whether two readings, given in either order, contradict each other.
func (q *inquiry) contradicting(a, b *point) bool {
	if earlier(b, a) {
		a, b = b, a
	}
	return q.p.contradict(a, b) != ""
}

// fit scores a candidate against the neighbours. It returns false if any neighbour contradicts the candidate.
func (q *inquiry) fit(r *point, n neighbours, c *candidate) bool {
	m := *r
	m.place(&q.p, c.Value, c.Unit)
	c.x = m.X
	for _, near := range [][]*point{n.earlier, n.day, n.later} {
		for _, o := range near {
			if q.contradicting(&m, o) {
				return false
			}
			c.outside = c.outside || o.Day < m.Day && m.X < o.X || o.Day > m.Day && m.X > o.X
		}
	}
	at := m.X
	switch {
	case len(n.earlier) > 0 && len(n.later) > 0:
		a, b := n.earlier[0], n.later[0]
		at = a.X + scale(b.X-a.X, r.Day-a.Day, b.Day-a.Day)
	case len(n.earlier) > 0:
		at = n.earlier[0].X
	case len(n.later) > 0:
		at = n.later[0].X
	}
	c.off = max(m.X-at, at-m.X)
	return true
}

// scale returns d * part / whole, rounded towards zero. It requires 0 <= part <= whole and whole > 0.
func scale(d, part, whole int64) int64 {
	if d < 0 {
		return -scale(-d, part, whole)
	}
	hi, lo := bits.Mul64(uint64(d), uint64(part))
	v, _ := bits.Div64(hi, lo, uint64(whole))
	return int64(v)
}
