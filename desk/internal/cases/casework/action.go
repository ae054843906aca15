package casework

import (
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/record/jcs"
)

// action is a step that a user may take in a case. It consists of a form and a function that converts the form's
// input into records.
type action struct {
	form.Spec
	visitPhotos []attachments.Attachment // photos of a visit that the user may send with the form
	initial     url.Values               // replaces the initial values of fields; optional

	// build converts validated input into the records to sign.
	build func(in input) ([]submit.Entry, form.Errors)
	// local replaces build in an action that changes only the desk's database.
	local func(*store.Tx) error
}

// entries validates the input and converts it into records.
func (a *action) entries(in input) ([]submit.Entry, form.Errors) {
	if errs := in.Validate(a.Spec); len(errs) > 0 {
		return nil, errs
	}
	return a.build(in)
}

func fileField(kind string, help i18n.Message) form.Field {
	return form.Field{
		Name: intake.FilePrefix + kind, Kind: form.File, Label: vehicles.CodeLabel("document.kind", kind), Help: help,
	}
}

func required(field form.Field) form.Field {
	field.Required = true
	return field
}

// options returns one form option per code. Each label is looked up in the message catalogue under the given prefix.
func options(prefix string, codes ...string) (all []form.Option) {
	for _, code := range codes {
		all = append(all, form.Option{Value: code, Label: vehicles.CodeLabel(prefix, code)})
	}
	return all
}

// checkbox is a field with a single box.
func checkbox(name string, label, statement i18n.Message) form.Field {
	return form.Field{
		Name: name, Kind: form.Checkboxes, Label: label, Options: []form.Option{{Value: "yes", Label: statement}},
	}
}

// reasonsField is the form field for the reasons behind a decision. Its text is stored in the record itself, not in
// an attachment.
var reasonsField = form.Field{
	Name: "reasons", Kind: form.TextArea, Label: i18n.M("case.reasons"), Help: i18n.M("case.permanent"), Required: true,
}

func single(entry submit.Entry) ([]submit.Entry, form.Errors) { return []submit.Entry{entry}, nil }

func invalid(field string, message i18n.Message) ([]submit.Entry, form.Errors) {
	return nil, form.Errors{field: message}
}

func letter(kind, content string) map[string]string { return map[string]string{kind: content} }

func text(name, value string) jcs.Field { return jcs.Field{Name: name, Value: jcs.Text(value)} }

func number(name string, value int64) jcs.Field {
	return jcs.Field{Name: name, Value: jcs.Number(value)}
}

func boolean(name string, value bool) jcs.Field {
	return jcs.Field{Name: name, Value: jcs.Boolean(value)}
}
