package scalar

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Number is a number parsed in isolation. Further evidence may be needed to resolve its decimal mark.
type Number struct {
	Minus     bool
	Whole     string // digits before the decimals, without separators
	Decimals  string
	Mark      byte // decimal mark, '.' or ','; 0 if unknown
	Ambiguous bool // Mark could also be a thousands separator, as in 9.135
	Exponent  bool // written as 2.1757E+04
	Short     bool // the exponent notation may have dropped digits
}

// ReadNumber parses a number with any common thousands separator and decimal mark.
func ReadNumber(s string) (n Number, err error) {
	bad := func() (Number, error) { return Number{}, fmt.Errorf("%.40q is not a number", s) }
	text := s
	if inLakhs(s) {
		text = strings.ReplaceAll(s, ",", "")
	}
	if text, n.Minus = strings.CutPrefix(text, "-"); text == "" {
		return bad()
	}
	if at := strings.IndexAny(text, "Ee"); at > 0 {
		if !n.expand(text[:at], text[at+1:]) {
			return bad()
		}
		return n, nil
	}
	// Spaces and apostrophes can only be thousands separators.
	groups := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \u00a0\u202f\u2009'’", r) })
	if strings.Join(groups, "") == "" || !grouped(groups, true) {
		return bad()
	}
	text = strings.Join(groups, "")
	point, comma := strings.Count(text, "."), strings.Count(text, ",")
	at := strings.LastIndexAny(text, ".,")
	switch {
	case strings.Trim(text, "0123456789.,") != "" || text[0] < '0' || text[0] > '9' || at == len(text)-1:
		return bad()
	case at < 0:
		n.Whole = text
		return n, nil
	}
	n.Mark = text[at]
	other := byte('.' + ',' - n.Mark)
	parts := strings.Split(text, string(n.Mark))
	switch {
	case point > 0 && comma > 0: // if both marks appear, the last is the decimal mark
		whole := strings.Split(parts[0], string(other))
		if len(parts) != 2 || !grouped(whole, false) {
			return bad()
		}
		n.Whole, n.Decimals = strings.Join(whole, ""), parts[1]
	case len(parts) > 2:
		if !grouped(parts, false) {
			return bad()
		}
		n.Whole, n.Decimals, n.Mark = strings.Join(parts, ""), "", other // a repeated mark separates thousands
	default:
		n.Whole, n.Decimals = parts[0], parts[1]
		n.Ambiguous = len(groups) == 1 && len(parts[1]) == 3 && len(parts[0]) <= 3 && parts[0][0] != '0'
	}
	return n, nil
}

// grouped reports whether every group after the first has three digits. If decimals is set, the last group may have
// a fraction.
func grouped(groups []string, decimals bool) bool {
	for i, g := range groups {
		if decimals && i == len(groups)-1 {
			if at := strings.IndexAny(g, ".,"); at >= 0 {
				g = g[:at]
			}
		}
		if len(groups) > 1 && (i > 0 && len(g) != 3 || i == 0 && (len(g) == 0 || len(g) > 3)) {
			return false
		}
	}
	return true
}

// inLakhs reports whether s has Indian digit grouping, as in 1,23,456.
func inLakhs(s string) bool {
	whole, decimals, _ := strings.Cut(strings.TrimPrefix(s, "-"), ".")
	groups := strings.Split(whole, ",")
	last := len(groups) - 1
	for i, g := range groups[:last] {
		if _, ok := Digits(g, min(i+1, 2), 2); !ok {
			return false
		}
	}
	_, ok := Digits(groups[last], 3, 3)
	return ok && last >= 2 && len(decimals) <= 2
}

// expand sets n to a number such as 2.1757E+04, and reports whether that is well formed. Spreadsheets use this form
// for narrow columns and may drop digits. The dropped digits need not be zeros, so such a number is marked as Short.
func (n *Number) expand(mantissa, exponent string) bool {
	first, fraction, hasMark := strings.Cut(strings.Replace(mantissa, ",", ".", 1), ".")
	exponent, negative := strings.CutPrefix(exponent, "-")
	if !negative {
		exponent = strings.TrimPrefix(exponent, "+")
	}
	power, ok := Digits(exponent, 1, 2)
	if !ok || len(first) != 1 || !IsDigits(first) || hasMark && !IsDigits(fraction) {
		return false
	}
	all := first + fraction
	n.Exponent = true
	if negative {
		n.Whole, n.Decimals = "0", strings.Repeat("0", max(power-1, 0))+all
		return true
	}
	n.Short = len(fraction) < power
	all += strings.Repeat("0", max(power-len(fraction), 0))
	n.Whole, n.Decimals = all[:power+1], all[power+1:]
	return true
}

// Scaled returns the number in units of its last permitted decimal place: 1.5 with two places gives 150. The caller
// must have resolved any ambiguity. At most nine digits may precede the decimals, so that sums cannot overflow.
func (n Number) Scaled(places int) (int64, error) {
	const maxDigits = 9
	decimals := strings.TrimRight(n.Decimals, "0")
	switch {
	case len(decimals) > places:
		return 0, ErrDecimals
	case len(n.Whole) > maxDigits:
		return 0, errors.New("the number is too large")
	}
	value, err := strconv.ParseInt(n.Whole+decimals+strings.Repeat("0", places-len(decimals)), 10, 64)
	if n.Minus {
		value = -value
	}
	return value, err
}

// ErrDecimals means that a number has more decimals than are permitted.
var ErrDecimals = errors.New("the number has too many decimals")

// ParseDecimal reads a number such as "1,5" or "-1 200.25", and scales it like Number.Scaled. The mark in 1.250 is a
// decimal mark if three places are permitted. Otherwise such a number is refused as ambiguous.
func ParseDecimal(text string, places int) (int64, bool) {
	text = strings.TrimPrefix(strings.TrimSpace(text), "+")
	if strings.IndexAny(text, ".,") == 0 && len(text) > 1 {
		text = "0" + text
	}
	n, ok := readTyped(text)
	if !ok || n.Ambiguous && places < 3 {
		return 0, false
	}
	value, err := n.Scaled(places)
	return value, err == nil
}

// ParseWhole reads a count or an odometer value, such as "48200", "48 200" or "48.200,00". Such values have no
// thousandths, so the mark in 48.200 separates thousands. A sign or a fraction is refused.
func ParseWhole(text string) (int64, bool) {
	n, ok := readTyped(strings.NewReplacer(", ", ",", ". ", ".").Replace(strings.TrimSpace(text)))
	if len(n.Decimals) == 3 && len(n.Whole) <= 3 && n.Whole != "0" { // an odometer may show leading zeros: 084,210
		n.Whole, n.Decimals = n.Whole+n.Decimals, ""
	}
	if !ok || n.Minus || len(n.Decimals) > 2 || strings.Trim(n.Decimals, "0") != "" {
		return 0, false
	}
	value, err := strconv.ParseInt(n.Whole, 10, 64)
	return value, err == nil
}

// readTyped is ReadNumber for typed text, which may end in a mark but has no exponent.
func readTyped(text string) (Number, bool) {
	if len(text) > maxTextBytes {
		return Number{}, false
	}
	n, err := ReadNumber(strings.TrimRight(text, ".,"))
	return n, err == nil && !n.Exponent
}

// Digits parses a decimal number that has at least min and at most max digits.
func Digits(s string, min, max int) (int, bool) {
	if len(s) < min || len(s) > max || strings.Trim(s, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.Atoi(s)
	return n, err == nil
}

// IsDigits reports whether s consists of one or more ASCII digits.
func IsDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
