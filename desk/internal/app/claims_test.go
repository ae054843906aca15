package app_test

import (
	"image/jpeg"
	"net/http"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func TestClaimValidation(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	for _, test := range []struct{ field, value, message string }{
		{"price0", "a lot", msg("form.invalid_amount")},
		{"price0", "-186.40", msg("form.invalid_amount")},
		{"price1", "10", msg("form.required")},
		{"group0", "unheard_of", msg("case.invalid_choice")},
		{"work0", strings.Repeat("é", 61), msg("case.too_long", "limit", "120")},
		{"order", strings.Repeat("7", 33), msg("case.too_long", "limit", "32")},
		{"failed", "2026-02-30", msg("case.invalid_date")},
		{"failed", p.day(3), msg("claim.failed_in_future")},
		{"parts", "yes", msg("form.required")},
		{"file:photo", "", msg("form.required")},
		{"file:photo", "<html>", msg("attachment.wrong_type")},
		{"file:unexpected", evidencePDF, msg("error.malformed")},
	} {
		p.fileClaim(test.field, test.value).WantStatus(http.StatusUnprocessableEntity).Shows(test.message, "It leaks.")
	}
	longer := p.fileClaim("more", "1").WantStatus(http.StatusOK).Shows(msg("form.file_uploaded"))
	wantRows(t, p.garage, 0, "records")
	sendCaseForm(p.clerk, longer.Path, longer.Form("work2"), "work2", "Hose", "group2", "other", "price2", "9€50").
		Shows(msg("claim.statement.claimed", "lines", "Pump (186.40 EUR), Hose (9.50 EUR)"))
}

func TestClaimIsSuspendedApprovedAndPaid(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	filed := p.fileClaim().Shows("Ada", msg("case.waiting_for", "parties", manufacturersSupport))
	claim, photo := filed.Path, documentLink(filed, msg("document.kind.photo"))
	if _, err := jpeg.Decode(strings.NewReader(p.support.Get(photo).Lacks(desktest.Latitude).HTML)); err != nil {
		t.Errorf("the photo is damaged: %v", err)
	}
	addOwner(p.garage, p.vin).Try(photo).WantStatus(http.StatusForbidden)

	limit := &scalar.Amount{Hundredths: 100_00, Currency: "EUR"}
	junior := p.manufacturer.AddUser(authz.Principal{Name: "Jo", Role: authz.Support, Limit: limit})
	junior.Register()
	takeStep(junior, claim, "decide", "line0", "yes").
		Shows(msg("authz.limit.exceeded", "limit", "100.00 EUR", "amount", "186.40 EUR"))

	takeStep(p.support, claim, "more", "missing", "specialist_report").
		Shows(msg("claim.statement.missing", "documents", msg("document.kind.specialist_report")))
	takeStep(p.clerk, claim, "send", "file:specialist_report", evidencePDF).
		Shows(msg("case.next.others", "task", msg("case.task.warranty.status")))
	takeStep(p.support, claim, "register").Shows(msg("claim.status.registered"))
	takeStep(p.support, claim, "suspend", "say", "Which pump?").Shows(msg("claim.status.suspended"), "Which pump?")
	takeStep(p.clerk, claim, "say", "say", "The water pump.")
	takeStep(p.support, claim, "resume").Shows("The water pump.", msg("claim.status.resumed"))
	takeStep(p.support, claim, "decide", "line0", "yes").Shows(msg("claim.status.approved"))

	mechanic := p.garage.Hire("Wes", authz.Workshop)
	takeStep(mechanic, claim, "report", "done", "Replaced.").Shows(msg("case.statement.warranty.job_report")).
		Lacks("186.40")
	billed := takeStep(p.clerk, claim, "bill", "file:invoice", evidencePDF).
		Shows(msg("case.statement.warranty.payment_requested"), msg("case.statement.amount", "amount", "186.40 EUR"))
	invoice := documentLink(billed, msg("document.kind.invoice"))
	mechanic.Get(claim).Lacks("186.40", invoice)
	mechanic.Try(invoice).WantStatus(http.StatusForbidden)

	cashier := p.manufacturer.AddUser(authz.Principal{Name: "Cy", Role: authz.Financier, Limit: limit})
	cashier.Register()
	takeStep(cashier, claim, "pay").Shows(msg("authz.limit.exceeded", "limit", "100.00 EUR"))
	takeStep(p.manufacturer.Hire("Fay", authz.Financier), claim, "pay").
		Shows(msg("case.statement.warranty.paid"), msg("case.statement.amount", "amount", "186.40 EUR"))
	p.clerk.WaitFor("/cases", msg("agenda.empty"))
	p.clerk.Get("/cars?q=w-1").Shows(msg("case.kind.warranty"), msg("case.state.paid"))
	p.clerk.Get(claim+"/report").Shows(msg("locale:record.warranty.claim", "order", "W-1"), "Garage de Lyon (example)")
}

func TestPartIsOrderedAndReturned(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	financier := p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	claim := p.fileClaim().Path
	takeStep(p.clerk, claim, "order", "part", "21010-4").WantStatus(http.StatusUnprocessableEntity)
	reported := []string{"part", "21010-4", "defect", "The seal is torn.", "file:specialist_report", evidencePDF}
	takeStep(p.clerk, claim, "order", append(reported, "pieces", "0")...).
		Shows(msg("part.invalid_quantity", "limit", "10,000"))
	order := takeStep(p.clerk, claim, "order", reported...).Shows(msg("case.kind.order"), "21010-4").Path
	p.support.Get(order).Shows("The seal is torn.", msg("document.kind.specialist_report")).Lacks(msg("part.reports_missing"))
	p.clerk.Get(claim).Lacks(msg("part.report.help"))
	takeStep(p.support, order, "part", "status", "ordered", "expected", p.day(9)).
		Shows(msg("part.statement.status", "status", msg("case.state.ordered")), msg("part.statement.expected"))
	takeStep(p.support, order, "part", "status", "shipped").
		Shows(msg("part.statement.status", "status", msg("case.state.shipped")))
	takeStep(p.clerk, order, "part", "status", "received").
		Shows(msg("part.statement.status", "status", msg("case.state.received")))

	returned := takeStep(p.clerk, order, "return", "why", "wrong_part", "say", "Other engine.",
		"file:receipt", evidencePDF).
		Shows(msg("case.kind.return"), msg("case.statement.reason", "reason", msg("case.reason.wrong_part"))).Path
	takeStep(financier, returned, "part", "status", "accepted").
		Shows(msg("part.statement.status", "status", msg("case.state.accepted")))
	takeStep(p.support, returned, "part", "status", "received").
		Shows(msg("part.statement.status", "status", msg("case.state.received")))
	takeStep(financier, returned, "part", "status", "credited", "amount", "186.40").
		Shows(msg("part.statement.status", "status", msg("case.state.credited")),
			msg("case.statement.amount", "amount", "186.40 EUR"))
	takeStep(p.clerk, claim, "withdraw").Shows(msg("case.statement.case.withdrawn")).
		Lacks(msg("case.next.mine"), msg("case.next.others"))
}

func TestClaimFromAVisitIsPartlyApproved(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	second, financier := p.manufacturer.Hire("Max", authz.Support), p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Reading(desktest.Lyon, p.vin, 40_000, 300)
	p.addWarranty(-5)
	visit := p.clerk.NewVisit(p.vin, "48,210", "work0", "Pump", "price0", "1200", "pay0", "warranty")
	photo := desktest.JPEG(t, 30, 20)
	p.clerk.Attach(visit, photo).WantStatus(http.StatusOK)
	saved := p.clerk.SaveVisit(visit)
	p.garage.Drain() // only the nodes have the photo now
	p.log.Reading(desktest.Lyon, p.vin, 48_215, 0)
	link := func(kind string) string { return p.clerk.Get(saved.Path).URL(`.+/open/` + kind + `.*`) }
	p.clerk.Get(link("wrong")).Field("48,210 km").Attr("checked")
	p.clerk.Get(link("dispute")).Field("48,210 km").Attr("checked")

	const script = `<script>alert(1)</script>`
	fields := []string{
		"broken", "It \u2069\u202eleaks. " + script, "group0", "cooling", "order", script, "failed", p.day(-10),
		"work1", script, "group1", "other", "price1", "50", "duplicate", "yes",
	}
	takeStep(p.clerk, link("claim"), "claim", append(fields, "along", "")...).Shows(msg("form.required"))
	partlyApproved := func() string {
		filed := takeStep(p.clerk, link("claim"), "claim", fields...)
		if p.support.Get(documentLink(filed, msg("document.kind.photo"))).HTML != string(photo) {
			t.Error("the claim's photo differs from the visit's")
		}
		// The claim is assessed against the warranty that was in force on the day of the failure.
		p.support.WaitFor("/cases", msg("vehicle.covered", "groups", msg("locale:code.cooling"))).
			Shows(msg("claim.fact.mileage", "distance", "48,210 km"))
		takeStep(p.support, filed.Path, "decide", "line0", "yes", "line1", "no", "why", "Not covered.", "duplicate", "yes").
			Shows(msg("claim.statement.approved_lines", "lines", "Pump (1,200.00 EUR)"),
				msg("claim.statement.refused_lines"))
		p.clerk.Get(filed.Path).Shows(msg("case.deadline.appeal")).Form("amount=1,200.00 EUR")
		p.clerk.WaitFor("/cases", msg("case.deadline.appeal"))
		p.clerk.Get("/").Shows(msg("case.todo.appeal"))
		return filed.Path
	}

	claim := partlyApproved()
	takeStep(p.clerk, claim, "appeal", "why", "It is part of the pump.", "file:examination", evidencePDF)
	takeStep(second, claim, "decide", "outcome", "partly", "line1", "yes", "amount1", "25",
		"reasons", "Half \u202eof it. "+script).
		Shows(msg("case.appeal.outcome.partly"))
	takeStep(p.clerk, claim, "report", "done", "Done.", "file:invoice", evidencePDF)
	financier.Get(claim).Shows(msg("claim.approved", "amount", "1,225.00 EUR"))
	for _, path := range []string{claim, claim + "/report"} {
		if page := p.clerk.Get(path).Shows(script).Lacks("\u202e", "\u2069"); strings.Contains(page.HTML, script) {
			t.Errorf("%s has unescaped text", path)
		}
	}

	claim = partlyApproved()
	queried := takeStep(p.clerk, claim, "report", "done", "Done.", "amount", "12000", "file:invoice", evidencePDF).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("claim.excess.approved"))
	sendCaseForm(p.clerk, claim, queried.Form("do=report"), "amount", "1250", "excess", "yes", "waive", "yes",
		"duplicate", "yes").WantStatus(http.StatusOK)
	takeStep(financier, claim, "pay").WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("claim.approved", "amount", "1,200.00 EUR"), msg("claim.invoiced", "amount", "1,250.00 EUR"))
}

func TestClaimAcrossLanguages(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	p.clerk.Header.Set("Accept-Language", "fr")
	p.support.Header.Set("Accept-Language", "de")
	claim := p.fileClaim("price0", "1 286,40").WantLanguage(i18n.French).
		Shows(msg("claim.statement.claimed", "lines", "Pump (1 286,40 EUR)")).Path
	p.support.WaitFor("/cases", msg("agenda.kind.warranty")+" (1)").Shows("48.210 km")
	takeStep(p.support, claim, "decide", "line0", "yes").WantLanguage(i18n.German).
		Shows("Pump (1.286,40 EUR)", msg("claim.status.approved"))
	p.clerk.Header.Set("Accept-Language", "it")
	takeStep(p.clerk, claim, "report", "done", "Fatto.", "file:invoice", evidencePDF).
		Shows(msg("case.statement.amount", "amount", "1.286,40 EUR"))
	p.clerk.Get(p.card).WantLanguage(i18n.Italian).Shows("48.210 km", msg("case.state.payable")).Lacks("48,210")
}

func TestErasedClaimContentDisappearsFromBothDesks(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	filed := p.fileClaim("broken", "Odile Exemple heard a noise.")
	p.garage.Drain()
	p.support.Get(filed.Path).Shows("Odile", "186.40")
	p.support.WaitFor("/claims", "186.40")
	leaf := filed.Path[len(filed.Path)-64:]
	listed, err := p.log.As(desktest.Lyon).Documents(t.Context(), leaf)
	desktest.Must(t, err)
	takeStep(p.clerk, filed.Path, "withdraw")
	signer, err := p.log.Signer(desktest.Lyon)
	desktest.Must(t, err)
	for _, document := range listed.Documents {
		p.log.Submit(desktest.Lyon, record.Draft{
			Author: desktest.Lyon, Type: "document.erased/1", Subjects: []string{"workshop/" + p.vin},
			Body: jcs.Make().With("basis", jcs.Text("request")).With("digest", jcs.Text(document.Digest)).
				With("record", jcs.Text(leaf)),
		}, signer)
	}
	for _, u := range []*desktest.User{p.clerk, p.support} {
		u.Desk.Sync()
		u.Get(filed.Path).Shows(msg("attachment.erased")).Lacks("Odile", "186.40")
		u.Try(documentLink(filed, msg("document.kind.photo"))).WantStatus(http.StatusGone)
		desktest.Must(t, u.Desk.Cases.ReadClaims(t.Context()))
		wantAbsentFromTables(t, u.Desk, "odile", "186.40", ":18640")
	}
}
