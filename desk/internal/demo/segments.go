package demo

import (
	"fmt"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

// saveSegments saves the example segments of three functions, each with a recent campaign. It adds a segment of loyal
// customers, whose campaigns span several months and have a control group.
func saveSegments(w *world) {
	for _, role := range customerDataRoles {
		w.today(func() {
			admin := w.users[role]
			for _, function := range []authz.Function{segments.AllFunctions, authz.Marketing, authz.AfterSales} {
				sources, err := admin.desk.Segments.Sources(w.ctx, admin.Principal, function)
				w.check(err)
				for _, example := range sources.Examples() {
					// Only the garage has customers with vehicles, which the log's facts need.
					if function == segments.AllFunctions && admin.desk.Member != garage {
						continue
					}
					filter := segments.Filter{Function: function, Purpose: example.Purpose, Conditions: example.Conditions}
					w.addSegment(admin, segments.Segment{Name: example.Label().String(), Filter: filter},
						segments.Plan{Name: "Personal invitation", Sent: w.day(-28), Days: 30, ControlPercent: 20})
				}
			}
			gold := segments.Filter{
				Function: segments.AllFunctions, Purpose: consent.Marketing,
				Conditions: []segments.Condition{{Kind: "loyalty", Field: "tier", Operator: segments.Contains, Value: "Gold"}},
			}
			w.addSegment(admin, segments.Segment{Name: "Gold members", Filter: gold},
				segments.Plan{Name: "Tyre offer", Sent: w.day(-165), Days: 150, ControlPercent: 20},
				segments.Plan{Name: "Accessories voucher", Sent: w.day(-75), Days: 90, ControlPercent: 20})
		})
	}
	w.today(func() { w.addRecentCustomers(w.users["administrator"]) })
}

// addRecentCustomers gives each function that holds facts about customers a segment of those with a recent fact.
func (w *world) addRecentCustomers(admin user) {
	for _, name := range slices.Sorted(maps.Keys(facts.Kinds)) {
		if kind := facts.Kinds[name]; !kind.Document {
			recent := segments.Condition{Kind: name, Field: "date", Operator: segments.InLast, Value: "90"}
			if name == "sale" {
				recent.Value = "1095"
			}
			w.addSegment(admin, segments.Segment{
				Name:   fmt.Sprintf("%s, last %s days", facts.KindLabel(name), recent.Value),
				Filter: segments.Filter{Function: kind.Owner, Purpose: consent.ServiceCare, Conditions: []segments.Condition{recent}},
			})
		}
	}
}

func (w *world) addSegment(admin user, segment segments.Segment, campaigns ...segments.Plan) {
	id, err := admin.desk.Segments.Create(w.ctx, admin.Principal, w.newID(), segment)
	w.check(err)
	for _, plan := range campaigns {
		plan.Segment = id
		_, err = admin.desk.Segments.StartCampaign(w.ctx, admin.Principal, w.newID(), plan)
		w.check(err)
	}
}
