package locale

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/scalar"
)

func TestFormat(t *testing.T) {
	day := time.Date(2026, time.December, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		value Value
		want  []string
	}{
		{Distance{84_210, "KMT"}, []string{"84,210 km", "84\u202f210 km", "84.210 km", "84.210 km"}},
		{Date(day), []string{"1 December 2026", "1er décembre 2026", "1. Dezember 2026", "1 dicembre 2026"}},
		{ShortMonth(day), []string{"Dec 2026", "déc. 2026", "Dez. 2026", "dic 2026"}},
		{Days(0), []string{"0 days", "0 jour", "0 Tage", "0 giorni"}},
		{Days(1), []string{"1 day", "1 jour", "1 Tag", "1 giorno"}},
		{Days(1094), []string{"3 years", "3 ans", "3 Jahre", "3 anni"}},
	} {
		for i, l := range Languages {
			if got := c.value.Format(l); got != c.want[i] {
				t.Errorf("%s: got %q, want %q", l, got, c.want[i])
			}
		}
	}
}

func TestArgumentsAreNotInterpreted(t *testing.T) {
	got := English.Text("agrees.detail", Args{"date": Verbatim("{author}"), "author": Verbatim("Motors Inc.")})
	if want := "The last reading was taken on {author} by Motors Inc."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzDistanceFormat(f *testing.F) {
	f.Add("1,084,210 km")
	f.Fuzz(func(t *testing.T, text string) {
		d, ok := scalar.ParseDistance(text)
		for _, l := range Languages {
			if again, _ := scalar.ParseDistance(Distance(d).Format(l)); ok && again.Value != d.Value {
				t.Errorf("%q: %v does not survive formatting in %s", text, d, l)
			}
		}
	})
}

func TestNumeral(t *testing.T) {
	for _, test := range []struct {
		language     Language
		number, want string
	}{
		{English, "-1234567.50", "-1,234,567.50"},
		{English, "-123.4567", "-123.4567"},
		{"de", "1234.50", "1.234,50"},
		{"fr", "1234.5", "1\u202f234,5"},
		{"it", "1000", "1.000"},
	} {
		if got := test.language.Numeral(test.number); got != test.want {
			t.Errorf("%s in %s: got %q, want %q", test.number, test.language, got, test.want)
		}
	}
}
