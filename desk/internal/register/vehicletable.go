package register

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// ShowsCustomers reports whether tables of vehicles include plates and customers.
func ShowsCustomers(r *ui.Request) bool { return r.Principal.Can(authz.ViewCustomers) }

// VehicleColumns returns the names of the columns that VehicleCells fills, followed by the given additional names.
func VehicleColumns(r *ui.Request, more ...string) []string {
	if !ShowsCustomers(r) {
		return append([]string{"vehicle"}, more...)
	}
	return append([]string{"vehicle", "plate", "customer"}, more...)
}

// VehicleCells returns the cells with which a row about a vehicle begins.
func VehicleCells(r *ui.Request, v vehicles.Summary) []ui.Cell {
	cells := []ui.Cell{{Text: i18n.Raw(v.Title()), URL: vehicles.Path(v.VIN)}}
	if v.Name != "" {
		cells[0].Detail = i18n.Raw(v.VIN)
	}
	customer := ui.TextCell(v.Customer)
	if v.Sold {
		customer.Text = i18n.M("vehicle.sold")
	}
	if ShowsCustomers(r) {
		cells = append(cells, ui.Cell{Plate: v.Plate}, customer)
	}
	return cells
}

// VehicleCell identifies a vehicle in a single cell. It links to the vehicle's page if Identify found one.
func VehicleCell(v vehicles.Summary) ui.Cell {
	cell := ui.Cell{Plate: v.Plate, Text: i18n.Raw(v.Title())}
	if v.Name != "" {
		cell.Detail = i18n.Raw(v.VIN)
	}
	if v.Known {
		cell.URL = vehicles.Path(v.VIN)
	}
	return cell
}

// vehicleTable returns a table of vehicles. Its pagination links use the query parameter "after".
func vehicleTable(r *ui.Request, page store.Page[vehicles.Summary], sortable bool) ui.Table {
	names := VehicleColumns(r, "reading")
	table := ui.Table{Columns: ui.Columns(names...), Pager: r.Pager("after", page.Next)}
	if sortable {
		table.Columns = r.SortableColumns("after", names...)
	}
	for _, v := range page.Items {
		reading := ui.Cell{Numeric: true}
		if v.Reading.Unit != "" {
			reading.Text, reading.Detail = i18n.Distance(v.Reading.Value, v.Reading.Unit), ui.DateCell(v.Reading.At).Text
		}
		table.Rows = append(table.Rows, append(VehicleCells(r, v), reading))
	}
	return table
}
