package buyer

import (
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/internal/mileage"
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
	explained    bool // true if the details are shown even if this is not the most serious finding

	doubt    int64    // distance in doubt, in mm; 0 if unknown
	date     string   // YYYY-MM-DD on which the problem became visible; "" if it has no date
	readings []string // leaf hashes of the two readings that contradict each other, if any
	source   *car     // the view of the history that has the problem; nil if the finding does not depend on one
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

// sized records the distance that a finding puts in doubt, and the day on which the problem became visible.
func (f *finding) sized(doubt, day int64) *finding {
	f.doubt, f.date = max(doubt, -doubt), isoDate(day)
	return f
}

func (f *finding) reason(lang locale.Language) Reason {
	return Reason{Code: f.code, Sentence: lang.Text(f.summary, f.args), InDoubtKM: kilometres(f.doubt), Date: f.date}
}

// aboutStep returns a finding that puts the distance between two readings in doubt.
func (c *car) aboutStep(state State, code string, s mileage.Step) *finding {
	return newFinding(state, code, c.stepArgs(s)).sized(s.Distance(), s.To.Day)
}

// supported returns the finding for a history in which no rule found a problem.
func (c *car) supported() *finding {
	p, _ := c.analysis.Minimum()
	f := newFinding(Yes, "agrees", c.readingArgs(p))
	f.args["reading"] = c.distance(p.Displayed())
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
	} else if projected := c.view.Projection(p, c.today); projected > 0 {
		f.args["expected"] = c.estimate(projected)
		f.advice = []string{"agrees.projection"}
	}
	if restarted {
		f.advise("advice.value")
	}
	return f
}
