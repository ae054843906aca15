package page

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// casePage is the printable view of one case in a proof file.
type casePage struct {
	*view
	State     string
	Facts     facts
	Lines     []lineView
	Deadlines []deadline
	Said      []statementView
}

// lineView is a claim line and the decision on it.
type lineView struct{ No, What, Assessed, Decided string }

type deadline struct {
	For, By, Came string
	Late          bool
}

// statementView is one submission or decision in a case.
type statementView struct {
	When, Who, What  string
	Details, Reasons []string
	Documents        []document
}

// document is an attachment of a record.
type document struct{ Kind, Size, Digest string }

// FindCase finds a case in a verified report, given the full case ID or a prefix.
func (in *Input) FindCase(id string) (*cases.Status, error) {
	var found []*cases.Status
	var ids []string
	if m := in.Report.Meaning; m != nil {
		for i := range m.Cases {
			ids = append(ids, record.ShortHash(m.Cases[i].Case))
			if id = strings.ToLower(id); len(id) >= record.MinShortHash && strings.HasPrefix(m.Cases[i].Case, id) {
				found = append(found, &m.Cases[i])
			}
		}
	}
	if len(found) == 1 {
		return found[0], nil
	}
	hint := "the file has no case; to include claims and parts, use `milepost prove VIN --with workshop`"
	if len(ids) > 0 {
		hint = "it has " + strings.Join(ids, ", ") + "; to include claims and parts, make the file with --with workshop"
	}
	return nil, fault.New("case_unknown", "--case", fmt.Sprintf("%d cases of this file begin with %s", len(found), id)).WithHint(hint)
}

func newCasePage(r *reporter, v *view, c *cases.Status) *casePage {
	p := &casePage{view: v, State: sentence(r.CaseState(c))}
	var opening jcs.Value
	if e := r.byHash[c.Case]; e != nil && e.rec != nil {
		opening = e.rec.Body
		c.Tell(e.rec)
		p.Facts.add(r.T("dossier.opener"), e.Author)
	}
	p.Title = strings.TrimSpace(r.Code("dossier.name", c.Kind) + " " + clean(c.Order))
	p.Facts.add(r.T("dossier.vehicle"), r.subject())
	if c.Kind != "warranty" { // a claim's matter is shown line by line
		p.Facts.add(r.T("cases.about"), sentence(c.Matter))
	}
	p.Facts = append(p.Facts, matterOf(r, c)...)
	p.Facts.addMono(r.T("dossier.number"), c.Case)
	for i := range c.Clocks {
		p.Deadlines = append(p.Deadlines, deadlineOf(r, &c.Clocks[i], c))
	}
	entries := entriesOfCase(r, c)
	for _, e := range entries {
		p.Said = append(p.Said, statementOf(r, e, c))
	}
	if c.Kind == "warranty" {
		for i, line := range recbody.LinesOf(opening) {
			p.Lines = append(p.Lines, lineOf(r, i, line, entries[1:]))
		}
	}
	return p
}

// moment formats a time (Unix ms) in the zone of a case's deadlines.
func moment(r *reporter, ms int64, c *cases.Status) string {
	zone, name := cases.Zone(c.Zone), clean(c.Zone)
	if zone == time.UTC {
		name = "UTC"
	}
	t := time.UnixMilli(ms).In(zone)
	return r.Remarked(locale.List(r.Weekday(t), locale.Date(t).Format(r.Language), t.Format("15:04")), name)
}

func deadlineOf(r *reporter, t *cases.ClockStatus, c *cases.Status) deadline {
	d := deadline{For: heading(r.Step(t.Name)), By: moment(r, t.Target, c), Late: t.Overdue != 0}
	switch {
	case c.Unclear:
		d.Came = r.T("dossier.unknown")
	case t.Paused != 0:
		d.By, d.Came = "–", r.T("clock.paused", "time", moment(r, t.Paused, c))
	case t.Met != 0:
		d.Came = moment(r, t.Met, c)
	case t.Ended != 0 && c.State == "withdrawn":
		d.Came = r.T("dossier.never.withdrawn")
	case t.Ended != 0:
		d.Came = r.T("dossier.never")
	case t.Window && t.Over:
		d.Came = r.T("dossier.unused")
	default:
		d.Came = r.T("dossier.pending")
	}
	return d
}

func statementOf(r *reporter, e *entry, c *cases.Status) statementView {
	body := e.rec.Body
	s := statementView{
		When: moment(r, e.res.Time, c), What: e.What,
		Who:     locale.List(e.Author, r.When(e.rec.Actor != "", "ref.actor", "actor", clean(e.rec.Actor))),
		Details: slices.Clone(e.Details),
		Reasons: locale.NonEmpty(clean(body.Get("remedy").Str), clean(body.Get("reasons").Str)),
	}
	for _, f := range body.Get("findings").List {
		s.Details = append(s.Details, heading(findingText(r, f.Get("target").Str, f.Get("finding").Str)))
	}
	for _, a := range e.rec.Attachments() {
		size := locale.List(clean(a.MediaType), r.Plural("report.bytes", a.Bytes))
		s.Documents = append(s.Documents, document{heading(r.Code("code", a.Kind)), size, a.Digest})
	}
	return s
}

// lineOf describes a line of a claim, with the latest assessment and decision among the claim's later records.
func lineOf(r *reporter, index int, line recbody.Line, later []*entry) lineView {
	what := r.Clauses(r.Code("code", line.WorkType), line.Complaint, line.Cause, line.Correction)
	v := lineView{No: strconv.Itoa(index + 1), What: sentence(what), Assessed: "–"}
	var decision string // message ID
	for _, e := range later {
		body, lines := e.rec.Body, e.rec.Body.Get("lines").List
		var own jcs.Value // what the record states about this line
		if i := slices.IndexFunc(lines, func(l jcs.Value) bool { return l.Get("line").Int == int64(index) }); i >= 0 {
			own = lines[i]
		}
		if own.Has("covered") {
			cover := cmp.Or(r.When(own.Get("covered").Int == 1, "dossier.covered"), r.T("dossier.not_covered"))
			v.Assessed = clean(r.Labelled(cover, r.Code("code", own.Get("rule").Str)))
		}
		reduces := slices.ContainsFunc(e.rec.Commitments(), func(c record.Committed) bool { return c.Field == recbody.LineAmounts })
		switch status := body.Get("status").Str; {
		case reduces && own.Get("ok").Int == 1:
			decision = "dossier.line.limited"
		case reduces && own.Has("ok"):
			decision = "dossier.line.reduced"
		case own.Get("ok").Int == 1, !own.Has("ok") && status == "approved":
			decision = "dossier.line.approved"
		case own.Has("ok"), status == "refused":
			decision = "dossier.line.refused"
		case e.rec.Type == rectype.WarrantyAppealDecided && decision != "dossier.line.approved" &&
			(decision == "" || body.Get("outcome").Str != "upheld"):
			decision = "dossier.appeal." + body.Get("outcome").Str
		}
	}
	v.Decided = cmp.Or(r.When(decision != "", decision), "–")
	return v
}
