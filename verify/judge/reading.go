package judge

import (
	"cmp"
	"time"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// Value is an odometer value together with the time at which it was read.
type Value struct {
	Value     int64
	Unit      string // KMT or SMI
	EventTime string // timestamp with UTC offset
}

// Values of Reading.Status.
const (
	Judged     = "judged"
	Unreadable = "unreadable"   // the odometer could not be read
	NoOdometer = "no_odometer"  // the vehicle has no odometer
	Excluded   = "excluded"     // excluded by a decision
	NotWeighed = "not_weighed"  // displayed but not judged, because its source has zero weight
	Thinned    = "thinned"      // skipped in favour of other readings from the same author and period
	OutOfRange = "out_of_range" // the value or time is outside the range that records allow
)

// Reading is an odometer reading with the results of the judgement.
type Reading struct {
	Hash     string // hex leaf hash; for admitted evidence, the decision's hash
	Index    uint64 // log index; for reattributed and admitted readings, the decision's index
	Author   string
	Source   string // visual, photo, obd, telematics, document or estimate; "" for off-log evidence
	Rounding string // exact, rounded_10, ...
	DateOnly bool   // the time of day is unknown

	Entered   Value
	Effective Value // value that the judgement uses; differs from Entered after a correction

	Day     int64 // local date of Effective, in days since 1970-01-01
	Seconds int64 // time of Effective, in Unix seconds
	// X is the total distance in mm. It includes the distance shown on earlier odometers that belong to the same
	// part.
	X int64
	// Missing is the distance, in mm, that an arbitrator found to have been removed by a rollback. X includes this
	// distance.
	Missing int64
	Segment int // number of odometer replacements and rollovers before this reading
	Part    int // readings are comparable only within the same part
	Weight  int64

	Status    string
	By        string // leaf hash of the decision that changed, excluded, confirmed or admitted the reading
	Corrected bool
	Confirmed bool // an arbitrator ruled that the reading is the actual mileage

	Kept      bool // the reading belongs to every heaviest series; see the package comment
	Named     bool // identified as the suspect reading in an isolated break
	BothSides bool // the reading is part of a contradiction in which either side may be right
}

// Offset returns the millimetres by which X exceeds the displayed value. The difference comes from odometer
// replacements, rollovers or a rollback that an arbitrator established.
func (r *Reading) Offset() int64 { return r.X - r.Effective.Value*scalar.Length(r.Effective.Unit) }

// point is a reading together with the working state that is needed to judge it.
type point struct {
	Reading
	entry   *Entry // nil if a decision added the reading
	rec     *record.Record
	reason  string // reason for an exclusion
	how     string // cases.Admitted or cases.Reattributed
	zone    time.Time
	mm      int64 // the effective value in mm, without any offset
	half    int64 // half the rounding step, mm
	slack   int64 // error margin in mm: half the tolerance plus half the rounding step
	off     int64 // odometer offset, such that X = mm + off
	low, up int64 // X minus slack and X plus slack
	settled bool  // true if the reading contradicts no other reading in its part
	some    bool  // the reading belongs to at least one heaviest series
}

// setTime sets the effective time.
func (r *point) setTime(t time.Time, dateOnly bool) {
	y, m, d := t.Date()
	r.Day = time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / daySeconds
	r.Seconds, r.DateOnly, r.zone = t.Unix(), dateOnly, t
}

// place sets the reading's value and recomputes its slack, retaining the offset.
func (r *point) place(p *Params, value int64, unit string) {
	r.mm = value * scalar.Length(unit)
	r.half = p.half(r.Rounding, unit)
	r.slack = p.tol(unit)/2 + r.half
	r.shift(r.off)
}

func (r *point) shift(off int64) {
	r.off = off
	r.X = r.mm + off
	r.low, r.up = r.X-r.slack, r.X+r.slack
}

// earlier defines the order of readings. Readings from the same day are ordered by mileage, so the mileage never
// appears to decrease within a day. The two readings of an odometer replacement have the same mileage, and the old
// odometer's comes first.
func earlier(a, b *point) bool {
	switch {
	case a.Part != b.Part:
		return a.Part < b.Part
	case a.Day != b.Day:
		return a.Day < b.Day
	case a.X != b.X:
		return a.X < b.X
	case a.Segment != b.Segment:
		return a.Segment < b.Segment
	}
	return breakTie(a, b) < 0
}

// breakTie orders readings that no rule separates. It compares their content, so the order of submission matters
// only between copies of one statement. It never compares leaf hashes, which an author can choose by signing again.
func breakTie(a, b *point) int {
	return cmp.Or(
		cmp.Compare(a.Seconds, b.Seconds), cmp.Compare(a.Author, b.Author), cmp.Compare(a.Effective.Unit, b.Effective.Unit),
		cmp.Compare(a.Source, b.Source), cmp.Compare(a.Rounding, b.Rounding), cmp.Compare(a.purpose(), b.purpose()),
		cmp.Compare(a.Index, b.Index),
	)
}

// purpose returns the occasion of the reading, or "" if a decision admitted it from outside the log.
func (r *point) purpose() string {
	if r.rec == nil {
		return ""
	}
	return r.rec.Body.Get("purpose").Str
}

func validTime(t time.Time) bool {
	y := t.Year()
	return y >= 1900 && y <= 2999
}
