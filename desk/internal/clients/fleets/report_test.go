package fleets

import (
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

func TestCostPerKMLeavesOutUnmeasuredVehicles(t *testing.T) {
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	readings := []forecast.Reading{{At: now.AddDate(0, 0, -200)}, {At: now, KM: 20_000}}
	vehicle := func(verdict buyer.State, readings []forecast.Reading) *Vehicle {
		lines := []vehiclefacts.Line{{Cost: scalar.Amount{Hundredths: 500_00, Currency: "EUR"}}, {Unpriced: true}}
		facts := &vehiclefacts.Facts{Verdict: verdict, Readings: readings, Visits: []vehiclefacts.Visit{
			{At: now.AddDate(0, 0, -100), Lines: lines}, {At: now, Lines: lines},
		}}
		return &Vehicle{listing: &listing{Facts: facts}}
	}
	report := Report{Filter: Filter{From: now.AddDate(0, 0, -100), To: now}, Now: now, Priced: true}
	report.build([]*Vehicle{vehicle(buyer.Yes, readings), vehicle(buyer.Careful, nil), vehicle(buyer.No, readings)})

	total := report.Total
	if rate, _ := total.PerKM("EUR"); rate != 0.05 || total.Cost.In("EUR").Hundredths != 1500_00 || total.Unpriced != 3 {
		t.Errorf("%v per km from %+v; want 0.05, with 1,500 EUR in all and 3 unknown prices", rate, total)
	}
	if len(report.Doubtful) != 2 || report.Doubtful[0].Verdict != buyer.No {
		t.Errorf("doubtful vehicles = %v, want No before Careful", report.Doubtful)
	}
}

func TestPartsOfALargeFleetAddUp(t *testing.T) {
	const size = 2*partSize + 1
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	facts := &vehiclefacts.Facts{
		Visits: []vehiclefacts.Visit{{At: now.AddDate(0, 0, -5), Workshop: "lyon", Repair: true, Lines: []vehiclefacts.Line{
			{Work: "brakes", Cost: scalar.Amount{Hundredths: 100, Currency: "EUR"}},
		}}},
		Stays: []fleet.Stay{
			{Workshop: "lyon", From: now.AddDate(0, 0, -90), To: now.AddDate(0, 0, -80)},
			{Workshop: "lyon", From: now.AddDate(0, 0, -70), To: now.AddDate(0, 0, -29)}, // one day is in the period
			{Workshop: "lyon", From: now.AddDate(0, 0, -60), To: now.AddDate(0, 0, -50)},
			{Workshop: "lyon", From: now.AddDate(0, 0, -2), State: "in_progress"},
		},
	}
	var vehicles []*Vehicle
	for i := range size {
		l := &listing{Facts: facts, Depot: fmt.Sprint(i), Unread: true, model: "Van", staysEnd: latestEnds(facts.Stays)}
		vehicles = append(vehicles, &Vehicle{listing: l})
	}
	r := Report{Filter: Filter{From: now.AddDate(0, 0, -30), To: now, ListWork: true}, Now: now, Priced: true}
	r.build(vehicles)
	for name, got := range map[string]int{
		"vehicles": r.Total.Vehicles, "listed": len(r.Vehicles), "work": len(r.Work), "depots": len(r.Choices.Depots),
		"model": r.Models["Van"].Lines, "component": r.Components["brakes"].Vehicles, "unread": r.Unread,
		"euros":    int(r.Months[MonthOf(now)-1].Repairs.In("EUR").Hundredths / 100),
		"downtime": int(r.Workshops["lyon"].DowntimeDays / 3), "present": r.Present, "stays": len(r.InWorkshop),
	} {
		if got != size {
			t.Errorf("%s: got %d, want %d", name, got, size)
		}
	}
}
