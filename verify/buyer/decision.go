package buyer

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// decidedRollback reports an arbitrator's finding that the odometer was wound back. The finding survives later
// corrections, and is removed only if the decision is reversed.
func (c *car) decidedRollback() *finding {
	rollbacks := cases.RolledBack(c.meaning.Cases)
	for _, decision := range slices.Backward(effective.Decisions(c.meaning.Cases)) {
		s, d := decision.Dispute, decision.Decision
		if !slices.Contains(rollbacks, s.Case) || !c.foundTooLow(d) {
			continue
		}
		f := newFinding(No, "turned_back", locale.Args{"date": logDate(d.Time), "author": c.legalName(s.Arbitrator)})
		if e := c.result(d.Hash); e != nil {
			f.args["author"] = c.legalName(e.Record.Author)
		}
		switch {
		case s.Unclear:
			f.details = append(f.details, "turned_back.unclear")
		case s.State == "final":
			f.details = append(f.details, "turned_back.final")
		case s.State == "appealed":
			f.details = append(f.details, "turned_back.appealed")
		default:
			f.details = append(f.details, "turned_back.appealable")
		}
		f.args["reading"] = c.lastEntered()
		f.sized(c.shortfall(), mileage.Day(time.UnixMilli(d.Time).UTC()))
		f.details = append(f.details, "turned_back.last")
		return c.withTotal(f)
	}
	return nil
}

// shortfall returns the distance by which the latest reading, as it was entered, is below the distance covered.
func (c *car) shortfall() int64 {
	last := c.lastEntered()
	if c.total == nil || last.Unit == "" {
		return 0
	}
	return max(0, c.total.Distance()-last.Value*judge.Length(last.Unit))
}

// foundTooLow reports whether a decision found that a reading was too low. Such a decision either raises the
// reading, or excludes a reading that is lower than an earlier reading.
func (c *car) foundTooLow(d *cases.Decision) bool {
	for target, finding := range d.Finding {
		r := c.readings[target]
		if finding != "not_actual" || r == nil {
			continue
		}
		entered, values := mileage.Length(r.Entered), decidedValue(c.result(d.Hash), target)
		decided := judge.Value{Value: r.Entered.Value, Unit: cmp.Or(values.Get("unit").Str, r.Entered.Unit)}
		if values.Has("value") {
			decided.Value = values.Get("value").Int
		}
		higherBefore := func(o *judge.Reading) bool {
			return o.Status == judge.Judged && o.Day < r.Day && o.X > entered+r.Offset()
		}
		if mileage.Length(decided) > entered || !values.Has("value") && !values.Has("unit") && c.last(higherBefore) != nil {
			return true
		}
	}
	return false
}

// decidedValue returns the corrected value that a decision specifies for a reading. The result is empty if the
// decision specifies no value or is withheld.
func decidedValue(decision *verify.Result, reading string) jcs.Value {
	if decision != nil {
		for _, f := range decision.Record.Body.Get("findings").List {
			if f.Get("target").Str == reading {
				return f.Get("effective")
			}
		}
	}
	return jcs.Value{}
}

// disputed reports an open dispute about a reading.
func (c *car) disputed() *finding {
	r := c.last(func(r *judge.Reading) bool {
		return slices.ContainsFunc(c.meaning.Marks[r.Hash], func(m verify.Mark) bool { return m.Code == verify.MarkDisputed })
	})
	if r == nil {
		return nil
	}
	f := newFinding(Careful, "disputed", locale.Args{"reading": c.value(r.Effective), "date": date(r.Day)})
	if r == c.last(func(r *judge.Reading) bool { return r.Status == judge.Judged }) {
		f.variant("last")
	}
	for _, s := range c.meaning.Cases {
		for _, t := range s.Clocks {
			if s.Open && slices.Contains(s.Targets, r.Hash) && t.Name == "decide" && t.Met == 0 && t.Ended == 0 {
				f.args["due"] = logDate(t.Target)
				f.details = appendNew(f.details, "disputed.due")
			}
		}
	}
	if len(c.judgement.Breaks) == 0 {
		f.details = append(f.details, "disputed.consistent")
	}
	return f
}

// setAside reports a dispute about an odometer rollback in which the arbitrator found a reading to be false but did
// not establish the true value.
func (c *car) setAside() *finding {
	rollbacks := cases.RolledBack(c.meaning.Cases)
	for _, e := range c.meaning.Effects {
		if r := c.readings[e.Target]; r != nil && e.Kind == cases.Excluded && slices.Contains(rollbacks, e.Case) {
			return newFinding(Careful, "set_aside", locale.Args{"reading": c.value(r.Entered), "date": date(r.Day)})
		}
	}
	return nil
}
