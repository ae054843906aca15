package app_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

// Visits and sales can cite only the first version of a reading, which ends at 1,999,999.
func TestLorryIsServicedAndSoldAboveTwoMillion(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk := d.Hire("Ada", authz.Reception)
	d.Cluster.Reading(desktest.Lyon, vin, 1_950_000, 200)

	clerk.CheckIn(vin, "2,060,000", "order", "OR-1", "work0", "Oil change", "price0", "120")
	d.Cluster.Advance(time.Minute)
	enterRecord(clerk, "sale", vin, "kind", "resale", "km", "2,060,050")
	d.Sync()
	clerk.Get("/cars/"+vin).Shows("2,060,000 km", "2,060,050 km", "OR-1")
	wantRows(t, d, 0, "records WHERE state <> 'accepted'")
	wantRows(t, d, 2, "records WHERE type = 'odometer.reading/2'")
	wantRows(t, d, 2, "records WHERE type = 'odometer.reading/1'") // one stand-in for each
	wantRows(t, d, 2, "records WHERE type IN ('service.visit/1', 'vehicle.sold/1')")
}
