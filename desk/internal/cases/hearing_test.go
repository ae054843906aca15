package cases_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/buyer"
)

// court has a dealer that opens disputes, the author of the disputed entries, and an arbitrator.
type court struct {
	t                          *testing.T
	log                        *desktest.Log
	opener, author, arbitrator *desktest.User
}

func startCourt(t *testing.T) *court {
	log := desktest.StartLog(t)
	return &court{
		t, log, log.Desk(desktest.Lyon).Hire("Ada", authz.Reception), log.Desk(desktest.Turin).Hire("Tia", authz.Reception),
		log.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator),
	}
}

// dispute opens a dispute about one entry, lets its author respond, and returns the arbitrator's page.
func (c *court) dispute(opener *desktest.User, vin, ground, target string) *desktest.Page {
	c.t.Helper()
	if offered := opener.Get("/cars/" + vin + "/open/dispute").Values("targets"); !slices.Contains(offered, target) {
		c.t.Fatalf("the form does not offer the entry %s", target)
	}
	path := send(opener, opener.Get(casework.DisputePath(vin, ground, target)), "dispute",
		"say", "Our account.", "for", "self", "arbitrator", desktest.Arbitration).WantStatus(http.StatusOK).Path
	send(c.author, c.author.Get(path), "answer", "position", "denies", "say", "Their account.").WantStatus(http.StatusOK)
	return c.arbitrator.Get(path)
}

// answer returns the buyer's answer from a verified proof file.
func (c *court) answer(vin string) *buyer.Answer {
	c.t.Helper()
	file, err := c.log.As(desktest.Lyon).Proof(c.t.Context(), record.VehicleSubject(vin))
	desktest.Must(c.t, err)
	return buyer.Of(c.log.Verify(vin, file), buyer.Question{VIN: vin, Now: c.log.Now()})
}

// decide previews some findings, records them, and checks that the preview gave the answer that buyers then get.
func (c *court) decide(u *desktest.User, page *desktest.Page, vin string, findings ...string) *buyer.Answer {
	c.t.Helper()
	before := len(c.log.Records(vin))
	preview := send(u, page, "decide", append(findings, "more", "1")...).WantStatus(http.StatusOK)
	if after := len(c.log.Records(vin)); after != before {
		c.t.Fatalf("the preview added %d records", after-before)
	}
	send(u, preview, "decide", "reasons", "The evidence shows it.").WantStatus(http.StatusOK)
	answer := c.answer(vin)
	preview.Row(msg("preview.draft")).Shows(
		msg("preview.draft", "verdict", msg("evidence.verdict."+string(answer.State))), desktest.Verbatim(answer.Rest()), answer.Covered.Text)
	return answer
}

func TestThePreviewMatchesTheDecision(t *testing.T) {
	t.Parallel()
	c := startCourt(t)
	var path string
	for n, findings := range [][]string{
		{"found0", "actual"}, {"found0", "undetermined"}, {"found0", "not_actual", "km0", "143,900"}, {"found0", "not_actual"},
	} {
		page := c.dispute(c.opener, vin(n), "rolled_back", trade(c.log, vin(n), 81_700))
		page.Section(msg("dispute.claim")).Shows("Our account.")
		page.Section(msg("dispute.response")).Shows("Their account.")
		page.Section(msg("evidence.entries")).Row("143,000 km").Shows(msg("evidence.in_question"))
		page.Section(msg("evidence.holders")).Shows("Officina di Torino")
		c.opener.Get(page.Path).Lacks(msg("preview.title"))
		answer := c.decide(c.arbitrator, page, vin(n), findings...)
		if len(findings) == 2 {
			page.Section(msg("preview.title")).Row(msg("dispute.finding." + findings[1])).Shows(desktest.Verbatim(answer.Rest()))
		}
		path = page.Path
	}
	if reason := c.answer(vin(3)).Reasons[0].Code; reason != "turned_back" {
		t.Errorf("after a lost dispute, the reason is %s", reason)
	}

	decided := c.author.Get(path).Shows(msg("dispute.appealable"), msg("dispute.appealable.detail")).Lacks(msg("dispute.final"))
	c.author.PostFiles(path, decided.Form("do=appeal", "why", "The photo was ignored."),
		map[string][]byte{"file:examination": desktest.PDF("photo")}).Shows(msg("dispute.appealed"))
	appeals := c.log.Desk(desktest.Appeals).Hire("Lea", authz.Arbitrator)
	answer := c.decide(appeals, appeals.Get(path), vin(3), "found0", "actual", "outcome", "granted")
	if reason := answer.Reasons[0].Code; reason != "fell" {
		t.Errorf("after the appeal, the reason is %s", reason)
	}
	c.author.Get(path).Shows(msg("dispute.final"))
}

func TestAnyEntryCanBeDisputed(t *testing.T) {
	t.Parallel()
	c := startCourt(t)
	reading := trade(c.log, vin(1), 143_200)
	visit := c.log.Enter(desktest.Turin, "service.visit/1", vin(1), fmt.Sprintf(`{"order_no":"A-1","reading_in":%q,
		"service_type":"maintenance","odometer_work":false,"lines":[{"pay":"customer","work_type":"brakes"}]}`, reading))
	opened := c.dispute(c.opener, vin(1), "work_not_done", visit)
	answer := c.decide(c.arbitrator, opened, vin(1), "found0", "not_actual")
	if answer.Meaning().Effective.Entry(visit).Current != nil || answer.LastReading.KM != 143_200 {
		t.Errorf("the visit must be struck out and its mileage retained; the last reading is %+v", answer.LastReading)
	}

	// An auditor may read the whole history, but not the parties' letters.
	analyst := c.log.Desk(auditor).Hire("Ana", authz.Reception)
	finding := analyst.Get(upload(analyst, "VIN\n"+vin(1)+"\n").Path + "/vehicles/" + vin(1))
	if links := finding.URLs(`.+/documents/.+`); len(links) > 0 {
		t.Errorf("the finding offers the documents %v", links)
	}
	letter := "/cars/" + vin(1) + "/documents/" + opened.Path[strings.LastIndex(opened.Path, "/")+1:] + "/0"
	if c.arbitrator.Get(letter).Shows("Our account."); analyst.Try(letter).Lacks("Our account.").Status == http.StatusOK {
		t.Error("the analyst can open a letter of another member's case")
	}

	// Turin replaced an odometer, but logged that only after Lyon had read the new one.
	read(c.log, desktest.Lyon, vin(2), 131_000, "service_in", 400)
	read(c.log, desktest.Lyon, vin(2), 9_400, "service_in", 0)
	before, after := read(c.log, desktest.Turin, vin(2), 138_000, "service_in", 200), read(c.log, desktest.Turin, vin(2), 12, "after_replacement", 200)
	replaced := c.log.EnterAt(c.log.Now().Add(-200*24*time.Hour), desktest.Turin, "odometer.replaced/1", vin(2),
		fmt.Sprintf(`{"kind":"replaced","before_ref":%q,"after_ref":%q}`, before, after))
	if state := c.answer(vin(2)).State; state != buyer.No {
		t.Fatalf("before the decision, the verdict is %s", state)
	}
	page := c.dispute(c.author, vin(2), "other", replaced).Shows(msg("dispute.hint.replacement"))
	if state := c.decide(c.arbitrator, page, vin(2), "found0", "actual").State; state != buyer.Yes {
		t.Errorf("after the replacement is confirmed, the verdict is %s", state)
	}
}
