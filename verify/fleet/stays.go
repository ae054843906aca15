package fleet

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/judge"
)

// CheckedIn is the state of a stay for which the only evidence is an odometer reading taken on arrival.
const CheckedIn = "checked_in"

const (
	// checkInLifetime limits the length of a CheckedIn stay, because some workshops record readings but never their
	// work.
	checkInLifetime = 30 * 24 * time.Hour

	maxTestDriveMM = 200_000_000 // 200 km
)

// Stay is a period that a vehicle spent in one member's workshop.
type Stay struct {
	Workshop string    `json:"workshop"`
	From     time.Time `json:"from"`
	To       time.Time `json:"to,omitzero"` // zero if no record ends the stay

	// The remaining fields describe a stay that has not ended.
	State    string   `json:"state,omitempty"`    // a service.progress/1 state, or CheckedIn
	Work     []string `json:"work,omitempty"`     // work types
	Expected string   `json:"expected,omitempty"` // expected completion date, YYYY-MM-DD
}

// InProgress reports whether the vehicle is still in the workshop.
func (s Stay) InProgress(now time.Time) bool {
	return s.To.IsZero() && (s.State != CheckedIn || now.Sub(s.From) <= checkInLifetime)
}

// End returns the end time to use when calculating the length of the stay.
func (s Stay) End(now time.Time) time.Time {
	switch {
	case s.InProgress(now):
		return now
	case s.To.IsZero():
		return s.From
	}
	return s.To
}

// Downtime returns how much of the period [from, to] the vehicle spent in workshops. Overlapping stays count
// once. The stays must be sorted by start time.
func Downtime(stays []Stay, from, to, now time.Time) (total time.Duration) {
	for _, s := range stays {
		start, end := s.From, s.End(now)
		if start.Before(from) {
			start = from
		}
		if end.After(to) {
			end = to
		}
		if end.After(start) {
			total += end.Sub(start)
			from = end
		}
	}
	return total
}

// Stays lists the stays in a vehicle's main and workshop histories, ordered by their start.
//
// A stay is derived from a completed visit or from the progress records of a repair order. An odometer reading taken
// on arrival also starts a stay, if no work has been recorded since. If a workshop forgets to close an order, the stay
// ends once a reading shows that the vehicle has been driven away.
func Stays(vehicle, workshop []judge.Entry, readings []judge.Reading) []Stay {
	stays := orderStays(workshop, readings)
	for _, e := range vehicle {
		if r := e.Record; r != nil && r.Type == rectype.ServiceVisit {
			opened, err := record.ParseTime(recbody.VisitOf(r.Body).OpenedAt)
			if err == nil && opened.Before(r.EventTime) {
				stays = append(stays, Stay{Workshop: r.Author, From: opened, To: r.EventTime})
			}
		}
	}
	if stay, ok := checkIn(slices.Concat(vehicle, workshop), readings); ok {
		stays = append(stays, stay)
	}
	slices.SortStableFunc(stays, func(a, b Stay) int { return a.From.Compare(b.From) })
	return stays
}

func isPresent(progress *record.Record) bool {
	return !slices.Contains([]string{"booked", "collected", "cancelled"}, progress.Body.Get("state").Str)
}

// orderStays derives stays from the progress records of repair orders. It returns one stay for each continuous
// period that the vehicle spent in the workshop.
func orderStays(workshop []judge.Entry, readings []judge.Reading) (stays []Stay) {
	type order struct{ author, id string }
	open, updated := map[order]int{}, map[order]time.Time{}
	for _, e := range workshop {
		r := e.Record
		if r == nil || r.Type != rectype.ServiceProgress {
			continue
		}
		key := order{r.Author, r.Body.Get("order").Str}
		index, isOpen := open[key]
		if !isPresent(r) {
			if isOpen {
				stays[index] = stays[index].endedAt(r.EventTime)
			}
			delete(open, key)
			continue
		}
		if !isOpen {
			index, stays = len(stays), append(stays, Stay{Workshop: r.Author, From: r.EventTime})
		}
		open[key], updated[key] = index, r.EventTime
		stay := &stays[index]
		stay.State, stay.Expected, stay.Work = r.Body.Get("state").Str, r.Body.Get("expected").Str, nil
		for _, work := range r.Body.Get("work_types").List {
			stay.Work = append(stay.Work, work.Str)
		}
	}
	for key, index := range open {
		if drivenSince(readings, updated[key]) {
			stays[index] = stays[index].endedAt(updated[key])
		}
	}
	return stays
}

func (s Stay) endedAt(end time.Time) Stay { return Stay{Workshop: s.Workshop, From: s.From, To: end} }

// drivenSince reports whether the vehicle has travelled further than a test drive. The distance is measured from the
// last reading before the given time.
func drivenSince(readings []judge.Reading, since time.Time) bool {
	var before *judge.Reading
	for i, r := range readings {
		switch {
		case r.Status != judge.Judged || r.Named:
		case r.Seconds <= since.Unix() || before == nil:
			before = &readings[i]
		case r.Part == before.Part && r.X-before.X > maxTestDriveMM:
			return true
		}
	}
	return false
}

// checkIn returns a CheckedIn stay if the latest reading was taken on arrival at a workshop and belongs to no visit
// or order. It ignores telematics readings.
func checkIn(entries []judge.Entry, readings []judge.Reading) (stay Stay, ok bool) {
	var arrival judge.Reading
	for _, r := range readings {
		if r.Status == judge.Judged && r.Source != "telematics" {
			arrival = r
		}
	}
	stay = Stay{Workshop: arrival.Author, From: time.Unix(arrival.Seconds, 0).UTC(), State: CheckedIn}
	for _, e := range entries {
		switch r := e.Record; {
		case r == nil:
		case e.Hash == arrival.Hash:
			ok = r.Body.Get("purpose").Str == "service_in"
		case r.Type == rectype.ServiceVisit, r.Type == rectype.ServiceProgress && r.Body.Get("state").Str != "booked":
			if r.Body.Get("reading_in").Str == arrival.Hash || !r.EventTime.Before(stay.From) {
				return Stay{}, false
			}
		}
	}
	return stay, ok && !drivenSince(readings, stay.From)
}
