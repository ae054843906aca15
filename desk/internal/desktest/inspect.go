package desktest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/node/browsertest"
)

// Screen is the size of a window in CSS pixels.
type Screen struct{ Width, Height int64 }

// The screens on which every page must work.
var (
	PhoneScreen  = Screen{390, 844}
	LaptopScreen = Screen{1366, 768}
)

// MaxPageWeight limits the bytes that a page needs with a cold cache, apart from photos.
const MaxPageWeight = 100_000

// collectProblems runs before every page.
const collectProblems = `window.problems = [];
	addEventListener("securitypolicyviolation", (event) => problems.push("CSP: " + event.violatedDirective));
	addEventListener("error", (event) => problems.push(event.message));`

// Resize sets the size of the window.
func (b *Browser) Resize(screen Screen) {
	b.t.Helper()
	b.Do(chromedp.EmulateViewport(screen.Width, screen.Height))
	b.Wait(fmt.Sprint("innerWidth === ", screen.Width))
}

// SetTheme selects the colour scheme "light" or "dark".
func (b *Browser) SetTheme(scheme string) {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
	})
	b.check(err)
}

// SetLanguage sets the language that the window asks for.
func (b *Browser) SetLanguage(lang i18n.Language) {
	b.t.Helper()
	_, err := chromedp.Call(b.ctx, emulation.SetUserAgentOverride,
		emulation.SetUserAgentOverrideParams{UserAgent: b.Eval("navigator.userAgent"), AcceptLanguage: string(lang)})
	b.check(err)
}

// Screenshot returns the visible part of the page as a PNG file.
func (b *Browser) Screenshot() []byte {
	b.t.Helper()
	png, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
	b.check(err)
	return png
}

// onBothScreens calls check on each screen. It begins with the window's present size, because resizing is slow.
func (b *Browser) onBothScreens(check func(Screen)) {
	b.t.Helper()
	screens := []Screen{PhoneScreen, LaptopScreen}
	if b.Eval("innerWidth") == fmt.Sprint(LaptopScreen.Width) {
		slices.Reverse(screens)
	}
	for _, screen := range screens {
		b.Resize(screen)
		check(screen)
	}
}

// Inspect checks the page with CheckLayout and with axe-core, and leaves the window at a laptop's size. To save time,
// each call runs axe-core on only one of the four combinations of screen and theme, in rotation.
func (b *Browser) Inspect(name string) {
	b.t.Helper()
	b.inspections++
	b.inspect(name, runAxe, func(screen, theme int) bool { return 2*screen+theme == b.inspections%4 })
	b.Resize(LaptopScreen)
}

// InspectBothThemes is like Inspect, but runs axe-core on one screen in each theme, and only on the distinct rows of a list.
func (b *Browser) InspectBothThemes(name string) {
	b.t.Helper()
	b.inspections++
	b.inspect(name, runAxeOnDistinctRows, func(screen, theme int) bool { return (screen+theme+b.inspections)%2 == 0 })
}

// inspect checks all combinations and saves a screenshot of each if MILEPOST_TEST_SCREENS names a directory.
func (b *Browser) inspect(name, audit string, audited func(screen, theme int) bool) {
	b.t.Helper()
	dir := os.Getenv("MILEPOST_TEST_SCREENS")
	b.onBothScreens(func(screen Screen) {
		b.checkScreen(name, screen)
		for theme, scheme := range []string{"light", "dark"} {
			if dir == "" && !audited(slices.Index([]Screen{PhoneScreen, LaptopScreen}, screen), theme) {
				continue
			}
			b.SetTheme(scheme)
			label := fmt.Sprintf("%s-%d-%s", name, screen.Width, scheme)
			b.checkAccessibility(label, audit)
			if dir != "" {
				png, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
				b.check(err)
				Must(b.t, os.WriteFile(filepath.Join(dir, label+".png"), png, 0o644))
			}
		}
	})
}

const findProblems = `{
	const excess = document.documentElement.scrollWidth - innerWidth;
	const scrollers = [...document.querySelectorAll("main *")].filter((element) =>
		element.scrollWidth > element.clientWidth + 1 && /auto|scroll/.test(getComputedStyle(element).overflowX));
	[
		...problems,
		...(excess > 0 ? ["the page is " + excess + " px too wide"] : []),
		...scrollers.map((element) => element.localName + " scrolls sideways"),
		...document.body.textContent.match(/⟦.*?⟧/g) ?? [],
	].join("; ");
}`

// CheckLayout fails if anything scrolls sideways on either screen, a message is missing, a script has failed, or the page
// has violated its Content Security Policy.
func (b *Browser) CheckLayout(name string) {
	b.t.Helper()
	b.onBothScreens(func(screen Screen) { b.checkScreen(name, screen) })
}

func (b *Browser) checkScreen(name string, screen Screen) {
	b.t.Helper()
	if problems := b.Eval(findProblems); problems != "" {
		b.t.Errorf("%s at %d px: %s", name, screen.Width, problems)
	}
}

// weigh adds the bytes of the page and its resources as they were sent, whether or not they came from the cache.
const weigh = `[...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")]
	.filter((entry) => entry.initiatorType !== "img" || entry.name.includes("/brand.png"))
	.reduce((sum, entry) => sum + entry.encodedBodySize, 0)`

// Weight returns the bytes that the page needs with a cold cache, apart from photos and HTTP headers.
func (b *Browser) Weight() int {
	b.t.Helper()
	weight, err := strconv.Atoi(b.Eval(weigh))
	b.check(err)
	return weight
}

const runAxe = `axe.run({preload: false, resultTypes: ["violations"], rules: {"target-size": {enabled: true}}})
	.then((result) => result.violations.map((v) => v.id + ": " + v.nodes.map((node) => node.html).join(" ")).join("\n"))`

// runAxeOnDistinctRows hides the rows that repeat an earlier row's markup, which take most of the time on long lists.
const runAxeOnDistinctRows = `{
	const repeats = [];
	for (const list of document.querySelectorAll("main :is(tbody, ul, ol)")) {
		const seen = new Set();
		for (const row of list.children) {
			const shape = [row, ...row.querySelectorAll("*")].map((e) => [e.localName, e.classList, !e.textContent]).join();
			if (seen.has(shape) && !row.hidden) repeats.push(row);
			seen.add(shape);
		}
	}
	const hide = (hidden) => repeats.forEach((row) => row.hidden = hidden);
	hide(true);
	` + runAxe + `.finally(() => hide(false));
}`

func (b *Browser) checkAccessibility(label, audit string) {
	b.t.Helper()
	script := browsertest.Axe()
	if script == "" {
		return
	}
	if b.Eval("typeof axe") != "undefined" {
		script = ""
	}
	findings, err := b.evaluate(script + ";\n" + audit)
	b.check(err)
	if findings != "" {
		b.t.Errorf("axe-core on %s:\n%.2000s", label, findings)
	}
}
