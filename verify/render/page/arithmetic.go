package page

import (
	"fmt"

	"github.com/milepost-log/milepost/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// effectiveValue returns a reading's corrected value, plus any distance removed by a rollback that an arbitrator
// established. The chart, the table and the verdict all use this value.
func effectiveValue(r *judge.Reading) judge.Value {
	v := r.Effective
	v.Value += judge.In(v.Unit, r.Missing)
	return v
}

// setEffectiveMileage adds the effective value to each entry for which it differs from the entered value.
func setEffectiveMileage(in *Input, es []*entry) {
	if in.Report.Meaning == nil {
		return
	}
	x := indexOf(es)
	for _, r := range in.Report.Meaning.Judgement.Readings {
		e, v := x[r.Hash], effectiveValue(&r)
		if e == nil {
			continue
		}
		text := unbroken(in.Unit.Mileage(v.Value, v.Unit))
		if v.EventTime != r.Entered.EventTime {
			text += " on " + dayText(r.Day)
		}
		switch {
		case r.Status == judge.Excluded:
			e.Effective, e.EffectiveBasis = "Excluded", "by a decision"
		case r.Missing > 0:
			e.Effective, e.EffectiveBasis = text, "calculated"
		case r.Corrected:
			e.Effective, e.EffectiveBasis = text, "corrected"
		}
	}
}

// arithmetic shows step by step how the minimum distance covered was calculated, and states the source of each
// figure.
func arithmetic(j *judge.Judgement, total *mileage.Total, x index, unit string) (steps []string) {
	if total == nil {
		return nil
	}
	text := func(mm int64) string { return unbroken(judge.Mileage(unit, mm)) }
	name := func(r *judge.Reading) string {
		if e := x[r.Hash]; e != nil {
			return fmt.Sprintf("record %d", e.No)
		}
		return "the reading of " + dayText(r.Day)
	}
	base := total.Base
	origin := "as stated by its author"
	if base.Corrected {
		origin = "as corrected from " + text(mileage.Length(base.Entered)) + " by " + x.name(base.By)
	}
	steps = append(steps, fmt.Sprintf("The starting point is %s: %s, %s.", name(base.Reading), text(base.Displayed()), origin))
	if total.Added == 0 {
		return append(steps, "Nothing is added, so the total is at least "+text(total.Distance())+".")
	}
	switch from, to := addedBetween(j, total); {
	case to == nil:
		steps = append(steps, "The readings of the vehicle's other odometers add "+text(total.Added)+".")
	case to.Offset() != 0 && to.X == total.Distance():
		cause := "counted before the odometer was replaced or rolled over"
		if to.Missing > 0 {
			cause = "that milepost infers to be missing since the decided rollback"
		}
		steps = append(steps, fmt.Sprintf("The odometer showed %s in %s. Adding the %s %s gives %s, which is %s beyond the starting point.",
			text(mileage.Length(to.Effective)), name(to), text(to.Offset()), cause, text(to.X), text(total.Added)))
	default:
		steps = append(steps, fmt.Sprintf("From %s to %s the odometer advanced by %s − %s = %s.",
			name(from), name(to), text(to.X), text(from.X), text(total.Added)))
	}
	return append(steps, fmt.Sprintf("The total is at least %s + %s = %s. This is milepost's calculation, not a figure from a decision.",
		text(base.Displayed()), text(total.Added), text(total.Distance())))
}

// addedBetween returns the two readings whose difference was added to total.Base. Both are nil if the added distance
// comes from several periods.
func addedBetween(j *judge.Judgement, total *mileage.Total) (from, to *judge.Reading) {
	for i := range j.Readings {
		r := &j.Readings[i]
		if r.Status != judge.Judged || r.Named || r.Day < total.Base.Day {
			continue
		}
		if r.X == total.Distance() {
			return total.Base.Reading, r
		}
		if from == nil && r.Day > total.Base.Day {
			from = r
		}
		if from != nil && r.X-from.X == total.Added {
			return from, r
		}
	}
	return nil, nil
}
