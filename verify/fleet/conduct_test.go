package fleet_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
)

type tradedCar struct{ simulate.History }

// newTradedCar returns a car that was inspected at 80,000 and 100,000 km, the second time on 1 March 2024.
func newTradedCar() *tradedCar {
	c := &tradedCar{simulate.History{Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Prompt: true}}
	c.read(simulate.Inspector, "2023-03-01", 80_000, "inspection")
	c.read(simulate.Inspector, "2024-03-01", 100_000, "inspection")
	return c
}

func (c *tradedCar) read(member, day string, km int64, purpose string) string {
	at, _ := time.Parse(time.DateOnly, day)
	return c.Read(member, at, km, "KMT",
		jcs.Field{Name: "purpose", Value: jcs.Text(purpose)}, jcs.Field{Name: "source", Value: jcs.Text("photo")})
}

func (c *tradedCar) conduct() fleet.Conduct {
	report := c.Report()
	return fleet.ConductOf(report.Found, report.Results)
}

func TestDecreasesAreAttributedToHoldings(t *testing.T) {
	for name, test := range map[string]struct {
		story func(c *tradedCar)
		want  []fleet.Holding
	}{
		"honest trade": {
			func(c *tradedCar) {
				c.read("a", "2024-05-01", 103_000, "purchase")
				c.read("a", "2024-06-01", 103_100, "sale")
			},
			[]fleet.Holding{{Member: "a", From: "2024-05-01", To: "2024-06-01"}},
		},
		"clocked in stock": {
			func(c *tradedCar) {
				c.read("a", "2024-05-01", 103_000, "purchase")
				c.read("a", "2024-06-01", 61_700, "sale")
			},
			[]fleet.Holding{{Member: "a", From: "2024-05-01", To: "2024-06-01", Decrease: true}},
		},
		"the purchase is not recorded": {
			func(c *tradedCar) { c.read("a", "2024-06-01", 61_700, "sale") },
			[]fleet.Holding{{Member: "a", To: "2024-06-01", Decrease: true}},
		},
		"the sale is not recorded": {
			func(c *tradedCar) {
				c.read("a", "2024-05-01", 103_000, "purchase")
				c.read("b", "2024-09-01", 61_700, "purchase")
			},
			[]fleet.Holding{
				{Member: "a", From: "2024-05-01", To: "2024-09-01", Decrease: true},
				{Member: "b", From: "2024-09-01", DecreaseAtPurchase: true},
			},
		},
		"clocked before the purchase": {
			func(c *tradedCar) {
				c.read("a", "2024-05-01", 61_700, "purchase")
				c.read("a", "2024-06-01", 61_800, "sale")
			},
			[]fleet.Holding{{Member: "a", From: "2024-05-01", To: "2024-06-01", DecreaseAtPurchase: true}},
		},
		"clocked by the buyer": {
			func(c *tradedCar) {
				c.read("a", "2024-05-01", 103_000, "purchase")
				c.read("a", "2024-06-01", 103_100, "sale")
				c.read(simulate.Inspector, "2025-03-01", 61_700, "inspection")
			},
			[]fleet.Holding{{Member: "a", From: "2024-05-01", To: "2024-06-01"}},
		},
		"clocked by a customer between two sales by one dealer": {
			func(c *tradedCar) {
				c.read("a", "2024-04-01", 101_000, "sale")
				c.read(simulate.Inspector, "2025-03-01", 61_700, "inspection")
				c.read("a", "2025-09-01", 70_000, "sale")
			},
			[]fleet.Holding{{Member: "a", To: "2024-04-01"}, {Member: "a", To: "2025-09-01"}},
		},
		"the date of the purchase was corrected": {
			func(c *tradedCar) {
				purchase := c.read("a", "2024-05-01", 103_000, "purchase")
				c.Effects = []cases.Effect{{Target: purchase, By: "d", Case: "c", Kind: cases.Replaced, EventTime: "2024-04-29T10:00:00Z"}}
			},
			[]fleet.Holding{{Member: "a", From: "2024-04-29"}},
		},
		"an arbitrator has removed the false reading": {
			func(c *tradedCar) {
				c.read("a", "2024-05-01", 103_000, "purchase")
				sale := c.read("a", "2024-06-01", 61_700, "sale")
				c.Cases = []cases.Status{{Case: "c", Kind: "dispute", Says: "rolled_back", State: "final"}}
				c.Effects = []cases.Effect{{Target: sale, By: "d", Case: "c", Kind: cases.Excluded, Reason: "not_actual"}}
			},
			[]fleet.Holding{{Member: "a", From: "2024-05-01", To: "2024-06-01", Decrease: true}},
		},
	} {
		car := newTradedCar()
		test.story(car)
		if got := car.conduct().Holdings; !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}

func TestBackdatingDoesNotHideADecrease(t *testing.T) {
	car := newTradedCar()
	high, low := car.read("a", "2024-05-01", 103_000, "purchase"), car.read("a", "2024-06-01", 61_700, "sale")
	car.Prompt, car.Logged = false, time.Date(2024, 7, 1, 0, 0, 0, 0, time.UTC)
	late := car.read("a", "2024-05-02", 61_650, "service_in")

	conduct := car.conduct()
	want := fleet.Contradiction{Earlier: high, Later: low, ChangeKM: -41_300, Unexplained: true}
	if len(conduct.Contradictions) == 0 || conduct.Contradictions[0] != want {
		t.Errorf("contradictions: got %+v, want %+v first", conduct.Contradictions, want)
	}
	if want := []fleet.LateEntry{{Record: late, Member: "a", Days: 60, Backdated: true}}; !reflect.DeepEqual(conduct.Late, want) {
		t.Errorf("late entries: got %+v, want %+v", conduct.Late, want)
	}
}

func TestAnEntryErrorIsNoDecreaseWhileHeld(t *testing.T) {
	car := newTradedCar()
	car.read("a", "2024-05-01", 103_000, "purchase")
	typo := car.Read("a", time.Date(2024, 5, 20, 0, 0, 0, 0, time.UTC), 10_305, "KMT")
	car.read("a", "2024-06-01", 103_100, "sale")
	if c := car.conduct(); len(c.Contradictions) != 1 || c.Contradictions[0].Suspect != typo || c.Holdings[0].Decrease {
		t.Errorf("got %+v", c)
	}
}
