package register

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/imports"
	"github.com/milepost-log/milepost/internal/importing/importplan"
)

// importPages serves the upload, preview and progress of an import.
type importPages struct{ *Area }

func (p importPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /import", imports.ImportRecords, p.show),
		ui.Handle("POST /import", imports.ImportRecords, p.plan).WithUploads(maxFileUpload),
		ui.Handle("POST /import/confirm", imports.ImportRecords, p.confirm),
	}
}

// mappingFields are named after the keys of an import mapping.
var mappingFields = []form.Field{
	{Name: "vehicle", Kind: form.Text, Label: i18n.M("import.column.vehicle"), Inline: true},
	{Name: "event_time", Kind: form.Text, Label: i18n.M("import.column.date"), Inline: true},
	{Name: "value", Kind: form.Text, Label: i18n.M("import.column.mileage"), Inline: true},
	{Name: "unit", Kind: form.Select, Label: i18n.M("field.unit"), Inline: true, Options: []form.Option{
		{Label: i18n.M("case.choose")}, {Value: "km", Label: i18n.M("code.KMT")}, {Value: "mi", Label: i18n.M("code.SMI")},
	}},
	{Name: "dates", Kind: form.Select, Label: i18n.M("import.dates"), Inline: true, Options: []form.Option{
		{Label: i18n.M("case.choose")},
		{Value: "dmy", Label: i18n.Raw("31/12/2026")},
		{Value: "mdy", Label: i18n.Raw("12/31/2026")},
	}},
}

var importForm = form.Spec{
	Name: "import", Submit: i18n.M("import.preview"), Footnote: i18n.M("import.harmless"),
	Fields: slices.Concat(
		[]form.Field{{
			Name: "file", Kind: form.File, Label: i18n.M("import.file"), Help: i18n.M("import.file.help"),
			Accept: ".csv,.tsv,.txt,.xlsx,.json", Required: true,
		}},
		mappingFields,
		[]form.Field{
			{Name: "sheet", Kind: form.Text, Label: i18n.M("import.sheet"), Inline: true},
			{Name: "vin", Kind: form.Text, Label: i18n.M("import.vin")},
			{Name: "map", Kind: form.TextArea, Label: i18n.M("import.map"), Help: i18n.M("import.map.help", "example",
				"order_no=Order, service_type=repair, work_type=Group, pay=customer, cost=Total, currency=EUR")},
		},
	),
}

// readDataFile reads a form whose only upload is the required field "file".
func readDataFile(r *ui.Request, spec form.Spec) ([]byte, error) {
	posted, err := r.ReadForm()
	if err != nil {
		return nil, err
	}
	var uploaded []string
	if len(posted.Files) == 1 {
		uploaded = []string{posted.Files[0].Field}
	}
	if err := posted.Errors.Err(); err != nil {
		return nil, err
	}
	if err := spec.Validate(posted.Values, uploaded).Err(); err != nil {
		return nil, err
	}
	return posted.Files[0].Data, nil
}

// importView is the data of import.html. It shows the form, a preview, or else the progress.
type importView struct {
	Form     *form.View
	Preview  *imports.Preview
	Statuses []importplan.Status
	Rows     ui.Table

	Accepted, Pending, Refused int // number of records in each state
}

var importPage = ui.Page{Template: "import", Title: i18n.M("import.title"), Section: "record"}

func (p importPages) plan(r *ui.Request) error {
	var id string
	file, err := readDataFile(r, importForm)
	if err == nil {
		id, err = p.Imports.Plan(r.Context(), r.Principal, file, readImportOptions(r))
	}
	if errs, ok := errors.AsType[form.Errors](err); ok {
		view := importView{Form: &form.View{Spec: importForm, Values: r.PostForm, Errors: errs}}
		return r.Render(ui.FormStatus(errs), importPage, view)
	}
	if err != nil {
		return err
	}
	return r.Redirect(imports.Path(id))
}

func readImportOptions(r *ui.Request) imports.Options {
	value := func(name string) string { return strings.TrimSpace(r.PostFormValue(name)) }
	pairs := strings.FieldsFunc(value("map"), func(r rune) bool { return r == '\r' || r == '\n' })
	for _, field := range mappingFields {
		if value(field.Name) != "" {
			pairs = append(pairs, field.Name+"="+value(field.Name))
		}
	}
	return imports.Options{Mapping: strings.Join(pairs, ","), VIN: value("vin"), Sheet: value("sheet")}
}

func (p importPages) show(r *ui.Request) error {
	if r.FormValue("preview") == "" {
		return r.Render(http.StatusOK, importPage, importView{Form: &form.View{Spec: importForm}})
	}
	preview, outcome, err := p.Imports.Get(r.Context(), r.Principal, r.FormValue("preview"))
	if err != nil {
		return err
	}
	if preview != nil {
		return r.Render(http.StatusOK, importPage, previewView(r, preview))
	}
	view := importView{Rows: ui.Table{Columns: ui.Columns("vehicle", "state")}}
	for _, signed := range outcome.Records {
		switch signed.State {
		case submit.Accepted:
			view.Accepted++
		case submit.Pending:
			view.Pending++
		case submit.Refused:
			view.Refused++
			view.Rows.Rows = append(view.Rows.Rows,
				[]ui.Cell{ui.TextCell(signed.Vehicle), {Text: submit.Explain(signed.Refusal)}})
		}
	}
	return r.Render(http.StatusOK, importPage, view)
}

func previewView(r *ui.Request, preview *imports.Preview) importView {
	view := importView{Preview: preview, Rows: ui.Table{Columns: ui.Columns("line", "vehicle", "entry", "state")}}
	var filter []importplan.Status
	for status := range importplan.Status(len(preview.Counts)) {
		if view.Statuses = append(view.Statuses, status); status.String() == r.FormValue("status") {
			filter = append(filter, status)
		}
	}
	line, _ := strconv.Atoi(r.FormValue("after")) // An invalid cursor selects the first page.
	next := ""
	for entry := range preview.Entries(line, filter...) {
		if len(view.Rows.Rows) == store.PageSize {
			next = strconv.Itoa(line)
			break
		}
		line, view.Rows.Rows = entry.Lines[0], append(view.Rows.Rows, previewRow(entry))
	}
	view.Rows.Pager = r.Pager("after", next)
	return view
}

func previewRow(entry importplan.Entry) []ui.Cell {
	draft := entry.Draft
	var details []i18n.Message
	if draft.Unit != "" {
		details = append(details, i18n.Distance(draft.Value, draft.Unit))
	}
	for _, text := range imports.Texts(entry) {
		details = append(details, i18n.Raw(text))
	}
	var content ui.Cell
	if draft.EventTime != "" {
		content = ui.Cell{Text: i18n.Value(i18n.Day(draft.EventTime)), Detail: i18n.Value(details)}
	}
	return []ui.Cell{
		{Text: i18n.Value(entry.Lines[0])}, ui.TextCell(string(draft.VIN)), content,
		{Text: i18n.M("import.status." + entry.Status.String()), Detail: i18n.Raw(entry.Reason.Text)},
	}
}

func (p importPages) confirm(r *ui.Request) error {
	id := r.PostFormValue("preview")
	if err := p.Imports.Confirm(r.Context(), r.Principal, id); err != nil {
		return err
	}
	return r.Redirect(imports.Path(id))
}
