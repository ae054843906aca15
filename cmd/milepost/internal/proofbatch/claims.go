package proofbatch

import (
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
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
	when  time.Time
	file  string // path of the vehicle's latest verified file; "" if there is none
}

// compare returns the claims with their results.
func compare(claims []Claim, r *verify.Report) []Claim {
	if len(claims) == 0 {
		return nil
	}
	check, results := buyer.ClaimChecker(r), make([]Claim, len(claims))
	for i, c := range claims {
		c.Result = claimUnknown
		if x := check(c.value, c.when); x != nil {
			c.Result, c.DifferenceKM, c.ComparedDate = x.Comparison, &x.DifferenceKM, x.ReadingDate.Format(time.DateOnly)
		}
		results[i] = c
	}
	return results
}
