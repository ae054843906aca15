package table

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// cellFormat is the part of a spreadsheet number format that affects the meaning of a cell.
type cellFormat struct {
	date, clock, seconds bool
	cents                bool   // the cell is shown with exactly two decimals
	digits               int    // width to which the cell is padded with zeros
	unit                 string // unit of distance or currency that the format displays
}

var (
	// formatLiteral matches quoted text, escaped and padding characters, and colours, locales and conditions.
	formatLiteral = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|(?i:general)`)
	// formatNoise matches the padding, escapes and "[$" prefixes that could hide or imitate a unit.
	formatNoise = regexp.MustCompile(`[_*].|\\|\[\$`)
	formatUnit  = regexp.MustCompile(`[$€£¥%]|\b(?i:km|mi|miles|EUR|USD|GBP|CHF)\b`)
	formatCents = regexp.MustCompile(`\.00($|[^0#e])`)
)

// parseFormat interprets a format code such as `dd/mm/yyyy hh:mm` or `#,##0 "km"`.
func parseFormat(code string) cellFormat {
	code, _, _ = strings.Cut(code, ";")
	pattern := strings.ToLower(formatLiteral.ReplaceAllString(code, ""))
	if strings.ContainsAny(pattern, "0#") && !strings.Contains(pattern, "s.0") || !strings.ContainsAny(pattern, "dmyhs") {
		f := cellFormat{
			cents: formatCents.MatchString(pattern),
			unit:  formatUnit.FindString(formatNoise.ReplaceAllString(code, "")),
		}
		if strings.Trim(pattern, "0") == "" {
			f.digits = len(pattern)
		}
		return f
	}
	clock := strings.ContainsAny(pattern, "hs:")
	return cellFormat{
		date: strings.ContainsAny(pattern, "dy") || !clock, clock: clock, seconds: strings.Contains(pattern, "s"),
	}
}

// builtinFormat returns a predefined format (ECMA-376 part 1, 18.8.30).
func builtinFormat(id string) cellFormat {
	switch n, _ := strconv.Atoi(id); n {
	case 2, 4, 7, 8, 39, 40, 43, 44:
		return cellFormat{cents: true}
	case 9, 10:
		return cellFormat{unit: "%"}
	case 14, 15, 16, 17, 27, 28, 29, 30, 31, 34, 35, 36, 50, 51, 52, 53, 54, 55, 56, 57, 58:
		return cellFormat{date: true}
	case 18, 20, 32:
		return cellFormat{clock: true}
	case 19, 21, 33, 45, 46, 47:
		return cellFormat{clock: true, seconds: true}
	case 22:
		return cellFormat{date: true, clock: true}
	}
	return cellFormat{}
}

// apply formats a stored number.
func (f cellFormat) apply(stored string, date1904 bool) string {
	const lastSerial = 2_958_465 // 31 December 9999
	n, err := strconv.ParseFloat(stored, 64)
	switch {
	case err != nil || !(math.Abs(n) < 1e15):
		return stored
	case (f.date || f.clock) && n >= 0 && n <= lastSerial:
		return f.formatTime(n, date1904)
	case f.unit == "%":
		n *= 100
	case f.cents:
		n = math.Round(significant(n*100)) / 100
	}
	text := strconv.FormatFloat(significant(n), 'f', -1, 64)
	if n >= 0 && len(text) < f.digits {
		text = strings.Repeat("0", f.digits-len(text)) + text
	}
	if f.unit != "" {
		text += " " + f.unit
	}
	return text
}

// significant rounds to the 15 digits that spreadsheets show, which turns 48.299999999999997 into 48.3.
func significant(n float64) float64 {
	if n != math.Trunc(n) {
		n, _ = strconv.ParseFloat(strconv.FormatFloat(n, 'e', 14, 64), 64)
	}
	return n
}

// formatTime formats a serial date, which counts days since the epoch of the workbook.
func (f cellFormat) formatTime(serial float64, date1904 bool) string {
	const secondsPerDay = 24 * 60 * 60
	epoch := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)
	switch {
	case date1904:
		epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	case serial < 60: // the 1900 system counts a 29 February 1900, which did not exist
		epoch = epoch.AddDate(0, 0, 1)
	}
	seconds := int64(math.Round(serial * secondsPerDay))
	layout := ""
	if f.date || serial >= 1 {
		layout = time.DateOnly
	}
	switch {
	case f.seconds || seconds%60 != 0:
		layout += " 15:04:05"
	case f.clock || seconds%secondsPerDay != 0:
		layout += " 15:04"
	}
	return time.Unix(epoch.Unix()+seconds, 0).UTC().Format(strings.TrimSpace(layout))
}
