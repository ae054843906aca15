package words

import (
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/cases"
)

// CaseTitle returns the heading for a kind of case, or "" for an unknown kind.
func (p Printer) CaseTitle(kind string) string {
	return p.When(locale.Has("case.title."+kind), "case.title."+kind)
}

// CaseState translates [cases.Status.Words].
func (p Printer) CaseState(c *cases.Status) string {
	if c.Unclear && c.Open {
		return p.T("state.unknown")
	}
	progress := ""
	if n := len(c.Done); n > 0 && c.Open {
		progress = p.Code("code", c.Done[n-1])
	}
	for _, id := range []string{"state." + c.Kind + "." + c.State, "state." + c.State} {
		if locale.Has(id) {
			return locale.List(p.T(id), progress)
		}
	}
	return c.Words
}

// Step describes the step to which a deadline or window applies.
func (p Printer) Step(clock string) string { return p.Code("step", clock) }

// Particulars returns the details that are specific to a kind of case.
func (p Printer) Particulars(c *cases.Status) []string {
	replaced := ""
	if c.Replaced != "" {
		// If this claim has decisions, both it and its replacement might be paid.
		replaced = p.Clauses(p.T("case.replaced", "case", ShortHash(c.Replaced)),
			p.When(c.Open && len(c.Decisions) > 0, "case.still_applies"))
	}
	steps := ""
	for i, done := range c.Done {
		if step := p.Code("code", done); i == 0 {
			steps = step
		} else {
			steps = p.T("case.then", "first", steps, "last", step)
		}
	}
	return locale.NonEmpty(
		p.When(c.Campaign != "", "case.campaign", "campaign", strings.TrimPrefix(c.Campaign, "campaign/")),
		p.When(c.About != "", "case.about", "case", ShortHash(c.About)),
		replaced,
		p.When(len(c.Missing) > 0, "case.missing", "documents", p.Codes("code", c.Missing)),
		p.When(steps != "", "case.progress", "steps", steps),
	)
}
