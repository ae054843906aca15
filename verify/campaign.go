package verify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Campaign summarises a recall campaign. Each vehicle's recall records are also in the campaign's history, so that
// history is enough to determine progress.
type Campaign struct {
	AsOf    int64 // ms since 1970 UTC
	Recalls []Recall
}

// Recall is a recall published under the campaign's number. A campaign almost always has exactly one recall.
type Recall struct {
	Published *record.Record
	Status    cases.Status
	Vehicles  []cases.Status // status of each affected vehicle, in log order
}

// CampaignCases lists the cases of a campaign and its vehicles in log order, evaluated at asOf (ms).
func CampaignCases(b cases.Book, subject string, vehicles []string, asOf int64) []cases.Status {
	all := cases.Statuses(b, subject, asOf)
	for _, v := range vehicles {
		for _, s := range cases.Statuses(b, v, asOf) {
			if s.Campaign == subject {
				all = append(all, s)
			}
		}
	}
	slices.SortStableFunc(all, func(x, y cases.Status) int { return cmp.Compare(x.Index, y.Index) })
	return all
}

// CampaignVehicles returns the sorted subjects of the vehicles in a campaign's records.
func CampaignVehicles(records []judge.Entry) (vehicles []string) {
	for _, e := range records {
		if v := e.Record.Vehicle(); v != "" {
			vehicles = append(vehicles, v)
		}
	}
	slices.Sort(vehicles)
	return slices.Compact(vehicles)
}

// CampaignOf summarises a campaign from its records and cases.
func CampaignOf(records []judge.Entry, all []cases.Status, asOf int64) *Campaign {
	published, named := map[string]*record.Record{}, map[string][]cases.Status{}
	for _, e := range records {
		published[e.Hash] = e.Record
	}
	c := &Campaign{AsOf: asOf}
	for _, s := range all {
		if s.Campaign != "" {
			named[s.Case] = append(named[s.Case], s)
		} else if r := published[s.Case]; r != nil { // an unverified response from a node may omit the record
			c.Recalls = append(c.Recalls, Recall{Published: r, Status: s})
		}
	}
	for i := range c.Recalls {
		c.Recalls[i].Vehicles = named[c.Recalls[i].Status.Case]
	}
	return c
}

func isCampaign(subject string) bool { return strings.HasPrefix(subject, "campaign/") }
