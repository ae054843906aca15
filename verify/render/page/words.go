package page

import (
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/record"
)

// clean replaces invisible and text-direction characters in untrusted text with escape sequences. It does not escape
// HTML, because the template does that.
func clean(s string) string {
	ok := func(r rune) bool {
		return r == ' ' || r != unicode.ReplacementChar && unicode.IsGraphic(r) && !unicode.Is(unicode.Zs, r)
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

// utc formats a time given in Unix milliseconds.
func utc(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05") + " UTC" }

// utcSeconds formats a time given in Unix seconds.
func utcSeconds(s int64) string {
	if s == 0 {
		return "an unknown time"
	}
	return utc(s * 1000)
}

// happened formats an event time at the precision that its author gave.
func happened(r *record.Record) string {
	zone := " UTC" + r.EventTime.Format("-07:00")
	if strings.HasSuffix(zone, "+00:00") {
		zone = " UTC"
	}
	switch r.Precision {
	case "date":
		return r.EventTime.Format("2006-01-02") + ", to the day (" + strings.TrimSpace(zone) + ")"
	case "minute":
		return r.EventTime.Format("2006-01-02 15:04") + zone
	}
	return r.EventTime.Format("2006-01-02 15:04:05") + zone
}

// span formats a non-negative duration in its two largest units. A duration of 30 days or more is shown in whole
// days.
func span(seconds int64) string {
	if days := seconds / 86400; days >= 30 {
		return count(days, "day")
	}
	units := []struct {
		n    int64
		name string
	}{{86400, "day"}, {3600, "hour"}, {60, "minute"}, {1, "second"}}
	for i, u := range units {
		if seconds < u.n && u.n > 1 {
			continue
		}
		s := count(seconds/u.n, u.name)
		if i+1 < len(units) {
			if rest := seconds % u.n / units[i+1].n; rest > 0 {
				s += " " + count(rest, units[i+1].name)
			}
		}
		return s
	}
	return ""
}

// count formats a number with a noun, such as "1 day" or "2,000 records".
func count(n int64, thing string) string {
	if n != 1 {
		thing += "s"
	}
	return record.Thousands(n) + " " + thing
}

// words replaces the underscores in a code with spaces.
func words(code string) string { return strings.ReplaceAll(code, "_", " ") }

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

// unbroken keeps numbers and their units on one line.
func unbroken(mileage string) string {
	return strings.NewReplacer(" km", "\u00a0km", " mi", "\u00a0mi").Replace(mileage)
}
