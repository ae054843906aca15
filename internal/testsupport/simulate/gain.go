package simulate

import "github.com/milepost-log/milepost/verify/buyer"

// Gain lists the ways in which one answer is better for a seller than another.
type Gain struct {
	Yes           bool // the verdict became Yes
	Softened      bool // the verdict is no longer No
	LowerMinimum  bool // the dashboard may show less
	LowerDistance bool // the distance covered is lower
}

// Compare returns what a seller has gained from one answer to the next.
func Compare(before, after *buyer.Answer) Gain {
	lower := func(before, after *int64) bool { return before != nil && (after == nil || *after < *before) }
	return Gain{
		Yes:           before.State != buyer.Yes && after.State == buyer.Yes,
		Softened:      before.State == buyer.No && after.State != buyer.No,
		LowerMinimum:  after.State != buyer.No && lower(before.DashboardAtLeastKM, after.DashboardAtLeastKM),
		LowerDistance: lower(before.TotalKM, after.TotalKM),
	}
}

// Answer returns the buyer's answer at h.Now.
func (h *History) Answer(q buyer.Question) *buyer.Answer {
	q.VIN, q.Now = Subject, h.Now
	return buyer.Of(h.Report(), q)
}
