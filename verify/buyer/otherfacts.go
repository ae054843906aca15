package buyer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/cases"
)

// writeOffs are the marks that reduce a vehicle's value permanently. Each is also a message ID.
var writeOffs = []string{"total_loss", "salvage", "flood", "scrapped"}

func (c *car) writtenOff() *finding {
	m := c.mark(writeOffs...)
	if m == nil {
		return nil
	}
	f := newFinding(Careful, m.Kind, markArgs(m)).advise("advice.write_off")
	f.inOtherFacts = true
	if c.mark("flood") != nil {
		f.advise("advice.flood")
	}
	return f
}

// stolen reports an unresolved theft. A recovery counts only if it was recorded by an insurer or by the member that
// reported the theft. Otherwise the seller of a stolen car could hide the theft by recording a recovery.
func (c *car) stolen() *finding {
	var open []answers.Mark
	claimed := false // somebody reported a recovery after the latest theft
	for _, m := range c.meaning.Answers.Marks {
		switch m.Kind {
		case "theft", "stolen":
			open, claimed = append(open, m), false
		case "recovered":
			e := c.result(m.Record) // an amendment never changes the type
			byInsurer := e != nil && e.Record.Type == rectype.InsuranceEvent
			open = slices.DeleteFunc(open, func(theft answers.Mark) bool { return byInsurer || theft.Author == m.Author })
			claimed = true
		}
	}
	if len(open) == 0 {
		return nil
	}
	f := newFinding(Careful, "stolen", on(open[len(open)-1].Day))
	f.inOtherFacts = true
	if claimed {
		return f.variant("unconfirmed")
	}
	return f
}

// markArgs returns the message arguments {date} and {damage}.
func markArgs(m *answers.Mark) locale.Args {
	args := on(m.Day)
	args["damage"] = locale.Message{ID: "flood." + cmp.Or(m.Severity, "moderate")}
	return args
}

// otherFacts lists the facts other than the mileage, most serious first.
func (c *car) otherFacts() []Beside {
	all := slices.Concat(c.lossFacts(), c.theftFacts())
	if c.stolen() != nil { // nothing matters more
		all = slices.Concat(c.theftFacts(), c.lossFacts())
	}
	if m := c.mark(answers.ExceedsLimits); m != nil {
		all = append(all, c.fact(Warn, answers.ExceedsLimits, on(m.Day)))
	}
	all = append(all, c.recallFacts()...)
	isReading := func(hash string) bool { return c.readings[hash] != nil }
	if slices.ContainsFunc(c.meaning.Cases, func(s cases.Status) bool {
		return s.Kind == "dispute" && s.Open && !slices.ContainsFunc(s.Targets, isReading)
	}) {
		all = append(all, c.fact(Warn, "dispute_open", nil))
	}
	all = append(all, c.inspectionFacts()...)
	order := map[Sign]int{Bad: 0, Warn: 1, Good: 2}
	slices.SortStableFunc(all, func(a, b Beside) int { return cmp.Compare(order[a.Sign], order[b.Sign]) })
	return append([]Beside{}, all...) // never nil, so that JSON has a list
}

// leadingCodes are the facts that a buyer sees first even if they are only warnings.
var leadingCodes = []string{"damage", "recovered", "recall_open"}

// Alerts splits Beside into the facts with which a page must lead, and the rest. The former are damage, theft,
// write-offs, open recalls and a failed or expired inspection. A fact that is the answer's own sentence is in neither.
func (a *Answer) Alerts() (leading, rest []Beside) {
	for _, fact := range a.Beside {
		switch {
		case fact.Sentence == a.Sentence:
		case fact.Sign == Bad || slices.Contains(leadingCodes, fact.Code):
			leading = append(leading, fact)
		default:
			rest = append(rest, fact)
		}
	}
	return leading, rest
}

func (c *car) fact(sign Sign, code string, args locale.Args) Beside {
	return Beside{code, sign, c.lang.Text(code, args)}
}

// absent states that nothing was reported, but only if every record is visible. If the file is old, the statement
// includes the date up to which the file is complete.
func (c *car) absent(code, id string) []Beside {
	switch {
	case c.report.Withheld > 0:
		return nil
	case c.report.AsOf > 0 && c.oldFile() != nil:
		return []Beside{{code, Good, c.lang.Text(id+".until", locale.Args{"date": locale.Date(c.asOf())})}}
	}
	return []Beside{{code, Good, c.lang.T(id)}}
}

func (c *car) theftFacts() []Beside {
	if f := c.stolen(); f != nil {
		return []Beside{{f.code, Bad, c.lang.Text(f.summary, f.args)}}
	}
	recovery, theft := c.mark("recovered"), c.mark("theft", "stolen")
	switch {
	case recovery == nil:
		return c.absent("no_theft", "no_theft")
	case theft == nil:
		return []Beside{c.fact(Warn, "recovered", on(recovery.Day))}
	}
	sentence := c.lang.T("recovered.dated", "stolen", c.lang.Day(theft.Day), "date", c.lang.Day(recovery.Day))
	return []Beside{{"recovered", Warn, sentence}}
}

// lossFacts reports write-offs and damage. After severe damage, the absence of a write-off is no reassurance.
func (c *car) lossFacts() (facts []Beside) {
	for _, kind := range writeOffs {
		if m := c.mark(kind); m != nil {
			facts = append(facts, c.fact(Bad, kind, markArgs(m)))
		}
	}
	damage := c.damageFact()
	switch {
	case damage == nil && facts == nil:
		return c.absent("no_total_loss", "no_damage")
	case damage == nil:
		return facts
	case damage.Sign == Warn && facts == nil:
		facts = c.absent("no_total_loss", "no_total_loss")
	}
	return append(facts, *damage)
}

// recallFacts reports the open recalls. Whether a recall concerns safety is recorded in the campaign's history, which
// a vehicle's file does not contain, so the sentence does not play any recall down.
func (c *car) recallFacts() []Beside {
	var open []string
	for _, s := range c.meaning.Cases {
		for _, campaign := range cases.OpenRecalls([]cases.Status{s}) {
			open = append(open, c.lang.T("recall_open.since",
				"campaign", strings.TrimPrefix(campaign, "campaign/"), "date", logDate(s.Opened).Format(c.lang)))
		}
	}
	if open == nil {
		return c.absent("no_recall", "no_recall")
	}
	return []Beside{{"recall_open", Warn, c.lang.Plural("recall_open", int64(len(open)), "campaigns", locale.List(open...))}}
}

func (c *car) inspectionFacts() []Beside {
	i := c.meaning.Answers.Inspection
	switch {
	case i == nil:
		return nil
	case i.Failed != "":
		return []Beside{c.fact(Bad, "inspection_failed", on(i.Failed))}
	}
	switch failed := c.overruledInspection(i.Record); {
	case failed != nil:
		args := locale.Args{"date": locale.Date(failed.EventTime), "author": c.legalName(i.Author)}
		return []Beside{{"inspection_failed", Bad, c.lang.Text("inspection_failed.overruled", args)}}
	case i.Until != "" && i.Until < c.question.Now.UTC().Format(time.DateOnly):
		return []Beside{c.fact(Bad, "inspection_over", on(i.Until))}
	}
	fact := c.fact(Good, "inspection_passed", on(i.Passed))
	if i.Until != "" {
		fact = c.fact(Good, "inspection_valid", on(i.Until))
	}
	if c.wreckedSince(i.Passed) {
		fact.Sign, fact.Sentence = Warn, c.lang.Text("inspection_passed.before_loss", on(i.Passed))
	}
	return []Beside{fact}
}

// overruledInspection returns a failed inspection that only a dealer claims the car has passed since, or nil. The
// argument is the leaf hash of the latest pass. A retest counts if an inspection body or the original tester made it.
// Otherwise a seller could hide a failure.
func (c *car) overruledInspection(latest string) (failed *record.Record) {
	var results []*verify.Result
	for i := range c.current {
		if e := &c.current[i]; e.Subject == c.report.Subject && e.Record != nil && e.Record.Type == rectype.InspectionResult {
			results = append(results, e)
		}
	}
	slices.SortStableFunc(results, func(a, b *verify.Result) int { return a.Record.EventTime.Compare(b.Record.EventTime) })
	for _, e := range results {
		switch independent := e.Author == nil || slices.Contains(e.Author.Kinds, "PTI"); {
		case e.Record.Body.Get("passed").Int == 0:
			failed = e.Record
		case independent, failed != nil && failed.Author == e.Record.Author:
			failed = nil
		}
		if verify.Hex(e.Hash) == latest {
			break
		}
	}
	return failed
}

// wreckedSince reports whether the car was written off or severely damaged on or after a day.
func (c *car) wreckedSince(day string) bool {
	if m := c.mark(writeOffs...); m != nil && m.Day >= day {
		return true
	}
	return slices.ContainsFunc(c.damages(), func(d damage) bool { return d.severity == "severe" && d.day >= day })
}
