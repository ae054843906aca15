package importer

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// date is a calendar day. The zero value means no date.
type date struct{ year, month, day int }

func (d date) String() string {
	return fmt.Sprintf("%d %s %d", d.day, time.Month(d.month), d.year)
}

// exists reports whether the day exists and its year is valid in a record.
func (d date) exists() bool {
	t := time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC)
	return d.year >= 1900 && d.year <= 2999 && t.Month() == time.Month(d.month) && t.Day() == d.day
}

// dateOrders are the possible orders of day, month and year in a numeric date.
var dateOrders = [...]DateOrder{DatesDMY, DatesMDY, DatesYearFirst}

// meanings holds a date's interpretation under each entry of dateOrders. An element is zero if the date is invalid
// in that order. An unambiguous notation has the same value under all orders.
type meanings [len(dateOrders)]date

// certain reports whether the date has the same meaning under every order of day, month and year.
func (m meanings) certain() bool { return m[0] == m[1] && m[1] == m[2] }

// readDate parses three numbers separated by -, . or /, the form YYYYMMDD, or a date with a month name.
func readDate(s string) (m meanings, err error) {
	unclear := func(why string) (meanings, error) {
		return meanings{}, fmt.Errorf("%.40q is not a valid date: %s", s, why)
	}
	certain := func(d date) (meanings, error) {
		switch {
		case d.exists():
			return meanings{d, d, d}, nil
		case d.year < 1900 || d.year > 2999:
			return unclear("the year is not within 1900 to 2999")
		}
		return unclear("there is no such day")
	}
	if whole, _, _ := strings.Cut(s, "."); isNumber(whole) && len(whole) < 8 && isNumber(strings.Replace(s, ".", "", 1)) {
		return unclear("it is a plain number; give the column a date format and save the file again")
	}
	if isNumber(s) && len(s) == 8 {
		s = s[:4] + "-" + s[4:6] + "-" + s[6:]
	}
	at := strings.IndexAny(s, "-./")
	if strings.ContainsFunc(s, isLetter) {
		d, ok := namedDate(s)
		if !ok {
			return unclear("YYYY-MM-DD is expected")
		}
		return certain(d)
	}
	if at < 0 {
		return unclear("YYYY-MM-DD is expected")
	}
	parts := strings.Split(strings.TrimSuffix(s, "."), s[at:at+1])
	if len(parts) != 3 {
		return unclear("YYYY-MM-DD is expected")
	}
	var n [3]int
	for i, p := range parts {
		var ok bool
		if n[i], ok = digits(p, 1, 4); !ok || len(p) == 3 || len(p) == 4 && i == 1 {
			return unclear("year, month and day are expected")
		}
	}
	first, last := len(parts[0]) == 4, len(parts[2]) == 4
	switch {
	case first && last:
		return unclear("year, month and day are expected")
	case first:
		return certain(date{n[0], n[1], n[2]})
	}
	for i, d := range [...]date{{year(n[2], last), n[1], n[0]}, {year(n[2], last), n[0], n[1]},
		{year(n[0], false), n[1], n[2]}} {
		if d.exists() && (!last || dateOrders[i] != DatesYearFirst) {
			m[i] = d
		}
	}
	if m == (meanings{}) {
		return unclear("there is no such day")
	}
	return m, nil
}

// year expands a two-digit year as POSIX does: 69 is 1969, and 68 is 2068.
func year(n int, whole bool) int {
	switch {
	case whole:
		return n
	case n >= 69:
		return 1900 + n
	}
	return 2000 + n
}

// months holds prefixes of the month names in English, French, German, Spanish, Italian, Portuguese and Dutch.
var months = [...]string{
	"jan jän ene gen", "feb fév fev", "mar mär maa mrt", "apr avr abr", "may mai mag mei", "jun juin giu", "jul juil lug",
	"aug aoû aou ago", "sep set", "oct okt ott out", "nov", "dec déc dez dic",
}

// monthOf returns the month that a word names, 0 for none.
func monthOf(word string) int {
	word = strings.ToLower(word)
	found, length := 0, 0
	for i, names := range months {
		for _, n := range strings.Fields(names) {
			if strings.HasPrefix(word, n) && len(n) > length { // the longest prefix wins
				found, length = i+1, len(n)
			}
		}
	}
	return found
}

// namedDate parses a date with a month name, such as 27 Nov 2018 or 27-Nov-18. A two-digit year must come last.
func namedDate(s string) (d date, ok bool) {
	var numbers []string
	for _, word := range strings.FieldsFunc(s, func(r rune) bool { return !isLetter(r) && (r < '0' || r > '9') }) {
		number := strings.TrimRightFunc(word, isLetter)
		switch month := monthOf(word); {
		case number != "" && (number == word ||
			strings.Contains(" st nd rd th er ", " "+strings.ToLower(word[len(number):])+" ")):
			numbers = append(numbers, number)
		case month != 0 && d.month == 0:
			d.month = month
		case !strings.Contains(" de of mon tue wed thu fri sat sun ", " "+strings.ToLower(word)+" "):
			return d, false
		}
	}
	if len(numbers) != 2 || d.month == 0 {
		return d, false
	}
	if len(numbers[0]) == 4 {
		numbers[0], numbers[1] = numbers[1], numbers[0]
	}
	day, isDay := digits(numbers[0], 1, 2)
	y, isYear := digits(numbers[1], 2, 4)
	d.day, d.year = day, year(y, len(numbers[1]) == 4)
	return d, isDay && isYear && len(numbers[1]) != 3
}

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
func (d *dates) observe(s string, line int) meanings {
	m, err := readDate(s)
	if err != nil {
		return m
	}
	soonest := d.thisYear + 1
	for _, day := range m {
		if day != (date{}) {
			soonest = min(soonest, day.year)
		}
	}
	for i, day := range m {
		switch {
		case day == (date{}):
			d.against[i] += 2
		case day.year > d.thisYear && soonest <= d.thisYear:
			d.against[i]++ // a single future date may be a typo
		default:
			continue
		}
		if d.line[i] == 0 {
			d.line[i] = line
		}
	}
	// Ignore placeholder dates, because they would make the file appear to span many years.
	if y := max(m[0].year, m[1].year, m[2].year); y > 1980 && (m.certain() || len(s) >= 8) {
		if d.first == 0 || y < d.first {
			d.first = y
		}
		d.last = max(d.last, y)
	}
	return m
}

// day parses a date. It fails if the date is ambiguous and the rest of the file does not establish the order.
func (d *dates) day(s string) (date, error) {
	m, err := readDate(s)
	if err != nil || m.certain() {
		return m[0], err
	}
	open := d.candidates()
	if i := slices.Index(dateOrders[:], d.given); i >= 0 {
		switch {
		case m[i] == (date{}):
			return date{}, fmt.Errorf("%.40q is not a valid date: there is no such day with dates=%s", s, d.given)
		case len(open) == 1 && open[0] != i && m[open[0]] != m[i]:
			return date{}, fmt.Errorf("%.40q would be read %s, but line %d has the %s: correct that line or use --map dates=%s",
				s, describeOrder(d.given), d.line[i], describeOrder(dateOrders[open[0]]), dateOrders[open[0]])
		}
		return m[i], nil
	}
	if i, ok := d.trend.choose(open); ok {
		return m[i], nil
	}
	if len(open) == 1 && m[open[0]] == (date{}) {
		return date{}, fmt.Errorf("%.40q is not a valid date: the other dates of the file are %s", s,
			describeOrder(dateOrders[open[0]]))
	}
	var may []string
	var flags []string
	meant := date{}
	for i, day := range m {
		if day == (date{}) || len(open) > 0 && d.against[i] >= 2 || day == meant || len(open) != 1 &&
			day.year > d.thisYear && d.thisYear > 0 {
			continue
		}
		meant = day
		may, flags = append(may, day.String()), append(flags, "--map dates="+string(dateOrders[i]))
	}
	switch {
	case len(may) == 1:
		return meant, nil
	case len(may) == 0:
		return date{}, fmt.Errorf("%.40q is in the future", s)
	case len(open) == 0:
		return date{}, fmt.Errorf("%.40q may be %s, and the file has both orders (lines %d and %d): use %s", s,
			strings.Join(may, " or "), d.line[0], d.line[1], strings.Join(flags, " or "))
	}
	if d.typed {
		return date{}, fmt.Errorf("%.40q may be %s: write the year first", s, strings.Join(may, " or "))
	}
	return date{}, fmt.Errorf("%.40q may be %s, and no other date shows the order: use %s", s, strings.Join(may, " or "),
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

func isLetter(r rune) bool {
	return r|0x20 >= 'a' && r|0x20 <= 'z' || r >= 0xc0 && r != 0xd7 && r != 0xf7 && r < 0x250
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

var errNoDate = errors.New("no date is given")
