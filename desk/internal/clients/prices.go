package clients

import (
	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
)

var mileageUnits = map[string]dataset.Unit{"km": dataset.Kilometres, "mi": dataset.Miles}

func (p fleetPages) priceSpec(r *ui.Request) form.Spec {
	return form.Spec{
		Name: "prices", Submit: i18n.M("market.import"), Footnote: i18n.M("market.replaces"),
		Fields: []form.Field{
			{Name: "file", Kind: form.File, Label: i18n.M("market.file"), Help: i18n.M("market.file.help"),
				Accept: ".csv,.xlsx,.txt,.gz", Required: true},
			{Name: "source", Kind: form.Text, Label: i18n.M("fleet.column.source"), Help: i18n.M("market.source.help"),
				Required: true},
			{Name: "month", Kind: form.Text, Label: i18n.M("fleet.column.month"), Required: true,
				Value: p.Now().UTC().Format("2006-01")},
			{Name: "currency", Kind: form.Text, Label: i18n.M("fleet.column.currency"), Required: true, Value: p.currency(r)},
			{Name: "unit", Kind: form.Radio, Label: i18n.M("market.unit"), Required: true, Options: []form.Option{
				{Value: "km", Label: i18n.M("market.unit.km")}, {Value: "mi", Label: i18n.M("market.unit.miles")},
			}},
		},
	}
}

func (p fleetPages) renderPrices(r *ui.Request, errs form.Errors) error {
	files, err := p.Outlook.PriceFiles(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := ui.Table{
		Columns: headings("month", "source", "currency", "listings", "models"), Pager: r.Pager("after", files.Next),
	}
	for _, f := range files.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			ui.TextCell(f.Month), ui.TextCell(f.Source), ui.TextCell(f.Currency),
			{Text: i18n.Value(f.Listings), Numeric: true}, {Text: i18n.Value(f.Models), Numeric: true},
		})
	}
	view := struct {
		Files ui.Table
		Form  form.View
	}{list, r.Present(p.priceSpec(r), errs)}
	page := ui.Page{Template: "market", Title: i18n.M("market.title"), Section: "customers", URL: r.URL.Path}
	return r.Render(ui.FormStatus(errs), page, view)
}

func (p fleetPages) importPrices(r *ui.Request) error {
	posted, err := r.ReadForm()
	if err != nil {
		return err
	}
	file := outlook.PriceFile{
		Month: r.PostFormValue("month"), Source: r.PostFormValue("source"), Currency: r.PostFormValue("currency"),
	}
	switch unit := mileageUnits[r.PostFormValue("unit")]; {
	case len(posted.Errors) > 0:
		err = posted.Errors
	case len(posted.Files) != 1:
		err = form.Errors{"file": i18n.M("form.required")}
	case unit == 0:
		err = form.Errors{"unit": i18n.M("form.required")}
	default:
		err = p.Outlook.ImportPrices(r.Context(), r.Principal, file, unit, posted.Files[0].Data)
	}
	return afterPost(r, err, "/market", p.renderPrices)
}
