package desk

import (
	"context"
	"fmt"
	"image"
	"image/jpeg"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/node/browsertest"
)

// screen is a browser with one page open.
type screen struct {
	t        testing.TB
	ctx      context.Context
	pictures int // so far
}

// browser is the one that all tests share, each in a window of its own.
var browser struct {
	sync.Once
	ctx  context.Context
	stop func()
	err  error
}

func startBrowser(path string) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.Flag("disable-site-isolation-trials", true),
		chromedp.Flag("kiosk", true), chromedp.Flag("force-prefers-reduced-motion", true), chromedp.Flag("js-flags", "--no-turbofan --no-maglev"))
	for _, flag := range browsertest.Flags() {
		if name, value, ok := strings.Cut(strings.TrimPrefix(flag, "--"), "="); ok {
			options = append(options, chromedp.Flag(name, value))
		} else {
			options = append(options, chromedp.Flag(name, true))
		}
	}
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, end := chromedp.NewContext(ctx)
	browser.ctx, browser.stop = ctx, func() { end(); stop() }
	browser.err = chromedp.Do(ctx)
}

func closeBrowser() {
	if browser.stop != nil {
		browser.stop()
	}
}

func openScreen(t testing.TB) *screen {
	t.Helper()
	path := browsertest.Path(t)
	if _, err := exec.LookPath("npm"); err == nil && os.Getenv("MILEPOST_TEST_BROWSER") != "" && browsertest.Axe() == "" {
		t.Fatal("no axe-core, and MILEPOST_TEST_BROWSER is set: npm install --global axe-core")
	}
	if browser.Do(func() { startBrowser(path) }); browser.err != nil {
		t.Fatal(browser.err)
	}
	ctx, cancel := context.WithTimeout(browser.ctx, 5*time.Minute)
	t.Cleanup(cancel)
	ctx, end := chromedp.NewContext(ctx, chromedp.WithNewBrowserContext()) // it keeps no history and no cache on disk
	t.Cleanup(end)
	if err := chromedp.Do(ctx); err != nil { // the window lives as long as the context of the first call
		t.Fatal(err)
	}
	return &screen{t: t, ctx: ctx}
}

// do runs steps, each of which waits for what it needs.
func (s *screen) do(steps ...chromedp.Action[chromedp.Void]) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		s.lost(err)
	}
}

// lost says where the browser is, and why it goes no further.
func (s *screen) lost(err error) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, 5*time.Second)
	defer cancel()
	says, _ := chromedp.Run(ctx, chromedp.Evaluate[string](`location.href + ": " + document.body.innerText`))
	s.t.Fatalf("%v\n%s", err, says)
}

// wait waits until something is so in the page.
func (s *screen) wait(condition string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
	defer cancel()
	for {
		is, err := chromedp.Run(ctx, chromedp.Evaluate[bool]("!!("+condition+")"))
		if is { // between two pages there is an error
			return
		}
		select {
		case <-ctx.Done():
			s.lost(fmt.Errorf("%s is not so: %w", condition, err))
		case <-time.After(30 * time.Millisecond):
		}
	}
}

// pastes puts a text into a field at once, which costs less than a key for each letter.
func pastes(selector, text string) chromedp.Action[chromedp.Void] {
	return chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`document.querySelector(%q).focus(); void document.execCommand("insertText", false, %q)`, selector, text))
}

// run runs a script in the page, and returns what comes of it as a text.
func (s *screen) run(script string) string {
	s.t.Helper()
	is, err := chromedp.Run(s.ctx, chromedp.Evaluate[string](fmt.Sprintf(`Promise.resolve(eval(%q)).then(String)`, script), chromedp.EvalAwaitPromise))
	if err != nil {
		s.lost(err)
	}
	return is
}

// see waits until a page says something.
func (s *screen) see(text string) {
	s.t.Helper()
	s.wait(fmt.Sprintf(`document.body.innerText.includes(%q)`, text))
}

// picture keeps the page as it looks on a phone and on a desk, light and dark, in
// the directory that MILEPOST_TEST_SCREENS names; and nothing may stand beside the
// screen. Without that directory axe-core looks at one of the four, another from page to page.
func (s *screen) picture(name string) {
	s.t.Helper()
	dir := os.Getenv("MILEPOST_TEST_SCREENS")
	s.pictures++
	for i, width := range []int64{390, 1280} {
		s.do(chromedp.EmulateViewport(width, 800))
		s.wait(fmt.Sprintf("innerWidth === %d && document.documentElement.scrollWidth <= innerWidth", width))
		for j, scheme := range []string{"light", "dark"} {
			if dir == "" && 2*i+j != s.pictures%4 {
				continue
			}
			light := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}}
			if _, err := chromedp.Call(s.ctx, emulation.SetEmulatedMedia, light); err != nil {
				s.t.Fatal(err)
			}
			s.accessible(fmt.Sprintf("%s on %d, %s", name, width, scheme))
			if dir == "" {
				continue
			}
			png, err := chromedp.Run(s.ctx, chromedp.FullScreenshot(100))
			if err != nil {
				s.t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.png", name, width, scheme)), png, 0o644); err != nil {
				s.t.Fatal(err)
			}
		}
	}
}

// accessible has axe-core look for what shuts people out, where it is installed.
func (s *screen) accessible(where string) {
	s.t.Helper()
	axe := browsertest.Axe()
	if axe == "" {
		return
	}
	found, err := chromedp.Run(s.ctx, chromedp.Evaluate[string](axe+`;
		axe.run({preload: false, resultTypes: ["violations"]}).then((r) => r.violations.filter((v) => ["serious", "critical"].includes(v.impact)).map((v) => v.id + ": " + v.nodes.map((n) => n.html).join(" ")).join("\n"))`, chromedp.EvalAwaitPromise))
	if err != nil || found != "" {
		s.t.Errorf("%s: %s %v", where, found, err)
	}
}

// hasFingerprint gives the browser's computer a sensor that always says yes.
func (s *screen) hasFingerprint() {
	s.t.Helper()
	if _, err := chromedp.Call(s.ctx, webauthn.Enable, webauthn.EnableParams{}); err != nil {
		s.t.Fatal(err)
	}
	sensor := webauthn.AddVirtualAuthenticatorParams{Options: &webauthn.VirtualAuthenticatorOptions{Protocol: "ctap2", Transport: "internal",
		HasResidentKey: true, HasUserVerification: true, AutomaticPresenceSimulation: true, IsUserVerified: true}}
	if _, err := chromedp.Call(s.ctx, webauthn.AddVirtualAuthenticator, sensor); err != nil {
		s.t.Fatal(err)
	}
}

// at goes there with the Tab key, as who has no mouse does, and types.
func (s *screen) at(selector, keys string) {
	s.t.Helper()
	for range 80 {
		s.do(chromedp.KeyEvent("\t"))
		if there, err := chromedp.Run(s.ctx, chromedp.Evaluate[bool](fmt.Sprintf(`document.activeElement.matches(%q)`, selector))); err == nil && there {
			s.do(chromedp.KeyEvent(keys))
			return
		}
	}
	s.lost(fmt.Errorf("the Tab key never comes to %s", selector))
}

// signIn signs somebody in with password and code.
func (s *screen) signIn(p *person) {
	s.t.Helper()
	p.w.pass(codeSeconds * time.Second) // each code counts once
	s.do(chromedp.Navigate(p.w.url + "/signin"))
	s.at("#password-way summary", "\r")
	s.at("#email", p.email)
	s.at("#password", password)
	s.at("#code", p.w.code(p.secret)+"\r")
	s.see("Today, ")
}

// photo makes a picture such as a phone takes, larger than is kept.
func photo(t *testing.T) string { return photoOf(t, 3000, 600) }

func photoOf(t *testing.T, width, height int) string {
	t.Helper()
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		picture.Pix[i] = byte(i / width)
	}
	path := filepath.Join(t.TempDir(), "dashboard.jpg")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := jpeg.Encode(f, picture, nil); err != nil {
		t.Fatal(err)
	}
	return path
}

// A first administrator sets the desk up, and a receptionist takes a car in; the mileage that is
// too low is asked about and put right with one press.
func TestAsAPersonWould(t *testing.T) {
	t.Parallel()
	s := openScreen(t)
	w := open(t)
	w.desk.cfg.Cluster.Website = "https://check.example/"
	address, err := w.desk.FirstInvite()
	if err != nil {
		t.Fatal(err)
	}
	s.hasFingerprint()
	s.do(chromedp.Navigate(address))
	s.picture("join")
	s.do(chromedp.SendKeys("#name", "Ada"), pastes("#email", "ada@lyon.example"), chromedp.Click("#new-passkey button"))
	s.see("The log doesn’t know your key yet.")
	s.picture("today-without-a-key")
	s.do(chromedp.Navigate(w.url + "/people"))
	s.see("Who did what")
	s.do(chromedp.SendKeys("#name", "Bo"), chromedp.SendKeys("#limit", "x"), chromedp.Click("[name=role][value=reception]"), chromedp.Click("form[action='/people/invite'] button"))
	s.wait(`document.readyState === "complete" && document.querySelector("#limit + .wrong")`)
	s.picture("people")
	s.run(`document.getElementById("limit").value = ""`)
	s.do(chromedp.Click("form[action='/people/invite'] button"))
	s.see("Send this address")
	s.picture("invited")
	address = s.run(`document.getElementById("address").textContent`)
	s.do(chromedp.Click(".who button"))
	s.see("Use fingerprint, face or PIN")
	s.picture("signin")
	s.do(chromedp.Click("#passkey button"))
	s.see("In the workshop: 0")
	bo := w.join(address, "Bo")
	w.register(bo)
	s.takes(bo)

	// The car is here for the first time: what another garage read isn't shown yet.
	w.read("dealer.example/turin", corvo, 60_120, 400)
	s.do(chromedp.Navigate(w.url+"/visit"), pastes("#vin", strings.ToLower(corvo)), chromedp.SendKeys("#km", "84210"))
	s.see("This car wasn’t here yet.")
	s.do(chromedp.SendKeys("#km", "\r")) // Enter saves, and takes no offer
	s.see("It is on the log.")
	s.picture("saved-without-work")

	// And again: two digits have changed places.
	s.do(chromedp.Navigate(w.url+"/visit"), pastes("#vin", corvo))
	s.see("Last time: 84,210")
	s.do(chromedp.SendKeys("#km", "48310"))
	s.see("I meant 84,310 km")
	s.picture("visit-less")
	s.do(chromedp.Click(`button[name=km]`))
	s.wait(`document.getElementById("km").value === "84,310" && !document.querySelector("#warnings .note")`)
	s.do(pastes("[name=work0]", "Yearly service"), pastes("[name=part0]", "Oil filter, 4.5 l oil"), chromedp.SendKeys("[name=price0]", "312.40"),
		pastes("[name=work1]", "Front brakes"), chromedp.SendKeys("[name=price1]", "148"),
		chromedp.Click("button[name=more]"), chromedp.WaitVisible("[name=work2]"), chromedp.SendKeys("[name=work2]", "Left door painted"), chromedp.SendKeys("[name=price2]", "90"))
	s.do(chromedp.SetUploadFiles("#photos input", []string{photo(t)}))
	s.wait(`document.querySelector("#papers img")?.naturalWidth > 0`)
	s.wait(`document.getElementById("visit").dataset.kept`)
	s.do(chromedp.Reload())
	s.wait(`document.querySelector("[name=work2]")?.value === "Left door painted" && document.getElementById("km").value !== ""`)
	s.picture("visit")

	// She saves while a second photo is on its way.
	s.run(`{ const send = fetch; window.fetch = (to, how) => to.endsWith("/papers") ? new Promise((go) => window.arrive = go).then(() => send(to, how)) : send(to, how) }`)
	s.do(chromedp.SetUploadFiles("#photos input", []string{photoOf(t, 30, 20)}))
	s.wait(`window.arrive`)
	s.do(chromedp.Click("#save"))
	s.see("A photo is on its way.")
	s.run(`arrive()`)
	s.see("It is on the log.")
	s.see("With photos and papers: 2.")
	s.picture("saved")
	proof := w.verify(s.run(`fetch("/cars/` + corvo + `/proof").then((r) => r.text())`))
	hers := 0
	for _, e := range proof.Results {
		if e.Subject == "vehicle/"+corvo && e.Record.Author == lyon && e.Record.Actor == "2" {
			hers++
		}
	}
	if !proof.Verified || hers != 3 {
		t.Errorf("%d records name her account, %v", hers, proof.Failure)
	}

	s.do(chromedp.Navigate(w.url+"/"), chromedp.SendKeys("#q", corvo[11:]+"\r"))
	s.see("Mileage: nothing speaks against it")
	s.see("550.40 EUR")
	s.picture("card")
	s.do(chromedp.Click(".share summary"), chromedp.Click(".share [value=registration]"), chromedp.Click(".share button"))
	s.see("Let the buyer scan this")
	s.picture("share")
	s.do(chromedp.Navigate(w.url + "/cars/" + corvo))
	s.do(chromedp.Evaluate[chromedp.Void](`void (document.querySelector(".paper").target = "")`), chromedp.Click(".paper"))
	s.wait(`document.images.length === 1 && document.images[0].naturalWidth === 2400`)
	s.do(chromedp.Navigate(w.url + "/cars"))
	s.picture("cars")
	s.do(chromedp.Navigate(w.url + "/elsewhere"))
	s.see("There is no such page.")
	s.picture("error")
	s.do(chromedp.Navigate(w.url + "/"))
	s.see("In the workshop: 0")

	// She is warned before her session ends: when she is idle, and after 12 hours of work.
	s.run(`{ const now = Date.now; window.ahead = 13 * 60; Date.now = () => now() + 1000 * ahead }`)
	s.see("Still there?")
	s.do(chromedp.Click("#stay"))
	s.wait(`document.getElementById("ending").hidden`)
	s.run(`ahead = document.body.dataset.ends - 119; fetch("/stay", {method: "POST"})`)
	s.see("a session lasts 12 hours")
	s.picture("today")
}

// The whole way without a mouse: sign in, take a car in, see its card.
func TestByKeyboard(t *testing.T) {
	t.Parallel()
	s := openScreen(t)
	w := open(t)
	s.signIn(w.found())
	s.at(".skip", "\r")
	s.at(`a.main[href="/visit"]`, "\r")
	s.wait(`document.getElementById("vin")`)
	s.at("#vin", corvo)
	s.at("#km", "84210")
	s.see("letter by letter")
	s.at("[name=work0]", "Yearly service")
	s.at("[name=price0]", "312.40")
	s.at("#save", "\r")
	s.see("It is on the log.")
	s.at(`a[href="/cars/`+corvo+`"]`, "\r")
	s.see("Who may read this car")
	s.at("[name=kind]", "S") // as in Services and repairs
	s.wait(`location.search.includes("kind=service.")`)
}
