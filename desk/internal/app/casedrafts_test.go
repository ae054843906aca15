package app_test

import (
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record/jcs"
)

func TestCaseInputSurvivesErrorsExpiryAndOutages(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk, path := d.Hire("Ada", authz.Reception), "/cars/"+vin+"/open/wrong"
	target := d.Cluster.Reading(desktest.Lyon, vin, 48_210, 0)
	values := clerk.Get(path).Form("do=wrong", "target", target, "say", "Two digits <b>swapped</b>.")
	draft := path + "?typed=" + values.Get("id")

	sendCaseForm(clerk, path, values, "km", "48,210", "file:proof", evidencePDF).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("correction.unchanged"), "<b>swapped</b>")
	sendCaseForm(clerk, path+"?keep=on", values, "km", "84,310").WantStatus(http.StatusOK)
	clerk.Get(draft).Shows(msg("form.file_uploaded")).Form("km=84,310")

	colleague := d.Hire("Bea", authz.Reception)
	colleague.Get(draft).Lacks(verbatim("swapped"))
	colleague.Post(path, values).WantStatus(http.StatusUnprocessableEntity)

	d.Cluster.Advance(16 * time.Minute)
	if page := sendCaseForm(clerk, path, values, "km", "84,220"); !strings.Contains(page.Path, url.QueryEscape(draft)) {
		t.Errorf("an expired session leads to %s", page.Path)
	}
	clerk.SignIn()
	clerk.Get(draft).Form("km=84,220")

	d.Cluster.Stop()
	d.Model.Invalidate(vin)
	sendCaseForm(clerk, path, values, "km", "84,210").WantStatus(http.StatusServiceUnavailable).
		URL(regexp.QuoteMeta(draft))
	clerk.Get("/").URL(regexp.QuoteMeta(draft))
	d.Cluster.Start()
	values = clerk.WaitFor(draft, verbatim("swapped")).Form("km=84,210")
	clerk.Post(path, values)
	opened := clerk.WaitFor(draft, msg("correction.statement.mileage", "distance", "84,210 km")).
		Shows(msg("document.kind.proof"))
	postConcurrently(t, clerk, path, values, opened.Path)

	edited := sendCaseForm(clerk, path, values, "km", "84,999").Shows(msg("case.already_sent")).Form("km=84,999")
	clerk.Get(path + "?typed=" + edited.Get("id")).Form("km=84,999")
	wantRows(t, d, 1, "records")
}

func TestQueuedCaseIsDeliveredWithItsLetter(t *testing.T) {
	t.Parallel()
	frozen, vin := time.Now(), desktest.VIN(1) // the desk's cached history never expires
	d := desktest.Start(t, func(cfg *app.Config) { cfg.Now = func() time.Time { return frozen.Add(time.Minute) } })
	clerk, path := d.Hire("Ada", authz.Reception), "/cars/"+vin+"/open/dispute"
	target := d.Cluster.Reading(desktest.Lyon, vin, 48_210, 0)
	d.Sync()
	values := clerk.Get(path).Form("do=dispute")
	d.Cluster.Stop()
	sendCaseForm(clerk, path, values, "claim", "other", "targets", target, "say", "We doubt it.", "for", "self",
		"arbitrator", desktest.Arbitration).WantStatus(http.StatusAccepted).Shows(msg("queued.title"))
	d.Stop()

	d.Cluster.Advance(2 * time.Minute)
	d.Cluster.Start()
	d.Config.Now = d.Cluster.Now
	d.Start()
	d.Drain()
	dispute := clerk.Get(path + "?typed=" + values.Get("id")).Path
	d.Cluster.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator).Get(dispute).Shows("We doubt it.")
}

func TestRefusedCaseFormCanBeSentAgain(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	p.clerk = p.garage.AddUser(authz.Principal{Name: "New", Role: authz.Reception})
	refused := p.fileClaim().WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("refusal.key_unknown"), msg("form.file_uploaded"))
	p.clerk.Register()
	claim := p.clerk.Post(refused.Path, refused.Form("do=claim")).
		Shows(msg("claim.statement.claimed", "lines", "Pump"), "It leaks.")
	p.support.Get(documentLink(claim, msg("document.kind.photo")))
	wantRows(t, p.garage, 1, "records")
}

// The log may accept one record of a form and refuse the next, long after the user has left the page.
func TestPartlyAcceptedCaseFormIsResumed(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk := d.Hire("Ada", authz.Reception)
	target := d.Cluster.Reading(desktest.Lyon, vin, 48_210, 0)
	path := "/cars/" + vin + "/open/wrong"
	values := takeStep(clerk, path, "wrong", "say", "A long story.", "file:proof", evidencePDF).Form("do=wrong")

	reading := submit.Entry{Type: "odometer.reading/1", Vehicle: vin, Body: d.Cluster.Records(vin)[0].Body}
	unknown := jcs.Text(strings.Repeat("0", 64))
	stray := submit.Entry{
		Type: "case.message/1", Vehicle: vin, Body: jcs.Make().With("case", unknown).With("prev", unknown),
	}
	change := submit.Change{FormID: values.Get("id"), By: clerk.Principal, Action: "case.opened"}
	desktest.Must(t, d.Submit.Commit(t.Context(), change, func(w *submit.Writer) (err error) {
		stray.Attachments, err = attachments.Unsigned(w.Tx, change.FormID)
		_, firstErr := w.Sign(reading)
		_, secondErr := w.Sign(stray)
		return errors.Join(err, firstErr, secondErr)
	}))
	d.Drain()
	wantRows(t, d, 1, "records WHERE state = 'refused'")

	resumed := clerk.Get(path+"?typed="+change.FormID).Shows("A long story.", msg("form.file_uploaded"))
	opened := sendCaseForm(clerk, path, resumed.Form("do=wrong"), "target", target, "km", "48,201").Shows("A long story.")
	clerk.Get(documentLink(opened, msg("document.kind.proof"))).Shows(verbatim("evidence"))
	wantRows(t, d, 2, "records")
}

func TestConcurrentDecisions(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	claim, colleague := p.fileClaim().Path, p.manufacturer.Hire("Max", authz.Support)
	slower := colleague.Get(claim).Form("do=decide", "line0", "no", "reason", "wear", "why", "It is worn.")
	postConcurrently(t, p.support, claim, p.support.Get(claim).Form("do=decide", "line0", "yes"), claim)
	colleague.Post(claim, slower).WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("case.moved_on"), "It is worn.", msg("claim.status.approved"))
	wantRows(t, p.manufacturer, 2, "records") // one registration and one approval

	// A role cannot take a step by posting a form that it is not offered.
	reception := p.manufacturer.Hire("Rex", authz.Reception)
	reception.Post(p.fileClaim("duplicate", "yes").Path, desktest.Set(slower, "id", drafts.NewID(p.log.Now()))).
		Shows(msg("case.moved_on"))
	wantRows(t, p.manufacturer, 2, "records")
}
