package buyer

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/mileage"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/judge"
)

// This file holds the findings about evidence that contradicts the mileage.

// anomaly selects the largest anomaly that has one of the given causes, and returns it together with a finding. The
// finding is nil if there is no such anomaly.
func (c *car) anomaly(state State, code string, causes ...mileage.Cause) (*finding, mileage.Anomaly) {
	all := c.analysis.With(causes...)
	if len(all) == 0 {
		return nil, mileage.Anomaly{}
	}
	size := func(x mileage.Anomaly) int64 { return max(x.Distance(), -x.Distance()) }
	x := slices.MaxFunc(all, func(a, b mileage.Anomaly) int { return cmp.Compare(size(a), size(b)) })
	f := newFinding(state, code, c.stepArgs(x.Step))
	f.args["count"] = locale.Number(len(all))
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

func (c *car) unexplainedDecrease() *finding {
	f, x := c.anomaly(No, "fell", mileage.Rollback, mileage.Repeated)
	if f == nil {
		return nil
	}
	c.withTotal(f)
	switch {
	case x.Cause == mileage.Repeated:
		f.details = append(f.details, "fell.before_inspections")
	case f.args["count"] != locale.Number(1):
		f.details = append(f.details, "fell.several")
	case x.Corroborated():
		f.details = append(f.details, "fell.corroborated")
	}
	if c.disputed() != nil {
		f.details = append(f.details, "fell.disputed")
	}
	return f
}

func (c *car) leap() *finding {
	f, _ := c.anomaly(Careful, "leapt", mileage.Leap)
	return f
}

func (c *car) smallDecrease() *finding {
	f, _ := c.anomaly(Careful, "small_decrease", mileage.Small)
	return f
}

func (c *car) entryError() *finding {
	f, x := c.anomaly(Careful, "slip", mileage.EntryError)
	if f == nil {
		return nil
	}
	f.args["reading"], f.args["date"] = c.displayed(&x.Suspect), date(x.Suspect.Day)
	if x.Intended == nil {
		f.details = []string{"slip.other_vehicle"}
	} else {
		f.args["intended"] = c.value(judge.Value{Value: x.Intended.Value, Unit: x.Intended.Unit})
	}
	if c.reference != nil && c.reference.Day < x.Suspect.Day {
		f.details = append(f.details, "slip.unconfirmed")
	}
	return f
}

func (c *car) unitMixed() *finding {
	f, x := c.anomaly(Careful, "unit_mixed", mileage.UnitMixed)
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

func (c *car) replaced() *finding {
	if !c.hasReason("02") {
		return nil
	}
	return c.withTotal(newFinding(Careful, "replaced", locale.Args{}))
}

func (c *car) rolledOver() *finding {
	if f, _ := c.anomaly(Careful, "rolled_over", mileage.Rollover); f != nil {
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

func (c *car) controlUnit() *finding { return c.conflict("control_unit", c.analysis.ControlUnit()) }

func (c *car) document() *finding { return c.conflict("document_higher", c.analysis.Document()) }

func (c *car) conflict(code string, x *mileage.Conflict) *finding {
	if x == nil {
		return nil
	}
	args := c.readingArgs(&x.Reading)
	args["total"], args["source_date"] = c.distance(mileage.Length(x.Value)), date(x.Day)
	return newFinding(Careful, code, args).advise("advice.value")
}

func (c *car) selfCorrection() *finding {
	p := c.analysis.SelfCorrection()
	if p == nil {
		return nil
	}
	f := newFinding(Careful, "self_corrected", c.readingArgs(p))
	f.args["entered"] = c.value(p.Entered)
	if p.Status == judge.Excluded {
		return f.variant("withdrawn")
	}
	return f
}

func (c *car) backdatedEvent() *finding {
	e := c.analysis.BackdatedEvent()
	if e == nil {
		return nil
	}
	args := locale.Args{
		"author": c.legalName(e.Record.Author), "date": locale.Date(e.Record.EventTime), "logged": logDate(e.Time),
	}
	return c.withTotal(newFinding(Careful, "backdated_replacement", args)).advise("replaced.advice")
}

func (c *car) discredited() *finding {
	p := c.analysis.Discredited()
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
