package i18n

import (
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Message arguments that select how a time is printed.
type (
	Date time.Time // the day in the printer's zone: 2 January 2026
	Day  string    // a date in the form 2026-01-02, printed without time zone conversion
)

// Hundredths is a message argument for a quantity: 150 prints as 1.5, and 200 as 2.
type Hundredths int64

// Number formats an integer with digit grouping: 84,210.
func (p *Printer) Number(n int64) string { return locale.Number(n).Format(p.Language) }

// Decimal formats a number with a fixed count of decimal places.
func (p *Printer) Decimal(value float64, places int) string {
	return p.Language.Numeral(strconv.FormatFloat(value, 'f', places, 64))
}

// Money formats an amount with its ISO currency code, as in 1,312.40 EUR or 1.312,40 EUR. It avoids currency
// symbols, because they can be ambiguous for members in different countries. The result can be parsed with
// scalar.ParseAmount. The zero value prints as an empty string.
func (p *Printer) Money(amount scalar.Amount) string {
	if amount.IsZero() {
		return ""
	}
	number, currency, _ := strings.Cut(amount.String(), " ")
	if p.unbroken {
		return p.Language.Numeral(number) + "\u00a0" + currency
	}
	return p.Language.Numeral(number) + " " + currency
}

// Date formats the day on which t falls in the printer's zone: 2 January 2026.
func (p *Printer) Date(t time.Time) string { return locale.Date(t.In(p.Zone)).Format(p.Language) }

// Day formats a calendar day given as 2026-01-02. For an RFC 3339 timestamp it formats the date part, without
// converting the time zone. Other text is returned unchanged.
func (p *Printer) Day(day string) string {
	date, _, _ := strings.Cut(day, "T")
	t, err := time.Parse(time.DateOnly, date)
	if err != nil {
		return day
	}
	return locale.Date(t).Format(p.Language)
}

// Weekday formats a date with its weekday but without its year: Friday 2 January. Use it for dates close to today.
func (p *Printer) Weekday(t time.Time) string {
	t = t.In(p.Zone)
	return p.T("time.weekday", "weekday", p.Language.Weekday(t), "day", locale.DayAndMonth(t))
}

// Clock formats the time of day: 15:04.
func (p *Printer) Clock(t time.Time) string { return t.In(p.Zone).Format("15:04") }

// DateTime formats the day and time: 2 January 2026, 15:04.
func (p *Printer) DateTime(t time.Time) string { return p.Date(t) + ", " + p.Clock(t) }

// Deadline formats a time together with its zone: Friday 2 January, 15:04 (Paris time).
func (p *Printer) Deadline(t time.Time) string {
	zone := p.Zone.String()
	city := strings.ReplaceAll(zone[strings.LastIndex(zone, "/")+1:], "_", " ")
	return p.T("time.deadline", "day", p.Weekday(t), "time", p.Clock(t), "city", city)
}
