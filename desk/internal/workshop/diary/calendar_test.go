package diary

import (
	"slices"
	"testing"
	"time"
)

func TestObstacle(t *testing.T) {
	c := Calendar{Capacity: 2, Holidays: []Period{{"2027-08-02", "2027-08-09"}}}
	c.Hours[time.Monday], _ = ParseHours("8-12; 14h-18h30")
	for _, test := range []struct {
		day, clock string
		booked     int
		want       string
	}{
		{"2027-08-16", "08:00", 1, ""}, {"2027-08-16", "", 0, ""}, {"2027-08-16", "18:29", 0, ""},
		{"2027-08-16", "12:00", 0, "diary.error.hours"}, {"2027-08-16", "09:00", 2, "diary.error.full"},
		{"2027-08-09", "09:00", 0, "diary.error.closed"}, {"2027-08-17", "", 0, "diary.error.closed"},
	} {
		if got := c.Obstacle(test.day, test.clock, test.booked).ID; got != test.want {
			t.Errorf("%+v gives %q", test, got)
		}
	}
	if got := (Calendar{}).Obstacle("2027-08-15", "03:00", 500); !got.IsZero() {
		t.Errorf("an empty calendar gives %q", got.ID)
	}
}

func TestParseTime(t *testing.T) {
	for typed, want := range map[string]string{
		"8": "08:00", "830": "08:30", "8.30": "08:30", "17h05": "17:05", "08:30:00": "08:30", "25": "", "8:75": "", "noon": "",
	} {
		if got, ok := ParseTime(typed); got != want || ok != (want != "") {
			t.Errorf("%q is %q, want %q", typed, got, want)
		}
	}
}

func FuzzParseHours(f *testing.F) {
	f.Add("8-12, 14:00–18:30")
	f.Add("12-8")
	f.Fuzz(func(t *testing.T, typed string) {
		periods, _ := ParseHours(typed)
		if again, ok := ParseHours(FormatHours(periods)); !ok || !slices.Equal(periods, again) {
			t.Errorf("%q is %v, but then %v", typed, periods, again)
		}
	})
}
