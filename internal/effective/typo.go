package effective

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// Thresholds for an evident typing error, in millimetres and millimetres a day. They are far above a car's usual pace,
// because a typing error is also the most convenient excuse for a rollback.
const (
	unreachablePace = 2_000 * scalar.Kilometre // two drivers cannot sustain more
	unlikelyPace    = 800 * scalar.Kilometre   // about 290,000 km a year
	tolerance       = 100 * scalar.Kilometre
	supportPercent  = 90 // another mileage supports a value if it reaches this percentage of it
)

// mileage is the value that a reading or a document states, and the time to which it refers.
type mileage struct {
	recbody.Reading
	at time.Time
}

func mileageOf(r *record.Record) (m mileage, stated bool) {
	m = mileage{recbody.ReadingIn(r.Type, r.Body), r.EventTime}
	if issued, err := time.Parse(time.DateOnly, r.Body.Get("issued").Str); err == nil {
		m.at = issued
	}
	return m, m.HasValue
}

func (m mileage) length() int64 { return m.Value * scalar.Length(m.Unit) }

// paceSince returns the distance per day from an earlier mileage. Dates can be a day apart because of time zones.
func (m mileage) paceSince(earlier mileage) int64 {
	return (m.length() - earlier.length()) / (int64(m.at.Sub(earlier.at)/(24*time.Hour)) + 2)
}

// evidentTypo reports whether an amendment undoes a single typing error that no other evidence supports. The original
// must have been implausible beside the readings that were logged before it, so that nobody can add such readings later.
func (h *History) evidentTypo(e *Entry, c *Correction) bool {
	entered, _ := mileageOf(e.Current)
	meant, _ := mileageOf(c.Version)
	typos := scalar.TyposUpTo(entered.Value, entered.Unit, scalar.MaxReading)
	i := slices.IndexFunc(typos, func(t scalar.Typo) bool { return t.Value == meant.Value && t.Unit == meant.Unit })
	previous, next := h.neighbours(e, entered.at)
	if i < 0 || previous == nil || recorded(e.Current) {
		return false
	}
	if meant.length() < previous.length()-tolerance || meant.paceSince(*previous) > unreachablePace ||
		next != nil && meant.length() > next.length()+tolerance {
		return false
	}
	if entered.length() < meant.length() {
		return typos[i].Kind == scalar.MissingDigit && 2*entered.length() < previous.length() && !h.repeated(e, c, entered)
	}
	pace := entered.paceSince(*previous)
	extraDigit := typos[i].Kind == scalar.ExtraDigit
	implausible := pace > unreachablePace || extraDigit && (pace > unlikelyPace || next != nil && next.length() < entered.length())
	return implausible && !h.reached(e, c, entered)
}

// recorded reports whether a reading rests on more than typing: a photo, a device or a control unit that agrees.
func recorded(r *record.Record) bool {
	if !rectype.IsReading(r.Type) {
		return false
	}
	m, _ := mileageOf(r)
	controlUnit := r.Body.Get("ecu_km").Int * scalar.Kilometre
	return slices.Contains([]string{"photo", "obd", "telematics"}, m.Source) || near(controlUnit, m.length()) ||
		slices.ContainsFunc(r.Attachments(), func(a record.Attachment) bool { return a.Kind == "photo" })
}

func near(a, b int64) bool { return min(a, b) >= max(a, b)/100*supportPercent }

// neighbours returns the readings in force just before and after a time, among those logged before an entry.
func (h *History) neighbours(e *Entry, at time.Time) (previous, next *mileage) {
	for i := range h.entries {
		other := &h.entries[i]
		if other.Index >= e.Index || other.Current == nil || !hasMileage(other.Current) {
			continue
		}
		switch m, _ := mileageOf(other.Current); {
		case m.at.After(at) && (next == nil || m.at.Before(next.at)):
			next = &m
		case !m.at.After(at) && (previous == nil || m.length() > previous.length()):
			previous = &m
		}
	}
	return previous, next
}

// reached reports whether another member's record shows that the vehicle has reached a mileage.
func (h *History) reached(e *Entry, c *Correction, entered mileage) bool {
	return h.otherMileage(e, c, func(m mileage) bool { return m.length() > entered.length() || near(m.length(), entered.length()) })
}

// repeated reports whether another member has since seen a similarly low mileage.
func (h *History) repeated(e *Entry, c *Correction, entered mileage) bool {
	return h.otherMileage(e, c, func(m mileage) bool { return !m.at.Before(entered.at) && m.length() < 2*entered.length() })
}

// otherMileage reports whether a matching mileage was logged before a correction, by anyone but the entry's author.
func (h *History) otherMileage(e *Entry, c *Correction, matches func(mileage) bool) bool {
	return slices.ContainsFunc(h.entries, func(other Entry) bool {
		if other.Index >= c.Index || other.Current == nil || other.Original.Author == e.Original.Author {
			return false
		}
		m, stated := mileageOf(other.Current)
		return stated && matches(m)
	})
}
