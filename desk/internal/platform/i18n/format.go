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

// conventions holds a language's conventions for numbers and weekdays.
type conventions struct {
	name           string
	group, decimal string   // separators in numbers
	afterWeekday   string   // separates the weekday from the date
	weekdays       []string // weekday names, starting with Sunday
}

var locales = map[Language]conventions{
	English: {
		name: "English", group: ",", decimal: ".", afterWeekday: " ",
		weekdays: strings.Fields("Sunday Monday Tuesday Wednesday Thursday Friday Saturday"),
	},
	French: {
		name: "Français", group: "\u202f", decimal: ",", afterWeekday: " ",
		weekdays: strings.Fields("dimanche lundi mardi mercredi jeudi vendredi samedi"),
	},
	German: {
		name: "Deutsch", group: ".", decimal: ",", afterWeekday: ", ",
		weekdays: strings.Fields("Sonntag Montag Dienstag Mittwoch Donnerstag Freitag Samstag"),
	},
	Italian: {
		name: "Italiano", group: ".", decimal: ",", afterWeekday: " ",
		weekdays: strings.Fields("domenica lunedì martedì mercoledì giovedì venerdì sabato"),
	},
}

// Number formats an integer with digit grouping: 84,210.
func (p *Printer) Number(n int64) string { return p.localise(strconv.FormatInt(n, 10)) }

// Decimal formats a number with a fixed count of decimal places.
func (p *Printer) Decimal(value float64, places int) string {
	return p.localise(strconv.FormatFloat(value, 'f', places, 64))
}

// Money formats an amount with its ISO currency code, as in 1,312.40 EUR or 1.312,40 EUR. It avoids currency
// symbols, because they can be ambiguous for members in different countries. The result can be parsed with
// scalar.ParseAmount. The zero value prints as an empty string.
func (p *Printer) Money(amount scalar.Amount) string {
	if amount.IsZero() {
		return ""
	}
	number, currency, _ := strings.Cut(amount.String(), " ")
	return p.localise(number) + " " + currency
}

// localise inserts the language's separators into a number of the form -1234.50.
func (p *Printer) localise(number string) string {
	usage := locales[p.Language]
	var out strings.Builder
	number, negative := strings.CutPrefix(number, "-")
	if negative {
		out.WriteByte('-')
	}
	whole, fraction, hasFraction := strings.Cut(number, ".")
	for i, digit := range whole {
		if i > 0 && (len(whole)-i)%3 == 0 {
			out.WriteString(usage.group)
		}
		out.WriteRune(digit)
	}
	if hasFraction {
		out.WriteString(usage.decimal + fraction)
	}
	return out.String()
}

// Date formats the day on which t falls in the printer's zone: 2 January 2026.
func (p *Printer) Date(t time.Time) string { return locale.Date(t.In(p.Zone)).Format(p.locale()) }

// Day formats a calendar day given as 2026-01-02. For an RFC 3339 timestamp it formats the date part, without
// converting the time zone. Other text is returned unchanged.
func (p *Printer) Day(day string) string {
	date, _, _ := strings.Cut(day, "T")
	t, err := time.Parse(time.DateOnly, date)
	if err != nil {
		return day
	}
	return locale.Date(t).Format(p.locale())
}

// Weekday formats a date with its weekday but without its year: Friday 2 January. Use it for dates close to today.
func (p *Printer) Weekday(t time.Time) string {
	t = t.In(p.Zone)
	usage := locales[p.Language]
	return usage.weekdays[t.Weekday()] + usage.afterWeekday + locale.DayAndMonth(t).Format(p.locale())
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

func (p *Printer) locale() locale.Language { return locale.Language(p.Language) }
