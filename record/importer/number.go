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

// number is a number as it stands in a cell, with its separators told apart as
// far as it tells them itself.
type number struct {
	minus     bool
	whole     string // digits before the decimals, without separators
	decimals  string
	mark      byte // before the decimals, or between thousands: '.' or ','; 0 for none
	ambiguous bool // three digits follow the one mark: 9.135 is nine, or nine thousand
	exponent  bool // written as 2.1757E+04
	short     bool // and perhaps without its last digits
}

var exponentForm = regexp.MustCompile(`^([0-9])(?:[.,]([0-9]+))?[Ee]([+-]?)([0-9]{1,2})$`)

// lakhForm matches Indian digit grouping, as in 1,23,456.
var lakhForm = regexp.MustCompile(`^-?[0-9]{1,2}(,[0-9]{2})+,[0-9]{3}(\.[0-9]{1,2})?$`)

// readNumber reads digits with any separators that people and spreadsheets
// put between thousands and before decimals.
func readNumber(s string) (n number, err error) {
	bad := func() (number, error) { return number{}, fmt.Errorf("%.40q is no number", s) }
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
	// A blank or an apostrophe stands between thousands, and nowhere else.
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
	case point > 0 && comma > 0: // the last one is before the decimals
		whole := strings.Split(parts[0], string(other))
		if len(parts) != 2 || !grouped(whole, false) {
			return bad()
		}
		n.whole, n.decimals = strings.Join(whole, ""), parts[1]
	case len(parts) > 2:
		if !grouped(parts, false) {
			return bad()
		}
		n.whole, n.decimals, n.mark = strings.Join(parts, ""), "", other // the other one would stand before decimals
	default:
		n.whole, n.decimals = parts[0], parts[1]
		n.ambiguous = len(groups) == 1 && len(parts[1]) == 3 && len(parts[0]) <= 3 && parts[0][0] != '0'
	}
	return n, nil
}

// grouped reports whether digits are parted as thousands are: three in each
// group but the first. The last one may have decimals behind it.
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

// fromExponent writes 2.1757E+04 out. A cell that is too narrow loses digits
// so, and nothing tells where only zeros are missing.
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

// numbers is what the numbers of a whole file tell of their marks.
type numbers struct {
	given    byte   // the mark before decimals, as a person or the known format says; 0 if neither does
	line     [2]int // that has decimals behind a point, behind a comma
	unmapped [2]int // the same of columns that are not read
	// Of the column of the mileage alone:
	ambiguous, plain int          // values such as 9.135; of 1000 and more without any mark
	mark             byte         // of the open ones; 'x' if they have several
	places           map[int]bool // numbers of digits behind the point of exponents
}

const marks = ".,"

// observe takes a number of the file into account; mileage says of which column.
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

// observeUnmapped takes a cell of a column that is not read into account.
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

// told is where the file shows marks before decimals: in what is read of it,
// or else beside.
func (f *numbers) evidence() [2]int {
	if f.line == [2]int{} {
		return f.unmapped
	}
	return f.line
}

// decimal is the mark before decimals as the file has it, 0 if that is open.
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

// thousandsOnly settles a column of nothing but values such as 48.210: where
// several of them lie years apart, no car has gone less than a thousand in all.
func (f *numbers) thousandsOnly(d *dates) bool {
	return f.ambiguous >= 3 && f.plain == 0 && f.mark != 'x' && f.given == 0 && (f.line[0] > 0) == (f.line[1] > 0) && d.last-d.first >= 2
}

// settle decides a number that is open by itself.
func (f *numbers) resolve(n number, s string) (number, error) {
	if !n.ambiguous {
		return n, nil
	}
	switch f.decimal() {
	case n.mark:
		return n, nil
	case 0:
		return n, fmt.Errorf("%.40q may be %s%s or %s: say --map decimal=%s or --map decimal=%s", s, n.whole, n.decimals, n.whole+"."+n.decimals, markName('.'+','-n.mark), markName(n.mark))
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

// mayLackZeros reports whether a mileage such as 30.1 appears among values such as 31.652. A spreadsheet that takes
// the thousands separator for a decimal mark turns 30.100 into 30.1.
func (f *numbers) mayLackZeros(n number) bool {
	return f.given == 0 && f.ambiguous > 0 && n.mark == f.mark && len(n.whole) <= 3 && len(n.decimals) < 3
}

// hours parses a duration in hundredths of an hour: 1.5, 1,5 h or 1:30.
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

// mileage reads what an odometer showed: a whole number. unit is the row's.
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
		if n.decimals != "" && f.given == 0 { // odometers show no thousandths
			return 0, "", fmt.Errorf("%.40q may be %s%s or %s, and line %d has decimals behind a %s: say --map decimal=%s or --map decimal=%s", s, n.whole, n.decimals, n.whole,
				f.evidence()[strings.IndexByte(marks, n.mark)], markName(n.mark), markName('.'+','-n.mark), markName(n.mark))
		}
	}
	if strings.Trim(n.decimals, "0") != "" {
		note = "an odometer's tenths were left out"
	}
	value, err = strconv.ParseInt(n.whole, 10, 64)
	if err != nil || value > record.MaxOdometer || len(n.whole) > 7 {
		return 0, "", fmt.Errorf("%.40q is over %d", s, record.MaxOdometer)
	}
	return value, note, nil
}
