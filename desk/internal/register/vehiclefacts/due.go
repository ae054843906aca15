package vehiclefacts

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/forecast"
)

// These constants give the number of days before a due date from which an alert is shown.
const (
	dueNoticeDays   = 30
	coverNoticeDays = 60
)

// The kinds of work that can be due.
const (
	Service    = "service"
	Inspection = "inspection"
)

// Due is an outstanding service or inspection. It is due on a date or at a distance, whichever comes first.
type Due struct {
	Kind    string `json:"kind"`
	Day     string `json:"day,omitempty"`
	KM      int64  `json:"km,omitempty"`
	Reached bool   `json:"reached,omitempty"` // already due when the history was read
}

// Alert is something about a vehicle that needs attention.
type Alert struct {
	Text      i18n.Message
	Day       string // empty if unknown
	Estimated bool   // Day is estimated from the vehicle's daily distance
	Overdue   bool   // the records show that the item is overdue; never set from an estimate
}

// Dates estimates the range of dates on which an item becomes due. The item is due on the given day or at the given
// distance, whichever comes first. The range is empty if neither limit is known.
func (f *Facts) Dates(day string, km int64, now time.Time) forecast.Range[string] {
	dates := forecast.Range[string]{Low: day, Likely: day, High: day}
	if km == 0 {
		return dates
	}
	pace, ok := f.Pace(now)
	if !ok {
		return dates
	}
	reached, ok := pace.Reaches(float64(km))
	if !ok {
		return dates
	}
	first := func(at time.Time) string {
		projected := dayOf(at)
		return min(projected, cmp.Or(day, projected))
	}
	return forecast.Range[string]{Low: first(reached.Low), Likely: first(reached.Likely), High: first(reached.High)}
}

// Overdue reports whether the records show that the limit has been reached.
func (d Due) Overdue(now time.Time) bool { return d.Reached || d.Day != "" && d.Day < dayOf(now) }

// Next returns the most urgent item of a kind.
func (f *Facts) Next(kind string, now time.Time) (next Due, dates forecast.Range[string], ok bool) {
	for _, due := range f.Due {
		if due.Kind != kind {
			continue
		}
		candidate := f.Dates(due.Day, due.KM, now)
		if due.Overdue(now) {
			return due, candidate, true
		}
		if candidate.Likely != "" && (!ok || candidate.Likely < dates.Likely) {
			next, dates, ok = due, candidate, true
		}
	}
	return next, dates, ok
}

// DueSoon lists the open recalls, and the service and inspection if they are due within 30 days.
func (f *Facts) DueSoon(now time.Time) (alerts []Alert) {
	for _, kind := range []string{Inspection, Service} {
		due, dates, ok := f.Next(kind, now)
		alert := Alert{Text: i18n.M("fleet.due." + kind), Overdue: due.Overdue(now)}
		switch {
		case alert.Overdue && due.Day <= dayOf(now):
			alert.Day = due.Day
		case alert.Overdue: // overdue by distance, so the due date is unknown
		case ok && dates.Likely <= dayOf(now.AddDate(0, 0, dueNoticeDays)):
			alert.Day, alert.Estimated = dates.Likely, dates.Likely != due.Day
		default:
			continue
		}
		alerts = append(alerts, alert)
	}
	for _, campaign := range f.Recalls {
		alerts = append(alerts, Alert{Text: i18n.M("fleet.due.recall", "campaign", campaign)})
	}
	return alerts
}

// CoverAtRisk lists the warranties that end within 60 days, and those that may be void because a service was missed.
func (f *Facts) CoverAtRisk(now time.Time) (alerts []Alert) {
	for _, cover := range f.Covers {
		if cover.Ends < dayOf(now) {
			continue
		}
		ends, name := f.Dates(cover.Ends, cover.LimitKM, now).Likely, vehicles.CodeLabel("component", cover.Name)
		alert := Alert{Day: ends, Estimated: ends != cover.Ends}
		switch {
		case f.MissedService:
			alert.Text = i18n.M("fleet.cover.missed", "cover", name)
		case ends <= dayOf(now.AddDate(0, 0, coverNoticeDays)):
			alert.Text = i18n.M("fleet.cover.ends", "cover", name)
		default:
			continue
		}
		alerts = append(alerts, alert)
	}
	return alerts
}

// firstAlert returns the earliest time at which DueSoon or CoverAtRisk will return an alert. It returns zero if they
// never will.
func (f *Facts) firstAlert(now time.Time) time.Time {
	var times []time.Time
	add := func(day string, km int64, noticeDays int) {
		if at, err := time.Parse(time.DateOnly, f.Dates(day, km, now).Likely); err == nil {
			times = append(times, at.AddDate(0, 0, -noticeDays))
		}
	}
	for _, due := range f.Due {
		add(due.Day, due.KM, dueNoticeDays)
	}
	for _, cover := range f.Covers {
		add(cover.Ends, cover.LimitKM, coverNoticeDays)
	}
	if len(f.DueSoon(now))+len(f.CoverAtRisk(now)) > 0 {
		times = append(times, now)
	}
	if len(times) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(times, time.Time.Compare)
}

func dayOf(t time.Time) string { return t.Format(time.DateOnly) }
