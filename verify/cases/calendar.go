package cases

import (
	"slices"
	"sort"
	"time"
)

// Calendar defines working days.
type Calendar struct {
	ID      string   `json:"id"`
	Zone    string   `json:"zone"`
	Weekend []int64  `json:"weekend"` // ISO 8601 weekdays, from 1 (Monday) to 7 (Sunday)
	DaysOff []string `json:"days_off,omitempty"`

	level int64 // feature level, which selects the time zone table
}

// calendar looks up the case's calendar in the current rules. If the rules have no calendar with that ID, it returns
// a calendar with a five-day working week.
func (f *Facts) calendar(c *State) *Calendar {
	return calendar(f.Calendars, c.Calendar, c.Zone, f.Level)
}

func calendar(all []Calendar, id, zone string, level int64) *Calendar {
	c := Calendar{ID: id, Weekend: []int64{6, 7}}
	for i := range all {
		if all[i].ID == id {
			c = all[i]
		}
	}
	c.Zone, c.level = zone, level
	return &c
}

// Due returns the last millisecond of the nth working or calendar day after the given log time. The day that
// contains that time is day 0.
func (c *Calendar) Due(from int64, n int64, working bool) int64 {
	zone := ZoneAt(c.Zone, c.level)
	// Represent dates as UTC midnight, so that daylight saving cannot affect date arithmetic.
	y, m, d := time.UnixMilli(from).In(zone).Date()
	day := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
	if !working || c.never() {
		return endOf(day.AddDate(0, 0, int(n)), zone)
	}
	for n > 0 {
		if day = day.AddDate(0, 0, 1); c.works(day) {
			n--
		}
	}
	return endOf(day, zone)
}

// Left counts the working or calendar days between two log times in milliseconds. It is 0 if both are on the same
// date.
func (c *Calendar) Left(from, until int64, working bool) (n int64) {
	zone := ZoneAt(c.Zone, c.level)
	date := func(ms int64) time.Time {
		y, m, d := time.UnixMilli(ms).In(zone).Date()
		return time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
	}
	last := date(until)
	if !working || c.never() {
		return int64(last.Sub(date(from)) / (24 * time.Hour))
	}
	for day := date(from).AddDate(0, 0, 1); !day.After(last); day = day.AddDate(0, 0, 1) {
		if c.works(day) {
			n++
		}
	}
	return n
}

func (c *Calendar) works(day time.Time) bool {
	weekday := int64((day.Weekday()+6)%7) + 1
	return !slices.Contains(c.Weekend, weekday) && !slices.Contains(c.DaysOff, day.Format(time.DateOnly))
}

// never reports whether no day of the week is a working day.
func (c *Calendar) never() bool {
	for d := int64(1); d <= 7; d++ {
		if !slices.Contains(c.Weekend, d) {
			return false
		}
	}
	return true
}

// endOf returns the last millisecond of a date in a zone. It uses a binary search because some zones change their
// clocks at midnight.
func endOf(day time.Time, zone *time.Location) int64 {
	const reach = 16 * 3600 // in seconds; no time zone is more than 16 hours from UTC
	next := day.AddDate(0, 0, 1)
	date := next.Format(time.DateOnly)
	first := next.Unix() - reach
	n := sort.Search(2*reach, func(i int) bool {
		return time.Unix(first+int64(i), 0).In(zone).Format(time.DateOnly) >= date
	})
	return (first+int64(n))*1000 - 1
}
