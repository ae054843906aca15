package desk

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

var (
	findings = []option{{"actual", "True"}, {"not_actual", "False"}, {"undetermined", "Can’t be told"}}
	refusals = []option{{"not_covered", "It isn’t covered"}, {"no_cover", "There is no cover"}, {"wear", "It is wear"}, {"maintenance_missed", "A service was missed"},
		{"misuse", "It was misused"}, {"no_defect", "There is no defect"}, {"other", "Another reason"}}
	evidence  = []option{{"photo", "Photo"}, {"specialist_report", "Specialist’s report"}, {"defect_report", "Report of the defect"}, {"invoice", "Invoice"}}
	appeals   = []option{{"granted", "The appeal succeeds"}, {"partly", "It succeeds in part"}, {"upheld", "The decision stands"}}
	positions = []option{{"denies", "It was right"}, {"admits", "It was wrong"}, {"no_knowledge", "We can’t tell"}}
)

// offer makes forms of what this account may do.
func (v *caseView) offer(t cases.Turn) {
	made := map[string]bool{}
	add := func(all []cases.Possible, main bool) {
		for _, p := range all {
			build := builders[p.Type]
			if made[p.Type] || build == nil {
				continue
			}
			do := build(v, slices.DeleteFunc(slices.Concat(t.Next, t.Also), func(o cases.Possible) bool { return o.Type != p.Type }))
			if do == nil {
				continue
			}
			made[p.Type] = true
			if main && v.Do == nil {
				v.Do = do
			} else {
				v.Others = append(v.Others, do)
			}
		}
	}
	add(t.Next, true)
	if slices.ContainsFunc(t.Next, func(p cases.Possible) bool { return p.Type == "warranty.status/1" }) {
		v.Others = append(v.Others, v.besides()...)
	}
	made["case.evidence/1"] = made["case.evidence/1"] || slices.ContainsFunc(t.Also, func(p cases.Possible) bool { return p.Type == "case.message/1" })
	add(t.Also, false)
	if v.Case.By.Member == v.desk.cfg.Member {
		if v.Case.Kind == "warranty" && v.Case.Open && v.account.sends("part.order/1") {
			v.Others = append(v.Others, v.orderPart())
		}
		if v.Case.Kind == "order" && v.Case.State == "received" && v.account.sends("part.return/1") {
			v.Others = append(v.Others, v.returnPart())
		}
	}
}

// builders make the form of each type of record that follows in a case, out of the steps
// that its type may take now.
var builders map[string]func(*caseView, []cases.Possible) *deed

func init() { // they look at what a case offers
	builders = map[string]func(*caseView, []cases.Possible) *deed{
		"warranty.status/1": decideClaim, "warranty.job_report/1": reportWork, "warranty.payment_requested/1": askPayment, "warranty.paid/1": pay,
		"warranty.appealed/1": appeal, "dispute.appealed/1": appeal, "warranty.appeal_decided/1": decideAppeal,
		"correction.decided/1": decideCorrection, "record.reattributed/1": reattribute,
		"dispute.answered/1": answerDispute, "dispute.decided/1": decideDispute, "dispute.appeal_decided/1": decideDispute,
		"part.order/1": movePart, "part.return/1": movePart,
		"case.message/1": say, "case.evidence/1": say, "case.withdrawn/1": withdraw,
	}
}

// body begins the body of a record that comes next in the case.
func (v *caseView) body(fields ...jcs.Field) jcs.Value {
	return jcs.Make(append(fields, jcs.Field{Name: "case", Value: jcs.Text(v.Case.Case)}, jcs.Field{Name: "prev", Value: jcs.Text(v.Case.Last)})...)
}

// text is a field of a record, which takes no direction characters: they come unseen with
// what is pasted.
func text(name, value string) jcs.Field {
	return jcs.Field{Name: name, Value: jcs.Text(undirected(value))}
}

func letters(kind, text string) map[string]string {
	if text == "" {
		return nil
	}
	return map[string]string{kind: text}
}

var why = ask{Name: "reasons", Kind: "letter", Text: "Your reasons", Must: true}

// reason is what a record's own field for reasons takes.
func reason(a typed) (jcs.Field, wrong) {
	if len(a.text("reasons")) > 1000 {
		return jcs.Field{}, wrong{"reasons": "Shorter, please: 1,000 letters at most."}
	}
	return text("reasons", strings.Join(strings.Fields(a.text("reasons")), " ")), nil
}

// say writes to the others, with papers where there are some.
func say(v *caseView, all []cases.Possible) *deed {
	typ := all[0].Type
	do := &deed{Name: "say", Title: "Write to the others", Button: "Send it", Asks: []ask{{Name: "say", Kind: "letter", Text: "What do you want to say?", Must: true}}}
	kinds := v.Case.Missing
	if v.Case.State == "more_info" && typ == "case.evidence/1" {
		do = &deed{Name: "send", Title: "Send what is missing", Button: "Send the answer", Asks: []ask{{Name: "say", Kind: "letter", Text: "Your answer", Why: "optional"}}}
		for _, kind := range kinds {
			do.Asks = append(do.Asks, ask{Name: "file:" + kind, Kind: "file", Paper: kind, Text: plainCode(kind), Why: "the maker asks for it", Must: true})
		}
	} else if !v.account.prices() { // a paper may be an invoice, and wouldn't be shown to them
		do.Asks = append(do.Asks, ask{Name: "file:photo", Kind: "file", Paper: "photo", Text: "A photo"})
	} else {
		do.Asks = append(do.Asks, ask{Name: "file:paper", Kind: "file", Paper: "paper", Text: "A photo or paper"})
	}
	do.enter = func(a typed) ([]entry, wrong) {
		return []entry{{Type: typ, Body: v.body(), Letters: letters("message", a.text("say"))}}, nil
	}
	return do
}

func withdraw(v *caseView, _ []cases.Possible) *deed {
	return &deed{Name: "withdraw", Title: "Take it back", Button: "Take it back", After: "It ends here. What was said stays in the history.",
		enter: func(typed) ([]entry, wrong) { return []entry{{Type: "case.withdrawn/1", Body: v.body()}}, nil }}
}
