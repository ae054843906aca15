package buyer

import (
	"cmp"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// This file holds the findings about evidence that contradicts the mileage.

// largest selects the largest of the given anomalies, and returns it together with a finding. The finding is nil if
// there is no anomaly.
func (c *car) largest(state State, code string, all []mileage.Anomaly) (*finding, mileage.Anomaly) {
	if len(all) == 0 {
		return nil, mileage.Anomaly{}
	}
	size := func(x mileage.Anomaly) int64 { return max(x.Distance(), -x.Distance()) }
	x := slices.MaxFunc(all, func(a, b mileage.Anomaly) int { return cmp.Compare(size(a), size(b)) })
	f := c.aboutStep(state, code, x.Step)
	f.args["count"], f.readings = locale.Number(len(all)), []string{x.From.Hash, x.To.Hash}
	return f, x
}

// withTotal extends a finding with the minimum distance that the car has covered, and shows how it was calculated.
func (c *car) withTotal(f *finding) *finding {
	if c.total == nil {
		return f.advise("not_actual.advice")
	}
	total, base := c.distance(c.total.Distance()), c.distance(c.total.Base.Displayed())
	f.args["total"], f.args["base"], f.args["base_date"] = total, base, date(c.total.Base.Day)
	f.args["added"] = locale.Distance{Value: total.Value - base.Value, Unit: total.Unit}
	switch {
	case total != base:
		f.details = append(f.details, "total.sum")
	case c.total.Base.Corrected:
		f.details = append(f.details, "total.corrected")
	default:
		f.details = append(f.details, "total.reading")
	}
	f.advice = slices.Insert(f.advice, 0, "advice.value")
	return f
}

// supportMessages describe the evidence for the higher reading of a decrease.
var supportMessages = map[mileage.Support]string{
	mileage.StatedPhoto:   "fell.photo_stated",
	mileage.StatedDevice:  "fell.device_stated",
	mileage.ControlUnit:   "fell.control_unit",
	mileage.AttachedPhoto: "fell.photo",
	mileage.Arbitrated:    "fell.arbitrated",
}

func (c *car) unexplainedDecrease() *finding {
	f, x := c.largest(No, "fell", c.view.With(mileage.Rollback, mileage.Repeated))
	if f == nil {
		return nil
	}
	f.doubt = 0
	for _, each := range c.view.With(mileage.Rollback, mileage.Repeated) {
		f.doubt -= each.Distance()
	}
	c.withTotal(f)
	switch {
	case c.view.TwoSeries() != nil:
	case x.Cause == mileage.Repeated:
		f.details = append(f.details, "fell.before_inspections")
	case f.args["count"] != locale.Number(1):
		f.details = append(f.details, "fell.several")
	case x.From.Support != mileage.Unsupported:
		f.details = append(f.details, supportMessages[x.From.Support])
	}
	for _, p := range []mileage.Point{x.From, x.To} {
		if p.Backdated != nil {
			maps.Copy(f.args, c.readingArgs(&p))
			f.args["logged"] = date(p.Backdated.LogDay)
			f.details = appendNew(f.details, "fell.backdated")
		}
	}
	if c.disputed() != nil {
		f.details = append(f.details, "fell.disputed")
	}
	return f
}

func (c *car) twoSeries() *finding {
	s := c.view.TwoSeries()
	if s == nil {
		return nil
	}
	f := c.aboutStep(Careful, "two_series", mileage.Step{From: s.Higher, To: s.Lower})
	f.explained = true
	return f
}

func (c *car) leap() *finding {
	f, _ := c.largest(Careful, "leapt", c.view.With(mileage.Leap))
	return f
}

func (c *car) smallDecrease() *finding {
	f, _ := c.largest(Careful, "small_decrease", c.view.With(mileage.Small))
	return f
}

func (c *car) entryError() *finding {
	disproved := func(x mileage.Anomaly) bool { return c.analysis.InRollback(x.Suspect.Hash) }
	f, x := c.largest(Careful, "slip", slices.DeleteFunc(c.view.With(mileage.EntryError), disproved))
	if f == nil {
		return nil
	}
	f.args["reading"], f.args["date"] = c.displayed(&x.Suspect), date(x.Suspect.Day)
	if x.Intended == nil {
		f.details = []string{"slip.other_vehicle"}
	} else {
		f.args["intended"] = c.value(judge.Value{Value: x.Intended.Value, Unit: x.Intended.Unit})
	}
	if x.OnDashboard {
		f.details = append(f.details, "slip.dashboard")
	} else if c.reference != nil && c.reference.Day < x.Suspect.Day {
		f.details = append(f.details, "slip.unconfirmed")
	}
	return f
}

func (c *car) unitMixed() *finding {
	f, x := c.largest(Careful, "unit_mixed", c.view.With(mileage.UnitMixed))
	if f == nil {
		return nil
	}
	// These two values are not converted to the reader's unit, because the message must show that their digits are
	// equal.
	f.args["reading"] = locale.Distance{Value: x.Intended.Value, Unit: x.Suspect.Unit}
	f.args["intended"] = locale.Distance{Value: x.Intended.Value, Unit: x.Intended.Unit}
	f.args["date"] = date(x.Suspect.Day)
	return f
}

func (c *car) unitChanged() *finding {
	p := c.view.UnitChange()
	if p == nil {
		return nil
	}
	// The reading is not converted to the reader's unit, because its unit is the subject of the message.
	args := c.readingArgs(p)
	args["reading"] = locale.Distance{Value: p.Effective.Value, Unit: p.Unit}
	difference := p.Effective.Value * (judge.Length("SMI") - judge.Length("KMT"))
	return newFinding(Careful, "unit_changed", args).sized(difference, p.Day).advise("unit_mixed.advice")
}

func (c *car) replaced() *finding {
	if !c.hasReason("02") {
		return nil
	}
	return c.withTotal(newFinding(Careful, "replaced", locale.Args{}))
}

func (c *car) rolledOver() *finding {
	if f, _ := c.largest(Careful, "rolled_over", c.view.With(mileage.Rollover)); f != nil {
		if c.reference == nil {
			return f.advise("advice.documents")
		}
		f.args["total"] = c.distance(c.reference.Distance)
		f.details = []string{"rolled_over.inferred"}
		return f.advise("advice.value")
	}
	if !c.hasReason("01") {
		return nil
	}
	return c.withTotal(newFinding(Careful, "rolled_over", locale.Args{}))
}

func (c *car) controlUnit() *finding { return c.conflict("control_unit", c.view.ControlUnit()) }

func (c *car) document() *finding { return c.conflict("document_higher", c.view.Document()) }

func (c *car) conflict(code string, x *mileage.Conflict) *finding {
	if x == nil {
		return nil
	}
	args := c.readingArgs(&x.Reading)
	args["total"], args["source_date"] = c.distance(mileage.Length(x.Value)), date(x.Day)
	f := newFinding(Careful, code, args).sized(mileage.Length(x.Value)-x.Reading.Distance, x.Day)
	if x.Unchecked {
		f.details = append(f.details, "document_higher.unchecked")
		return f
	}
	return f.advise("advice.value")
}

func (c *car) selfCorrection() *finding {
	p := c.view.SelfCorrection()
	if p == nil {
		return nil
	}
	f := newFinding(Careful, "self_corrected", c.readingArgs(p))
	f.args["entered"] = c.value(p.Entered)
	if p.Status != judge.Excluded {
		return f.sized(mileage.Length(p.Entered)-p.Displayed(), p.Day)
	}
	if c.reference != nil {
		f.sized(max(0, p.X-c.reference.Distance), p.Day)
	}
	return f.variant("withdrawn")
}

func (c *car) discredited() *finding {
	p := c.view.Discredited()
	if p == nil {
		return nil
	}
	f := newFinding(Careful, "discredited", c.readingArgs(p)).advise("advice.new_reading")
	if p.Standing == verify.StandingCompromised {
		return f.variant("key")
	}
	return f
}

func (c *car) certifiedFalse() *finding {
	if m := c.mark(answers.NotActual); m != nil {
		return newFinding(No, answers.NotActual, on(m.Day))
	}
	return nil
}

// exceedsLimits reports a seller's certification that the odometer has rolled over. It returns nil if the history
// itself shows the rollover, because the total distance is then known.
func (c *car) exceedsLimits() *finding {
	m := c.mark(answers.ExceedsLimits)
	if m == nil || c.reference != nil && c.reference.Offset() >= 100_000*judge.Length("KMT") {
		return nil
	}
	f := newFinding(Careful, answers.ExceedsLimits, on(m.Day)).advise("not_actual.advice")
	f.inOtherFacts = true
	return f
}
