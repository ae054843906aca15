package casework

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// excess explains why a requested or paid amount is too high. It returns the zero message if the amount is within every
// known limit.
func excess(f readmodel.Figures, amount figure) i18n.Message {
	switch {
	case exceeds(amount, f.Approved):
		return i18n.M("claim.excess.approved", "amount", amount.Amount, "limit", f.Approved.Amount)
	case exceeds(amount, f.Claimed):
		return i18n.M("claim.excess.claimed", "amount", amount.Amount, "limit", f.Claimed.Amount)
	case exceeds(amount, f.Requested):
		return i18n.M("claim.excess.requested", "amount", amount.Amount, "limit", f.Requested.Amount)
	}
	return i18n.Message{}
}

// Warning returns the reason why a claim's payment, or else its request for payment, is too high. It returns the zero
// message if neither is.
func Warning(f readmodel.Figures) i18n.Message {
	if problem := excess(f, f.Paid); !problem.IsZero() {
		return problem
	}
	return excess(f, f.Requested)
}

func (c *caseFile) approvedFact() form.Fact {
	if c.money.Approved.Known() {
		return form.Fact{Tone: "good", Text: i18n.M("claim.approved", "amount", c.money.Approved.Amount)}
	}
	return form.Fact{Tone: "warn", Text: i18n.M("claim.approved.unknown")}
}

// amountFields returns the field for an invoiced or paid amount. It adds a required confirmation if the amount is too
// high or cannot be checked, and another if the same repair has been approved in a second claim.
func (c *caseFile) amountFields(initial figure) []form.Field {
	fields := []form.Field{{
		Name: "amount", Kind: form.Money, Label: i18n.M("case.amount"), Value: c.printer.Money(initial.Amount), Required: true,
	}}
	typed, _ := c.draft.amount("amount", c.currency)
	problem := excess(c.money.Figures, figure{Amount: cmp.Or(typed, initial.Amount)})
	if problem.IsZero() && !c.money.Approved.Known() {
		problem = i18n.M("claim.excess.unchecked")
	}
	if !problem.IsZero() {
		fields = append(fields, required(checkbox("excess", problem, i18n.M("claim.excess.confirm"))))
	}
	if slices.ContainsFunc(c.related, RelatedClaim.isApprovedDuplicate) {
		fields = append(fields, required(duplicateField(c.related)))
	}
	return fields
}

func committedAmount(amount scalar.Amount) []submit.Amount {
	return []submit.Amount{{Field: "amount", Value: amount.String(), Line: submit.NoLine}}
}

func (c *caseFile) requestPayment([]cases.Possible) *action {
	return &action{
		Spec: form.Spec{
			Name: "bill", Title: i18n.M("case.task.warranty.payment_requested"), Submit: i18n.M("case.send"),
			Facts:  []form.Fact{c.approvedFact()},
			Fields: append(c.amountFields(c.money.Approved), required(fileField("invoice", i18n.Message{}))),
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			amount, errs := in.amount("amount", c.currency)
			entry := c.entry(rectype.WarrantyPaymentRequested)
			entry.Amounts = committedAmount(amount)
			return []submit.Entry{entry}, errs
		},
	}
}

// reportRepair returns the action that reports a repair. The action also requests payment if the user may do so.
//
// The log accepts no appeal after the report. While an appeal is possible, the decision must therefore be accepted
// first, by a user who may appeal.
func (c *caseFile) reportRepair(steps []cases.Possible) *action {
	spec := form.Spec{
		Name: "report", Title: c.task(steps[0]), Submit: i18n.M("case.send"),
		Fields: []form.Field{{Name: "done", Kind: form.TextArea, Label: i18n.M("claim.work_done"), Required: true}},
	}
	report := func(in input) submit.Entry {
		order := cmp.Or(c.opening().Get("order_no").Str, record.ShortHash(c.Case))
		entry := c.entry(rectype.WarrantyJobReport, text("order_no", order))
		entry.Letters = letter("job_report", in.text("done"))
		return entry
	}
	a := &action{Spec: spec, build: func(in input) ([]submit.Entry, form.Errors) { return single(report(in)) }}
	if c.user.CanSubmit(rectype.WarrantyPaymentRequested) {
		invoice := c.requestPayment(nil)
		a.Facts, a.Fields = invoice.Facts, append(a.Fields, invoice.Fields...)
		a.build = func(in input) ([]submit.Entry, form.Errors) {
			entries, errs := invoice.build(in)
			return slices.Insert(entries, 0, report(in)), errs
		}
	}
	switch {
	case c.accepted || !slices.ContainsFunc(c.Turn(nil, nil, c.now.UnixMilli()).Also, c.isOpenAppeal):
	case c.user.CanSubmit(rectype.WarrantyAppealed):
		a.Fields = append(a.Fields, required(checkbox("waive", i18n.M("claim.waive"), i18n.M("claim.waive.confirm"))))
	default:
		blocked := i18n.M("claim.waive.not_yours")
		a.Facts = append(a.Facts, form.Fact{Tone: "warn", Text: i18n.M("claim.waive"), Detail: blocked})
		a.build = func(input) ([]submit.Entry, form.Errors) { return invalid("", blocked) }
	}
	return a
}

func (c *caseFile) recordPayment(steps []cases.Possible) *action {
	i := slices.IndexFunc(c.records, func(r *record.Record) bool { return r.Type == rectype.WarrantyPaymentRequested })
	if i < 0 {
		return nil
	}
	invoiced, fact := c.money.Requested, c.approvedFact()
	if invoiced.Known() && invoiced != c.money.Approved {
		fact.Tone, fact.Detail = "warn", i18n.M("claim.invoiced", "amount", invoiced.Amount)
	}
	return &action{
		Spec: form.Spec{
			Name: "pay", Title: c.task(steps[0]), Facts: []form.Fact{fact}, Fields: c.amountFields(invoiced),
			Submit: i18n.M("claim.pay"), Footnote: i18n.M("claim.pay.effect"),
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			paid, errs := c.amountWithinLimit(in)
			entry := c.entry(rectype.WarrantyPaid)
			entry.Refs, entry.Amounts = []string{verify.Hex(c.records[i].Hash)}, committedAmount(paid)
			return []submit.Entry{entry}, errs
		},
	}
}

// amountWithinLimit parses an amount to be paid or credited, and checks it against the user's approval limit.
func (c *caseFile) amountWithinLimit(in input) (scalar.Amount, form.Errors) {
	amount, errs := in.amount("amount", c.currency)
	if errs != nil {
		return amount, errs
	}
	return amount, formError(c.user.CheckApproval(amount, true))
}
