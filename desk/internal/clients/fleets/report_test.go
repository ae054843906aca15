package fleets

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/buyer"
)

func TestCostPerKMLeavesOutUnmeasuredVehicles(t *testing.T) {
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	readings := []forecast.Reading{{At: now.AddDate(0, 0, -200)}, {At: now, KM: 20_000}}
	vehicle := func(verdict buyer.State, readings []forecast.Reading) *Vehicle {
		lines := []vehiclefacts.Line{{Cost: scalar.Amount{Hundredths: 500_00, Currency: "EUR"}}, {Unpriced: true}}
		return &Vehicle{Facts: &vehiclefacts.Facts{Verdict: verdict, Readings: readings, Visits: []vehiclefacts.Visit{
			{At: now.AddDate(0, 0, -100), Lines: lines}, {At: now, Lines: lines},
		}}}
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
