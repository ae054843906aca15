package importer

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/importer/zones"
)

// ParseZone returns the IANA time zone with a name such as Europe/London. It rejects "Local" and "", because the
// meaning of a file must not depend on the machine. Errors have the code import_zone.
func ParseZone(name string) (*time.Location, error) {
	bad := func(why string) (*time.Location, error) {
		return nil, fault.New("import_zone", "", fmt.Sprintf("%.60q %s", name, why)).
			WithHint("name the zone of the place where the odometer was read, such as Europe/London or America/Chicago")
	}
	if name == "" || name == "Local" {
		return bad("is not the name of a time zone")
	}
	zone, err := zones.Load(name)
	if err != nil {
		return bad("is not an IANA time zone")
	}
	return zone, nil
}

// moment is an event time in the form used by records.
type moment struct {
	text string // YYYY-MM-DDThh:mm:ss and Z or ±hh:mm
	// frozen is the same time as computed with the fixed time zone rules (tzdata 2025c) from which IDs are derived.
	// It is empty if it equals the text field.
	frozen    string
	precision string // date, minute or second
	note      string // how an unclear time was interpreted; usually ""
}

// clock is a date and time without a zone.
type clock struct {
	year, month, day     int
	hour, minute, second int
}

func (c clock) String() string {
	return fmt.Sprintf("%04d-%02d-%02dT%02d:%02d:%02d", c.year, c.month, c.day, c.hour, c.minute, c.second)
}

// in returns the instant that corresponds to the local time c in the given zone.
func (c clock) in(zone *time.Location) time.Time {
	return time.Date(c.year, time.Month(c.month), c.day, c.hour, c.minute, c.second, 0, zone)
}

// parseMoment parses a date with an optional time. A time without an offset is interpreted in zone, and is rejected
// if zone is nil.
func parseMoment(s string, d *dates, zone *time.Location) (moment, error) {
	if s == "" {
		return moment{}, errNoDate
	}
	if d.epoch {
		s = fromEpoch(s)
	}
	text, rest := cutClock(scalar.NormaliseTime(s))
	rest, abbreviation := cutAbbreviation(rest)
	day, err := d.day(text)
	if err != nil {
		return moment{}, err
	}
	c := clock{year: day.Year, month: day.Month, day: day.Day}
	m := moment{precision: "date"}
	offset, dated := "", rest == ""
	if !dated {
		if offset, err = m.parseClock(rest, &c); err != nil {
			return moment{}, fmt.Errorf("%.40q is not a valid time: %w", s, err)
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

// freeze sets m.frozen if the time zone rules used for IDs (tzdata 2025c) give a different offset. Under those
// rules, the local time may not exist because the clocks went forward. The offset from before the clock change is
// then used.
func (m *moment) freeze(c clock, zone *time.Location, offset string) {
	seconds, err := new(moment).locate(c, zones.Frozen(zone), true)
	if err != nil {
		return
	}
	if was, err := offsetText(seconds); err == nil && was != offset {
		m.frozen = c.String() + was
	}
}

// cutClock splits a date from its time of day, which starts with the digits before the first colon.
func cutClock(s string) (day, clock string) {
	at := strings.IndexByte(s, ':')
	if at < 0 {
		if at = strings.IndexByte(s, 'T'); at >= 8 && s[at-1] <= '9' { // an incomplete time, as in 2024-01-02T09
			return s[:at], s[at+1:] + " "
		}
		return s, ""
	}
	for at > 0 && s[at-1] >= '0' && s[at-1] <= '9' {
		at--
	}
	return strings.TrimRight(s[:at], "T ,\u00a0"), s[at:]
}

// parseClock parses h:mm or h:mm:ss into c, with optional fraction, AM or PM, and offset. It returns the offset in
// record form, or "".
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
		n, ok := scalar.Digits(p, min(i+1, 2), 2)
		if !ok {
			return "", errors.New("minutes and seconds must have two digits, as in 9:05")
		}
		if n > []int{23, 59, 59}[i] {
			return "", errors.New("there is no such time of day")
		}
		*into[i] = n
	}
	if strings.HasPrefix(rest, ".") && m.precision == "second" {
		fraction := strings.TrimLeft(rest[1:], "0123456789")
		if n := len(rest) - 1 - len(fraction); n == 0 || n > 9 {
			return "", errors.New("the fraction of a second must have 1 to 9 digits")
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

// parseOffset parses an empty string, Z, ±hh:mm, ±hhmm or ±hh.
func parseOffset(s string) (string, error) {
	if s == "" || s == "Z" {
		return s, nil
	}
	hhmm := strings.Replace(s[1:], ":", "", 1)
	if len(hhmm) == 2 && len(s) == 3 {
		hhmm += "00"
	}
	n, ok := scalar.Digits(hhmm, 4, 4)
	if !ok || s[0] != '+' && s[0] != '-' || len(s) == 6 && s[3] != ':' {
		return "", errors.New("only AM or PM and an offset such as +02:00 or Z may follow the time")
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
	case abs%60 != 0: // local mean time, used until about 1930
		return "", errors.New("the offset from UTC was not a whole number of minutes")
	case abs > 14*3600:
		return "", errors.New("the offset is over 14 hours")
	}
	return fmt.Sprintf("%c%02d:%02d", sign, abs/3600, abs/60%60), nil
}

// locate returns the zone's offset from UTC at local time c, in seconds. It rejects a time that does not exist
// because the clocks went forward. If a time occurs twice because the clocks went back, it uses the first
// occurrence. If only a date is given and the clocks went forward at midnight, the day starts at the clock change.
func (m *moment) locate(c clock, zone *time.Location, dated bool) (int, error) {
	shown := c.in(time.UTC).Unix()
	// Near a clock change, time.Date may use either offset, so check both ends of the period that contains t.
	t := c.in(zone)
	for _, change := range bounds(t) {
		_, before := change.Add(-1).In(zone).Zone()
		_, after := change.In(zone).Zone()
		from, to := change.Unix()+int64(before), change.Unix()+int64(after)
		switch {
		case from <= shown && shown < to && dated:
			m.note = fmt.Sprintf("%s began later than 00:00 in %s, because the clocks went forward", c.String()[:10], zone)
			return before, nil
		case from <= shown && shown < to:
			return 0, fmt.Errorf("%s did not exist in %s: the clocks went forward from %s to %s", c, zone,
				time.Unix(from, 0).UTC().Format("15:04"), time.Unix(to, 0).UTC().Format("15:04"))
		case to <= shown && shown < from:
			m.note = fmt.Sprintf("%s occurred twice in %s, because the clocks went back; the first is used", c, zone)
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
