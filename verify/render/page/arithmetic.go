package page

import (
	"github.com/milepost-log/milepost/verify/internal/mileage"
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
func setEffectiveMileage(r *reporter) {
	for _, reading := range r.meaning.Judgement.Readings {
		e, v := r.byHash[reading.Hash], effectiveValue(&reading)
		if e == nil {
			continue
		}
		text := unbroken(r.Mileage(v.Value, v.Unit))
		if v.EventTime != reading.Entered.EventTime {
			text = r.T("table.dated", "mileage", text, "date", dayText(reading.Day))
		}
		switch {
		case reading.Status == judge.Excluded:
			e.Effective, e.EffectiveBasis = r.T("table.excluded"), r.T("table.basis.excluded", "entered", e.Mileage)
		case reading.Missing > 0:
			e.Effective, e.EffectiveBasis = text, r.T("table.basis.calculated", "entered", e.Mileage)
		case reading.Corrected:
			e.Effective, e.EffectiveBasis = text, r.T("table.basis.corrected", "entered", e.Mileage)
		}
	}
}

// arithmetic shows step by step how the minimum distance covered was calculated, and states the source of each
// figure.
func arithmetic(r *reporter, total *mileage.Total) []string {
	name := func(reading *judge.Reading) string {
		if e := r.byHash[reading.Hash]; e != nil {
			return r.number(e)
		}
		return r.T("ref.unlisted", "date", dayText(reading.Day))
	}
	base, added, sum := r.distance(total.Base.Displayed()), r.distance(total.Added), r.distance(total.Distance())
	start := r.T("sum.start", "record", name(total.Base.Reading), "mileage", base)
	if total.Base.Corrected {
		start = r.T("sum.start.corrected", "record", name(total.Base.Reading), "mileage", base,
			"entered", r.distance(mileage.Length(total.Base.Entered)), "decision", r.name(total.Base.By))
	}
	if total.Added == 0 {
		return []string{start, r.T("sum.nothing", "total", sum)}
	}
	var addition string
	switch from, to := addedBetween(total.Source.Judgement, total); {
	case to == nil:
		addition = r.T("sum.others", "added", added)
	case to.Offset() != 0 && to.X == total.Distance():
		id := "sum.restarted"
		if to.Missing > 0 {
			id = "sum.rolled_back"
		}
		addition = r.T(id, "shown", r.distance(mileage.Length(to.Effective)), "record", name(to),
			"offset", r.distance(to.Offset()), "total", sum, "added", added)
	default:
		addition = r.T("sum.advanced", "first", name(from), "last", name(to),
			"from", r.distance(from.X), "to", r.distance(to.X), "added", added)
	}
	return []string{start, addition, r.T("sum.total", "base", base, "added", added, "total", sum)}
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
