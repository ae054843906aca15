package customerdata

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// maxConditionRows limits the rows that are read from a form. It leaves space for the blank rows of a full filter.
const maxConditionRows = 2 * segments.MaxConditions

// segmentEditor creates a segment, or changes or deletes the one in the path.
type segmentEditor struct{ pages }

type segmentEditorView struct {
	Title                        i18n.Message
	Function                     authz.Function
	Functions                    []form.Option // empty unless the user can choose
	Examples                     []segments.Example
	HasSources                   bool
	Main, Conditions, Exclusions form.View // parts of one form
	Delete                       *form.View
}

// load returns the stored segment, or an empty one for the requested function.
func (p segmentEditor) load(r *ui.Request) (segment segments.Segment, err error) {
	if id := r.PathValue("segment"); id != "" {
		return p.Segments.Get(r.Context(), r.Principal, ui.WholeNumber(id))
	}
	segment.Function = cmp.Or(authz.Function(r.FormValue("function")), r.Principal.Role.Function(), segments.AllFunctions)
	return segment, nil
}

func (p segmentEditor) Render(r *ui.Request, errs form.Errors) error {
	segment, err := p.load(r)
	if err != nil {
		return err
	}
	sources, err := p.Segments.Sources(r.Context(), r.Principal, segment.Function)
	if err != nil {
		return err
	}
	view := segmentEditorView{Title: i18n.M("segments.new"), Function: segment.Function, HasSources: len(sources) > 0}
	if segment.ID != 0 {
		view.Title = i18n.M("segments.edit")
		view.Delete = new(r.Present(deletionSpec(i18n.M("segments.delete"), i18n.M("segments.delete.confirm")), errs))
	} else {
		view.Examples = sources.Examples()
		if functions := segments.Functions(r.Principal); len(functions) > 1 {
			view.Functions = form.Options(functions, segments.FunctionLabel)
		}
	}
	for _, example := range view.Examples {
		if example.ID == r.FormValue("example") {
			segment.Name, segment.Purpose = r.Printer.Text(example.Label()), example.Purpose
			segment.Conditions = example.Conditions
		}
	}
	if r.Posted("segment") {
		segment.Conditions = postedConditions(r)
	}
	view.Main = r.Present(segmentSpec(segment), errs)
	view.Conditions, view.Exclusions = conditionForms(r, segment.Conditions, sources, view.Main.Errors)
	return r.Render(ui.FormStatus(errs), r.Page("segment-editor", "segments", view.Title), view)
}

func segmentSpec(segment segments.Segment) form.Spec {
	return form.Spec{Name: "segment", Fields: []form.Field{
		form.Revision(segment.Revision),
		{Name: "function", Kind: form.Hidden, Value: string(segment.Function)},
		{Name: "name", Kind: form.Text, Label: i18n.M("segments.name"), Value: segment.Name, Required: true},
		{
			Name: "purpose", Kind: form.Select, Label: i18n.M("flows.purpose"), Help: i18n.M("segments.purpose.help"),
			Value: string(segment.Purpose), Options: form.Options(consent.Purposes, consent.Purpose.Label),
		},
	}}
}

// conditionForms lays out the conditions and some blank rows. Each row has its condition's index, which the service
// uses in errors.
func conditionForms(
	r *ui.Request, conditions []segments.Condition, sources segments.Sources, errs form.Errors,
) (included, excluded form.View) {
	blank := []segments.Condition{{}, {Exclude: true}}
	if r.PostForm.Has("more") {
		blank = slices.Repeat(blank, 2)
	}
	fields := []form.Option{{Label: i18n.Raw("—")}}
	for _, source := range sources {
		for _, field := range source.Fields {
			label := segments.FieldLabel(source.Kind, field)
			fields = append(fields, form.Option{Value: source.Kind + "." + field, Label: label})
		}
	}
	included = form.View{Spec: form.Spec{Name: "segment"}, Errors: errs}
	excluded = included
	for i, c := range slices.Concat(conditions, blank) {
		row := []form.Field{
			{
				Name: fmt.Sprint("field.", i), Kind: form.Select, Label: i18n.M("segments.field"), Inline: true,
				Value: c.Kind + "." + c.Field, Options: fields,
			},
			{
				Name: fmt.Sprint("operator.", i), Kind: form.Select, Label: i18n.M("segments.operator"), Inline: true,
				Value: string(c.Operator), Options: form.Options(segments.Operators, segments.Operator.Label),
			},
			{Name: fmt.Sprint("value.", i), Kind: form.Text, Label: i18n.M("segments.value"), Inline: true, Value: c.Value},
		}
		if c.Exclude {
			marker := form.Field{Name: fmt.Sprint("exclude.", i), Kind: form.Hidden, Value: "true"}
			excluded.Fields = append(append(excluded.Fields, row...), marker)
		} else {
			included.Fields = append(included.Fields, row...)
		}
	}
	return included, excluded
}

// postedConditions omits the rows that have neither a field nor a value.
func postedConditions(r *ui.Request) (conditions []segments.Condition) {
	for i := range maxConditionRows {
		posted := func(name string) string { return strings.TrimSpace(r.PostFormValue(fmt.Sprint(name, ".", i))) }
		c := segments.Condition{
			Operator: segments.Operator(posted("operator")), Value: posted("value"), Exclude: posted("exclude") == "true",
		}
		if c.Kind, c.Field, _ = strings.Cut(posted("field"), "."); c.Kind != "" || c.Value != "" {
			conditions = append(conditions, c.Normalised())
		}
	}
	return conditions
}

func (p segmentEditor) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	segment, err := p.load(r)
	posted := r.PostFormValue
	switch {
	case err != nil:
		return "", err
	case r.PostForm.Has("more"):
		return "", p.Render(r, nil)
	case posted("do") == "delete":
		if err := requireConfirmation(r); err != nil {
			return "", err
		}
		return "/segments", p.Segments.Delete(r.Context(), r.Principal, segment.ID)
	}
	segment.Name, segment.Revision = strings.TrimSpace(posted("name")), ui.WholeNumber(posted("revision"))
	segment.Purpose, segment.Conditions = consent.Purpose(posted("purpose")), postedConditions(r)
	if segment.ID != 0 {
		return segmentPath(segment.ID), p.Segments.Update(r.Context(), r.Principal, segment)
	}
	id, err := p.Segments.Create(r.Context(), r.Principal, posted("id"), segment)
	return segmentPath(id), err
}

func deletionSpec(submit, confirmation i18n.Message) form.Spec {
	return form.Spec{Name: "delete", Submit: submit, Fields: []form.Field{{
		Name: "confirmed", Kind: form.Checkboxes, Label: i18n.M("segments.confirm"),
		Options: []form.Option{{Value: "true", Label: confirmation}},
	}}}
}

func requireConfirmation(r *ui.Request) error {
	if r.PostFormValue("confirmed") != "true" {
		return form.Errors{"confirmed": i18n.M("form.required")}
	}
	return nil
}
