package answers

import (
	"cmp"
	"math"
	"slices"
)

// A service is due soon from NoticeDays before its date, or from noticeKM before its distance.
const (
	NoticeDays = 30
	noticeKM   = 1000

	// usualKMPerDay orders the services of a vehicle whose pace is unknown. It never produces a date.
	usualKMPerDay = 41
)

// OpenService is a service that is not recorded as done. It is due on a day or at a distance, whichever comes first.
type OpenService struct {
	Author     string   `json:"author"`         // the member that published the plan or gave the advice
	Plan       string   `json:"plan,omitempty"` // empty for a workshop's advice
	Operations []string `json:"op_codes,omitempty"`

	State string `json:"state"`          // Overdue, Due, Unclear or Ahead
	Soon  bool   `json:"soon,omitempty"` // the service is overdue, due, or due soon

	Day        string `json:"day,omitempty"`
	LastDay    string `json:"last_day,omitempty"`     // Day plus the tolerance
	KM         int64  `json:"km,omitempty"`           // total distance; 0 if there is no such limit or it is unknown
	OdometerKM int64  `json:"odometer_km,omitempty"`  // KM as the current odometer will show it
	Expected   string `json:"expected_day,omitempty"` // estimated day of reaching KM; empty if Day comes first
}

// Reached reports whether the records show that the service is due or overdue. An estimate never shows that.
func (s OpenService) Reached() bool { return s.State == Due || s.State == Overdue }

// Date returns the day on which the service falls due, which may be an estimate, as seen on the given day. It is
// empty if it is unknown, as it is for a service whose distance was reached before its date.
func (s OpenService) Date(today string) string {
	if s.Reached() && s.Day > today {
		return ""
	}
	return cmp.Or(s.Expected, s.Day)
}

// reach advances the state, given whether a limit is reached and whether its tolerance is exceeded.
func (s *OpenService) reach(reached, exceeded bool) {
	switch {
	case exceeded:
		s.State, s.Expected = Overdue, ""
	case reached && s.State != Overdue:
		s.State, s.Expected = Due, ""
	}
}

// Schedule lists a vehicle's open services, most urgent first. The first one decides the vehicle's state. An empty
// schedule means that no service is known, not that none is needed.
type Schedule []OpenService

// On returns the schedule as it is on the given day if nothing further has been recorded.
func (schedule Schedule) On(day string) Schedule {
	schedule = slices.Clone(schedule)
	notice := days(day, NoticeDays)
	for i := range schedule {
		s := &schedule[i]
		if s.Day != "" {
			s.reach(day >= s.Day, day > s.LastDay)
		}
		date := s.Date(day)
		s.Soon = s.Soon || s.Reached() || date != "" && date <= notice
	}
	slices.SortStableFunc(schedule, func(a, b OpenService) int { return b.urgency() - a.urgency() })
	return schedule
}

func (s OpenService) urgency() int {
	switch {
	case s.State == Overdue:
		return 3
	case s.State == Due:
		return 2
	case s.Soon:
		return 1
	}
	return 0
}

// Outstanding returns every open service: one for each interval of the manufacturer's plans, and the one that a
// workshop last advised, unless the vehicle has had maintenance since. Neither source overrides the other.
//
// The argument km is a total distance that the history does not show yet, such as the mileage entered at check-in.
// Pass 0 to use only the history.
func (a *Answers) Outstanding(km int64) Schedule {
	limits := a.limits()
	for i := range limits {
		l := &limits[i]
		if l.OdometerKM = l.KM; l.measurable && l.KM > a.offsetKM {
			l.OdometerKM -= a.offsetKM
		}
		l.measure(a.AsOf, cmp.Or(km, a.latestKM))
	}
	// Without a date or a known mileage, the lower distance comes first.
	distance := func(l limit) int64 { return cmp.Or(l.KM, math.MaxInt64) }
	slices.SortStableFunc(limits, func(a, b limit) int {
		return cmp.Or(cmp.Compare(a.daysLeft, b.daysLeft), cmp.Compare(distance(a), distance(b)))
	})
	var schedule Schedule
	for _, l := range limits {
		schedule = append(schedule, l.OpenService)
	}
	return schedule.On(a.AsOf)
}

// limit is an open service with the working state that is needed to evaluate it.
type limit struct {
	OpenService
	toleranceKM int64
	measurable  bool  // KM can be compared with the current odometer
	daysLeft    int64 // a rough figure, only for ordering
}

func (a *Answers) limits() (limits []limit) {
	for _, p := range a.Plans {
		for _, interval := range p.Intervals {
			if len(interval.Services) == 0 {
				continue
			}
			s := interval.Services[len(interval.Services)-1]
			limits = append(limits, limit{toleranceKM: interval.ToleranceKM, measurable: interval.measurable,
				OpenService: OpenService{
					Author: p.Author, Plan: p.Plan, Operations: interval.Operations, State: s.Outcome,
					Day: s.DueDay, LastDay: days(s.DueDay, interval.ToleranceDays),
					KM: *cmp.Or(s.DueKM, new(int64)), Expected: s.Expected,
				}})
		}
	}
	if n := a.Next; n != nil && n.Since == "" {
		limits = append(limits, limit{measurable: n.measurable, OpenService: OpenService{
			Author: n.Author, State: n.Outcome, Day: n.Day, LastDay: n.Day,
			KM: cmp.Or(n.totalKM, n.KM), Expected: n.Expected,
		}})
	}
	return limits
}

// measure compares the limit with the vehicle's total distance, which is 0 if it is unknown.
func (l *limit) measure(today string, km int64) {
	l.daysLeft = math.MaxInt64
	if date := cmp.Or(l.Expected, l.Day); date != "" {
		l.daysLeft = between(today, date)
	}
	if !l.measurable || km == 0 {
		return
	}
	left := l.KM - km
	if l.Expected == "" || left <= 0 {
		l.daysLeft = min(l.daysLeft, left/usualKMPerDay)
	}
	l.Soon = left <= noticeKM
	l.reach(left <= 0, left < -l.toleranceKM)
}
