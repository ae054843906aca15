package effective_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

var now = time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)

func ago(days int) time.Time { return now.AddDate(0, 0, -days) }

func field(name string, value jcs.Value) jcs.Field { return jcs.Field{Name: name, Value: value} }

func TestWhenAnAmendedMileageTakesEffect(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name           string
		age            int // days since the reading; the previous one is 365 days older and shows 40,000 km
		entered, meant int64
		fields         []jcs.Field
		later          int64 // another member's reading on the next day; 0 for none
		want           effective.Outcome
	}{
		{name: "lowered within a day", age: 1, entered: 90_000, meant: 52_000, want: effective.Prompt},
		{name: "lowered on the second day", age: 2, entered: 90_000, meant: 52_000, want: effective.NeedsDecision},
		{name: "raised within 28 days", age: 28, entered: 50_000, meant: 57_300, want: effective.Higher},
		{name: "raised later", age: 29, entered: 50_000, meant: 57_300, want: effective.NeedsDecision},
		{name: "an extra digit", age: 90, entered: 520_000, meant: 52_000, want: effective.TypingError},
		{name: "two errors", age: 90, entered: 520_000, meant: 53_000, want: effective.NeedsDecision},
		{name: "plausible swapped digits", age: 90, entered: 85_000, meant: 58_000, want: effective.NeedsDecision},
		{name: "below the previous reading", age: 90, entered: 390_000, meant: 39_000, want: effective.NeedsDecision},
		{name: "from a photo", age: 90, entered: 520_000, meant: 52_000, want: effective.NeedsDecision,
			fields: []jcs.Field{field("source", jcs.Text("photo"))}},
		{name: "a control unit agrees", age: 90, entered: 520_000, meant: 52_000, want: effective.NeedsDecision,
			fields: []jcs.Field{field("ecu_km", jcs.Number(519_000))}},
		{name: "another member agrees", age: 90, entered: 520_000, meant: 52_000, later: 520_100, want: effective.NeedsDecision},
		{name: "a missing digit", age: 90, entered: 5_200, meant: 52_000, want: effective.TypingError},
		{name: "another member saw the low value", age: 90, entered: 5_200, meant: 52_000, later: 5_300, want: effective.NeedsDecision},
	} {
		h := &simulate.History{Now: now, Prompt: true}
		h.Read("tester", ago(c.age+365), 40_000, "KMT")
		hash := h.Read("garage", ago(c.age), c.entered, "KMT", c.fields...)
		if c.later > 0 {
			h.Read("tester", ago(c.age-1), c.later, "KMT")
		}
		history := h.Report().Found.Effective
		r := history.Entry(hash).Original
		draft := history.Entry(hash).Amendment("entry_error", r.Body.With("value", jcs.Number(c.meant)), r.EventTime)
		if got, err := history.Try("garage", draft, now); got != c.want || err != nil {
			t.Errorf("%s: predicted %s, %v; want %s", c.name, got, err, c.want)
		}
		h.Add("garage", now, draft.Type, draft.Body)
		want, m := c.entered, h.Report().Found
		if c.want.TakesEffect() {
			want = c.meant
		}
		if got := m.Effective.Entry(hash).Current.Body.Get("value").Int; got != want || m.Judgement.Readings[1].Effective.Value != want {
			t.Errorf("%s: %d counts, and %d is judged; want %d", c.name, got, m.Judgement.Readings[1].Effective.Value, want)
		}
	}
}

func TestFindingReinstatesAndLocksAnEntry(t *testing.T) {
	t.Parallel()
	h := &simulate.History{Now: now, Prompt: true}
	hash := h.Add("garage", ago(50), rectype.PlateChanged, jcs.Make().With("mark", jcs.Text(record.FormatDigest(make([]byte, 32)))))
	entry := func() *effective.Entry { return h.Report().Found.Effective.Entry(hash) }
	correct := func(d effective.Draft, want effective.State) {
		t.Helper()
		if h.Add("garage", now, d.Type, d.Body); entry().State != want {
			t.Fatalf("after %s, the entry is %s, want %s", d.Type, entry().State, want)
		}
	}
	withdrawal := entry().Withdrawal("other")
	correct(withdrawal, effective.Withdrawn)
	correct(entry().Amendment("other", entry().Latest().Body, ago(49)), effective.Amended)
	correct(withdrawal, effective.Withdrawn)

	decision := func(hash, outcome, finding string) cases.Decision {
		return cases.Decision{Hash: hash, Index: 4, Outcome: outcome, Finding: map[string]string{entry().Hash: finding}}
	}
	h.Add("arbitrator", now, rectype.CaseMessage, jcs.Make()) // takes the decision's place in the log
	h.Cases = []cases.Status{{Kind: "dispute", Decisions: []cases.Decision{decision("first", "", "actual")}}}
	correct(withdrawal, effective.Amended)

	h.Cases[0].Decisions = append(h.Cases[0].Decisions, decision("appeal", "granted", "not_actual"))
	correct(entry().Amendment("other", entry().Latest().Body, ago(48)), effective.StruckOut)
}

func TestADecisionReplacesTheWithdrawalOfAReading(t *testing.T) {
	t.Parallel()
	h := &simulate.History{Now: now, Prompt: true}
	h.Read("tester", ago(400), 30_000, "KMT")
	wrong := h.Read("insurer", ago(30), 146_000, "KMT")
	withdrawal := h.Report().Found.Effective.Entry(wrong).Withdrawal("wrong_vehicle")
	own := h.Add("insurer", ago(30), withdrawal.Type, withdrawal.Body)
	excludedBy := func() string { return h.Report().Found.Judgement.Readings[1].By }
	if excludedBy() != own {
		t.Fatalf("the reading is excluded by %q", excludedBy())
	}
	decision := h.Add("arbitrator", now, rectype.CaseMessage, jcs.Make())
	h.Effects = []cases.Effect{{Target: wrong, By: decision, Case: "dispute", Index: 4, Kind: cases.Excluded}}
	if excludedBy() != decision {
		t.Errorf("after the decision, the reading is excluded by %q", excludedBy())
	}
}
