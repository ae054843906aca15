package desk

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// What the pages of cases fill in, work out and keep to themselves.
func TestWhatCasesTell(t *testing.T) {
	t.Parallel()
	log, ahead := startClock(t)
	garage, factory := atDesk(t, log, lyon, nil, ahead), atDesk(t, log, maker, nil, ahead)
	s := &staff{world: garage, t: t, ada: garage.hire("Ada", Reception), wes: garage.hire("Wes", Workshop), owner: garage.hire("Cus", Customer),
		mia: factory.hire("Mia", Support), max: factory.hire("Max", Support), fay: factory.hire("Fay", Financier)}
	s.owner.account.Cars = []string{corvo, typo}
	if err := garage.desk.store.change(func(t *tx) error { return t.keepAccount(s.owner.account) }); err != nil {
		t.Fatal(err)
	}
	s.claimFromAVisit()
	s.typoInMiles()
	s.longLists()
}

// staff are the people of a garage and of a maker.
type staff struct {
	*world
	t                              *testing.T
	ada, wes, owner, mia, max, fay *person
}

// step has somebody send a form, after which the page says something.
func (s *staff) step(p *person, path, do, want string, fields ...string) string {
	s.t.Helper()
	at, says := p.does(path, do, fields...)
	return s.says(at, says, want)
}

// shut fails if the workshop or the customer gets at a paper of a case.
func (s *staff) shut(path, kind string) {
	s.t.Helper()
	paper := s.find(s.ada.get(path), `href="([^"]+)" target="_blank"><span[^>]*>PDF</span><bdi>`+kind)
	s.ada.get(paper)
	for _, p := range []*person{s.wes, s.owner} {
		if status, _, _ := p.do(http.MethodGet, paper, nil); status != http.StatusForbidden {
			s.t.Errorf("%s gets %d for the %s", p.account.Role, status, kind)
		}
	}
	if strings.Contains(s.wes.get(path), paper) {
		s.t.Errorf("the workshop is offered the %s", kind)
	}
}

func (s *staff) claimFromAVisit() {
	t, ada, vehicle, now := s.t, s.ada, record.VehicleSubject(corvo), time.Now()
	day := func(ago int) string { return now.AddDate(0, 0, -ago).Format(time.DateOnly) }
	s.read(lyon, corvo, 40_000, 300)
	s.enters(maker, "warranty.cover/1", vehicle, now, jcs.Make(text("coverage", "powertrain"), text("starts", day(700)), text("ends", day(5)),
		jcs.Field{Name: "parts_groups", Value: jcs.Texts([]string{"cooling"})}, jcs.Field{Name: "transferable", Value: jcs.Boolean(true)}))
	f := ada.form(corvo, "48,210", Line{Work: "Pump", Price: "1200", Pay: "warranty"})
	photo, err := os.ReadFile(photoOf(t, 30, 20))
	if err == nil {
		_, _, err = s.desk.addPaper(f.Get("id"), "", photo)
	}
	if err != nil {
		t.Fatal(err)
	}
	ada.saved(f)
	if err := s.desk.handIn(t.Context()); err != nil { // the photo is with the nodes alone
		t.Fatal(err)
	}
	s.enters(lyon, "odometer.reading/1", vehicle, time.Now().Add(time.Second), readBody(48_215))
	link := func(what string) string {
		return s.find(ada.get("/visit/"+f.Get("id")), `href="([^"]+/open/`+what+`[^"]*)"`)
	}
	s.find(ada.get(link("wrong")), `checked required> <bdi>48,210 km`)
	s.find(ada.get(link("dispute")), `checked> <bdi>48,210 km`)
	s.find(ada.get(link("claim")), `(?s)value="Pump".*value="1200".*name="along" value="yes" checked`)

	const script = `<script>alert(1)</script>`
	fields := []string{"broken", "It \u2069\u202eleaks. " + script, "work0", "Échangeur", "group0", "cooling", "price0", "1200", "work1", script, "group1", "other", "price1", "50", "order", script, "failed", day(10)}
	s.step(ada, link("claim"), "claim", "This is needed.", fields...)
	fields = append(fields, "along", "yes")
	claim := s.step(ada, link("claim"), "claim", corvo+": échangeur", fields...)
	if s.wes.get(s.find(ada.get(claim), `<img src="([^"]+)"`)) != string(photo) {
		t.Error("the claim has another photo than the visit")
	}
	s.mia.reads("/cases", "Covered: cooling") // when it failed, though not today
	s.mia.reads(claim, "It had 48,210.")

	partly := func(claim string) {
		s.step(s.mia, claim, "decide", "We pay: Échangeur, 1200.00 EUR. We don’t pay:", "line0", "yes", "line1", "no", "why", "Not covered.")
		s.find(ada.get(claim), `(?s)Or appeal first, by <time.*name="amount" value="1,200.00 EUR"`)
		ada.reads("/", "Or appeal first, by")
	}
	partly(claim)
	s.step(ada, claim, "appeal", "We appeal", "why", "It belongs to it.", "file:examination", invoice(t, "other"))
	s.shut(claim, "Examination")
	s.step(s.max, claim, "decide", "succeeds in part", "outcome", "partly", "reasons", "Half \u202eof it. "+script)
	s.find(ada.get(claim), `name="amount" value=""`)
	s.step(ada, claim, "report", "Please pay", "done", "Done.", "amount", "1225", "file:invoice", invoice(t, "repair"))
	s.fay.reads(claim, "No approved sum is known here")
	for _, path := range []string{claim, claim + "/report"} {
		if page := ada.get(path); strings.Contains(page, script) || !strings.Contains(page, "alert(1)") || strings.ContainsAny(page, "\u202e\u2069") {
			t.Errorf("text doesn't stay text at %s: %s", path, words(page))
		}
	}

	claim = s.step(ada, link("claim"), "claim", "We ask for", fields...)
	partly(claim)
	s.step(ada, claim, "report", "Please pay", "done", "Done.", "amount", "1,250.00 EUR", "file:invoice", invoice(t, "repair"))
	s.fay.reads(claim, "Approved: 1,200.00 EUR The invoice asks for 1,250.00 EUR.")
}

func (s *staff) typoInMiles() {
	read := func(by string, miles int64, ago int) string {
		return s.enters(by, "odometer.reading/1", record.VehicleSubject(typo), time.Now().UTC().AddDate(0, 0, -ago), readBody(miles).With("unit", jcs.Text("SMI")))
	}
	read(lyon, 40_000, 200)
	target := read(turin, 94_000, 100)
	at := s.step(s.ada, "/cars/"+typo+"/open/wrong", "wrong", "It was 49,000 mi", "target", target, "km", "49,000", "file:proof", invoice(s.t, "proof"))
	s.shut(at, "Proof")
	s.step(s.mia, at, "decide", "Shorter, please: 1,000", "outcome", "accepted", "km", "49,000", "reasons", strings.Repeat("long ", 300))
	s.step(s.mia, at, "decide", "144 km a day", "outcome", "accepted", "km", "49,000", "reasons", "The invoice shows it.")
	s.find(words(s.ada.get(at)), `49,000 mi\w* counts.*entered as 94,000 mi`)

	at = s.step(s.ada, "/cars/"+typo+"/open/dispute", "dispute", "A mileage is wrong", "claim", "reading_wrong", "targets", target, "say", "See the contract.", "for", "owner", "arbitrator", arbiter, "file:contract", invoice(s.t, "contract"))
	s.shut(at, "Contract")
	letter := "/cars/" + typo + "/documents/" + at[len(at)-64:] + "/1"
	s.wes.get(letter)
	if status, _, _ := s.owner.do(http.MethodGet, letter, nil); status != http.StatusForbidden {
		s.t.Errorf("a customer gets %d for a letter in a dispute", status)
	}
}

func (s *staff) longLists() {
	var km []int64
	for i := range int64(21) {
		km = append(km, 10_000+100*i)
	}
	s.readAll(turin, clocked, km, 30)
	s.read(lyon, clocked, 13_000, 0)
	path, proof := "/cars/"+clocked+"/open/wrong", invoice(s.t, "proof")
	page := s.ada.get(path)
	for _, n := range km {
		target := s.find(page, `value="(\w+)" required> <bdi>`+record.Thousands(n))
		at, says := s.ada.sendsForm(path, s.desk.newID(), "wrong", "target", target, "km", record.Thousands(n+1), "file:proof", proof)
		s.says(at, says, record.Thousands(n)+" km in question")
	}
	if n := strings.Count(s.ada.get("/cases"), "/cases/"+clocked); n != len(km) {
		s.t.Errorf("%d cases are listed", n)
	}
	s.mia.reads("/cases", "Corrections: 21", "Open it to see mileage")
}
