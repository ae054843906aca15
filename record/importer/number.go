package importer

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/scalar"
)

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
	n, err := scalar.ReadNumber(s)
	if err != nil {
		return
	}
	if n.Mark != 0 && !n.Ambiguous {
		if i := strings.IndexByte(marks, n.Mark); f.line[i] == 0 {
			f.line[i] = line
		}
	}
	if !mileage {
		return
	}
	switch {
	case n.Exponent:
		if f.places == nil {
			f.places = map[int]bool{}
		}
		f.places[len(s)] = true
	case n.Ambiguous:
		if f.ambiguous++; f.mark == 0 {
			f.mark = n.Mark
		} else if f.mark != n.Mark {
			f.mark = 'x'
		}
	case n.Mark == 0 && len(n.Whole) > 3 && !strings.ContainsAny(s, " \u00a0\u202f\u2009'’"):
		f.plain++
	}
}

// observeUnmapped adds a cell of an unmapped column to the evidence.
func (f *numbers) observeUnmapped(s string, line int) {
	if !strings.ContainsAny(s, marks) {
		return
	}
	if digits, symbol := scalar.CutSymbol(s); symbol != "" && isCurrency(symbol) {
		s = digits
	}
	if n, err := scalar.ReadNumber(s); err == nil && n.Mark != 0 && !n.Ambiguous {
		f.unmapped[strings.IndexByte(marks, n.Mark)] = line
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
func (f *numbers) resolve(n scalar.Number, s string) (scalar.Number, error) {
	if !n.Ambiguous {
		return n, nil
	}
	switch f.decimal() {
	case n.Mark:
		return n, nil
	case 0:
		return n, fmt.Errorf("%.40q may be %s%s or %s: use --map decimal=%s or --map decimal=%s", s, n.Whole, n.Decimals,
			n.Whole+"."+n.Decimals, markName('.'+','-n.Mark), markName(n.Mark))
	}
	n.Whole, n.Decimals = n.Whole+n.Decimals, ""
	return n, nil
}

func markName(mark byte) string { return map[byte]string{'.': "point", ',': "comma"}[mark] }

// hundredths reads a number with at most two decimals.
func (f *numbers) hundredths(s string) (int64, error) {
	n, err := scalar.ReadNumber(s)
	if err == nil {
		n, err = f.resolve(n, s)
	}
	switch {
	case err != nil:
		return 0, err
	case n.Short:
		return 0, fmt.Errorf("%.40q has lost digits in a spreadsheet: give its column a number format and save it again", s)
	}
	value, err := n.Scaled(2)
	if errors.Is(err, scalar.ErrDecimals) {
		return 0, fmt.Errorf("%.40q has more than two decimals", s)
	}
	return value, err
}

// mayLackZeros reports whether a mileage such as 30.1 appears among values such as 31.652. If a spreadsheet misreads
// the thousands separator as a decimal mark, it turns 30.100 into 30.1.
func (f *numbers) mayLackZeros(n scalar.Number) bool {
	return f.given == 0 && f.ambiguous > 0 && n.Mark == f.mark && len(n.Whole) <= 3 && len(n.Decimals) < 3
}

// hours parses a duration such as "1.5", "1,5 h" or "1:30", and returns it in hundredths of an hour.
func (f *numbers) hours(s string) (int64, error) {
	if text, unit := scalar.CutSymbol(s); slices.Contains([]string{"h", "hr", "hrs", "hours", "std"}, strings.ToLower(unit)) {
		s = text
	}
	h, m, _ := strings.Cut(s, ":")
	hours, hasHours := scalar.Digits(h, 1, 4)
	if minutes, ok := scalar.Digits(strings.TrimSuffix(m, ":00"), 2, 2); ok && hasHours && minutes < 60 {
		return int64(hours*100 + (minutes*100+30)/60), nil
	}
	return f.hundredths(s)
}

// mileage parses an odometer value in the row's unit, and discards any fraction.
func (f *numbers) mileage(s, unit string, d *dates) (value int64, note string, err error) {
	if s == "" {
		return 0, "", errors.New("no mileage is given")
	}
	text, named := scalar.CutUnit(s)
	if named != "" && named != unit {
		return 0, "", fmt.Errorf("%.40q is in %s, but the unit of the row is %s", s, unitNames[named], unitNames[unit])
	}
	n, err := scalar.ReadNumber(text)
	switch {
	case err != nil || n.Minus:
		return 0, "", fmt.Errorf("%.40q is not a whole number", s)
	case n.Short && len(f.places) < 2:
		return 0, "", fmt.Errorf("%.40q has lost digits in a spreadsheet: give its column a number format and save it again", s)
	case f.mayLackZeros(n):
		return 0, "", fmt.Errorf("%.40q may be %s%s with its last zeros dropped by a spreadsheet: "+
			"correct the file, or use --map decimal=%s", s, n.Whole, (n.Decimals + "00")[:3], markName(n.Mark))
	case n.Ambiguous && f.thousandsOnly(d):
		n.Whole, n.Decimals = n.Whole+n.Decimals, ""
	case n.Ambiguous:
		if n, err = f.resolve(n, text); err != nil {
			return 0, "", err
		}
		if n.Decimals != "" && f.given == 0 { // three decimals are suspect, because odometers show no thousandths
			return 0, "", fmt.Errorf("%.40q may be %s%s or %s, and line %d has a decimal %s: use --map decimal=%s or --map decimal=%s", s, n.Whole, n.Decimals, n.Whole,
				f.evidence()[strings.IndexByte(marks, n.Mark)], markName(n.Mark), markName('.'+','-n.Mark), markName(n.Mark))
		}
	}
	if strings.Trim(n.Decimals, "0") != "" {
		note = "the decimals of the mileage were dropped"
	}
	value, err = strconv.ParseInt(n.Whole, 10, 64)
	if err != nil || value > scalar.MaxReading || len(n.Whole) > 7 {
		return 0, "", fmt.Errorf("%.40q is over %d", s, scalar.MaxReading)
	}
	return value, note, nil
}
