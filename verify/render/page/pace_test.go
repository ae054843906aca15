package page

import (
	"testing"
	"time"
)

// The history is ordered by event time rather than log time, and shows the daily distance between readings.
func TestTheOrderOfDates(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	lyon, turin := "dealer.example/lyon", "dealer.example/turin"
	s.reading(lyon, "2020-01-01T10:00:00+01:00", 1_000, "KMT")
	s.reading(lyon, "2022-01-01T10:00:00+01:00", 40_000, "KMT")
	s.add(turin, "odometer.reading/1", "2020-12-31T10:00:00+01:00", 800*24*time.Hour, // entered late
		`{"precision":"exact","purpose":"service_in","result":"read","source":"document","unit":"KMT","value":15600}`)
	s.reading(turin, "2022-01-01T18:00:00+01:00", 40_005, "KMT")
	s.reading(lyon, "2023-01-01T10:00:00+01:00", 20_000, "KMT")
	s.reading(lyon, "2024-01-01T10:00:00+01:00", 38_250, "KMT")
	s.withhold("2022-06-01T10:00:00Z")
	in := s.input()
	in.Allowed = true
	var rows []string
	for _, tr := range read(t, write(t, in)).find(t, "records").all("tbody")[0].all("tr") {
		rows = append(rows, tr.all("td")[0].text+" | "+tr.all("td")[1].text+" | "+tr.all("td")[2].text)
	}
	for i, want := range []string{
		"1 | 2020-01-01 1,000 km | ",
		"2 | 2020-12-31 15,600 km | 40 km a day 14,600 km in 365 days",
		"3 | 2022-01-01 40,000 km | 67 km a day 24,400 km in 366 days",
		"4 | 2022-01-01 40,005 km | 5 km on the same day",
		"5 | – | ",
		"6 | 2023-01-01 20,000 km | fell by 20,005 km in 365 days",
		"7 | 2024-01-01 38,250 km | 50 km a day 18,250 km in 365 days",
	} {
		if i >= len(rows) || rows[i] != want {
			t.Errorf("row %d of %q, want %q", i, rows, want)
		}
	}
}
