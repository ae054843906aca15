package answers

import (
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Outcomes of a scheduled service.
const (
	Met     = "met"     // done within both the time limit and the distance limit
	Late    = "late"    // done, later than the plan and its tolerance allow
	Unclear = "unclear" // the records do not show whether the service was on time or is due
	Ahead   = "ahead"   // not done, and not due yet
	Due     = "due"     // due and not recorded as done, but still within the tolerance
	Overdue = "overdue" // not recorded as done, and the tolerance is exceeded
)

// Plan describes a service plan and how well the vehicle has followed it.
type Plan struct {
	Plan      string     `json:"plan"`
	Author    string     `json:"author" doc:"the manufacturer that published the plan"`
	Central   bool       `json:"central,omitempty" doc:"the author is central support, because the file shows no manufacturer"`
	Record    string     `json:"record" doc:"leaf hash of the service.plan"`
	Begins    string     `json:"begins,omitempty" doc:"day from which months count: first registration or first sale; absent where neither is shown"`
	Intervals []Interval `json:"intervals"`
}

// Interval is one service interval of a plan. The interval restarts whenever all its operations have been completed.
type Interval struct {
	No            int       `json:"no" doc:"zero-based position in the plan, as in warranty.status"`
	KM            int64     `json:"km,omitempty"`
	Months        int64     `json:"months,omitempty"`
	ToleranceKM   int64     `json:"tolerance_km,omitempty"`
	ToleranceDays int64     `json:"tolerance_days,omitempty"`
	Operations    []string  `json:"op_codes"`
	Services      []Service `json:"services" doc:"completed services in order, followed by the outstanding one"`
	Earlier       int       `json:"earlier,omitempty" doc:"number of earlier services omitted from the list, which is limited to 200"`

	measurable bool // the outstanding service's DueKM can be compared with the current odometer
}

// Service is one scheduled service, due at a date or a distance, whichever comes first.
type Service struct {
	Outcome string `json:"outcome" enum:"met|late|unclear|ahead|due|overdue"`
	DueDay  string `json:"due_day,omitempty"`
	DueKM   *int64 `json:"due_km,omitempty"`
	Day     string `json:"day,omitempty" doc:"when it was done"`
	KM      *int64 `json:"km,omitempty" doc:"distance at which it was done"`
	Record  string `json:"record,omitempty" doc:"leaf hash of the visit that completed it"`
	Days    int64  `json:"late_days,omitempty" doc:"beyond the tolerance"`
	OverKM  int64  `json:"late_km,omitempty" doc:"beyond the tolerance"`

	Expected string `json:"expected_day,omitempty" doc:"estimated date of reaching due_km; absent if due_day comes first"`
}

// plans compares the history with the latest version of each plan that matches the vehicle.
func (h *history) plans() (out []Plan, more int) {
	var names []string
	newest := map[string]int{}
	for i, n := range h.in.Notices {
		if n.Record == nil || n.Record.Type != rectype.ServicePlan ||
			!slices.Contains(h.in.Makers, n.Record.Author) || !record.PlanFits(n.Record, h.in.VIN) {
			continue
		}
		name := n.Record.Author + "\n" + n.Record.Body.Get("plan").Str
		if _, seen := newest[name]; !seen {
			names = append(names, name)
		}
		newest[name] = i
	}
	more = max(0, len(names)-maxPlans)
	begin, done := h.begins(), h.operations()
	for _, name := range names[more:] {
		n := h.in.Notices[newest[name]]
		p := Plan{Plan: n.Record.Body.Get("plan").Str, Author: n.Record.Author, Central: n.Record.Author == h.in.Central, Record: n.Hash, Begins: begin}
		for i, v := range n.Record.Body.Get("intervals").List {
			p.Intervals = append(p.Intervals, h.interval(i, v, begin, done))
		}
		out = append(out, p)
	}
	return out, more
}

// begins returns the date from which service intervals are counted. This is the date of first registration or, if
// that is unknown, the date of the first sale. It returns "" if both are unknown.
func (h *history) begins() string {
	for _, e := range h.of(rectype.VehicleCreated) {
		if d := e.Body.Get("first_registration").Str; d != "" {
			return d
		}
	}
	for _, e := range h.of(rectype.VehicleSold) {
		if k := e.Body.Get("kind").Str; k == "first_sale" || k == "lease_start" {
			return e.day
		}
	}
	return ""
}

// IsRepair reports whether a workshop visit was a repair, as opposed to maintenance, an inspection or a recall.
func IsRepair(visit *record.Record) bool {
	return !slices.Contains([]string{"maintenance", "inspection", "recall"}, visit.Body.Get("service_type").Str)
}

// work holds the vehicle's workshop visits. Its "did" field maps each operation to the indices of the visits at
// which the operation was done.
type work struct {
	visits []event
	did    map[string][]int
}

func (h *history) operations() *work {
	w := &work{h.of(rectype.ServiceVisit), map[string][]int{}}
	for i, e := range w.visits {
		for _, line := range e.Body.Get("lines").List {
			op := line.Get("op_code").Str
			if at := w.did[op]; len(at) == 0 || at[len(at)-1] != i {
				w.did[op] = append(at, i)
			}
		}
	}
	return w
}

// all returns the visits at which a full set of the given operations was completed. The operations of one set may be
// spread over several visits. Once a set is complete, every operation must be done again to complete the next set.
func (w *work) all(operations []string) (done []event) {
	operations = distinct(operations)
	at := make([][]int, len(operations)) // remaining visits for each operation
	for i, op := range operations {
		at[i] = w.did[op]
	}
	for last := -1; ; {
		completed := last
		for i := range at {
			for len(at[i]) > 0 && at[i][0] <= last {
				at[i] = at[i][1:]
			}
			if len(at[i]) == 0 {
				return done
			}
			completed = max(completed, at[i][0])
		}
		if completed == last {
			return done // there are no operations
		}
		last = completed
		done = append(done, w.visits[last])
	}
}

// interval evaluates each service that an interval requires.
func (h *history) interval(no int, v jcs.Value, begin string, w *work) Interval {
	iv := Interval{
		No: no, KM: v.Get("km").Int, Months: v.Get("months").Int, Operations: v.Get("op_codes").Strings(),
		ToleranceKM: v.Get("tolerance_km").Int, ToleranceDays: v.Get("tolerance_days").Int, Services: []Service{},
	}
	// The first interval starts at zero on the original odometer.
	lastDay, last := begin, mileage{known: true}
	done := w.all(iv.Operations)
	if iv.Earlier = max(0, len(done)-maxServices); iv.Earlier > 0 {
		e := done[iv.Earlier-1]
		lastDay, last = e.day, h.at(e.Body.Get("reading_in").Str)
	}
	for _, e := range done[iv.Earlier:] {
		at := h.at(e.Body.Get("reading_in").Str)
		s := iv.asked(lastDay, last)
		s.Day, s.KM, s.Record = e.day, at.km(), e.hash
		s.judge(&iv, at, last)
		iv.Services = append(iv.Services, s)
		lastDay, last = e.day, at
	}
	s := iv.asked(lastDay, last)
	now := h.newest()
	iv.measurable = iv.KM > 0 && last.measurableFrom(now)
	s.open(&iv, h.today, now, last)
	if iv.KM > 0 && s.Outcome == Ahead {
		last.mm += iv.KM * kilometre
		s.Expected = h.expected(last, s.DueDay)
	}
	iv.Services = append(iv.Services, s)
	return iv
}

func distinct(codes []string) []string {
	codes = slices.Sorted(slices.Values(codes))
	return slices.Compact(codes)
}

// asked returns the next service due, given the date and mileage of the previous service.
func (iv *Interval) asked(lastDay string, last mileage) (s Service) {
	if iv.Months > 0 {
		s.DueDay = months(lastDay, iv.Months)
	}
	if iv.KM > 0 && last.known {
		s.DueKM = km(last.mm + iv.KM*kilometre)
	}
	return s
}

// over returns the days and kilometres by which a service exceeds its tolerance. Both are 0 if the service is on
// time. The third result is true if the date or the mileage could not be compared.
func (s *Service) over(iv *Interval, day string, at, last mileage) (lateDays, lateKM int64, unknown bool) {
	if iv.Months > 0 {
		if s.DueDay == "" {
			unknown = true
		} else if limit := days(s.DueDay, iv.ToleranceDays); day > limit {
			lateDays = between(limit, day)
		}
	}
	if iv.KM > 0 {
		mm, known := at.since(last)
		if beyond := mm - (iv.KM+iv.ToleranceKM)*kilometre; !known || at.doubt {
			unknown = true
		} else if beyond > 0 {
			lateKM = (beyond + kilometre - 1) / kilometre
		}
	}
	return lateDays, lateKM, unknown
}

// judge sets the outcome of a completed service.
func (s *Service) judge(iv *Interval, at, last mileage) {
	unknown := false
	s.Days, s.OverKM, unknown = s.over(iv, s.Day, at, last)
	switch {
	case s.Days > 0 || s.OverKM > 0:
		s.Outcome = Late
	case unknown:
		s.Outcome = Unclear
	default:
		s.Outcome = Met
	}
}

// open sets the outcome of the outstanding service.
func (s *Service) open(iv *Interval, today string, now, last mileage) {
	unknown := false
	now.doubt = now.doubt || last.doubt // a limit that is counted from a suspect reading is itself suspect
	s.Days, s.OverKM, unknown = s.over(iv, today, now, last)
	mm, known := now.since(last)
	switch {
	case s.Days > 0 || s.OverKM > 0:
		s.Outcome = Overdue
	case s.DueDay != "" && today >= s.DueDay, s.DueKM != nil && known && !last.doubt && mm >= iv.KM*kilometre:
		s.Outcome = Due
	case unknown:
		s.Outcome = Unclear
	default:
		s.Outcome = Ahead
	}
}
