package desk

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const corvo = "VF1AAAA0000000001"

var idField = regexp.MustCompile(`name="id" value="([^"]+)"`)

// form opens the page on which a car comes in, and fills it in.
func (p *person) form(vin, km string, lines ...Line) url.Values {
	p.w.t.Helper()
	f := url.Values{"id": {idField.FindStringSubmatch(p.get("/visit"))[1]}, "vin": {vin}, "km": {km}, "unit": {"KMT"}}
	for i, l := range lines {
		n := string(rune('0' + i))
		f.Set("work"+n, l.Work)
		f.Set("part"+n, l.Part)
		f.Set("price"+n, l.Price)
		f.Set("pay"+n, l.Pay)
	}
	return f
}

// saved posts a form that must go in, and returns the page.
func (p *person) saved(f url.Values) string {
	p.w.t.Helper()
	status, at, body := p.post("/visit", f)
	if status != http.StatusOK || at != "/visit/"+f.Get("id") {
		p.w.t.Fatalf("not saved: %d %s %s", status, at, words(body))
	}
	return words(body)
}

// A receptionist without scripts takes a car in. What she gets proves it, and
// names her account; pressing twice is one visit.
func TestACarComesIn(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	f := ada.form("vf1aaaa0000000001", "84,210", Line{"Yearly service", "Oil filter, 4.5 l oil", "312.40", "customer", ""},
		Line{"Front brakes", "Pads", "148", "customer", ""}, Line{"Left door", "", "90", "internal", ""})
	status, _, body := ada.post("/visit", f)
	if status != http.StatusUnprocessableEntity || !strings.Contains(body, "letter by letter") {
		t.Fatalf("the first record of a VIN isn't asked about: %d %s", status, words(body))
	}
	f["seen"] = seen(body)
	if says := ada.saved(f); !strings.Contains(says, "It is on the log.") {
		t.Fatal(says)
	}
	ada.saved(f)

	if _, at, _ := ada.do(http.MethodGet, "/cars?q="+w.find(ada.get("/visit/"+f.Get("id")), `Order (\S+)\.`), nil); at != "/cars/"+corvo {
		t.Errorf("the number of its order leads to %s", at)
	}
	file := ada.get("/cars/" + corvo + "/proof")
	r := w.verify(file)
	if !r.Verified || r.Records != 2 {
		t.Fatalf("%d records, %v", r.Records, r.Failure)
	}
	for _, e := range r.Results {
		if e.Subject == "vehicle/"+corvo && e.Record.Actor != "1" {
			t.Errorf("%s names actor %q", e.Record.Type, e.Record.Actor)
		}
	}
	lines := r.Results[len(r.Results)-1].Record.Body.Get("lines").List
	if len(lines) != 3 || lines[0].Get("parts").List[1].Get("quantity_100").Int != 450 || !lines[2].Has("cost") {
		t.Errorf("the work is %v", lines)
	}
	if report := words(ada.get("/cars/" + corvo + "/report")); !strings.Contains(report, "May I trust this mileage?") {
		t.Errorf("the report says %.300s", report)
	}
	var prices []record.Opening
	for end := time.Now().Add(90 * time.Second); len(prices) < 3; time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the nodes have %d prices", len(prices))
		}
		w.desk.line.ask(t.Context(), func(ctx context.Context, c *client.Client) (err error) {
			prices, err = c.Openings(ctx, "vehicle/"+corvo, "cost")
			return err
		})
	}
	card := words(ada.get("/cars/" + corvo))
	for _, says := range []string{"84,210 km", "Front brakes", "550.40 EUR", "Garage de Lyon (example)"} {
		if !strings.Contains(card, says) {
			t.Errorf("%q is missing on the card: %s", says, card)
		}
	}
}

// A slip is put right by who made it, and both numbers stay.
func TestASlip(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	f := ada.form(corvo, "48,210")
	_, _, body := ada.post("/visit", f)
	f["seen"] = seen(body)
	ada.saved(f)
	path := "/visit/" + f.Get("id") + "/slip"
	if status, _, body := ada.post(path, url.Values{"km": {"a lot"}}); status != http.StatusUnprocessableEntity || !regexp.MustCompile(`value="a lot".*class="wrong"`).MatchString(body) {
		t.Errorf("%d %s", status, words(body))
	}
	var both errgroup.Group
	for range 2 { // she presses twice
		both.Go(func() error {
			if _, _, body := ada.post(path, url.Values{"km": {"84,210"}}); !strings.Contains(words(body), "84,210 km put right; typed first: 48,210 km") {
				return errors.New(words(body))
			}
			return nil
		})
	}
	if err := both.Wait(); err != nil {
		t.Error(err)
	}
	card := words(ada.get("/cars/" + corvo))
	if !strings.Contains(card, "Last mileage 84,210 km") || !strings.Contains(card, "Put right: 84,210 km counts.") {
		t.Error(card)
	}
	if status, _, _ := ada.post(path, url.Values{"km": {"84,211"}}); status != http.StatusNotFound {
		t.Errorf("a second time gives %d", status)
	}
}

// A buyer with the code reads the car, until that is stopped.
func TestShareWithABuyer(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	w.desk.cfg.Cluster.Website = "https://check.example/"
	f := ada.form(corvo, "84,210")
	_, _, body := ada.post("/visit", f)
	f["seen"] = seen(body)
	ada.saved(f)
	if status, _, body := ada.post("/cars/"+corvo+"/share", nil); status != http.StatusUnprocessableEntity || !regexp.MustCompile(`name="paper".*class="wrong"`).MatchString(body) {
		t.Errorf("shared without papers: %d %s", status, words(body))
	}
	_, _, body = ada.post("/cars/"+corvo+"/share", url.Values{"paper": {"registration"}})
	link := regexp.MustCompile(`id="link" href="https://check.example/#` + corvo + `\.([^"]+)"`).FindStringSubmatch(body)
	if link == nil {
		t.Fatal(words(body))
	}
	secret, err := base64.RawURLEncoding.DecodeString(link[1])
	if err != nil {
		t.Fatal(err)
	}
	buyer, err := w.cluster.Client("lyon", "")
	if err != nil {
		t.Fatal(err)
	}
	defer buyer.Close()
	buyer.Grant = base64.StdEncoding.EncodeToString(secret)
	if file, err := buyer.Proof(t.Context(), record.VehicleSubject(corvo)); err != nil || !w.verify(string(file)).Verified {
		t.Errorf("the buyer gets nothing: %v", err)
	}
	ada.post("/send", nil) // the card is asked for anew
	card := ada.get("/cars/" + corvo)
	grant := regexp.MustCompile(`name="grant" value="([0-9a-f]{64})"`).FindStringSubmatch(card)
	if grant == nil || !strings.Contains(card, "Read it last on") {
		t.Fatal(words(card))
	}
	if _, _, body := ada.post("/cars/"+corvo+"/stop", url.Values{"grant": {grant[1]}}); strings.Contains(body, "Whoever has the link") {
		t.Error(words(body))
	}
	if _, err := buyer.Proof(t.Context(), record.VehicleSubject(corvo)); err == nil {
		t.Error("the buyer reads on")
	}
}

// The card leads to the page on which a browser checks the car's file itself.
func TestTheCheckingPage(t *testing.T) {
	t.Parallel()
	var program bytes.Buffer
	z := gzip.NewWriter(&program)
	z.Write([]byte("\x00asm"))
	z.Close()
	w := openWith(t, []byte(`<meta http-equiv="Content-Security-Policy" content="default-src 'none'; connect-src 'self'"><p>Choose a file</p>`+
		`<script type="application/octet-stream" id="program">`+base64.StdEncoding.EncodeToString(program.Bytes())+`</script>`))
	ada := w.found()
	f := ada.form(corvo, "84,210")
	_, _, body := ada.post("/visit", f)
	f["seen"] = seen(body)
	ada.saved(f)
	if !strings.Contains(ada.get("/cars/"+corvo), `href="/check?file=/cars/`+corvo+`/proof"`) {
		t.Error("the card doesn't lead there")
	}
	page := ada.get("/check?file=/cars/" + corvo + "/proof")
	source := regexp.MustCompile(`data-src="([^"]+)"`).FindStringSubmatch(page)
	if !strings.Contains(page, "Choose a file") || source == nil || ada.get(source[1]) == "" {
		t.Errorf("the page is %s", page)
	}
	if policy := ada.get("/trust.policy"); !strings.Contains(policy, w.desk.origin) {
		t.Errorf("its trust policy is %s", policy)
	}
}

// seen are the warnings that a page shows, as its form sends them.
func seen(body string) (all []string) {
	for _, m := range regexp.MustCompile(`name="seen" value="([^"]+)"`).FindAllStringSubmatch(body, -1) {
		all = append(all, m[1])
	}
	return all
}

func (w *world) verify(file string) *verify.Report {
	w.t.Helper()
	text, err := os.ReadFile(w.cluster.Cluster.PolicyPath())
	if err != nil {
		w.t.Fatal(err)
	}
	policy, err := verify.ParsePolicy(text)
	if err != nil {
		w.t.Fatal(err)
	}
	return verify.Verify([]byte(file), verify.Options{Policy: policy, Now: w.desk.cfg.Now(), Subject: record.VehicleSubject(corvo)})
}

// With the line down a visit is kept, and says so; it goes in once the line is back.
func TestWithoutALine(t *testing.T) {
	t.Parallel()
	w := openFour(t)
	ada := w.found()
	w.cluster.Stop()
	f := ada.form(corvo, "84,210", Line{Work: "Brakes", Price: "148", Pay: "customer"})
	if says := ada.saved(f); !strings.Contains(says, "It is kept on this computer.") {
		t.Fatal(says)
	}
	if says := words(ada.get("/")); !strings.Contains(says, "Not sent yet: 1") {
		t.Error(says)
	}
	if says := words(ada.get("/visit")); !strings.Contains(says, "Go on working. What you save is kept on this computer") {
		t.Error(says)
	}
	if status, _, says := ada.do(http.MethodGet, "/cars/"+corvo, nil); status != http.StatusServiceUnavailable || !strings.Contains(says, "No line at the moment.") {
		t.Errorf("its card gives %d: %s", status, words(says))
	}
	if says := words(ada.get("/status")); !strings.Contains(says, "No records can be written.") || !strings.Contains(says, "To be looked at: 4") {
		t.Error(says)
	}
	for _, n := range w.cluster.Cluster.Nodes {
		if err := w.cluster.Run(n.ID); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.cluster.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	ada.post("/send", nil)
	if says := words(ada.get("/visit/" + f.Get("id"))); !strings.Contains(says, "It is on the log.") {
		t.Error(says)
	}
	if r := w.verify(ada.get("/cars/" + corvo + "/proof")); !r.Verified || r.Records != 2 {
		t.Errorf("%d records, %v", r.Records, r.Failure)
	}
}

// What a record or a person says stays text on every page.
func TestTextStaysText(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	const script = `"><script>alert(1)</script>`
	cy := ada.invite(script, Reception)
	w.register(cy)
	f := cy.form(corvo, "84,210", Line{Work: "Brakes " + script, Part: script, Price: "1", Pay: "customer"})
	_, _, body := cy.post("/visit", f)
	f["seen"] = seen(body)
	cy.saved(f)
	cy.post("/visit/check", cy.form(script, script, Line{Work: script, Part: script, Price: script, Pay: script}))
	for _, path := range []string{"/", "/visit/" + f.Get("id"), "/cars", "/cars?q=" + url.QueryEscape(script), "/cars/" + corvo, "/people", "/visit?vin=" + url.QueryEscape(script)} {
		p := ada
		if path == "/" || path == "/cars" {
			p = cy // whose name stands there
		}
		body := p.get(path)
		if strings.Contains(body, "<script>alert") || !strings.Contains(body, "alert(1)") {
			t.Errorf("%s: %s", path, body)
		}
	}
	// What is wrong stands beside its field, and nothing is sent.
	if _, _, body := cy.post("/visit", cy.form(corvo, "84,300", Line{Work: "Tyres", Price: "a lot", Pay: "customer"})); !strings.Contains(body, "An amount such as 312.40.") {
		t.Error(words(body))
	}
}

// Who types a visit again, as a new one, finds its photos and prices there, also those that
// their role doesn't see.
func TestTypedAgain(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	cy := ada.invite("Cy", Workshop)
	f := ada.form(corvo, "84,210", Line{Work: "Brakes", Price: "148", Pay: "customer"})
	ada.post("/visit/check", f)
	photo, err := os.Open(photoOf(t, 30, 20))
	if err != nil {
		t.Fatal(err)
	}
	defer photo.Close()
	resp, err := ada.client.Post(w.url+"/visit/"+f.Get("id")+"/papers", "image/jpeg", photo)
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatal(resp, err)
	}
	resp.Body.Close()
	_, at, page := cy.do(http.MethodGet, "/visit?like="+f.Get("id"), nil)
	if !strings.Contains(page, "Take it out") || strings.Contains(page, `value="148"`) {
		t.Errorf("%s: %s", at, words(page))
	}
	again := url.Values{"id": {strings.TrimPrefix(at, "/visit/")}, "vin": {corvo}, "km": {"84,210"}, "work0": {"Front brakes"}, "pay0": {"customer"}}
	cy.post("/visit/check", again)
	if page := ada.get(at); !strings.Contains(page, `value="148"`) || !strings.Contains(page, "Front brakes") {
		t.Errorf("the price is lost: %s", page)
	}
}
