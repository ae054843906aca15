//go:build !js

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rfc3161/tsatest"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// timestamped returns a case's file with a timestamp on its seal, and a policy that lists the authority.
func timestamped(t *testing.T, c *buyertest.Case) (file []byte, policy string) {
	t.Helper()
	r := verify.Verify(c.File, c.Options())
	f, err := verify.ParseFile(c.File)
	if err != nil {
		t.Fatal(err)
	}
	seal, err := verify.ParseTLogProof(f.TLogProof)
	if err != nil {
		t.Fatal(err)
	}
	authority := tsatest.Start(t, tsatest.Options{})
	head := verify.Checkpoint{Origin: r.Origin, Size: r.Head.Size, Root: r.Head.Root}
	line := stamp.Line{
		Authority: "tsa.example", Size: head.Size, Root: head.Root, Token: authority.Token([]byte(head.Text())),
		Leaves: []stamp.Leaf{{Index: seal.Index, Hashes: seal.Hashes}},
	}
	f.TLogProof = append(f.TLogProof, line.Sig().Line()...)
	return f.Bytes(), buyertest.Policy() + stamp.Authority{Name: line.Authority, Anchor: authority.Root}.String() + "\n"
}

func TestWitnessesAreNamed(t *testing.T) {
	t.Parallel()
	c := buyertest.Named("clean")
	r := verify.Verify(c.File, c.Options())
	r.Outside.Witnesses = []verify.Cosigner{{Name: "notary", Signed: true, Time: c.Now.Unix()}, {Name: "library"}}
	for _, lang := range locale.Languages {
		date, got := locale.Date(c.Now).Format(lang), outsideEvidence(r, lang)
		want := []string{
			lang.T("outside.witnessed", "name", "notary", "date", date), lang.T("outside.unwitnessed", "name", "library"),
			lang.T("outside.no_authority"),
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", lang, got, want)
		}
	}
}

// The smaller program cannot verify timestamps, so opening the details loads the larger one, which also writes the
// summary and the report in the page's language.
func TestTimestampsAndReportsInTheBrowser_Long(t *testing.T) {
	t.Parallel()
	c := buyertest.Named("clean")
	file, policy := timestamped(t, c)
	dir := site(t)
	put(t, dir, "trust.policy", []byte(policy))
	put(t, dir, "car.mileproof", file)
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer server.Close()
	const keepDownloads = `URL.createObjectURL = (blob) => (window.saved = blob) && "#"; HTMLAnchorElement.prototype.click = () => {}`
	p := openBrowser(t).open(server.URL+"/checker.html?file=car.mileproof&lang=de", phoneWidth, clockAt(c.Now), keepDownloads)
	p.submit("vin", c.VIN)
	p.expect("Ja,")
	if loaded := p.eval(`typeof milepostOutside`); loaded != "undefined" {
		t.Error("the larger program was loaded before it was needed")
	}
	p.eval(`document.querySelector("details summary").click() || "opened"`)
	shown := p.eval(`document.getElementById("outside").textContent.includes("tsa.example") && document.getElementById("outside").textContent`)
	req := request{file: file, policy: policy, vin: c.VIN, lang: "de", now: c.Now}
	if want := outside(req); len(want) != 3 || shown != strings.Join(want, "") { // witnesses, records and seal
		t.Errorf("the details show %q, want %q", shown, want)
	}
	p.screen("timestamps", phoneWidth, 2800)

	for id, summary := range map[string]bool{"save_summary": true, "save_report": false} {
		p.eval(fmt.Sprintf(`(window.saved = null) || [...document.querySelectorAll("button")]
			.find((b) => b.textContent === %q).click() || "pressed"`, locale.Language("de").T("page."+id)))
		req.summary = summary
		want, _ := report(req, "car.mileproof")
		if got := p.eval(`window.saved && saved.text()`); got != want || !strings.Contains(got, `<html lang="de">`) {
			t.Errorf("%s differs from the German page that native code writes", id)
		}
	}
}

// A seller's unconfirmed change to miles must not become the unit of the buyer's dashboard field.
func TestDashboardUnitIgnoresTheSeller(t *testing.T) {
	t.Parallel()
	h := simulate.History{Now: time.Date(2026, 9, 28, 0, 0, 0, 0, time.UTC), Prompt: true}
	h.Read(simulate.Inspector, h.Now.AddDate(-2, 0, 0), 150_000, "KMT")
	h.Read(simulate.Inspector, h.Now.AddDate(0, -3, 0), 176_400, "KMT")
	h.Read("seller", h.Now, 110_000, "SMI")
	var a answer
	r := h.Report()
	if a.describe(r, buyer.Of(r, buyer.Question{VIN: simulate.Subject, Now: h.Now}), locale.English); a.Unit != "KMT" {
		t.Errorf("the dashboard's unit is %s", a.Unit)
	}
}
