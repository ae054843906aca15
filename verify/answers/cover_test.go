package answers

import (
	"fmt"
	"testing"
)

func (c *car) workshop(author, typ, at, body string) string {
	e := c.entry(author, typ, at, body)
	e.Hash = fmt.Sprintf("%064x", 1000+len(c.in.Workshop))
	c.in.Workshop = append(c.in.Workshop, e)
	return e.Hash
}

func (c *car) cover(coverage, from, to string, transferable bool, more string) {
	c.workshop(maker, "warranty.cover/1", from, fmt.Sprintf(`{"coverage":%q,"ends":%q,%s"parts_groups":["all"],"starts":%q,"transferable":%t}`, coverage, to, more, from, transferable))
}

// Non-transferable cover ends at the first change of owner after it began. Transferable cover continues, and the
// sale to the original beneficiary ends neither.
func TestACoverEndsWithTheSale(t *testing.T) {
	t.Parallel()
	const first = `{"kind":"first_sale","reading_ref":"x"}`
	for _, test := range []struct {
		name, typ, at, body, want string
	}{
		{"nobody sold it", "plate.changed/1", "2021-06-01", `{"mark":"x"}`, "in_force"},
		{"sold", "ownership.changed/1", "2021-06-01", `{"kind":"sale"}`, "sold sale 2021-06-01"},
		{"inherited", "ownership.changed/1", "2021-06-01", `{"kind":"inheritance"}`, "sold inheritance 2021-06-01"},
		{"sold again by a dealer", "vehicle.sold/1", "2021-06-01", `{"kind":"resale","reading_ref":"x"}`, "sold resale 2021-06-01"},
		{"stolen", "ownership.changed/1", "2021-06-01", `{"kind":"stolen"}`, "in_force"},
		{"leased out", "vehicle.sold/1", "2021-06-01", `{"kind":"lease_start","reading_ref":"x"}`, "in_force"},
		{"the first sale, by another record", "ownership.changed/1", "2020-02-20", `{"kind":"sale"}`, "in_force"},
		{"a second sale soon after", "vehicle.sold/1", "2020-02-20", `{"kind":"resale","reading_ref":"x"}`, "sold resale 2020-02-20"},
		{"sold before it began", "ownership.changed/1", "2019-06-01", `{"kind":"sale"}`, "in_force"},
		{"sold later than asked", "ownership.changed/1", "2022-06-02", `{"kind":"sale"}`, "in_force"},
	} {
		c := newCar(t)
		c.add("vehicle.sold/1", "2020-02-01", first)
		c.add(test.typ, test.at, test.body)
		c.cover("whole", "2020-02-01", "2025-01-31", false, "")
		c.cover("paint", "2020-02-01", "2025-01-31", true, "")
		a := c.ask("2022-06-01")
		got := a.Covers[0].State
		if s := a.Covers[0].Sale; s != nil {
			got += " " + s.Kind + " " + s.Day
		}
		if got != test.want || a.Covers[1].State != CoverInForce {
			t.Errorf("%s: %s, want %s; transferable: %s", test.name, got, test.want, a.Covers[1].State)
		}
	}
}

// A claim is checked against the cover at its failure date and reading, regardless of later changes.
func TestCoverAtTheFailure(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		failed string
		km     int
		want   string
	}{
		{"2020-01-31", 10, "whole ahead, engine ahead"},
		{"2021-05-31", 60_000, "whole in_force, engine in_force"},
		{"2021-06-02", 100_001, "whole sold, engine exhausted"},
		{"2023-02-01", 10, "whole sold, engine in_force"}, // covered by an extension logged later
		{"2026-02-01", 10, "whole sold, engine expired"},
	} {
		c := newCar(t)
		c.add("ownership.changed/1", "2021-06-01", `{"kind":"sale"}`)
		c.cover("whole", "2020-02-01", "2024-01-31", false, "")
		c.cover("engine", "2020-02-01", "2023-01-31", true, `"limit_km":100000,`)
		claim := c.workshop(garage, "warranty.claim/1", "2026-03-01", fmt.Sprintf(`{"failure_date":%q,"reading_ref":%q}`, test.failed, c.read("2026-03-01", test.km)))
		c.cover("engine", "2023-02-01", "2026-01-31", true, "")
		a := c.ask("2026-06-01")
		if len(a.Claims) != 1 || a.Claims[0].Record != claim || *a.Claims[0].KM != int64(test.km) {
			t.Fatalf("%+v", a.Claims)
		}
		got := ""
		for _, cover := range a.Claims[0].Covers {
			got += ", " + cover.Coverage + " " + cover.State
		}
		if got[2:] != test.want {
			t.Errorf("%s at %d: %s, want %s", test.failed, test.km, got[2:], test.want)
		}
	}
}
