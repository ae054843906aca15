package clients

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/scalar"
)

// vehicleListView is the data of portal-vehicles.html. A company gets the table, and a private owner the list.
type vehicleListView struct {
	Query    string
	Vehicles ui.List[vehicles.Summary]
	Fleet    *ui.Table
}

func (p vehiclePages) list(r *ui.Request) (err error) {
	view := vehicleListView{Query: strings.TrimSpace(r.FormValue("q"))}
	if r.Principal.Can(fleets.ViewFleet) {
		view.Fleet, err = p.fleetTable(r, view.Query)
	} else {
		var owned store.Page[vehicles.Summary]
		owned, err = p.Vehicles.Search(r.Context(), r.Principal, view.Query, r.FormValue("after"))
		view.Vehicles = ui.NewList(r, "after", owned)
	}
	if err != nil {
		return err
	}
	return r.Render(http.StatusOK, r.Page("portal-vehicles", vehicleSection(r), i18n.M("portal.vehicles")), view)
}

// fleetOrders compares vehicles by each sortable column. The default order is by name.
var fleetOrders = map[string]func(a, b *fleets.Vehicle) int{
	"vehicle": fleets.ByLabel,
	"model":   func(a, b *fleets.Vehicle) int { return strings.Compare(a.Name(), b.Name()) },
	"depot":   func(a, b *fleets.Vehicle) int { return strings.Compare(a.Depot, b.Depot) },
	"mileage": func(a, b *fleets.Vehicle) int { return cmp.Compare(totalKM(a), totalKM(b)) },
}

func totalKM(v *fleets.Vehicle) float64 {
	if len(v.Readings) == 0 {
		return 0
	}
	return v.Readings[len(v.Readings)-1].KM
}

func (p vehiclePages) fleetTable(r *ui.Request, query string) (*ui.Table, error) {
	fleet, err := p.Fleets.Vehicles(r.Context(), r.Principal)
	if err != nil {
		return nil, err
	}
	fleet = slices.DeleteFunc(fleet, func(v *fleets.Vehicle) bool {
		return !slices.ContainsFunc([]string{v.VIN, v.Plate, v.Label, v.Name(), v.Depot}, func(text string) bool {
			return strings.Contains(search.Normalise(text), search.Normalise(query))
		})
	})
	if sort := r.Sort("after"); fleetOrders[sort.Column] != nil {
		if slices.SortStableFunc(fleet, fleetOrders[sort.Column]); sort.Descending {
			slices.Reverse(fleet)
		}
	}
	first, _ := strconv.Atoi(r.FormValue("after")) // an invalid position selects the first page
	first, next := min(max(first, 0), len(fleet)), ""
	end := min(first+store.PageSize, len(fleet))
	if end < len(fleet) {
		next = strconv.Itoa(end)
	}
	names := []string{"vehicle", "model", "depot", "mileage"}
	table := &ui.Table{Columns: headings(append(names, "next")...), Pager: r.Pager("after", next)}
	for i, name := range names {
		r.MakeSortable(&table.Columns[i], "after", name)
	}
	for _, v := range fleet[first:end] {
		table.Rows = append(table.Rows, []ui.Cell{
			vehicleCell(v).Cell, {Text: i18n.Raw(v.Name()), Detail: i18n.Raw(v.VIN)}, ui.TextCell(v.Depot), mileageCell(v),
			dueCell(v.DueSoon(p.Now().In(r.Printer.Zone))),
		})
	}
	return table, nil
}

func mileageCell(v *fleets.Vehicle) ui.Cell {
	if len(v.Readings) == 0 {
		return ui.Cell{Numeric: true}
	}
	unit := cmp.Or(v.Unit, "KMT")
	total := scalar.Distance{Value: int64(totalKM(v)), Unit: "KMT"}.In(unit)
	return ui.Cell{Text: i18n.Distance(total, unit), Detail: ui.DateCell(v.Readings[len(v.Readings)-1].At).Text, Numeric: true}
}

// dueCell shows the first thing that is due.
func dueCell(alerts []vehiclefacts.Alert) ui.Cell {
	if len(alerts) == 0 {
		return ui.Cell{}
	}
	alert := alerts[0]
	if alert.Overdue {
		return ui.Cell{Tone: "bad", Text: alert.Status(), Detail: alert.Text}
	}
	return ui.Cell{Tone: "warn", Text: i18n.M("vehicle.due.soon"), Detail: alert.Text}
}
