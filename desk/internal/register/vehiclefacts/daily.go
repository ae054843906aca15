package vehiclefacts

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/verify/answers"
)

// Daily holds findings that are derived from a vehicle's facts and the current date, and can therefore be cached for
// a day. It must not be modified.
type Daily struct {
	Due, Cover []Alert
	Experience forecast.Experience
	Observed   bool // true if the Experience field is valid
	Unclear    bool // the records do not show whether one of the services is due

	year, yearDay int
}

// Today returns the findings for the current date. It caches them, because fleet pages need them for every vehicle.
func (f *Facts) Today(now time.Time) *Daily {
	year, yearDay := now.Year(), now.YearDay()
	if d := f.daily.Load(); d != nil && d.year == year && d.yearDay == yearDay {
		return d
	}
	d := &Daily{Due: f.DueSoon(now), Cover: f.CoverAtRisk(now), year: year, yearDay: yearDay}
	d.Experience, d.Observed = f.Experience(now)
	d.Unclear = slices.ContainsFunc(f.Services.On(dayOf(now)), func(s answers.OpenService) bool {
		return s.State == answers.Unclear
	})
	f.daily.Store(d)
	return d
}
