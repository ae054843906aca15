package desktest

import "github.com/chromedp/chromedp"

// InspectPhone is like Inspect, but always runs axe-core at a phone's width, and leaves the window at that width.
func (b *Browser) InspectPhone(name string) {
	b.t.Helper()
	// Inspect cycles through several layouts, starting with the phone. Restart that cycle.
	b.inspections = -1
	b.Inspect(name)
	b.Do(chromedp.EmulateViewport(390, 800))
}
