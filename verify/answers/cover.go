package answers

import (
	"cmp"
	"slices"
	"sort"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// States of a warranty cover.
const (
	CoverAhead     = "ahead"     // not yet started
	CoverInForce   = "in_force"  // within both its dates and its distance limit
	CoverExpired   = "expired"   // past its last day
	CoverSold      = "sold"      // ended by a change of owner, because the cover is not transferable
	CoverExhausted = "exhausted" // past its distance limit
	CoverUnclear   = "unclear"   // the cover has a distance limit, but the mileage is unknown
)

// Cover describes one of the vehicle's warranties, as the manufacturer last recorded it.
type Cover struct {
	Coverage     string   `json:"coverage"`
	State        string   `json:"state" enum:"ahead|in_force|expired|sold|exhausted|unclear"`
	Starts       string   `json:"starts"`
	Ends         string   `json:"ends"`
	LimitKM      int64    `json:"limit_km,omitempty"`
	Groups       []string `json:"parts_groups"`
	Exclusions   []string `json:"exclusions,omitempty"`
	Transferable bool     `json:"transferable,omitempty" doc:"whether the cover transfers to a new owner"`
	Author       string   `json:"author"`
	Record       string   `json:"record" doc:"leaf hash of the warranty.cover"`

	Sale *Transfer `json:"sale,omitempty" doc:"the change of owner that ended it"`
}

// Transfer is a change of owner.
type Transfer struct {
	Kind   string `json:"kind" enum:"sale|lease_end|inheritance|repossession|resale|export"`
	Day    string `json:"day"`
	Record string `json:"record" doc:"leaf hash"`
}

// Claim is a warranty claim, together with the state that each warranty was in when the failure occurred.
type Claim struct {
	Record string  `json:"record" doc:"leaf hash of the warranty.claim"`
	Day    string  `json:"failure_day" doc:"as stated in the claim"`
	KM     *int64  `json:"km,omitempty" doc:"mileage of the reading that the claim refers to"`
	Doubt  bool    `json:"doubt,omitempty" doc:"that reading contradicts others, or was set aside"`
	Covers []Cover `json:"covers,omitempty" doc:"state of each coverage at that date and reading"`
}

func (h *history) claims() (out []Claim) {
	for _, e := range h.in.Workshop {
		if e.Record == nil || e.Record.Type != rectype.WarrantyClaim {
			continue
		}
		day, at := e.Record.Body.Get("failure_date").Str, h.at(e.Record.Body.Get("reading_ref").Str)
		out = append(out, Claim{Record: e.Hash, Day: day, KM: at.km(), Doubt: at.doubt, Covers: h.covers(day, at)})
	}
	return out
}

// coverages indexes the cover records by coverage and start date. Within a coverage, a new record supersedes any
// previous record with the same or a later start date. The function returns the number of coverages omitted because
// of maxCovers.
func (h *history) coverages() (more int) {
	at := map[string]int{}
	for _, e := range h.in.Workshop {
		if e.Record == nil || e.Record.Type != rectype.WarrantyCover {
			continue
		}
		b := e.Record.Body
		c := Cover{
			Coverage: b.Get("coverage").Str, Starts: b.Get("starts").Str, Ends: b.Get("ends").Str, LimitKM: b.Get("limit_km").Int, Groups: b.Get("parts_groups").Strings(),
			Exclusions: b.Get("exclusions").Strings(), Transferable: b.Get("transferable").Int == 1, Author: e.Record.Author, Record: e.Hash,
		}
		i, seen := at[c.Coverage]
		if !seen {
			i = len(at)
			at[c.Coverage] = i
			if i < maxCovers {
				h.covered = append(h.covered, nil)
			}
		}
		if i < maxCovers {
			list := h.covered[i]
			for len(list) > 0 && list[len(list)-1].Starts >= c.Starts {
				list = list[:len(list)-1]
			}
			h.covered[i] = append(list, c)
		}
	}
	return max(0, len(at)-maxCovers)
}

// covers returns the state of each warranty coverage at the given date and mileage. For each coverage, it uses the
// latest record whose cover had started by that date. If no cover had started yet, it uses the latest record.
func (h *history) covers(day string, now mileage) (out []Cover) {
	for _, list := range h.covered {
		begun := sort.Search(len(list), func(i int) bool { return list[i].Starts > day })
		if begun == 0 {
			begun = len(list)
		}
		c := list[begun-1]
		c.setState(day, now, h.transfers)
		out = append(out, c)
	}
	return out
}

func (c *Cover) setState(day string, now mileage, transfers []Transfer) {
	next := sort.Search(len(transfers), func(i int) bool { return transfers[i].Day > c.Starts })
	if !c.Transferable && next < len(transfers) && transfers[next].Day <= min(day, c.Ends) {
		c.State, c.Sale = CoverSold, &transfers[next]
		return
	}
	switch {
	case day > c.Ends:
		c.State = CoverExpired
	case day < c.Starts:
		c.State = CoverAhead
	case c.LimitKM > 0 && (!now.known || now.doubt || now.part > 0):
		c.State = CoverUnclear
	case c.LimitKM > 0 && now.mm > c.LimitKM*kilometre:
		c.State = CoverExhausted
	default:
		c.State = CoverInForce
	}
}

// otherOwner lists the kinds of vehicle.sold and ownership.changed record that transfer the vehicle to a new owner.
var otherOwner = []string{"sale", "lease_end", "inheritance", "repossession", "resale", "export"}

// OtherOwner reports whether a record transfers the vehicle to a new owner. Scrapping, theft and recovery do not.
func OtherOwner(r *record.Record) bool {
	return (r.Type == rectype.VehicleSold || r.Type == rectype.OwnershipChanged) &&
		slices.Contains(otherOwner, r.Body.Get("kind").Str)
}

// A sale recorded within firstSaleDays of the first sale or lease is treated as the same transaction.
const firstSaleDays = 31

// changesOfOwner lists the transfers after the first sale.
func (h *history) changesOfOwner() (out []Transfer) {
	first := ""
	for _, e := range h.of(rectype.VehicleSold, rectype.OwnershipChanged) {
		switch kind := e.Body.Get("kind").Str; {
		case kind == "first_sale" || kind == "lease_start":
			first = cmp.Or(first, e.day)
		case kind == "sale" && first != "" && e.day <= days(first, firstSaleDays):
		case slices.Contains(otherOwner, kind):
			out = append(out, Transfer{kind, e.day, e.hash})
		}
	}
	// Sort again, because local dates from different time zones may be out of order.
	slices.SortStableFunc(out, func(a, b Transfer) int { return cmp.Compare(a.Day, b.Day) })
	return out
}
