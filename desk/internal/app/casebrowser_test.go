package app_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// caseBrowser is a browser window that the users of several desks share.
type caseBrowser struct {
	*desktest.Browser
	t *testing.T
}

// visit opens a page as a user, once it shows the given text.
func (b caseBrowser) visit(u *desktest.User, path, text string) {
	b.t.Helper()
	u.WaitFor(path, text)
	b.As(u)
	b.Open(path)
}

// send fills in the named form as takeStep does, sends it, waits for a text and returns the path of the next page.
func (b caseBrowser) send(action, expected string, fields ...string) string {
	b.t.Helper()
	within := fmt.Sprintf(`form:has([name=do][value=%s]) `, action)
	b.Wait(fmt.Sprintf(`document.querySelector(%q)`, within))
	b.Eval(fmt.Sprintf(`document.querySelector(%q).closest("details")?.setAttribute("open", "")`, within))
	for pair := range slices.Chunk(fields, 2) {
		field, value := within+fmt.Sprintf(`[name=%q]`, pair[0]), pair[1]
		switch b.Eval(fmt.Sprintf(`document.querySelector(%q).type`, field)) {
		case "file":
			b.Upload(field, "upload", []byte(value))
		case "radio", "checkbox":
			b.Click(field + fmt.Sprintf(`[value=%q]`, value))
		default:
			b.Eval(fmt.Sprintf(`document.querySelector(%q).value = %q`, field, value))
		}
	}
	b.Eval(`window.beforeSubmit = true`)
	b.Click(within + "button:not([name], [aria-hidden])")
	b.Wait(`!window.beforeSubmit`)
	b.See(expected)
	return b.Eval("location.pathname")
}

func TestClaimInABrowser_Long(t *testing.T) {
	t.Parallel()
	b, p := caseBrowser{desktest.NewBrowser(t), t}, startParties(t)
	second, financier := p.manufacturer.Hire("Max", authz.Support), p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Enter(desktest.Manufacturer, "service.plan/1", "", `{"plan":"corvo",
		"model_match":{"vds_pattern":"AAAA00","wmi":"VF1"},"intervals":[{"km":30000,"op_codes":["SV-1"]}]}`)
	p.log.Reading(desktest.Lyon, p.vin, 12, 730)
	p.addWarranty(365)
	p.log.Reading(desktest.Lyon, p.vin, 46_310, 0)

	p.clerk.Get(p.card+"/open/claim").
		Shows(msg("claim.coverage.in_force", "group", msg("locale:code.cooling"), "cover", msg("locale:code.powertrain")),
			msg("claim.coverage.excluded", "group", msg("component.wear")), msg("claim.coverage.none", "group",
				msg("locale:code.other")))
	b.visit(p.clerk, p.card, msg("vehicle.warranty"))
	b.Click("details:has([href$=claim]) summary")
	b.Click("[href$=claim]")
	b.See(msg("claim.fact.missed"))
	b.Inspect("claim-form")
	claim := b.send("claim", msg("claim.statement.claimed", "lines",
		verbatim("Cooling pump (186.40 EUR), Labour (212.50 EUR)")),
		"broken", "The pump leaks and the engine runs hot.", "order", "W-2041", "parts", "yes",
		"work0", "Cooling pump", "group0", "cooling", "price0", "186.40",
		"work1", "Labour", "group1", "cooling", "price1", "212.50",
		"file:photo", string(desktest.JPEG(t, 300, 200)), "file:specialist_report", evidencePDF)

	b.visit(p.support, "/cases", msg("agenda.kind.warranty")+" (1)")
	b.Inspect("cases")
	b.Do(chromedp.EmulateViewport(390, 800)) // on a phone, each line of a case has the full width
	task := b.Link(msg("case.task.warranty.status"))
	b.Wait(`[...document.querySelectorAll("` + task + ` ~ *")].filter((e) => e.clientWidth > 300).length > 3`)
	b.Click(task)
	b.See(msg("claim.decide.amount", "amount", "398.90 EUR"))
	b.Inspect("claim-decision")
	refusal := msg("claim.status.refused") + " " + msg("case.statement.reason", "reason",
		msg("case.reason.maintenance_missed"))
	b.send("decide", refusal,
		"line0", "no", "line1", "no", "reason", "maintenance_missed", "why", "The service at 30,000 km is missing.")

	waitForTask(p.clerk, msg("case.task.warranty.appealed"))
	b.visit(p.clerk, claim, msg("case.deadline.working_days"))
	b.send("appeal", msg("case.statement.warranty.appealed"), "why", "It was done in Turin.", "file:examination",
		evidencePDF)
	// The person who decided the claim cannot also decide the appeal.
	waitForCase(p.support, "/cases", msg("agenda.others"), msg("case.task.warranty.appeal_decided"))
	waitForCase(second, "/cases", msg("agenda.kind.warranty"), msg("case.task.warranty.appeal_decided"))
	b.visit(second, claim, msg("case.next.mine"))
	b.send("decide", msg("case.next.others", "task", msg("case.task.warranty.job_report")), "outcome", "granted",
		"reasons", "The invoice proves it.")
	b.visit(p.clerk, claim, msg("claim.approved", "amount", "398.90 EUR"))
	b.send("report", msg("case.statement.warranty.payment_requested"), "done", "New pump, pressure tested.",
		"file:invoice", evidencePDF)
	b.visit(financier, claim, msg("claim.pay"))
	b.send("pay", msg("case.statement.warranty.paid")+" "+msg("case.statement.amount", "amount", "398.90 EUR"))
	b.Wait(`document.querySelectorAll(".steps .done").length === 5`)
}

func TestDisputeInABrowser_Long(t *testing.T) {
	t.Parallel()
	b, d, vin := caseBrowser{desktest.NewBrowser(t), t}, desktest.Start(t), desktest.VIN(1)
	log, clerk, card := d.Cluster, d.Hire("Ada", authz.Reception), "/cars/"+vin
	author := log.Desk(desktest.Turin).Hire("Tia", authz.Reception)
	arbitrator := log.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator)
	earlier, later := log.Reading(desktest.Turin, vin, 148_900, 730), log.Reading(desktest.Lyon, vin, 96_820, 3)

	b.visit(clerk, card+"/open/dispute", msg("dispute.arbitrator"))
	b.Inspect("dispute-form")
	dispute := b.send("dispute", msg("case.task.dispute.answered"), "claim", "rolled_back", "targets", earlier,
		"targets", later,
		"say", "It was sold with 96,820 km.", "for", "buyer", "arbitrator", desktest.Arbitration,
		"file:contract", evidencePDF)
	b.visit(author, "/", msg("case.task.dispute.answered"))
	b.Click(b.Link(msg("case.task.dispute.answered")))
	b.send("answer", msg("dispute.position.denies")+verbatim(" We took a photo."), "position", "denies", "say", "We took a photo.")
	b.visit(arbitrator, dispute, msg("case.reading.drop", "distance", "52,080 km"))
	b.Inspect("dispute-decision")
	b.send("decide", msg("correction.statement.mileage", "distance", "171,000 km"),
		"found0", "not_actual", "km0", "171,000", "found1", "actual", "reasons", "The photo shows 148,900 km.")
	b.visit(clerk, card, msg("case.state.decided"))
	b.See(msg("vehicle.verdict.no"))

	file, err := buyersClient(t, clerk, vin).Proof(t.Context(), record.VehicleSubject(vin))
	desktest.Must(t, err)
	if verdict := buyer.Of(log.Verify(vin, file), buyer.Question{VIN: vin, Now: log.Now()}); verdict.State != buyer.No {
		t.Errorf("the next buyer is told: %s", verdict.Sentence)
	}
}

func TestCustomersInABrowser_Long(t *testing.T) {
	t.Parallel()
	b, d, vin := caseBrowser{desktest.NewBrowser(t), t}, desktest.Start(t), desktest.VIN(1)
	admin := d.Hire("Ada", authz.Administrator)
	d.Cluster.Enter(desktest.Manufacturer, "vehicle.created/1", vin, `{"imported":false,"make":"Renault","model":"Clio"}`)
	d.Cluster.Reading(desktest.Turin, vin, 60_120, 400)
	admin.CheckIn(vin, "84,210", "work0", "Brakes", "price0", "312.40")

	b.visit(admin, "/cars/"+vin+"/customer", msg("customer.plate"))
	b.send("register", "GH-482-KL", odilesDetails...)
	b.Inspect("card")
	b.Click(`.tabs a[href$="/access"]`)
	b.send("share", msg("share.scan"), "paper", "registration")
	b.Inspect("share")
	b.Open("/cars")
	b.Inspect("vehicles")
	b.TabTo("#search", "06 39 98\r")
	b.See(msg("customer.edit"))
	b.Inspect("customer")
	b.send("erase", msg("customer.none"), "confirm", "yes")
}

// An overdue appeal passes to the arbitrators without any new record. Its deadline skips a weekend and a holiday.
func TestOverdueAppeal_Long(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	arbitrator := p.log.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator)
	holiday := p.log.Now().In(p.garage.Log.Zone(t.Context())).AddDate(0, 0, 2)
	for holiday.Weekday() == time.Saturday || holiday.Weekday() == time.Sunday {
		holiday = holiday.AddDate(0, 0, 1)
	}
	declareHoliday(t, p.log, holiday)
	p.log.Reading(desktest.Lyon, p.vin, 46_310, 0)
	claim := p.fileClaim().Path
	takeStep(p.support, claim, "decide", "line0", "no", "reason", "maintenance_missed", "why", "Worn.").
		Shows(msg("claim.none_missed"))
	takeStep(p.support, claim, "decide", "line0", "no", "reason", "wear", "why", "Worn.")
	takeStep(p.clerk, claim, "appeal", "why", "It is new.", "file:examination", evidencePDF).
		Shows(msg("case.waiting_for", "parties", manufacturersSupport), msg("case.deadline.working_days", "count", "5"),
			holiday.Format("2 January 2006"))
	arbitrator.Desk.Sync()
	arbitrator.Get("/cases").Lacks(claim)

	p.log.Advance(12 * 24 * time.Hour)
	arbitrator.SignIn()
	p.clerk.SignIn()
	waitForCase(arbitrator, "/cases", msg("agenda.overdue"), msg("case.task.warranty.appeal_decided"))
	p.clerk.Get(claim).Shows(msg("case.deadline.passed"),
		msg("list.or", "first", manufacturersSupport, "last", msg("case.party.any_arbitrator")))

	t.Run("in the reader's time zone", func(t *testing.T) {
		b := desktest.NewBrowser(t)
		tokyo := emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Tokyo"}
		_, err := chromedp.Call(b.Context(), emulation.SetTimezoneOverride, tokyo)
		desktest.Must(t, err)
		b.As(p.clerk)
		b.Open(claim)
		b.Wait(`/0[678]:59/.test(document.querySelector("time[data-due=long]").textContent)`)
		b.See(msg("time.local"))
	})
}

// declareHoliday publishes rules in which a day is not a working day.
func declareHoliday(t *testing.T, log *desktest.Log, day time.Time) {
	t.Helper()
	founding, err := cluster.ReadFounding(log.Config().FoundingPath())
	desktest.Must(t, err)
	rules := founding.Genesis.Body.Get("rules")
	var calendars []jcs.Value
	for _, calendar := range rules.Get("calendars").List {
		calendars = append(calendars, calendar.With("days_off", jcs.Texts([]string{day.Format(time.DateOnly)})))
	}
	governors := slices.Sorted(slices.Values(log.Config().Governs.Names[:2]))
	var signers []certs.Signer
	for _, governor := range governors {
		key, err := keyfile.ReadKeyFile(log.Config().KeyPath(governor, keyfile.UseGovernor), nil)
		desktest.Must(t, err)
		signer, err := key.Signer()
		desktest.Must(t, err)
		signers = append(signers, signer)
	}
	log.Submit(desktest.Lyon, record.Draft{
		Author: governors[0], Subjects: []string{record.Governance}, Type: "rules.published/1",
		Body: rules.With("calendars", jcs.Array(calendars...)).With("version", jcs.Number(2)).
			With("prev", jcs.Text(verify.Hex(founding.Genesis.Hash))),
	}, signers...)
}
