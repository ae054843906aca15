package scalar

import (
	"errors"
	"fmt"
	"strings"
)

// The errors of ParseDay.
var (
	ErrDate      = errors.New("not a date such as 2026-01-31")
	ErrDateOrder = errors.New("either number may be the day: write the year first, as in 2026-01-31")
)

var (
	timeOfDay   = pattern{expr: `(?:T|,? )\d\d?[:h.]\d\d.*$`}
	numericDate = pattern{expr: `^(\d+)([./-])(\d+)[./-]`}
)

// ParseDay converts a date such as "31/01/2026", "20260131" or "31 Jan 26" to YYYY-MM-DD, ignoring any time of day.
// A date that does not begin with a four-digit year is read in the given order. With UnknownOrder, it is read only
// if the order of day and month is evident. Dates with dots always begin with the day.
func ParseDay(text string, order Order) (string, error) {
	if len(text) > maxTextBytes {
		return "", ErrDate
	}
	text = timeOfDay.regexp().ReplaceAllString(NormaliseTime(strings.TrimSpace(text)), "")
	text = numericDate.regexp().ReplaceAllString(text, "$1$2$3$2") // the first separator counts
	meanings, err := ReadDate(text)
	day, other := meanings[DayFirst], meanings[MonthFirst]
	switch {
	case strings.Contains(text, "."):
	case order != UnknownOrder:
		day = meanings[order]
	case day == Date{}:
		day = other
	case other != Date{} && other != day:
		return "", ErrDateOrder
	}
	if err != nil || day == (Date{}) {
		return "", ErrDate
	}
	return fmt.Sprintf("%04d-%02d-%02d", day.Year, day.Month, day.Day), nil
}

// NormaliseDay converts a date to YYYY-MM-DD. It returns other text unchanged, for validation to reject.
func NormaliseDay(text string) string {
	if day, err := ParseDay(text, UnknownOrder); err == nil {
		return day
	}
	return text
}

// InferOrder returns the order of the first date that is valid in only one order, such as 31/01/2026. Pass it the
// dates of one file.
func InferOrder(dates []string) Order {
	for _, text := range dates {
		_, notDayFirst := ParseDay(text, DayFirst)
		_, notMonthFirst := ParseDay(text, MonthFirst)
		switch {
		case notDayFirst == nil && notMonthFirst != nil:
			return DayFirst
		case notDayFirst != nil && notMonthFirst == nil:
			return MonthFirst
		}
	}
	return UnknownOrder
}
