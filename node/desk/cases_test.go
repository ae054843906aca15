package desk

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
)

// sits has somebody sit down at the browser, at a page of their desk. What another desk
// has entered a moment ago may take as long to show at this one's node: the page is opened
// until it says what it is to say.
func (s *screen) sits(p *person, path string, says ...string) {
	s.t.Helper()
	s.takes(p)
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		s.do(chromedp.Navigate(p.w.url + path))
		text, err := chromedp.Run(s.ctx, chromedp.Evaluate[string]("document.body.innerText"))
		missing := slices.IndexFunc(says, func(w string) bool { return !strings.Contains(text, w) })
		if err == nil && missing < 0 {
			return
		}
		if time.Now().After(end) {
			s.lost(fmt.Errorf("%s doesn't say %q: %v", path, says, err))
		}
	}
}

// takes gives the browser somebody's session.
func (s *screen) takes(p *person) {
	s.t.Helper()
	u, err := url.Parse(p.w.url)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, c := range p.client.Jar.Cookies(u) {
		if _, err := chromedp.Call(s.ctx, network.SetCookie, network.SetCookieParams{Name: c.Name, Value: c.Value, URL: p.w.url}); err != nil {
			s.t.Fatal(err)
		}
	}
}

// fills types into the fields of a form, chooses, and sends it. A value with a slash
// before it is a file.
func (s *screen) fills(do string, fields ...string) {
	s.t.Helper()
	form := fmt.Sprintf(`form:has([name=do][value=%s]) `, do)
	s.wait(fmt.Sprintf(`document.readyState === "complete" && document.querySelector(%q)`, strings.TrimSpace(form)))
	s.do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`void document.querySelectorAll(%q).forEach((d) => d.open = true)`, `details:has([name=do][value=`+do+`])`)))
	for i := 0; i < len(fields); i += 2 {
		field, value := form+fmt.Sprintf(`[name=%q]`, fields[i]), fields[i+1]
		kind, err := chromedp.Run(s.ctx, chromedp.Evaluate[string](fmt.Sprintf(`(document.querySelector(%q) || {type: "missing"}).type`, field)))
		switch {
		case err != nil || kind == "missing":
			s.lost(fmt.Errorf("there is no field %s: %v", field, err))
		case kind == "file":
			s.do(chromedp.SetUploadFiles(field, []string{value}))
			s.wait(fmt.Sprintf(`document.querySelector(%q).files.length === 1`, field))
		case kind == "radio" || kind == "checkbox":
			s.do(chromedp.Click(field + fmt.Sprintf(`[value=%q]`, value)))
		default:
			s.do(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`void (document.querySelector(%q).value = %q)`, field, value)))
		}
	}
	s.do(chromedp.Click(form + `.main`))
}

// A claim from the broken pump to its payment, a typing error, and a car that was turned
// back: as the people of four firms do it, each at the firm's own desk.
func TestCasesAtFourDesks(t *testing.T) {
	t.Parallel()
	s := openScreen(t)
	log, ahead := startClock(t)
	desk := func(member string) *world { return atDesk(t, log, member, nil, ahead) }
	garage, factory, italy, court := desk(lyon), desk(maker), desk(turin), desk(arbiter)
	ada, mia, tia, ari := garage.hire("Ada", Reception), factory.hire("Mia", Support), italy.hire("Tia", Reception), court.hire("Ari", Arbitrator)
	max, fay := factory.hire("Max", Support), factory.hire("Fay", Financier)
	now := time.Now()

	// The maker's plan asks for a service each 30,000 km; its cover is in force.
	garage.enters(maker, "service.plan/1", "", now, jcs.Make(text("plan", "corvo"), jcs.Field{Name: "model_match", Value: jcs.Make(text("vds_pattern", "AAAA00"), text("wmi", "VF1"))},
		jcs.Field{Name: "intervals", Value: jcs.Array(jcs.Make(jcs.Field{Name: "km", Value: jcs.Number(30_000)}, jcs.Field{Name: "op_codes", Value: jcs.Texts([]string{"SV-1"})}))}))
	vehicle := record.VehicleSubject(corvo)
	garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(-2, 0, 0), readBody(12))
	garage.enters(maker, "warranty.cover/1", vehicle, now, jcs.Make(text("coverage", "powertrain"), text("starts", now.AddDate(-2, 0, 0).Format(time.DateOnly)), text("ends", now.AddDate(1, 0, 0).Format(time.DateOnly)),
		jcs.Field{Name: "parts_groups", Value: jcs.Texts([]string{"cooling", "engine"})}, jcs.Field{Name: "exclusions", Value: jcs.Texts([]string{"wear"})}, jcs.Field{Name: "transferable", Value: jcs.Boolean(true)}))
	garage.enters(lyon, "odometer.reading/1", vehicle, now.Add(-time.Hour), readBody(46_310))

	// She claims the pump, with photo and report. The page says what is free, and what is missing.
	s.sits(ada, "/cars/"+corvo)
	s.do(chromedp.Click("details:has([href$=claim]) summary"), chromedp.Click("[href$=claim]"))
	s.see("Claim on warranty")
	s.see("Covered: cooling, engine")
	s.see("A service isn’t on the log")
	ada.reads("/cars/"+corvo+"/open/claim", "Cooling: free (powertrain, until ", "Wear: paid (powertrain leaves out wear)", "Something else: paid (no cover names it)")
	s.picture("case-claim")
	s.fills("claim", "broken", "The pump leaks and the engine runs hot.", "work0", "Cooling pump", "group0", "cooling", "price0", "186.40", "work1", "2.5 hours of work", "group1", "cooling", "price1", "212.50",
		"order", "W-2041", "file:photo", photoOf(t, 300, 200), "file:specialist_report", invoice(t, "report"), "parts", "yes")
	s.see("We ask for: Cooling pump, 186.40 EUR; 2.5 hours of work, 212.50 EUR.")
	s.see("It waits for others")
	s.picture("case-claimant")
	claim := s.path()

	// The maker refuses it, for a service that the log doesn't have.
	s.sits(mia, "/", "Decide a warranty claim")
	s.picture("today-support")
	s.sits(mia, "/cases", "Claims: 1")
	s.picture("cases-support")
	s.do(chromedp.EmulateViewport(390, 800)) // there each row has the whole width for its words
	s.wait(`document.querySelectorAll(".case .checks small").length > 1 && [...document.querySelectorAll(".case b, .case .checks small")].every((e) => e.clientWidth > 300)`)
	s.sits(mia, "/")
	s.do(chromedp.Click(`a.row[href="` + claim + `"]`))
	s.see("You decide: pay 398.90 EUR?")
	s.see("The pump leaks and the engine runs hot.")
	s.picture("case-decider")
	s.fills("decide", "line0", "no", "line1", "no", "reason", "maintenance_missed", "why", "The service at 30,000 km is missing.")
	s.see("We don’t pay. Reason: a service was missed.")

	// It was done in Turin: she appeals with that invoice, and another person grants it.
	s.sits(ada, claim, "We don’t pay.", "working days after")
	ada.reads("/", "Waiting for you: 1 Appeal, or let the decision stand", "(example) by ")
	mia.reads("/cases", "Others must act: 1 Appeal, or let the decision stand")
	s.fills("appeal", "why", "It was done in Turin. Here is the invoice.", "file:examination", invoice(t, "turin"))
	s.see("We appeal against this decision.")
	mia.sees(claim, "It waits for others: Decide an appeal") // nobody decides twice
	s.sits(max, claim, "Decide the appeal")
	s.fills("decide", "outcome", "granted", "reasons", "The invoice shows the service.")
	s.see("The appeal succeeds: we pay.")
	s.sits(ada, claim, "Report the finished repair")
	s.picture("case-report")
	s.fills("report", "done", "New pump, pressure tested.", "file:invoice", invoice(t, "repair"))
	s.see("Please pay: 398.90 EUR.")
	s.sits(fay, claim, "Pay 398.90 EUR")
	s.fills("pay")
	s.see("Paid: 398.90 EUR.")
	s.wait(`document.querySelectorAll(".steps .done").length === 5`)
	s.picture("case-paid")

	// Turin typed a mileage wrongly, and Lyon has the invoice that shows it.
	vehicle = record.VehicleSubject(typo)
	garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(-1, 0, 0), readBody(40_100))
	garage.enters(turin, "odometer.reading/1", vehicle, now.AddDate(0, -6, 0), readBody(94_210))
	garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(0, 0, -1), readBody(58_000))
	s.sits(ada, "/cars/"+typo+"/open/wrong")
	s.picture("case-wrong")
	s.do(chromedp.Click(`label:has([name=target]):nth-of-type(2)`))
	s.fills("wrong", "km", "49,210", "file:proof", invoice(t, "mileage"))
	s.see("It was 49,210 km.")
	slip := s.path()
	s.sits(mia, slip, "Decide which mileage counts")
	s.picture("case-correction")
	s.fills("decide", "outcome", "accepted", "reasons", "The invoice shows it.")
	s.see("49,210 km counts.")
	ada.sees("/cars/"+typo, "Mileage: nothing speaks against it")

	// A car was turned back. The arbitrator hears both sides, and the next buyer is told No.
	vehicle = record.VehicleSubject(clocked)
	was := garage.enters(turin, "odometer.reading/1", vehicle, now.AddDate(-2, 0, 0), readBody(148_900))
	is := garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(0, 0, -3), readBody(96_820))
	s.sits(ada, "/cars/"+clocked)
	s.do(chromedp.Click("details:has([href$=dispute]) summary"), chromedp.Click("[href$=dispute]"))
	s.see("Who is to decide?")
	s.do(chromedp.Click(`[value="`+was+`"]`), chromedp.Click(`[value="`+is+`"]`))
	s.picture("case-dispute-opening")
	s.fills("dispute", "claim", "rolled_back", "say", "The car was sold with 96,820 km. Two years before it had 148,900.", "for", "buyer", "arbitrator", arbiter, "file:contract", invoice(t, "contract"))
	s.see("The mileage was turned back.")
	dispute := s.path()
	s.sits(tia, "/", "Say whether your entry was right")
	s.do(chromedp.Click(`a.row[href="` + dispute + `"]`))
	s.fills("answer", "position", "denies", "say", "We read it, and took a photo.", "file:photo", photoOf(t, 300, 200))
	s.see("Our entry was right.")
	s.sits(ari, dispute, "We read it, and took a photo.")
	s.see("less than before by 52,080 km")
	s.picture("case-arbitrator")
	s.fills("decide", "found0", "not_actual", "km0", "171,000", "found1", "actual", "reasons", "The photo of 2024 shows 148,900 km.")
	s.see("it was 171,000 km")
	s.sits(ada, "/cars/"+clocked, "No.")
	s.wait(`document.querySelector(".answer.bad").innerText.startsWith("No.")`)
	s.picture("card-no")
	if says := ada.buyerReads(clocked); says.State != buyer.No {
		t.Errorf("the next buyer is told: %s %s", says.Lead(), says.Rest())
	}

	// An appeal that the maker forgets, over a weekend and a holiday: an arbitrator may decide it then.
	holiday := nextWorkingDay(garage.desk.local(t.Context(), time.Now().Add(10*time.Minute))) // after the day of the appeal, as it is in Lyon
	garage.closes(holiday)
	s.sits(ada, "/cars/"+corvo+"/open/claim")
	s.fills("claim", "broken", "The radiator leaks.", "work0", "Radiator", "group0", "cooling", "price0", "90", "order", "W-2042", "file:photo", photoOf(t, 300, 200))
	s.see("It waits for others")
	forgotten := s.path()
	s.sits(mia, forgotten, "You decide")
	s.fills("decide", "line0", "no", "reason", "wear", "why", "It is worn.")
	s.see("We don’t pay. Reason: it is wear.")
	s.sits(ada, forgotten, "We don’t pay.")
	s.fills("appeal", "why", "It is two years old.", "file:examination", invoice(t, "radiator"))
	s.see("Who may do it: Example Motors (example) (support).")
	ahead.Add(int64(12 * 24 * time.Hour))
	ada.signIn()
	if _, err := chromedp.Call(s.ctx, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Tokyo"}); err != nil {
		t.Fatal(err)
	}
	s.sits(ada, forgotten, "Late since")
	s.see("your time")
	s.see("5 working days after")
	s.see(holiday.Format("Mon 2 January"))
	s.see("Who may do it: Example Motors (example) (support) or an arbitrator of any arbitration body.")
	s.wait(`/0[78]:59, your time/.test(document.querySelector("time[data-due=long]").textContent)`) // the end of a day in Lyon
	s.picture("case-late")
	ada.sees("/", "Others must act: 1")
	ari.signIn()
	s.sits(ari, "/", "Overdue: 1")
	s.see("Decide an appeal about a warranty claim")
	s.picture("today-overdue")
}

// path is that of the page that is open.
func (s *screen) path() string {
	s.t.Helper()
	path, err := chromedp.Run(s.ctx, chromedp.Evaluate[string]("location.pathname"))
	if err != nil || !strings.HasPrefix(path, "/cases/") {
		s.lost(fmt.Errorf("%s is no case: %v", path, err))
	}
	return path
}
