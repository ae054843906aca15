package importer

import (
	"io"
	"strings"
	"testing"
)

// British Columbia changed its clock rules in 2026. Event times follow the new rules, but IDs follow the old ones,
// so that no row is imported twice.
func TestIDsSurviveTimeZoneRuleChanges(t *testing.T) {
	t.Parallel()
	zone, err := ParseZone("America/Vancouver")
	if err != nil {
		t.Fatal(err)
	}
	vehicles, err := ParseVehicles([]string{string(scenic)})
	if err != nil {
		t.Fatal(err)
	}
	mapping, err := ParseMapping("event_time=when,value=km,unit=km,purpose=service_in")
	if err != nil {
		t.Fatal(err)
	}
	const author = "dealer.example/vancouver"
	r, err := NewReader(strings.NewReader("when,km\n2027-01-10 09:00,84210\n2027-07-10 09:00,90210\n"), Options{Author: author, Zone: zone, Vehicles: vehicles, Mapping: mapping})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []struct{ time, before string }{
		{"2027-01-10T09:00:00-07:00", "2027-01-10T09:00:00-08:00"},
		{"2027-07-10T09:00:00-07:00", "2027-07-10T09:00:00-07:00"},
	} {
		row, err := r.Next()
		if err != nil || row.Err != nil {
			t.Fatal(err, row.Err)
		}
		before := row.Draft
		before.EventTime, before.FrozenTime = want.before, ""
		if row.Draft.EventTime != want.time || row.Draft.ID != StableID(author, before, 1) {
			t.Errorf("%s, id %s; want %s, id %s", row.Draft.EventTime, row.Draft.ID, want.time, StableID(author, before, 1))
		}
	}
	if _, err := r.Next(); err != io.EOF {
		t.Error(err)
	}
}
