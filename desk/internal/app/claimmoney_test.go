package app_test

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
)

func euros(hundredths int64) string {
	return i18n.NewPrinter(i18n.English, time.UTC).Money(scalar.Amount{Hundredths: hundredths, Currency: "EUR"})
}

// wantFigures checks a row's cells, which are given as alternating column names and texts.
func wantFigures(row *desktest.Page, cells ...string) {
	for cell := range slices.Chunk(cells, 2) {
		row.Cell(msg("column." + cell[0])).ShowsExactly(cell[1])
	}
}

func claimTotals(page *desktest.Page) *desktest.Page { return page.Section(msg("claims.totals")) }

func TestAppealIsDecidedWithAmounts(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	second, financier := p.manufacturer.Hire("Max", authz.Support), p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	claim := p.fileClaim("price0", "480.50", "hours0", "2.5", "part0", "2 x 21010-4",
		"work1", "Thermostat", "group1", "other", "price1", "100").Path
	p.support.Get(claim).Shows(msg("claim.line.hours", "hours", "2.5"), msg("claim.line.part", "part", "21010-4", "quantity", "2"))
	takeStep(p.support, claim, "decide", "line0", "yes", "line1", "yes", "amount0", "481").
		Shows(msg("claim.excess.claimed", "amount", "481.00 EUR", "limit", "480.50 EUR"))
	takeStep(p.support, claim, "decide", "line0", "yes", "line1", "yes", "amount0", "300").Shows(msg("form.required"))
	takeStep(p.support, claim, "decide", "line0", "yes", "line1", "yes", "amount0", "300", "why", "One hour suffices.")
	wantFigures(p.clerk.Get(claim).Section(msg("claim.lines")).Row("Pump"), "claimed", "480.50 EUR", "approved", "300.00 EUR")
	p.clerk.Get(claim + "/report").Shows(msg("locale:dossier.line.reduced"))

	takeStep(p.clerk, claim, "appeal", "why", "It was seized.", "file:examination", evidencePDF)
	for _, wrong := range [][]string{
		{"outcome", "partly"}, {"outcome", "upheld", "amount0", "400"}, {"outcome", "granted", "amount0", "400"},
		{"outcome", "partly", "amount0", "400", "line1", "no"},
	} {
		takeStep(second, claim, "decide", append(wrong, "reasons", "Seized.")...).WantStatus(http.StatusUnprocessableEntity)
	}
	takeStep(second, claim, "decide", "outcome", "partly", "amount0", "400", "reasons", "Seized.").WantStatus(http.StatusOK)

	// Other programs find the same sums in the claim's documents.
	vehicle, err := p.log.As(desktest.Lyon).Vehicle(t.Context(), record.VehicleSubject(p.vin), desktest.Lyon)
	desktest.Must(t, err)
	var sums []string
	for _, entry := range vehicle.Results {
		for _, d := range documents.Of(entry.Record) {
			if d.Field == "amount" {
				opening, err := documents.FetchValue(t.Context(), p.log.As(desktest.Lyon), &d)
				desktest.Must(t, err)
				sums = append(sums, opening.Value)
			}
		}
	}
	if want := []string{"400.00 EUR", "500.00 EUR"}; !slices.Equal(sums, want) {
		t.Errorf("the decisions commit to %q, want %q", sums, want)
	}

	tooMuch := msg("claim.excess.approved", "amount", "5,000.00 EUR", "limit", "500.00 EUR")
	report := []string{"done", "Done.", "amount", "5000", "file:invoice", evidencePDF}
	takeStep(p.clerk, claim, "report", report...).WantStatus(http.StatusUnprocessableEntity).Shows(tooMuch)
	takeStep(p.clerk, claim, "report", append(report, "excess", "yes")...).WantStatus(http.StatusOK)
	financier.WaitFor("/cases", tooMuch)
	takeStep(financier, claim, "pay").WantStatus(http.StatusUnprocessableEntity).Shows(tooMuch)
	payment := financier.Get(claim).Form("do=pay")
	takeStep(financier, claim, "pay", "amount", "450").WantStatus(http.StatusOK)
	sendCaseForm(financier, claim, payment, "amount", "50").Shows(msg("case.moved_on"))
	p.clerk.WaitUntil("/claims", func(page *desktest.Page) {
		wantFigures(claimTotals(page).Row(msg("claims.total.own", "currency", "EUR")), "claimed", "580.50 EUR",
			"approved", "500.00 EUR", "requested", "5,000.00 EUR", "paid", "450.00 EUR", "outstanding", "50.00 EUR")
	})
	p.clerk.Get("/cases").Shows(msg("claim.summary.paid", "amount", "450.00 EUR"))
	p.garage.Hire("Wes", authz.Workshop).Get("/cases").Shows("W-1").Lacks("450.00", "580.50")
}

// Version 0.3.0 and the command line decide without amounts.
func TestDecisionsWithoutAmounts(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	second := p.manufacturer.Hire("Max", authz.Support)
	reading := p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	claim := p.fileClaim("work1", "Hose", "group1", "other", "price1", "20").Path
	takeStep(p.support, claim, "register")
	decide := func(u *desktest.User, recordType, fields string) {
		vehicle, err := p.log.As(desktest.Lyon).Vehicle(t.Context(), record.VehicleSubject(p.vin), desktest.Lyon)
		desktest.Must(t, err)
		status, err := vehicle.Case(path.Base(claim))
		desktest.Must(t, err)
		body, err := jcs.Read(fmt.Appendf(nil, `{"case":%q,"prev":%q,%s}`, status.Case, status.Last, fields))
		desktest.Must(t, err)
		change := submit.Change{FormID: drafts.NewID(p.log.Now()), By: u.Principal, Action: "case.continued"}
		desktest.Must(t, u.Desk.Submit.Commit(t.Context(), change, func(w *submit.Writer) error {
			_, err := w.Sign(submit.Entry{Type: recordType, Vehicle: p.vin, Body: body, Refs: []string{reading}})
			return err
		}))
		u.Desk.Drain()
	}
	decide(p.support, "warranty.status/1", `"status":"partly","lines":[{"line":0,"ok":true},{"line":1,"ok":false}]`)
	wantFigures(claimTotals(p.clerk.Get(claim)).Row("206.40 EUR"), "approved", "186.40 EUR", "outstanding", "186.40 EUR")

	takeStep(p.clerk, claim, "appeal", "why", "It split.", "file:examination", evidencePDF)
	decide(second, "warranty.appeal_decided/1", `"outcome":"partly","reasons":"Half of the hose."`)
	report := []string{"done", "Done.", "file:invoice", evidencePDF, "amount"}
	takeStep(p.clerk, claim, "report", append(report, "2064")...).WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("claim.excess.claimed", "limit", "206.40 EUR"))
	takeStep(p.clerk, claim, "report", append(report, "196.40")...).WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("claim.excess.unchecked"))
	p.clerk.WaitUntil("/claims", func(page *desktest.Page) {
		one := msg("claims.count", "count", "1")
		wantFigures(claimTotals(page).Row(msg("claims.total.unknown")), "approved", one, "outstanding", one)
		wantFigures(page.Row("W-1"), "claimed", "206.40 EUR", "outstanding", msg("claim.figure.unknown"))
	})
}

func TestReductionWithoutAppealCanBeClaimedAgain(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	first := p.fileClaim().Path
	takeStep(p.support, first, "decide", "line0", "yes", "amount0", "100", "why", "List price.")
	form := p.clerk.Get(first).Lacks(msg("claim.status.approved")).Link(msg("claim.difference")).Attr("href")
	second := takeStep(p.clerk, form, "claim", "broken", "The price is right.", "duplicate", "yes",
		"file:photo", string(desktest.JPEG(t, 30, 20))).Path
	p.support.WaitUntil(second, func(page *desktest.Page) {
		page.Shows(msg("claim.decide.amount", "amount", "86.40 EUR"))
		page.Section(msg("claim.related")).Shows(msg("claim.summary.approved", "amount", "100.00 EUR"))
	})
}

func TestDuplicateClaimsAreFlagged(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	financier := p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	first, flagged := p.fileClaim("part0", "21010-4").Path, msg("claim.duplicate")
	for _, fields := range [][]string{
		{"order", "w1", "work0", "Hose"}, {"order", "W-2", "work0", "PUMP"}, {"order", "W-2", "work0", "Hose", "part0", "21010 4"},
	} {
		p.fileClaim(fields...).WantStatus(http.StatusUnprocessableEntity).Shows(flagged)
	}
	p.fileClaim("order", "W-3", "failed", p.day(-200)).WantStatus(http.StatusOK).Lacks(flagged).Shows(msg("claim.related"))
	second := p.fileClaim("duplicate", "yes").WantStatus(http.StatusOK).Shows(flagged).Path

	takeStep(p.support, second, "decide", "line0", "yes").WantStatus(http.StatusUnprocessableEntity).Shows(flagged).
		Section(msg("claim.related")).Row(msg("claim.duplicate.possible")).URL(first)
	for _, claim := range []string{first, second} {
		takeStep(p.support, claim, "decide", "line0", "yes", "duplicate", "yes").WantStatus(http.StatusOK)
	}
	report := []string{"done", "Done.", "file:invoice", evidencePDF}
	takeStep(p.clerk, second, "report", report...).WantStatus(http.StatusUnprocessableEntity)
	takeStep(p.clerk, second, "report", append(report, "duplicate", "yes")...).WantStatus(http.StatusOK)
	takeStep(financier, second, "pay").WantStatus(http.StatusUnprocessableEntity).Shows(flagged)
}

func TestDecisionIsAcceptedBeforeTheRepairIsReported(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	mechanic := p.garage.Hire("Wes", authz.Workshop)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	claim := p.fileClaim("work1", "Hose", "group1", "other", "price1", "20").Path
	takeStep(p.support, claim, "decide", "line0", "yes", "line1", "no", "why", "Worn.")
	takeStep(mechanic, claim, "report", "done", "Done.", "waive", "yes").WantStatus(http.StatusUnprocessableEntity)
	takeStep(p.clerk, claim, "report", "done", "Done.", "file:invoice", evidencePDF).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("claim.waive"))
	takeStep(p.clerk, claim, "accept").Shows(msg("case.accepted")).Lacks(msg("case.deadline.appeal"))
	takeStep(mechanic, claim, "report", "done", "Done.").WantStatus(http.StatusOK)

	refused := p.fileClaim("order", "W-2", "work0", "Clutch").Path
	takeStep(p.support, refused, "decide", "line0", "no", "reason", "wear", "why", "Worn.")
	p.clerk.WaitFor("/cases", msg("case.task.warranty.appealed"))
	acceptance := p.clerk.Get(refused).Form("do=accept")
	for range 2 { // a double click
		sendCaseForm(p.clerk, refused, acceptance).Shows(msg("case.accepted"))
	}
	p.clerk.Get("/cases").Lacks(msg("case.task.warranty.appealed")).Section(msg("agenda.closed")).Shows("W-2")
	takeStep(p.clerk, refused, "appeal", "why", "On second thoughts.", "file:examination", evidencePDF)
	p.clerk.WaitFor("/cases", msg("case.task.warranty.appeal_decided")).Lacks(msg("agenda.closed"))
}

func TestRecallWorkIsClaimedFromItsOrder(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	addRecalledVehicle(p.log, p.vin)
	order := p.clerk.CheckIn(p.vin, "48,210", "work0", "Booster", "price0", "310", "pay0", "campaign", "campaign0", "26V-014",
		"work1", "Wipers", "price1", "25")
	form := p.clerk.Get(order.Path).URL(`.+/open/claim.*`)
	number := p.clerk.Get(form).Form("do=claim").Get("order")
	claim := takeStep(p.clerk, form, "claim", "broken", "Recall.", "file:photo", string(desktest.JPEG(t, 30, 20))).Path
	p.support.Get(claim).Shows(msg("claim.decide.amount", "amount", "310.00 EUR"), "26V-014").Lacks("Wipers")
	takeStep(p.support, claim, "decide", "line0", "no", "reason", "other", "why", "Done already.")
	p.clerk.Get(claim).Link(msg("claim.amend")).URL(order.Path + "/amend")
	p.clerk.Get(claim).Lacks(msg("claim.charged_to_customer"))
	p.clerk.Post(order.Path+"/amend", p.clerk.Get(order.Path+"/amend").Form("editor", "do", "amend", "reason", "Refused", "pay0", "customer"))
	p.clerk.Get(claim).Shows(msg("claim.charged_to_customer")).Lacks(msg("claim.amend"))
	p.clerk.WaitFor("/claims", msg("case.state.refused"))
	claims := storetest.Read(t, p.garage.DB, func(tx *store.Tx) ([]readmodel.Claim, error) {
		return readmodel.ClaimsOfOrder(tx, p.clerk.Principal, desktest.Lyon, p.vin, number)
	})
	if len(claims) != 1 || claims[0].Path() != claim || claims[0].Claimed.Amount.Hundredths != 310_00 {
		t.Errorf("the order's claims are %+v", claims)
	}
}

// modelClaim is an independent account of one claim, in cents.
type modelClaim struct {
	path, state       string
	claimed, approved [2]int64
	requested, paid   int64
}

func (c *modelClaim) limit() int64 { return c.approved[0] + c.approved[1] }

// claimMove is one random step. Its meaning depends on the state of the claim that it selects.
type claimMove struct {
	Claim   int
	Percent [2]int64 // of the amount at stake
	Appeal  bool
}

func TestClaimMoneyAddsUp(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	second, financier := p.manufacturer.Hire("Max", authz.Support), p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	percent := rapid.SampledFrom([]int64{100, 0, 80, 1000, 37, 101})
	moves := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) claimMove {
		return claimMove{
			Claim: rapid.IntRange(0, 3).Draw(t, "claim"), Appeal: rapid.Bool().Draw(t, "appeal"),
			Percent: [2]int64{percent.Draw(t, "first"), percent.Draw(t, "second")},
		}
	}), 40, 40).Example(1)

	var all []*modelClaim
	appeals := 0
	var open [4]*modelClaim
	// step sends a form, and checks that the desk accepts it exactly if the model does.
	step := func(u *desktest.User, c *modelClaim, valid bool, action string, fields ...string) bool {
		status := http.StatusUnprocessableEntity
		if valid {
			status = http.StatusOK
		}
		takeStep(u, c.path, action, fields...).WantStatus(status)
		return valid
	}
	for n, move := range moves {
		if n == len(moves)/2 { // every appeal window closes
			p.log.Advance(30 * 24 * time.Hour)
			for _, u := range []*desktest.User{p.clerk, p.support, second, financier} {
				u.SignIn()
			}
			for _, c := range all {
				if next, ok := map[string]string{"partly": "approved", "refused": "closed"}[c.state]; ok {
					c.state = next
				}
			}
		}
		c := open[move.Claim]
		if c == nil || c.state == "closed" {
			c = &modelClaim{state: "filed", claimed: [2]int64{480_50 + int64(n), 99_99}}
			c.path = p.fileClaim("order", fmt.Sprint("W-", n), "work0", fmt.Sprint("Pump ", n), "price0", euros(c.claimed[0]),
				"work1", fmt.Sprint("Hose ", n), "group1", "other", "price1", euros(c.claimed[1])).Path
			all, open[move.Claim] = append(all, c), c
			continue
		}
		var award [2]int64
		var lines []string
		for i := range award {
			award[i] = c.claimed[i] * move.Percent[i] / 100
			choice := map[bool]string{true: "yes", false: "no"}[award[i] > 0]
			lines = append(lines, fmt.Sprint("line", i), choice, fmt.Sprint("amount", i), euros(award[i]))
		}
		withinClaim := award[0] <= c.claimed[0] && award[1] <= c.claimed[1]
		amount := c.limit() * move.Percent[0] / 100
		switch {
		case c.state == "filed":
			if step(p.support, c, withinClaim, "decide", append(lines, "reason", "wear", "why", "Worn.")...) {
				c.approved, c.state = award, "partly"
				if c.limit() == 0 {
					c.state = "refused"
				} else if award == c.claimed ||
					min(award[0], award[1]) > 0 && award[0] != c.claimed[0] && award[1] != c.claimed[1] {
					c.state = "approved"
				}
			}
		case c.state == "refused" || c.state == "partly" && move.Appeal:
			step(p.clerk, c, true, "appeal", "why", "Not worn.", "file:examination", evidencePDF)
			c.state = "appealed"
			appeals++
		case c.state == "appealed":
			award[0], award[1] = max(award[0], c.approved[0]), max(award[1], c.approved[1])
			outcome := "partly"
			if award == c.approved {
				outcome = "upheld"
			} else if award == c.claimed {
				outcome = "granted"
			}
			for i := range award {
				if award[i] > 0 {
					lines = append(lines, fmt.Sprint("line", i), "yes", fmt.Sprint("amount", i), euros(award[i]))
				}
			}
			if step(second, c, withinClaim, "decide", append(lines, "outcome", outcome, "reasons", "Reviewed.")...) {
				if c.approved, c.state = award, "approved"; c.limit() == 0 {
					c.state = "closed"
				}
			}
		case c.state == "payable":
			if step(financier, c, amount <= c.requested, "pay", "amount", euros(amount)) {
				c.paid, c.state = amount, "closed"
			}
		default:
			if step(p.clerk, c, amount <= c.limit(), "report",
				"done", "Done.", "waive", "yes", "amount", euros(amount), "file:invoice", evidencePDF) {
				c.requested, c.state = amount, "payable"
			}
		}
	}

	var claimed, approved, requested, paid, outstanding int64
	for _, c := range all {
		claimed, approved = claimed+c.claimed[0]+c.claimed[1], approved+c.limit()
		requested, paid = requested+c.requested, paid+c.paid
		if c.state == "payable" || c.state == "closed" {
			outstanding += c.requested - c.paid
		} else {
			outstanding += c.limit()
		}
	}
	for _, u := range []*desktest.User{p.clerk, financier} {
		u.Desk.Sync()
		desktest.Must(t, u.Desk.Cases.ReadClaims(t.Context()))
		totals := storetest.Read(t, u.Desk.DB, func(tx *store.Tx) ([]readmodel.ClaimTotal, error) {
			ever := readmodel.ClaimPeriod{From: time.Unix(1, 0), Before: tx.Now().Add(time.Hour)}
			return readmodel.ClaimTotals(tx, u.Principal, desktest.Lyon, ever)
		})
		var sums [5]int64
		for _, total := range totals {
			sums[slices.Index(readmodel.FigureNames, total.Figure)] += total.Sum.Hundredths
		}
		if want := [5]int64{claimed, approved, requested, paid, outstanding}; sums != want || paid == 0 || appeals == 0 {
			t.Errorf("%s's totals are %v, want %v after some appeal and payment", u.Name, sums, want)
		}
	}
}

func TestWithdrawnRecallWorkReachesBuyerAndManufacturer(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	addRecalledVehicle(p.log, p.vin)
	order := p.clerk.CheckIn(p.vin, "48,210", "work0", "Booster", "price0", "310", "pay0", "campaign", "campaign0", "26V-014")
	buyerSeesRecall := func() bool {
		return slices.ContainsFunc(p.buyersAnswer().Beside, func(fact buyer.Beside) bool { return fact.Code == "recall_open" })
	}
	if buyerSeesRecall() {
		t.Error("the buyer sees a recall that was carried out")
	}
	form := p.clerk.Get(order.Path).Link(msg("claims.order.file")).Attr("href")
	claim := takeStep(p.clerk, form, "claim", "broken", "Recall.", "file:photo", string(desktest.JPEG(t, 30, 20))).Path
	p.support.Get(claim).Lacks(msg("claim.work_removed"))

	visit := entryOf(t, p.log, p.vin, "service.visit/1")
	confirmRecord(p.clerk, fillCorrection(p.clerk, "withdraw", p.vin, visit, "reason", "work_not_done"))
	if !buyerSeesRecall() {
		t.Error("the buyer does not see that the recall is open again")
	}
	p.support.WaitFor(claim, msg("claim.work_removed"))
	p.clerk.Get(order.Path + "/invoice").Shows(msg("repair.history.removed"))
}
