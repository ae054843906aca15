package vehiclefacts

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/verify/answers"
)

// These constants give the number of days before a due date from which an alert is shown.
const (
	dueNoticeDays   = answers.NoticeDays
	coverNoticeDays = 60
)

// The kinds of Due. Their values are stored.
const (
	Inspection    = "inspection"
	legacyService = "service" // see Facts.upgrade
)

// Due is the next inspection.
type Due struct {
	Kind    string `json:"kind"`
	Day     string `json:"day,omitempty"`
	Reached bool   `json:"reached,omitempty"` // the latest inspection was failed
}

// Alert is something about a vehicle that needs attention.
type Alert struct {
	Text      i18n.Message
	Day       string // empty if unknown
	Estimated bool   // Day is estimated from the vehicle's daily distance
	Overdue   bool   // the records show that the item is overdue; never set from an estimate
	Failed    bool   // the item is overdue because an inspection was failed

	// Timing gives Day for a reader, and explains an estimate. It is zero if Text already includes the day.
	Timing i18n.Message
}

// Status returns the word for an overdue item.
func (a Alert) Status() i18n.Message {
	if a.Failed {
		return i18n.M("fleet.failed")
	}
	return i18n.M("fleet.overdue")
}

// timed sets the alert's Timing.
func (a Alert) timed(now time.Time) Alert {
	switch {
	case a.Day == "":
	case !a.Estimated:
		a.Timing = i18n.Value(i18n.Day(a.Day))
	case a.Day < dayOf(now):
		a.Timing = i18n.M("fleet.distance_reached", "day", i18n.Day(a.Day))
	default:
		a.Timing = i18n.M("fleet.distance_expected", "day", i18n.Day(a.Day))
	}
	return a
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

// NextInspection returns the next inspection, which is zero if none is recorded.
func (f *Facts) NextInspection(now time.Time) Alert {
	if len(f.Due) == 0 {
		return Alert{}
	}
	today, due := dayOf(now), f.Due[0]
	alert := Alert{Text: i18n.M("fleet.due.inspection"), Day: due.Day}
	if due.Reached {
		alert.Text, alert.Failed = i18n.M("fleet.due.retest"), true
	}
	if alert.Overdue = due.Reached || due.Day != "" && due.Day < today; alert.Overdue && due.Day > today {
		alert.Day = ""
	}
	return alert.timed(now)
}

// NextService returns the most urgent open service, which is zero if none is known.
func (f *Facts) NextService(now time.Time) answers.OpenService {
	if len(f.Services) == 0 {
		return answers.OpenService{}
	}
	return f.Services.On(dayOf(now))[0]
}

// DueSoon lists the open recalls, and the inspection and the next service if they are due soon.
func (f *Facts) DueSoon(now time.Time) (alerts []Alert) {
	inspection := f.NextInspection(now)
	if inspection.Overdue || inspection.Day != "" && inspection.Day <= dayOf(now.AddDate(0, 0, dueNoticeDays)) {
		alerts = append(alerts, inspection)
	}
	if service := f.NextService(now); service.Soon {
		limit := vehicles.ServiceLimitIn(cmp.Or(f.Unit, "KMT"), service)
		alert := Alert{
			Text: i18n.M("fleet.due.service", "limit", limit),
			Day:  service.Date(dayOf(now)), Estimated: service.Expected != "",
			Overdue: service.State == answers.Overdue,
		}
		if alert.Estimated {
			alert = alert.timed(now)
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
		ends := f.Dates(cover.Ends, cover.LimitKM, now).Likely
		name := vehicles.Capitalised(vehicles.CodeLabel("component", cover.Name))
		alert := Alert{Day: ends, Estimated: ends != cover.Ends}
		switch {
		case f.MissedService:
			alert.Text = i18n.M("fleet.cover.missed", "cover", name)
		case ends <= dayOf(now.AddDate(0, 0, coverNoticeDays)):
			alert.Text = i18n.M("fleet.cover.ends", "cover", name)
		default:
			continue
		}
		alerts = append(alerts, alert.timed(now))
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
		add(due.Day, 0, dueNoticeDays)
	}
	for _, service := range f.Services {
		add(service.Date(dayOf(now)), 0, dueNoticeDays)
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
