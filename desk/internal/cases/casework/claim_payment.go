package casework

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// approved returns the approved sum. The sum is unknown after a partly successful appeal, because that decision does
// not list the approved lines.
func (c *caseFile) approved() (sum scalar.Amount, known bool) {
	selected := allLines
	for _, r := range c.records {
		onAppeal := r.Type == rectype.WarrantyAppealDecided
		switch {
		case r.Type == rectype.WarrantyStatus && r.Body.Get("status").Str == "partly":
			selected = approvedLines(r.Body)
		case onAppeal && r.Body.Get("outcome").Str == "partly":
			return scalar.Amount{}, false
		case onAppeal && r.Body.Get("outcome").Str == "granted":
			selected = allLines
		}
	}
	return c.total(selected)
}

func (c *caseFile) approvedFact() form.Fact {
	if sum, known := c.approved(); known {
		return form.Fact{Tone: "good", Text: i18n.M("claim.approved", "amount", sum)}
	}
	return form.Fact{Tone: "warn", Text: i18n.M("claim.approved.unknown")}
}

func (c *caseFile) exceedsApproved(amount scalar.Amount) bool {
	sum, known := c.approved()
	return known && !amount.IsZero() && (amount.Currency != sum.Currency || amount.Hundredths > sum.Hundredths)
}

// amountFields returns the field for an invoiced or paid amount. If the amount exceeds the approved sum, it adds a
// required confirmation field.
func (c *caseFile) amountFields(initial scalar.Amount) []form.Field {
	fields := []form.Field{
		{Name: "amount", Kind: form.Money, Label: i18n.M("case.amount"), Value: c.printer.Money(initial), Required: true},
	}
	typed, _ := c.draft.amount("amount", c.currency)
	if c.exceedsApproved(cmp.Or(typed, initial)) {
		fields = append(fields, required(checkbox("excess", i18n.M("claim.excess"), i18n.M("claim.excess.confirm"))))
	}
	return fields
}

func committedAmount(amount scalar.Amount) []submit.Amount {
	return []submit.Amount{{Field: "amount", Value: amount.String(), Line: submit.NoLine}}
}

func (c *caseFile) requestPayment([]cases.Possible) *action {
	sum, _ := c.approved()
	return &action{
		Spec: form.Spec{
			Name: "bill", Title: i18n.M("case.task.warranty.payment_requested"), Submit: i18n.M("case.send"),
			Facts:  []form.Fact{c.approvedFact()},
			Fields: append(c.amountFields(sum), required(fileField("invoice", i18n.Message{}))),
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
	if !c.user.CanSubmit(rectype.WarrantyPaymentRequested) {
		return &action{Spec: spec, build: func(in input) ([]submit.Entry, form.Errors) { return single(report(in)) }}
	}
	invoice := c.requestPayment(nil)
	spec.Facts, spec.Fields = invoice.Facts, append(spec.Fields, invoice.Fields...)
	return &action{Spec: spec, build: func(in input) ([]submit.Entry, form.Errors) {
		entries, errs := invoice.build(in)
		return slices.Insert(entries, 0, report(in)), errs
	}}
}

func (c *caseFile) recordPayment(steps []cases.Possible) *action {
	var request *record.Record
	for _, r := range c.records {
		if r.Type == rectype.WarrantyPaymentRequested {
			request = r
		}
	}
	if request == nil {
		return nil
	}
	invoiced, fact := c.amounts[request.Body.Get("amount").Str], c.approvedFact()
	if sum, _ := c.approved(); !invoiced.IsZero() && invoiced != sum {
		fact.Tone, fact.Detail = "warn", i18n.M("claim.invoiced", "amount", invoiced)
	}
	return &action{
		Spec: form.Spec{
			Name: "pay", Title: c.task(steps[0]), Facts: []form.Fact{fact}, Fields: c.amountFields(invoiced),
			Submit: i18n.M("claim.pay"), Footnote: i18n.M("claim.pay.effect"),
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			paid, errs := c.amountWithinLimit(in)
			entry := c.entry(rectype.WarrantyPaid)
			entry.Refs, entry.Amounts = []string{verify.Hex(request.Hash)}, committedAmount(paid)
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
