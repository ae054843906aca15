package mileage

import (
	"cmp"
	"math"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// StillHeld is the end of a holding that no record has ended.
const StillHeld = math.MaxInt64

// stockDays is the longest time between two sales by one member that count as one holding. A dealer may record both
// its purchase and its resale as a change of owner.
const stockDays = 180

// Holding is a period in which a member had the vehicle for sale, according to the records of trades.
type Holding struct {
	Member   string
	From, To int64
	Bought   bool // a purchase began the holding; otherwise it began at an unknown time up to From
}

// Holdings lists the holdings in order of their dates. A trade counts even if its record was withdrawn or found false.
func (a *Analysis) Holdings() (all []Holding) {
	for _, e := range a.View.trades() {
		member, day, buys := e.Record.Author, e.day, isPurchase(e.Record)
		if n := len(all) - 1; n >= 0 {
			switch last := &all[n]; {
			case last.Member == member && buys && (last.To == StillHeld || last.From == day):
				last.Bought, last.To = true, StillHeld
				continue
			case last.Member == member && !buys && day-last.To <= stockDays:
				last.To = day
				continue
			case last.To == StillHeld:
				last.To = day
			}
		}
		next := Holding{Member: member, From: day, To: day}
		if buys {
			next.To, next.Bought = StillHeld, true
		}
		all = append(all, next)
	}
	return all
}

// trade is the record of a purchase or sale, with its date after any correction.
type trade struct {
	entry
	day int64
}

func (v *View) trades() (all []trade) {
	for hash, e := range v.history.byHash {
		if !isTrade(e.Record) && !isPurchase(e.Record) {
			continue
		}
		t := trade{e, Day(cmp.Or(v.history.inForce(e).Record, e.Record).EventTime)}
		if p, isReading := v.points[hash]; isReading && hasValue(p.Reading) {
			t.day = p.Day
		}
		all = append(all, t)
	}
	slices.SortFunc(all, func(x, y trade) int { return cmp.Or(cmp.Compare(x.day, y.day), cmp.Compare(x.Index, y.Index)) })
	return all
}

func isPurchase(r *record.Record) bool {
	if r.Type == rectype.OwnershipChanged {
		return slices.Contains([]string{"lease_end", "repossession"}, r.Body.Get("kind").Str)
	}
	return r.Body.Get("purpose").Str == "purchase"
}

// Precedes reports whether a decrease came to light on the day of the purchase, so that it may be the seller's doing.
func (h Holding) Precedes(s Step) bool {
	return h.Bought && s.To.Day == h.From && s.From.Day < h.From && !(s.To.atSale && s.To.Author == h.Member)
}

// Covers reports whether a decrease may have happened during the holding. A decrease that follows the holder's last
// day is not attributed to it.
func (h Holding) Covers(s Step) bool {
	atOwnSale := s.To.atSale && s.To.Author == h.Member && s.To.Day == h.To
	return atOwnSale || s.To.Day >= h.From && s.From.Day < h.To && !h.Precedes(s)
}

// Contradictions lists the unexpired anomalies of all views, each pair of readings once. A decrease remains in the
// list after an arbitrator has confirmed the rollback and removed the lower reading.
func (a *Analysis) Contradictions() (all []Anomaly) {
	add := func(x Anomaly) {
		i := slices.IndexFunc(all, func(y Anomaly) bool { return x.From.Hash == y.From.Hash && x.To.Hash == y.To.Hash })
		if i < 0 {
			all = append(all, x)
		} else if x.Unexplained() {
			all[i] = x
		}
	}
	for _, v := range a.Views {
		for _, x := range v.Anomalies {
			if !x.Expired {
				add(x)
			}
		}
	}
	for _, x := range a.decidedRollbacks() {
		// The readings after the one that was removed show the same decrease again.
		all = slices.DeleteFunc(all, func(y Anomaly) bool { return y.From.Hash == x.From.Hash && y.Distance() < 0 })
		add(x)
	}
	return all
}

// Unexplained reports whether the anomaly is a decrease without an innocent explanation.
func (x *Anomaly) Unexplained() bool { return x.Cause == Rollback || x.Cause == Repeated }

// decidedRollbacks returns the decreases, as they were entered, that ended in a reading which an arbitrator found to
// be false in a dispute about a rollback.
func (v *View) decidedRollbacks() (all []Anomaly) {
	rollbacks := cases.RolledBack(v.history.meaning.Cases)
	for _, e := range v.history.meaning.Effects {
		to, known := v.points[e.Target]
		if !known || e.Kind == cases.Confirmed || !slices.Contains(rollbacks, e.Case) {
			continue
		}
		earlier := v.judged.without(func(p Point) bool {
			return p.Day >= to.Day || to.Status == judge.Judged && p.Segment != to.Segment
		})
		if len(earlier) == 0 {
			continue
		}
		x := Anomaly{Step: Step{earlier.last(), to}, Cause: Rollback}
		x.From.Distance, x.To.Distance = x.From.Displayed(), Length(to.Entered)
		if -x.Distance() > smallDifference {
			all = append(all, x)
		}
	}
	return all
}
