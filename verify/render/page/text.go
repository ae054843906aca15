package page

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
)

// clean replaces invisible and text-direction characters in untrusted text with escape sequences. It retains the
// non-breaking spaces of French text. It does not escape HTML, because the template does that.
func clean(s string) string {
	ok := func(r rune) bool {
		return r == ' ' || r == '\u00a0' || r == '\u202f' ||
			r != unicode.ReplacementChar && unicode.IsGraphic(r) && !unicode.Is(unicode.Zs, r)
	}
	if strings.IndexFunc(s, func(r rune) bool { return !ok(r) }) < 0 {
		return s
	}
	var b strings.Builder
	for _, r := range s {
		switch {
		case ok(r):
			b.WriteRune(r)
		case unicode.Is(unicode.Zs, r), r == '\n', r == '\t':
			b.WriteByte(' ')
		default:
			fmt.Fprintf(&b, "\\u%04x", r)
		}
	}
	return b.String()
}

// heading cleans a phrase and capitalises it.
func heading(phrase string) string { return locale.Capitalise(clean(phrase)) }

// sentence is like heading, and adds a full stop.
func sentence(phrase string) string {
	if phrase == "" {
		return ""
	}
	return strings.TrimSuffix(heading(phrase), ".") + "."
}

var distanceUnit = regexp.MustCompile(`(\d) (km|mi)\b`)

// unbroken keeps numbers and their units on one line.
func unbroken(text string) string { return distanceUnit.ReplaceAllString(text, "$1\u00a0$2") }

// utc formats a time given in Unix milliseconds.
func utc(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.DateTime) + " UTC" }

// utcSeconds formats a time given in Unix seconds.
func (r *reporter) utcSeconds(s int64) string {
	if s == 0 {
		return r.T("report.time.unknown")
	}
	return utc(s * 1000)
}

// dayText formats a day given in days since 1970.
func dayText(day int64) string { return time.Unix(day*daySeconds, 0).UTC().Format(time.DateOnly) }

// happened formats an event time at the precision that its author gave.
func (r *reporter) happened(rec *record.Record) string {
	zone := strings.TrimSuffix("UTC"+rec.EventTime.Format("-07:00"), "+00:00")
	switch rec.Precision {
	case "date":
		return r.T("entry.day_only", "date", rec.EventTime.Format(time.DateOnly), "zone", zone)
	case "minute":
		return rec.EventTime.Format("2006-01-02 15:04 ") + zone
	}
	return rec.EventTime.Format(time.DateTime) + " " + zone
}

// span formats a non-negative duration in its two largest units. A duration of 30 days or more is shown in whole
// days.
func (r *reporter) span(seconds int64) string {
	if days := seconds / daySeconds; days >= 30 {
		return r.Plural("count.days", days)
	}
	units := []struct {
		seconds int64
		id      string
	}{{daySeconds, "count.days"}, {3600, "report.hours"}, {60, "report.minutes"}, {1, "report.seconds"}}
	for len(units) > 1 && seconds < units[0].seconds {
		units = units[1:]
	}
	text := r.Plural(units[0].id, seconds/units[0].seconds)
	if len(units) > 1 {
		if rest := seconds % units[0].seconds / units[1].seconds; rest > 0 {
			text += " " + r.Plural(units[1].id, rest)
		}
	}
	return text
}

// ranges formats numbers as ranges, such as "1 to 3, 7".
func (r *reporter) ranges(numbers []int) string {
	slices.Sort(numbers)
	var parts []string
	for first := 0; first < len(numbers); {
		last := first
		for last+1 < len(numbers) && numbers[last+1] == numbers[last]+1 {
			last++
		}
		text := strconv.Itoa(numbers[first])
		if last > first {
			text = r.T("report.range", "from", text, "to", strconv.Itoa(numbers[last]))
		}
		parts, first = append(parts, text), last+1
	}
	return locale.List(parts...)
}

// quote quotes an argument for a POSIX shell.
func quote(s string) string {
	plain := func(r rune) bool {
		return r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("._-/", r))
	}
	if s != "" && s[0] != '-' && strings.IndexFunc(s, func(r rune) bool { return !plain(r) }) < 0 {
		return s
	}
	if strings.HasPrefix(s, "-") {
		s = "./" + s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
