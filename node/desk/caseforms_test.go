package desk

import (
	"image/jpeg"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// Who approves up to an amount can't approve more, and a customer sees no car but theirs.
func TestLimits(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		limit, amount string
		known, ok     bool
	}{
		{"", "900.00 EUR", false, true}, {"500.00 EUR", "500.00 EUR", true, true}, {"500.00 EUR", "500.01 EUR", true, false},
		{"500.00 EUR", "900 EUR", true, false}, {"500.00 EUR", "900.5 EUR", true, false}, {"500.00 EUR", "400 EUR", true, true},
		{"500.00 EUR", "90.00 GBP", true, false}, {"500.00 EUR", "90.00 EUR", false, false},
	} {
		m, _ := parseMoney(c.amount)
		if err := (&Account{Limit: c.limit}).approves(m, c.known); (err == nil) != c.ok {
			t.Errorf("%+v: %v", c, err)
		}
	}
	w := open(t)
	ada := w.found()
	w.read(lyon, corvo, 48_210, 2)
	w.read(lyon, typo, 48_210, 2)
	cus := ada.invite("Cus", Customer)
	if says := words(cus.get("/cars/" + corvo)); !strings.Contains(says, "48,210 km") {
		t.Error(says)
	}
	if status, _, _ := cus.do(http.MethodGet, "/cars/"+typo, nil); status != http.StatusForbidden {
		t.Errorf("a customer sees another's car: %d", status)
	}
}

// What somebody types in a case outlives an error, the end of their session and a line
// that is down; and pressing twice is one record.
func TestTypedInACase(t *testing.T) {
	t.Parallel()
	log, ahead := startClock(t)
	w := atDesk(t, log, lyon, nil, ahead)
	ada := w.found()
	w.read(lyon, corvo, 48_210, 0)
	path := "/cars/" + corvo + "/open/wrong"
	page := ada.get(path)
	f := url.Values{"id": {idField.FindStringSubmatch(page)[1]}, "do": {"wrong"}, "km": {"48,210"}, "say": {"Two digits <b>changed</b> places."}}
	f.Set("target", regexp.MustCompile(`name="target" value="([0-9a-f]{64})"`).FindStringSubmatch(page)[1])
	if status, _, body := ada.post(path, f); status != http.StatusUnprocessableEntity || !strings.Contains(body, "Another number than before") || !strings.Contains(body, "Two digits &lt;b&gt;") {
		t.Errorf("%d %s", status, words(body))
	}
	f.Set("km", "84,310")
	if status, _, body := ada.post(path+"?keep=on", f); status != http.StatusOK || body != "" {
		t.Errorf("what is typed gets %d %s", status, words(body))
	}
	if page := ada.get(path + "?typed=" + f.Get("id")); !strings.Contains(page, `value="84,310"`) {
		t.Errorf("what was typed before a reload is lost: %s", words(page))
	}
	f.Set("km", "84,210")
	w.pass(idleEnds + time.Second)
	_, at, _ := ada.post(path, f)
	next := mustQuery(t, at).Get("next")
	_, at, body := ada.post("/signin", url.Values{"email": {ada.email}, "password": {password}, "code": {w.code(ada.secret)}, "next": {next}})
	if at != next || !strings.Contains(body, `value="84,210"`) || !strings.Contains(body, f.Get("id")) {
		t.Errorf("what was typed is lost at %s: %s", at, words(body))
	}
	w.cluster.Stop()
	w.pass(-time.Minute) // the desk still knows the car, so the form is signed before the line fails
	ada.post(path, f)
	w.pass(time.Minute)
	w.desk.cars.forget()
	_, _, body = ada.post(path, f)
	typed := regexp.MustCompile(`href="([^"]+typed=[^"]+)"`).FindStringSubmatch(body)
	if !strings.Contains(body, "No line at the moment") || typed == nil {
		t.Fatal(words(body))
	}
	for _, n := range w.cluster.Cluster.Nodes {
		if err := w.cluster.Run(n.ID); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.cluster.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	if page := ada.get(typed[1]); !strings.Contains(page, `value="84,210"`) {
		t.Errorf("what was typed is lost: %s", words(page))
	}
	w.find(ada.get(typed[1]), `This is signed, .*<fieldset disabled`)
	f.Set("km", "84,999")
	_, _, body = ada.post(path, f)
	w.find(body, `(?s)Your changes are not taken.*value="84,210"`)
	f.Set("km", "84,210")
	var cases []string
	for _, f := range []url.Values{{"id": f["id"], "do": f["do"]}, f} {
		_, at, body := ada.post(path, f)
		if !strings.HasPrefix(at, "/cases/") || !strings.Contains(words(body), "It was 84,210 km.") {
			t.Fatalf("%s %s", at, words(body))
		}
		cases = append(cases, at)
	}
	if cases[0] != cases[1] {
		t.Errorf("pressed twice, there are %v", cases)
	}
}

// A part is ordered for a claim, comes, is the wrong one, and goes back; and who approves
// up to an amount leaves a larger claim to others. All of it works without scripts.
func TestAPartGoesBack(t *testing.T) {
	t.Parallel()
	log, ahead := startClockWith(t, nil)
	garage, factory := atDesk(t, log, lyon, nil, ahead), atDesk(t, log, maker, nil, ahead)
	ada, mia, fay := garage.hire("Ada", Reception), factory.hire("Mia", Support), factory.hire("Fay", Financier)
	garage.read(lyon, corvo, 48_210, 0)
	must := garage.says
	at, says := ada.does("/cars/"+corvo+"/open/claim", "claim", "broken", "It leaks.", "work0", "Pump", "group0", "other", "price0", "a lot", "order", "W-1", "failed", time.Now().Format(time.DateOnly), "file:photo", photoOf(t, 300, 200))
	must(at, says, "An amount such as 312.40.")
	at, says = ada.does("/cars/"+corvo+"/open/claim", "claim", "broken", "It leaks.", "work0", "Pump", "group0", "other", "price0", "186.40", "order", "W-1", "failed", time.Now().Format(time.DateOnly), "file:photo", photoOf(t, 300, 200))
	claim := must(at, says, "Pump, 186.40 EUR")

	mia.account.Limit = "100.00 EUR"
	if err := factory.desk.store.change(func(t *tx) error { return t.keepAccount(mia.account) }); err != nil {
		t.Fatal(err)
	}
	at, says = mia.does(claim, "decide", "line0", "yes")
	must(at, says, "You approve up to 100.00 EUR, and this is 186.40 EUR.")
	at, says = mia.does(claim, "more", "missing", "specialist_report", "say", "What did the specialist find?")
	must(at, says, "Please send: specialist report.")
	at, says = ada.does(claim, "send", "file:specialist_report", invoice(t, "report"))
	must(at, says, "It waits for others: Decide a warranty claim")

	at, says = ada.does(claim, "order", "part", "21010-4", "pieces", "1")
	order := must(at, says, "Order of a part")
	for _, step := range []struct {
		who    *person
		fields []string
		says   string
	}{
		{mia, []string{"status", "ordered", "expected", time.Now().AddDate(0, 0, 9).Format(time.DateOnly)}, "expected"},
		{mia, []string{"status", "shipped"}, "shipped"},
		{ada, []string{"status", "received"}, "received"},
	} {
		at, says = step.who.does(order, "part", step.fields...)
		must(at, says, step.says)
	}
	at, says = ada.does(order, "return", "why", "wrong_part", "say", "It is that of another engine.", "file:receipt", invoice(t, "receipt"))
	back := must(at, says, "Return of a part")
	at, says = fay.does(back, "part", "status", "accepted")
	must(at, says, "accepted")
	at, says = mia.does(back, "part", "status", "received")
	must(at, says, "received")
	at, says = fay.does(back, "part", "status", "credited", "amount", "186.40")
	must(at, says, "Credited")
	if printed := words(ada.get(claim + "/report")); !strings.Contains(printed, "Warranty claim") || !strings.Contains(printed, "Garage de Lyon (example)") {
		t.Errorf("the printed claim says %s", printed)
	}
}

// says fails unless a page says something, and returns where it is.
func (w *world) says(at, says, want string) string {
	w.t.Helper()
	if !strings.Contains(says, want) {
		w.t.Fatalf("%s doesn't say %q: %s", at, want, says)
	}
	return at
}

// A reading of another car is given to that one, to none, or stays, as the maker decides.
func TestAReadingOfAnotherCar(t *testing.T) {
	t.Parallel()
	log, ahead := startClock(t)
	garage, factory := atDesk(t, log, lyon, nil, ahead), atDesk(t, log, maker, nil, ahead)
	ada, mia := garage.hire("Ada", Reception), factory.hire("Mia", Support)
	vehicle, now := record.VehicleSubject(corvo), time.Now()
	garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(-1, 0, 0), readBody(40_000))
	for i, c := range []struct{ outcome, vin, reasons, says string }{
		{"accepted", typo, "The invoice names the other car.", "belongs to " + typo},
		{"accepted", "", "", "belongs to an unknown vehicle"},
		{"rejected", "", "The photo shows this car.", "It stays as it was entered. The photo shows this car."},
	} {
		target := garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(0, 0, i-9), readBody(90_000+int64(i)))
		at, says := ada.does("/cars/"+corvo+"/open/wrong", "wrong", "target", target, "other", "yes", "file:proof", invoice(t, "proof"))
		at = garage.says(at, says, "is wrong: wrong vehicle")
		if page := mia.get(at); strings.Contains(page, "Decide which mileage counts") {
			t.Error("a form is offered that the log refuses")
		}
		if c.outcome == "rejected" {
			_, says = mia.does(at, "other", "outcome", c.outcome)
			factory.says(at, says, "Why is it this car’s?")
		}
		_, says = mia.does(at, "other", "outcome", c.outcome, "vin", c.vin, "reasons", c.reasons)
		factory.says(at, says, c.says)
	}
}

// Support takes a claim up, asks first, goes on, and pays. Its photo says nothing of where it
// was taken, though no script left that out. Whose car it is sees none of the papers,
// whatever address they type.
func TestAskFirst(t *testing.T) {
	t.Parallel()
	log, ahead := startClock(t)
	garage, factory := atDesk(t, log, lyon, nil, ahead), atDesk(t, log, maker, nil, ahead)
	ada, mia := garage.hire("Ada", Reception), factory.hire("Mia", Support)
	garage.read(lyon, corvo, 48_210, 0)
	at, says := ada.does("/cars/"+corvo+"/open/claim", "claim", "broken", "It leaks.", "work0", "Pump", "group0", "other", "price0", "-186.40", "order", "W-1", "failed", time.Now().Format(time.DateOnly), "file:photo", photoOf(t, 300, 200))
	garage.says(at, says, "An amount such as 312.40.")
	if page := ada.get("/cars/" + corvo + "/open/claim"); !strings.Contains(page, "where a photo was taken is left out") {
		t.Errorf("the form doesn't say what becomes of a photo: %s", words(page))
	}
	placed, latitude := placedPhoto(t)
	at, says = ada.does("/cars/"+corvo+"/open/claim", "claim", "broken", "It leaks.", "work0", "Pump", "group0", "other", "price0", "186.40", "order", "W-1", "failed", time.Now().Format(time.DateOnly), "file:photo", placed)
	claim := garage.says(at, says, "Pump, 186.40 EUR")
	for _, step := range []struct {
		do     string
		fields []string
		says   string
	}{
		{"register", nil, "We have your claim."},
		{"suspend", []string{"say", "Which pump is it?"}, "Something has to be cleared up first. The clock stands. Reason: question. Which pump is it?"},
		{"resume", nil, "We go on."},
		{"decide", []string{"line0", "yes"}, "We pay all of it."},
	} {
		at, says := mia.does(claim, step.do, step.fields...)
		factory.says(at, says, step.says)
	}
	owner := garage.hire("Cus", Customer)
	owner.account.Cars = []string{corvo}
	if err := garage.desk.store.change(func(t *tx) error { return t.keepAccount(owner.account) }); err != nil {
		t.Fatal(err)
	}
	photo := regexp.MustCompile(`/cars/` + corvo + `/documents/[0-9a-f]{64}/\d+`).FindString(ada.get(claim))
	sent := ada.get(photo)
	if _, err := jpeg.Decode(strings.NewReader(sent)); err != nil || strings.Contains(sent, latitude) {
		t.Errorf("the photo still tells where it was taken, or is none any more: %v", err)
	}
	if status, _, _ := owner.do(http.MethodGet, photo, nil); status != http.StatusForbidden {
		t.Errorf("a customer gets %d for a paper of a case", status)
	}
}

// A decided dispute is appealed by who made the entry, and another arbitration body has the
// last word.
func TestADisputeIsAppealed(t *testing.T) {
	t.Parallel()
	log, ahead := startClock(t)
	desk := func(member string) *world { return atDesk(t, log, member, nil, ahead) }
	garage, italy, factory, court, last := desk(lyon), desk(turin), desk(maker), desk(arbiter), desk(hearer)
	ada, tia, mia := garage.hire("Ada", Reception), italy.hire("Tia", Reception), factory.hire("Mia", Support)
	ari, lea := court.hire("Ari", Arbitrator), last.hire("Lea", Arbitrator)
	vehicle, now := record.VehicleSubject(clocked), time.Now()
	was := garage.enters(turin, "odometer.reading/1", vehicle, now.AddDate(-2, 0, 0), readBody(148_900))
	built := garage.enters(maker, "odometer.reading/1", vehicle, now.AddDate(-3, 0, 0), readBody(12))
	garage.enters(lyon, "odometer.reading/1", vehicle, now.AddDate(0, 0, -3), readBody(96_820))
	at, says := ada.does("/cars/"+clocked+"/open/dispute", "dispute", "claim", "rolled_back", "targets", was, "targets", built, "say", "It had less.", "for", "buyer", "arbitrator", arbiter)
	dispute := garage.says(at, says, "The mileage was turned back.")
	mia.sees("/cases", "Disputes: 1") // the maker's own entry is in question too
	at, says = tia.does(dispute, "answer", "position", "denies")
	italy.says(at, says, "How do you know that it was right?")
	at, says = tia.does(dispute, "answer", "position", "denies", "say", "We read it.")
	italy.says(at, says, "Our entry was right.")
	at, says = ari.does(dispute, "decide", "found0", "not_actual", "found1", "actual", "reasons", "Two letters say so.")
	court.says(at, says, "148,900 km, "+now.AddDate(-2, 0, 0).Format("2 January 2006")+": false")
	tia.reads("/cases", "Waiting for you: 1 Appeal")
	court.find(words(ari.get(dispute)), `Who may do it: [^.]*Officina di Torino`)
	at, says = tia.does(dispute, "appeal", "why", "The photo was not looked at.", "file:examination", invoice(t, "photo"))
	italy.says(at, says, "We appeal against this decision.")
	at, says = lea.does(dispute, "decide", "found0", "actual", "found1", "actual", "outcome", "granted", "reasons", "The photo shows it.")
	last.says(at, says, "148,900 km, "+now.AddDate(-2, 0, 0).Format("2 January 2006")+": true")
	if page := words(lea.get(at)); strings.Contains(page, "Who may do it") {
		t.Errorf("it still waits for somebody: %s", page)
	}
	if card := words(ada.get("/cars/" + clocked)); !strings.Contains(card, ": decided, final") {
		t.Errorf("the card says %s", card)
	}
}

// Of two records the log may take the first alone. What was typed for the other one goes on
// in a form of its own, with its papers.
func TestPartlyTaken(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.hire("Ada", Reception)
	path := "/cars/" + corvo + "/open/wrong"
	f := &Form{ID: w.desk.newID(), Account: ada.account.No, Path: path, Values: url.Values{"do": {"wrong"}, "say": {"A long story."}}}
	if _, err := w.desk.keepNew(f); err != nil {
		t.Fatal(err)
	}
	if _, what, err := w.desk.addPaper(f.ID, "proof", []byte("%PDF-1.4\n")); err != nil || what != "" {
		t.Fatal(what, err)
	}
	first, nowhere := f.ID, strings.Repeat("0", 64)
	do := &deed{enter: func(a typed) ([]entry, wrong) {
		return []entry{{Type: "odometer.reading/1", Body: readBody(48_210), Papers: []string{}},
			{Type: "case.message/1", Body: jcs.Make(text("case", nowhere)), Letters: letters("message", a.text("say"))}}, nil
	}}
	c := &call{w: httptest.NewRecorder(), r: httptest.NewRequest(http.MethodPost, path, nil), account: ada.account}
	if _, err := w.desk.carryOut(c, f, record.VehicleSubject(corvo), "", do); err == nil {
		t.Fatal("the log takes a message in no case")
	}
	if old, err := w.desk.keptForm(first); err != nil || !old.On || len(old.Notes) != 1 || len(old.papers) != 0 {
		t.Errorf("what the log took is kept as %+v, %v", old, err)
	}
	again, err := w.desk.keptForm(f.ID)
	if err != nil || again == nil || again.On || again.Values.Get("say") != "A long story." || !(typed{papers: again.papers}).has("proof") {
		t.Fatalf("what was typed for the other one: %+v, %v", again, err)
	}
	if page := ada.get(path + "?typed=" + f.ID); !strings.Contains(page, "A long story.") || !strings.Contains(page, "It is here already.") {
		t.Error(words(page))
	}
}

// Amounts are read and written to the cent, below nothing too; none is so large that a sum
// of them runs over and slips below a limit.
func TestMoney(t *testing.T) {
	t.Parallel()
	if is := (money{-1050, "EUR"}).String(); is != "-10.50 EUR" {
		t.Error(is)
	}
	if m, ok := parseMoney("92233720368547758.07 EUR"); ok {
		t.Error(m)
	}
	if is, err := priceOf("-10,5", "EUR"); is != "-10.50 EUR" || err != nil {
		t.Error(is, err)
	}
	if is, err := typedMoney("-10,5", "EUR"); err == nil {
		t.Error(is)
	}
}

// The day of a case is that of the clock at the desk.
func TestDayOfACase(t *testing.T) {
	t.Parallel()
	v := &car{meaning: &verify.Meaning{Cases: []cases.Status{{Kind: "warranty", Opened: time.Date(2026, 6, 30, 23, 30, 0, 0, time.UTC).UnixMilli()}}}}
	paris := time.FixedZone("Paris", 2*3600)
	if all := v.listCases(func(t time.Time) time.Time { return t.In(paris) }); !strings.Contains(all[0].Text, "1 July 2026") {
		t.Error(all)
	}
}
