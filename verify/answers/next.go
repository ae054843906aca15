package answers

import (
	"time"

	"github.com/milepost-log/milepost/verify/judge"
)

// Next is the next service as specified by a workshop: a date or an odometer value, whichever comes first.
type Next struct {
	Day      string `json:"day,omitempty"`
	KM       int64  `json:"km,omitempty" doc:"odometer value, as recorded"`
	Author   string `json:"author"`
	Record   string `json:"record" doc:"leaf hash of the visit"`
	Outcome  string `json:"outcome" enum:"ahead|due|overdue|unclear" doc:"by the evaluation date and the latest reading, without tolerance"`
	Since    string `json:"since,omitempty" doc:"date of later maintenance that may have been this service"`
	Expected string `json:"expected_day,omitempty" doc:"estimated day of reaching the due mileage; absent if the due date comes first"`
}

// next reports when the next service is due, according to the latest workshop visit that specified a next service.
func (h *history) next() (n *Next) {
	var visit event
	for _, e := range h.of("service.visit/1") {
		if v := e.Body.Get("next_service"); v.Kind != 0 {
			n, visit = &Next{Day: v.Get("date").Str, KM: v.Get("km").Int, Author: e.Author, Record: e.hash}, e
		} else if n != nil && e.Body.Get("service_type").Str == "maintenance" {
			n.Since = e.day
		}
	}
	if n == nil {
		return nil
	}
	due, now := h.onOdometer(visit, n.KM), h.newest()
	mm, known := now.since(due)
	known = known && !now.doubt
	switch {
	case n.Since != "":
		n.Outcome = Unclear
	case n.Day != "" && h.today > n.Day, known && mm > 0:
		n.Outcome = Overdue
	case n.Day == h.today, known && mm == 0:
		n.Outcome = Due
	case !known && (n.Day == "" || due.known):
		n.Outcome = Unclear
	default:
		n.Outcome = Ahead
		n.Expected = h.expected(due, n.Day)
	}
	return n
}

// onOdometer takes the odometer value at which a workshop expects the next service, and converts it into total
// distance. The result is unknown if the visit has no reading, or if the odometer had already reached that value.
func (h *history) onOdometer(visit event, km int64) mileage {
	left := visit.Body.Get("reading_out").Str
	if left == "" {
		left = visit.Body.Get("reading_in").Str
	}
	m := h.at(left)
	if !m.known || km == 0 {
		return mileage{}
	}
	at := mileage{mm: km*kilometre + h.readings[left].Offset(), part: m.part, known: true}
	if at.mm <= m.mm {
		return mileage{}
	}
	return at
}

// The pace is the vehicle's average distance per day. It is measured between the latest reading and a reading about
// paceDays earlier. The two readings must be at least paceAtLeast days apart. Estimates extend at most paceAhead
// days ahead.
const (
	paceDays    = 365
	paceAtLeast = 60
	paceAhead   = 3650
)

// expected estimates the date on which the vehicle will reach the mileage at which a service is due. The last
// argument is the service's due date. The result is "" if the due date comes first or if no estimate is possible.
func (h *history) expected(to mileage, other string) string {
	now := h.newest()
	rest, known := to.since(now)
	if !known || rest <= 0 || now.doubt {
		return ""
	}
	last, from := h.readings[now.hash], (*judge.Reading)(nil)
	off := func(r *judge.Reading) int64 { return max(last.Day-r.Day-paceDays, paceDays-last.Day+r.Day) }
	for i := range h.in.Judgement.Readings {
		r := &h.in.Judgement.Readings[i]
		if r.Status == judge.Judged && !r.Named && !r.BothSides && r.Part == last.Part && last.Day-r.Day >= paceAtLeast && (from == nil || off(r) < off(from)) {
			from = r
		}
	}
	if from == nil || last.X < from.X+kilometre {
		return ""
	}
	driven := (last.X - from.X) / kilometre
	ahead := (rest/kilometre*(last.Day-from.Day) + driven - 1) / driven
	day := days(last.Effective.EventTime[:len(time.DateOnly)], ahead)
	if ahead > paceAhead || other != "" && day >= other {
		return ""
	}
	return day
}
