package customerdata

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// importsPage lets a business function upload facts and consents, and lists its imports.
type importsPage struct{ pages }

func kindCell(kind string) ui.Cell {
	if kind == factimport.Consents {
		return ui.Cell{Text: i18n.M("consent.title")}
	}
	return ui.Cell{Text: facts.KindLabel(kind), URL: "/facts/" + kind}
}

func (p importsPage) Render(r *ui.Request, errs form.Errors) error {
	imports, err := p.FactImports.Imports(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	kinds := append(factimport.KindsOf(r.Principal), factimport.Consents)
	view := struct {
		Upload         form.View
		Kinds, Imports ui.Table
		PersonColumns  []string
		Done           *factimport.Import // the import that has just finished
		CanReview      bool
	}{
		Upload: r.Present(uploadSpec(r.Principal, kinds), errs),
		Kinds:  ui.NewTable(ui.Pager{}, i18n.M("flows.data"), i18n.M("factimport.required"), i18n.M("factimport.optional")),
		Imports: ui.NewTable(r.Pager("after", imports.Next),
			i18n.M("activity.time"), i18n.M("flows.data"), i18n.M("consent.source"), i18n.M("factimport.result")),
		PersonColumns: factimport.PersonColumns, CanReview: r.Principal.Can(identity.MergeCustomers),
	}
	for _, kind := range kinds {
		layout := factimport.Layout(kind)
		optional := slices.DeleteFunc(layout.Optional, func(column string) bool {
			return slices.Contains(factimport.PersonColumns, column)
		})
		name := kindCell(kind)
		if facts.Kinds[kind].Document {
			name.Detail = i18n.M("factimport.document")
		}
		view.Kinds.Rows = append(view.Kinds.Rows,
			[]ui.Cell{name, {Text: i18n.Value(layout.Required)}, {Text: i18n.Value(optional)}})
	}
	for _, i := range imports.Items {
		if i.ID == ui.WholeNumber(r.FormValue("imported")) {
			view.Done = &i
		}
		view.Imports.Rows = append(view.Imports.Rows, []ui.Cell{
			{Text: i18n.Value(i.At)}, kindCell(i.Kind), {Text: i18n.Raw(i.Source), Detail: i.Function.Label()},
			{
				Text:   i18n.M("factimport.rows", "stored", i.Stored, "unchanged", i.Unchanged, "erased", i.Erased),
				Detail: i18n.M("factimport.customers", "created", i.Created, "uncertain", i.Uncertain),
			},
		})
	}
	return r.Render(ui.FormStatus(errs), r.Page("fact-imports", "flows", i18n.M("factimport.title")), view)
}

func uploadSpec(by authz.Principal, kinds []string) form.Spec {
	fields := []form.Field{{
		Name: "kind", Kind: form.Select, Label: i18n.M("flows.data"),
		Options: form.Options(kinds, func(kind string) i18n.Message { return kindCell(kind).Text }),
	}}
	if by.Role.Function() == "" {
		fields = append(fields, form.Field{
			Name: "function", Kind: form.Select, Label: i18n.M("factimport.function"),
			Options: append([]form.Option{{Label: i18n.Raw("—")}}, form.Options(authz.Functions, authz.Function.Label)...),
		})
	}
	return form.Spec{Name: "upload", Submit: i18n.M("factimport.upload"), Fields: append(fields,
		form.Field{
			Name: "source", Kind: form.Text, Label: i18n.M("consent.source"), Help: i18n.M("factimport.source.help"),
			Required: true,
		},
		form.Field{Name: "dates", Kind: form.Select, Label: i18n.M("factimport.dates"), Options: []form.Option{
			{Label: i18n.M("factimport.dates.detect")},
			{Value: string(factimport.DayFirst), Label: i18n.M("factimport.dates.dmy")},
			{Value: string(factimport.MonthFirst), Label: i18n.M("factimport.dates.mdy")},
		}},
		form.Field{
			Name: "file", Kind: form.File, Accept: ".csv,.xlsx", Label: i18n.M("factimport.file"), Required: true,
			Help: i18n.M("factimport.file.help", "limit", factimport.MaxRows),
		},
	)}
}

func (p importsPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	if len(files) == 0 {
		return "", form.Errors{"file": i18n.M("form.required")}
	}
	posted := r.PostFormValue
	request := factimport.Request{
		Key: posted("id"), Kind: posted("kind"), Source: posted("source"), Dates: factimport.DateOrder(posted("dates")),
	}
	if request.Kind == factimport.Consents {
		request.Function = authz.Function(posted("function"))
	}
	result, err := p.FactImports.ImportFile(r.Context(), r.Principal, request, files[0].Data)
	return fmt.Sprint("/facts?imported=", result.ID), err
}

func (p pages) listFacts(r *ui.Request) error {
	name := r.PathValue("kind")
	page, err := p.FactImports.Facts(r.Context(), r.Principal, name, r.FormValue("after"))
	if err != nil {
		return err
	}
	kind, list := facts.Kinds[name], ui.NewTable(r.Pager("after", page.Next))
	if !kind.Document {
		list.Columns = []ui.Column{{Label: facts.FieldLabel("customer")}}
	}
	for _, field := range kind.Fields {
		list.Columns = append(list.Columns, ui.Column{Label: facts.FieldLabel(field)})
	}
	list.Columns = append(list.Columns, ui.Column{Label: i18n.M("consent.source")})
	for _, fact := range page.Items {
		var cells []ui.Cell
		if !kind.Document {
			cells = []ui.Cell{{Text: customerNumber(fact.Customer), URL: profilePath(fact.Customer)}}
		}
		for _, field := range kind.Fields {
			cells = append(cells, ui.Cell{Text: fieldValue(field, fact.Fields[field])})
		}
		list.Rows = append(list.Rows, append(cells, ui.Cell{Text: i18n.Raw(fact.Source), Detail: i18n.Raw(fact.SourceID)}))
	}
	view := struct {
		Title i18n.Message
		List  ui.Table
	}{facts.KindLabel(name), list}
	return r.Render(http.StatusOK, r.Page("fact-list", "flows", view.Title), view)
}
