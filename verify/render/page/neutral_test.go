package page

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

var markup = regexp.MustCompile(`<[^>]*>`)

// expectText requires every phrase in the report, and returns the report's text.
func expectText(t *testing.T, in Input, phrases ...string) string {
	t.Helper()
	text := strings.Join(strings.Fields(markup.ReplaceAllString(string(write(t, in)), " ")), " ")
	text = strings.NewReplacer("&#43;", "+", "&#39;", "'").Replace(text)
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("the report lacks %q", phrase)
		}
	}
	return text
}

func TestAppealableDecisionIsNotCalledProven(t *testing.T) {
	t.Parallel()
	text := expectText(t, inputOf(t, buyertest.Named("turned back")), "still open to appeal")
	if strings.Contains(strings.ToLower(text), "proven") {
		t.Error(`the report says "proven"`)
	}
}

func TestArithmetic(t *testing.T) {
	t.Parallel()
	expectText(t, inputOf(t, buyertest.Named("fell")), "96,820 km − 91,370 km = 5,450 km", "148,900 km + 5,450 km = 154,350 km")
	expectText(t, inputOf(t, buyertest.Named("turned back and read again")),
		"154,350 km, as corrected from 96,820 km", "The odometer showed 102,110 km", "Adding the 57,530 km",
		"154,350 km + 5,290 km = 159,640 km. This is milepost's calculation")
}

func TestChartTableAndVerdictAgreeAfterACorrection(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"turned back": "154,350 km", "turned back and read again": "159,640 km"} {
		in := inputOf(t, buyertest.Named(name))
		v, table := newView(newReporter(&in)), ""
		for _, e := range v.Parts[0].Records {
			if e.Mileage != "" {
				table = e.Effective
			}
		}
		if verdict := in.Answer().Covered.Text; verdict != want || table != unbroken(want) || v.Plot.Newest.Text != table {
			t.Errorf("%s: verdict %q, table %q, chart %q; want %q", name, verdict, table, v.Plot.Newest.Text, want)
		}
	}
}

func TestOperatorsAreNamed(t *testing.T) {
	t.Parallel()
	in := inputOf(t, buyertest.Named("clean"))
	for _, c := range newView(newReporter(&in)).Head.Cosigners {
		if member := in.Report.Governance.Nodes[c.Name].Member; !strings.Contains(c.Operator, member) {
			t.Errorf("%s is operated by %q, want %s", c.Name, c.Operator, member)
		}
		expectText(t, in, c.Time+" "+c.Operator)
	}
}

// troubled returns a late-entered history with many findings.
func troubled() Input {
	h := simulate.History{Now: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)}
	for i, km := range []int64{30_000, 60_000, 9_000, 120_000, 119_000, 120_100} {
		h.Read("garage", h.Now.AddDate(i-9, 0, 0), km, "KMT", jcs.Field{Name: "ecu_km", Value: jcs.Number(300_000)})
	}
	for _, kind := range []string{"theft", "flood", "total_loss", "salvage"} {
		h.Add("insurer", h.Now, "insurance.event/1", jcs.Make().With("kind", jcs.Text(kind)))
	}
	return Input{Report: h.Report(), Now: h.Now}
}

func TestDeclarationWarnsAboutLateRecords(t *testing.T) {
	t.Parallel()
	expectText(t, troubled(), "Warning about item 3", "garage: numbers 1 to 6, logged up to 3,286 days after the event")
	if strings.Contains(expectText(t, inputOf(t, buyertest.Named("clean"))), "Warning about item 3") {
		t.Error("a history that was logged on time has the warning")
	}
}
