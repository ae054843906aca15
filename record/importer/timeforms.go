package importer

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/scalar"
)

// fromEpoch converts Unix time in seconds or milliseconds to RFC 3339. It returns other text unchanged.
func fromEpoch(s string) string {
	whole, _, _ := strings.Cut(s, ".")
	if !scalar.IsDigits(whole) || len(whole) != 10 && len(whole) != 13 {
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
