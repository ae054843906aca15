package answers

import (
	"cmp"
	"time"

	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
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

	totalKM    int64 // KM as a total distance; 0 if unknown
	measurable bool  // totalKM can be compared with the current odometer
}

// next reports when the next service is due, according to the latest workshop visit that specified a next service.
func (h *history) next() (n *Next) {
	var visit event
	for _, e := range h.of(rectype.ServiceVisit) {
		if v := recbody.VisitOf(e.Body); v.HasNextService {
			n, visit = &Next{Day: v.NextServiceDate, KM: v.NextServiceKM, Author: e.Author, Record: e.hash}, e
		} else if n != nil && v.ServiceType == "maintenance" {
			n.Since = e.day
		}
	}
	if n == nil {
		return nil
	}
	due, now := h.onOdometer(visit, n.KM), h.newest()
	l := limit{OpenService: OpenService{State: Ahead, Day: n.Day, LastDay: n.Day}, measurable: due.measurableFrom(now)}
	if due.known {
		l.KM = *due.km()
	}
	if l.measurable && now.known && !now.doubt {
		l.measure(h.today, *now.km())
	} else if n.KM > 0 {
		l.State = Unclear
	}
	n.totalKM, n.measurable, n.Outcome = l.KM, l.measurable, Schedule{l.OpenService}.On(h.today)[0].State
	if n.Since != "" {
		n.Outcome = Unclear
	}
	if n.Outcome == Ahead {
		n.Expected = h.expected(due, n.Day)
	}
	return n
}

// measurableFrom reports whether a limit can be compared with the odometer that gave the latest reading, if any.
func (m mileage) measurableFrom(latest mileage) bool {
	return m.known && !m.doubt && m.part == latest.part
}

// onOdometer takes the odometer value at which a workshop expects the next service, and converts it into total
// distance. The result is unknown if the visit has no reading, or if the odometer had already reached that value.
func (h *history) onOdometer(visit event, km int64) mileage {
	v := recbody.VisitOf(visit.Body)
	left := cmp.Or(v.ReadingOut, v.ReadingIn)
	m := h.at(left)
	if !m.known || km == 0 {
		return mileage{}
	}
	at := mileage{mm: km*kilometre + h.readings[left].Offset(), part: m.part, known: true}
	if at.mm <= m.mm && !m.doubt {
		return mileage{}
	}
	return at
}

// expected estimates the date on which the vehicle will reach the mileage at which a service is due. The last
// argument is the service's due date. The result is "" if the due date comes first or if no estimate is possible.
func (h *history) expected(to mileage, other string) string {
	now := h.newest()
	if !to.measurableFrom(now) || !now.known || now.doubt {
		return ""
	}
	if h.pace == nil {
		h.pace = h.measurePace()
	}
	dates, ok := h.pace.Reaches(float64(*to.km()))
	if day := dayOf(dates.Likely); ok && (other == "" || day < other) {
		return day
	}
	return ""
}

// measurePace returns the pace up to the latest reading, however old that is: a vehicle that has not been seen for
// years has probably reached its service. The pace is zero if it cannot be measured.
func (h *history) measurePace() *forecast.Pace {
	var readings []forecast.Reading
	var latest time.Time
	for _, r := range h.in.Judgement.Undisputed() {
		latest = time.Unix(0, 0).UTC().AddDate(0, 0, int(r.Day))
		readings = append(readings, forecast.Reading{At: latest, KM: float64(*km(r.X))})
	}
	if pace, ok := forecast.MeasurePace(readings, latest); ok {
		return &pace
	}
	return new(forecast.Pace)
}
