package visits

import (
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/verify/judge"
)

// requiredConfirmations returns the warning codes that must appear in a reading's "confirmed" field before the log
// accepts this value.
func requiredConfirmations(value int64) []string {
	if value <= 1 || value == 999_999 {
		return []string{judge.WarnSentinel}
	}
	return nil
}

// compareWithLast compares a reading with the previous reading and returns a warning code, or "". It replaces the
// log's check during an outage, and uses the default limit on the distance per day.
func compareWithLast(last readmodel.Reading, value int64, unit string, now time.Time) string {
	km := (value*judge.Length(unit) - last.Value*judge.Length(last.Unit)) / judge.Length("KMT")
	days := max(0, int64(now.Sub(last.At).Hours())/24) + 1
	switch {
	case km < 0:
		return judge.WarnDrop
	case km > days*judge.DefaultParams()["rate_km_day"]:
		return judge.WarnRate
	case unit != last.Unit:
		return "unit_changed"
	}
	return ""
}

// likelyMileage guesses the intended mileage, assuming that the user typed a digit twice or swapped two digits. It
// returns the lowest plausible candidate, or 0 if there is none.
func likelyMileage(last readmodel.Reading, typed int64, unit string, now time.Time) (likely int64) {
	withoutRepeats := func(n int64) string { return string(slices.Compact(strconv.AppendInt(nil, n, 10))) }
	for _, c := range judge.Intended(typed, unit) {
		doubled := c.Kind == judge.ExtraDigit && withoutRepeats(c.Value) == withoutRepeats(typed)
		plausible := (doubled || c.Kind == judge.Transposed) && compareWithLast(last, c.Value, unit, now) == ""
		if plausible && (likely == 0 || c.Value < likely) {
			likely = c.Value
		}
	}
	return likely
}
