package mileage_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

func TestClaimsAreComparedWithTheOdometerOfTheirDay(t *testing.T) {
	h := simulate.History{Now: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC), Prompt: true}
	ago := func(days int) time.Time { return h.Now.AddDate(0, 0, -days) }
	h.Read("garage", ago(1000), 100_000, "KMT")
	before, after := h.Read("garage", ago(600), 120_000, "KMT"), h.Read("garage", ago(600), 5, "KMT")
	h.Add("garage", ago(600), "odometer.replaced/1", jcs.Make().With("before_ref", jcs.Text(before)).With("after_ref", jcs.Text(after)))
	h.Read("garage", ago(200), 20_000, "KMT")
	h.Prompt = false
	h.Read("seller", ago(410), 15_000, "KMT") // backdated, so no claim is compared with it yet
	r := h.Report()
	a := mileage.Analyse(r.Found, r.Results)
	for _, c := range []struct {
		days int
		km   int64
		want mileage.Comparison
	}{
		{1200, 90_000, "consistent"}, {1200, 110_000, "higher"},
		{800, 110_000, "consistent"}, {800, 99_000, "consistent"}, {800, 90_000, "lower"}, {800, 130_000, "higher"},
		{600, 120_000, "consistent"}, {600, 5, "consistent"},
		{400, 10_000, "consistent"}, {400, 130_000, "higher"},
		{0, 30_000, "consistent"}, {0, 12_000, "lower"}, {0, 300_000, "higher"},
	} {
		if got := a.CompareClaim(judge.Value{Value: c.km, Unit: "KMT"}, mileage.Day(ago(c.days))); got.Comparison != c.want {
			t.Errorf("%d km, %d days ago: got %s, want %s", c.km, c.days, got.Comparison, c.want)
		}
	}
}
