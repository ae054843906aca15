package fleets

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/scalar"
)

// Costs holds one sum per currency.
type Costs []scalar.Amount

func (c *Costs) add(amount scalar.Amount) {
	for i := range *c {
		if (*c)[i].Currency == amount.Currency {
			(*c)[i].Hundredths += amount.Hundredths
			return
		}
	}
	if !amount.IsZero() {
		*c = append(*c, amount)
	}
}

func (c *Costs) merge(other Costs) {
	for _, amount := range other {
		c.add(amount)
	}
}

// In returns the sum in one currency, or the zero value if there is none.
func (c Costs) In(currency string) scalar.Amount {
	for _, sum := range c {
		if sum.Currency == currency {
			return sum
		}
	}
	return scalar.Amount{}
}

// Totals holds the totals for one vehicle, a group of vehicles or the whole fleet.
type Totals struct {
	Vehicles     int
	Lines        int
	Repairs      int // number of line items other than maintenance, inspections and recalls
	Unpriced     int // number of customer-paid line items whose price is unknown
	Cost         Costs
	DowntimeDays float64
	KM           float64

	measuredCost Costs    // cost of the vehicles whose distance is included in KM
	latest       *Vehicle // the vehicle that was counted most recently
}

// PerKM returns the cost per kilometre in currency units. Vehicles without a measured distance are left out.
func (t *Totals) PerKM(currency string) (cost float64, ok bool) {
	if t.KM < 1 || t.measuredCost.In(currency).IsZero() {
		return 0, false
	}
	return float64(t.measuredCost.In(currency).Hundredths) / 100 / t.KM, true
}

// count counts each vehicle once. All calls for the same vehicle must be consecutive.
func (t *Totals) count(v *Vehicle) {
	if t.latest != v {
		t.Vehicles, t.latest = t.Vehicles+1, v
	}
}

// add includes the totals of other vehicles.
func (t *Totals) add(other *Totals) {
	t.Vehicles += other.Vehicles
	t.Lines += other.Lines
	t.Repairs += other.Repairs
	t.Unpriced += other.Unpriced
	t.DowntimeDays += other.DowntimeDays
	t.KM += other.KM
	t.Cost.merge(other.Cost)
	t.measuredCost.merge(other.measuredCost)
}

func (t *Totals) addLine(work *Work) {
	t.count(work.Vehicle)
	t.Lines++
	t.Cost.add(work.Cost)
	if work.Vehicle.Totals.KM > 0 {
		t.measuredCost.add(work.Cost)
	}
	if work.Visit.Repair {
		t.Repairs++
	}
	if work.Unpriced {
		t.Unpriced++
	}
}

// Groups holds totals by model, component or workshop.
type Groups map[string]*Totals

func (g Groups) of(name string) *Totals {
	totals := g[name]
	if totals == nil {
		totals = new(Totals)
		g[name] = totals
	}
	return totals
}

// merge includes the groups of other vehicles.
func (g Groups) merge(other Groups) {
	for name, totals := range other {
		g.of(name).add(totals)
	}
}

// Ranked returns the names of the groups in descending order of their number of repairs.
func (g Groups) Ranked() []string {
	return slices.SortedFunc(maps.Keys(g), func(a, b string) int {
		return cmp.Or(g[b].Repairs-g[a].Repairs, g[b].Lines-g[a].Lines, strings.Compare(a, b))
	})
}
