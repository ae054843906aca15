package importer

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/importer/zones"
)

// ParseZone returns the IANA time zone of a name such as Europe/London. The
// machine's own zone ("Local", or no name) is refused: what a file says must
// not depend on where it is imported. The error's code is import_zone.
func ParseZone(name string) (*time.Location, error) {
	bad := func(why string) (*time.Location, error) {
		return nil, fault.New("import_zone", "", fmt.Sprintf("%.60q %s", name, why)).
			WithHint("name the zone of the place where the odometer was read, such as Europe/London or America/Chicago")
	}
	if name == "" || name == "Local" {
		return bad("names no time zone")
	}
	zone, err := zones.Load(name)
	if err != nil {
		return bad("is no time zone of the IANA list")
	}
	return zone, nil
}

// moment is when a reading was taken, as a record carries it.
type moment struct {
	text      string // YYYY-MM-DDThh:mm:ss and Z or ±hh:mm
	frozen    string // text as ids take it in, by a table of zones that never changes; "" if that is the same
	precision string // date, minute or second
	note      string // what was decided for an unclear time; mostly ""
}

// clock is a reading of calendar and clock, nowhere in particular.
type clock struct {
	year, month, day     int
	hour, minute, second int
}

func (c clock) String() string {
	return fmt.Sprintf("%04d-%02d-%02dT%02d:%02d:%02d", c.year, c.month, c.day, c.hour, c.minute, c.second)
}

// in returns the instant at which a place with this offset shows c.
func (c clock) in(zone *time.Location) time.Time {
	return time.Date(c.year, time.Month(c.month), c.day, c.hour, c.minute, c.second, 0, zone)
}

// parseMoment reads a date, or a date and a time behind it. Without an offset
// in the text the time is that of the zone; with none at all it is refused.
func parseMoment(s string, d *dates, zone *time.Location) (moment, error) {
	if s == "" {
		return moment{}, errNoDate
	}
	if d.epoch {
		s = fromEpoch(s)
	}
	text, rest := cutClock(normaliseTime(s))
	rest, abbreviation := cutAbbreviation(rest)
	day, err := d.day(text)
	if err != nil {
		return moment{}, err
	}
	c := clock{year: day.year, month: day.month, day: day.day}
	m := moment{precision: "date"}
	offset, dated := "", rest == ""
	if !dated {
		if offset, err = m.parseClock(rest, &c); err != nil {
			return moment{}, fmt.Errorf("%.40q is not understood: %w", s, err)
		}
	}
	if offset == "" && abbreviation != "" {
		if offset, err = abbreviatedOffset(abbreviation, c, zone); err != nil {
			return moment{}, err
		}
	}
	if offset == "" {
		if zone == nil {
			return moment{}, errors.New("the time has no zone, and no zone is given for the file")
		}
		seconds, err := m.locate(c, zone, dated)
		if err != nil {
			return moment{}, err
		}
		if offset, err = offsetText(seconds); err != nil {
			return moment{}, fmt.Errorf("%s in %s: %w", c, zone, err)
		}
		m.freeze(c, zone, offset)
	}
	m.text = c.String() + offset
	return m, nil
}

// freeze notes what the time was before a state changed its clocks for good. A
// time that did not exist then has the offset of before the change.
func (m *moment) freeze(c clock, zone *time.Location, offset string) {
	seconds, err := new(moment).locate(c, zones.Frozen(zone), true)
	if err != nil {
		return
	}
	if was, err := offsetText(seconds); err == nil && was != offset {
		m.frozen = c.String() + was
	}
}

// cutClock parts a date from the time of day, which begins with the digits
// before the first colon.
func cutClock(s string) (day, clock string) {
	at := strings.IndexByte(s, ':')
	if at < 0 {
		if at = strings.IndexByte(s, 'T'); at >= 8 && s[at-1] <= '9' { // 2024-01-02T09: a time, if no whole one
			return s[:at], s[at+1:] + " "
		}
		return s, ""
	}
	for at > 0 && s[at-1] >= '0' && s[at-1] <= '9' {
		at--
	}
	return strings.TrimRight(s[:at], "T ,\u00a0"), s[at:]
}

// parseClock reads h:mm or h:mm:ss, a fraction, which is cut off, AM or PM, and
// an offset, which it returns as records write it; "" if there is none.
func (m *moment) parseClock(s string, c *clock) (offset string, err error) {
	i := strings.IndexFunc(s, func(r rune) bool { return (r < '0' || r > '9') && r != ':' })
	rest := ""
	if i >= 0 {
		s, rest = s[:i], s[i:]
	}
	parts := strings.Split(s, ":")
	m.precision = map[int]string{2: "minute", 3: "second"}[len(parts)]
	if m.precision == "" {
		return "", errors.New("the time of day is not hh:mm or hh:mm:ss")
	}
	into := []*int{&c.hour, &c.minute, &c.second}
	for i, p := range parts {
		n, ok := digits(p, min(i+1, 2), 2)
		if !ok {
			return "", errors.New("minutes and seconds have two digits, as in 9:05")
		}
		if n > []int{23, 59, 59}[i] {
			return "", errors.New("there is no such time of day")
		}
		*into[i] = n
	}
	if strings.HasPrefix(rest, ".") && m.precision == "second" {
		fraction := strings.TrimLeft(rest[1:], "0123456789")
		if n := len(rest) - 1 - len(fraction); n == 0 || n > 9 {
			return "", errors.New("the fraction of a second has not 1 to 9 digits")
		} else if strings.Trim(rest[1:1+n], "0") != "" {
			m.note = "the fraction of a second was cut off"
		}
		rest = fraction
	}
	if half := halfDay.FindString(rest); half != "" {
		if c.hour < 1 || c.hour > 12 {
			return "", errors.New("with AM or PM the hours go from 1 to 12")
		}
		c.hour %= 12
		if strings.ContainsAny(half, "pP") {
			c.hour += 12
		}
		rest = rest[len(half):]
	}
	return parseOffset(strings.TrimSpace(rest))
}

var halfDay = regexp.MustCompile(`^[ \x{a0}\x{202f}]?(?i:[ap]\.?m\b\.?)`)

// parseOffset reads nothing, Z, ±hh:mm, ±hhmm or ±hh.
func parseOffset(s string) (string, error) {
	if s == "" || s == "Z" {
		return s, nil
	}
	hhmm := strings.Replace(s[1:], ":", "", 1)
	if len(hhmm) == 2 && len(s) == 3 {
		hhmm += "00"
	}
	n, ok := digits(hhmm, 4, 4)
	if !ok || s[0] != '+' && s[0] != '-' || len(s) == 6 && s[3] != ':' {
		return "", errors.New("after the time an offset such as +02:00 or Z is expected, AM or PM, or nothing")
	}
	seconds := n/100*3600 + n%100*60
	if n%100 > 59 {
		return "", errors.New("the offset has over 59 minutes")
	}
	if s[0] == '-' {
		seconds = -seconds
	}
	return offsetText(seconds)
}

func offsetText(seconds int) (string, error) {
	sign, abs := '+', seconds
	if seconds < 0 {
		sign, abs = '-', -seconds
	}
	switch {
	case seconds == 0:
		return "Z", nil
	case abs%60 != 0: // local mean times of before about 1930
		return "", errors.New("the offset from UTC was no whole number of minutes")
	case abs > 14*3600:
		return "", errors.New("the offset is over 14 hours")
	}
	return fmt.Sprintf("%c%02d:%02d", sign, abs/3600, abs/60%60), nil
}

// locate finds the offset from UTC, in seconds, at which the zone showed c.
// A time that the clocks skipped is refused. Of one that they showed twice
// the first is taken. The midnight of a date is never refused: where the
// clocks skipped it, it is the instant at which they did.
func (m *moment) locate(c clock, zone *time.Location, dated bool) (int, error) {
	shown := c.in(time.UTC).Unix()
	// time.Date leaves open which of two offsets it uses beside a change, but
	// it is always one of these two, so that the change bounds t's period.
	t := c.in(zone)
	for _, change := range bounds(t) {
		_, before := change.Add(-1).In(zone).Zone()
		_, after := change.In(zone).Zone()
		from, to := change.Unix()+int64(before), change.Unix()+int64(after)
		switch {
		case from <= shown && shown < to && dated:
			m.note = fmt.Sprintf("%s began later than 00:00 in %s, the clocks went forward", c.String()[:10], zone)
			return before, nil
		case from <= shown && shown < to:
			return 0, fmt.Errorf("%s did not exist in %s: the clocks went forward from %s to %s", c, zone,
				time.Unix(from, 0).UTC().Format("15:04"), time.Unix(to, 0).UTC().Format("15:04"))
		case to <= shown && shown < from:
			m.note = fmt.Sprintf("%s came twice in %s, the clocks went back; the first is taken", c, zone)
			return before, nil
		}
	}
	_, offset := t.Zone()
	return offset, nil
}

func bounds(t time.Time) []time.Time {
	var changes []time.Time
	start, end := t.ZoneBounds()
	for _, change := range []time.Time{start, end} {
		if !change.IsZero() {
			changes = append(changes, change)
		}
	}
	return changes
}

// digits reads a number of min to max digits and nothing else.
func digits(s string, min, max int) (int, bool) {
	if len(s) < min || len(s) > max || strings.Trim(s, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.Atoi(s)
	return n, err == nil
}
