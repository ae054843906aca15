package app_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/internal/locale"
)

func TestDamageAndReportsInTheUsersLanguage(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	d.Cluster.Reading(desktest.Lyon, vin, 84_210, 0)
	d.Cluster.Enter("insurer.example/mutual", "insurance.event/1", vin,
		fmt.Sprintf(`{"claim":%q,"kind":"damage","severity":"moderate"}`, strings.Repeat("A", 43)+"="))
	d.Sync()
	clerk, card := d.Hire("Ada", authz.Reception), "/cars/"+vin
	for _, lang := range locale.Languages {
		clerk.Post("/language", desktest.Set(nil, "language", string(lang)))
		damage := lang.Code("damage", "moderate")
		clerk.Get(card).Shows(damage, lang.Code("severity", "moderate"))
		clerk.Get(card+"/report").Shows(damage, lang.T("europe.place"))
		clerk.Get(card+"/report?summary=1").Shows(damage, lang.T("summary.basis")).Lacks(lang.T("europe.place"))
	}
}

func TestCheckInDoesNotAdoptASellersUnit(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	d.Cluster.Reading(desktest.Lyon, vin, 176_400, 0)
	d.Cluster.Advance(48 * time.Hour)
	d.Cluster.Enter(desktest.Turin, "odometer.reading/1", vin,
		`{"precision":"exact","purpose":"sale","result":"read","source":"visual","unit":"SMI","value":110000}`)
	d.Sync()
	page := d.Hire("Ada", authz.Reception).Get("/visit?vin=" + vin).Shows("110,000 mi")
	if unit := page.Form("unit").Get("unit"); unit != "KMT" {
		t.Errorf("the form offers the unit %q", unit)
	}
}
