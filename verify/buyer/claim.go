package buyer

import (
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// ClaimResult compares a mileage that somebody stated for a past day with a vehicle's history.
type ClaimResult struct {
	Comparison   string    // "consistent", "lower" or "higher"
	DifferenceKM int64     // distance between the stated mileage and the compared reading; never negative
	ReadingDate  time.Time // day of the reading with which the mileage conflicts, or else of the nearest reading
}

// ClaimChecker analyses a verified history once, and returns a function that compares stated mileages with it. The
// function returns nil if there is no reading, or if withheld records could contradict a claim that appears consistent.
func ClaimChecker(r *verify.Report) func(stated judge.Value, date time.Time) *ClaimResult {
	analysis := mileage.Analyse(r.Found, r.Results)
	return func(stated judge.Value, date time.Time) *ClaimResult {
		x := analysis.CompareClaim(stated, mileage.Day(date))
		if x == nil || r.Withheld > 0 && x.Comparison == mileage.DashboardConsistent {
			return nil
		}
		return &ClaimResult{
			Comparison:   string(x.Comparison),
			DifferenceKM: judge.In("KMT", max(x.Difference, -x.Difference)),
			ReadingDate:  mileage.Date(x.Reading.Day),
		}
	}
}
