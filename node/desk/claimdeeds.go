package desk

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// relied is the reading that a claim names: what a decision about it goes by.
func (v *caseView) relied() []string {
	if r := v.first(); r != nil && r.Body.Has("reading_ref") {
		return []string{r.Body.Get("reading_ref").Str}
	}
	return nil
}

// decideClaim has each line of a claim decided. A claim that isn't registered yet is
// registered with it.
func decideClaim(v *caseView, _ []cases.Possible) *deed {
	if v.Case.State == "suspended" {
		return &deed{Name: "resume", Title: "Go on with the claim", Button: "Go on", After: "The clock runs on.", enter: func(typed) ([]entry, wrong) {
			return []entry{{Type: "warranty.status/1", Body: v.body(text("status", "resumed"), text("reason", "answered"))}}, nil
		}}
	}
	r := v.first()
	if r == nil {
		return nil
	}
	lines := r.Body.Get("lines").List
	do := &deed{Name: "decide", Title: "Decide: pay this?", Button: "Decide", Facts: v.facts(v.Case.Case),
		After: "Your account stands under it. The garage may appeal; then somebody else decides."}
	if m, known := v.sum(func(int) bool { return true }); known && m.Currency != "" {
		do.Title = "You decide: pay " + m.String() + "?"
	}
	for i := range lines {
		do.Asks = append(do.Asks, ask{Name: fmt.Sprintf("line%d", i), Kind: "pick", Text: v.lineOf(i), Options: []option{{"yes", "Pay"}, {"no", "Don’t pay"}}, Must: true})
	}
	do.Asks = append(do.Asks, ask{Name: "reason", Kind: "select", Text: "What speaks against it", Why: "needed where you pay nothing", Options: append([]option{{"", "–"}}, refusals...)},
		ask{Name: "why", Kind: "letter", Text: "Why", Why: "needed where you don’t pay"})
	do.enter = func(a typed) ([]entry, wrong) {
		yes := func(i int) bool { return a.text(fmt.Sprintf("line%d", i)) == "yes" }
		var decided []jcs.Value
		ok := 0
		for i := range lines {
			if yes(i) {
				ok++
			}
			decided = append(decided, jcs.Make(jcs.Field{Name: "line", Value: jcs.Number(int64(i))}, jcs.Field{Name: "ok", Value: jcs.Boolean(yes(i))}))
		}
		if ok < len(lines) && a.text("why") == "" {
			return nil, wrong{"why": "Why don’t you pay all of it?"}
		}
		if err := v.account.approves(v.sum(yes)); err != nil && ok > 0 {
			return nil, wrong{"": err.Error()}
		}
		e := entry{Type: "warranty.status/1", Letters: letters("decision", a.text("why"))}
		switch ok {
		case len(lines):
			e.Body = v.body(text("status", "approved"), jcs.Field{Name: "lines", Value: jcs.Array(decided...)})
		case 0:
			e.Refs = v.relied()
			fields := []jcs.Field{text("status", "refused"), text("reason", a.text("reason"))}
			switch a.text("reason") {
			case "":
				return nil, wrong{"reason": "Choose what speaks against it."}
			case "maintenance_missed":
				plan, interval, missed := v.missed()
				if !missed {
					return nil, wrong{"reason": "By the maker’s service plan none was missed. Choose another reason."}
				}
				fields = append(fields, text("plan_ref", plan), jcs.Field{Name: "interval", Value: jcs.Number(int64(interval))})
			}
			e.Body = v.body(fields...)
		default:
			e.Body = v.body(text("status", "partly"), jcs.Field{Name: "lines", Value: jcs.Array(decided...)})
		}
		if v.Case.State == "filed" {
			return []entry{v.register(), e}, nil
		}
		return []entry{e}, nil
	}
	return do
}

// register takes a claim up, with the cover that was in force when it failed.
func (v *caseView) register() entry {
	field := text("reason", "no_cover")
	if c := v.meaning.Answers.Claim(v.Case.Case); c != nil {
		for _, cover := range c.Covers {
			if cover.State == "in_force" {
				field = text("cover_ref", cover.Record)
			}
		}
	}
	return entry{Type: "warranty.status/1", Body: v.body(text("status", "registered"), field), Papers: []string{}}
}

// besides are what support may do with a claim instead of deciding it.
func (v *caseView) besides() (all []*deed) {
	switch v.Case.State {
	case "filed":
		ask1 := ask{Name: "missing", Kind: "check", Text: "What is missing?", Options: evidence, Must: true}
		all = append(all,
			&deed{Name: "more", Title: "Ask for papers", Button: "Ask for them", Asks: []ask{ask1, {Name: "say", Kind: "letter", Text: "In your words", Why: "optional"}},
				enter: func(a typed) ([]entry, wrong) {
					return []entry{{Type: "warranty.status/1", Body: v.body(text("status", "more_info"), jcs.Field{Name: "missing", Value: jcs.Texts(a.Values["missing"])}),
						Letters: letters("message", a.text("say"))}}, nil
				}},
			&deed{Name: "register", Title: "Take it up, and decide later", Button: "Take it up", enter: func(typed) ([]entry, wrong) { return []entry{v.register()}, nil }})
	case "registered":
		all = append(all, &deed{Name: "suspend", Title: "Ask something first", Button: "Ask", After: "The clock stands until you go on.",
			Asks: []ask{{Name: "say", Kind: "letter", Text: "What do you want to know?", Must: true}}, enter: func(a typed) ([]entry, wrong) {
				return []entry{{Type: "warranty.status/1", Body: v.body(text("status", "suspended"), text("reason", "question")), Letters: letters("message", a.text("say"))}}, nil
			}})
	}
	return all
}

// approved is what was said to be paid of the claim. It isn't known after an appeal that
// succeeds in part: that decision names no lines.
func (v *caseView) approved() (money, bool) {
	pays := func(int) bool { return true }
	for _, r := range v.records {
		if r.Type == "warranty.status/1" && r.Body.Get("status").Str == "partly" {
			decided := r.Body.Get("lines").List
			pays = func(i int) bool {
				return slices.ContainsFunc(decided, func(l jcs.Value) bool { return l.Get("line").Int == int64(i) && l.Get("ok").Int == 1 })
			}
		}
		if r.Type == "warranty.appeal_decided/1" && r.Body.Get("outcome").Str == "partly" {
			return money{}, false
		}
		if r.Type == "warranty.appeal_decided/1" && r.Body.Get("outcome").Str == "granted" {
			pays = func(int) bool { return true }
		}
	}
	return v.sum(pays)
}

func (v *caseView) payment() []ask {
	amount, hint := "", "see what the decision grants"
	if m, known := v.approved(); known && m.Currency != "" {
		amount, hint = m.String(), "as approved"
	}
	return []ask{{Name: "amount", Kind: "money", Text: "Amount", Why: hint, Value: amount, Must: true}, {Name: "file:invoice", Kind: "file", Paper: "invoice", Text: "Invoice", Why: "the maker pays by it", Must: true}}
}

func (v *caseView) requested(a typed) (entry, wrong) {
	amount, err := typedMoney(a.text("amount"), v.currency)
	if err != nil {
		return entry{}, wrong{"amount": "An amount such as 312.40."}
	}
	return entry{Type: "warranty.payment_requested/1", Body: v.body(), Papers: []string{"invoice"}, Costs: []cost{{"amount", amount, -1}}}, nil
}

// reportWork reports the repair, and asks for the payment where the account may.
func reportWork(v *caseView, _ []cases.Possible) *deed {
	do := &deed{Name: "report", Title: "Report the finished repair", Button: "Send the report",
		Asks: []ask{{Name: "done", Kind: "letter", Text: "What was done", Why: "without it the maker doesn’t pay", Must: true}}}
	bills := v.account.sends("warranty.payment_requested/1")
	if bills {
		do.Button, do.Asks = "Send report and invoice", append(do.Asks, v.payment()...)
	}
	do.enter = func(a typed) ([]entry, wrong) {
		order := v.Case.Case[:12]
		if r := v.first(); r != nil {
			order = r.Body.Get("order_no").Str
		}
		all := []entry{{Type: "warranty.job_report/1", Body: v.body(text("order_no", order)), Letters: letters("job_report", a.text("done")), Papers: []string{}}}
		if !bills {
			return all, nil
		}
		bill, bad := v.requested(a)
		return append(all, bill), bad
	}
	return do
}

func askPayment(v *caseView, _ []cases.Possible) *deed {
	return &deed{Name: "bill", Title: "Send the invoice", Button: "Send the invoice", Asks: v.payment(), enter: func(a typed) ([]entry, wrong) {
		bill, bad := v.requested(a)
		return []entry{bill}, bad
	}}
}

// pay says that the claim is paid.
func pay(v *caseView, _ []cases.Possible) *deed {
	var asked *record.Record
	for _, r := range v.records {
		if r.Type == "warranty.payment_requested/1" {
			asked = r
		}
	}
	if asked == nil {
		return nil
	}
	amount := v.amount(asked.Body.Get("amount"))
	approved := fact{"warn", "No approved sum is known here", "See what the decision grants."}
	if m, known := v.approved(); known && m.Currency != "" {
		approved = fact{Sign: "good", Text: "Approved: " + m.String()}
		if billed, ok := parseMoney(amount); ok && billed != m {
			approved.Sign, approved.More = "warn", "The invoice asks for "+billed.String()+"."
		}
	}
	return &deed{Name: "pay", Facts: []fact{approved}, Title: "Pay " + cmp.Or(amount, "this claim"), Button: "It is paid", After: "This says that you have paid. It moves no money.",
		Asks: []ask{{Name: "amount", Kind: "money", Text: "Amount paid", Value: amount, Must: true}},
		enter: func(a typed) ([]entry, wrong) {
			paid, err := typedMoney(a.text("amount"), v.currency)
			if err != nil {
				return nil, wrong{"amount": "An amount such as 312.40."}
			}
			if err := v.account.approves(parseMoney(paid)); err != nil {
				return nil, wrong{"": err.Error()}
			}
			return []entry{{Type: "warranty.paid/1", Body: v.body(), Refs: []string{verify.Hex(asked.Hash)}, Costs: []cost{{"amount", paid, -1}}}}, nil
		}}
}

func appeal(v *caseView, all []cases.Possible) *deed {
	typ := all[0].Type
	return &deed{Name: "appeal", Title: "Appeal", Button: "Appeal", After: "Somebody else decides then.",
		Asks: []ask{{Name: "why", Kind: "letter", Text: "Why is the decision wrong?", Must: true},
			{Name: "file:examination", Kind: "file", Paper: "examination", Text: "What shows it", Why: "an invoice, or what a specialist found: an appeal needs something new", Must: true}},
		enter: func(a typed) ([]entry, wrong) {
			return []entry{{Type: typ, Body: v.body(), Letters: letters("justification", a.text("why"))}}, nil
		}}
}

func decideAppeal(v *caseView, _ []cases.Possible) *deed {
	why := why
	why.Why = "if it succeeds in part, say which work is paid; name no amounts, for this stands in the log"
	return &deed{Name: "decide", Title: "Decide the appeal", Button: "Decide", Facts: v.facts(v.Case.Case),
		Asks: []ask{{Name: "outcome", Kind: "pick", Text: "Does the appeal succeed?", Options: appeals, Must: true}, why},
		enter: func(a typed) ([]entry, wrong) {
			reasons, bad := reason(a)
			if err := v.account.approves(v.sum(func(int) bool { return true })); err != nil && a.text("outcome") != "upheld" {
				return nil, wrong{"": err.Error()}
			}
			return []entry{{Type: "warranty.appeal_decided/1", Body: v.body(text("outcome", a.text("outcome")), reasons), Refs: v.relied()}}, bad
		}}
}
