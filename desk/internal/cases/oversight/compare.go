package oversight

import (
	"cmp"
	"math"
	"slices"
)

const (
	// confidence is the level of every interval.
	confidence = 0.95
	// falseAlarm limits the probability that any member stands out in one pattern, if all members of a kind have the
	// same true rate.
	falseAlarm = 0.01
	// minVehicles is the least count with which a member can stand out. One seller's fraud can affect two vehicles.
	minVehicles = 3
)

// Share is a number of vehicles among a larger number.
type Share struct{ Count, Of int }

// Rate returns the share as a fraction. Of must be positive.
func (s Share) Rate() float64 { return float64(s.Count) / float64(s.Of) }

// Interval returns the exact (Clopper–Pearson) 95% confidence interval of the rate. Approximate intervals are too
// narrow for small counts, which would make small members look worse than they are.
func (s Share) Interval() (low, high float64) {
	return s.lowerLimit(), 1 - Share{s.Of - s.Count, s.Of}.lowerLimit()
}

func (s Share) lowerLimit() float64 {
	if s.Count == 0 {
		return 0
	}
	low, high := 0.0, s.Rate()
	for range 30 {
		if middle := (low + high) / 2; s.logTail(middle) < math.Log((1-confidence)/2) {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}

// logTail returns the logarithm of the binomial probability of at least s.Count, given a true rate. The rate must be
// positive and below s.Rate(), so that the terms of the sum decrease.
func (s Share) logTail(rate float64) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}
	first := logFactorial(s.Of) - logFactorial(s.Count) - logFactorial(s.Of-s.Count) +
		float64(s.Count)*math.Log(rate) + float64(s.Of-s.Count)*math.Log1p(-rate)
	sum, term := 1.0, 1.0
	for k := s.Count; k < s.Of && term > 1e-12; k++ {
		term *= float64(s.Of-k) / float64(k+1) * rate / (1 - rate)
		sum += term
	}
	return first + math.Log(sum)
}

// Comparison sets one member's share beside that of all other members of its kind.
type Comparison struct {
	Member    string
	Own       Share
	Peers     Share // Of is 0 if there is no comparable member
	StandsOut bool  // chance is an unlikely explanation of the difference

	// surprise is minus the logarithm of the probability of so high a count, if the member's true rate were the upper
	// limit of its peers' interval. It is 0 if the member's rate is not above that limit.
	surprise float64
}

// Compare ranks the members by one of the Patterns, with the least likely excess first. Members are comparable if
// kindOf returns the same text for them.
func (t Tally) Compare(figure Figure, kindOf func(member string) string) (all []Comparison) {
	totals := map[string]Share{}
	for member, figures := range t {
		if own := (Share{figures[figure], figures[figure.Base()]}); own.Of > 0 {
			total := totals[kindOf(member)]
			totals[kindOf(member)] = Share{total.Count + own.Count, total.Of + own.Of}
			all = append(all, Comparison{Member: member, Own: own})
		}
	}
	threshold := -math.Log(falseAlarm / float64(len(all))) // every member is tested, so each test must be stricter
	for i := range all {
		c, total := &all[i], totals[kindOf(all[i].Member)]
		if c.Peers = (Share{total.Count - c.Own.Count, total.Of - c.Own.Of}); c.Peers.Of == 0 || c.Own.Count == 0 {
			continue
		}
		if _, usual := c.Peers.Interval(); c.Own.Rate() > usual {
			c.surprise = -c.Own.logTail(usual)
		}
		c.StandsOut = c.Own.Count >= minVehicles && c.surprise > threshold
	}
	rank := map[bool]int{true: 1}
	slices.SortFunc(all, func(a, b Comparison) int {
		return cmp.Or(cmp.Compare(rank[b.StandsOut], rank[a.StandsOut]), cmp.Compare(b.surprise, a.surprise),
			cmp.Compare(b.Own.Count, a.Own.Count), cmp.Compare(a.Member, b.Member))
	})
	return all
}
