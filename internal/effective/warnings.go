package effective

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
)

// warningFields returns the fields in which an entry warns buyers or limits the mileage, or nil for a routine entry.
// The entry's date is part of the warning.
func warningFields(r *record.Record) []string {
	b := r.Body
	when := func(warns bool, fields ...string) []string {
		if !warns {
			return nil
		}
		return fields
	}
	switch r.Type {
	case rectype.OdometerReading, rectype.OdometerReading2:
		return []string{"value", "unit"}
	case rectype.OdometerReplaced, rectype.OdometerRollover:
		return []string{"kind", "digits"}
	case rectype.OdometerDisclosure:
		return []string{"certification", "transfer_date"}
	case rectype.InsuranceEvent: // a repair or a recovery also reveals a loss
		return []string{"kind", "severity"}
	case rectype.RecallAffects:
		return []string{"case"}
	case rectype.VehicleCreated: // the verdict depends on these particulars
		return []string{"imported", "first_registration", "model_year", "odometer_digits", "odometer_unit"}
	case rectype.OwnershipChanged:
		return when(slices.Contains([]string{"stolen", "recovered", "scrapped"}, b.Get("kind").Str), "kind")
	case rectype.InspectionResult:
		return when(b.Get("passed").Int == 0, "passed", "defects")
	case rectype.EvidenceExternal:
		return when(b.Has("reading"), "reading", "issued", "trust")
	case rectype.ServiceVisit:
		return when(b.Get("odometer_work").Int == 1, "odometer_work")
	case rectype.ModificationDeclared:
		return when(b.Get("odometer_effect_permille").Int != 0, "odometer_effect_permille")
	}
	return nil
}

// changedWarnings lists the warning fields that differ between two versions, including "event_time".
func changedWarnings(before, after *record.Record) []string {
	fields := warningFields(before)
	changed := slices.DeleteFunc(slices.Clone(fields), func(f string) bool {
		return sameValue(before.Body.Get(f), after.Body.Get(f))
	})
	if fields != nil && !before.EventTime.Equal(after.EventTime) {
		changed = append(changed, "event_time")
	}
	return changed
}

// assess decides whether an author's correction takes effect without a third party, given the entry's present state.
func (h *History) assess(c *Correction) Outcome {
	e, age := c.Target, time.Duration(c.Time-c.Target.Time)*time.Millisecond
	amends := e.Current != nil && c.Version != nil
	switch {
	case e.settled:
		return NeedsDecision
	case warningFields(e.latest) == nil, amends && len(changedWarnings(e.Current, c.Version)) == 0:
		return Routine
	case c.prompt:
		return Prompt
	case !amends || e.State != Unchanged || !onlyMileageChanges(e.Current, c.Version) || h.restartedBefore(c):
		return NeedsDecision
	case age <= time.Duration(h.bound("correction_self_window"))*24*time.Hour && raises(e.Current, c.Version):
		return Higher
	case h.evidentTypo(e, c):
		return TypingError
	}
	return NeedsDecision
}

// restartedBefore reports whether a replacement or rollover was logged before a correction. Mileages may then belong to
// different odometers: none is evidently wrong, and raising one can lower the total distance.
func (h *History) restartedBefore(c *Correction) bool {
	return slices.ContainsFunc(h.entries, func(e Entry) bool {
		return e.Index < c.Index && e.Current != nil &&
			(isOdometerEvent(e.Current) || e.Current.Body.Get("purpose").Str == "after_replacement")
	})
}

func (h *History) bound(name string) int64 {
	if value, ok := h.in.Bounds[name]; ok {
		return value
	}
	return cases.DefaultBounds()[name]
}

func onlyMileageChanges(before, after *record.Record) bool {
	other := func(field string) bool { return field != "value" && field != "unit" && field != "reading" }
	_, stated := mileageOf(after)
	return stated && !slices.ContainsFunc(changedWarnings(before, after), other)
}

func raises(before, after *record.Record) bool {
	from, _ := mileageOf(before)
	to, _ := mileageOf(after)
	return to.length() > from.length()
}
