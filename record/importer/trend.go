package importer

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/scalar"
)

// trend infers the date order from the mileage when no date has a day above 12. If the dates are interpreted
// correctly, later dates have higher mileages.
type trend struct {
	previous  map[string]datedMileage // last row of each vehicle
	decreases [len(dateOrders)]int    // number of mileage decreases that each date order would imply
}

type datedMileage struct {
	date    scalar.Meanings
	mileage int
}

// maxTrendVehicles limits the number of vehicles tracked, to save memory. A sample of the vehicles is enough to
// determine the date order.
const maxTrendVehicles = 10_000

func (t *trend) observe(vehicle string, m scalar.Meanings, cell string) {
	n, err := scalar.ReadNumber(cell)
	if n.Ambiguous {
		n.Whole += n.Decimals
	}
	mileage, _ := strconv.Atoi(n.Whole)
	previous, known := t.previous[vehicle]
	if err != nil || !known && len(t.previous) >= maxTrendVehicles {
		return
	}
	for i := range m {
		if known && m[i].Compare(previous.date[i])*cmp.Compare(mileage, previous.mileage) < 0 {
			t.decreases[i]++
		}
	}
	if t.previous == nil {
		t.previous = map[string]datedMileage{}
	}
	t.previous[strings.Clone(vehicle)] = datedMileage{m, mileage}
}

// choose returns the date order under which the mileage never decreases. Every other candidate must imply at least
// two decreases, because a single decrease could be a typo or a rollback.
func (t *trend) choose(candidates []int) (order int, ok bool) {
	plausible := 0
	for _, i := range candidates {
		if t.decreases[i] < 2 {
			order = i
			plausible++
		}
	}
	return order, len(candidates) > 1 && plausible == 1 && t.decreases[order] == 0
}
