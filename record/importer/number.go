package importer

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/record"
)

// number is a numeric cell parsed in isolation. The rest of the file may be needed to resolve its decimal mark.
type number struct {
	minus     bool
	whole     string // digits before the decimals, without separators
	decimals  string
	mark      byte // decimal mark, '.' or ','; 0 if unknown
	ambiguous bool // mark could also be a thousands separator, as in 9.135
	exponent  bool // written as 2.1757E+04
	short     bool // the exponent notation may have dropped digits
}

var exponentForm = regexp.MustCompile(`^([0-9])(?:[.,]([0-9]+))?[Ee]([+-]?)([0-9]{1,2})$`)

// lakhForm matches Indian digit grouping, as in 1,23,456.
var lakhForm = regexp.MustCompile(`^-?[0-9]{1,2}(,[0-9]{2})+,[0-9]{3}(\.[0-9]{1,2})?$`)

// readNumber parses a number with any common thousands separator and decimal mark.
func readNumber(s string) (n number, err error) {
	bad := func() (number, error) { return number{}, fmt.Errorf("%.40q is not a number", s) }
	text := s
	if strings.Count(s, ",") > 1 && lakhForm.MatchString(s) {
		text = strings.ReplaceAll(s, ",", "")
	}
	if text, n.minus = strings.CutPrefix(text, "-"); text == "" {
		return bad()
	}
	if m := exponentForm.FindStringSubmatch(text); m != nil {
		return n.fromExponent(m), nil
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
		n.whole = text
		return n, nil
	}
	n.mark = text[at]
	other := byte('.' + ',' - n.mark)
	parts := strings.Split(text, string(n.mark))
	switch {
	case point > 0 && comma > 0: // if both marks appear, the last is the decimal mark
		whole := strings.Split(parts[0], string(other))
		if len(parts) != 2 || !grouped(whole, false) {
			return bad()
		}
		n.whole, n.decimals = strings.Join(whole, ""), parts[1]
	case len(parts) > 2:
		if !grouped(parts, false) {
			return bad()
		}
		n.whole, n.decimals, n.mark = strings.Join(parts, ""), "", other // a repeated mark separates thousands
	default:
		n.whole, n.decimals = parts[0], parts[1]
		n.ambiguous = len(groups) == 1 && len(parts[1]) == 3 && len(parts[0]) <= 3 && parts[0][0] != '0'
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

// fromExponent expands a number such as 2.1757E+04. Spreadsheets use this form for narrow columns and may drop
// digits. The dropped digits need not be zeros, so such a number is marked as short.
func (n number) fromExponent(m []string) number {
	power, _ := strconv.Atoi(m[4])
	all := m[1] + m[2]
	n.exponent = true
	if m[3] == "-" {
		n.whole, n.decimals = "0", strings.Repeat("0", max(power-1, 0))+all
		return n
	}
	n.short = len(m[2]) < power
	all += strings.Repeat("0", max(power-len(m[2]), 0))
	n.whole, n.decimals = all[:power+1], all[power+1:]
	return n
}

// numbers collects evidence of a file's decimal mark.
type numbers struct {
	given byte // decimal mark set by the user or the preset; 0 if none
	// line holds the number of the first line on which a mapped column has a decimal point (index 0) or a decimal
	// comma (index 1).
	line     [2]int
	unmapped [2]int // like line, but for the unmapped columns
	// Statistics of the mileage column.
	ambiguous, plain int          // counts of values written like 9.135 and like 9135, respectively
	mark             byte         // separator used in the ambiguous values; 'x' if both separators occur
	places           map[int]bool // lengths of the values in exponent notation
}

const marks = ".,"

// observe adds a cell of a mapped column to the evidence.
func (f *numbers) observe(s string, line int, mileage bool) {
	n, err := readNumber(s)
	if err != nil {
		return
	}
	if n.mark != 0 && !n.ambiguous {
		if i := strings.IndexByte(marks, n.mark); f.line[i] == 0 {
			f.line[i] = line
		}
	}
	if !mileage {
		return
	}
	switch {
	case n.exponent:
		if f.places == nil {
			f.places = map[int]bool{}
		}
		f.places[len(s)] = true
	case n.ambiguous:
		if f.ambiguous++; f.mark == 0 {
			f.mark = n.mark
		} else if f.mark != n.mark {
			f.mark = 'x'
		}
	case n.mark == 0 && len(n.whole) > 3 && !strings.ContainsAny(s, " \u00a0\u202f\u2009'’"):
		f.plain++
	}
}

// observeUnmapped adds a cell of an unmapped column to the evidence.
func (f *numbers) observeUnmapped(s string, line int) {
	if !strings.ContainsAny(s, marks) {
		return
	}
	if digits, symbol := cutSymbol(s); symbol != "" && isCurrency(symbol) {
		s = digits
	}
	if n, err := readNumber(s); err == nil && n.mark != 0 && !n.ambiguous {
		f.unmapped[strings.IndexByte(marks, n.mark)] = line
	}
}

// evidence returns the numbers of the lines on which a decimal point and a decimal comma were seen. Evidence from
// mapped columns takes precedence over evidence from other columns.
func (f *numbers) evidence() [2]int {
	if f.line == [2]int{} {
		return f.unmapped
	}
	return f.line
}

// decimal returns the file's decimal mark, or 0 if it is unknown.
func (f *numbers) decimal() byte {
	line := f.evidence()
	switch {
	case f.given != 0:
		return f.given
	case line[0] > 0 && line[1] == 0:
		return '.'
	case line[1] > 0 && line[0] == 0:
		return ','
	}
	return 0
}

// thousandsOnly reports whether the mark in mileages such as 48.210 can only be a thousands separator. It assumes
// that no vehicle's mileage stays below 1,000 for several years.
func (f *numbers) thousandsOnly(d *dates) bool {
	return f.ambiguous >= 3 && f.plain == 0 && f.mark != 'x' && f.given == 0 && (f.line[0] > 0) == (f.line[1] > 0) &&
		d.last-d.first >= 2
}

// resolve applies the file's decimal mark to an ambiguous number.
func (f *numbers) resolve(n number, s string) (number, error) {
	if !n.ambiguous {
		return n, nil
	}
	switch f.decimal() {
	case n.mark:
		return n, nil
	case 0:
		return n, fmt.Errorf("%.40q may be %s%s or %s: use --map decimal=%s or --map decimal=%s", s, n.whole, n.decimals,
			n.whole+"."+n.decimals, markName('.'+','-n.mark), markName(n.mark))
	}
	n.whole, n.decimals = n.whole+n.decimals, ""
	return n, nil
}

func markName(mark byte) string { return map[byte]string{'.': "point", ',': "comma"}[mark] }

// hundredths reads a number with at most two decimals.
func (f *numbers) hundredths(s string) (int64, error) {
	n, err := readNumber(s)
	if err == nil {
		n, err = f.resolve(n, s)
	}
	switch {
	case err != nil:
		return 0, err
	case n.short:
		return 0, fmt.Errorf("%.40q has lost digits in a spreadsheet: give its column a number format and save it again", s)
	case strings.Trim(n.decimals[min(2, len(n.decimals)):], "0") != "":
		return 0, fmt.Errorf("%.40q has more than two decimals", s)
	case len(n.whole) > 9:
		return 0, errors.New("the number is too large")
	}
	v, err := strconv.ParseInt(n.whole+(n.decimals + "00")[:2], 10, 64)
	if n.minus {
		v = -v
	}
	return v, err
}

// mayLackZeros reports whether a mileage such as 30.1 appears among values such as 31.652. If a spreadsheet misreads
// the thousands separator as a decimal mark, it turns 30.100 into 30.1.
func (f *numbers) mayLackZeros(n number) bool {
	return f.given == 0 && f.ambiguous > 0 && n.mark == f.mark && len(n.whole) <= 3 && len(n.decimals) < 3
}

// hours parses a duration such as "1.5", "1,5 h" or "1:30", and returns it in hundredths of an hour.
func (f *numbers) hours(s string) (int64, error) {
	if text, unit := cutSymbol(s); slices.Contains([]string{"h", "hr", "hrs", "hours", "std"}, strings.ToLower(unit)) {
		s = text
	}
	h, m, _ := strings.Cut(s, ":")
	hours, hasHours := digits(h, 1, 4)
	if minutes, ok := digits(strings.TrimSuffix(m, ":00"), 2, 2); ok && hasHours && minutes < 60 {
		return int64(hours*100 + (minutes*100+30)/60), nil
	}
	return f.hundredths(s)
}

// mileage parses an odometer value in the row's unit, and discards any fraction.
func (f *numbers) mileage(s, unit string, d *dates) (value int64, note string, err error) {
	if s == "" {
		return 0, "", errors.New("no mileage is given")
	}
	text := s
	if at := strings.IndexFunc(s, isLetter); at > 0 && !exponentForm.MatchString(s) {
		if c, ok := (&Mapping{}).code(FieldUnit, s[at:]); ok && c == unit {
			text = strings.TrimSpace(s[:at])
		} else if ok {
			return 0, "", fmt.Errorf("%.40q is in %s, but the unit of the row is %s", s, unitNames[c], unitNames[unit])
		}
	}
	n, err := readNumber(text)
	switch {
	case err != nil || n.minus:
		return 0, "", fmt.Errorf("%.40q is not a whole number", s)
	case n.short && len(f.places) < 2:
		return 0, "", fmt.Errorf("%.40q has lost digits in a spreadsheet: give its column a number format and save it again", s)
	case f.mayLackZeros(n):
		return 0, "", fmt.Errorf("%.40q may be %s%s with its last zeros dropped by a spreadsheet: "+
			"correct the file, or use --map decimal=%s", s, n.whole, (n.decimals + "00")[:3], markName(n.mark))
	case n.ambiguous && f.thousandsOnly(d):
		n.whole, n.decimals = n.whole+n.decimals, ""
	case n.ambiguous:
		if n, err = f.resolve(n, text); err != nil {
			return 0, "", err
		}
		if n.decimals != "" && f.given == 0 { // three decimals are suspect, because odometers show no thousandths
			return 0, "", fmt.Errorf("%.40q may be %s%s or %s, and line %d has a decimal %s: use --map decimal=%s or --map decimal=%s", s, n.whole, n.decimals, n.whole,
				f.evidence()[strings.IndexByte(marks, n.mark)], markName(n.mark), markName('.'+','-n.mark), markName(n.mark))
		}
	}
	if strings.Trim(n.decimals, "0") != "" {
		note = "the decimals of the mileage were dropped"
	}
	value, err = strconv.ParseInt(n.whole, 10, 64)
	if err != nil || value > record.MaxOdometer || len(n.whole) > 7 {
		return 0, "", fmt.Errorf("%.40q is over %d", s, record.MaxOdometer)
	}
	return value, note, nil
}
