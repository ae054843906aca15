package casework

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

func (c *caseFile) claimLines() []jcs.Value { return c.opening().Get("lines").List }

func allLines(int) bool { return true }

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
	if c.money.Claimed.Known() {
		spec.Title = i18n.M("claim.decide.amount", "amount", c.money.Claimed.Amount)
	}
	spec.Fields = c.decisionFields(true)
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

// decisionFields returns a choice and an amount for each line. On appeal, they start with the first decision.
func (c *caseFile) decisionFields(mustChoose bool) (fields []form.Field) {
	for i, line := range c.claimLines() {
		choice := form.Field{
			Name: indexed("line", i), Kind: form.Radio, Label: c.describeLine(i), Help: c.lineDetails(line),
			Required: mustChoose, Options: options("claim.line", "yes", "no"),
		}
		amount := c.money.claimed[i]
		if first := c.money.inForce.lines; i < len(first) && isNothing(first[i]) {
			choice.Value = "no"
		} else if i < len(first) && first[i].Known() {
			choice.Value, amount = "yes", first[i]
		}
		fields = append(fields, choice, form.Field{
			Name: indexed("amount", i), Kind: form.Money, Value: c.printer.Money(amount.Amount),
			Label: i18n.M("claim.line.amount", "work", describeWork(line)),
		})
	}
	if slices.ContainsFunc(c.related, RelatedClaim.isDuplicate) {
		confirm := duplicateField(c.related)
		confirm.Help = i18n.M("claim.duplicate.help")
		fields = append(fields, confirm)
	}
	return fields
}

// parseAward reads the decision on each line. An approved line without an amount is approved as claimed, and a line
// without a choice retains the previous decision.
func (c *caseFile) parseAward(in input) (award, form.Errors) {
	lines, errs := slices.Clone(c.money.claimed), form.Errors{}
	for i, claimed := range c.money.claimed {
		field := indexed("amount", i)
		switch choice := in.text(indexed("line", i)); {
		case choice == "" && i < len(c.money.inForce.lines):
			lines[i] = c.money.inForce.lines[i]
		case choice != "yes":
			lines[i] = nothingOf(claimed)
		case in.has(field):
			amount, problem := in.amount(field, cmp.Or(claimed.Amount.Currency, c.currency))
			if lines[i] = (figure{Amount: amount}); problem != nil {
				maps.Copy(errs, problem)
			} else if exceeds(lines[i], claimed) {
				errs[field] = i18n.M("claim.excess.claimed", "amount", amount, "limit", claimed.Amount)
			} else if isNothing(lines[i]) && lines[i] != claimed {
				errs[field] = i18n.M("claim.line.zero")
			}
		}
	}
	decided := award{lines, sum(lines)}
	for i, line := range lines {
		// The amounts are recorded together, so one that was entered would be lost without the others.
		if decided.total.Unknown && line.Known() && !isNothing(line) && line != c.money.claimed[i] && len(errs) == 0 {
			errs[indexed("amount", i)] = i18n.M("claim.line.incomplete")
		}
	}
	return decided, errs
}

// checkAward applies the user's approval limit, and requires that a possible duplicate has been checked.
func (c *caseFile) checkAward(in input, decided award) form.Errors {
	if slices.ContainsFunc(c.related, RelatedClaim.isDuplicate) && !in.has("duplicate") {
		return form.Errors{"duplicate": i18n.M("form.required")}
	}
	return formError(c.user.CheckApproval(decided.total.Amount, !decided.total.Unknown))
}

// noChoice is the placeholder that a drop-down list shows until the user selects an option.
var noChoice = form.Option{Label: i18n.M("case.choose")}

// indexed returns the name of a form field in a repeated row, by appending the row number.
func indexed(name string, row int) string { return name + strconv.Itoa(row) }

// buildClaimDecision builds the records for a decision on a claim. If the manufacturer has not registered the claim
// yet, the result starts with a record that registers it.
func (c *caseFile) buildClaimDecision(in input) (entries []submit.Entry, errs form.Errors) {
	decided, errs := c.parseAward(in)
	if len(errs) > 0 {
		return nil, errs
	}
	var accepted, inFull []bool
	for i := range decided.lines {
		yes := in.text(indexed("line", i)) == "yes"
		accepted, inFull = append(accepted, yes), append(inFull, yes && !c.money.isReduced(decided, i))
	}
	if slices.Contains(inFull, false) && !in.has("why") {
		return invalid("why", i18n.M("form.required"))
	}
	reduced := !slices.Equal(accepted, inFull)
	// The log allows an appeal only if some line is not "ok", and a payment only if some line is. A reduced line is
	// therefore logged as not "ok" whenever another line is approved in full.
	if slices.Contains(inFull, true) {
		accepted = inFull
	}
	var decision submit.Entry
	if slices.Contains(accepted, true) {
		decision, errs = c.approval(accepted), c.checkAward(in, decided)
		decision.Amounts = decided.committed(!reduced)
	} else {
		decision, errs = c.refusal(in.text("reason"))
	}
	decision.Letters = letter("decision", in.text("why"))
	if c.State == "filed" {
		entries = append(entries, c.registration())
	}
	return append(entries, decision), errs
}

func (c *caseFile) approval(accepted []bool) submit.Entry {
	status, lines := "approved", make([]jcs.Value, len(accepted))
	for i, ok := range accepted {
		if lines[i] = jcs.Make(number("line", int64(i)), boolean("ok", ok)); !ok {
			status = "partly"
		}
	}
	return c.entry(rectype.WarrantyStatus, text("status", status), jcs.Field{Name: "lines", Value: jcs.Array(lines...)})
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
	outcome := appealOutcomeField()
	outcome.Options[0].Label = i18n.M("claim.appeal.granted")
	return &action{
		Spec: form.Spec{
			Name: "decide", Title: c.task(steps[0]), Facts: claimFacts(c.history, c.Case, c.printer),
			Fields: slices.Concat([]form.Field{outcome}, c.decisionFields(false), []form.Field{reasonsField}),
			Submit: i18n.M("case.decide"), Footnote: i18n.M("claim.appeal.partly"),
		},
		build: c.buildAppealDecision,
	}
}

func (c *caseFile) buildAppealDecision(in input) ([]submit.Entry, form.Errors) {
	reasons, errs := in.reasons()
	if errs != nil {
		return nil, errs
	}
	decided, errs := c.parseAward(in)
	if len(errs) > 0 {
		return nil, errs
	}
	outcome, first := in.text("outcome"), c.money.inForce
	for i := range min(len(first.lines), len(decided.lines)) {
		if exceeds(first.lines[i], decided.lines[i]) {
			return invalid(indexed("amount", i), i18n.M("claim.appeal.lower", "amount", first.lines[i].Amount))
		}
	}
	unchanged, complete := slices.Equal(decided.lines, first.lines), slices.Equal(decided.lines, c.money.claimed)
	switch {
	case outcome == "granted" && (unchanged || complete):
		decided = award{c.money.claimed, c.money.Claimed}
	case outcome == "upheld" && unchanged:
	case outcome != "partly" || unchanged || complete && decided.total.Known():
		return invalid("outcome", i18n.M("claim.appeal.mismatch"))
	case decided.total.Unknown:
		return invalid("outcome", i18n.M("claim.line.incomplete"))
	}
	entry := c.entry(rectype.WarrantyAppealDecided, text("outcome", outcome), reasons)
	if entry.Refs = c.reliedOn(); outcome != "upheld" {
		entry.Amounts, errs = decided.committed(outcome == "granted"), c.checkAward(in, decided)
	}
	return []submit.Entry{entry}, errs
}
