package factimport

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// DateOrder specifies whether 03/04/2027 begins with the day or the month. The zero value means unknown.
type DateOrder string

// The date orders.
const (
	DayFirst   DateOrder = "dmy"
	MonthFirst DateOrder = "mdy"
)

// resolve returns the specified order or, if there is none, the order that the dates in the rows show.
func (o DateOrder) resolve(rows []Row, fields []string) scalar.Order {
	switch o {
	case DayFirst:
		return scalar.DayFirst
	case MonthFirst:
		return scalar.MonthFirst
	}
	var dates []string
	for _, row := range rows {
		for _, field := range fields {
			if facts.FieldTypes[field] == facts.Day || field == "expires" {
				dates = append(dates, row.Values[field])
			}
		}
	}
	return scalar.InferOrder(dates)
}

// parseDay returns a date as YYYY-MM-DD.
func (c conventions) parseDay(text string) (day string, problem i18n.Message) {
	day, err := scalar.ParseDay(text, c.order)
	switch {
	case errors.Is(err, scalar.ErrDateOrder):
		problem = i18n.M("factimport.error.date_order")
	case err != nil:
		problem = i18n.M("parts.error.example", "example", "2027-01-31")
	}
	return day, problem
}
