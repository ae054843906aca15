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
	takeStep(p.clerk, path, "wrong", "target", "unknown", "km", "49,000").Shows(msg("case.invalid_choice"))
	takeStep(p.clerk, path, "wrong", "target", target, "km", "49,000").Shows(msg("correction.proof.required"))
	correction := takeStep(p.clerk, path, "wrong", "target", target, "km", "49,000", "file:proof", evidencePDF).
		Shows(msg("correction.statement.mileage", "distance", "49,000 miles"), msg("case.reason.transposed"),
			"94,000 miles "+msg("case.reading.disputed")).Path
	takeStep(p.support, correction, "decide", "outcome", "accepted", "reasons", strings.Repeat("long ", 300)).
		Shows(msg("case.too_long", "limit", "1,000"))
	takeStep(p.support, correction, "decide", "outcome", "accepted", "reasons", "The invoice proves it.").
		Shows(msg("case.reading.pace", "distance", "90 miles"), msg("case.reading.corrected", "distance", "94,000 miles"))
	p.clerk.WaitUntil(p.card, func(page *desktest.Page) {
		page.Labelled(msg("vehicle.last_mileage")).Shows("49,000 miles")
	})
}

func TestReadingOfAnotherVehicle(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 40_000, 365)
	for i, test := range []struct{ outcome, vin, reasons, want string }{
		{"accepted", desktest.VIN(2), "The invoice names it.",
			msg("correction.statement.vehicle", "vin", desktest.VIN(2))},
		{"accepted", "", "", msg("correction.vehicle.accepted")},
		{"rejected", "", "The photo shows this vehicle.",
			msg("correction.outcome.rejected") + " The photo shows this vehicle."},
	} {
		target := p.log.Reading(desktest.Lyon, p.vin, 90_000+int64(i), 9-i)
		correction := takeStep(p.clerk, p.card+"/open/wrong", "wrong", "target", target, "other", "yes",
			"file:proof", evidencePDF).
			Shows(msg("case.statement.reason", "reason", msg("case.reason.wrong_vehicle"))).Path
		if slices.Contains(p.support.Get(correction).Values("do"), "decide") {
			t.Error("the form for an ordinary correction is offered")
		}
		takeStep(p.support, correction, "other", "outcome", "rejected").Shows(msg("form.required"))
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
		"say", "It had less.", "for", "buyer", "arbitrator", desktest.Arbitration).
		Shows(msg("dispute.ground.rolled_back")).Path
	p.support.WaitFor("/cases", msg("agenda.kind.dispute")+" (1)") // the manufacturer's own entry is in question too
	takeStep(author, dispute, "answer", "position", "denies").Shows(msg("form.required"))
	takeStep(author, dispute, "answer", "position", "denies", "say", "We read it.").
		Shows(msg("dispute.position.denies"), "We read it.")

	findings := []string{"found0", "not_actual", "found1", "actual", "reasons", "Two letters agree."}
	takeStep(arbitrator, dispute, "decide", append(findings, "km1", "15")...).Shows(msg("dispute.mileage.unexpected"))
	finding := func(id string) string {
		return msg("dispute.statement.finding", "entry", msg("case.target", "entry", "148,900 km"), "finding", msg(id))
	}
	everyone := msg("list.or",
		"first", "Garage de Lyon (example), Officina di Torino (example)", "last", "Example Motors (example)")
	takeStep(arbitrator, dispute, "decide", findings...).
		Shows(msg("case.waiting_for", "parties", everyone), finding("dispute.finding.not_actual"))
	waitForTask(author, msg("case.task.dispute.appealed"))
	takeStep(author, dispute, "appeal", "why", "The photo was ignored.", "file:examination", evidencePDF)
	waitForTask(appeals, msg("case.task.dispute.appeal_decided"))
	takeStep(appeals, dispute, "decide", "found0", "actual", "found1", "actual", "outcome", "upheld", "reasons", "Both are right.").
		Shows(msg("dispute.appeal.mismatch"))
	takeStep(appeals, dispute, "decide", "found0", "actual", "found1", "actual", "outcome", "granted",
		"reasons", "See the photo.").
		Lacks(msg("case.next.mine"), msg("case.next.others")).Shows(finding("dispute.finding.actual"))
	p.clerk.WaitFor(p.card, msg("case.state.final"))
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
		got := followPages(u, "/cases", func(page *desktest.Page) []string { return page.URLs(`^/cases/.+`) })
		if !slices.Equal(slices.Sorted(slices.Values(got)), want) {
			t.Errorf("%s sees the cases %v, want %v", u.Role, got, want)
		}
		for _, path := range []string{"/cars", "/cars?filter=aaaa0", "/search?q=aaaa0"} {
			got := followPages(u, path, vehicleLinks)
			if slices.Sort(got); len(got) != len(want) || len(slices.Compact(got)) != len(want) {
				t.Errorf("%s sees the vehicles %v at %s", u.Role, got, path)
			}
		}
	}
	for _, path := range []string{"/cases?mine=x", "/cars?after=x", "/cars?filter=aa&after=x", "/search?q=aa&vehicles=x", "/customers?after=x"} {
		p.clerk.Try(path).WantStatus(http.StatusUnprocessableEntity)
	}
	p.log.Stop()
	p.support.WaitFor("/cases", msg("search.behind")).Shows(msg("case.task.correction.decided"))
}
