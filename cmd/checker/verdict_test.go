//go:build !js

package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

var screenshot = flag.String("screenshot", "", "write the README's picture to this PNG file")

// The visible area of a typical phone, without the browser's toolbars.
const phoneWidth, phoneHeight = 390, 664

// openCase opens a link to a test case's file on a phone.
func (b *browser) openCase(c *buyertest.Case, scripts ...string) *tab {
	dir := site(b.t)
	put(b.t, dir, "trust.policy", []byte(buyertest.Policy()))
	put(b.t, dir, "car.mileproof", c.File)
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	b.t.Cleanup(server.Close)
	return b.open(server.URL+"/checker.html?file=car.mileproof", phoneWidth, append(scripts, clockAt(c.Now))...)
}

// submit fills in a field and submits its form.
func (p *tab) submit(id, value string) {
	p.t.Helper()
	p.eval(fmt.Sprintf(`(document.getElementById(%[1]q).value = %[2]q) &&
		(document.getElementById(%[1]q).form.requestSubmit() || "submitted")`, id, value))
}

func (p *tab) setLanguage(lang locale.Language) {
	p.t.Helper()
	p.eval(fmt.Sprintf(`(document.getElementById("language").value = %q) &&
		document.getElementById("language").dispatchEvent(new Event("change"))`, lang))
}

func TestDashboardInFourLanguages_Long(t *testing.T) {
	t.Parallel()
	c := buyertest.Named("clean")
	p := openBrowser(t).openCase(c, `Object.defineProperty(navigator, "languages", { value: ["nl", "de-CH", "en"] })`)
	p.submit("vin", c.VIN)
	p.expect("Ja,", "3. Mai 2026", "84.210 km", "3 unabhängige Quellen", "Hauptuntersuchung bestanden")
	p.screen("german", phoneWidth, 2000)
	p.submit("dashboard", "91500,5")
	p.expect("als ganze Zahl")
	p.submit("dashboard", "91.500")
	p.expect("Ja, 91.500 km auf dem Tacho passen zur Historie.")
	p.submit("dashboard", "61 500")
	for lang, want := range map[locale.Language]string{
		"en": "No. The dashboard shows 22,710 km less than it did on 3 May 2026.",
		"fr": "Non. Le compteur affiche 22\u202f710 km de moins que le 3 mai 2026.",
		"de": "Nein. Der Tacho zeigt 22.710 km weniger als am 3. Mai 2026.",
		"it": "No. Il cruscotto indica 22.710 km in meno che in data 3 maggio 2026.",
	} {
		p.setLanguage(lang)
		p.expect(want)
		got := p.eval(`document.documentElement.lang + document.documentElement.scrollWidth`)
		if got != fmt.Sprint(lang, phoneWidth) {
			t.Errorf("%s: language and width are %s", lang, got)
		}
	}
}

// If a clocked car is also stolen, written off and has failed its inspection, all three alerts are visible without
// scrolling.
func TestAlertsAreOnTheFirstScreen_Long(t *testing.T) {
	t.Parallel()
	h := simulate.History{Now: time.Date(2026, 9, 28, 0, 0, 0, 0, time.UTC)}
	for i, km := range []int64{120_000, 150_000, 60_000, 80_000} {
		h.Read(simulate.Inspector, h.Now.AddDate(i-3, 0, 0), km, "KMT")
	}
	for _, kind := range []string{"total_loss", "theft"} {
		h.Add("insurer", h.Now, "insurance.event/1", jcs.Make().With("kind", jcs.Text(kind)))
	}
	h.Add(simulate.Inspector, h.Now, "inspection.result/1", jcs.Make().With("passed", jcs.Boolean(false)))

	c := buyertest.Named("fell")
	p := openBrowser(t).openCase(c)
	p.submit("vin", c.VIN)
	p.expect("No.")
	p.eval(`(window.realCheck = milepostCheck) && "saved"`)
	for _, lang := range locale.Languages {
		// No signed test file has all three alerts, so add the alerts of a simulated car to the result for a real
		// file.
		var a answer
		r := h.Report()
		a.describe(r, buyer.Of(r, buyer.Question{VIN: simulate.Subject, Now: h.Now, Lang: string(lang)}), lang)
		var shown []map[string]string
		for _, alert := range a.Alerts {
			shown = append(shown, map[string]string{"sign": string(alert.Sign), "text": alert.Text})
		}
		alerts, err := json.Marshal(shown)
		if err != nil {
			t.Fatal(err)
		}
		p.eval(fmt.Sprintf(`(window.milepostCheck = (r) => ({ ...realCheck(r), alerts: %s })) && "set"`, alerts))
		p.setLanguage(lang)
		visible := p.eval(fmt.Sprintf(`String([...document.querySelectorAll(".alerts li")]
			.filter((e) => e.getBoundingClientRect().bottom <= %d).length)`, phoneHeight))
		if visible != "3" {
			t.Errorf("%s: %s of the alerts %s are on the first screen, want 3", lang, visible, alerts)
		}
		p.screen("alerts-"+string(lang), phoneWidth, 844)
	}
}

func TestPageUsesExistingMessages(t *testing.T) {
	uses := regexp.MustCompile(`(?:\bt\("|data-text="|\.Text\.)(\w+)`).FindAllStringSubmatch(pageHTML+pageJS+viewJS, -1)
	if len(uses) == 0 {
		t.Fatal("no messages found")
	}
	for _, use := range uses {
		if !locale.Has("page." + use[1]) {
			t.Errorf("no message page.%s", use[1])
		}
	}
}

// TestScreenshot draws three phone screens side by side, for `make screenshots`.
func TestScreenshot(t *testing.T) {
	if *screenshot == "" {
		t.Skip("overwrites the README's picture; run make screenshots")
	}
	const height, margin = 860, 24
	names := []string{"clean", "typing error", "fell"}
	picture := image.NewRGBA(image.Rect(0, 0, len(names)*(phoneWidth+margin)+margin, height+2*margin))
	draw.Draw(picture, picture.Rect, image.NewUniform(color.Gray{Y: 0xdd}), image.Point{}, draw.Src)
	b := openBrowser(t)
	for i, name := range names {
		c := buyertest.Named(name)
		p := b.openCase(c)
		p.submit("vin", c.VIN)
		p.expect((&buyer.Answer{State: c.State}).Lead())
		screen, err := png.Decode(bytes.NewReader(p.capture(phoneWidth, height)))
		if err != nil {
			t.Fatal(err)
		}
		at := image.Pt(margin+i*(phoneWidth+margin), margin)
		draw.Draw(picture, screen.Bounds().Add(at), screen, image.Point{}, draw.Src)
	}
	for i, v := range picture.Pix { // 16 levels per channel make the file much smaller
		picture.Pix[i] = uint8((int(v) + 8) / 17 * 17)
	}
	var out bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, picture); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(*screenshot, out.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}
