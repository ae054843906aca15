// Package diary decides when a workshop accepts bookings: its opening hours, holidays and daily capacity.
//
// Days have the form YYYY-MM-DD and times the form HH:MM, both in the workshop's own time zone. The zero Calendar is
// always open and never full. The package does no I/O.
package diary

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// The limits of a calendar.
const (
	maxPeriodsPerDay = 4
	MaxHolidays      = 200
	MaxCapacity      = 999
)

// Calendar holds a workshop's availability.
type Calendar struct {
	Hours    [7][]Period `json:"hours"` // by time.Weekday; a day without periods is closed, unless all are empty
	Holidays []Period    `json:"holidays,omitempty"`
	Capacity int         `json:"capacity,omitempty"` // vehicles a day; 0 for no limit
}

// Period is a range of times that excludes its end, or a range of days that includes it.
type Period struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// HasHours reports whether opening hours have been entered.
func (c Calendar) HasHours() bool {
	return slices.ContainsFunc(c.Hours[:], func(periods []Period) bool { return len(periods) > 0 })
}

// HoursOn returns the opening hours of a day of the week.
func (c Calendar) HoursOn(day string) []Period {
	date, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return nil
	}
	return c.Hours[date.Weekday()]
}

// Closed reports whether a day is a holiday or has no opening hours.
func (c Calendar) Closed(day string) bool {
	holiday := slices.ContainsFunc(c.Holidays, func(p Period) bool { return p.From <= day && day <= p.To })
	return holiday || c.HasHours() && len(c.HoursOn(day)) == 0
}

// Full reports whether a day with that many vehicles has no room for another.
func (c Calendar) Full(booked int) bool { return c.Capacity > 0 && booked >= c.Capacity }

// Obstacle explains why another vehicle should not be booked, or returns the zero message. The time is optional.
func (c Calendar) Obstacle(day, clock string, booked int) i18n.Message {
	hours := c.HoursOn(day)
	switch {
	case c.Closed(day):
		return i18n.M("diary.error.closed", "day", i18n.Day(day))
	case c.Full(booked):
		return i18n.M("diary.error.full", "day", i18n.Day(day))
	case clock != "" && len(hours) > 0 && !slices.ContainsFunc(hours,
		func(p Period) bool { return p.From <= clock && clock < p.To }):
		return i18n.M("diary.error.hours", "hours", FormatHours(hours))
	}
	return i18n.Message{}
}

// AddDays returns the day that is some days after another.
func AddDays(day string, days int) string {
	date, _ := time.Parse(time.DateOnly, day)
	return date.AddDate(0, 0, days).Format(time.DateOnly)
}

// Monday returns the first day of a day's week.
func Monday(day string) string {
	date, _ := time.Parse(time.DateOnly, day)
	return AddDays(day, -(int(date.Weekday())+6)%7)
}

var typedTime = regexp.MustCompile(`^(\d{1,2})(?:\s*[:.h]\s*(\d\d)?|(\d\d))?(?::00)?$`)

// ParseTime reads a time of day such as "8:30", "8h30", "0830" or "8". Empty text is valid.
func ParseTime(typed string) (clock string, ok bool) {
	match := typedTime.FindStringSubmatch(strings.ToLower(strings.TrimSpace(typed)))
	if match == nil {
		return "", strings.TrimSpace(typed) == ""
	}
	hour, _ := strconv.Atoi(match[1])
	minute, _ := strconv.Atoi(match[2] + match[3]) // 0 if absent
	if minute > 59 || hour*60+minute > 24*60 {
		return "", false
	}
	return fmt.Sprintf("%02d:%02d", hour, minute), true
}

// ParseHours reads one day's opening hours, such as "8-12, 14:00-18:30".
func ParseHours(typed string) (periods []Period, ok bool) {
	for text := range strings.FieldsFuncSeq(typed, func(r rune) bool { return r == ',' || r == ';' }) {
		from, to, _ := strings.Cut(strings.ReplaceAll(text, "–", "-"), "-")
		var p Period
		p.From, _ = ParseTime(from)
		p.To, _ = ParseTime(to)
		overlaps := len(periods) > 0 && p.From < periods[len(periods)-1].To
		if p.From == "" || p.To <= p.From || overlaps || len(periods) == maxPeriodsPerDay {
			return nil, false
		}
		periods = append(periods, p)
	}
	return periods, true
}

// FormatHours is the inverse of ParseHours.
func FormatHours(periods []Period) string {
	var texts []string
	for _, p := range periods {
		texts = append(texts, p.From+"–"+p.To)
	}
	return strings.Join(texts, ", ")
}

// ParseHoliday reads the first and the optional last day of a closure.
func ParseHoliday(first, last string) (p Period, ok bool) {
	if last == "" {
		last = first
	}
	p = Period{scalar.NormaliseDay(first), scalar.NormaliseDay(last)}
	_, errFirst := time.Parse(time.DateOnly, p.From)
	_, errLast := time.Parse(time.DateOnly, p.To)
	return p, errFirst == nil && errLast == nil && p.From <= p.To
}
