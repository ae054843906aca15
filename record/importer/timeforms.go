package importer

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// timeRewrites convert regional notations to the forms that parseMoment reads. They are applied in order.
var timeRewrites = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`[\s\x{a0}\x{202f}]+`), " "},
	{regexp.MustCompile(`^'`), ""}, // a spreadsheet's marker for text
	{regexp.MustCompile(`^(?i:(mon|tues?|wed(nes)?|thu(rs?)?|fri|sat(ur)?|sun)(day)?|mo|di|mi|do|fr|sa|so|` +
		`(mon|diens|donners|frei|sams|sonn)tag|mittwoch|(lun|mar|mercre|jeu|vendre|same)di|dimanche)\.?,? `), ""},
	{regexp.MustCompile(`^(\d{4}) ?[年년] ?(\d\d?) ?[月월] ?(\d\d?) ?[日일] ?`), "$1-$2-$3 "},
	{regexp.MustCompile(`^(\d+) ?([./-]) ?(\d+) ?([./-]) ?(\d+)( ?[rг]\.)?`), "$1$2$3$4$5"},     // 14. 3. 2024
	{regexp.MustCompile(`^(\d{4}):(\d\d):(\d\d) `), "$1-$2-$3 "},                                // EXIF
	{regexp.MustCompile(`^((?:19|20)\d{6})[T _]?(\d\d)(\d\d)(\d\d)($|[Z+-])`), "$1 $2:$3:$4$5"}, // 20240314T101500Z
	{regexp.MustCompile(` (at|um|à|às|om|alle|kl\.?|klo|-) (\d\d?[:.h]\d\d)`), " $2"},           // at 10:15
	{regexp.MustCompile(` ?(Uhr|uur|hrs)$`), ""},                                                // 10:15 Uhr
	{regexp.MustCompile(`^(.{6,}) (\d\d?)\.(\d\d)\.(\d\d)$`), "$1 $2:$3:$4"},                    // 10.15.30
	{regexp.MustCompile(`^(.{6,}) (\d\d?)[.h](\d\d)$`), "$1 $2:$3"},                             // 10.15, 10h15
	{regexp.MustCompile(`(:\d\d:\d\d),(\d)`), "$1.$2"},                                          // 10:15:30,250
	{regexp.MustCompile(`(:\d\d.*[+-]\d\d:?\d\d) ?(\([\w ]+\)|\[[\w/]+\]|[A-Z]{3,5})$`), "$1"},  // +0100 (CET)
	{regexp.MustCompile(`(?:UTC|GMT) ?([+-])(\d)(:\d\d)?$`), "${1}0$2$3"},                       // GMT+1
	{regexp.MustCompile(`(?:UTC|GMT) ?([+-])`), "$1"},                                           // GMT+01:00
	{regexp.MustCompile(`^([A-Za-z]{3} \d\d?) (\d\d:\d\d:\d\d(?: \S+)?) (\d{4})$`), "$1 $3 $2"}, // date(1)
	{regexp.MustCompile(` ?\(?(?i:UTC|GMT)\)?$`), " Z"},
}

// plainTime matches the common notations, which need no rewriting.
var plainTime = regexp.MustCompile(`^\d+[./-]\d+[./-]\d+([T ]\d+:[\d:.+-]+(Z| [AP]M)?)?$`)

func normaliseTime(s string) string {
	if plainTime.MatchString(s) {
		return s
	}
	for _, r := range timeRewrites {
		s = r.pattern.ReplaceAllString(s, r.replacement)
	}
	return strings.TrimSpace(s)
}

// fromEpoch converts Unix time in seconds or milliseconds to RFC 3339. It returns other text unchanged.
func fromEpoch(s string) string {
	whole, _, _ := strings.Cut(s, ".")
	if !isNumber(whole) || len(whole) != 10 && len(whole) != 13 {
		return s
	}
	seconds, _ := strconv.ParseInt(whole[:10], 10, 64)
	return time.Unix(seconds, 0).UTC().Format(time.RFC3339)
}

// cutAbbreviation removes a time zone abbreviation such as CEST from the end of a time of day.
func cutAbbreviation(clock string) (rest, abbreviation string) {
	rest = strings.TrimRight(clock, "ABCDEFGHIJKLMNOPQRSTUVWXYZ")
	if len(clock)-len(rest) < 3 || !strings.HasSuffix(rest, " ") {
		return clock, ""
	}
	return strings.TrimSpace(rest), clock[len(rest):]
}

// abbreviatedOffset returns the UTC offset for a time zone abbreviation, provided that the given zone uses the
// abbreviation at time c. The zone is needed because abbreviations are ambiguous: IST is used in India, Ireland and
// Israel.
func abbreviatedOffset(abbreviation string, c clock, zone *time.Location) (string, error) {
	if zone != nil {
		for _, shift := range []time.Duration{0, -time.Hour, time.Hour} { // also try both sides of a clock change
			if name, seconds := c.in(zone).Add(shift).Zone(); name == abbreviation {
				return offsetText(seconds)
			}
		}
	}
	return "", fmt.Errorf("the time zone %.10q is not in use on that date in the zone given with --zone", abbreviation)
}
