package desktest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/webauthn"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/node/browsertest"
)

const stepTimeout = time.Minute

// chromium is the process that all tests of a package share.
var chromium struct {
	once sync.Once
	ctx  context.Context
	stop func()
	err  error
}

func startChromium(path string) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path))
	for _, flag := range append(browsertest.Flags(),
		"--disable-site-isolation-trials", "--kiosk", "--force-prefers-reduced-motion", "--accept-lang=en-GB",
		"--js-flags=--no-turbofan --no-maglev", "--no-proxy-server",
		"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.0.0.1",
	) {
		if name, value, ok := strings.Cut(strings.TrimPrefix(flag, "--"), "="); ok {
			options = append(options, chromedp.Flag(name, value))
		} else {
			options = append(options, chromedp.Flag(name, true))
		}
	}
	ctx, stopProcess := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, closeWindow := chromedp.NewContext(ctx)
	chromium.ctx, chromium.err = ctx, chromedp.Do(ctx)
	chromium.stop = func() {
		closeWindow()
		stopProcess()
	}
}

// StopChromium ends the shared browser process, if a test started it. Call it at the end of TestMain.
func StopChromium() {
	if chromium.stop != nil {
		chromium.stop()
	}
}

// Browser is a Chromium window with its own cookies.
type Browser struct {
	t           testing.TB
	ctx         context.Context
	origin      string // origin of the desk against which Open resolves paths
	inspections int
}

// NewBrowser opens a window, or skips the test if Chromium is unavailable.
func NewBrowser(t testing.TB) *Browser {
	t.Helper()
	path := browsertest.Path(t)
	if _, err := exec.LookPath("npm"); err == nil && os.Getenv("MILEPOST_TEST_BROWSER") != "" && browsertest.Axe() == "" {
		t.Fatal("MILEPOST_TEST_BROWSER is set, but axe-core is missing: npm install --global axe-core")
	}
	chromium.once.Do(func() { startChromium(path) })
	Must(t, chromium.err)
	ctx, closeWindow := chromedp.NewContext(chromium.ctx, chromedp.WithNewBrowserContext())
	t.Cleanup(closeWindow)
	// chromedp ties the window's lifetime to the context of its first action, so use the long-lived context here.
	Must(t, chromedp.Do(ctx))
	_, err := chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument,
		page.AddScriptToEvaluateOnNewDocumentParams{Source: collectProblems})
	Must(t, err)
	return &Browser{t: t, ctx: ctx}
}

// As points the window at a user's desk, and copies the user's session into the window if the user is signed in.
func (b *Browser) As(u *User) {
	b.t.Helper()
	b.origin = u.Site().String()
	for _, cookie := range u.Client.Jar.Cookies(u.Site()) {
		b.Open("/healthz")
		b.Eval(fmt.Sprintf("document.cookie = %q", cookie))
	}
}

// Open loads a path of the selected desk, or an absolute URL.
func (b *Browser) Open(target string) {
	b.t.Helper()
	if strings.HasPrefix(target, "/") {
		target = b.origin + target
	}
	b.Do(chromedp.Navigate(target))
}

// Do runs chromedp actions.
func (b *Browser) Do(actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, stepTimeout)
	defer cancel()
	b.check(chromedp.Do(ctx, actions...))
}

// check fails the test if err is not nil, reporting the page's address and text.
func (b *Browser) check(err error) {
	b.t.Helper()
	if err != nil {
		page, _ := b.evaluate(`location.href + "\n" + document.body.innerText`)
		b.t.Fatalf("%v\n%s", err, page)
	}
}

func (b *Browser) evaluate(script string) (string, error) {
	ctx, cancel := context.WithTimeout(b.ctx, stepTimeout)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise))
}

// Eval runs a script, awaits its result and returns it as text.
func (b *Browser) Eval(script string) string {
	b.t.Helper()
	result, err := b.evaluate(fmt.Sprintf(`Promise.resolve(eval(%q)).then(String)`, script))
	b.check(err)
	return result
}

// Wait waits until the page has loaded and a JavaScript condition holds.
func (b *Browser) Wait(condition string) {
	b.t.Helper()
	for deadline := time.Now().Add(stepTimeout); ; time.Sleep(30 * time.Millisecond) {
		// Errors are expected while the browser moves between pages.
		holds, err := b.evaluate(`String(document.readyState === "complete" && !!(` + condition + `))`)
		if holds == "true" {
			return
		}
		if time.Now().After(deadline) {
			b.check(fmt.Errorf("timed out waiting for %s (last error: %v)", condition, err))
		}
	}
}

// visibleCopy returns the markup of the page without its hidden elements. Each element's data-selector attribute
// selects the original.
const visibleCopy = `{
	const inert = document.implementation.createHTMLDocument();
	const copy = (element, selector) => {
		const result = inert.importNode(element);
		result.setAttribute("data-selector", selector);
		let position = 0;
		for (const child of element.childNodes) {
			if (child.nodeType !== Node.ELEMENT_NODE) {
				result.append(inert.importNode(child));
				continue;
			}
			position++;
			if (child.checkVisibility() || getComputedStyle(child).display === "contents") {
				result.append(copy(child, selector + " > :nth-child(" + position + ")"));
			}
		}
		return result;
	};
	document.readyState === "complete" ? copy(document.documentElement, ":root").outerHTML : "";
}`

// WaitUntil waits until the visible part of the page passes some assertions.
func (b *Browser) WaitUntil(assert func(*Page)) {
	b.t.Helper()
	for deadline := time.Now().Add(stepTimeout); ; time.Sleep(30 * time.Millisecond) {
		// Errors are expected while the browser moves between pages.
		markup, err := b.evaluate(visibleCopy)
		if markup != "" {
			if err = NewPage(b.t, "text/html", markup).Check(assert); err == nil {
				return
			}
		}
		if time.Now().After(deadline) {
			b.check(fmt.Errorf("timed out (last error: %v)", err))
		}
	}
}

// See waits until the page shows all the given texts. See Page.Shows.
func (b *Browser) See(texts ...string) {
	b.t.Helper()
	b.WaitUntil(func(page *Page) { page.Shows(texts...) })
}

// Link waits for a visible link with a name, and returns a CSS selector for it.
func (b *Browser) Link(name string) (selector string) {
	b.t.Helper()
	b.WaitUntil(func(page *Page) { selector = page.Link(name).Attr("data-selector") })
	return selector
}

// Button waits for a visible button with a name, and returns a CSS selector for it.
func (b *Browser) Button(name string) (selector string) {
	b.t.Helper()
	b.WaitUntil(func(page *Page) { selector = page.Button(name).Attr("data-selector") })
	return selector
}

// Click clicks the first element that matches a CSS selector.
func (b *Browser) Click(selector string) {
	b.t.Helper()
	b.focus(selector)
	b.Do(chromedp.Click(chromedp.CSS(selector)))
}

// Fill replaces the content of a field in one step, as pasting does.
func (b *Browser) Fill(selector, text string) {
	b.t.Helper()
	b.focus(selector)
	b.Eval(fmt.Sprintf(`document.activeElement.select(); document.execCommand("insertText", false, %q)`, text))
}

func (b *Browser) focus(selector string) {
	b.t.Helper()
	element := fmt.Sprintf(`document.querySelector(%q)`, selector)
	b.Wait(element + "?.checkVisibility()")
	b.Eval(element + ".focus()")
}

// Press types keys into the focused element. "\r" is Enter.
func (b *Browser) Press(keys string) {
	b.t.Helper()
	b.Do(chromedp.KeyEvent(keys))
}

// TabTo presses Tab until the selected element has the focus, and then types the keys.
func (b *Browser) TabTo(selector, keys string) {
	b.t.Helper()
	b.Wait(fmt.Sprintf(`document.querySelector(%q)`, selector))
	for range 100 {
		b.Press("\t")
		if b.Eval(fmt.Sprintf(`document.activeElement.matches(%q)`, selector)) == "true" {
			b.Press(keys)
			return
		}
	}
	b.check(fmt.Errorf("the Tab key does not reach %s", selector))
}

// Upload chooses a file with the given name and content in a file input.
func (b *Browser) Upload(selector, name string, content []byte) {
	b.t.Helper()
	path := filepath.Join(b.t.TempDir(), name)
	Must(b.t, os.WriteFile(path, content, 0o600))
	b.Do(chromedp.SetUploadFiles(chromedp.CSS(selector), []string{path}))
}

// AddAuthenticator gives the window a fingerprint sensor that approves every request, and returns its ID.
func (b *Browser) AddAuthenticator() webauthn.AuthenticatorID {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, webauthn.Enable, webauthn.EnableParams{})
	b.check(err)
	added, err := chromedp.Call(b.ctx, webauthn.AddVirtualAuthenticator, webauthn.AddVirtualAuthenticatorParams{
		Options: &webauthn.VirtualAuthenticatorOptions{
			Protocol: "ctap2", Transport: "internal", HasResidentKey: true,
			HasUserVerification: true, IsUserVerified: true, AutomaticPresenceSimulation: true,
		},
	})
	b.check(err)
	return added.AuthenticatorID
}

// Context returns the window's context, for direct DevTools calls.
func (b *Browser) Context() context.Context { return b.ctx }
