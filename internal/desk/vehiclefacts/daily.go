package vehiclefacts

import (
	"time"

	"github.com/milepost-log/milepost/internal/forecast"
)

// Daily holds the findings about a vehicle that change only with its facts or the date. It must not be modified.
type Daily struct {
	Due, Cover []Alert
	Experience forecast.Experience
	Observed   bool // Experience is valid

	year, yearDay int
}

// Today returns the day's findings. It computes them once, because fleet pages need them for every vehicle.
func (f *Facts) Today(now time.Time) *Daily {
	year, yearDay := now.Year(), now.YearDay()
	if d := f.daily.Load(); d != nil && d.year == year && d.yearDay == yearDay {
		return d
	}
	d := &Daily{Due: f.DueSoon(now), Cover: f.CoverAtRisk(now), year: year, yearDay: yearDay}
	d.Experience, d.Observed = f.Experience(now)
	f.daily.Store(d)
	return d
}
