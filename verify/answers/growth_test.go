package answers

import (
	"fmt"
	"testing"
)

// The cost of checking a file is linear: twice the records need about twice the allocations.
func TestWorkGrowsWithTheRecords(t *testing.T) {
	for name, more := range map[string]func(c *car, i int){
		"covers and claims": func(c *car, i int) {
			c.cover(fmt.Sprint("c", i), "2020-02-01", "2025-01-31", false, "")
			c.workshop(garage, "warranty.claim/1", "2022-03-01", `{"failure_date":"2022-02-01"}`)
		},
		"extended covers and claims": func(c *car, i int) {
			c.cover("whole", "2020-02-01", "2025-01-31", false, "")
			c.workshop(garage, "warranty.claim/1", "2022-03-01", `{"failure_date":"2022-02-01"}`)
		},
		"leases": func(c *car, i int) {
			day := days("2015-01-01", int64(i))
			c.add("vehicle.sold/1", day, `{"kind":"lease_start"}`)
			c.add("odometer.reading/1", day, `{"precision":"exact","purpose":"lease_end","result":"read","source":"visual","unit":"KMT","value":5000}`)
			c.add("ownership.changed/1", day, `{"kind":"lease_end"}`)
		},
		"plans and visits": func(c *car, i int) {
			c.plan(maker, fmt.Sprint("p", i), `{"km":10,"op_codes":["OIL"]}`, "1N4", "??????")
			c.visit("2021-03-01", 5000+i, "OIL")
		},
	} {
		work := func(n int) float64 {
			c := newCar(t)
			for i := range n {
				more(c, i)
			}
			c.ask("2022-06-01")
			return testing.AllocsPerRun(1, func() { Of(&c.in) })
		}
		if once, twice := work(300), work(600); twice > 2.3*once {
			t.Errorf("%s: %.0f allocations for 300, %.0f for 600", name, once, twice)
		}
	}
}

// Beyond the limit, the latest items are reported with a count of those omitted.
func TestOmittedItems(t *testing.T) {
	c := newCar(t)
	for i := range maxPlans + 2 {
		c.plan(maker, fmt.Sprint("p", i), `{"km":10000,"op_codes":["OIL"]}`, "1N4", "??????")
	}
	for i := range maxCovers + 3 {
		c.cover(fmt.Sprint("c", i), "2020-02-01", "2025-01-31", false, "")
	}
	for i := range maxServices + 4 {
		c.visit(days("2015-01-01", int64(i)), 10_000*(i+1), "OIL")
	}
	a := c.ask("2022-06-01")
	if a.MorePlans != 2 || len(a.Plans) != maxPlans || a.Plans[0].Plan != "p2" || a.MoreCovers != 3 || len(a.Covers) != maxCovers {
		t.Errorf("%d plans and %d more, %d covers and %d more", len(a.Plans), a.MorePlans, len(a.Covers), a.MoreCovers)
	}
	iv := a.Plans[0].Intervals[0]
	if first := iv.Services[0]; iv.Earlier != 4 || len(iv.Services) != maxServices+1 || *first.KM != 50_000 || *first.DueKM != 50_000 {
		t.Errorf("%d earlier services, then %+v", iv.Earlier, first)
	}
}
