package desktest

import "github.com/chromedp/chromedp"

// InspectPhone is like Inspect, but always runs axe-core at a phone's width, and leaves the window at that width.
func (b *Browser) InspectPhone(name string) {
	b.t.Helper()
	b.inspections = -1 // restarts the rotation, which begins with the phone
	b.Inspect(name)
	b.Do(chromedp.EmulateViewport(390, 800))
}
