package render

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// ListedCase is the JSON form of a case with its possible next steps.
type ListedCase struct {
	Case
	OrderNo string     `json:"order_no,omitempty" doc:"the opener's own number"`
	Matter  string     `json:"matter,omitempty" doc:"the opener's description of the case"`
	Prev    string     `json:"prev" doc:"leaf hash of the latest record, which the next record must give as prev"`
	Next    []NextStep `json:"next" doc:"possible next steps; empty for a closed case"`
}

// NextStep is a step that a case may take next. Times are RFC 3339.
type NextStep struct {
	Type      string   `json:"type"`
	Outcome   string   `json:"outcome,omitempty" doc:"the outcome or status that the record must have, if the step requires one"`
	Who       string   `json:"who" doc:"who may take the step"`
	Not       []string `json:"not,omitempty" doc:"members, or MEMBER, ACTOR pairs, that are excluded"`
	Needs     []string `json:"needs,omitempty" doc:"requirements in addition to the type's fields"`
	Then      string   `json:"then,omitempty" doc:"the resulting state, if it changes"`
	NotBefore string   `json:"not_before,omitempty"`
	Until     string   `json:"until,omitempty" doc:"latest time at which the step is allowed"`
}

// CasesJSON encodes cases as of a time (Unix ms) and tree size. An empty subject indicates a list covering several
// vehicles.
func CasesJSON(subject string, size uint64, asOf int64, list []cases.Status) []byte {
	out := struct {
		Subject string       `json:"subject"`
		Size    uint64       `json:"size"`
		AsOf    string       `json:"as_of"`
		Cases   []ListedCase `json:"cases"`
	}{subject, size, instant(asOf), []ListedCase{}}
	for i := range list {
		c := ListedCase{caseOf(&list[i]), list[i].Order, list[i].Matter, list[i].Last, []NextStep{}}
		if subject == "" {
			c.Vehicle = vinOf(&list[i])
		}
		for _, p := range cases.Next(&list[i]) {
			c.Next = append(c.Next, NextStep{p.Type, p.Outcome, p.Who, p.Not, p.Needs, p.Then, instant(p.From), instant(p.Until)})
		}
		out.Cases = append(out.Cases, c)
	}
	b, err := json.MarshalIndent(out, "", "  ")
	if err != nil {
		panic(err) // unreachable: the value contains only plain data
	}
	return append(b, '\n')
}

// Cases describes cases in full as of the given time (Unix ms), starting with the open cases. It looks up the
// records that each case concerns in the results argument. If that argument is empty, the description of each case
// includes its vehicle.
func Cases(list []cases.Status, results []verify.Result, asOf int64, unit Unit) string {
	l := caseList{inference: inference{unit: unit, results: map[string]*verify.Result{}}, asOf: asOf}
	for i := range results {
		l.results[verify.Hex(results[i].Hash)] = &results[i]
	}
	for _, open := range []bool{true, false} {
		for i := range list {
			if list[i].Open == open {
				l.oneCase(&list[i])
			}
		}
	}
	return l.b.String()
}

type caseList struct {
	inference
	asOf int64
}

// listedAt is the column at which a row's text starts.
const listedAt = 12

// row writes one labelled fact. An empty name continues the previous row.
func (l *caseList) row(name, format string, args ...any) {
	text := strings.TrimLeft(hang(fmt.Sprintf(format, args...), listedAt, listedAt+2), " ")
	fmt.Fprintf(&l.b, "  %-*s%s", listedAt-2, name, text)
}

func (l *caseList) oneCase(c *cases.Status) {
	if l.b.Len() > 0 {
		l.b.WriteByte('\n')
	}
	fmt.Fprintf(&l.b, "%s %s: %s\n", c.Kind, words.ShortHash(c.Case), c.Words)
	switch {
	case c.Kind == "campaign":
		l.row("recall", "%s", vinOf(c))
	case len(l.results) == 0:
		l.row("vehicle", "%s", vinOf(c))
	}
	l.row("case", "%s", c.Case)
	next := cases.Next(c)
	if len(next) > 0 {
		l.row("newest", "%s (prev of the next)", c.Last)
	} else {
		l.row("newest", "%s", c.Last)
	}
	if c.Unclear {
		l.row("note", "withheld records may belong to this case, so its state may differ")
	}
	actor := ""
	if c.By.Actor != "" {
		actor = ", " + c.By.Actor
	}
	l.row("opened", "%s by %s%s%s (log index %d)", words.Moment(c.Opened), c.By.Member, actor, behalf(c), c.Index)
	for i, h := range c.Targets {
		what := "a record that is not shown"
		if e := l.results[h]; e != nil && e.Record != nil {
			what = l.record(e.Record)
		}
		l.row(first("about", i), "%s, record %s", what, words.ShortHash(h))
	}
	if c.Claim != nil {
		l.row("says", "%s; reason given: %s", l.claim(c), plainWords(c.Claim.Reason))
	}
	if c.Says != "" {
		l.row("says", "%s; to be decided by %s", plainWords(c.Says), c.Arbitrator)
	}
	for _, s := range Particulars(c) {
		l.row("says", "%s", s)
	}
	for i, d := range c.Decisions {
		l.row(first("decided", i), "%s by %s%s, record %s", words.Moment(d.Time), d.By.Member, l.decision(&d), words.ShortHash(d.Hash))
	}
	l.documents(c)
	for i := range c.Clocks {
		l.row(first("due", i), "%s", l.clock(c, &c.Clocks[i]))
	}
	for i := range next {
		l.next(first("next", i), &next[i])
	}
	if len(next) == 0 {
		l.row("next", "nothing: it is closed")
	}
}

func first(name string, i int) string {
	if i > 0 {
		return ""
	}
	return name
}

func (l *caseList) decision(d *cases.Decision) string {
	var parts []string
	if d.Outcome != "" {
		parts = append(parts, plainWords(d.Outcome))
	}
	for _, f := range []string{"actual", "not_actual", "undetermined"} {
		n := 0
		for _, found := range d.Finding {
			if found == f {
				n++
			}
		}
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%s found %s", counted(n, "record"), plainWords(f)))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return ": " + strings.Join(parts, ", ")
}

// ClockName describes the step to which a deadline or window applies.
func ClockName(name string) string { return english.Step(name) }

func (l *caseList) clock(c *cases.Status, t *cases.ClockStatus) string {
	name := ClockName(t.Name)
	if t.Window {
		s := fmt.Sprintf("%s: until %s", name, words.Moment(t.Target))
		switch {
		case t.Met != 0:
			s += ", submitted " + words.Moment(t.Met)
		case t.Over:
			s += ", now expired"
		}
		return s
	}
	s := fmt.Sprintf("%s: by %s", name, words.Moment(t.Target))
	switch {
	case t.Paused != 0:
		return fmt.Sprintf("%s: paused since %s", name, words.Moment(t.Paused))
	case c.Unclear:
		return s + "; the outcome is not known"
	case t.Ended != 0:
		s += ", it NEVER CAME: the case " + c.Without() + " " + words.Moment(t.Ended)
	case t.Overdue != 0 && t.Met == 0:
		s += ", OVERDUE"
	case t.Overdue != 0:
		s += ", LATE: it came " + words.Moment(t.Met)
	case t.Met != 0:
		s += ", it came in time " + words.Moment(t.Met)
	}
	if t.Breached {
		s += "; in BREACH, which began after " + words.Moment(t.Breach)
	} else if t.Met == 0 && t.Ended == 0 {
		s += "; in breach after " + words.Moment(t.Breach)
	}
	return s
}

func (l *caseList) next(name string, p *cases.Possible) {
	what := p.Type
	if p.Outcome != "" {
		what += ", " + cases.Names(p.Type) + " " + p.Outcome
	}
	if p.From > l.asOf {
		what += ", not before " + words.Moment(p.From)
	}
	if p.Until != 0 {
		what += ", until " + words.Moment(p.Until)
	}
	if p.Then != "" {
		what += "; then it is: " + p.Then
	}
	l.row(name, "%s", what)
	l.b.WriteString(hang("by "+p.Who, listedAt+2, listedAt+4))
	if len(p.Not) > 0 {
		l.b.WriteString(hang("but not "+strings.Join(p.Not, " or "), listedAt+2, listedAt+4))
	}
	if len(p.Needs) > 0 {
		l.b.WriteString(hang("needs "+strings.Join(p.Needs, "; "), listedAt+2, listedAt+4))
	}
}
