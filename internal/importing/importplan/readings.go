package importplan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/importer"
)

// maxDailyDistance is the greatest plausible difference between two readings on one day, in their unit.
const maxDailyDistance = 2000

// CodeThinned is the reason code for skipping a telematics reading when the vehicle already has one for that day.
const CodeThinned = "thinned"

const hintBothRight = "if both are correct, add --confirm " + confirmSameTime

func metres(value int64, unit string) int64 { return value * scalar.Length(cmp.Or(unit, "KMT")) / 1000 }

// spread is the lowest and the highest mileage that the file gives for one time.
type spread struct {
	low, high         int64 // metres
	lowLine, highLine int32
}

// survey collects the facts about an entry that are needed to plan the vehicle's other rows.
func (v *vehiclePlanner) survey(e Entry) {
	d := e.Draft
	if logged := v.findReading(d); logged != nil {
		logged.inFile, v.overlaps = true, true
	}
	const maxCompletions = 256 // bounds the work if every row has the same order number
	if o := d.Order; o != nil && len(v.completions[o.OrderNo]) < maxCompletions {
		v.completions[o.OrderNo] = append(v.completions[o.OrderNo], momentOf(o.EventTime))
	}
	if d.Unit == "" {
		return
	}
	mileage, line, at := metres(d.Value, d.Unit), int32(e.Lines[0]), momentOf(d.EventTime).Unix()
	if v.lowest = min(v.lowest, mileage); isTelematics(d) {
		return
	}
	s, known := v.spreads[at]
	if !known || mileage < s.low {
		s.low, s.lowLine = mileage, line
	}
	if !known || mileage > s.high {
		s.high, s.highLine = mileage, line
	}
	v.spreads[at] = s
}

func (r *reading) hasMileageOf(d importer.Draft) bool { return r.Value == d.Value && r.Unit == d.Unit }

// findReading returns the logged reading that a draft repeats, or nil.
func (h *history) findReading(d importer.Draft) *reading {
	if r := h.readings[d.ID]; r != nil || len(h.readings) == 0 {
		return r
	}
	at := momentOf(d.EventTime)
	for _, r := range h.around(at) {
		if r.at.matches(at) && (r.hasMileageOf(d) || h.correctedTo(r, d)) {
			return r
		}
	}
	return nil
}

// correctedTo reports whether the member has requested that a reading be corrected to the mileage of a draft.
func (h *history) correctedTo(r *reading, d importer.Draft) bool {
	claim, requested := h.claims[r.Hash]
	value := r.Value
	if claim.Has("value") {
		value = claim.Get("value").Int
	}
	return requested && value == d.Value && cmp.Or(claim.Get("unit").Str, r.Unit) == d.Unit
}

// checkDates rejects future dates and placeholder dates. A node would also reject a future date, but would accept a
// placeholder.
func (v *vehiclePlanner) checkDates(e *Entry) {
	d := e.Draft
	times := []string{d.EventTime}
	if d.Order != nil {
		times = append(times, d.Order.EventTime)
	}
	for _, t := range times {
		switch {
		case momentOf(t).After(v.now.Add(maxAhead)):
			e.set(Rejected, "future", "check the date, the date order and the time zone", "%s is in the future", t)
		case isPlaceholder(t, metres(d.Value, d.Unit) > v.lowest) && !v.confirmed(confirmDate):
			e.set(Rejected, "import_time", "correct the date, or add --confirm "+confirmDate+" if it is real",
				"%s looks like a placeholder for a missing date", t[:len(time.DateOnly)])
		}
	}
}

// checkMoved flags a reading that an earlier import has already logged for another vehicle. This happens when a
// label, such as a registration plate, has moved from that vehicle to this one.
func (v *vehiclePlanner) checkMoved(e *Entry) {
	if e.Logged.Hash != "" || v.confirmed(confirmMoved) {
		return
	}
	for _, other := range v.Predecessors[v.vin] {
		if v.predecessors[other.VIN].findReading(e.Draft) != nil {
			e.setConflict(Changed,
				"remove the rows of the previous vehicle, or add --confirm "+confirmMoved+" if they belong to this one",
				"this reading is on the log for %s, which was called %.40q before; the label now refers to %s",
				other.VIN, other.Label, v.vin)
		}
	}
}

// checkAgainstLog flags a reading whose mileage or date has changed since it was logged.
func (v *vehiclePlanner) checkAgainstLog(e *Entry) {
	d, at := e.Draft, momentOf(e.Draft.EventTime)
	if e.Logged.Hash != "" || d.Unit == "" || v.confirmed(confirmSameTime) {
		return
	}
	for _, r := range v.around(at) {
		if r.Unit != "" && !r.inFile && r.at.matches(at) && !r.allowsSecond(d, at) {
			e.setChangedMileage(r)
			return
		}
	}
	// This is only a warning, because a parked vehicle can really have the same mileage on two dates.
	if r := v.byValue[d.Value]; r != nil && v.overlaps && !r.inFile && !isTelematics(d) {
		e.suspect(Reason{Code: WarnDateChanged, Hint: "if the date was wrong, request a correction instead", Text: fmt.Sprintf(
			"%s already has this mileage on the log, dated %s, but this file has no reading with that date", d.VIN, r.at.Format(time.DateOnly))})
	}
	if swapped, ok := at.swapped(); ok && !isTelematics(d) {
		for _, r := range v.byDay[swapped.day()] {
			if !r.inFile && r.at.matches(swapped) && r.hasMileageOf(d) {
				e.setConflict(Changed, "check the date order; "+hintBothRight,
					"%s has %s on the log for %s, and this file has it with day and month swapped",
					d.VIN, Mileage(r.Value, r.Unit), r.at.Format(time.DateOnly))
			}
		}
	}
}

// allowsSecond reports whether a draft could be a second reading on the same day as r, rather than an edited copy of
// r.
func (r *reading) allowsSecond(d importer.Draft, at moment) bool {
	if isTelematics(d) && r.source == d.Source && !r.at.Equal(at.Time) {
		return true
	}
	otherOccasion := d.Order != nil || d.Purpose != r.purpose || d.Source != r.source
	return (at.dateOnly() || r.at.dateOnly()) && otherOccasion &&
		distance(metres(r.Value, r.Unit), metres(d.Value, d.Unit)) <= metres(maxDailyDistance, d.Unit)
}

func (e *Entry) setChangedMileage(r *reading) {
	d := e.Draft
	e.setConflict(Changed, hintBothRight, "%s has %s on the log for %s, but this file says %s",
		d.VIN, Mileage(r.Value, r.Unit), d.EventTime, Mileage(d.Value, d.Unit))
	e.Logged = r.LoggedReading
}

// checkRepeated skips redundant readings. Identical rows that have no time of day are not necessarily redundant.
// They may be separate events, such as a failed inspection and its retest.
func (v *vehiclePlanner) checkRepeated(e *Entry) {
	d, at := e.Draft, momentOf(e.Draft.EventTime)
	switch first := v.plannedLines[keyOf(d)]; {
	case isTelematics(d) && v.telematicsDays[at.day()]:
		e.set(Skipped, CodeThinned, "", "only one telematics reading is imported per vehicle and day")
	case first > 0 && d.Order == nil && !at.dateOnly() && len(d.Files) == 0:
		e.set(Skipped, "duplicate", "", "the row repeats line %d", first)
	}
}

// checkAgainstFile rejects all rows that give different mileages for one time, since any of them may be wrong.
func (v *vehiclePlanner) checkAgainstFile(e *Entry) {
	d, at := e.Draft, momentOf(e.Draft.EventTime)
	if e.Logged.Hash != "" || d.Unit == "" || v.confirmed(confirmSameTime) {
		return
	}
	tolerance := int64(0)
	if at.dateOnly() {
		tolerance = metres(maxDailyDistance, d.Unit)
	}
	if s := v.spreads[at.Unix()]; s.high-s.low > tolerance {
		e.setConflict(Rejected, "correct the file; "+hintBothRight,
			"lines %d and %d give different mileages for %s at %s",
			min(s.lowLine, s.highLine), max(s.lowLine, s.highLine), d.VIN, d.EventTime)
	}
}
