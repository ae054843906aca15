package app_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

func TestCorrectionInMiles(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	read := func(member string, miles, daysAgo int) string {
		return p.log.EnterAt(p.log.Now().UTC().AddDate(0, 0, -daysAgo), member, "odometer.reading/1", p.vin, fmt.Sprintf(
			`{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"SMI","value":%d}`,
			miles))
	}
	read(desktest.Lyon, 40_000, 200)
	target, path := read(desktest.Turin, 94_000, 100), p.card+"/open/wrong"
	takeStep(p.clerk, path, "wrong", "target", "unknown", "km", "49,000").Shows("Select one of the options.")
	takeStep(p.clerk, path, "wrong", "target", target, "km", "49,000").Shows("Evidence is required")
	correction := takeStep(p.clerk, path, "wrong", "target", target, "km", "49,000", "file:proof", evidencePDF).
		Shows("The correct mileage is 49,000 miles.", "Transposed digits", "94,000 miles in question").Path
	takeStep(p.support, correction, "decide", "outcome", "accepted", "reasons", strings.Repeat("long ", 300)).
		Shows("Enter at most 1,000 characters.")
	takeStep(p.support, correction, "decide", "outcome", "accepted", "reasons", "The invoice proves it.").
		Shows("90 miles a day", "Originally entered as 94,000 miles")
	p.clerk.WaitFor(p.card, "Last mileage 49,000 miles")
}

func TestReadingOfAnotherVehicle(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 40_000, 365)
	for i, test := range []struct{ outcome, vin, reasons, want string }{
		{"accepted", desktest.VIN(2), "The invoice names it.", "The reading belongs to " + desktest.VIN(2)},
		{"accepted", "", "", "The reading belongs to another vehicle."},
		{"rejected", "", "The photo shows this vehicle.", "The correction is rejected. The photo shows this vehicle."},
	} {
		target := p.log.Reading(desktest.Lyon, p.vin, 90_000+int64(i), 9-i)
		correction := takeStep(p.clerk, p.card+"/open/wrong", "wrong", "target", target, "other", "yes",
			"file:proof", evidencePDF).
			Shows("Reason: Wrong vehicle").Path
		p.support.Get(correction).Lacks(`value="decide"`)
		takeStep(p.support, correction, "other", "outcome", "rejected").Shows("This field is required.")
		takeStep(p.support, correction, "other", "outcome", test.outcome, "vin", test.vin, "reasons", test.reasons).
			WantStatus(http.StatusOK).Shows(test.want)
	}
}

func TestDisputeIsAppealed(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	author := p.log.Desk(desktest.Turin).Hire("Tia", authz.Reception)
	arbitrator := p.log.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator)
	appeals := p.log.Desk(desktest.Appeals).Hire("Lea", authz.Arbitrator)
	targets := p.log.Reading(desktest.Turin, p.vin, 148_900, 730) + " " +
		p.log.Reading(desktest.Manufacturer, p.vin, 12, 1100)
	p.log.Reading(desktest.Lyon, p.vin, 96_820, 3)

	dispute := takeStep(p.clerk, p.card+"/open/dispute", "dispute", "claim", "rolled_back", "targets", targets,
		"say", "It had less.", "for", "buyer", "arbitrator", desktest.Arbitration).Shows("Odometer rollback").Path
	p.support.WaitFor("/cases", "Disputes (1)") // the manufacturer's own entry is in question too
	takeStep(author, dispute, "answer", "position", "denies").Shows("This field is required.")
	takeStep(author, dispute, "answer", "position", "denies", "say", "We read it.").
		Shows("Our entry is correct. We read it.")

	findings := []string{"found0", "not_actual", "found1", "actual", "reasons", "Two letters agree."}
	takeStep(arbitrator, dispute, "decide", append(findings, "km1", "15")...).Shows("only if the entry is false")
	takeStep(arbitrator, dispute, "decide", findings...).
		Shows("Waiting for Garage de Lyon (example), Officina di Torino (example) or Example Motors (example).").
		Find(`148,900.km on [^<]*: False`)
	waitForTask(author, "/cases", "Accept the decision or appeal")
	takeStep(author, dispute, "appeal", "why", "The photo was ignored.", "file:examination", evidencePDF)
	waitForTask(appeals, "/", "Decide the appeal")
	takeStep(appeals, dispute, "decide", "found0", "actual", "found1", "actual", "outcome", "granted",
		"reasons", "See the photo.").
		Lacks("Next step").Find(`148,900.km on [^<]*: True`)
	p.clerk.WaitFor(p.card, "Final decision")
}

// openCorrections requests a correction for each of several new vehicles, and returns the paths of the cases.
func openCorrections(log *desktest.Log, clerk *desktest.User, count int) (paths []string) {
	for n := range count {
		target := log.Reading(desktest.Turin, desktest.VIN(100+n), 10_000, 9)
		log.Reading(desktest.Lyon, desktest.VIN(100+n), 10_500, 0)
		path := "/cars/" + desktest.VIN(100+n) + "/open/wrong"
		opened := takeStep(clerk, path, "wrong", "target", target, "km", "10,100", "file:proof", evidencePDF)
		paths = append(paths, opened.WantStatus(http.StatusOK).Path)
	}
	return paths
}

func TestCaseAndVehicleListsArePaginated(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	want := slices.Sorted(slices.Values(openCorrections(p.log, p.clerk, store.PageSize+1)))
	for _, u := range []*desktest.User{p.clerk, p.support} {
		u.Desk.Sync()
		got := followPages(u, "/cases", `class="case" href="([^"]+)"`)
		if !slices.Equal(slices.Sorted(slices.Values(got)), want) {
			t.Errorf("%s sees the cases %v, want %v", u.Role, got, want)
		}
		for _, path := range []string{"/cars", "/cars?q=aaaa0"} {
			got := followPages(u, path, `href="/cars/(\w+)"`)
			if slices.Sort(got); len(got) != len(want) || len(slices.Compact(got)) != len(want) {
				t.Errorf("%s sees the vehicles %v at %s", u.Role, got, path)
			}
		}
	}
	for _, path := range []string{"/cases?mine=x", "/cars?after=x", "/cars?q=aa&after=x", "/customers?after=x"} {
		p.clerk.Try(path).WantStatus(http.StatusUnprocessableEntity)
	}
	p.log.Stop()
	p.support.WaitFor("/cases", "may be missing recent changes").Shows("Decide the mileage correction")
}
