package casework

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

const maxQuantity = 10_000

// partRequests returns the actions that open a related case. A warranty claim can lead to a part order, and a part
// order can lead to a return.
func (c *caseFile) partRequests() []*action {
	switch {
	case c.By.Member != c.host:
	case c.Kind == "warranty" && c.Open && c.State != "refused" && c.user.CanSubmit(rectype.PartOrder):
		return []*action{c.orderPart()}
	case c.Kind == "order" && c.State == "received" && c.user.CanSubmit(rectype.PartReturn):
		return []*action{c.returnPart()}
	}
	return nil
}

// missingReports returns the kinds of report that a part order needs, but that neither the claim with the given ID nor
// its other orders contain.
func (c *caseFile) missingReports(claim string) []string {
	missing := []string{"defect_report", "specialist_report"}
	for _, status := range c.history.Meaning.Cases {
		if status.Case != claim && (status.Kind != "order" || status.About != claim) {
			continue
		}
		for _, r := range recordsOf(c.history, status.Case) {
			for _, file := range r.Attachments() {
				missing = slices.DeleteFunc(missing, func(kind string) bool { return kind == file.Kind })
			}
		}
	}
	return missing
}

func (c *caseFile) orderPart() *action {
	var reports []form.Field
	for _, kind := range c.missingReports(c.Case) {
		field := fileField(kind, i18n.M("part.report.help"))
		if kind == "defect_report" {
			field.Name, field.Kind = "defect", form.TextArea
		}
		reports = append(reports, required(field))
	}
	return &action{
		Spec: form.Spec{
			Name: "order", Title: i18n.M("part.order"), Submit: i18n.M("case.send"),
			Fields: append([]form.Field{
				{Name: "part", Kind: form.Text, Label: i18n.M("part.number"), Required: true},
				{Name: "pieces", Kind: form.Text, Label: i18n.M("part.quantity"), Required: true, Value: "1"},
				checkbox("unique", i18n.M("part.unique"), i18n.M("part.unique.statement")),
				fileField("technical_description", i18n.M("part.drawing")),
			}, reports...),
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			quantity, ok := scalar.ParseWhole(in.text("pieces"))
			if !ok || quantity < 1 || quantity > maxQuantity {
				return invalid("pieces", i18n.M("part.invalid_quantity", "limit", maxQuantity))
			}
			if in.has("unique") && !in.hasFile("technical_description") {
				return invalid(intake.FilePrefix+"technical_description", i18n.M("form.required"))
			}
			part, errs := in.identifier("part")
			body := jcs.Make(text("status", "requested"), text("claim_case", c.Case), text("part_no", part),
				number("quantity", quantity), boolean("unique", in.has("unique")))
			return []submit.Entry{{Type: rectype.PartOrder, Body: body, Letters: letter("defect_report", in.text("defect"))}}, errs
		},
	}
}

func (c *caseFile) returnPart() *action {
	return &action{
		Spec: form.Spec{
			Name: "return", Title: i18n.M("part.return"), Submit: i18n.M("case.send"),
			Fields: []form.Field{
				{Name: "why", Kind: form.Radio, Label: i18n.M("part.return.reason"), Required: true,
					Options: options("case.reason", "wrong_part", "defective", "not_needed")},
				{Name: "say", Kind: form.TextArea, Label: i18n.M("case.explanation"), Required: true},
				required(fileField("receipt", i18n.Message{})),
			},
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			return single(submit.Entry{
				Type: rectype.PartReturn, Letters: letter("defect_report", in.text("say")),
				Body: jcs.Make(text("status", "requested"), text("order_case", c.Case), text("reason", in.text("why"))),
			})
		},
	}
}

// updatePart sets the status of an order or a return.
func (c *caseFile) updatePart(steps []cases.Possible) *action {
	var statuses []string
	for _, step := range steps {
		if !slices.Contains(statuses, step.Outcome) {
			statuses = append(statuses, step.Outcome)
		}
	}
	fields := []form.Field{{
		Name: "status", Kind: form.Radio, Label: i18n.M("part.status"), Required: true,
		Options: options("case.state", statuses...),
	}}
	if slices.Contains(statuses, "ordered") {
		fields = append(fields, form.Field{
			Name: "expected", Kind: form.Date, Label: i18n.M("part.expected"), Help: i18n.M("part.expected.help"),
		})
	}
	if slices.Contains(statuses, "refused") || slices.Contains(statuses, "cancelled") {
		fields = append(fields, form.Field{
			Name: "say", Kind: form.TextArea, Label: i18n.M("case.explanation"), Help: i18n.M("part.explain"),
		})
	}
	if slices.Contains(statuses, "credited") {
		fields = append(fields, form.Field{Name: "amount", Kind: form.Money, Label: i18n.M("case.amount"), Required: true})
	}
	var facts []form.Fact
	if missing := c.missingReports(c.About); slices.Contains(statuses, "ordered") && len(missing) > 0 {
		documents := vehicles.CodeLabels("document.kind", missing)
		facts = []form.Fact{{Tone: "warn", Text: i18n.M("part.reports_missing", "documents", documents)}}
	}
	return &action{
		Spec:  form.Spec{Name: "part", Title: i18n.M("part.update"), Submit: i18n.M("case.send"), Facts: facts, Fields: fields},
		build: func(in input) ([]submit.Entry, form.Errors) { return c.buildPartStatus(steps[0].Type, in) },
	}
}

func (c *caseFile) buildPartStatus(recordType string, in input) ([]submit.Entry, form.Errors) {
	entry := c.entry(recordType, text("status", in.text("status")))
	entry.Letters = letter("message", in.text("say"))
	switch in.text("status") {
	case "ordered":
		if !in.has("expected") {
			return invalid("expected", i18n.M("form.required"))
		}
		entry.Body = entry.Body.With("expected", jcs.Text(in.text("expected")))
	case "refused", "cancelled":
		if !in.has("say") {
			return invalid("say", i18n.M("form.required"))
		}
		entry.Body = entry.Body.With("reason", jcs.Text("see_letter"))
	case "credited":
		amount, errs := c.amountWithinLimit(in)
		if errs != nil {
			return nil, errs
		}
		entry.Amounts = committedAmount(amount)
	}
	return single(entry)
}
