package words

import (
	"embed"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/judge"
)

//go:embed messages
var messages embed.FS

func init() { locale.Register(messages) }

// Printer formats findings for one reader.
type Printer struct {
	locale.Language
	Unit string // KMT or SMI; "" shows each mileage as it was entered
}

// Topic is a titled group of findings.
type Topic struct {
	Title string
	Lines []string
}

// Number formats an integer with thousands separators.
func (p Printer) Number(n int64) string { return locale.Number(n).Format(p.Language) }

// Convert converts an odometer value to the reader's unit, rounding half up, and returns the resulting unit. A value in
// an unknown unit is unchanged.
func (p Printer) Convert(value int64, unit string) (int64, string) {
	if !isUnit(p.Unit) || !isUnit(unit) || p.Unit == unit {
		return value, unit
	}
	return judge.In(p.Unit, value*judge.Length(unit)), p.Unit
}

func isUnit(unit string) bool { return unit == "KMT" || unit == "SMI" }

// Mileage formats an odometer value in the reader's unit, such as "84,210 km". A converted value is prefixed with ~.
func (p Printer) Mileage(value int64, unit string) string {
	if !isUnit(unit) {
		return p.Number(value)
	}
	converted, in := p.Convert(value, unit)
	text := locale.Distance{Value: converted, Unit: in}.Format(p.Language)
	if in != unit {
		return "~" + text
	}
	return text
}

func (p Printer) km(n int64) string { return p.Mileage(n, "KMT") }

// When formats a message if the condition holds, and returns "" otherwise.
func (p Printer) When(condition bool, id string, pairs ...string) string {
	if !condition {
		return ""
	}
	return p.T(id, pairs...)
}

// counted formats a message with a count, and returns "" if the count is not positive.
func (p Printer) counted(id string, count int64) string {
	if count <= 0 {
		return ""
	}
	return p.Plural(id, count)
}

// either returns "first or last", or whichever of the two is not empty.
func (p Printer) either(first, last string) string {
	if first == "" || last == "" {
		return first + last
	}
	return p.T("phrase.or", "first", first, "last", last)
}

// MemberKind names a kind of member, such as DLR.
func (p Printer) MemberKind(kind string) string { return p.Code("member", kind) }

// LogDay formats the day of a log time (Unix ms).
func LogDay(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.DateOnly) }

// Moment formats a log time (Unix ms) to the minute.
func Moment(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04") + " UTC" }

// ShortHash abbreviates a leaf hash.
func ShortHash(hash string) string { return hash[:min(12, len(hash))] }
