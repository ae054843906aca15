package desktest

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

const sampleMessages = `
"sample.files".en = {one = "{count} file is queued by {name}.", other = "{count} files are queued by {name}."}
"sample.files".de = {one = "{count} Datei von {name} wartet.", other = "{count} Dateien von {name} warten."}
"sample.state".en = "State: {state}"
"sample.paid".en = "Paid"
"sample.total".en = "Total"
"sample.pair".en = "{first}: {second}"
`

const samplePage = `<html lang="en"><main>
	<h1>Total</h1> <p>2 files are <!-- a comment --></p> <p>12 files are queued by <b>Bo</b>.</p>
	<p>1 file is queued by Ada &amp; Cy.</p> <p>State: Paid</p> <p data-note="Odile">Totally</p>
	<div><b>30 EUR</b> <small>Total</small></div> <dl><dt>K1</dt><dd>V1</dd><dt>K2</dt><dd>V2</dd></dl>
	<h2>H1 (2)</h2> <h3>H3</h3>
	<table><thead><tr><th>C1<th>C2<th><a href="?sort">C3</a></thead>
		<tr><td>R1<td>10<td>20</tr> <tr><td colspan="2">R2<td><a href="/cars/V2">Paid</a></tr></table>
	<h2>H2</h2>
	<form action="/save">
		<button aria-hidden="true" value="hidden">B1</button> <button value="longer">B1 B2</button>
		<button value="exact">B1</button>
		<label for="km">L1 <small>hint</small></label> <input id="km" name="km" value="5">
		<label><input type="radio" name="pick" value="a" checked> L2</label> <input type="radio" name="pick" value="b">
	</form></main><footer>F1</footer>`

func loadSample(t *testing.T) *Page {
	Must(t, i18n.Load(fstest.MapFS{"sample.toml": {Data: []byte(sampleMessages)}}))
	return NewPage(t, "text/html", samplePage)
}

func TestShowsAndLacks(t *testing.T) {
	page := loadSample(t)
	for text, want := range map[string]bool{
		"Ada & Cy":          true,
		"R1 10":             true,
		"Marc":              false,
		Verbatim("Paid"):    true,
		Msg("sample.files"): true,
		Msg("sample.files", "count", "1", "name", "Ada & Cy"): true,
		Msg("sample.files", "name", "Ada"):                    false,
		Msg("sample.files", "count", "2"):                     false,
		Msg("sample.files", "count", "12"):                    false, // an omitted argument is within one element
		Msg("sample.state", "state", Msg("sample.paid")):      true,
		Msg("sample.state", "state", Msg("sample.total")):     false,
		"30 EUR " + Msg("sample.total"):                       true,
		"0 EUR " + Msg("sample.total"):                        false,
		Msg("locale:record.recall.remedied"):                  false,
	} {
		shows := page.Check(func(p *Page) { p.Shows(text) }) == nil
		lacks := page.Check(func(p *Page) { p.Lacks(text) }) == nil
		if shows != want || lacks == want {
			t.Errorf("%s: Shows passes: %t, Lacks passes: %t", text, shows, lacks)
		}
	}
	if count := page.Count(Msg("sample.total")); count != 2 {
		t.Errorf("counted %d, want 2", count)
	}
	for _, text := range []string{"Odile", Verbatim("Odile")} {
		if page.Has(text) || page.Check(func(p *Page) { p.Lacks(text) }) == nil {
			t.Errorf("%s is in an attribute, so it must be neither shown nor lacking", text)
		}
	}
	german := NewPage(t, "text/html", `<html lang="de"><p>2 Dateien von Bo warten.<p>1 Dateien von Cy warten.`)
	german.WantLanguage(i18n.German).Shows(Msg("sample.files", "count", "2")).Lacks(Msg("sample.files", "count", "1"))
}

func TestMistakesInExpectedTextsAreRejected(t *testing.T) {
	loadSample(t)
	for text, want := range map[string]string{
		Msg("sample.unknown"):                "is unknown",
		Msg("locale:sample.paid"):            "is unknown",
		Msg("sample.state", "state"):         "has no value",
		Msg("sample.state", "colour", "1"):   "has no argument colour",
		Msg("sample.pair"):                   "no words of its own",
		Msg("sample.state", "state", "Paid"): "is wording",
		"Total 30 EUR":                       "is wording",
		"queued":                             "is wording",
		"Odile’s files are queued":           "is wording",
		`class="num"`:                        "is markup",
	} {
		if _, err := expression(text, i18n.English); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", text, err, want)
		}
	}
	for _, value := range []string{"Odile Exemple", "84,210 km", "4 May 2099", "312.40 EUR", "/cars/1",
		Verbatim("Paid")} {
		if _, err := expression(value, i18n.English); err != nil {
			t.Error(err)
		}
	}
}

func TestElementsAreFoundByTheirMeaning(t *testing.T) {
	page := loadSample(t)
	for i, test := range []struct{ got, want string }{
		{page.Section("H1").Text(), "H1 (2) H3 C1 C2 C3 R1 10 20 R2 Paid"},
		{page.Section("H2").Text(), "H2 B1 B1 B2 B1 L1 hint L2"},
		{page.Row("R1").Cell("C2").Text(), "10"},
		{page.Section("H1").Row(Msg("sample.paid")).Cell("C3").URL(`/cars/(\w+)`), "V2"},
		{page.Labelled(Msg("sample.total")).ShowsExactly("30 EUR").Text(), "30 EUR Total"},
		{page.Labelled("K1").Text(), "V1"},
		{page.Link(Msg("sample.paid")).Attr("href"), "/cars/V2"},
		{page.Button("B1").Attr("value"), "exact"},
		{page.Button("B2").Attr("value"), "longer"},
		{page.Field("L1").Attr("value"), "5"},
		{page.Field("L2").Attr("value"), "a"},
		{page.Form("km=5", "km", "6").Encode(), "km=6&pick=a"},
	} {
		if test.got != test.want {
			t.Errorf("case %d: got %q, want %q", i, test.got, test.want)
		}
	}
	if values := page.Values("pick"); !slices.Equal(values, []string{"a", "b"}) {
		t.Errorf("the offered values are %q", values)
	}
	for name, assert := range map[string]func(*Page){
		"values from two rows":    func(p *Page) { p.Row("R1", "R2") },
		"row of another section":  func(p *Page) { p.Section("H2").Row("R1") },
		"unknown column":          func(p *Page) { p.Row("R1").Cell("C4") },
		"part of a cell":          func(p *Page) { p.Row("R1").Cell("C2").ShowsExactly("1") },
		"text that is no heading": func(p *Page) { p.Section("K1") },
		"heading as a label":      func(p *Page) { p.Labelled("H2") },
		"button as a link":        func(p *Page) { p.Link("B1") },
		"absent attribute":        func(p *Page) { p.Field("L1").Attr("checked") },
		"absent address":          func(p *Page) { p.URL(`/customers`) },
		"wrong language":          func(p *Page) { p.WantLanguage(i18n.French) },
	} {
		if page.Check(assert) == nil {
			t.Errorf("%s: the assertion passes", name)
		}
	}
}
