package vehiclefacts

import (
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Facts describes one vehicle. It is shared between requests and must not be modified. Dates have the form
// YYYY-MM-DD. Distances are total kilometres, including the distance shown on any replaced odometers.
type Facts struct {
	VIN     string      `json:"vin"`
	Make    string      `json:"make"`
	Model   string      `json:"model"`
	Fuel    string      `json:"fuel"`
	Year    int         `json:"year"` // year of first registration, or else the model year; 0 if unknown
	Unit    string      `json:"unit"` // the odometer's unit
	Verdict buyer.State `json:"verdict"`
	Marked  bool        `json:"marked,omitempty"` // true after a serious event such as a write-off or theft

	Doubt map[i18n.Language]string `json:"doubt,omitempty"` // explains a verdict other than Yes

	OwnedSince time.Time `json:"owned_since,omitzero"`
	SaleLogged time.Time `json:"sale_logged,omitzero"`

	Readings []forecast.Reading `json:"readings"` // undisputed readings, oldest first
	Visits   []Visit            `json:"visits"`   // oldest first
	Stays    []fleet.Stay       `json:"stays"`
	Services answers.Schedule   `json:"services"`
	Due      []Due              `json:"due"`    // at most one entry
	Covers   []Cover            `json:"covers"` // warranties in force when the history was read
	Recalls  []string           `json:"recalls"`
	Claims   []Claim            `json:"claims"`

	MissedService bool `json:"missed_service,omitempty"` // the manufacturer's plan was not followed

	daily atomic.Pointer[Daily]
}

// Visit is a completed workshop visit.
type Visit struct {
	At          time.Time `json:"at"`
	Workshop    string    `json:"workshop"`
	Repair      bool      `json:"repair,omitempty"` // neither maintenance, inspection nor recall
	FormerOwner bool      `json:"former_owner,omitempty"`
	Lines       []Line    `json:"lines"`
}

// Line is one line of a visit.
type Line struct {
	Work     string        `json:"work"`
	Cost     scalar.Amount `json:"cost,omitzero"`
	Unpriced bool          `json:"unpriced,omitempty"` // the customer paid an amount that the desk does not know
}

// Cover is a warranty.
type Cover struct {
	Name    string `json:"name"`
	Ends    string `json:"ends"`
	LimitKM int64  `json:"limit_km,omitempty"`
}

// Claim is a warranty claim that the desk's member filed during the current ownership.
type Claim struct {
	ID          string    `json:"id"`
	Opened      time.Time `json:"opened"`
	State       string    `json:"state"`
	Reason      string    `json:"reason,omitempty"` // reason code in the manufacturer's latest decision
	AppealUntil time.Time `json:"appeal_until,omitzero"`
	ReplacedBy  string    `json:"replaced_by,omitempty"`
}

// upgrade converts the services in facts that an earlier version stored. They serve until the history has been read again.
func (f *Facts) upgrade() {
	f.Due = slices.DeleteFunc(f.Due, func(due Due) bool {
		if due.Kind != legacyService {
			return false
		}
		service := answers.OpenService{State: answers.Unclear, Day: due.Day, LastDay: due.Day}
		if due.Reached {
			service.State = answers.Overdue
		}
		f.Services = append(f.Services, service)
		return true
	})
}

// Name returns the make and model, or "" if they are unknown.
func (f *Facts) Name() string { return strings.TrimSpace(f.Make + " " + f.Model) }

// SoldSince reports whether a sale was logged after the vehicle was assigned to a client. Such a sale ends the
// client's access.
func (f *Facts) SoldSince(assigned time.Time) bool { return f.SaleLogged.After(assigned) }

// Pace measures the vehicle's recent use. It returns false if the mileage is known to be wrong.
func (f *Facts) Pace(now time.Time) (forecast.Pace, bool) {
	pace, ok := forecast.MeasurePace(f.Readings, now)
	return pace, ok && f.Verdict != buyer.No
}

// Experience summarises the vehicle's repairs by work type. Only visits determine the observation period, because
// odometer readings alone do not show that repairs were being recorded.
func (f *Facts) Experience(now time.Time) (forecast.Experience, bool) {
	events := make([]forecast.Event, 0, 64)
	for _, visit := range f.Visits {
		for _, line := range visit.Lines {
			event := forecast.Event{At: visit.At}
			if visit.Repair {
				event.Kind = line.Work
			}
			events = append(events, event)
		}
	}
	return forecast.Observe(events, now)
}

// DistanceAt estimates the total distance at the given time by interpolating between readings. It does not
// extrapolate before the first reading or after the last.
func (f *Facts) DistanceAt(at time.Time) float64 {
	next, _ := slices.BinarySearchFunc(f.Readings, at, func(r forecast.Reading, at time.Time) int {
		return r.At.Compare(at)
	})
	switch {
	case len(f.Readings) == 0:
		return 0
	case next == 0:
		return f.Readings[0].KM
	case next == len(f.Readings):
		return f.Readings[next-1].KM
	}
	before, after := f.Readings[next-1], f.Readings[next]
	return before.KM + (after.KM-before.KM)*float64(at.Sub(before.At))/float64(after.At.Sub(before.At))
}
