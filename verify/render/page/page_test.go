package page

import (
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/render"
)

// element is one element of a page, with the text in it and in its children.
type element struct {
	name     string
	attrs    map[string]string
	text     string // with white space collapsed
	children []*element
	parent   *element
}

// read parses a page as strict XML, which checks that every element is closed and every special character is
// escaped.
func read(t testing.TB, html string) *element {
	t.Helper()
	d := xml.NewDecoder(strings.NewReader(html))
	root := &element{name: "document"}
	at := root
	var texts []*strings.Builder
	for {
		token, err := d.Token()
		if err == io.EOF {
			break
		}
		if err != nil {
			t.Fatalf("the page is not well formed: %v", err)
		}
		switch k := token.(type) {
		case xml.StartElement:
			e := &element{name: k.Name.Local, attrs: map[string]string{}, parent: at}
			for _, a := range k.Attr {
				e.attrs[a.Name.Local] = a.Value
			}
			at.children = append(at.children, e)
			at, texts = e, append(texts, &strings.Builder{})
		case xml.EndElement:
			last := len(texts) - 1
			at.text = strings.Join(strings.Fields(texts[last].String()), " ")
			if last > 0 {
				texts[last-1].WriteString(" " + texts[last].String() + " ")
			}
			at, texts = at.parent, texts[:last]
		case xml.CharData:
			if len(texts) > 0 {
				texts[len(texts)-1].Write(k)
			}
		case xml.Comment, xml.ProcInst:
			t.Errorf("the page holds %T", k)
		}
	}
	return root
}

func (e *element) all(names ...string) (out []*element) {
	for _, c := range e.children {
		if len(names) == 0 || slices.Contains(names, c.name) {
			out = append(out, c)
		}
		out = append(out, c.all(names...)...)
	}
	return out
}

func (e *element) find(t testing.TB, id string) *element {
	t.Helper()
	for _, c := range e.all() {
		if c.attrs["aria-labelledby"] == id {
			return c
		}
	}
	t.Fatalf("the page has no section %s", id)
	return nil
}

func says(t testing.TB, e *element, texts ...string) {
	t.Helper()
	for _, s := range texts {
		if !strings.Contains(e.text, s) {
			t.Errorf("%q is missing in: %.6000s", s, e.text)
		}
	}
}

// A printed number must not wrap, because it could be misread as a different mileage. Each verdict appears once.
func TestARecordInFull(t *testing.T) {
	t.Parallel()
	html := write(t, wholeStory(t))
	if !strings.Contains(html, `,<wbr/>&#34;value&#34;:215000}<wbr/>`) {
		t.Error("the lines of what was signed end anywhere")
	}
	for _, e := range read(t, html).all("section") {
		if n := strings.Count(e.text, "this record came into the log"); e.attrs["id"] == "r3" && n != 1 {
			t.Errorf("its verdict appears %d times: %s", n, e.text)
		}
	}
}

func TestReportIsComplete(t *testing.T) {
	t.Parallel()
	doc := read(t, write(t, wholeStory(t)))
	says(t, doc.find(t, "genuine"), "This file is genuine, but not all of it is shown", "19 records of "+storyVIN, "3 of 4", "1 record are withheld", "Proved", "Stated", "Inferred")
	says(t, doc.find(t, "about"), "car.mileproof", "SHA-256 of the proof file", "0123 4567 89ab", "milepost.example/demo", "milepost 1.2.3, 2026-06-01 12:00:00 UTC",
		"Compare the fingerprint")
	says(t, doc.find(t, "records"), "The contents of 1 of these records are withheld", "Contents withheld by the file's supplier; entered 2026-05-22",
		"entered late: 40 days after", "disputed", "valid then, key later reported compromised", "Garage Lumière SARL (dealer.example/lyon)", "215,000", "contradicts the other readings (inference)", "Workshop records")
	says(t, doc.find(t, "changes"), "215,000 km of 2017-03-01", "21,500 km of 2017-03-01", "Example Motor Works (maker.example)", "the job card shows 21 500",
		"The entered value stays in the log")
	says(t, doc.find(t, "cases"), "Correction requested by Officina Torino", "In force.", "reason given: extra digit", "Dispute opened by Leeds Vehicle Testing Ltd", "Open, not answered.",
		"the buyer", "Rolled back", "that the last reading does not count", "arbiter.example", "OVERDUE since", "the final deadline", "it came 2025-07-04")
	says(t, doc.find(t, "judgement"), "(inference)", "not evidence or anyone's statement", "No judgement.", "Reason 12: Records are withheld", "For the visible records alone the result would be: no judgement. Reason 10: A dispute", "For the visible records alone, without the open dispute, the result would be: illogical. Reason 04", "withheld",
		"Contradiction 1", "does not fit", "contradicts it", "as suggestions only; nothing was changed", "21,000 km", "perhaps 21,000 km was meant: a digit was left out")
	says(t, doc.find(t, "authors"), "Officina Torino S.p.A.", "Admitted as dealer", "00000001, registered 2015-01-01 00:00:00 UTC (log index 3)", "Its records here 3, 10, 12, 16",
		"reason compromised since 2023-02-01T00:00:00Z, reported by dealer.example/turin", "not revoked as of this file")
	says(t, doc.find(t, "cosigners"), "lyon yes 2026-06-01 11:59:00 UTC", "leeds yes an unknown time", "mutual no –", "up to 1 cosigner can be dishonest", "the trust policy requires 3")
	says(t, doc.find(t, "attachments"), "photo.jpg", fmt.Sprintf("photo, attachment 1 of record %d", 3), "bill.pdf", "no record of this file", "1 salted attachment",
		"invoice, attachment 2 of record 3", "2,048 bytes")
	says(t, doc.find(t, "not-proved"), "That a reading was true", "Who the person was", "never submitted", "What the withheld records say", "judgement is right")
	says(t, doc.find(t, "repeat"), "sha256sum car.mileproof", "certutil -hashfile car.mileproof SHA256", "milepost verify car.mileproof --policy trust.policy --vin "+storyVIN+" --allow-withheld",
		"--at 2026-06-01T12:00:00Z", "github.com/milepost-log/milepost", "milepost attach check car.mileproof photo.jpg bill.pdf")
	says(t, doc.find(t, "forms"), "unsigned and of no effect as they stand", "not legal advice", "It requires the cosignatures of 3 of 4 nodes")
	says(t, doc.find(t, "details"), "Happened 2017-03-01 10:00:00 UTC+01:00", "Log time 2017-03-01 09:01:00 UTC, log index 12", "Delay 1 minute between the event and the log",
		`"value":215000`, "Commitment plate: "+commitment, "photo, image/jpeg, 7 bytes, SHA-256 ", "invoice, image/jpeg, 2,048 bytes, commitment ", "Leaf hash", "Actor none named")
	plot := doc.find(t, "plot")
	says(t, plot, "Mileage of "+storyVIN+" over time, in km", "entered value, since adjusted", "value after a correction or decision", "contradicts the others (inference)",
		"odometer replaced", "contents are withheld", "Record 3, 2017-03-01: 215,000 km as entered, since adjusted", "2017-03-01: 21,500 km counts")
}

// Derived distances default to the unit of the odometer, once a second member has confirmed a change of unit.
func TestDistancesInTheUnitOfTheOdometer(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	s.reading("dealer.example/lyon", "2016-03-01T10:00:00+01:00", 10_467, "KMT")
	s.reading("dealer.example/lyon", "2017-03-01T10:00:00+01:00", 90_467, "KMT")
	s.reading("dealer.example/lyon", "2018-03-01T10:00:00+01:00", 100_467, "KMT")
	s.reading("dealer.example/lyon", "2019-03-01T10:00:00+01:00", 110_467, "KMT")
	s.reading("dealer.example/lyon", "2019-04-01T10:00:00+01:00", 111_467, "KMT")
	s.reading("inspection.example/leeds", "2020-03-01T10:00:00Z", 100_000, "SMI")
	s.reading("dealer.example/turin", "2021-03-01T10:00:00Z", 130_000, "SMI")
	s.reading("inspection.example/leeds", "2022-03-01T10:00:00Z", 90_000, "SMI")
	s.reading("inspection.example/leeds", "2023-03-01T10:00:00Z", 95_000, "SMI")
	in := s.input()
	doc := read(t, write(t, in))
	says(t, doc.find(t, "judgement"), "the mileage falls by 40,000 mi.", "covered at least 135,000 mi", "record 2 (49,710 mi in 365 days)")
	says(t, doc.find(t, "plot"), "over time, in mi")
	in.Unit = render.Kilometres
	says(t, read(t, write(t, in)).find(t, "judgement"), "the mileage falls by 64,374 km.", "covered at least 217,261 km")
}

// The report for an empty history states that there are no records.
func TestAReportOfAVehicleWithoutRecords(t *testing.T) {
	t.Parallel()
	in := newStory(t).input()
	doc := read(t, write(t, in))
	says(t, doc.find(t, "records"), "The log holds no record of this vehicle", "proves this absence")
	says(t, doc.find(t, "authors"), "no authors to list")
	if strings.Contains(doc.all("body")[0].text, "The check of this file failed") || len(doc.all("svg")) > 0 {
		t.Error("a plot of nothing")
	}
}

func TestAReportOfAFileThatDoesNotVerify(t *testing.T) {
	t.Parallel()
	html := write(t, brokenStory(t))
	doc := read(t, html)
	says(t, doc.all("header")[0], "Can't say.", "This file was changed after it was made.")
	says(t, doc.find(t, "refused"), "The check of this file failed", "these 9 records are not the complete, unchanged history that the log sealed",
		"Technical detail: Check the record at log index 7", "index_present", "Nothing in the file should be relied on", "shows no history")
	says(t, doc.find(t, "about"), "SHA-256 of the proof file")
	says(t, doc.find(t, "repeat"), "milepost verify")
	for _, s := range []string{"215,000", "Garage", "Lyon", "lyon", "perjury", "<svg", "cosigned by", "Logical", "service_in"} {
		if strings.Contains(html, s) {
			t.Errorf("the page tells %q", s)
		}
	}
	if n := len(doc.all("table")); n > 0 {
		t.Errorf("the page has %d tables", n)
	}
}

// The report must not depend on any other file.
func TestAReportIsSelfContained(t *testing.T) {
	t.Parallel()
	for name, in := range map[string]Input{"good": wholeStory(t), "broken": brokenStory(t)} {
		html := write(t, in)
		for _, e := range read(t, html).all() {
			switch e.name {
			case "script", "link", "image", "iframe", "object", "embed", "form", "input", "base", "video", "audio", "source", "use", "foreignObject", "animate", "set":
				t.Errorf("%s: the page has an element %s", name, e.name)
			}
			for a, v := range e.attrs {
				switch {
				case e.name == "img" && a == "src" && strings.HasPrefix(v, "data:image/"):
				case strings.HasPrefix(a, "on"), a == "src", a == "srcset", a == "style", a == "action", a == "background":
					t.Errorf("%s: %s has the attribute %s", name, e.name, a)
				case a == "href" && !strings.HasPrefix(v, "#"):
					t.Errorf("%s: a link leads to %s", name, v)
				case strings.Contains(v, "://") && a != "xmlns":
					t.Errorf("%s: %s has %s=%q", name, e.name, a, v)
				}
			}
			if e.name == "style" {
				for _, bad := range []string{"url(", "@import", "expression", "src:", "//"} {
					if strings.Contains(e.text, bad) {
						t.Errorf("%s: the style sheet holds %s", name, bad)
					}
				}
			}
		}
	}
}

// The report supports screen readers, keyboards and printing.
func TestAReportIsAccessible(t *testing.T) {
	t.Parallel()
	for name, in := range map[string]Input{"good": wholeStory(t), "broken": brokenStory(t), "empty": newStory(t).input()} {
		doc := read(t, write(t, in))
		html := doc.all("html")[0]
		if html.attrs["lang"] != "en" || len(doc.all("main")) != 1 || len(doc.all("h1")) != 1 || doc.all("title")[0].text == "" {
			t.Errorf("%s: language, main, title or first heading are missing", name)
		}
		level, ids := 0, map[string]bool{}
		for _, e := range doc.all() {
			if id := e.attrs["id"]; id != "" {
				if ids[id] {
					t.Errorf("%s: the id %s appears twice", name, id)
				}
				ids[id] = true
			}
			if len(e.name) == 2 && e.name[0] == 'h' && e.name[1] >= '1' && e.name[1] <= '6' {
				now := int(e.name[1] - '0')
				if now > level+1 || e.text == "" {
					t.Errorf("%s: heading %q of level %d after level %d", name, e.text, now, level)
				}
				level = now
			}
		}
		for _, e := range doc.all() {
			for _, a := range []string{"aria-labelledby", "href"} {
				for _, id := range strings.Fields(strings.TrimPrefix(e.attrs[a], "#")) {
					if !ids[id] {
						t.Errorf("%s: %s refers to %s, which is not there", name, e.name, id)
					}
				}
			}
		}
		for _, table := range doc.all("table") {
			if len(table.all("caption")) != 1 {
				t.Errorf("%s: a table has no caption", name)
			}
			heads := table.all("th")
			for _, th := range heads {
				if th.attrs["scope"] != "col" || th.text == "" {
					t.Errorf("%s: a table header without scope or text", name)
				}
			}
			for _, tr := range table.all("tbody")[0].all("tr") {
				if len(tr.all("td")) != len(heads) {
					t.Errorf("%s: a row of %d cells under %d headers", name, len(tr.all("td")), len(heads))
				}
			}
		}
		for _, svg := range doc.all("svg") {
			if svg.attrs["aria-hidden"] == "true" {
				continue
			}
			if svg.attrs["role"] != "img" || svg.children[0].name != "title" || svg.children[1].name != "desc" {
				t.Errorf("%s: a picture without title and description", name)
			}
		}
	}
}

// Records and file names are untrusted input.
func TestNothingInARecordBecomesMarkup(t *testing.T) {
	t.Parallel()
	const evil = `</bdi></code></style><script>alert(1)</script><img src=x onerror=alert(2)>{{.}}&amp;'"` + "`"
	// Record text cannot contain bidirectional control characters, but file names can.
	const turned = "a\u202egpj.exe\u200b\x00\n\u2066b"
	plain := func() Input {
		s := newStory(t)
		s.add("dealer.example/lyon", "vehicle.created/1", "2016-03-01T09:00:00+01:00", time.Hour, `{"imported":false,"make":"Renault","model":"Scenic"}`)
		s.reading("dealer.example/lyon", "2016-03-01T10:00:00+01:00", 12, "KMT")
		s.reading("dealer.example/lyon", "2017-03-01T10:00:00+01:00", 1200, "KMT")
		in := s.input()
		in.Presented = &Presented{Files: []File{{Name: "photo.jpg", Bytes: 1}}}
		in.Report.Warnings = []string{"a warning"}
		return in
	}
	shape := func(in Input) (names []string) {
		for _, e := range read(t, write(t, in)).all() {
			names = append(names, e.name)
		}
		return names
	}
	want := shape(plain())

	s := newStory(t)
	s.members["dealer.example/lyon"].LegalName = evil
	s.members["dealer.example/lyon"].Documents = []string{evil}
	body := jcs.Make(jcs.Field{Name: "imported", Value: jcs.Boolean(false)}, jcs.Field{Name: "make", Value: jcs.Text(evil[:48])}, jcs.Field{Name: "model", Value: jcs.Text("</code><script>" + strings.Repeat("W", 49))})
	s.add("dealer.example/lyon", "vehicle.created/1", "2016-03-01T09:00:00+01:00", time.Hour, string(body.Bytes()))
	s.reading("dealer.example/lyon", "2016-03-01T10:00:00+01:00", 12, "KMT")
	s.reading("dealer.example/lyon", "2017-03-01T10:00:00+01:00", 1200, "KMT")
	in := s.input()
	in.FileName, in.Report.Warnings, in.VIN = turned+evil, []string{evil}, evil
	in.Presented = &Presented{Files: []File{{Name: turned + evil, Bytes: 1}}}
	if got := shape(in); !slices.Equal(got, want) {
		t.Errorf("hostile text changes the page's elements:\n%v\n%v", got, want)
	}
	html := write(t, in)
	doc := read(t, html)
	says(t, doc.find(t, "records"), evil[:48], evil)
	says(t, doc.find(t, "about"), `a\u202egpj.exe\u200b\u0000 \u2066b`)
	in.Report.Verified, in.Report.Failure = false, fmt.Errorf("%s%s", turned, evil)
	says(t, read(t, write(t, in)).find(t, "refused"), evil)
	for _, page := range []string{html, write(t, in)} {
		if i := strings.IndexFunc(page, func(r rune) bool {
			return r < ' ' && r != '\n' || r >= 0x200b && r <= 0x200f || r >= 0x2028 && r <= 0x202e || r >= 0x2066 && r <= 0x2069
		}); i >= 0 {
			t.Errorf("the page holds a character that can't be seen, after %q", page[max(0, i-40):i])
		}
	}
}

func TestAReportIsTheSameEachTime(t *testing.T) {
	t.Parallel()
	first := write(t, wholeStory(t))
	for range 5 {
		if write(t, wholeStory(t)) != first {
			t.Fatal("one input, two pages")
		}
	}
	in := wholeStory(t)
	in.Unit = render.Miles
	miles := write(t, in)
	if miles == first {
		t.Error("the unit changes nothing")
	}
	says(t, read(t, miles).all("body")[0], "~133,595 mi (as entered 215,000 km)", "over time, in mi", "--unit mi")
}

func TestAReportOfManyRecords_Long(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("-short leaves out five thousand records")
	}
	s := newStory(t)
	day := time.Date(2000, 1, 1, 9, 0, 0, 0, time.UTC)
	for i := range 5000 {
		s.reading("dealer.example/lyon", day.AddDate(0, 0, i).Format("2006-01-02T15:04:05Z"), int64(100+i*40), "KMT")
	}
	html := write(t, s.input())
	if len(html) > 20<<20 {
		t.Errorf("the page has %d bytes", len(html))
	}
	if n := len(regexp.MustCompile(`id="r[0-9]+"`).FindAllString(html, -1)); n != 5000 {
		t.Errorf("%d records are on the page", n)
	}
}
