package demo

import (
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
)

// saveSegments saves the example segments of three owners, each with a campaign that precedes the example facts.
func saveSegments(w *world) {
	admin := w.users["administrator"]
	d := admin.desk
	for _, function := range []authz.Function{segments.AllFunctions, authz.Marketing, authz.AfterSales} {
		sources, err := d.Segments.Sources(w.ctx, admin.Principal, function)
		w.check(err)
		for _, example := range sources.Examples() {
			id, err := d.Segments.Create(w.ctx, admin.Principal, drafts.NewID(d.DB.Now()), segments.Segment{
				Name:   example.Label().String(),
				Filter: segments.Filter{Function: function, Purpose: example.Purpose, Conditions: example.Conditions},
			})
			w.check(err)
			plan := segments.Plan{Segment: id, Name: "Personal invitation", Sent: day(-14), Days: 30}
			_, err = d.Segments.StartCampaign(w.ctx, admin.Principal, drafts.NewID(d.DB.Now()), plan)
			w.check(err)
		}
	}
}
