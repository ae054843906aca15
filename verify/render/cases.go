package render

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// cases writes the vehicle's cases, open ones first.
func (in *inference) cases() {
	if len(in.meaning.Cases) == 0 {
		return
	}
	fmt.Fprintf(&in.b, "\nCases about this vehicle, as of %s:\n", words.Moment(in.meaning.AsOf))
	for _, open := range []bool{true, false} {
		for i := range in.meaning.Cases {
			if c := &in.meaning.Cases[i]; c.Open == open {
				in.oneCase(c)
			}
		}
	}
}

// recalls writes the vehicle's open recalls.
func (in *inference) recalls() { in.b.WriteString("\n" + hang(OpenRecalls(in.meaning), 0, 2)) }

// OpenRecalls describes a vehicle's open recalls. It reports "none" only if no record is withheld.
func OpenRecalls(m *verify.Meaning) string { return english.OpenRecalls(m) }

// CaseTitle returns the heading for a kind of case.
func CaseTitle(kind string) string { return english.CaseTitle(kind) }

func (in *inference) oneCase(c *cases.Status) {
	in.paragraph(2, "%s by %s%s on %s (log index %d, case %s): %s.", CaseTitle(c.Kind), c.By.Member, behalf(c), words.LogDay(c.Opened), c.Index, words.ShortHash(c.Case), c.Words)
	if c.Unclear {
		in.paragraph(4, "Withheld records may belong to this case, so its state may differ.")
	}
	for _, h := range c.Targets {
		if e := in.results[h]; e != nil && e.Record != nil {
			in.paragraph(4, "About: %s.", in.record(e.Record))
		} else {
			in.paragraph(4, "About: a record that is not shown, %s.", words.ShortHash(h))
		}
	}
	if c.Claim != nil {
		in.paragraph(4, "Claim: %s. Reason given: %s.", in.claim(c), plainWords(c.Claim.Reason))
	}
	if c.Says != "" {
		in.paragraph(4, "Claim: %s.", plainWords(c.Says))
	}
	for _, s := range Particulars(c) {
		in.paragraph(4, "%s.", s)
	}
	for _, d := range c.Decisions {
		in.paragraph(4, "Decided by %s on %s (log index %d)%s.", d.By.Member, words.LogDay(d.Time), d.Index, in.decision(&d))
	}
	for i := range c.Clocks {
		in.clock(c, &c.Clocks[i])
	}
	if c.Lost > 1 {
		in.paragraph(4, "%s has withdrawn or lost %d disputes about this vehicle.", c.By.Member, c.Lost)
	}
}

// Particulars returns the details that are specific to a kind of case.
func Particulars(c *cases.Status) []string { return english.Particulars(c) }

// behalf returns a phrase naming the party for whom a case was opened, or "" if the opener acts for itself.
func behalf(c *cases.Status) string {
	if c.For == "" || c.For == "self" {
		return ""
	}
	return " for the " + plainWords(c.For)
}

func plainWords(code string) string { return strings.ReplaceAll(code, "_", " ") }

func (in *inference) claim(c *cases.Status) string {
	var parts []string
	l := c.Claim
	if l.Value != nil {
		unit := l.Unit
		if e := in.results[c.Targets[0]]; unit == "" && e != nil && e.Record != nil {
			unit = e.Record.Body.Get("unit").Str
		}
		parts = append(parts, "the odometer showed "+strings.TrimSpace(in.unit.Mileage(*l.Value, unit)))
	} else if l.Unit != "" {
		parts = append(parts, "the unit was "+Unit(l.Unit).Symbol())
	}
	if l.EventTime != "" {
		parts = append(parts, "it was read on "+dayOf(l.EventTime))
	}
	if len(parts) == 0 {
		parts = append(parts, "the "+plainWords(l.Field)+" is wrong")
	}
	return strings.Join(parts, ", ")
}

func (in *inference) decision(d *cases.Decision) string {
	s := ""
	if d.Outcome != "" {
		s = ": " + plainWords(d.Outcome)
	}
	count := map[string]int{}
	for _, f := range d.Finding {
		count[f]++
	}
	var parts []string
	for _, f := range []string{"actual", "not_actual", "undetermined"} {
		if n := count[f]; n == 1 {
			parts = append(parts, plainWords(f))
		} else if n > 1 {
			parts = append(parts, fmt.Sprintf("%d records %s", n, plainWords(f)))
		}
	}
	if len(parts) > 0 {
		s += "; found: " + strings.Join(parts, ", ")
	}
	return s
}

// steps describes the missing step and the responsible party for each deadline.
var steps = map[string]struct{ what, who string }{
	"correction decide": {"no decision", "the manufacturer's support or an arbitrator in its place"},
	"dispute answer":    {"no answer", "the authors of the disputed records"},
	"dispute decide":    {"no decision", "the arbitrator"},
	"dispute final":     {"no decision on the appeal", "another arbitrator"},
	"warranty register": {"no registration", "the manufacturer's support"},
	"warranty decide":   {"no decision", "the manufacturer's support"},
	"warranty final":    {"no decision on the appeal", "a different person in the manufacturer's support"},
	"warranty report":   {"no report of the work", "the dealer"},
	"warranty pay":      {"no payment", "the manufacturer's financier"},
	"order decide":      {"no order or refusal", "the manufacturer"},
	"order unique":      {"no order or refusal", "the manufacturer"},
	"return decide":     {"no decision", "the manufacturer's financier"},
	"return credit":     {"no credit", "the manufacturer's financier"},
	"recall notify":     {"no notice to the owner", "the manufacturer or a dealer"},
	"campaign affects":  {"no list of all vehicles", "the manufacturer"},
}

func (in *inference) clock(c *cases.Status, t *cases.ClockStatus) {
	step, known := steps[c.Kind+" "+t.Name]
	if t.Window || !known || c.Unclear {
		return
	}
	who := step.who
	switch {
	case who != "the arbitrator":
	case len(c.Decisions) > 0:
		who = c.Decisions[0].By.Member // another arbitrator may have decided after the final deadline
	case c.Arbitrator != "":
		who = c.Arbitrator
	}
	limit := in.limit(c.Kind, t)
	breach := ""
	if t.Breached {
		breach = fmt.Sprintf("; the final deadline, %s, has also passed", words.Moment(t.Breach))
	}
	if t.Paused != 0 {
		in.paragraph(4, "Paused since %s: %s by %s.", words.Moment(t.Paused), step.what, who)
		return
	}
	awaited := strings.TrimPrefix(step.what, "no ")
	switch {
	case t.Overdue != 0 && t.Met == 0 && t.Ended == 0 && c.Open:
		in.paragraph(4, "OVERDUE: %s by %s; due by %s%s, overdue since then%s.", step.what, who, words.Moment(t.Target), limit, breach)
	case t.Overdue != 0 && t.Ended != 0:
		in.paragraph(4, "Never came: the %s by %s, due by %s%s; the case %s on %s%s.", awaited, who, words.Moment(t.Target), limit, c.Without(), words.Moment(t.Ended), breach)
	case t.Overdue != 0 && t.Met != 0:
		in.paragraph(4, "Late: the %s by %s, due by %s%s; it came late on %s%s.", awaited, who, words.Moment(t.Target), limit, words.Moment(t.Met), breach)
	case t.Met == 0 && t.Ended == 0 && c.Open:
		in.paragraph(4, "Waiting: %s yet by %s; due by %s%s.", step.what, who, words.Moment(t.Target), limit)
	}
}

// limit describes a deadline's length in days, if it was set under the current rules.
func (in *inference) limit(kind string, t *cases.ClockStatus) string {
	def := cases.Lookup(kind)
	name := kind + "_" + t.Name + "_target"
	days, ok := in.meaning.Bounds[name]
	if def == nil || !ok || in.meaning.Rules != t.Rules {
		return ""
	}
	for _, c := range def.Clocks {
		if c.Name == t.Name && c.Working {
			return fmt.Sprintf(", within %s", counted(int(days), "working day"))
		}
	}
	return fmt.Sprintf(", within %s", counted(int(days), "day"))
}
