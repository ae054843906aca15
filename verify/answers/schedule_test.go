package answers

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

// advise records a visit at which the workshop specified the next service.
func (c *car) advise(at, reading, next string) {
	c.add("service.visit/1", at, `{"lines":[{"pay":"customer","work_type":"oil"}],"next_service":`+next+
		`,"odometer_work":false,"order_no":"A","reading_in":"`+reading+`","service_type":"maintenance"}`)
}

func describe(schedule Schedule) string {
	var items []string
	for _, s := range schedule {
		item := fmt.Sprint(cmp.Or(s.Plan, "workshop"), " ", s.State, " ", s.OdometerKM)
		if s.Soon && !s.Reached() {
			item += " soon"
		}
		items = append(items, item)
	}
	return strings.Join(items, ", ")
}

func TestOutstanding(t *testing.T) {
	t.Parallel()
	plan := func(c *car, limits string) {
		c.plan(maker, "plan", `{`+limits+`,"op_codes":["BELT"]}`, "1N4", "??????")
	}
	said := func(c *car, next string) { c.advise("2020-01-02", c.read("2020-01-02", 30_000), next) }
	now := func(c *car) { c.read("2021-01-01", 50_000) }
	for _, test := range []struct {
		name    string
		history func(c *car)
		entered int64 // at check-in
		want    string
	}{
		{"nothing is known", now, 0, ""},
		{"the plan comes first", func(c *car) { plan(c, `"km":40000`); said(c, `{"km":65000}`); now(c) }, 0,
			"plan overdue 40000, workshop ahead 65000"},
		{"the workshop comes first", func(c *car) { plan(c, `"km":120000`); said(c, `{"km":45000}`); now(c) }, 0,
			"workshop overdue 45000, plan ahead 120000"},
		{"no mileage is known", func(c *car) {
			c.plan(maker, "late", `{"km":900000,"op_codes":["BELT"]}`, "1N4", "??????")
			c.plan(maker, "oil", `{"km":40000,"op_codes":["OIL"]}`, "1N4", "??????")
		}, 0, "oil unclear 40000, late unclear 900000"},
		{"serviced since", func(c *car) { said(c, `{"km":35000}`); c.visit("2020-05-01", 36_000, "OIL"); now(c) }, 0, ""},
		{"only repaired since", func(c *car) {
			said(c, `{"km":35000}`)
			c.add("service.visit/1", "2020-05-01", `{"lines":[{"pay":"customer","work_type":"brakes"}],"service_type":"repair"}`)
			now(c)
		}, 0, "workshop overdue 35000"},
		{"within the tolerance", func(c *car) { plan(c, `"km":49000,"tolerance_km":1000`); now(c) }, 0, "plan due 49000"},
		{"beyond it at check-in", func(c *car) { plan(c, `"km":49000,"tolerance_km":1000`); now(c) }, 50_001,
			"plan overdue 49000"},
		{"advice passed at check-in", func(c *car) { said(c, `{"km":45000}`) }, 50_000, "workshop overdue 45000"},
		{"soon by distance", func(c *car) { said(c, `{"km":31000}`) }, 0, "workshop ahead 31000 soon"},
		{"not yet soon by distance", func(c *car) { said(c, `{"km":31001}`) }, 0, "workshop ahead 31001"},
		{"soon by the pace", func(c *car) { said(c, `{"km":52000}`); now(c) }, 0, "workshop ahead 52000 soon"},
		{"soon by date", func(c *car) { said(c, `{"date":"2021-03-03"}`) }, 0, "workshop ahead 0 soon"},
		{"not yet soon by date", func(c *car) { said(c, `{"date":"2021-03-04"}`) }, 0, "workshop ahead 0"},
		{"a near distance precedes a far date", func(c *car) {
			c.add("vehicle.created/1", "2019-01-01", `{"first_registration":"2019-01-01"}`)
			plan(c, `"months":72`)
			said(c, `{"km":35000}`)
		}, 0, "workshop ahead 35000, plan ahead 0"},
		{"the same value in miles", func(c *car) {
			miles := func(at string, value int) string {
				return c.add("odometer.reading/1", at, fmt.Sprintf(
					`{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"SMI","value":%d}`, value))
			}
			c.advise("2020-01-02", miles("2020-01-02", 35_000), `{"km":72420}`)
			miles("2021-01-01", 45_000)
		}, 0, "workshop due 72420"},
		{"a new odometer", func(c *car) {
			plan(c, `"km":60000`)
			said(c, `{"km":45000}`)
			before, after := c.read("2020-12-01", 40_000), c.read("2020-12-02", 5)
			c.add("odometer.replaced/1", "2020-12-02", `{"after_ref":"`+after+`","before_ref":"`+before+`","kind":"replaced"}`)
		}, 0, "workshop ahead 5005, plan ahead 20005"},
		{"the old odometer was not read", func(c *car) {
			said(c, `{"km":45000}`)
			c.add("odometer.replaced/1", "2020-06-02", `{"after_ref":"`+c.read("2020-06-02", 5)+`","kind":"replaced"}`)
		}, 46_000, "workshop unclear 45000"},
		{"no mileage at all", func(c *car) { plan(c, `"km":40000`) }, 0, "plan unclear 40000"},
		{"no mileage at the visit", func(c *car) { c.advise("2020-01-02", "", `{"date":"2022-01-01","km":45000}`); now(c) }, 0,
			"workshop unclear 45000"},
		{"an entry error at the last service", func(c *car) {
			plan(c, `"km":15000`)
			c.read("2019-06-01", 20_000)
			c.read("2019-09-01", 25_000)
			c.visit("2020-01-02", 300_000, "BELT")
			c.read("2020-06-01", 40_000)
			now(c)
		}, 0, "plan unclear 315000"},
	} {
		c := newCar(t)
		test.history(c)
		if got := describe(c.ask("2021-02-01").Outstanding(test.entered)); got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}
}

// A stored schedule changes with the date exactly as the answers of that date would.
func TestScheduleFollowsTheDate(t *testing.T) {
	t.Parallel()
	c := newCar(t)
	c.add("vehicle.created/1", "2020-01-01", `{"first_registration":"2020-01-01"}`)
	c.plan(maker, "plan", `{"months":12,"op_codes":["BELT"],"tolerance_days":20}`, "1N4", "??????")
	c.advise("2020-01-02", c.read("2020-01-02", 10), `{"date":"2021-01-10"}`)
	stored := c.ask("2020-06-01").Outstanding(0)
	for day, want := range map[string]string{
		"2020-12-01": "plan ahead 0, workshop ahead 0",
		"2020-12-02": "plan ahead 0 soon, workshop ahead 0",
		"2021-01-01": "plan due 0, workshop ahead 0 soon",
		"2021-01-21": "workshop overdue 0, plan due 0",
		"2021-01-22": "plan overdue 0, workshop overdue 0",
	} {
		if got, fresh := describe(stored.On(day)), describe(c.ask(day).Outstanding(0)); got != want || fresh != want {
			t.Errorf("%s: stored %q, fresh %q, want %q", day, got, fresh, want)
		}
	}
}
