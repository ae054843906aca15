package mileage

import (
	"slices"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Support is the strongest evidence that a reading was not mistyped. A higher value is stronger.
type Support int

// The kinds of support. Only the last two can be checked; the others are statements by the reading's author.
const (
	Unsupported  Support = iota
	StatedPhoto          // the author states that the dashboard was photographed, but attached no photo
	StatedDevice         // the author states that the value came from the diagnostic port or from telematics
	ControlUnit          // the record has a control-unit value that agrees
	AttachedPhoto
	Arbitrated // an arbitrator found the reading to be actual
)

// Point is a reading together with the facts that determine how far it can be trusted.
type Point struct {
	*judge.Reading
	Standing  verify.Standing
	Support   Support
	Backdated *LateRecord // nil unless the reading is backdated
	Attached  bool        // a photo is attached
	Distance  int64       // total distance, adjusted for the anomalies before it
	Unit      string      // unit that the odometer probably displayed

	record       *record.Record // nil if a case decision moved the reading here from another history
	logDay       int64
	exempt       bool // the reading counts however late it was logged
	longHaul     bool // the vehicle is in long-haul use
	atSale       bool
	atInspection bool
	restarts     int // number of decreases before the reading after which the odometer continued from a lower value
	rollovers    int // number of those decreases that are rollovers
}

func (h *history) point(r *judge.Reading) Point {
	p := Point{
		Reading: r, Standing: h.meaning.Standings[r.Hash], Distance: r.X, Unit: r.Effective.Unit,
		exempt: h.exempt(r.Hash, r.Author), Backdated: h.backdated[r.Hash],
	}
	p.atInspection = p.Standing == verify.StandingInspector
	if e, ok := h.byHash[r.Hash]; ok {
		purpose := e.Record.Body.Get("purpose").Str
		p.record, p.logDay = e.Record, e.logDay
		p.atSale, p.atInspection = purpose == "sale", p.atInspection || purpose == "inspection"
		p.Attached = slices.ContainsFunc(e.Record.Attachments(), func(a record.Attachment) bool { return a.Kind == "photo" })
	}
	switch {
	case r.Confirmed:
		p.Support = Arbitrated
	case p.Attached:
		p.Support = AttachedPhoto
	case p.Backdated != nil:
		// Anyone could discredit a vehicle with an invented reading and a statement about its source.
	case p.controlUnitNear(Length(r.Entered)):
		p.Support = ControlUnit
	case p.fromDevice():
		p.Support = StatedDevice
	case r.Source == "photo":
		p.Support = StatedPhoto
	}
	return p
}

// maxPace returns the distance per day that the vehicle cannot exceed.
func (p *Point) maxPace() int64 {
	if p.longHaul {
		return impossibleLorryPace
	}
	return impossiblePace
}

// absorb adds the evidence of another record of the same reading.
func (p *Point) absorb(other Point) {
	p.Support, p.Attached = max(p.Support, other.Support), p.Attached || other.Attached
	p.atSale, p.atInspection = p.atSale || other.atSale, p.atInspection || other.atInspection
}

// Displayed returns the distance that the odometer itself showed.
func (p *Point) Displayed() int64 { return p.Effective.Value * judge.Length(p.Unit) }

// leastDisplayed returns the lowest value that the odometer can have shown, given that the author may have rounded.
func (p *Point) leastDisplayed() int64 {
	return p.Displayed() - roundingError[p.Rounding]*judge.Length(p.Unit)
}

var roundingError = map[string]int64{"rounded_10": 5, "rounded_100": 50, "rounded_1000": 500}

// sameCounter reports whether no replacement or rollover lies between two readings. A rollback may lie between them.
func (p *Point) sameCounter(other *Point) bool {
	return p.Part == other.Part && p.Segment == other.Segment && p.rollovers == other.rollovers &&
		p.Offset()-p.Missing == other.Offset()-other.Missing
}

// sameOdometer reports whether the displayed values of two readings can be compared.
func (p *Point) sameOdometer(other *Point) bool {
	return p.sameCounter(other) && p.restarts == other.restarts && p.Missing == other.Missing
}

func (p *Point) fromDevice() bool { return p.Source == "obd" || p.Source == "telematics" }

func (p *Point) discredited() bool {
	return p.Standing == verify.StandingFraud || p.Standing == verify.StandingCompromised
}

func (p *Point) prompt() bool { return p.record != nil && p.logDay-p.Day <= promptDays }

// controlUnitNear reports whether the record has a control-unit value that agrees with a distance.
func (p *Point) controlUnitNear(distance int64) bool {
	if p.record == nil || !p.record.Body.Has("ecu_km") {
		return false
	}
	ecu := p.record.Body.Get("ecu_km").Int * km
	return !exceeds(ecu, distance) && !exceeds(distance, ecu)
}

// corroborated reports whether anything supports the value as it was entered. Such a value is never called a typing
// error.
func corroborated(p Point) bool { return p.Support != Unsupported }

// exceeds reports whether a value from another source is higher than an odometer value by more than normal drift.
func exceeds(other, odometer int64) bool {
	return other-odometer > max(smallDifference, percent(odometer, otherSourcePercent))
}

// Length converts a value to millimetres.
func Length(v judge.Value) int64 { return v.Value * judge.Length(v.Unit) }
