package factimport

import (
	"fmt"
	"regexp"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/record/importer"
)

// DateOrder specifies whether 03/04/2027 begins with the day or the month. The zero value means unknown.
type DateOrder string

// The date orders.
const (
	DayFirst   DateOrder = "dmy"
	MonthFirst DateOrder = "mdy"
)

// timeOfDay may follow a date, and is ignored.
const timeOfDay = `(?:(?:T|,? )\d\d?[:h.]\d\d.*)?$`

var (
	yearFirst = regexp.MustCompile(`^(\d{4})[./-](\d\d?)[./-](\d\d?)` + timeOfDay)
	yearLast  = regexp.MustCompile(`^(\d\d?)([./-]) ?(\d\d?)[./-] ?(\d{4}|\d\d)` + timeOfDay)
	monthName = regexp.MustCompile(`\pL{3}`)
)

// parseDay returns a date as YYYY-MM-DD. Dates with dots always begin with the day.
func parseDay(text string, order DateOrder) (day string, problem i18n.Message) {
	if m := yearFirst.FindStringSubmatch(text); m != nil {
		day = formatDay(m[1], m[2], m[3])
	} else if m := yearLast.FindStringSubmatch(text); m != nil {
		dayFirst, monthFirst := formatDay(m[4], m[3], m[1]), formatDay(m[4], m[1], m[3])
		switch {
		case m[2] == "." || order == DayFirst || order == "" && (monthFirst == "" || monthFirst == dayFirst):
			day = dayFirst
		case order == MonthFirst || dayFirst == "":
			day = monthFirst
		default:
			return "", i18n.M("factimport.error.date_order")
		}
	} else if compact, err := time.Parse("20060102", text); err == nil {
		day = formatDay(compact.Format("2006"), compact.Format("01"), compact.Format("02"))
	} else if monthName.MatchString(text) {
		if when, _, err := importer.When(text, time.UTC); err == nil {
			day = when[:len(time.DateOnly)]
		}
	}
	if day == "" {
		return "", i18n.M("parts.error.example", "example", "2027-01-31")
	}
	return day, problem
}

// formatDay returns "" if the day does not exist or is implausibly early.
func formatDay(year, month, day string) string {
	layout := "2006-1-2"
	if len(year) == 2 {
		layout = "06-1-2"
	}
	t, err := time.Parse(layout, fmt.Sprint(year, "-", month, "-", day))
	if err != nil || t.Year() < 1900 {
		return ""
	}
	return t.Format(time.DateOnly)
}

// inferDateOrder returns the order of the first date that is valid in only one order, such as 31/01/2027.
func inferDateOrder(rows []Row, fields []string) DateOrder {
	for _, row := range rows {
		for _, field := range fields {
			if facts.FieldTypes[field] != facts.Day && field != "expires" {
				continue
			}
			dayFirst, _ := parseDay(row.Values[field], DayFirst)
			monthFirst, _ := parseDay(row.Values[field], MonthFirst)
			switch {
			case dayFirst != "" && monthFirst == "":
				return DayFirst
			case dayFirst == "" && monthFirst != "":
				return MonthFirst
			}
		}
	}
	return ""
}
