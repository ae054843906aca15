package buyer

import (
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// This file holds the findings about evidence that is missing, or is too weak to support the verdict Yes.

func (c *car) withheld() *finding {
	if c.report.Withheld == 0 {
		return nil
	}
	return newFinding(Careful, "left_out", locale.Args{"count": locale.Number(c.report.Withheld)})
}

func (c *car) unknownRecord() *finding {
	r := c.view.UnknownRecord()
	if r == nil {
		return nil
	}
	args := locale.Args{"type": locale.Verbatim(r.Type), "date": locale.Date(r.EventTime)}
	f := newFinding(Careful, "unknown_record", args).advise("too_new.advice")
	if len(c.view.With(mileage.UnknownEvent)) > 0 {
		f.details = append(f.details, "unknown_record.decrease")
	}
	return f
}

func (c *car) fewReadings() *finding {
	f := newFinding(Careful, "few_readings", nil).advise("advice.documents")
	switch {
	case c.judgement.Judged == 0:
		return f
	case c.hasReason("06"):
		return f.variant("one_day")
	case c.hasReason("05"):
		return f.variant("imported")
	}
	return nil
}

func (c *car) unreadable() *finding {
	if r := c.view.Unreadable(); r != nil {
		return newFinding(Careful, "unreadable", locale.Args{"date": date(r.Day)}).advise("advice.new_reading")
	}
	return nil
}

func (c *car) singleSource() *finding {
	return c.aboutReading("single_source", c.view.SingleSource(), "advice.documents")
}

func (c *car) shortHistory() *finding {
	return c.aboutReading("short_history", c.view.ShortHistory(), "advice.documents")
}

func (c *car) stale() *finding {
	return c.aboutReading("stale_reading", c.view.Stale(c.today), "advice.new_reading")
}

func (c *car) aboutReading(code string, p *mileage.Point, advice string) *finding {
	if p == nil {
		return nil
	}
	f := newFinding(Careful, code, c.readingArgs(p)).advise(advice)
	f.args["age"] = locale.Days(c.today - p.Day)
	return f
}

func (c *car) jump() *finding { return c.aboutPace("jump", c.view.Jump(), "advice.new_reading") }

func (c *car) gap() *finding { return c.aboutPace("gap", c.view.Gap(), "advice.documents") }

func (c *car) stationary() *finding {
	d := c.view.Stationary()
	if d == nil || d.Expired || c.report.Withheld > 0 || c.odometerFalse() {
		return nil
	}
	if gap := c.view.Gap(); gap != nil && gap.From.Hash == d.From.Hash && d.Days() < 2*gap.Days() {
		return nil // already reported as a gap
	}
	return c.aboutPace("stationary", d, "advice.new_reading")
}

func (c *car) aboutPace(code string, d *mileage.Deviation, advice string) *finding {
	if d == nil {
		return nil
	}
	missing := c.estimate(d.Missing())
	f := c.aboutStep(Careful, code, d.Step).sized(missing.Value*judge.Length(missing.Unit), d.To.Day).advise(advice)
	if expected := c.estimate(d.Expected); expected.Value > 0 {
		f.args["expected"] = expected
		f.details = append(f.details, "pace.expected")
	}
	return f
}

func (c *car) oldFile() *finding {
	age := c.question.Now.Sub(c.asOf())
	f := newFinding(Careful, "old", locale.Args{"age": locale.Days(age / (24 * time.Hour)), "date": locale.Date(c.asOf())})
	switch {
	case c.report.AsOf == 0:
		f.details = nil
		return f.variant("unknown")
	case age > verify.OldAge || fault.Code(c.report.Failure) == "too_old":
		return f
	}
	return nil
}

func (c *car) vinNotCompared() *finding {
	if c.question.VIN != "" {
		return nil
	}
	return newFinding(Careful, "vin_not_compared", locale.Args{"vin": locale.Verbatim(vinOf(c.report.Subject))})
}
