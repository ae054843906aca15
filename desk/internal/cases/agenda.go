package cases

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// agendaView is the data of the "agenda" template.
type agendaView struct {
	Lists  []caseList // the cases that await the user, then those that await others; empty lists are omitted
	Behind bool

	ShowCustomers bool
	ShowMoney     bool     // link to the warranty money
	Closed        ui.Table // only on the page of cases
}

// caseList is one page of cases, grouped under headings.
type caseList struct {
	Columns []ui.Column
	Groups  []caseGroup
	Pager   ui.Pager
}

// Complete reports whether the whole list fits on this page. Only then are the counts on the page totals for the
// list.
func (l caseList) Complete() bool { return l.Pager == ui.Pager{} }

type caseGroup struct {
	Heading string // message ID
	Items   []casework.Item
}

// caseHeading returns the ID of the heading under which a case is listed.
type caseHeading func(casework.Item) string

func byUrgency(item casework.Item) string {
	if item.Overdue() {
		return "agenda.overdue"
	}
	return "agenda.mine"
}

func byKind(item casework.Item) string { return "agenda.kind." + item.Kind }

// loadAgenda returns the user's open cases. It uses the heading function to group the cases that await the user.
func loadAgenda(r *ui.Request, service *casework.Service, heading caseHeading) (agendaView, error) {
	cursor := func(param string) casework.Cursor {
		return casework.Cursor{Sort: r.Sort(param), After: r.FormValue(param)}
	}
	agenda, err := service.Agenda(r.Context(), r.Principal, cursor("mine"), cursor("others"))
	if err != nil {
		return agendaView{}, err
	}
	view := agendaView{Behind: agenda.Behind, ShowCustomers: register.ShowsCustomers(r)}
	view.add(r, "mine", agenda.Mine, heading)
	view.add(r, "others", agenda.Others, func(casework.Item) string { return "agenda.others" })
	return view, nil
}

func (v *agendaView) add(r *ui.Request, param string, page store.Page[casework.Item], heading caseHeading) {
	list := caseList{
		Columns: append(ui.Columns("task"), r.SortableColumns(param, register.VehicleColumns(r, "state", "due")...)...),
		Pager:   r.Pager(param, page.Next),
	}
	for _, item := range page.Items {
		i := slices.IndexFunc(list.Groups, func(g caseGroup) bool { return g.Heading == heading(item) })
		if i < 0 {
			i, list.Groups = len(list.Groups), append(list.Groups, caseGroup{Heading: heading(item)})
		}
		list.Groups[i].Items = append(list.Groups[i].Items, item)
	}
	if len(page.Items) > 0 || !list.Complete() {
		v.Lists = append(v.Lists, list)
	}
}

func closedCases(r *ui.Request, service *casework.Service) (ui.Table, error) {
	page, err := service.Closed(r.Context(), r.Principal, r.FormValue("closed"))
	table := ui.Table{Columns: ui.Columns(register.VehicleColumns(r, "case", "state")...), Pager: r.Pager("closed", page.Next)}
	for _, c := range page.Items {
		row := register.VehicleCells(r, vehicles.Summary{VIN: c.VIN, Name: c.Vehicle, Plate: c.Plate, Customer: c.Customer})
		row[0].URL = casework.CasePath(c.VIN, c.ID)
		table.Rows = append(table.Rows, append(row,
			ui.Cell{
				Text:   vehicles.CodeLabel("case.kind", c.Kind),
				Detail: i18n.Join(i18n.Raw(c.Order), casework.Summary(c.Figures)),
			},
			ui.Cell{Text: vehicles.CodeLabel("case.state", c.State)},
		))
	}
	return table, err
}
