package importer

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/scalar"
)

// dateOrders are the possible orders of day, month and year in a numeric date, indexed by scalar.Order.
var dateOrders = [...]DateOrder{DatesDMY, DatesMDY, DatesYearFirst}

// dates collects evidence for the order of day, month and year in a file. A single unambiguous date, such as
// 31/01/2024, determines the order for all rows.
type dates struct {
	given   DateOrder // order set by the user or the preset; "" if none
	typed   bool      // the input is one date entered by a user, not a file
	epoch   bool      // the column name suggests that values may be Unix timestamps
	trend   trend
	against [len(dateOrders)]int
	line    [len(dateOrders)]int // for each date order, the first line of the file that contradicts it
	thisYear,
	first, last int // the current year, and the file's earliest and latest years; 0 if unknown
}

// observe adds a date to the evidence and returns its possible meanings. A date order is ruled out if it would make
// one date impossible, or would put two dates in the future.
func (d *dates) observe(s string, line int) scalar.Meanings {
	m, err := scalar.ReadDate(s)
	if err != nil {
		return m
	}
	soonest := d.thisYear + 1
	for _, day := range m {
		if day != (scalar.Date{}) {
			soonest = min(soonest, day.Year)
		}
	}
	for i, day := range m {
		switch {
		case day == (scalar.Date{}):
			d.against[i] += 2
		case day.Year > d.thisYear && soonest <= d.thisYear:
			d.against[i]++ // a single future date may be a typo
		default:
			continue
		}
		if d.line[i] == 0 {
			d.line[i] = line
		}
	}
	// Ignore placeholder dates, because they would make the file appear to span many years.
	if y := max(m[0].Year, m[1].Year, m[2].Year); y > 1980 && (m.Certain() || len(s) >= 8) {
		if d.first == 0 || y < d.first {
			d.first = y
		}
		d.last = max(d.last, y)
	}
	return m
}

// day parses a date. It fails if the date is ambiguous and the rest of the file does not establish the order.
func (d *dates) day(s string) (scalar.Date, error) {
	m, err := scalar.ReadDate(s)
	if err != nil || m.Certain() {
		return m[0], err
	}
	open := d.candidates()
	if i := slices.Index(dateOrders[:], d.given); i >= 0 {
		switch {
		case m[i] == (scalar.Date{}):
			return scalar.Date{}, fmt.Errorf("%.40q is not a valid date: there is no such day with dates=%s", s, d.given)
		case len(open) == 1 && open[0] != i && m[open[0]] != m[i]:
			return scalar.Date{}, fmt.Errorf("%.40q would be read %s, but line %d has the %s: correct that line or use --map dates=%s",
				s, describeOrder(d.given), d.line[i], describeOrder(dateOrders[open[0]]), dateOrders[open[0]])
		}
		return m[i], nil
	}
	if i, ok := d.trend.choose(open); ok {
		return m[i], nil
	}
	if len(open) == 1 && m[open[0]] == (scalar.Date{}) {
		return scalar.Date{}, fmt.Errorf("%.40q is not a valid date: the other dates of the file are %s", s,
			describeOrder(dateOrders[open[0]]))
	}
	var may []string
	var flags []string
	meant := scalar.Date{}
	for i, day := range m {
		if day == (scalar.Date{}) || len(open) > 0 && d.against[i] >= 2 || day == meant || len(open) != 1 &&
			day.Year > d.thisYear && d.thisYear > 0 {
			continue
		}
		meant = day
		may, flags = append(may, day.String()), append(flags, "--map dates="+string(dateOrders[i]))
	}
	switch {
	case len(may) == 1:
		return meant, nil
	case len(may) == 0:
		return scalar.Date{}, fmt.Errorf("%.40q is in the future", s)
	case len(open) == 0:
		return scalar.Date{}, fmt.Errorf("%.40q may be %s, and the file has both orders (lines %d and %d): use %s", s,
			strings.Join(may, " or "), d.line[0], d.line[1], strings.Join(flags, " or "))
	}
	if day := m[scalar.DayFirst]; d.typed && strings.Contains(s, ".") && day != (scalar.Date{}) {
		return day, nil // as in scalar.ParseDay
	}
	if d.typed {
		return scalar.Date{}, fmt.Errorf("%.40q may be %s: write the year first", s, strings.Join(may, " or "))
	}
	return scalar.Date{}, fmt.Errorf("%.40q may be %s, and no other date shows the order: use %s", s, strings.Join(may, " or "),
		strings.Join(flags, " or "))
}

// candidates returns the indexes of the date orders that the file has not ruled out.
func (d *dates) candidates() (open []int) {
	for i := range dateOrders {
		if d.against[i] < 2 {
			open = append(open, i)
		}
	}
	return open
}

// note explains how the date order was inferred. It returns "" if no order was inferred.
func (d *dates) note() string {
	open := d.candidates()
	switch i, byTrend := d.trend.choose(open); {
	case d.given != "":
	case byTrend:
		return fmt.Sprintf("dates are read %s, because only then does the mileage increase", describeOrder(dateOrders[i]))
	case len(open) == 1:
		return fmt.Sprintf("dates are read %s, as line %d shows", describeOrder(dateOrders[open[0]]), slices.Max(d.line[:]))
	}
	return ""
}

func describeOrder(o DateOrder) string {
	return map[DateOrder]string{DatesDMY: "day first", DatesMDY: "month first", DatesYearFirst: "year first"}[o]
}

var errNoDate = errors.New("no date is given")
