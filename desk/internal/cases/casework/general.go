package casework

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// This file has the actions that several kinds of case share.

func (c *caseFile) sendMessage(steps []cases.Possible) *action {
	fileKind := "paper"
	if !c.user.Can(authz.ViewPrices) {
		// Other kinds of file may contain prices, so this user would not be allowed to open them after uploading
		// them.
		fileKind = "photo"
	}
	return &action{
		Spec: form.Spec{
			Name: "say", Title: i18n.M("case.message.title"), Submit: i18n.M("case.send"),
			Fields: []form.Field{required(messageField), fileField(fileKind, i18n.Message{})},
		},
		build: c.withMessage(steps[0].Type),
	}
}

var messageField = form.Field{Name: "say", Kind: form.TextArea, Label: i18n.M("document.kind.message")}

// withMessage returns a builder for a record that has the given fields. The text that the user enters in
// messageField is attached to the record.
func (c *caseFile) withMessage(recordType string, fields ...jcs.Field) func(input) ([]submit.Entry, form.Errors) {
	return func(in input) ([]submit.Entry, form.Errors) {
		entry := c.entry(recordType, fields...)
		entry.Letters = letter("message", in.text(messageField.Name))
		return single(entry)
	}
}

func (c *caseFile) sendEvidence(steps []cases.Possible) *action {
	if c.State != "more_info" {
		return c.sendMessage(steps)
	}
	spec := form.Spec{Name: "send", Title: c.task(steps[0]), Submit: i18n.M("case.send")}
	for _, kind := range c.Missing {
		spec.Fields = append(spec.Fields, required(fileField(kind, i18n.Message{})))
	}
	spec.Fields = append(spec.Fields, messageField)
	return &action{Spec: spec, build: c.withMessage(rectype.CaseEvidence)}
}

func (c *caseFile) withdraw([]cases.Possible) *action {
	return &action{
		Spec: form.Spec{
			Name: "withdraw", Title: i18n.M("case.withdraw"), Submit: i18n.M("case.withdraw"),
			Footnote: i18n.M("case.withdraw.effect"),
		},
		build: func(input) ([]submit.Entry, form.Errors) { return single(c.entry(rectype.CaseWithdrawn)) },
	}
}

func (c *caseFile) appeal(steps []cases.Possible) *action {
	return &action{
		Spec: form.Spec{
			Name: "appeal", Title: i18n.M("case.appeal"), Submit: i18n.M("case.appeal"),
			Footnote: i18n.M("case.appeal.effect"),
			Fields: []form.Field{
				{Name: "why", Kind: form.TextArea, Label: i18n.M("document.kind.justification"), Required: true},
				required(fileField("examination", i18n.M("case.appeal.evidence"))),
			},
		},
		build: func(in input) ([]submit.Entry, form.Errors) {
			entry := c.entry(steps[0].Type)
			entry.Letters = letter("justification", in.text("why"))
			return single(entry)
		},
	}
}

// isOpenAppeal reports whether a step is an appeal whose deadline has not passed.
func (c *caseFile) isOpenAppeal(step cases.Possible) bool {
	return isAppeal(step) && step.Until >= c.now.UnixMilli()
}

func isAppeal(step cases.Possible) bool {
	return step.Type == rectype.WarrantyAppealed || step.Type == rectype.DisputeAppealed
}

func (c *caseFile) acceptDecision() *action {
	return &action{
		Spec: form.Spec{
			Name: "accept", Title: i18n.M("case.accept"), Submit: i18n.M("case.accept"), Footnote: i18n.M("case.accept.effect"),
		},
		local: func(tx *store.Tx) error { return readmodel.AcceptDecision(tx, c.Case) },
	}
}

func outcomeField(prefix string, codes ...string) form.Field {
	return form.Field{
		Name: "outcome", Kind: form.Radio, Label: i18n.M("document.kind.decision"), Required: true,
		Options: options(prefix, codes...),
	}
}

func appealOutcomeField() form.Field {
	return outcomeField("case.appeal.outcome", "granted", "partly", "upheld")
}

func (c *caseFile) task(step cases.Possible) i18n.Message { return task(c.Status, step) }
