package app_test

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/buyer"
)

// buyersAnswer verifies the file behind a new buyer's link.
func (p *parties) buyersAnswer() *buyer.Answer {
	p.t.Helper()
	p.garage.Drain()
	subject := record.VehicleSubject(p.vin)
	file, err := buyersClient(p.t, p.clerk, p.vin).Proof(p.t.Context(), subject)
	desktest.Must(p.t, err)
	return buyer.Of(p.log.Verify(p.vin, file), buyer.Question{VIN: subject, Now: p.log.Now()})
}

func wantOnePrintedPage(t *testing.T, b *desktest.Browser, name string) {
	t.Helper()
	printed, err := chromedp.Call(b.Context(), page.PrintToPDF, page.PrintToPDFParams{})
	desktest.Must(t, err)
	if pages := len(regexp.MustCompile(`/Type /Page\b`).FindAll(printed.Data, -1)); pages != 1 {
		t.Errorf("the %s prints on %d pages", name, pages)
	}
	b.Inspect(name)
}

func TestWorkReachesTheOtherParties_Long(t *testing.T) {
	t.Parallel()
	b := caseBrowser{Browser: desktest.NewBrowser(t), t: t}
	p := startParties(t)
	addRecalledVehicle(p.log, p.vin)
	for i := range 30 {
		p.log.Reading(desktest.Turin, p.vin, 16_000+800*int64(i), 245-4*i)
	}
	buyerSees := func(code string) bool {
		return slices.ContainsFunc(p.buyersAnswer().Beside, func(fact buyer.Beside) bool { return fact.Code == code })
	}
	finish := func() {
		b.Click("[name=collected]")
		b.Click("#finish")
		b.Wait(`document.getElementById("progress-stage")`)
		p.garage.Drain()
	}
	if !buyerSees("recall_open") {
		t.Error("the buyer does not see the recall")
	}
	p.support.Get(p.card).Shows(msg("visit.recall", "number", "26V-014"))

	// The yearly service and the recall.
	b.visit(p.clerk, "/visit", msg("visit.title"))
	b.Fill("#vin", p.vin)
	b.See("the diaphragm may tear")
	b.Fill("#km", "44000")
	b.Fill("[name=order]", "OR-1")
	b.Fill("[name=work0]", "Yearly service")
	b.Click("button[name=recall]")
	b.Wait(`document.querySelector("[name=campaign1]")?.value === "26V-014"`)
	b.Click("[name=op][value=OIL-1]")
	b.Click("#review")
	b.See(msg("repair.reminder.plan", "operations", "AIR-2"))
	b.Click(`a[href$="go=on"]`)
	b.Click("[name=op][value=AIR-2]")
	b.Inspect("repair-order")
	b.Click("#review")
	finish()
	if !buyerSees("no_recall") {
		t.Error("the recall is still open for the buyer")
	}

	// Two months later the plan's tolerance has passed, and the manufacturer assesses a claim.
	p.log.Advance(60 * 24 * time.Hour)
	p.clerk.SignIn()
	p.support.SignIn()
	p.clerk.CheckIn(p.vin, "47000")
	b.visit(p.support, p.fileClaim().Path, msg("claim.fact.serviced"))
	b.visit(p.support, p.card, msg("locale:record.recall.remedied"))
	p.support.Get(p.card).Lacks(msg("visit.recall"), msg("alert.service_overdue"))

	// A new instrument cluster starts at zero.
	b.visit(p.clerk, "/visit?vin="+p.vin, msg("visit.last", "mileage", "47,000 km"))
	b.Click("[name=separate]")
	b.Fill("#km", "47010")
	b.Fill("[name=work0]", "Instrument cluster")
	b.Click("#odometer-work summary")
	b.TabTo("[name=odometer]", i18n.M("repair.odometer.cluster_swapped").String()[:1])
	b.TabTo("[name=km_after]", "0")
	b.Click("#review")
	finish()
	p.clerk.Post("/visit/check", p.clerk.NewVisit(p.vin, "3000")).
		Shows(msg("visit.last", "mileage", "0 km"), msg("alert.cover.exhausted"))
	p.log.Advance(time.Minute)
	p.log.Reading(desktest.Turin, p.vin, 2, 0)
	if answer := p.buyersAnswer(); answer.State != buyer.Careful || answer.Reasons[0].Code != "replaced" {
		t.Errorf("after the replacement the buyer reads %s: %v", answer.State, answer.Reasons)
	}

	// The insurer reports a theft.
	claim := record.FormatDigest(make([]byte, 32))
	p.log.Enter("insurer.example/mutual", "insurance.event/1", p.vin, `{"claim":"`+claim+`","kind":"theft","severity":"severe"}`)
	b.visit(p.clerk, "/visit", msg("visit.title"))
	b.Fill("#vin", p.vin)
	b.See(msg("locale:stolen"))
	b.Open(p.card)
	b.Wait(`document.querySelector(".notice.bad")`)
	b.Wait(`document.querySelector(".plot .dim").getBoundingClientRect().right <
		document.querySelector(".plot .way").getBoundingClientRect().left`)
	b.Inspect("card-stolen")
	b.Click(`details:has([href$="/sheet"]) summary`)
	b.Click(`a[href$="/sheet"]`)
	b.See(msg("sheet.omitted"))
	b.See(verbatim("Yearly service, ") + msg("visit.recall.work", "number", "26V-014"))
	wantOnePrintedPage(t, b.Browser, "history-sheet")
}

func TestFrenchRepairOrderByKeyboardOnAPhone_Long(t *testing.T) {
	t.Parallel()
	b := desktest.NewBrowser(t)
	d, vin := desktest.Start(t), desktest.VIN(1)
	addRecalledVehicle(d.Cluster, vin)
	b.As(d.Hire("Ada", authz.Reception))
	b.Do(chromedp.EmulateViewport(390, 800))
	b.Open("/")
	b.TabTo("#language [value=fr]", "\r")
	b.Wait(`document.documentElement.lang === "fr"`)
	b.TabTo(`a[href="/visit"]`, "\r")
	b.Wait(`document.activeElement.id === "vin"`)
	b.Press(vin)
	b.See(msg("alert.recall.safety"))
	b.TabTo("#km", "44 000")
	b.TabTo("[name=customer]", "Odile Exemple")
	b.TabTo("[name=order]", "OR-7")
	b.TabTo("[name=work0]", "Vidange\r")
	b.Wait(`document.getElementById("edit")`)
	d.Drain()
	wantRows(t, d, 0, "records WHERE type = 'service.visit/1'") // Enter does not close the order
	b.InspectPhone("french-open")

	b.TabTo("#edit", "\r")
	b.TabTo("[name=price0]", "89€50")
	b.TabTo("[name=op][value=OIL-1]", " ")
	b.TabTo("[name=vat]", "20")
	b.See("107,40 EUR")
	b.InspectPhone("french-form")
	b.TabTo("#review", "\r")
	b.See(msg("repair.reminder.recall"))
	b.InspectPhone("french-review")
	b.TabTo("#finish", "\r")
	b.Wait(`!document.getElementById("finish")`)
	b.TabTo("main .menu summary", "\r")
	b.TabTo(`a[href$="/sheet"]`, "\r")
	b.See(msg("sheet.customer"))
	b.See("89,50 EUR")
	wantOnePrintedPage(t, b, "job-sheet")

	d.Drain()
	prices, err := d.Cluster.As(desktest.Lyon).Openings(t.Context(), record.VehicleSubject(vin), "cost")
	if len(prices) != 1 || prices[0].Value != "89.50 EUR" {
		t.Errorf("the node has the prices %v (%v)", prices, err)
	}
}
