package buyer

import (
	"slices"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// finding is the result of one rule. All of its messages share one set of arguments.
type finding struct {
	state        State
	code         string
	summary      string   // message ID
	details      []string // message IDs, shown if this is the most serious finding
	advice       []string // message IDs
	args         locale.Args
	inOtherFacts bool // true if Answer.Beside also reports this fact
}

// newFinding returns a finding whose summary is the catalogue message <code>. It also uses the messages
// <code>.detail and <code>.advice if they exist.
func newFinding(state State, code string, args locale.Args) *finding {
	f := &finding{state: state, code: code, summary: code, args: args}
	if locale.Has(code + ".detail") {
		f.details = []string{code + ".detail"}
	}
	if locale.Has(code + ".advice") {
		f.advice = []string{code + ".advice"}
	}
	return f
}

// variant replaces the finding's summary with an alternative message. The code stays the same.
func (f *finding) variant(name string) *finding {
	f.summary = f.code + "." + name
	return f
}

func (f *finding) advise(id string) *finding {
	f.advice = append(f.advice, id)
	return f
}

// findings applies the rules in order of seriousness. It returns at least one finding.
func (c *car) findings() (all []finding) {
	apply := func(rules ...func() *finding) {
		for _, rule := range rules {
			if f := rule(); f != nil {
				all = append(all, *f)
			}
		}
	}
	apply(c.decidedRollback, c.certifiedFalse, c.unexplainedDecrease, c.dashboardLower)
	refuted := len(all) > 0
	apply(c.stolen, c.withheld, c.unknownRecord)
	apply(c.controlUnit, c.document, c.selfCorrection, c.backdatedEvent, c.discredited, c.exceedsLimits)
	apply(c.leap, c.disputed, c.setAside, c.replaced, c.rolledOver, c.entryError, c.unitMixed, c.smallDecrease)
	apply(c.dashboardDoubtful, c.unreadable, c.fewReadings, c.writtenOff, c.oldFile)
	// Skip the rules about weak evidence if the mileage is already refuted. Also skip them if records are withheld,
	// because the strength of the evidence is then unknown.
	if !refuted && c.report.Withheld == 0 && c.fewReadings() == nil {
		apply(c.jump, c.gap, c.stationary, c.shortHistory, c.singleSource, c.stale)
	}
	apply(c.vinNotCompared)
	if len(all) == 0 {
		apply(c.supported)
	}
	return all
}

// answer fills in the verdict on a genuine history.
func (c *car) answer(a *Answer) {
	a.Beside, a.LastRead, a.Evidence, a.Compared = c.otherFacts(), c.figure(c.lastEntered()), c.evidence(), c.compared()
	a.explain(c.findings())
	switch {
	case a.State == No && c.total != nil:
		a.Covered, a.CoveredAtLeastKM = c.figure(c.distance(c.total.Distance())), new(judge.In("KMT", c.total.Distance()))
	case a.State != No && c.reference != nil:
		minimum := c.displayed(c.reference)
		a.Dashboard, a.DashboardAtLeastKM = c.figure(minimum), new(judge.In("KMT", c.reference.Displayed()))
		if a.Compared == nil && minimum.Value > 0 {
			a.Do = append(a.Do, c.lang.Text("advice.minimum", locale.Args{"reading": minimum}))
		}
	}
	if a.Compared != nil && a.State != Yes && a.Compared.Sentence != a.Sentence {
		a.More = appendNew(a.More, a.Compared.Sentence)
	}
}

// explain sets the answer's state and sentences from the findings. The most serious finding must come first.
func (a *Answer) explain(findings []finding) {
	lang, worst := a.question.language(), findings[0]
	a.State, a.Sentence = worst.state, lang.Text(worst.summary, worst.args)
	for _, id := range worst.details {
		a.More = append(a.More, lang.Text(id, worst.args))
	}
	for i, f := range findings {
		sentence := lang.Text(f.summary, f.args)
		a.Reasons = append(a.Reasons, Reason{f.code, sentence})
		if i > 0 && a.State == No && f.code != "stolen" {
			continue // less serious findings would distract from the verdict No
		}
		if i > 0 && !f.inOtherFacts {
			a.More = append(a.More, sentence)
		}
		for _, id := range f.advice {
			a.Do = appendNew(a.Do, lang.Text(id, f.args))
		}
	}
}

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// supported returns the finding for a history in which no rule found a problem.
func (c *car) supported() *finding {
	p := c.reference
	if p == nil || c.total == nil || len(c.judgement.Breaks) > 0 {
		return newFinding(Careful, "few_readings", nil).variant("unreliable").advise("advice.documents")
	}
	f := newFinding(Yes, "agrees", c.readingArgs(p))
	f.args["total"] = c.distance(c.total.Distance())
	restarted := p.Offset() > 0
	if c.question.Dashboard != nil {
		f.args["dashboard"] = c.dashboardValue()
		f.variant("dashboard").advice = []string{"advice.condition"}
		if restarted {
			f.variant("dashboard_restarted")
		}
	} else if restarted {
		f.variant("restarted")
	} else if projected := c.analysis.Projection(p, c.today); projected > 0 {
		f.args["expected"] = c.estimate(projected)
		f.advice = []string{"agrees.projection"}
	}
	if restarted {
		f.advise("advice.value")
	}
	return f
}

func (c *car) evidence() *Evidence {
	coverage := c.analysis.Coverage()
	if coverage.Readings == 0 {
		return nil
	}
	e := &Evidence{
		Sources: coverage.Sources, Readings: coverage.Readings, DaysCovered: coverage.Days,
		LongestGapDays: max(coverage.LongestGap, c.today-coverage.LastDay),
	}
	age := locale.Message{ID: "evidence.age_unknown"}
	if c.report.AsOf > 0 {
		e.FileAgeDays = new(max(0, c.today-mileage.Day(c.asOf())))
		age = locale.Message{ID: "evidence.age", Args: locale.Args{"age": locale.Days(*e.FileAgeDays)}}
		if *e.FileAgeDays == 0 {
			age.ID = "evidence.today"
		}
	}
	e.Sentence = c.lang.Text("evidence", locale.Args{
		"count": locale.Number(e.Sources), "period": locale.Days(e.DaysCovered), "gap": locale.Days(e.LongestGapDays),
		"age": age,
	})
	return e
}
