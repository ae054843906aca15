package app_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func TestRecallsOfAVehicleThatWasNeverCheckedIn(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	recalled, sound := desktest.VIN(1), desktest.VIN(2)
	published := log.Enter(desktest.Manufacturer, "recall.published/1", "", `{"affected":1,"campaign":"26V-014",
		"component":"brakes","consequence":"longer braking distance","defect":"leak","remedy":"new booster","safety":true}`)
	affects := log.Enter(desktest.Manufacturer, "recall.affects/1", recalled, fmt.Sprintf(`{"case":%q}`, published))
	reading := log.Reading(desktest.Turin, recalled, 15_000, 0)
	log.Reading(desktest.Turin, sound, 15_000, 0)
	d := log.Desk(desktest.Lyon)
	clerk := d.Hire("Ada", authz.Reception)
	open, none, unknown := msg("recall.lookup.safety", "number", "26V-014"), msg("recall.lookup.none"), msg("recall.lookup.unknown")

	d.Sync()
	clerk.Try("/search?q="+recalled).Shows(open, "new booster").Lacks(none, unknown, "15,000")
	clerk.Try("/cars/"+sound).Shows(none).Lacks(open, unknown)
	clerk.Try("/cars/WVWZZZ1JZXW000001").Shows(unknown).Lacks(none) // its manufacturer is not a member
	if _, err := d.OpenRecalls.Find(t.Context(), addOwner(d, recalled).Principal, recalled); !errors.Is(err, authz.ErrForbidden) {
		t.Errorf("a customer's lookup: %v", err)
	}

	log.Enter(desktest.Turin, "recall.remedied/1", recalled,
		fmt.Sprintf(`{"case":%q,"prev":%q,"op_code":"RC-14","reading_ref":%q}`, published, affects, reading))
	d.Sync()
	clerk.Try("/cars/" + recalled).Shows(none).Lacks(open)

	log.Stop()
	found, err := d.OpenRecalls.Find(t.Context(), clerk.Principal, sound)
	if err != nil || found.Doubt.IsZero() {
		t.Errorf("during an outage, the lookup returns %+v, %v", found, err)
	}
}
