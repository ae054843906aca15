package customerdata

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

func (p pages) listFlows(r *ui.Request) error {
	flows, err := p.Handovers.Flows(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	list := ui.NewTable(ui.Pager{}, i18n.M("flows.flow"), i18n.M("flows.data"), i18n.M("flows.purpose"), i18n.M("flows.last"))
	for _, f := range flows {
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: f.Title(), URL: "/flows/" + f.FlowID()}, dataCell(f.Route, f.Terms), purposeCell(f.Terms),
			lastDeliveryCell(f),
		})
	}
	view := struct {
		Matrix flowMatrix
		List   ui.Table
	}{newFlowMatrix(flows), list}
	return r.Render(http.StatusOK, r.Page("flows", "flows", i18n.M("flows.title")), view)
}

func dataCell(route handovers.Route, terms handovers.Terms) ui.Cell {
	var fields []i18n.Message
	for _, field := range terms.Fields {
		fields = append(fields, facts.FieldLabel(field))
	}
	if terms.Aggregate {
		return ui.Cell{Text: facts.KindLabel(route.Kind), Detail: i18n.M("flows.counted_by", "fields", fields)}
	}
	return ui.Cell{Text: facts.KindLabel(route.Kind), Detail: i18n.Value(fields)}
}

func purposeCell(terms handovers.Terms) ui.Cell {
	return ui.Cell{Text: terms.Purpose.Label(), Detail: terms.Basis.Label()}
}

func deliveryCell(d handovers.Delivery) ui.Cell {
	switch d.State {
	case handovers.Delivered:
		return ui.Cell{Tone: "good", Text: i18n.Value(d.At), Detail: i18n.M("flows.rows", "rows", d.Count)}
	case handovers.Stopped:
		return ui.Cell{Tone: "warn", Text: i18n.Value(d.At), Detail: d.State.Label()}
	}
	return ui.Cell{Tone: "none", Text: i18n.Value(d.At), Detail: d.State.Label()}
}

func lastDeliveryCell(f handovers.Flow) ui.Cell {
	switch {
	case f.Method == handovers.Disabled:
		return ui.Cell{Text: f.Method.Label()}
	case f.Last.ID == 0:
		return ui.Cell{Text: i18n.M("flows.never")}
	}
	return deliveryCell(f.Last)
}

// flowPage shows one flow, with the forms that run and change it.
type flowPage struct{ pages }

func (p flowPage) Render(r *ui.Request, errs form.Errors) error {
	f, err := p.Handovers.Flow(r.Context(), r.Principal, r.PathValue("flow"))
	if err != nil {
		return err
	}
	view := struct {
		Title     i18n.Message
		Terms     ui.Table
		Run, Edit *form.View
	}{Title: f.Title()}
	view.Terms = ui.NewTable(ui.Pager{},
		i18n.M("flows.data"), i18n.M("flows.purpose"), i18n.M("flows.retention"), i18n.M("flows.method"), i18n.M("flows.last"))
	last := lastDeliveryCell(f)
	if f.Last.ID != 0 && r.Principal.ActsFor(f.To) {
		last.URL = deliveryPath(f.Last)
	}
	view.Terms.Rows = [][]ui.Cell{{
		dataCell(f.Route, f.Terms), purposeCell(f.Terms), {Text: i18n.Value(f.RetentionDays)}, {Text: f.Method.Label()}, last,
	}}
	if r.Principal.ActsFor(f.From) && f.Method != handovers.Disabled || r.Posted("run") {
		view.Run = new(r.Present(form.Spec{Name: "run", Submit: i18n.M("flows.run")}, errs))
	}
	if r.Principal.Can(authz.ManageFlows) {
		destinations, err := p.Webhooks.Destinations(r.Context(), r.Principal)
		if err != nil {
			return err
		}
		if view.Edit = new(r.Present(flowSpec(f, destinations), errs)); view.Edit.Values == nil {
			view.Edit.Values = url.Values{"field": f.Fields, "aggregate": {strconv.FormatBool(f.Aggregate)}}
		}
	}
	return r.Render(ui.FormStatus(errs), r.Page("flow", "flows", f.Title()), view)
}

func (p flowPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	f, err := p.Handovers.Flow(r.Context(), r.Principal, r.PathValue("flow"))
	if err != nil {
		return "", err
	}
	posted := r.PostFormValue
	if posted("do") == "run" {
		_, err := p.Handovers.Start(r.Context(), r.Principal, posted("id"), f.FlowID())
		return r.URL.Path, err
	}
	f.Revision, f.EveryDays = ui.WholeNumber(posted("revision")), ui.WholeNumber(cmp.Or(posted("every"), "0"))
	f.Terms = handovers.Terms{
		Purpose: consent.Purpose(posted("purpose")), Basis: handovers.Basis(posted("basis")), Fields: r.PostForm["field"],
		Aggregate: posted("aggregate") == "true", RetentionDays: ui.WholeNumber(posted("retention")),
		Method: handovers.Method(posted("method")), Destination: ui.WholeNumber(posted("destination")),
	}
	return r.URL.Path, p.Handovers.Save(r.Context(), r.Principal, f)
}

func flowSpec(f handovers.Flow, destinations []webhooks.Destination) form.Spec {
	fields := []form.Field{
		form.Revision(f.Revision),
		{
			Name: "purpose", Kind: form.Select, Label: i18n.M("flows.purpose"), Value: string(f.Purpose),
			Options: form.Options(consent.Purposes, consent.Purpose.Label),
		},
		{
			Name: "basis", Kind: form.Select, Label: i18n.M("flows.basis"), Value: string(f.Basis),
			Options: form.Options(handovers.Bases, handovers.Basis.Label),
		},
		{
			Name: "field", Kind: form.Checkboxes, Label: i18n.M("flows.fields"),
			Options: form.Options(f.AvailableFields(), facts.FieldLabel),
		},
		{
			Name: "aggregate", Kind: form.Checkboxes, Label: i18n.M("flows.aggregate"),
			Options: []form.Option{{Value: "true", Label: i18n.M("flows.aggregate.help", "limit", handovers.MinGroup)}},
		},
		{Name: "retention", Kind: form.Text, Label: i18n.M("flows.retention"), Value: fmt.Sprint(f.RetentionDays)},
		{
			Name: "every", Kind: form.Text, Label: i18n.M("flows.every"), Help: i18n.M("flows.every.help"),
			Value: fmt.Sprint(f.EveryDays),
		},
		{
			Name: "method", Kind: form.Select, Label: i18n.M("flows.method"), Value: string(f.Method),
			Options: form.Options(handovers.Methods, handovers.Method.Label),
		},
	}
	if len(destinations) > 0 {
		destination := destinationField(destinations)
		destination.Value = fmt.Sprint(f.Destination)
		// Personal data must never go to a destination merely because it is the first in the list.
		destination.Options = slices.Insert(destination.Options, 0, form.Option{Value: "0", Label: i18n.Raw("—")})
		fields = append(fields, destination)
	}
	return form.Spec{
		Name: "terms", Title: i18n.M("flows.edit"), Fields: fields, Submit: i18n.M("billing.save"),
		Footnote: i18n.M("flows.edit.help"),
	}
}
