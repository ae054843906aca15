package workshop

import (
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

// finishedFilter selects the orders that are in no lane.
const finishedFilter = "finished"

// list shows the current orders, or the finished ones.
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
	options = append(options, form.Option{Value: finishedFilter, Label: i18n.M("orders.finished")})

	names := []string{"plate", "vehicle", "customer", "state", "due"}
	table := ui.Table{Columns: r.SortableColumns("open", names...)}
	var orders store.Page[visits.Row]
	if chosen == finishedFilter {
		table.Columns = ui.Columns(names...)
		orders, err = p.Visits.Finished(r.Context(), r.Principal, filter)
	} else {
		orders, err = p.Visits.InWorkshop(r.Context(), r.Principal, filter)
	}
	if err != nil {
		return err
	}
	table.Columns, table.Pager = append(ui.Columns("order"), table.Columns...), r.Pager("open", orders.Next)
	for _, order := range orders.Items {
		due := ui.DayCell(order.Expected)
		if urgency := p.urgency(r, order); order.Current() && urgency.Tone == "bad" {
			due = urgency
		}
		table.Rows = append(table.Rows, []ui.Cell{
			{Text: orderTitle(order), Detail: i18n.Raw(excerpt(order.Work)), URL: order.Path()}, {Plate: order.Plate},
			{Text: i18n.Raw(order.Title()), URL: vehicles.Path(order.Vehicle)}, ui.TextCell(order.Customer),
			stageBadge(order.Stage), due,
		})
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
	orders, err := a.Visits.LatestOfCustomer(r.Context(), r.Principal, customer, register.PanelRows)
	panel := register.CustomerPanel{Title: i18n.M("orders.latest")}
	panel.Table.Columns = ui.Columns("order", "vehicle", "state")
	for _, order := range orders.Items {
		panel.Table.Rows = append(panel.Table.Rows, []ui.Cell{
			{Text: orderTitle(order), Detail: i18n.Raw(excerpt(order.Work)), URL: order.Path()},
			{Plate: order.Plate, Text: i18n.Raw(order.Title()), URL: vehicles.Path(order.Vehicle)}, stageBadge(order.Stage),
		})
	}
	return panel, err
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
