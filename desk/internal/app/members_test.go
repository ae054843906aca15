package app_test

import (
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/record"
)

// Each kind of member uses its forms, and the effect is checked at another member's desk or on the log.
func TestMembersDailyWork_Long(t *testing.T) {
	if testing.Short() {
		t.Skip("runs six desks")
	}
	t.Parallel()
	c := startConsortium(t)
	c.checkMenus()
	c.publishProducts(desktest.VIN(1))
	c.tradeVehicle(desktest.VIN(1))
	c.workOnOdometers(desktest.VIN(7), desktest.VIN(8))
	c.inspectInsureAndLease(desktest.VIN(2))
	c.runRecall()
	c.importRecall()
	c.grantAccess(desktest.VIN(1))
	c.holdAndErase(desktest.VIN(1))
	c.countMembers()
	t.Run("browser", c.browse)
	c.correctEveryEntry(desktest.VIN(1), desktest.VIN(2), desktest.VIN(7), desktest.VIN(8))
	c.checkRecordPages()
}

func (c *consortium) checkMenus() {
	for u, want := range map[*desktest.User]struct{ links, omitted []string }{
		c.dealer:     {[]string{"/visit"}, []string{"/recalls", "/members", "/record/theft"}},
		c.maker:      {[]string{"/record/plan", "/recalls"}, []string{"/visit", "/members"}},
		c.inspector:  {[]string{"/record/inspection"}, []string{"/visit", "/recalls"}},
		c.insurer:    {[]string{"/record/damage", "/record/write-off", "/record/theft", "/members"}, []string{"/visit"}},
		c.lessor:     {[]string{"/record/lease-start"}, []string{"/visit"}},
		c.arbitrator: {[]string{"/record/hold"}, []string{"/visit"}},
	} {
		links := u.Get("/").URLs(`.*`)
		for _, path := range slices.Concat(want.links, want.omitted) {
			if slices.Contains(links, path) != slices.Contains(want.links, path) {
				c.t.Errorf("the home page of %s links to %v, which is wrong about %s", u.Name, links, path)
			}
		}
	}

	mechanic := c.dealer.Desk.AddUser(authz.Principal{Name: "Max", Role: authz.Workshop})
	for u, forms := range map[*desktest.User][]string{
		c.dealer:  {"theft", "cover", "hold"}, // not for this kind of member
		c.insurer: {"sale", "grant", "inspection"},
		mechanic:  {"sale", "grant", "erase", "plate"}, // not for this role
	} {
		for _, name := range forms {
			u.Get("/record").Lacks("/record/" + name + "?")
			u.Try("/record/" + name).WantStatus(http.StatusForbidden)
			u.Post("/cars/"+desktest.VIN(1)+"/record/"+name, nil).WantStatus(http.StatusForbidden)
		}
	}
}

func (c *consortium) publishProducts(vin string) {
	batch := vin + " - " + desktest.VIN(4)
	enterRecord(c.maker, "vehicle", "", "vins", batch, "make", "Example", "model", "E-One", "model_year", "2024")
	enterRecord(c.maker, "vehicle", desktest.VIN(5), "make", "Example", "model", "E-One", "model_year", "2025")
	cover := []string{
		"vins", batch, "coverage", "powertrain", "starts", c.day(-300), "limit_km", "100,000", "transferable", "yes",
		"parts_groups", "engine",
	}
	fillRecord(c.maker, "cover", "", append(cover, "ends", c.day(-301))...).Shows(msg("record.error.conflict"))
	enterRecord(c.maker, "cover", "", append(cover, "ends", c.day(400))...)
	fillRecord(c.maker, "plan", "", "plan", "standard", "op_codes0", "OIL").Shows(msg("record.error.interval"))
	enterRecord(c.maker, "plan", "", "plan", "standard", "op_codes0", "OIL, AIR", "km0", "15000", "tolerance_km", "500")
	enterRecord(c.maker, "required-software", "", "ecu", "VCM", "version", "5B")
	enterRecord(c.maker, "required-software", "", "ecu", "ABS", "version", "9Z", "vds_pattern", "B?????")
	enterRecord(c.maker, "outage", "", "from", c.day(-3), "to", c.day(-2), "reason", "power")
	c.maker.WaitFor("/cars", desktest.VIN(5)).Shows("Example E-One")

	enterRecord(c.dealer, "sale", vin, "kind", "first_sale", "day", c.day(-300), "km", "12", "certification", "actual")
	enterRecord(c.dealer, "reading", vin, "purpose", "periodic", "km", "18000", "day", c.day(-2))
	c.card(vin).Shows("100,000 km", "OIL")
	c.card(vin, "condition").Shows(msg("software.outstanding", "unit", "VCM", "version", "5B")).Lacks("9Z")
	enterRecord(c.dealer, "software", vin, "ecu", "vcm", "after", "5B", "method", "shop")
	c.card(vin, "condition").Shows(msg("software.current", "unit", "VCM", "version", "5B"))
}

func (c *consortium) tradeVehicle(vin string) {
	enterRecord(c.dealer, "owner", vin, "kind", "inheritance")
	enterRecord(c.dealer, "plate", vin, "mark", "AB-123-CD")
	enterRecord(c.dealer, "part", vin, "no", "41060", "origin", "oem")
	enterRecord(c.dealer, "modification", vin, "kind", "tyres", "description", "Larger wheels", "by", "owner",
		"odometer_effect_permille", "-2,8")
	enterRecord(c.dealer, "receipt", vin, "kind", "invoice", "issuer", "Roadside Garage", "issued", c.day(-100),
		"trust", "copy", "km", "12000", "file:document", evidencePDF)
	enterRecord(c.dealer, "scan", vin, "tool", "Reader", "battery_12v_mv", "12,4", "code0", "p0301", "status0", "stored")
	c.card(vin, "condition").Labelled(msg("field.dtcs")).Shows("P0301")
	enterRecord(c.dealer, "scan", vin, "tool", "Reader", "soh_100", "91.5")
	c.card(vin, "condition").Shows("12.4", "91.5")
	c.card(vin, "history").Shows("AB-123-CD", "Larger wheels", "Roadside Garage")
	for _, r := range c.log.Records(vin) {
		if strings.Contains(r.Text, "AB-123-CD") {
			c.t.Errorf("the plate is on the log in %s", r.Type)
		}
	}
	for _, kind := range []string{"report", "valuation", "advice", "document"} {
		enterRecord(c.dealer, "issued", vin, "kind", kind, "requester", "buyer", "file:document", evidencePDF)
	}
	wantRows(c.t, c.dealer.Desk, 4, fmt.Sprintf("records WHERE instr(note, '%x')", sha256.Sum256([]byte(evidencePDF))))
}

func (c *consortium) workOnOdometers(replaced, classic string) {
	c.log.Reading(desktest.Turin, replaced, 70_000, 200)
	enterRecord(c.dealer, "odometer", replaced, "kind", "cluster_swapped", "km_before", "80000", "km", "0")
	before := c.log.Reading(desktest.Lyon, classic, 99_100, 200)
	enterRecord(c.dealer, "rollover", classic, "digits", "5", "before_ref", before, "km", "1200")
	for _, vin := range []string{replaced, classic} {
		c.card(vin).Shows(msg("vehicle.last_mileage")).Lacks(msg("vehicle.verdict.no"))
	}
}

func (c *consortium) inspectInsureAndLease(vin string) {
	enterRecord(c.lessor, "lease-start", vin, "day", c.day(-200), "km", "20", "due", c.day(10))
	c.lessor.Get("/").Shows(vin, msg("follow_up.lease-end"))
	c.log.Reading(desktest.Lyon, vin, 5000, 100)
	enterRecord(c.inspector, "inspection", vin, "day", c.day(-5), "km", "9000", "test_no", "T-1", "passed", "no",
		"code0", "1.1.14", "text0", "Brake disc worn", "severity0", "major")
	c.inspector.Get("/").Shows(vin, msg("follow_up.inspection"))
	c.card(vin).Shows("Brake disc worn")
	retest := fillRecord(c.inspector, "inspection", vin, "day", c.day(-3), "km", "9040", "test_no", "T-2", "passed", "yes")
	confirmRecord(c.inspector, retest.Shows(msg("field.retest_of")))
	c.inspector.Get("/").Lacks(msg("follow_up.inspection"))

	enterRecord(c.insurer, "damage", vin, "kind", "flood", "severity", "minor", "claim", "C-1")
	enterRecord(c.insurer, "theft", vin, "claim", "C-2")
	c.insurer.Get("/").Shows(vin, msg("follow_up.recovery"))
	enterRecord(c.insurer, "recovery", vin, "claim", "C-2")
	c.insurer.Get("/").Lacks(msg("follow_up.recovery"))
	enterRecord(c.lessor, "lease-end", vin, "km", "9120")
	c.lessor.Get("/").Lacks(msg("follow_up.lease-end"))
	enterRecord(c.insurer, "write-off", vin, "kind", "total_loss", "claim", "C-3")
	c.card(vin).Shows(msg("locale:loss.total_loss"))

	history, err := c.dealer.Desk.Model.History(c.t.Context(), vin)
	desktest.Must(c.t, err)
	if leases := history.Meaning.Answers.Leases; len(leases) != 1 || leases[0].KM == nil || *leases[0].KM != 9100 {
		c.t.Errorf("the leases are %+v, want one of 9,100 km", leases)
	}
}

func (c *consortium) runRecall() {
	const number, page = desktest.Campaign, "/recalls/" + desktest.Campaign
	first := desktest.VIN(1)
	enterRecord(c.maker, "recall", "", "campaign", number, "component", "Booster", "defect", "The diaphragm may tear.",
		"consequence", "Longer braking.", "remedy", "Replace it.", "safety", "yes", "vins", first+"-"+desktest.VIN(3))
	c.card(first).Shows(number)
	fillRecord(c.maker, "recall-vehicles", first, "campaign", number).Shows(msg("record.error.nothing"))
	enterRecord(c.maker, "recall-vehicles", "", "campaign", number, "vins", first+"\n"+desktest.VIN(4))
	enterRecord(c.maker, "recall-lift", desktest.VIN(3), "campaign", number, "reason", "vin_by_mistake")
	enterRecord(c.dealer, "recall-notified", first, "campaign", number, "means", "post")
	c.maker.Get(page).Shows(msg("recall.progress", "done", "0", "total", "3")).Row(first, msg("recall.state.notified"))

	recall, err := c.maker.Desk.Recalls.Get(c.t.Context(), c.maker.Principal, number)
	desktest.Must(c.t, err)
	c.log.Enter(desktest.Lyon, "recall.remedied/1", first, fmt.Sprintf(`{"case":%q,"op_code":"R","prev":%q,"reading_ref":%q}`,
		recall.Case, recall.Vehicles[first].Last, c.log.Reading(desktest.Lyon, first, 18_050, 0)))
	c.maker.WaitFor("/", msg("recall.progress", "done", "1", "total", "3"))
	c.maker.Get(page + "?state=open").Shows(desktest.VIN(2)).Lacks(first)
	enterRecord(c.maker, "recall-reopen", first, "campaign", number, "reason", "remedy_failed")
	enterRecord(c.maker, "recall-close", "", "campaign", number, "reason", "all_found")
	c.maker.WaitUntil("/recalls", func(page *desktest.Page) {
		page.Row(msg("recall.progress", "done", "0", "total", "3"), msg("recall.closed"))
	})
}

func (c *consortium) importRecall() {
	defect := strings.Repeat("Certain vehicles are being recalled. ", 20) + "The hose may leak."
	file := nhtsaRow("26V001000", "E ONE", "2024", defect) + nhtsaRow("26V002000", "TWO", "2024", "Rust.")
	upload := func(u *desktest.User, content string) *desktest.Page {
		return u.PostFiles("/recalls", url.Values{"makes": {"Example"}}, map[string][]byte{"file": []byte(content)})
	}
	upload(c.dealer, file).WantStatus(http.StatusForbidden)
	upload(c.maker, file+"1\tbroken\n").Shows(verbatim("line 3")).Lacks("26V001000")
	notices := upload(c.maker, file)
	notices.Row("E ONE 2024", msg("recall.candidates.some"))
	notices.Shows(msg("recall.imported", "count", "2")).Row("TWO 2024", msg("recall.candidates.none"))
	c.maker.Get(notices.Link(msg("recall.notices.matching")).Attr("href")).Shows("E ONE 2024").Lacks("TWO 2024")

	const path = "/record/recall?campaign=26V001000"
	proposed := c.maker.Get(path).Shows(defect, msg("recall.candidates.all", "count", "4")).Lacks(desktest.VIN(5))
	if form := proposed.Form("do=recall"); form.Has("candidates") {
		c.t.Errorf("the proposal ticks the candidates %v", form["candidates"])
	}
	// The log would accept the recall and refuse its last vehicle, which another manufacturer built.
	c.maker.Post(path, proposed.Form("do=recall", "candidates", "all", "vins", "WVWZZZ1JZXW000001")).
		WantStatus(http.StatusUnprocessableEntity).Shows("WVWZZZ1JZXW000001:")
	c.maker.Try("/recalls/26V001000").WantStatus(http.StatusNotFound)

	confirmRecord(c.maker, c.maker.Post(path, proposed.Form("do=recall", "candidates", desktest.VIN(2))))
	c.maker.Get("/recalls/26V001000").Shows(msg("recall.progress", "done", "0", "total", "1"), desktest.VIN(2),
		"The hose may leak.", verbatim("Do not drive."))
	c.maker.Get("/record/recall-vehicles?campaign=26V001000").Shows(msg("recall.candidates.all", "count", "3")).
		Lacks(desktest.VIN(2))
}

func (c *consortium) grantAccess(vin string) {
	grant := func(reader, to string) *desktest.Page {
		return fillRecord(c.dealer, "grant", vin, "for", reader, "grantee", to, "checked", "identity")
	}
	c.lessor.Try("/cars/" + vin).Shows(msg("vehicle.unknown"))
	grant("insurer", lessorMember).Shows(msg("record.error.grantee"))
	for reader, to := range map[string]string{
		"buyer": desktest.Turin, "insurer": insurerMember, "fleet": lessorMember, "finance": lessorMember,
		"court": desktest.Arbitration,
	} {
		confirmRecord(c.dealer, grant(reader, to))
	}
	receipt := documentLink(c.lessor.WaitFor("/cars/"+vin, "Larger wheels"), msg("document.kind.document"))
	c.lessor.Try(receipt).Lacks("%PDF")
	enterRecord(c.dealer, "share", vin, "open", "yes")
	c.lessor.WaitFor(receipt, "%PDF")

	link := confirmRecord(c.dealer, grant("owner", "*")).URL(`^https://check.example/#` + vin + `\.(.+)`)
	secret, err := base64.RawURLEncoding.DecodeString(link)
	desktest.Must(c.t, err)
	owner := c.log.As("")
	owner.Grant = base64.StdEncoding.EncodeToString(secret)
	_, err = owner.Proof(c.t.Context(), record.VehicleSubject(vin), "workshop", "access")
	desktest.Must(c.t, err)
}

func (c *consortium) holdAndErase(vin string) {
	receipt := documentLink(c.card(vin), msg("document.kind.document"))
	enterRecord(c.arbitrator, "hold", vin, "reason", "litigation")
	c.arbitrator.Get("/").Shows(vin, msg("follow_up.release"))
	review := fillRecord(c.dealer, "erase", vin, "basis", "request")
	held := review.Form("reviewed")
	c.dealer.Post(review.Path, held)
	c.dealer.WaitFor(review.Path+"?typed="+held.Get("id"), msg("refusal.document_held")).
		Shows(msg("record.refused", "count", "2", "total", "2"))
	enterRecord(c.arbitrator, "release", vin)
	c.arbitrator.Get("/").Lacks(msg("follow_up.release"))

	c.dealer.Get(receipt)
	enterRecord(c.dealer, "erase", vin, "basis", "request")
	c.dealer.Desk.Sync()
	c.dealer.Try(receipt).WantStatus(http.StatusGone)
	wantRows(c.t, c.dealer.Desk, 0, "amounts WHERE value <> ''")
	confirmRecord(c.dealer, fillRecord(c.dealer, "erase", vin, "basis", "request").Shows(msg("record.erase.declare")))
	c.dealer.Get("/record/erase?vin=" + vin).Shows(msg("record.nothing_to_choose"))
}

func (c *consortium) countMembers() {
	c.log.Reading(desktest.Lyon, desktest.VIN(9), 143_000, 300)
	c.log.Reading(desktest.Turin, desktest.VIN(9), 61_500, 0)
	c.dealer.Post("/members", nil).Shows(msg("oversight.not_auditor"))
	for range 2 { // The second count replaces the first.
		c.insurer.Post("/members", nil)
		c.insurer.Desk.Drain()
	}
	members := c.insurer.Get("/members?sort_members=-contradicted").Shows(msg("oversight.basis", "vehicles", "8"))
	first := members.Row(verbatim("(example)"))
	half, none := msg("oversight.rate", "count", "1", "percent", "50"), msg("oversight.rate", "count", "0", "percent",
		"0")
	for column, want := range map[string]string{
		"member": "Officina di Torino (example)", "vehicles": "2", "readings": "2",
		"late": half, "contradicted": half, "corrected": none,
	} {
		first.Cell(msg("column." + column)).ShowsExactly(want)
	}
}

// browse reports a theft by keyboard, edits one draft in two tabs, and inspects each new kind of page.
func (c *consortium) browse(t *testing.T) {
	b, vin := desktest.NewBrowser(t), desktest.VIN(1)
	b.As(c.insurer)
	b.Open("/record/theft")
	b.Fill("#vin", vin)
	b.Press("\r")
	b.See(msg("field.claim"))
	b.Fill("#theft-claim", "C-4")
	draft := b.Eval("location.pathname + location.search")
	desktest.Eventually(t, func() error {
		if c.insurer.Get(draft).Form("do=theft").Get("claim") != "C-4" {
			return errors.New("the draft has not been saved")
		}
		return nil
	})
	c.insurer.Post(draft+"&keep=on", c.insurer.Get(draft).Form("do=theft", "claim", "second tab"))
	b.Fill("#theft-claim", "C-5")
	b.See(msg("draft.conflict"))
	b.Press("\r")
	b.See(msg("record.review.heading"))
	b.Inspect("record-review")
	b.TabTo(b.Button(msg("record.sign")), "\r")
	b.See(msg("record.another"))
	c.insurer.Get(draft).Form("claim=second tab")
	c.insurer.Desk.Drain()
	b.Open("/")
	b.Inspect("home-insurer")

	b.As(c.maker)
	b.Open("/recalls/" + desktest.Campaign)
	b.Inspect("recall")
	b.Open("/record/plan")
	b.Inspect("record-plan")

	c.dealer.Desk.Model.Invalidate(vin)
	b.As(c.dealer)
	b.Open("/visit?vin=" + vin)
	b.See(msg("locale:stolen"))
}
