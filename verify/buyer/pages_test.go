package buyer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
	"github.com/milepost-log/milepost/verify/cases"
)

// driven returns an honest history with a passed inspection, and a function that gives the day n days ago.
func driven() (*simulate.History, func(n int) time.Time) {
	h := &simulate.History{Now: time.Date(2026, 9, 28, 0, 0, 0, 0, time.UTC), Prompt: true}
	ago := func(n int) time.Time { return h.Now.AddDate(0, 0, -n) }
	h.Read(simulate.Inspector, ago(800), 10_000, "KMT")
	h.Read("garage", ago(450), 25_000, "KMT")
	h.Add(simulate.Inspector, ago(100), "inspection.result/1", bodyOf(`{"passed":true,"expires":"2028-06-20","reading_ref":%q,
		"defects":[{"code":"5.2.3","severity":"minor","text":"worn tyre"}]}`, h.Read(simulate.Inspector, ago(100), 40_000, "KMT")))
	return h, ago
}

func bodyOf(format string, args ...any) jcs.Value {
	body, err := jcs.Read(fmt.Appendf(nil, format, args...))
	if err != nil {
		panic(err)
	}
	return body
}

func answerIn(lang locale.Language, h *simulate.History) *buyer.Answer {
	return buyer.Of(h.Report(), buyer.Question{VIN: simulate.Subject, Now: h.Now, Lang: string(lang)})
}

func TestDamageLeadsWithSeverityAndDate(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		events []string // kind and severity, one per day, oldest first
		worst  int      // the event whose severity and date must be stated
		sign   buyer.Sign
		good   []string // the green ticks that may remain
	}{
		{[]string{"damage severe"}, 0, buyer.Bad, []string{"no_theft", "no_recall"}},
		{[]string{"repair severe"}, 0, buyer.Bad, []string{"no_theft", "no_recall"}},
		{[]string{"damage severe", "repair severe"}, 0, buyer.Bad, []string{"no_theft", "no_recall"}},
		{[]string{"damage minor", "repair severe"}, 1, buyer.Bad, []string{"no_theft", "no_recall"}},
		{[]string{"damage severe", "damage minor", "damage minor", "damage minor"}, 0, buyer.Bad, []string{"no_theft", "no_recall"}},
		{[]string{"damage moderate"}, 0, buyer.Warn, []string{"no_total_loss", "no_theft", "no_recall", "inspection_valid"}},
	} {
		h, ago := driven()
		undamaged := answerIn(locale.English, h).Beside
		for i, event := range c.events {
			kind, severity, _ := strings.Cut(event, " ")
			h.Add("insurer", ago(50-i), "insurance.event/1", bodyOf(`{"kind":%q,"severity":%q}`, kind, severity))
		}
		for _, lang := range locale.Languages {
			leading, rest := answerIn(lang, h).Alerts()
			_, severity, _ := strings.Cut(c.events[c.worst], " ")
			if len(leading) != 1 || leading[0].Code != "damage" || leading[0].Sign != c.sign ||
				!strings.Contains(leading[0].Sentence, lang.Code("damage", severity)) ||
				!strings.Contains(leading[0].Sentence, locale.Date(ago(50-c.worst)).Format(lang)) {
				t.Errorf("%q in %s leads with %+v", c.events, lang, leading)
			}
			var good []string
			for _, fact := range rest {
				if fact.Sign == buyer.Good {
					good = append(good, fact.Code)
				}
				if fact.Code == "no_total_loss" && slices.Contains(undamaged, fact) {
					t.Errorf("%q: still says %q", c.events, fact.Sentence)
				}
			}
			if !slices.Equal(good, c.good) {
				t.Errorf("%q in %s has green ticks for %q, want %q", c.events, lang, good, c.good)
			}
		}
	}
}

func TestRecallsAndPastTheftsLeadWithTheirDates(t *testing.T) {
	t.Parallel()
	h, ago := driven()
	h.Add("insurer", ago(300), "insurance.event/1", bodyOf(`{"kind":"theft"}`))
	h.Add("insurer", ago(280), "insurance.event/1", bodyOf(`{"kind":"recovered"}`))
	h.Cases = []cases.Status{{Kind: "recall", State: "open", Open: true, Campaign: "campaign/26V-014", Opened: ago(20).UnixMilli()}}
	leading, _ := answerIn(locale.English, h).Alerts()
	for _, days := range []int{300, 280, 20} {
		if date := locale.Date(ago(days)).Format(locale.English); !strings.Contains(fmt.Sprint(leading), date) {
			t.Errorf("%s is missing in %+v", date, leading)
		}
	}
}

func TestHistoryHasOneEntryPerVisit(t *testing.T) {
	t.Parallel()
	h, ago := driven()
	const order = `{"service_type":"repair","order_no":%q,"reading_in":%q,"reading_out":%q,
		"lines":[{"work_type":"brakes","correction":"discs renewed","pay":"customer"}]}`
	in, out := h.Read("garage", ago(12), 43_000, "KMT"), h.Read("garage", ago(10), 43_025, "KMT")
	h.Add("garage", ago(11), "part.fitted/1", bodyOf(`{"no":"P-77","origin":"oem","quantity_100":200,"reading_ref":%q}`, in))
	h.Add("garage", ago(10), "service.visit/1", bodyOf(order, "A-1", in, out))
	h.Add("garage", ago(10), "software.updated/1", bodyOf(`{"ecu":"ABS","after":"V9"}`))
	// The car comes back on the same day, and an insurer cites the garage's reading.
	h.Add("garage", ago(10), "service.visit/1", bodyOf(order, "A-2", h.Read("garage", ago(10), 43_060, "KMT"), ""))
	h.Add("insurer", ago(12), "insurance.event/1", bodyOf(`{"kind":"damage","severity":"minor","reading_ref":%q}`, in))

	for _, lang := range locale.Languages {
		km := func(n int64) string { return locale.Distance{Value: n, Unit: "KMT"}.Format(lang) }
		want := [][]string{
			{"A-2", km(43_060)}, {"A-1", km(43_000), km(43_025), "discs renewed", "P-77", "V9"}, {lang.Code("severity", "minor")},
			{km(40_000), "worn tyre", "5.2.3"}, {km(25_000)}, {km(10_000)},
		}
		events, records := answerIn(lang, h).History(), 0
		if len(events) != len(want) {
			t.Fatalf("%s: %d entries, want %d: %+v", lang, len(events), len(want), events)
		}
		for i, e := range events {
			records += len(e.Records)
			for _, fact := range want[i] {
				if text := fmt.Sprint(e.Mileage, e.What, e.Details); !strings.Contains(text, fact) {
					t.Errorf("%s: entry %d lacks %q: %s", lang, i, fact, text)
				}
			}
		}
		if all := len(h.Report().Results); records != all {
			t.Errorf("%s: the entries hold %d of %d records", lang, records, all)
		}
	}
}

func TestPartsStayWithTheirOrder(t *testing.T) {
	t.Parallel()
	h, ago := driven()
	const order = `{"service_type":"repair","order_no":%q,"reading_in":%q,"lines":[{"work_type":"brakes","pay":"customer"}]}`
	const part = `{"no":%q,"origin":"oem","quantity_100":100,"reading_ref":%q}`
	first, second := h.Read("garage", ago(10), 43_000, "KMT"), h.Read("garage", ago(10), 43_055, "KMT")
	h.Add("garage", ago(10), "part.fitted/1", bodyOf(part, "P-2", second))
	h.Add("garage", ago(10), "service.visit/1", bodyOf(order, "A-1", first))
	h.Add("garage", ago(10), "service.visit/1", bodyOf(order, "A-2", second))
	h.Add("garage", ago(10), "part.fitted/1", bodyOf(part, "P-1", first))
	events := answerIn("en", h).History()
	for i, want := range [][2]string{{"43,055 km", "P-2"}, {"43,000 km", "P-1"}} {
		if e := events[i]; e.Mileage != want[0] || len(e.Records) != 3 || !strings.Contains(fmt.Sprint(e.Details), want[1]) {
			t.Errorf("entry %d is %s, %s, %q; want %q", i, e.Mileage, e.What, e.Details, want)
		}
	}
}

func TestServiceAdviceIsInTheOdometersUnit(t *testing.T) {
	t.Parallel()
	h, ago := driven()
	h.Add("garage", ago(1), "service.visit/1", bodyOf(`{"service_type":"maintenance","next_service":{"km":80467}}`))
	for unit, want := range map[string]string{"KMT": "80,467 km", "SMI": "50,000 mi"} {
		details := buyer.Of(h.Report(), buyer.Question{Unit: unit}).History()[0].Details
		if len(details) != 1 || !strings.Contains(details[0], want) {
			t.Errorf("%s: got %q, want %s", unit, details, want)
		}
	}
}

func TestUncountedReadingsAreMarkedInTheListAndTheChart(t *testing.T) {
	t.Parallel()
	h, ago := driven()
	h.Read("dealer", ago(30), 20_000, "KMT")
	h.Prompt = false
	h.Read("dealer", ago(105), 18_000, "KMT") // would make the inspection look like an entry error
	h.Read("dealer", ago(400), 15_000, "KMT")
	a := answerIn("de", h)
	marked := 0
	for _, e := range a.History() {
		blamed := buyer.Note{Sign: buyer.Warn, Text: locale.Language("de").T("note.contradicts")}
		if e.Who == simulate.Inspector && slices.Contains(e.Marks, blamed) {
			t.Errorf("backdated readings put the blame on %+v", e)
		}
		for _, n := range a.NotCounted {
			if n.Record == verify.Hex(e.Records[0].Hash) && slices.Contains(e.Marks, buyer.Note{Sign: buyer.Warn, Text: n.Sentence}) {
				marked++
			}
		}
	}
	plot := sketch.Of(h.Report(), a)
	circles := slices.DeleteFunc(plot.Marks, func(m sketch.Mark) bool { return m.Kind != "uncounted" })
	if len(a.NotCounted) != 2 || marked != 2 || len(circles) != 2 || plot.Caption == "" {
		t.Errorf("%d records are not counted; the list marks %d, the chart %d: %q", len(a.NotCounted), marked, len(circles), plot.Caption)
	}
}
