package casework

import (
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

func (c *caseFile) claimLines() []jcs.Value { return c.opening().Get("lines").List }

// total adds up the selected lines of the claim. The second result is false if an amount is unavailable or the
// currencies differ.
func (c *caseFile) total(selected func(line int) bool) (sum scalar.Amount, known bool) {
	for i, line := range c.claimLines() {
		if !selected(i) {
			continue
		}
		amount, ok := c.amounts[line.Get("cost").Str]
		if ok {
			sum, ok = sum.Add(amount)
		}
		if !ok {
			return scalar.Amount{}, false
		}
	}
	return sum, !sum.IsZero()
}

func allLines(int) bool { return true }

// approvedLines selects the lines that a decision approves.
func approvedLines(decision jcs.Value) func(line int) bool {
	return func(line int) bool {
		return slices.ContainsFunc(decision.Get("lines").List, func(l jcs.Value) bool {
			return l.Get("line").Int == int64(line) && l.Get("ok").Int == 1
		})
	}
}

// reliedOn returns the evidence to cite when refusing a claim: the odometer reading that the claim refers to.
func (c *caseFile) reliedOn() []string {
	if reading := c.opening().Get("reading_ref").Str; reading != "" {
		return []string{reading}
	}
	return nil
}

func (c *caseFile) decideClaim(steps []cases.Possible) *action {
	if c.State == "suspended" {
		return &action{
			Spec:  form.Spec{Name: "resume", Title: c.task(steps[0]), Submit: c.task(steps[0])},
			build: c.withMessage(rectype.WarrantyStatus, text("status", "resumed"), text("reason", "answered")),
		}
	}
	if len(c.claimLines()) == 0 {
		return nil
	}
	spec := form.Spec{
		Name: "decide", Title: c.task(steps[0]), Facts: claimFacts(c.history, c.Case, c.printer),
		Submit: i18n.M("case.decide"), Footnote: i18n.M("claim.decide.effect"),
	}
	if sum, known := c.total(allLines); known {
		spec.Title = i18n.M("claim.decide.amount", "amount", sum)
	}
	for i := range c.claimLines() {
		spec.Fields = append(spec.Fields, form.Field{
			Name: indexed("line", i), Kind: form.Radio, Label: c.describeLine(i), Required: true,
			Options: options("claim.line", "yes", "no"),
		})
	}
	spec.Fields = append(spec.Fields,
		form.Field{
			Name: "reason", Kind: form.Select, Label: i18n.M("claim.refusal"), Help: i18n.M("claim.refusal.help"),
			Options: append([]form.Option{noChoice}, options("case.reason",
				"not_covered", "no_cover", "wear", "maintenance_missed", "misuse", "no_defect", "other")...),
		},
		form.Field{Name: "why", Kind: form.TextArea, Label: i18n.M("case.explanation"), Help: i18n.M("claim.explain")},
	)
	return &action{Spec: spec, build: c.buildClaimDecision}
}

// noChoice is the placeholder that a drop-down list shows until the user selects an option.
var noChoice = form.Option{Label: i18n.M("case.choose")}

// indexed returns the name of a form field in a repeated row, by appending the row number.
func indexed(name string, row int) string { return name + strconv.Itoa(row) }

// buildClaimDecision builds the records for a decision on a claim. If the manufacturer has not registered the claim
// yet, the result starts with a record that registers it.
func (c *caseFile) buildClaimDecision(in input) (entries []submit.Entry, errs form.Errors) {
	approves := func(line int) bool { return in.text(indexed("line", line)) == "yes" }
	var lines []jcs.Value
	approved := 0
	for i := range c.claimLines() {
		lines = append(lines, jcs.Make(number("line", int64(i)), boolean("ok", approves(i))))
		if approves(i) {
			approved++
		}
	}
	status := "approved"
	if approved < len(lines) {
		if status = "partly"; !in.has("why") {
			return invalid("why", i18n.M("form.required"))
		}
	}
	var decision submit.Entry
	if approved == 0 {
		decision, errs = c.refusal(in.text("reason"))
	} else {
		decision = c.entry(rectype.WarrantyStatus, text("status", status), jcs.Field{Name: "lines", Value: jcs.Array(lines...)})
		errs = formError(c.user.CheckApproval(c.total(approves)))
	}
	decision.Letters = letter("decision", in.text("why"))
	if c.State == "filed" {
		entries = append(entries, c.registration())
	}
	return append(entries, decision), errs
}

func (c *caseFile) refusal(reason string) (submit.Entry, form.Errors) {
	entry := c.entry(rectype.WarrantyStatus, text("status", "refused"), text("reason", reason))
	entry.Refs = c.reliedOn()
	switch reason {
	case "":
		return entry, form.Errors{"reason": i18n.M("form.required")}
	case "maintenance_missed":
		missed := c.history.Assess(c.Case).Missed
		if len(missed) == 0 {
			return entry, form.Errors{"reason": i18n.M("claim.none_missed")}
		}
		last := missed[len(missed)-1]
		entry.Body = entry.Body.With("plan_ref", jcs.Text(last.Plan)).With("interval", jcs.Number(int64(last.Interval)))
	}
	return entry, nil
}

// registration builds the record with which the manufacturer acknowledges the claim. The record names the warranty
// that was in force on the day of the failure.
func (c *caseFile) registration() submit.Entry {
	cover := text("reason", "no_cover")
	assessment := c.history.Assess(c.Case)
	if covers := slices.Concat(assessment.Unclear, assessment.Covers); len(covers) > 0 {
		cover = text("cover_ref", covers[len(covers)-1].Record)
	}
	return c.entry(rectype.WarrantyStatus, text("status", "registered"), cover)
}

// alternativesToDecision returns the steps by which the manufacturer postpones its decision.
func (c *caseFile) alternativesToDecision() []*action {
	switch c.State {
	case "filed":
		return []*action{c.requestDocuments(), {
			Spec:  form.Spec{Name: "register", Title: i18n.M("claim.register"), Submit: i18n.M("claim.register")},
			build: func(input) ([]submit.Entry, form.Errors) { return single(c.registration()) },
		}}
	case "registered":
		return []*action{{
			Spec: form.Spec{
				Name: "suspend", Title: i18n.M("claim.suspend"), Fields: []form.Field{required(messageField)},
				Submit: i18n.M("case.send"), Footnote: i18n.M("claim.suspend.effect"),
			},
			build: c.withMessage(rectype.WarrantyStatus, text("status", "suspended"), text("reason", "question")),
		}}
	}
	return nil
}

func (c *caseFile) requestDocuments() *action {
	return &action{
		Spec: form.Spec{
			Name: "more", Title: i18n.M("claim.request_documents"), Submit: i18n.M("case.send"),
			Fields: []form.Field{{
				Name: "missing", Kind: form.Checkboxes, Label: i18n.M("case.state.more_info"), Required: true,
				Options: options("document.kind", "photo", "specialist_report", "defect_report", "invoice"),
			}, messageField},
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			missing := jcs.Field{Name: "missing", Value: jcs.Texts(in.Values["missing"])}
			return c.withMessage(rectype.WarrantyStatus, text("status", "more_info"), missing)(in)
		},
	}
}

func (c *caseFile) decideClaimAppeal(steps []cases.Possible) *action {
	return &action{
		Spec: form.Spec{
			Name: "decide", Title: c.task(steps[0]), Facts: claimFacts(c.history, c.Case, c.printer),
			Fields: []form.Field{appealOutcomeField(), reasonsField},
			Submit: i18n.M("case.decide"), Footnote: i18n.M("claim.appeal.partly"),
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			reasons, errs := in.reasons()
			if errs == nil && in.text("outcome") != "upheld" {
				errs = formError(c.user.CheckApproval(c.total(allLines)))
			}
			entry := c.entry(rectype.WarrantyAppealDecided, text("outcome", in.text("outcome")), reasons)
			entry.Refs = c.reliedOn()
			return []submit.Entry{entry}, errs
		},
	}
}
