package page

import (
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/render"
)

// casePage is the printable view of one case in a proof file.
type casePage struct {
	*view
	State     string
	Open      bool
	Facts     []pair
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
	No               int
	When, Who, What  string
	Details, Reasons []string
	Documents        []document
}

// document is an attachment of a record.
type document struct{ Kind, Size, Digest string }

var caseNames = map[string]string{
	"correction": "Correction", "dispute": "Dispute", "warranty": "Warranty claim", "order": "Part order", "return": "Return of a part", "recall": "Recall", "campaign": "Recall",
}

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

func newCasePage(v *view, in *Input, c *cases.Status) *casePage {
	x := indexOf(v.Records)
	p := &casePage{view: v, State: sentence(c.Words), Open: c.Open}
	zone, name := cases.Zone(c.Zone), clean(c.Zone) // time zone of the deadlines
	if zone == time.UTC {
		name = "UTC"
	}
	moment := func(ms int64) string {
		return time.UnixMilli(ms).In(zone).Format("Monday, 2 January 2006, 15:04") + " (" + name + ")"
	}
	fact := func(term, text string) {
		if text != "" {
			p.Facts = append(p.Facts, pair{term, text, false})
		}
	}
	p.Title = caseNames[c.Kind]
	opening := x[c.Case]
	if opening != nil && opening.rec != nil {
		c.Tell(opening.rec)
		fact("Opened by", opening.Author)
	}
	if c.Order != "" {
		p.Title += " " + clean(c.Order)
	}
	fact("Vehicle", clean(strings.TrimPrefix(in.Report.Subject, "vehicle/")))
	if c.For != "self" {
		fact("On behalf of", strings.TrimPrefix("the "+words(clean(c.For)), "the "))
	}
	fact("About", sentence(clean(c.Matter)))
	for _, h := range c.Targets {
		fact("About", sentenceCase(x.name(h)))
	}
	if c.Claim != nil {
		fact("Claim", claimText(in.Unit, c.Claim))
	}
	fact("Claim", sentence(words(clean(c.Says))))
	fact("Arbitrator", clean(c.Arbitrator))
	if c.Unclear {
		fact("Note", "Withheld records may belong to this case, so its state may differ.")
	}
	p.Facts = append(p.Facts, pair{"Number on the log", c.Case, true})
	for _, t := range c.Clocks {
		d := deadline{For: sentenceCase(render.ClockName(t.Name)), By: moment(t.Target), Late: t.Overdue != 0}
		switch {
		case c.Unclear:
			d.Came = "not known"
		case t.Paused != 0:
			d.By, d.Came = "–", "paused since "+moment(t.Paused)
		case t.Met != 0:
			d.Came = moment(t.Met)
		case t.Ended != 0:
			d.Came = "never: the case " + c.Without()
		case t.Window && t.Over:
			d.Came = "not used"
		default:
			d.Came = "not yet"
		}
		p.Deadlines = append(p.Deadlines, d)
	}
	for _, e := range v.Records {
		if e.rec == nil || e.hash != c.Case && e.rec.Body.Get("case").Str != c.Case {
			continue
		}
		s := statementView{No: e.No, When: moment(e.res.Time), Who: e.Author, What: e.What, Details: e.Details}
		if e.rec.Actor != "" {
			s.Who += ", " + clean(e.rec.Actor)
		}
		for _, field := range []string{"remedy", "reasons"} {
			if text := e.rec.Body.Get(field).Str; text != "" {
				s.Reasons = append(s.Reasons, clean(text))
			}
		}
		for _, f := range e.rec.Body.Get("findings").List {
			s.Details = append(s.Details, sentenceCase(x.name(f.Get("target").Str))+": "+findings[f.Get("finding").Str])
		}
		s.Documents = documentsOf(e)
		p.Said = append(p.Said, s)
	}
	p.Lines = linesOf(opening, v.Records, c)
	return p
}

// documentsOf lists a record's attachments.
func documentsOf(e *entry) (all []document) {
	for _, a := range e.rec.Attachments() {
		all = append(all, document{sentenceCase(words(clean(a.Kind))), clean(a.MediaType) + ", " + count(a.Bytes, "byte"), a.Digest})
	}
	return all
}

// linesOf returns the lines of a claim, each with the manufacturer's latest assessment and decision.
func linesOf(opening *entry, es []*entry, c *cases.Status) (all []lineView) {
	if opening == nil || opening.rec == nil || c.Kind != "warranty" {
		return nil
	}
	for i, l := range opening.rec.Body.Get("lines").List {
		what := []string{words(clean(l.Get("work_type").Str))}
		for _, field := range []string{"complaint", "cause", "correction"} {
			if text := clean(l.Get(field).Str); text != "" {
				what = append(what, text)
			}
		}
		v := lineView{No: fmt.Sprint(i + 1), What: sentence(strings.Join(what, "; ")), Assessed: "–", Decided: "–"}
		for _, e := range es {
			if e.rec == nil || e.rec.Body.Get("case").Str != c.Case {
				continue
			}
			found := func(yes, no, field string) (string, jcs.Value) {
				for _, f := range e.rec.Body.Get("lines").List {
					if f.Get("line").Int == int64(i) && f.Has(field) {
						return map[bool]string{true: yes, false: no}[f.Get(field).Int == 1], f
					}
				}
				return "", jcs.Value{}
			}
			if s, f := found("covered", "not covered", "covered"); s != "" {
				v.Assessed = s + ": " + words(clean(f.Get("rule").Str))
			}
			if s, _ := found("paid", "not paid", "ok"); s != "" {
				v.Decided = s
			} else if status := e.rec.Body.Get("status").Str; e.rec.Type == "warranty.status/1" && (status == "approved" || status == "refused") {
				v.Decided = map[string]string{"approved": "paid", "refused": "not paid"}[status]
			} else if e.rec.Type == "warranty.appeal_decided/1" && v.Decided != "paid" {
				v.Decided = map[string]string{"granted": "paid, on appeal", "partly": "paid in part, on appeal", "upheld": "not paid"}[e.rec.Body.Get("outcome").Str]
			}
		}
		all = append(all, v)
	}
	return all
}
