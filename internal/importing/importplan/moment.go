package importplan

import (
	"time"

	"github.com/milepost-log/milepost/record"
)

const secondsPerDay = 24 * 60 * 60

// moment is an event time that retains its original UTC offset.
type moment struct{ time.Time }

// momentOf parses a time that the importer has validated.
func momentOf(eventTime string) moment {
	t, _ := record.ParseTime(eventTime)
	return moment{t}
}

// wallClock returns the local date and time as seconds since 1900, the earliest year of a record.
func (m moment) wallClock() int64 {
	const daysTo1970 = 25_567
	_, offset := m.Zone()
	return m.Unix() + int64(offset) + daysTo1970*secondsPerDay
}

func (m moment) day() int64 { return m.wallClock() / secondsPerDay }

// dateOnly reports whether the time of day is unknown. Exports write such dates with the time 0:00.
func (m moment) dateOnly() bool { return m.wallClock()%secondsPerDay == 0 }

// matches reports whether two moments may refer to the same event. It allows for a spreadsheet having dropped the
// seconds or the time of day, and for an earlier import having used a different time zone.
func (m moment) matches(other moment) bool {
	if (m.dateOnly() || other.dateOnly()) && m.day() == other.day() {
		return true
	}
	tolerance := int64(0)
	if m.Second() == 0 || other.Second() == 0 {
		tolerance = 59
	}
	return distance(m.Unix(), other.Unix()) <= tolerance || distance(m.wallClock(), other.wallClock()) <= tolerance
}

// swapped returns the moment with day and month exchanged, if that is a different valid date.
func (m moment) swapped() (moment, bool) {
	year, month, day := m.Date()
	t := time.Date(year, time.Month(day), int(month), m.Hour(), m.Minute(), m.Second(), 0, m.Location())
	return moment{t}, day <= 12 && day != int(month)
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// isPlaceholder reports whether a time is the default date of a spreadsheet, database or device clock, in any time
// zone. Some default dates fall in 1990 or later and could be real. These count as placeholders only if the mileage
// is implausible.
func isPlaceholder(eventTime string, implausible bool) bool {
	switch date := eventTime[:len(time.DateOnly)]; date {
	case "1969-12-31", "1970-01-01", "1970-01-02", "1979-12-31", "1980-01-01", "1980-01-05", "1980-01-06":
		return true
	case "1990-01-01", "1999-11-30", "1999-12-30", "1999-12-31", "2000-01-01", "2000-12-31", "2001-01-01":
		return implausible
	default:
		return date < "1906" // also catches a year such as 2024 that a spreadsheet misread as a day number
	}
}
