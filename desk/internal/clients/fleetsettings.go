package clients

import (
	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

var labelSpec = form.Spec{
	Name: "label", Title: i18n.M("fleet.label"), Submit: i18n.M("fleet.save"),
	Fields: []form.Field{
		{Name: "vin", Kind: form.Text, Label: i18n.M("fleet.column.vin"), Required: true},
		{Name: "label", Kind: form.Text, Label: i18n.M("fleet.label.name")},
		{Name: "depot", Kind: form.Text, Label: i18n.M("fleet.column.depot")},
	},
}

func (p fleetPages) renderSettings(r *ui.Request, errs form.Errors) error {
	settings, err := p.Fleets.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	amounts := form.Spec{
		Name: "amounts", Submit: i18n.M("fleet.save"),
		Fields: []form.Field{
			form.Revision(settings.Revision),
			{Name: "limit", Kind: form.Money, Label: i18n.M("fleet.limit", "currency", p.currency(r)),
				Help: i18n.M("fleet.limit.help"), Value: r.Printer.Money(settings.ApprovalLimit)},
			{Name: "downtime", Kind: form.Money, Label: i18n.M("fleet.daily_cost", "currency", p.currency(r)),
				Help: i18n.M("fleet.daily_cost.help"), Value: r.Printer.Money(settings.DowntimeCost)},
		},
	}
	view := struct {
		Amounts, Label form.View
		Saved          bool
	}{r.Present(amounts, errs), r.Present(labelSpec, errs), errs == nil && r.URL.Query().Has("saved")}
	page := ui.Page{Template: "fleet-settings", Title: i18n.M("fleet.settings"), Section: "settings", URL: r.URL.Path}
	return r.Render(ui.FormStatus(errs), page, view)
}

func (p fleetPages) saveSettings(r *ui.Request) error {
	return afterPost(r, p.applySettings(r), "/fleet/settings?saved", p.renderSettings)
}

func (p fleetPages) applySettings(r *ui.Request) error {
	if r.PostFormValue("do") == labelSpec.Name {
		return p.Fleets.SetLabel(r.Context(), r.Principal,
			r.PostFormValue("vin"), r.PostFormValue("label"), r.PostFormValue("depot"))
	}
	settings, err := fleets.ParseSettings(r.PostForm, p.currency(r))
	if err != nil {
		return err
	}
	return p.Fleets.SaveSettings(r.Context(), r.Principal, settings)
}
