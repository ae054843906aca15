package answers

import (
	"fmt"
	"strings"
	"testing"
)

// A workshop's next-service advice is compared with the date and latest reading. The vehicle's daily distance
// predicts when it will fall due.
func TestWorkshopNextService(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, next string
		then       func(c *car)
		want       string
	}{
		{"by distance, ahead", `{"km":40000}`, func(c *car) { c.read("2021-01-01", 30_000) }, "ahead 2022-01-01"},
		{"reached", `{"km":40000}`, func(c *car) { c.read("2021-01-01", 40_000) }, "due"},
		{"passed", `{"km":40000}`, func(c *car) { c.read("2021-01-01", 40_001) }, "overdue"},
		{"the day comes first", `{"date":"2021-12-31","km":40000}`, func(c *car) { c.read("2021-01-01", 30_000) }, "ahead"},
		{"the distance comes first", `{"date":"2022-01-02","km":40000}`, func(c *car) { c.read("2021-01-01", 30_000) }, "ahead 2022-01-01"},
		{"the day is here", `{"date":"2021-02-01"}`, func(*car) {}, "due"},
		{"the day is past", `{"date":"2021-01-31"}`, func(*car) {}, "overdue"},
		{"no reading since", `{"km":40000}`, func(*car) {}, "ahead"},
		{"too short a time for a pace", `{"km":40000}`, func(c *car) { c.read("2020-02-29", 21_000) }, "ahead"},
		{"hardly driven", `{"km":40000}`, func(c *car) { c.read("2021-01-01", 20_500) }, "ahead"},
		{"an interval and no odometer", `{"km":20000}`, func(c *car) { c.read("2021-01-01", 30_000) }, "unclear"},
		{"another odometer since", `{"km":40000}`, func(c *car) {
			before, after := c.read("2020-06-01", 30_000), c.read("2020-06-02", 5)
			c.add("odometer.replaced/1", "2020-06-02", `{"after_ref":"`+after+`","before_ref":"`+before+`","kind":"replaced"}`)
			c.read("2021-01-01", 10_006)
		}, "overdue"},
		{"a reading that others contradict", `{"km":40000}`, func(c *car) { c.read("2021-01-01", 900_000) }, "unclear"},
		{"an odometer that nobody read", `{"date":"2021-12-31","km":40000}`, func(c *car) {
			c.add("odometer.replaced/1", "2020-06-02", `{"after_ref":"`+c.read("2020-06-02", 5)+`","kind":"replaced"}`)
		}, "unclear"},
		{"maintained since", `{"km":40000}`, func(c *car) { c.visit("2021-01-01", 39_000, "OIL") }, "unclear since 2021-01-01"},
	} {
		c := newCar(t)
		c.advise("2020-01-02", c.read("2020-01-02", 20_000), test.next)
		test.then(c)
		n := c.ask("2021-02-01").Next
		got := n.Outcome + " " + n.Expected
		if n.Since != "" {
			got += "since " + n.Since
		}
		if strings.TrimSpace(got) != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}
}

// The daily distance is averaged over the last year, not the vehicle's lifetime.
func TestTheExpectedDayOfAPlannedService(t *testing.T) {
	t.Parallel()
	c := newCar(t)
	c.plan(maker, "p", `{"km":20000,"op_codes":["OIL"]}`, "1N4", "??????")
	c.read("2015-01-01", 0)
	c.visit("2019-01-01", 100_000, "OIL")
	c.read("2020-01-01", 103_650) // 10 km a day
	services := c.ask("2020-02-01").Plans[0].Intervals[0].Services
	if s := services[len(services)-1]; s.Outcome != Ahead || s.Expected != "2024-06-23" {
		t.Errorf("%+v", s)
	}
}

func TestInspections(t *testing.T) {
	t.Parallel()
	result := func(passed bool, expires string) string {
		if expires != "" {
			expires = `"expires":"` + expires + `",`
		}
		return fmt.Sprintf(`{%s"passed":%t,"reading_ref":"x","test_no":"T"}`, expires, passed)
	}
	for _, test := range []struct {
		name string
		tell func(c *car)
		want string
	}{
		{"never", func(*car) {}, "<nil>"},
		{"valid on its last day", func(c *car) { c.add("inspection.result/1", "2020-01-01", result(true, "2021-02-01")) }, "2020-01-01 2021-02-01 false "},
		{"expired", func(c *car) { c.add("inspection.result/1", "2020-01-01", result(true, "2021-01-31")) }, "2020-01-01 2021-01-31 true "},
		{"failed, then passed", func(c *car) {
			c.add("inspection.result/1", "2020-01-01", result(false, ""))
			c.add("inspection.result/1", "2020-01-01", result(true, ""))
		}, "2020-01-01  false "},
		{"failed since", func(c *car) {
			c.add("inspection.result/1", "2020-01-01", result(true, "2021-03-01"))
			c.add("inspection.result/1", "2020-12-01", result(false, ""))
		}, "2020-01-01 2021-03-01 false 2020-12-01"},
		{"only failed", func(c *car) { c.add("inspection.result/1", "2020-12-01", result(false, "")) }, "  false 2020-12-01"},
	} {
		c := newCar(t)
		test.tell(c)
		got := "<nil>"
		if i := c.ask("2021-02-01").Inspection; i != nil {
			got = fmt.Sprint(i.Passed, " ", i.Until, " ", i.Over, " ", i.Failed)
		}
		if got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}
}

// The latest scan is chosen by event time. An earlier modification is reported only if it may explain a warning.
func TestConditionAtTheLastScan(t *testing.T) {
	t.Parallel()
	const found, clean = `{"dtcs":[{"code":"P0A80","status":"stored"}],"source":"workshop","tool":"x"}`, `{"battery_12v_mv":12480,"source":"workshop","tool":"x"}`
	for _, test := range []struct{ first, second, want string }{
		{found, clean, "2021-01-03 no trouble codes, starter battery: 12.48 V "},
		{clean, found, "2021-01-03 stored codes: P0A80, starter battery: 12.48 V (measured 2021-01-01) 2021-01-02"},
		{`{"brake_pad_wear":{"fl":80,"rl":30},"source":"workshop","tool":"x"}`,
			`{"brake_pad_wear":{"fl":5},"source":"workshop","tool":"x"}`,
			"2021-01-03 no trouble codes, brake pads worn: front left 5%, brake pads worn: rear left 30% (measured 2021-01-01) "},
	} {
		c := newCar(t)
		if a := c.ask("2022-01-01"); a.Condition != nil {
			t.Errorf("%+v", a.Condition)
		}
		c.workshop(garage, "diagnostic.scan/1", "2021-01-03", test.second)
		c.workshop(garage, "diagnostic.scan/1", "2021-01-01", test.first) // entered late
		for _, at := range []string{"2021-01-02", "2021-01-04"} {
			c.add("modification.declared/1", at, `{"by":"owner","description":"x","kind":"tow_bar"}`)
		}
		d := c.ask("2022-01-01").Condition
		if got := fmt.Sprint(d.Day, " ", strings.Join(d.Found, ", "), " ", d.Modified); got != test.want {
			t.Errorf("%q, want %q", got, test.want)
		}
	}
}
