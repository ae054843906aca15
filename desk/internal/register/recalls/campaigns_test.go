package recalls

import (
	"fmt"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

func TestPagesListEachVehicleInAStateOnce(t *testing.T) {
	c := Campaign{Vehicles: map[string]*Vehicle{}}
	var want, got []string
	for i := range 2*store.PageSize + 1 {
		vin := fmt.Sprintf("%03d", i)
		c.Vehicles[vin], c.Vehicles[vin+"R"] = &Vehicle{State: "open"}, &Vehicle{State: "remedied"}
		want = append(want, vin)
	}
	for page := c.Page("open", ""); ; page = c.Page("open", page.Next) {
		if got = append(got, page.Items...); page.Next == "" {
			break
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the pages list %v", got)
	}
}
