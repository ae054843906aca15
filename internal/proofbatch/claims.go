package proofbatch

import (
	"time"

	"github.com/milepost-log/milepost/internal/mileage"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Results for a claim that could not be compared. The others are consistent, lower and higher.
const (
	claimInvalid = "invalid" // the row has no usable VIN, mileage or date
	claimNoFile  = "no_file" // the folder has no verified file for the vehicle
	claimUnknown = "unknown" // the history has no reading, or records are withheld
)

// Claim is a mileage that somebody stated for a vehicle on a day, and the result of comparing it with the history.
type Claim struct {
	Line      int    `json:"line"` // in the table of claims
	Reference string `json:"reference,omitempty"`
	VIN       string `json:"vin"`
	Date      string `json:"date,omitempty"`
	KM        *int64 `json:"km,omitempty"`

	Result       string `json:"result"`
	DifferenceKM *int64 `json:"difference_km,omitempty"` // distance between the claim and the compared reading
	ComparedDate string `json:"compared_date,omitempty"` // date of the compared reading
	Error        string `json:"error,omitempty"`         // why the row is invalid

	value judge.Value
	day   int64
	file  string // path of the vehicle's latest verified file; "" if there is none
}

// compare returns the claims with their results.
func compare(claims []Claim, r *verify.Report) []Claim {
	if len(claims) == 0 {
		return nil
	}
	analysis, results := mileage.Analyse(r.Found, r.Results), make([]Claim, len(claims))
	for i, c := range claims {
		c.Result = claimUnknown
		// A withheld reading could contradict a claim that agrees with the visible ones.
		x := analysis.CompareClaim(c.value, c.day)
		if x != nil && (r.Withheld == 0 || x.Comparison != mileage.DashboardConsistent) {
			c.Result, c.DifferenceKM = string(x.Comparison), new(judge.In("KMT", max(x.Difference, -x.Difference)))
			c.ComparedDate = mileage.Date(x.Reading.Day).Format(time.DateOnly)
		}
		results[i] = c
	}
	return results
}
