package locale

import (
	"strconv"
	"strings"
	"time"
)

// Verbatim is text that is the same in every language, such as a name or a VIN.
type Verbatim string

// Format implements Value.
func (v Verbatim) Format(Language) string { return string(v) }

// Number is an integer, written with thousands separators.
type Number int64

var thousandsSeparators = map[Language]string{English: ",", "fr": "\u202f", "de": ".", "it": "."}

// Format implements Value.
func (n Number) Format(l Language) string { return l.Numeral(strconv.FormatInt(int64(n), 10)) }

// Numeral writes a number of the form -1234.50 with the language's thousands separator and decimal separator.
func (l Language) Numeral(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	number = l.decimalSeparator(number)
	for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
		number = number[:i] + thousandsSeparators[l] + number[i:]
	}
	return number
}

// Decimal formats the fraction n/parts without trailing zeros or thousands separators: 150 hundredths become 1.5.
func (l Language) Decimal(n, parts int64) string {
	return l.decimalSeparator(strconv.FormatFloat(float64(n)/float64(parts), 'f', -1, 64))
}

func (l Language) decimalSeparator(number string) string {
	if l == English {
		return number
	}
	return strings.Replace(number, ".", ",", 1)
}

// Distance is a whole number of kilometres (unit KMT) or miles (unit SMI).
type Distance struct {
	Value int64
	Unit  string
}

// Symbol returns "km" or "mi".
func (d Distance) Symbol() string {
	if d.Unit == "SMI" {
		return "mi"
	}
	return "km"
}

// Format implements Value.
func (d Distance) Format(l Language) string { return Number(d.Value).Format(l) + " " + d.Symbol() }

// These types format a date in its own time zone.
type (
	Date        time.Time // 3 May 2026
	ShortDate   time.Time // 3 Sep 2026
	DayAndMonth time.Time // 3 May
	Month       time.Time // September 2026
	ShortMonth  time.Time // Sep 2026
)

// Format implements Value.
func (d Date) Format(l Language) string { return l.calendar("date.day", "date.months", time.Time(d)) }

// Format implements Value.
func (d ShortDate) Format(l Language) string {
	return l.calendar("date.day", "date.short_months", time.Time(d))
}

// Format implements Value.
func (d DayAndMonth) Format(l Language) string {
	return l.calendar("date.day_and_month", "date.months", time.Time(d))
}

// Format implements Value.
func (m Month) Format(l Language) string {
	return l.calendar("date.month", "date.months", time.Time(m))
}

// Format implements Value.
func (m ShortMonth) Format(l Language) string {
	return l.calendar("date.month", "date.short_months", time.Time(m))
}

// Weekday returns the name of the day on which t falls in its own time zone.
func (l Language) Weekday(t time.Time) string {
	return strings.Fields(l.T("date.weekdays"))[t.Weekday()]
}

// Day formats a date of the form 2026-05-03 like a Date. Other text is returned unchanged.
func (l Language) Day(day string) string {
	t, err := time.Parse(time.DateOnly, day)
	if err != nil {
		return day
	}
	return Date(t).Format(l)
}

func (l Language) calendar(layoutID, monthsID string, t time.Time) string {
	day := strconv.Itoa(t.Day())
	if day == "1" && l == "fr" {
		day = "1er"
	}
	month, rest := "", Message{ID: monthsID}.template(l)
	for range t.Month() {
		month, rest, _ = strings.Cut(rest, " ")
	}
	return l.Text(layoutID, Args{"day": Verbatim(day), "month": Verbatim(month), "year": Verbatim(strconv.Itoa(t.Year()))})
}

// Days is a period. It is formatted in days if shorter than two months, in months if shorter than three years, and
// otherwise in years.
type Days int64

// Format implements Value.
func (d Days) Format(l Language) string {
	months := (d*12 + 365/2) / 365
	switch {
	case d < 60:
		return l.Text("period.days", Args{"count": Number(d)})
	case months < 36:
		return l.Text("period.months", Args{"count": Number(months)})
	}
	return l.Text("period.years", Args{"count": Number(months / 12)})
}
