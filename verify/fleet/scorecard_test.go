package fleet

import (
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

func TestRates(t *testing.T) {
	h := simulate.History{Now: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)}
	read := func(author string, yearsAgo int, km int64) string {
		return h.Read(author, h.Now.AddDate(-yearsAgo, 0, 0), km, "KMT")
	}
	read("garage", 4, 10_000)
	h.Prompt = true
	decided := read("lessor", 3, 200_000)
	read("garage", 2, 3_012)
	confirmed := read("lessor", 1, 40_000)
	own := read("garage", 0, 5_000)
	h.Effects = []cases.Effect{
		{Target: decided, Case: "a", By: "b", Kind: cases.Replaced, Value: new(int64(20_000))},
		{Target: confirmed, Case: "c", By: "d", Kind: cases.Confirmed},
		{Target: own, Case: "e", By: "e", Kind: cases.Replaced, Value: new(int64(50_000))},
	}
	r, table := h.Report(), Scorecard{}
	table.Merge(Score(r.Found, r.Results, nil))
	table.Merge(Score(r.Found, r.Results, []verify.Unattended{{Member: "seller", Kind: "sale"}}))
	third := MemberRate{2, 3333}
	want := []MemberRow{
		{Member: "garage", Vehicles: 2, Readings: 6, Late: third, Contradicted: third, SelfCorrected: third},
		{Member: "lessor", Vehicles: 2, Readings: 4, Corrected: MemberRate{2, 5000}},
		{Member: "seller", Vehicles: 1, UnattendedSales: 1},
	}
	if got := table.Rows(); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
