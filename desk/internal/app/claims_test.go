package app_test

import (
	"image/jpeg"
	"net/http"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func TestClaimValidation(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	for _, test := range []struct{ field, value, message string }{
		{"price0", "a lot", "Enter an amount such as"},
		{"price0", "-186.40", "Enter an amount such as"},
		{"price1", "10", "This field is required."},
		{"group0", "unheard_of", "Select one of the options."},
		{"work0", strings.Repeat("é", 61), "Enter at most 120 characters."},
		{"order", strings.Repeat("7", 33), "Enter at most 32 characters."},
		{"failed", "2026-02-30", "Enter a valid date."},
		{"failed", p.day(3), "must not be in the future"},
		{"parts", "yes", "This field is required."},
		{"file:photo", "", "This field is required."},
		{"file:photo", "<html>", "PDF"},
		{"file:unexpected", evidencePDF, "The form could not be read."},
	} {
		p.fileClaim(test.field, test.value).WantStatus(http.StatusUnprocessableEntity).Shows(test.message, "It leaks.")
	}
	longer := p.fileClaim("more", "1").WantStatus(http.StatusOK).Shows("A file has been uploaded.")
	wantRows(t, p.garage, 0, "records")
	sendCaseForm(p.clerk, longer.Path, longer.Form("work2"), "work2", "Hose", "group2", "other", "price2", "9€50").
		Shows("We claim: Pump (186.40 EUR), Hose (9.50 EUR)")
}

func TestClaimIsSuspendedApprovedAndPaid(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	filed := p.fileClaim().Shows("Ada", "Waiting for Example Motors (example) (Support).")
	claim, photo := filed.Path, documentLink(filed, "Photo")
	if _, err := jpeg.Decode(strings.NewReader(p.support.Get(photo).Lacks(desktest.Latitude).HTML)); err != nil {
		t.Errorf("the photo is damaged: %v", err)
	}
	addOwner(p.garage, p.vin).Try(photo).WantStatus(http.StatusForbidden)

	limit := &scalar.Amount{Hundredths: 100_00, Currency: "EUR"}
	junior := p.manufacturer.AddUser(authz.Principal{Name: "Jo", Role: authz.Support, Limit: limit})
	junior.Register()
	takeStep(junior, claim, "decide", "line0", "yes").Shows("limit is 100.00 EUR, and this amount is 186.40 EUR.")

	takeStep(p.support, claim, "more", "missing", "specialist_report").Shows("Please send: Specialist’s report")
	takeStep(p.clerk, claim, "send", "file:specialist_report", evidencePDF).Shows("Next step: Decide the warranty claim")
	takeStep(p.support, claim, "register").Shows("We have registered your claim.")
	takeStep(p.support, claim, "suspend", "say", "Which pump?").Shows("its deadline is paused", "Which pump?")
	takeStep(p.clerk, claim, "say", "say", "The water pump.")
	takeStep(p.support, claim, "resume").Shows("The water pump.", "We have resumed the claim.")
	takeStep(p.support, claim, "decide", "line0", "yes").Shows("We approve the claim in full.")

	mechanic := p.garage.Hire("Wes", authz.Workshop)
	takeStep(mechanic, claim, "report", "done", "Replaced.").Shows("The repair is finished.").Lacks("186.40")
	billed := takeStep(p.clerk, claim, "bill", "file:invoice", evidencePDF).Shows("We request payment. Amount: 186.40 EUR")
	invoice := documentLink(billed, "Invoice")
	mechanic.Get(claim).Lacks("186.40", invoice)
	mechanic.Try(invoice).WantStatus(http.StatusForbidden)

	cashier := p.manufacturer.AddUser(authz.Principal{Name: "Cy", Role: authz.Financier, Limit: limit})
	cashier.Register()
	takeStep(cashier, claim, "pay").Shows("limit is 100.00 EUR")
	takeStep(p.manufacturer.Hire("Fay", authz.Financier), claim, "pay").Shows("We have paid the claim. Amount: 186.40 EUR")
	p.clerk.WaitFor("/cases", "There are no open cases.")
	p.clerk.Get("/cars?q=w-1").Shows("Warranty claim", "Paid")
	p.clerk.Get(claim+"/report").Shows("Warranty claim", "Garage de Lyon (example)")
}

func TestPartIsOrderedAndReturned(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	financier := p.manufacturer.Hire("Fay", authz.Financier)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	claim := p.fileClaim().Path
	takeStep(p.clerk, claim, "order", "part", "21010-4", "pieces", "0").Shows("Enter a whole number from 1 to 10,000.")
	order := takeStep(p.clerk, claim, "order", "part", "21010-4").Shows("Parts order", "1 × 21010-4").Path
	takeStep(p.support, order, "part", "status", "ordered", "expected", p.day(9)).
		Shows("Status: Ordered Expected delivery:")
	takeStep(p.support, order, "part", "status", "shipped").Shows("Status: Shipped")
	takeStep(p.clerk, order, "part", "status", "received").Shows("Status: Received")

	returned := takeStep(p.clerk, order, "return", "why", "wrong_part", "say", "Other engine.",
		"file:receipt", evidencePDF).
		Shows("Parts return", "Reason: Wrong part").Path
	takeStep(financier, returned, "part", "status", "accepted").Shows("Status: Accepted")
	takeStep(p.support, returned, "part", "status", "received").Shows("Status: Received")
	takeStep(financier, returned, "part", "status", "credited", "amount", "186.40").
		Shows("Status: Credited Amount: 186.40 EUR")
	takeStep(p.clerk, claim, "withdraw").Shows("We withdraw the case.").Lacks("Next step")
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
	link := func(kind string) string { return p.clerk.Get(saved.Path).Find(`href="([^"]+/open/` + kind + `[^"]*)"`) }
	p.clerk.Get(link("wrong")).Find(`checked required>\s*<bdi>48,210.km`)
	p.clerk.Get(link("dispute")).Find(`checked>\s*<bdi>48,210.km`)

	const script = `<script>alert(1)</script>`
	fields := []string{
		"broken", "It \u2069\u202eleaks. " + script, "group0", "cooling", "order", script, "failed", p.day(-10),
		"work1", script, "group1", "other", "price1", "50",
	}
	takeStep(p.clerk, link("claim"), "claim", append(fields, "along", "")...).Shows("This field is required.")
	partlyApproved := func() string {
		filed := takeStep(p.clerk, link("claim"), "claim", fields...)
		if p.support.Get(documentLink(filed, "Photo")).HTML != string(photo) {
			t.Error("the claim's photo differs from the visit's")
		}
		// The claim is assessed against the warranty that was in force on the day of the failure.
		p.support.WaitFor("/cases", "Covered: cooling").Shows("Mileage at the failure: 48,210 km")
		takeStep(p.support, filed.Path, "decide", "line0", "yes", "line1", "no", "why", "Not covered.").
			Shows("We approve: Pump (1,200.00 EUR) We refuse:")
		p.clerk.Get(filed.Path).Shows("Deadline for an appeal:").Form("amount=1,200.00 EUR")
		p.clerk.WaitFor("/", "Deadline for an appeal:")
		return filed.Path
	}

	claim := partlyApproved()
	takeStep(p.clerk, claim, "appeal", "why", "It is part of the pump.", "file:examination", evidencePDF)
	takeStep(second, claim, "decide", "outcome", "partly", "reasons", "Half \u202eof it. "+script).
		Shows("succeeds in part")
	p.clerk.Get(claim).Form("amount=")
	takeStep(p.clerk, claim, "report", "done", "Done.", "amount", "1225", "file:invoice", evidencePDF)
	financier.Get(claim).Shows("The approved sum is not known here.")
	for _, path := range []string{claim, claim + "/report"} {
		if page := p.clerk.Get(path).Shows(script).Lacks("\u202e", "\u2069"); strings.Contains(page.HTML, script) {
			t.Errorf("%s has unescaped text", path)
		}
	}

	claim = partlyApproved()
	queried := takeStep(p.clerk, claim, "report", "done", "Done.", "amount", "12000", "file:invoice", evidencePDF).
		WantStatus(http.StatusUnprocessableEntity).Shows("exceeds the approved sum")
	sendCaseForm(p.clerk, claim, queried.Form("do=report"), "amount", "1250", "excess", "yes").WantStatus(http.StatusOK)
	takeStep(financier, claim, "pay").WantStatus(http.StatusUnprocessableEntity).
		Shows("Approved: 1,200.00 EUR The invoice is for 1,250.00 EUR.")
}

func TestClaimAcrossLanguages(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	p.clerk.Header.Set("Accept-Language", "fr")
	p.support.Header.Set("Accept-Language", "de")
	claim := p.fileClaim("price0", "1 286,40").Shows("Nous demandons : Pump (1 286,40 EUR)").Path
	p.support.WaitFor("/cases", "Garantieanträge (1)").Shows("48.210 km")
	takeStep(p.support, claim, "decide", "line0", "yes").Shows("Pump (1.286,40 EUR)", "in voller Höhe")
	p.clerk.Header.Set("Accept-Language", "it")
	takeStep(p.clerk, claim, "report", "done", "Fatto.", "file:invoice", evidencePDF).Shows("Importo: 1.286,40 EUR")
	p.clerk.Get(p.card).Shows("48.210 km", "Pagamento richiesto").Lacks("48,210", " the ")
}

func TestErasedClaimContentDisappearsFromBothDesks(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	p.log.Reading(desktest.Lyon, p.vin, 48_210, 0)
	filed := p.fileClaim("broken", "Odile Exemple heard a noise.")
	p.garage.Drain()
	p.support.Get(filed.Path).Shows("Odile", "186.40")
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
		u.Get(filed.Path).Shows("erased").Lacks("Odile", "186.40")
		u.Try(documentLink(filed, "Photo")).WantStatus(http.StatusGone)
		wantAbsentFromTables(t, u.Desk, "odile", "186.40")
	}
}
