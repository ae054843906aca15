package app_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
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
		damage, place := msg("locale:damage.moderate"), msg("locale:europe.place")
		clerk.Get(card).WantLanguage(i18n.Language(lang)).Shows(damage, msg("locale:severity.moderate"))
		clerk.Get(card+"/report").Shows(damage, place, verbatim(lang.T("europe.place")))
		clerk.Get(card+"/report?summary=1").Shows(damage, msg("locale:summary.basis")).Lacks(place)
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
	page := d.Hire("Ada", authz.Reception).Get("/visit?vin=" + vin).Shows("110,000 miles")
	if unit := page.Form("unit").Get("unit"); unit != "KMT" {
		t.Errorf("the form offers the unit %q", unit)
	}
}
