package buyer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

const vin = "vehicle/VAVCRV7G9KT004217"

var today = time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)

// story is a vehicle history with its cases. Each record has a different author, and its number as its leaf hash.
type story struct {
	t     *testing.T
	known verify.Known
}

func hashOf(i int) string { return fmt.Sprintf("%064x", i) }

func (s *story) add(typ, day, body string) int {
	s.t.Helper()
	at, err := time.Parse(time.DateOnly, day)
	if err != nil {
		s.t.Fatal(err)
	}
	v, err := jcs.Read([]byte(body))
	if err != nil {
		s.t.Fatal(err)
	}
	i := len(s.known.Entries)
	s.known.Entries = append(s.known.Entries, judge.Entry{Index: uint64(i), Time: at.UnixMilli(), Hash: hashOf(i), Record: &record.Record{
		Author: fmt.Sprintf("firm%d.example", i), Type: typ, Body: v, EventTime: at, Precision: "date", Def: record.Lookup(typ),
	}})
	return i
}

// read enters mileages, a year apart, the last in 2026.
func (s *story) read(km ...int) {
	for i, n := range km {
		s.add("odometer.reading/1", fmt.Sprintf("%d-05-03", 2027-len(km)+i), fmt.Sprintf(`{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":%d}`, n))
	}
}

// decided adds a dispute about readings with the given claim and outcome.
func (s *story) decided(says, state string, counts int64, targets ...int) {
	id, by := s.add("dispute.opened/1", "2026-06-01", `{}`), 0
	var findings []string
	found := map[string]string{}
	for _, i := range targets {
		effective := ""
		if counts > 0 {
			effective = fmt.Sprintf(`"effective":{"value":%d},`, counts)
		}
		findings = append(findings, fmt.Sprintf(`{%s"finding":"not_actual","target":%q}`, effective, hashOf(i)))
		found[hashOf(i)] = "not_actual"
	}
	by = s.add("dispute.decided/1", "2026-07-01", `{"findings":[`+strings.Join(findings, ",")+`]}`)
	for _, i := range targets {
		e := cases.Effect{Target: hashOf(i), By: hashOf(by), Case: hashOf(id), Index: uint64(by), Kind: cases.Excluded, Reason: "not_actual"}
		if counts > 0 {
			e.Kind, e.Reason, e.Value = cases.Replaced, "", &counts
		}
		s.known.Effects = append(s.known.Effects, e)
	}
	s.known.Cases = append(s.known.Cases, cases.Status{Case: hashOf(id), Kind: "dispute", Says: says, State: state, Index: uint64(id),
		Decisions: []cases.Decision{{Hash: hashOf(by), Index: uint64(by), Time: today.UnixMilli(), Finding: found}}})
}

func (s *story) answer() *buyer.Answer {
	s.known.Rules, s.known.AsOf = &verify.Rules{}, today.UnixMilli()
	r := &verify.Report{Genuine: true, Subject: vin, AsOf: today.Unix(), Found: verify.Mean(&s.known)}
	return buyer.Of(r, buyer.Question{VIN: vin, Now: today})
}

// The worst finding determines the verdict, and later corrections never clear an odometer rollback.
func TestTheWorstFindingDecides(t *testing.T) {
	t.Parallel()
	const disclosed = `{"certification":%q,"reading_ref":"x","transfer_date":"2026-06-01"}`
	for name, c := range map[string]struct {
		tell     func(s *story)
		state    buyer.State
		code     string
		says     string // expected in the verdict sentence or its details
		at, real int64  // km, 0 for none
	}{
		"it agrees":                     {func(s *story) { s.read(10_000, 20_000, 30_000) }, buyer.Yes, "agrees", "30,000 km or more", 30_000, 0},
		"nothing was read":              {func(s *story) {}, buyer.Careful, "few_readings", "No mileage has been recorded", 0, 0},
		"a digit left out":              {func(s *story) { s.read(10_000, 20_000, 3_012, 40_000) }, buyer.Careful, "slip", "30,120 km would match", 40_000, 0},
		"another car's mileage":         {func(s *story) { s.read(50_000, 60_000, 70_000, 8, 90_000) }, buyer.Careful, "slip", "another car's", 90_000, 0},
		"the newest is the low one":     {func(s *story) { s.read(10_000, 20_000, 30_120, 4_012) }, buyer.Careful, "slip", "40,120 km would match", 30_120, 0},
		"one high reading":              {func(s *story) { s.read(50_000, 87_777, 60_000, 70_000) }, buyer.No, "fell", "It fell by 27,777 km between 3 May 2024 and 3 May 2025.", 0, 87_777},
		"it fell long ago":              {func(s *story) { s.read(80_000, 90_000, 30_000, 40_000, 50_000) }, buyer.No, "fell", "by 60,000 km", 0, 110_000},
		"it leapt":                      {func(s *story) { s.read(10_000, 20_000, 900_000, 910_000) }, buyer.Careful, "leapt", "880,000 km apart", 20_000, 0},
		"found turned back":             {func(s *story) { s.read(80_000, 90_000, 30_000); s.decided("rolled_back", "final", 95_000, 2) }, buyer.No, "turned_back", "covered at least 95,000 km", 0, 95_000},
		"found, no mileage given":       {func(s *story) { s.read(80_000, 90_000, 30_000); s.decided("rolled_back", "final", 0, 2) }, buyer.No, "turned_back", "was entered as 30,000 km", 0, 90_000},
		"the decision is appealed":      {func(s *story) { s.read(80_000, 90_000, 30_000); s.decided("rolled_back", "appealed", 95_000, 2) }, buyer.No, "turned_back", "is under appeal", 0, 95_000},
		"found too high, not too low":   {func(s *story) { s.read(80_000, 99_000); s.decided("rolled_back", "final", 90_000, 1) }, buyer.Yes, "agrees", "90,000 km", 90_000, 0},
		"found wrong, and not turned":   {func(s *story) { s.read(80_000, 99_000); s.decided("reading_wrong", "final", 100_000, 1) }, buyer.Yes, "agrees", "100,000 km", 100_000, 0},
		"found wrong, nobody knows how": {func(s *story) { s.read(70_000, 80_000, 99_000); s.decided("rolled_back", "final", 0, 2) }, buyer.Careful, "set_aside", "99,000 km was entered", 80_000, 0},
		"turned back, and corrected since": {func(s *story) {
			s.read(80_000, 90_000, 30_000)
			s.decided("rolled_back", "final", 95_000, 2)
			back := int64(91_000)
			s.known.Effects = append(s.known.Effects, cases.Effect{Target: hashOf(2), By: hashOf(99), Case: hashOf(98), Index: 99, Kind: cases.Replaced, Value: &back})
		}, buyer.No, "turned_back", "The decision is final", 0, 91_000},
		"the decision was reversed": {func(s *story) {
			s.read(80_000, 90_000, 30_000)
			s.decided("rolled_back", "final", 95_000, 2)
			s.decided("other", "final", 0, 4) // the decision record
			s.known.Effects = nil
		}, buyer.No, "fell", "It fell by 60,000 km", 0, 90_000},
		"certified as not the true one": {func(s *story) {
			s.read(10_000, 20_000)
			s.add("odometer.disclosure/1", "2026-06-01", fmt.Sprintf(disclosed, "not_actual"))
		}, buyer.No, "not_actual", "certified", 0, 20_000},
		"a counter replaced unseen": {func(s *story) {
			s.read(80_000, 90_000, 10, 10_000)
			s.add("odometer.replaced/1", "2025-05-02", `{"after_ref":"`+hashOf(2)+`","kind":"replaced"}`)
		}, buyer.Careful, "replaced", "covered at least 99,990 km", 10_000, 0},
		"a counter replaced before a witness": {func(s *story) {
			s.read(80_000, 90_000, 10, 10_000)
			s.add("odometer.reading/1", "2025-05-02", `{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":95000}`)
			s.add("odometer.replaced/1", "2025-05-03", `{"after_ref":"`+hashOf(2)+`","before_ref":"`+hashOf(4)+`","kind":"replaced"}`)
		}, buyer.Yes, "agrees", "10,000 km or more: the odometer restarted, and the car has covered 104,990 km.", 10_000, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &story{t: t}
			c.tell(s)
			a := s.answer()
			is := func(km *int64, want int64) bool { return km == nil && want == 0 || km != nil && *km == want }
			if a.State != c.state || a.Reasons[0].Code != c.code || !strings.Contains(a.Sentence+strings.Join(a.More, " "), c.says) ||
				!is(a.DashboardAtLeastKM, c.at) || !is(a.CoveredAtLeastKM, c.real) {
				t.Errorf("%+v, dashboard %v, covered %v", a, a.Dashboard, a.Covered)
			}
		})
	}
}

// Other important facts are shown alongside the verdict without changing it.
func TestOtherFactsAccompanyTheVerdict(t *testing.T) {
	t.Parallel()
	s := &story{t: t}
	s.read(10_000, 20_000)
	if a := s.answer(); !slices.EqualFunc(a.Beside, []string{"no_total_loss", "no_theft", "no_recall"}, func(b buyer.Beside, code string) bool { return b.Code == code && b.Sign == buyer.Good }) {
		t.Errorf("%+v", a.Beside)
	}
	s.add("insurance.event/1", "2026-05-10", `{"claim":"x","kind":"theft","severity":"severe"}`)
	s.add("odometer.disclosure/1", "2026-05-11", `{"certification":"exceeds_mechanical_limits","reading_ref":"x","transfer_date":"2026-05-11"}`)
	s.add("inspection.result/1", "2024-05-03", `{"expires":"2026-05-03","passed":true,"reading_ref":"x","test_no":"1"}`)
	s.known.Cases = []cases.Status{{Kind: "recall", State: "open", Campaign: "campaign/26A-101", Open: true}, {Kind: "dispute", Open: true, Says: "work_not_done", Targets: []string{hashOf(9)}}}
	a := s.answer()
	var got []string
	for _, b := range a.Beside {
		got = append(got, string(b.Sign)+" "+b.Code)
	}
	want := []string{"bad stolen", "bad inspection_over", "warn exceeds_mechanical_limits", "warn recall_open", "warn dispute_open", "good no_total_loss"}
	if a.State != buyer.Careful || !slices.Equal(got, want) {
		t.Errorf("%s, %q, want %q", a.State, got, want)
	}
}
