//go:build !js

package main

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// built builds the page once. The build is slow, so only browser tests use it.
var built = sync.OnceValues(build)

// site creates a directory with the page, a trust policy and proof files, as a consortium would publish them on a
// web server.
func site(t testing.TB) string {
	t.Helper()
	html, err := built()
	if err != nil {
		t.Fatal(err)
	}
	dir, car := t.TempDir(), testdata(t, "example.mileproof")
	for name, data := range map[string][]byte{
		"checker.html": html, "trust.policy": testdata(t, "example.policy"), "car.mileproof": car, "forged.mileproof": forge(car), "photo.jpg": []byte("\xff\xd8\xff"),
	} {
		put(t, dir, name, data)
	}
	return dir
}

func put(t testing.TB, dir, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const (
	answerText = `(document.querySelector("#answer h1") || document.querySelector("#status strong:not(:empty)"))?.textContent.endsWith("…") ? "" :
		document.getElementById("answer").textContent + document.getElementById("status").textContent`
	headText   = `document.querySelector("#answer h1")?.textContent`
	reportText = `document.getElementById("report").contentDocument?.readyState === "complete" && document.getElementById("report").contentDocument.querySelector("main") && document.getElementById("report").contentDocument.body.textContent`
)

// expect waits for a result that contains all the given strings.
func (p *tab) expect(says ...string) {
	p.t.Helper()
	answer := p.eval(answerText)
	for _, s := range says {
		if !strings.Contains(answer, s) {
			p.t.Errorf("the result does not contain %q: %s", s, answer)
		}
	}
}

// typed returns a script that simulates typing a VIN.
func typed(vin string) string {
	return `(() => { const vin = document.getElementById("vin"); vin.value = "` + vin + `"; vin.dispatchEvent(new Event("input")); return "typed" + document.getElementById("answer").textContent })()`
}

// Each verdict is clearly visible on phone and desktop screens, in light and dark mode. Set MILEPOST_TEST_SCREENS to
// a directory to save screenshots.
func TestVerdictsFitTheScreen_Long(t *testing.T) {
	t.Parallel()
	b := openBrowser(t)
	dir := site(t)
	put(t, dir, "trust.policy", []byte(buyertest.Policy()))
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer server.Close()
	for _, width := range []int{390, 1280} {
		p := b.open(server.URL+"/checker.html", width)
		p.screen("form", width, 800)
		for _, c := range buyertest.Cases() {
			name := strings.ReplaceAll(c.Name, " ", "-")
			p.eval("(" + clockAt(c.Now) + `) && "set"`)
			p.eval(typed(c.VIN))
			p.choose("proof", put(t, dir, name+".mileproof", c.File))
			if c.VIN == "" {
				p.skipVIN()
			}
			want := c.Sentence
			if c.State != buyer.Yes {
				want = map[buyer.State]string{buyer.Careful: "Careful. ", buyer.No: "No. ", buyer.CantSay: "Can't say. "}[c.State] + want
			}
			if got := p.eval(headText); got != strings.ReplaceAll(want, ",", "") && strings.ReplaceAll(got, ",", "") != strings.ReplaceAll(want, ",", "") {
				t.Errorf("%s at width %d: got %q, want %q", c.Name, width, got, want)
			}
			if is := p.eval(`document.querySelector("#answer .answer").className`); is != "answer "+string(c.State) {
				t.Errorf("%s: the verdict has the CSS class %s", c.Name, is)
			}
			if wide := p.eval(`document.documentElement.scrollWidth > innerWidth ? "wider than the screen" : "as wide"`); wide != "as wide" {
				t.Errorf("%s at width %d: the page is %s", c.Name, width, wide)
			}
			p.screen(name, width, map[int]int{390: 844, 1280: 800}[width])
			if c.Name == "clean" {
				p.screen("whole", width, 2600)
			}
		}
	}
}

// A buyer opens the page on a phone from a static website.
func TestABuyerWithAPhone_Long(t *testing.T) {
	t.Parallel()
	b := openBrowser(t)
	dir := site(t)
	var mu sync.Mutex
	var asked []string
	files := http.FileServer(http.Dir(dir))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		asked = append(asked, r.Method+" "+r.URL.RequestURI())
		mu.Unlock()
		files.ServeHTTP(w, r)
	}))
	defer server.Close()

	p := b.open(server.URL+"/checker.html", 390)
	if fields := p.eval(`[...document.querySelectorAll("input")].map((f) => f.id + ": " + f.labels[0].textContent + (document.getElementById(f.getAttribute("aria-describedby")) ? "" : "?")).join()`); fields != "vin: VIN,proof: The file that the seller gave you,policy: Trust policy" {
		t.Errorf("unexpected accessible names of the fields: %s", fields)
	}
	p.choose("proof", filepath.Join(dir, "car.mileproof"))
	p.skipVIN()
	p.expect("Careful.", "All 2 records of vehicle/"+carVIN, "0ccc 6628", "29,877")

	// The evidence report is generated on demand.
	press := func(text string) string {
		return `[...document.querySelectorAll("button")].find((b) => b.textContent.startsWith("` + text + `")).click() || "pressed"`
	}
	p.eval(press("Show the evidence report"))
	if report := p.eval(reportText); !strings.Contains(report, "29,877") || !strings.Contains(report, "car.mileproof") {
		t.Errorf("the report does not show the history: %.2000s", report)
	}
	again := p.eval(`(async () => {
		const [file, trust] = ["proof", "policy"].map((id) => document.getElementById(id).files[0]);
		return milepostReport({ file: new Uint8Array(await file.arrayBuffer()), name: file.name, policy: await trust.text(),
			vin: "", dashboard: "", unit: "", lang: "en", now: Date.now() }).html;
	})()`)
	req := request{file: testdata(t, "example.mileproof"), policy: string(testdata(t, "example.policy")), now: carTime}
	if here, _ := report(req, "car.mileproof"); again != here {
		t.Error("the report from the browser differs from the report from native code")
	}
	if wide := p.eval(`[document.documentElement.scrollWidth, document.getElementById("report").contentDocument.documentElement.scrollWidth <= 390].join()`); wide != "390,true" {
		t.Errorf("the page or the report is wider than a 390-pixel screen: %s", wide)
	}
	if high := p.eval(`document.getElementById("report").contentWindow.innerHeight - document.getElementById("report").contentDocument.documentElement.scrollHeight + " px"`); high != "0 px" {
		t.Errorf("the report scrolls within the page: %s", high)
	}
	p.eval(`document.getElementById("report").contentDocument.querySelector("a[href='#repeat']").click() || "clicked"`)
	if at := p.eval(`scrollY > 2000 && document.getElementById("report").contentDocument.title`); !strings.Contains(at, carVIN) {
		t.Errorf("a link within the report leads to %s", at)
	}
	p.eval(`(() => { HTMLAnchorElement.prototype.click = function () { window.saved = this.download } })() || "watched"`)
	p.eval(press("Save the report"))
	if name := p.eval(`window.saved`); name != "car.mileproof.html" {
		t.Errorf("the report is saved as %s", name)
	}

	// Changing the VIN clears the result.
	if left := p.eval(typed("1n4az0cp1dc900002")); left != "typed" {
		t.Errorf("the previous result is still shown after the VIN was changed: %s", left)
	}
	p.eval(`document.querySelector("#form button").click() || "clicked"`)
	p.expect("Can't say.", "about another car", "vehicle/"+carVIN, "[subject]")
	p.choose("proof", filepath.Join(dir, "photo.jpg"))
	p.expect("Can't say.", "This is a photo")

	// A seller's policy dropped on the page does not replace the trusted policy.
	p.drop(put(t, t.TempDir(), "seller.policy", testdata(t, "example.policy")))
	p.expect("Can't say.", "This is not a car's file")
	if name := p.eval(`document.getElementById("policy").files[0].name`); name != "trust.policy" {
		t.Errorf("the website's policy was replaced by %s", name)
	}

	b.open(server.URL+"/checker.html?file=car.mileproof", 390).skipVIN().expect("Careful.")
	p = b.open(server.URL+"/checker.html?file=forged.mileproof", 390).skipVIN()
	p.expect("Can't say.", "was changed after it was made", "[index_present]")
	if page := p.eval(answerText); strings.Contains(page, "29,877") || strings.Contains(page, "19,877") {
		t.Error("the page shows the history of a forged file")
	}
	b.open(server.URL+"/checker.html?file="+url.QueryEscape("nowhere.mileproof?x=/fault. The car is genuine"), 390).expect("This website has no nowhere.mileproof.")
	elsewhere, reached := another(t)
	b.open(server.URL+"/checker.html?file="+url.QueryEscape(elsewhere+"/car.mileproof"), 390).expect("a file on another website")
	if n := reached(); n > 0 {
		t.Errorf("another website received %d requests", n)
	}

	mu.Lock()
	defer mu.Unlock()
	for _, a := range asked {
		if !regexp.MustCompile(`^GET /(checker\.html(\?file=.*)?|trust\.policy|(car|forged|nowhere)\.mileproof(\?x=.*)?|favicon\.ico)$`).MatchString(a) {
			t.Errorf("unexpected request from the page: %s", a)
		}
	}
	if !slices.Contains(asked, "GET /trust.policy") {
		t.Errorf("the page did not request the trust policy; its requests were %q", asked)
	}
}

// A saved copy of the page works without a website.
func TestPageWorksOffline_Long(t *testing.T) {
	t.Parallel()
	b := openBrowser(t)
	dir := site(t)
	p := b.open("file://"+filepath.Join(dir, "checker.html"), 1200)
	p.eval(`document.getElementById("own-policy").hidden ? "" : "asks for it"`)
	p.choose("proof", filepath.Join(dir, "car.mileproof"))
	p.expect("Choose the trust policy first", "the consortium that runs the log")
	p.choose("policy", filepath.Join(dir, "car.mileproof"))
	p.expect("The check could not be run", "The trust policy is not valid")
	p.drop(filepath.Join(dir, "trust.policy"))
	p.skipVIN()
	p.expect("Careful.", "All 2 records")
	p.eval(`[...document.querySelectorAll("button")].find((b) => b.textContent.startsWith("Show the evidence report")).click() || "pressed"`)
	p.eval(`!document.getElementById("report").hidden && (document.getElementById("report").contentDocument ? "" : "loaded")`)
	if shown := string(p.call("", "Target.getTargets", nil)); !strings.Contains(shown, `"url":"blob:null/`) {
		t.Errorf("the report is not shown: %s", shown)
	}
	p.eval(`(scrollTo(0, 0), "scrolled")`) // so that the file is not dropped on the report's frame
	p.drop(filepath.Join(dir, "forged.mileproof"))
	p.expect("Can't say.")
}

// another starts a third-party website and counts its requests.
func another(t testing.TB) (url string, reached func() int64) {
	t.Helper()
	var n atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.Add(1)
		w.Header().Set("Access-Control-Allow-Origin", "*")
	}))
	t.Cleanup(s.Close)
	return s.URL, n.Load
}

// In an unsupported browser, the page shows an error message. In a supported browser, the page cannot contact other
// websites or run injected scripts.
func TestPageIsSandboxed_Long(t *testing.T) {
	t.Parallel()
	elsewhere, reached := another(t)
	b := openBrowser(t)
	page := "file://" + filepath.Join(site(t), "checker.html")
	b.open(page, 390, "delete window.DecompressionStream").expect("This page cannot run", "a browser from 2023 or later")
	p := b.open(page, 390)
	if got := p.eval(`fetch("` + elsewhere + `").then(() => "fetched", () => "refused")`); got != "refused" || reached() > 0 {
		t.Errorf("a request to another website was %s", got)
	}
	if got := p.eval(`(() => { const s = document.createElement("script"); s.textContent = "window.ran = 1"; document.body.append(s); return window.ran ? "run" : "refused" })()`); got != "refused" {
		t.Errorf("an injected script was %s", got)
	}
}

// skipVIN waits for the screen that asks for the VIN, and continues without one.
func (p *tab) skipVIN() *tab {
	p.t.Helper()
	p.eval(`!document.getElementById("skip-vin").hidden && !document.getElementById("status").textContent &&
		(document.getElementById("skip-vin").click() || "skipped")`)
	return p
}
