package workshop

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// list shows the current orders, or another selection.
func (p visitPages) list(r *ui.Request) (err error) {
	chosen, filter := r.FormValue("stage"), visits.ListFilter{Sort: r.Sort("open"), After: r.FormValue("open")}
	if filter.Text = strings.TrimSpace(r.FormValue("q")); filter.Text != "" {
		if filter.Vehicles, err = p.Vehicles.MatchingVINs(r.Context(), r.Principal, filter.Text); err != nil {
			return err
		}
	}
	options := []form.Option{{Label: i18n.M("orders.current")}}
	for _, l := range lanes {
		if options = append(options, form.Option{Value: l.name, Label: l.label()}); l.name == chosen {
			filter.Stages = l.stages
		}
	}
	archives := []visits.Archive{visits.UnbilledOrders, visits.FinishedOrders, visits.AllOrders}
	options = append(options, form.Options(archives,
		func(a visits.Archive) i18n.Message { return i18n.M("orders." + string(a)) })...)

	names := []string{"plate", "vehicle", "customer", "state", "due"}
	table := ui.Table{Columns: r.SortableColumns("open", names...)}
	var orders store.Page[visits.Row]
	if archive := visits.Archive(chosen); archive.Valid() {
		names[len(names)-1], filter.Customer = "date", max(0, ui.WholeNumber(r.FormValue("customer")))
		table.Columns = ui.Columns(append(names, "invoice")...)
		orders, err = p.Visits.Archived(r.Context(), r.Principal, archive, filter)
	} else {
		orders, err = p.Visits.InWorkshop(r.Context(), r.Principal, filter)
	}
	if err != nil {
		return err
	}
	table.Columns, table.Pager = append(ui.Columns("order"), table.Columns...), r.Pager("open", orders.Next)
	for _, order := range orders.Items {
		row := []ui.Cell{
			{Text: orderTitle(order), Detail: i18n.Raw(excerpt(order.Work)), URL: order.Path()}, {Plate: order.Plate},
			{Text: i18n.Raw(order.Title()), URL: vehicles.Path(order.Vehicle)}, ui.TextCell(order.Customer),
			stageBadge(order.Stage), ui.DayCell(order.Expected),
		}
		if day, _, _ := strings.Cut(order.Appointment, " "); visits.Archive(chosen).Valid() {
			row = append(row[:len(row)-1], ui.DayCell(day), invoiceBadge(order.Invoicing))
		} else if urgency := p.urgency(r, order); urgency.Tone == "bad" {
			row[len(row)-1] = urgency
		}
		table.Rows = append(table.Rows, row)
	}
	text := form.Field{Name: "q", Kind: form.Search, Label: i18n.M("orders.filter"), Value: filter.Text}
	stage := form.Field{Name: "stage", Kind: form.Select, Label: i18n.M("column.state"), Value: chosen, Options: options}
	view := struct {
		Filters form.View
		Orders  ui.Table
	}{form.View{Spec: form.Spec{Name: "filter", Fields: []form.Field{text, stage}}}, table}
	return r.Render(http.StatusOK, r.Page("orders", "orders", i18n.M("orders.title")), view)
}

// customerOrders lists a customer's latest orders.
func (a *Area) customerOrders(r *ui.Request, customer int64) (register.CustomerPanel, error) {
	if !r.Principal.Can(authz.EnterVisits) {
		return register.CustomerPanel{}, nil
	}
	filter := visits.ListFilter{Customer: customer, Limit: register.PanelRows}
	orders, err := a.Visits.Archived(r.Context(), r.Principal, visits.AllOrders, filter)
	panel := register.CustomerPanel{Title: i18n.M("orders.latest")}
	if orders.Next != "" {
		panel.All = fmt.Sprint("/orders?stage=all&customer=", customer)
	}
	panel.Table.Columns = ui.Columns("order", "vehicle", "state")
	for _, order := range orders.Items {
		panel.Table.Rows = append(panel.Table.Rows, []ui.Cell{
			{Text: orderTitle(order), Detail: i18n.Raw(excerpt(order.Work)), URL: order.Path()},
			{Plate: order.Plate, Text: i18n.Raw(order.Title()), URL: vehicles.Path(order.Vehicle)}, stageBadge(order.Stage),
		})
	}
	return panel, err
}

func invoiceBadge(state visits.Invoicing) ui.Cell {
	switch state {
	case "":
		return ui.Cell{}
	case visits.Invoiced:
		return ui.Cell{Tone: "good", Text: i18n.M("orders.invoice.issued")}
	}
	return ui.Cell{Tone: "warn", Text: i18n.M("orders.invoice." + string(state))}
}

func orderTitle(order visits.Row) i18n.Message {
	switch {
	case order.Order != "":
		return i18n.M("orders.number", "number", order.Order)
	case order.Stage == visits.Booked:
		return i18n.M("orders.booking")
	}
	return i18n.M("repair.title")
}

// excerpt shortens notes for a list.
func excerpt(text string) string {
	const limit = 40
	if characters := []rune(text); len(characters) > limit {
		return strings.TrimSpace(string(characters[:limit])) + "…"
	}
	return text
}

// find searches by order number, and also returns the current orders of the vehicles that match.
func (p visitPages) find(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
	vins, err := p.Vehicles.MatchingVINs(r.Context(), r.Principal, query)
	if err != nil {
		return store.Page[ui.Hit]{}, err
	}
	orders, err := p.Visits.Matching(r.Context(), r.Principal, vins, query, after)
	return ui.Hits(orders, func(order visits.Row) ui.Hit {
		return ui.Hit{
			Text: orderTitle(order), Detail: i18n.Join(i18n.Raw(order.Title()), i18n.Raw(order.Customer)), Plate: order.Plate,
			Status: stageBadge(order.Stage), URL: order.Path(),
			Exact: search.Same(query, order.Order), Related: !search.Contains(order.Order, query),
		}
	}), err
}

func (p visitPages) setup(r *ui.Request) ([]ui.SetupStep, error) {
	if !p.Visits.Available(r.Context()) {
		return nil, nil
	}
	known, err := p.Vehicles.Search(r.Context(), r.Principal, "", "")
	return []ui.SetupStep{{
		Text: i18n.M("orders.setup"), Detail: i18n.M("orders.setup.help"), URL: "/visit", Done: len(known.Items) > 0,
	}}, err
}
