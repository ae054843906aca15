package page

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// caseView is a case's state and its steps.
type caseView struct {
	Title string
	Facts facts
	Steps []string
}

func casesOf(r *reporter) (all []caseView) {
	for i := range r.meaning.Cases {
		all = append(all, caseOf(r, &r.meaning.Cases[i]))
	}
	return all
}

func caseOf(r *reporter, c *cases.Status) caseView {
	author, number, remedy := clean(c.By.Member), "", ""
	if opening := r.byHash[c.Case]; opening != nil && opening.rec != nil {
		author, number, remedy = opening.Author, r.number(opening), opening.rec.Body.Get("remedy").Str
	}
	title := r.T("cases.title", "title", r.CaseTitle(c.Kind), "author", author, "date", words.LogDay(c.Opened))
	v := caseView{Title: r.Remarked(title, number)}
	v.Facts.add(r.T("cases.state"), sentence(r.CaseState(c)))
	v.Facts = append(v.Facts, matterOf(r, c)...)
	for _, particular := range r.Particulars(c) {
		v.Facts.add(r.T("cases.particulars"), sentence(particular))
	}
	v.Facts.add(r.T("cases.remedy"), remedy)
	for i := range c.Decisions {
		who, why := decider(r, c.Decisions[i].Hash)
		v.Facts.add(r.T("cases.decider"), who)
		v.Facts.add(r.T("cases.decision"), decisionText(r, &c.Decisions[i]))
		v.Facts.add(r.T("cases.reasons"), why)
	}
	for i := range c.Clocks {
		clock, term := &c.Clocks[i], "clock.deadline"
		if clock.Window {
			term = "clock.window"
		}
		v.Facts.add(r.T(term, "step", r.Step(clock.Name)), clockText(r, clock, c))
	}
	if c.Lost > 1 {
		v.Facts.add(r.T("entry.note"), r.Plural("cases.lost", int64(c.Lost), "member", c.By.Member))
	}
	for _, e := range entriesOfCase(r, c) {
		v.Steps = append(v.Steps,
			r.T("cases.step", "time", utc(e.res.Time), "what", e.What, "author", e.Author, "number", strconv.Itoa(e.No)))
	}
	return v
}

// entriesOfCase returns the visible records of a case, in log order.
func entriesOfCase(r *reporter, c *cases.Status) []*entry {
	return slices.DeleteFunc(slices.Clone(r.entries), func(e *entry) bool {
		return e.rec == nil || e.hash != c.Case && e.rec.Body.Get("case").Str != c.Case
	})
}

// matterOf states for whom a case was opened, what it concerns and who decides it.
func matterOf(r *reporter, c *cases.Status) (f facts) {
	f.add(r.T("entry.note"), r.When(c.Unclear, "cases.unclear"))
	if c.For != "self" {
		f.add(r.T("cases.behalf"), r.Code("party", c.For))
	}
	for _, target := range c.Targets {
		f.add(r.T("cases.about"), heading(r.name(target)))
	}
	if c.Claim != nil {
		f.add(r.T("cases.claim"), claimText(r, c.Claim))
	}
	f.add(r.T("cases.claim"), sentence(r.Code("code", c.Says)))
	f.add(r.T("cases.arbitrator"), c.Arbitrator)
	return f
}

func claimText(r *reporter, c *cases.Claim) string {
	value := r.When(c.Unit != "", "correction.unit."+c.Unit)
	if c.Value != nil {
		value = r.Mileage(*c.Value, c.Unit)
	}
	field := r.Code("cases.field", c.Field)
	claim := r.T("cases.wrong", "field", field)
	if correction := locale.List(value, r.When(c.EventTime != "", "correction.time", "time", c.EventTime)); correction != "" {
		claim = r.T("cases.should_be", "field", field, "correction", correction)
	}
	return sentence(r.Clauses(claim, r.T("cases.reason", "reason", r.Code("code", c.Reason))))
}

func decisionText(r *reporter, d *cases.Decision) string {
	phrases := []string{r.Code("cases.outcome", d.Outcome)}
	for _, target := range slices.Sorted(maps.Keys(d.Finding)) {
		phrases = append(phrases, findingText(r, target, d.Finding[target]))
	}
	return sentence(r.Clauses(phrases...))
}

func findingText(r *reporter, target, finding string) string {
	return r.Labelled(r.name(target), r.Code("cases.finding", finding))
}

func clockText(r *reporter, t *cases.ClockStatus, c *cases.Status) string {
	at := func(id string, ms int64) string { return r.When(ms != 0, id, "time", utc(ms)) }
	var outcome string
	switch {
	case t.Window && (t.Met != 0 || t.Over || !c.Open || c.Unclear):
		return sentence(r.Clauses(at("clock.until", t.Target), at("clock.used", t.Met)))
	case t.Window:
		return sentence(at("clock.open_until", t.Target))
	case t.Paused != 0:
		return sentence(r.Clauses(at("clock.set", t.Set), at("clock.paused", t.Paused)))
	case c.Unclear:
		outcome = r.T("clock.unknown")
	case t.Ended != 0 && c.State == "withdrawn":
		outcome = at("clock.never.withdrawn", t.Ended)
	case t.Ended != 0:
		outcome = at("clock.never", t.Ended)
	case t.Met != 0 && t.Overdue != 0:
		outcome = at("clock.came_late", t.Met)
	case t.Met != 0:
		outcome = at("clock.came", t.Met)
	case c.Open:
		outcome = cmp.Or(at("clock.overdue", t.Overdue), r.T("clock.running"))
	}
	return sentence(r.Clauses(locale.List(at("clock.set", t.Set), at("clock.due", t.Target)), outcome,
		r.When(t.Breached, "clock.breached", "time", utc(t.Breach))))
}
