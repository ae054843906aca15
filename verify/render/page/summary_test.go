package page

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/node/browsertest"
	"github.com/milepost-log/milepost/node/pdf"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
	"github.com/milepost-log/milepost/verify/cases"
)

func fields(pairs ...string) jcs.Value {
	body := jcs.Make()
	for i := 0; i < len(pairs); i += 2 {
		body = body.With(pairs[i], jcs.Text(pairs[i+1]))
	}
	return body
}

// worstCar returns 400 readings with a rollback and a backdated excuse, and every kind of alert.
func worstCar() Input {
	h := simulate.History{Now: time.Date(2026, 9, 28, 0, 0, 0, 0, time.UTC), Prompt: true}
	day := func(i int) time.Time { return h.Now.AddDate(0, 0, 10*(i-402)) }
	h.Add("maker", day(0), "vehicle.created/1",
		fields("make", "Mercedes-Benz", "model", "Sprinter 316 CDI long wheelbase", "first_registration", "2015-09-21"))
	for i := range 400 {
		km := int64(1_000 + 700*i)
		if i >= 300 {
			km -= 120_000
		}
		h.Read([]string{simulate.Inspector, "a garage with a remarkably long name, and its sons"}[i%2], day(i), km, "KMT",
			jcs.Field{Name: "ecu_km", Value: jcs.Number(int64(1_000 + 700*i))})
	}
	for i, kind := range []string{"damage", "damage", "damage", "damage", "flood", "total_loss", "salvage", "theft"} {
		h.Add("insurer", day(350+i), "insurance.event/1", fields("kind", kind, "severity", "severe"))
	}
	h.Add(simulate.Inspector, day(399), "inspection.result/1", jcs.Make().With("passed", jcs.Boolean(false)))
	h.Cases = []cases.Status{{Kind: "recall", State: "open", Open: true, Campaign: "campaign/26V-014", Opened: day(390).UnixMilli()}}
	h.Prompt = false
	h.Add("seller", day(300), "odometer.replaced/1", fields("kind", "replaced",
		"after_ref", h.Read("seller", day(300), 90_900, "KMT")))
	return Input{Report: h.Report(), Now: h.Now, VIN: simulate.Subject, FileName: "VF1SAMPLE9E000001.mileproof"}
}

// withSigners adds the checkpoint, log and policy of a signed file, which also take space on the summary.
func withSigners(t *testing.T, in Input) Input {
	signed := inputOf(t, buyertest.Named("clean"))
	r := *in.Report
	r.Head, r.Origin, r.Policy, r.Governance = signed.Report.Head, signed.Report.Origin, signed.Report.Policy, signed.Report.Governance
	in.Report, in.Policy = &r, signed.Policy
	return in
}

func TestSummaryFitsOnePage_Long(t *testing.T) {
	t.Parallel()
	browser := browsertest.Path(t)
	for _, lang := range locale.Languages {
		inputs := []Input{withSigners(t, worstCar())}
		if lang == "de" { // the longest words
			inputs = append(inputs, withSigners(t, troubled()), inputOf(t, buyertest.Named("turned back and read again")))
		}
		for i, in := range inputs {
			in.Summary, in.Lang, in.Paper = true, string(lang), "letter" // the shorter of the two sizes
			data, err := pdf.Print(t.Context(), browser, []byte(write(t, in)))
			if err != nil {
				t.Fatal(err)
			}
			if pages := len(regexp.MustCompile(`/Type\s*/Page\b`).FindAll(data, -1)); pages != 1 {
				t.Errorf("summary %d in %s has %d pages", i, lang, pages)
			}
			if dir := os.Getenv("MILEPOST_TEST_SCREENS"); dir != "" {
				if err := os.WriteFile(fmt.Sprintf("%s/summary-%d-%s.pdf", dir, i, lang), data, 0o644); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

func TestSummaryIdentifiesTheCarAndItsReadings(t *testing.T) {
	t.Parallel()
	in := withSigners(t, worstCar())
	in.Summary = true
	doc := read(t, write(t, in))
	says(t, doc.all("dl")[0], "Mercedes-Benz", "Sprinter 316 CDI", "21 September 2015", "28 September 2026")
	table := doc.find(t, "readings")
	if rows := len(table.all("tbody")[0].all("tr")); rows != summaryRows {
		t.Errorf("the table has %d rows", rows)
	}
	// The first and last readings, the one before the rollback, and the number of the others.
	says(t, table, "1,000 km", "160,300 km", "210,300 km", fmt.Sprint(401-summaryRows))
	for _, jargon := range []string{"today", "tree size", "liar"} {
		if strings.Contains(doc.all("body")[0].text, jargon) {
			t.Errorf("the summary contains %q", jargon)
		}
	}
}

func TestAlertsPrecedeTheVerdict(t *testing.T) {
	t.Parallel()
	for _, summary := range []bool{false, true} {
		in := worstCar()
		in.Summary = summary
		doc := read(t, write(t, in))
		before, _, _ := strings.Cut(doc.all("header")[0].text, buyer.Ask)
		for _, fact := range in.Answer().Beside {
			if !strings.Contains(before, fact.Sentence) {
				t.Errorf("%s is not before the verdict: %s", fact.Code, before)
			}
		}
	}
}

func TestUncountedRecordsAreMarked(t *testing.T) {
	t.Parallel()
	in := worstCar()
	uncounted := in.Answer().NotCounted
	if len(uncounted) == 0 {
		t.Fatal("the backdated records were counted")
	}
	var marked []*element
	for _, row := range read(t, write(t, in)).find(t, "records").all("tr") {
		if strings.Contains(row.text, uncounted[0].Sentence) {
			marked = append(marked, row)
			says(t, row, "seller")
		}
	}
	if inChart := shapes(plotted(t, in))["uncounted"]; len(marked) != len(uncounted) || inChart != 1 {
		t.Errorf("%d of %d rows and %d points are marked", len(marked), len(uncounted), inChart)
	}
	in.Summary = true
	says(t, read(t, write(t, in)).find(t, "readings"), "90,900 km seller "+locale.English.T("summary.shape.uncounted"))
}

// A reading's source is only its author's statement, unless the photo is attached.
func TestOnlyAnAttachedPhotoIsCalledEvidence(t *testing.T) {
	t.Parallel()
	photo := jcs.Field{Name: "attachments", Value: jcs.Array(fields("kind", "photo"))}
	for id, more := range map[string][]jcs.Field{"reading.photo.stated": nil, "reading.photo.attached": {photo}} {
		h := simulate.History{Now: storyNow, Prompt: true}
		h.Read("garage", storyNow, 140_000, "KMT", append(more, jcs.Field{Name: "source", Value: jcs.Text("photo")})...)
		says(t, read(t, write(t, Input{Report: h.Report(), Now: h.Now})).find(t, "records"), heading(locale.English.T(id)))
	}
}

// The first page and the calculation give the same minimum distance, and neither states it as a fact.
func TestTheMinimumDistanceIsAlwaysQualified(t *testing.T) {
	t.Parallel()
	for _, in := range []Input{worstCar(), inputOf(t, buyertest.Named("fell"))} {
		doc := read(t, write(t, in))
		says(t, doc.find(t, "judgement"), "at least "+in.Answer().Covered.Text)
		for _, e := range doc.all("p", "li") {
			if strings.Contains(e.text, "at least") && !strings.HasPrefix(e.text, "Unless") && !strings.Contains(strings.ToLower(e.text), "if ") {
				t.Errorf("unqualified: %s", e.text)
			}
		}
	}
}

// A backdated replacement would make the whole history look consistent. No section may then contradict the verdict.
func TestBackdatedRecordsHideNothingInTheChartOrTheJudgement(t *testing.T) {
	t.Parallel()
	in := worstCar()
	v := newView(newReporter(&in))
	if len(in.Report.Meaning.Judgement.Breaks) > 0 || in.Answer().State != buyer.No {
		t.Fatal("the replacement should convince package judge, but not the verdict")
	}
	if len(v.Judgement.Breaks) != 1 || len(v.Plot.Falls) != 1 {
		t.Errorf("%d contradictions and %d falls, want one of each", len(v.Judgement.Breaks), len(v.Plot.Falls))
	}
	if !slices.ContainsFunc(sketch.Of(in.Report, in.Answer()).Marks, func(m sketch.Mark) bool { return m.Kind == "fall" }) {
		t.Error("the buyer's chart shows no fall")
	}
}

// A late reading cannot earn Yes, but it can show a rollback. It must then be drawn, and not be called uncounted.
func TestALateReadingThatShowsARollbackIsCounted(t *testing.T) {
	t.Parallel()
	h := simulate.History{Now: storyNow}
	h.Read("garage", storyNow.AddDate(-2, 0, 0), 99_000, "KMT")
	peak := h.Read("lessor", storyNow.AddDate(0, -6, 0), 157_300, "KMT")
	h.Read(simulate.Inspector, storyNow, 112_500, "KMT")
	in := Input{Report: h.Report(), Now: h.Now}
	a := in.Answer()
	if uncounted := a.Uncounted(); a.State != buyer.No || uncounted[peak] != "" {
		t.Errorf("%s, and not counted: %q", a.State, uncounted)
	}
	falls := slices.ContainsFunc(sketch.Of(in.Report, a).Marks, func(m sketch.Mark) bool { return m.Kind == "fall" })
	if !falls || len(plotted(t, in).Falls) != 1 {
		t.Error("a chart shows no fall")
	}
}
