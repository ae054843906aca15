package scalar

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Date is a calendar day. The zero value means no date.
type Date struct{ Year, Month, Day int }

// String formats the date for a message, as in "31 January 2026".
func (d Date) String() string {
	return fmt.Sprintf("%d %s %d", d.Day, time.Month(d.Month), d.Year)
}

// exists reports whether the day exists and its year is valid in a record.
func (d Date) exists() bool {
	t := time.Date(d.Year, time.Month(d.Month), d.Day, 0, 0, 0, 0, time.UTC)
	return d.Year >= 1900 && d.Year <= 2999 && t.Month() == time.Month(d.Month) && t.Day() == d.Day
}

// Order is the order of day, month and year in a numeric date.
type Order int

// The orders.
const (
	UnknownOrder Order = iota - 1
	DayFirst
	MonthFirst
	YearFirst // even if the year has two digits
)

// Meanings holds a date's interpretation under each Order. An element is zero if the date is invalid in that order.
// An unambiguous notation has the same value under all orders.
type Meanings [3]Date

// Certain reports whether the date has the same meaning under every order of day, month and year.
func (m Meanings) Certain() bool { return m[0] == m[1] && m[1] == m[2] }

// ReadDate parses three numbers separated by -, . or /, the form YYYYMMDD, or a date with a month name.
func ReadDate(s string) (m Meanings, err error) {
	unclear := func(why string) (Meanings, error) {
		return Meanings{}, fmt.Errorf("%.40q is not a valid date: %s", s, why)
	}
	certain := func(d Date) (Meanings, error) {
		switch {
		case d.exists():
			return Meanings{d, d, d}, nil
		case d.Year < 1900 || d.Year > 2999:
			return unclear("the year is not within 1900 to 2999")
		}
		return unclear("there is no such day")
	}
	if whole, _, _ := strings.Cut(s, "."); IsDigits(whole) && len(whole) < 8 && IsDigits(strings.Replace(s, ".", "", 1)) {
		return unclear("it is a plain number; give the column a date format and save the file again")
	}
	if IsDigits(s) && len(s) == 8 {
		s = s[:4] + "-" + s[4:6] + "-" + s[6:]
	}
	at := strings.IndexAny(s, "-./")
	if strings.ContainsFunc(s, IsLetter) {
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
		if n[i], ok = Digits(p, 1, 4); !ok || len(p) == 3 || len(p) == 4 && i == 1 {
			return unclear("year, month and day are expected")
		}
	}
	first, last := len(parts[0]) == 4, len(parts[2]) == 4
	switch {
	case first && last:
		return unclear("year, month and day are expected")
	case first:
		return certain(Date{n[0], n[1], n[2]})
	}
	for i, d := range [...]Date{{year(n[2], last), n[1], n[0]}, {year(n[2], last), n[0], n[1]},
		{year(n[0], false), n[1], n[2]}} {
		if d.exists() && (!last || Order(i) != YearFirst) {
			m[i] = d
		}
	}
	if m == (Meanings{}) {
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
func namedDate(s string) (d Date, ok bool) {
	var numbers []string
	for _, word := range strings.FieldsFunc(s, func(r rune) bool { return !IsLetter(r) && (r < '0' || r > '9') }) {
		number := strings.TrimRightFunc(word, IsLetter)
		switch month := monthOf(word); {
		case number != "" && (number == word ||
			strings.Contains(" st nd rd th er ", " "+strings.ToLower(word[len(number):])+" ")):
			numbers = append(numbers, number)
		case month != 0 && d.Month == 0:
			d.Month = month
		case !strings.Contains(" de of mon tue wed thu fri sat sun ", " "+strings.ToLower(word)+" "):
			return d, false
		}
	}
	if len(numbers) != 2 || d.Month == 0 {
		return d, false
	}
	if len(numbers[0]) == 4 {
		numbers[0], numbers[1] = numbers[1], numbers[0]
	}
	day, isDay := Digits(numbers[0], 1, 2)
	y, isYear := Digits(numbers[1], 2, 4)
	d.Day, d.Year = day, year(y, len(numbers[1]) == 4)
	return d, isDay && isYear && len(numbers[1]) != 3
}

// Compare orders two dates chronologically.
func (d Date) Compare(other Date) int {
	return cmp.Or(cmp.Compare(d.Year, other.Year), cmp.Compare(d.Month, other.Month), cmp.Compare(d.Day, other.Day))
}

// IsLetter reports whether r is a letter of the Latin script.
func IsLetter(r rune) bool {
	return r|0x20 >= 'a' && r|0x20 <= 'z' || r >= 0xc0 && r != 0xd7 && r != 0xf7 && r < 0x250
}
