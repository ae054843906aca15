package workshop

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// vehicleOrders lists a vehicle's repair orders for the vehicle's page.
func (a *Area) vehicleOrders(r *ui.Request, vin string) (orders register.VehicleOrders, err error) {
	if !r.Principal.Can(authz.ViewVisits) {
		return orders, nil
	}
	page, current, err := a.Visits.OfVehicle(r.Context(), r.Principal, vin, r.FormValue("orders"))
	if err != nil {
		return orders, err
	}
	if current != nil {
		orders.Current = ui.Link{Label: openLabel(current), URL: current.Path()}
	}
	orders.Table = ui.NewTable(r.Pager("orders", page.Next),
		i18n.M("vehicle.order"), i18n.M("history.column.date"), i18n.M("column.state"))
	for _, v := range page.Items {
		var jobs []string
		for _, job := range v.Done() {
			jobs = append(jobs, job.Work)
		}
		name, date := ui.Cell{Text: i18n.Raw(v.Order), URL: v.Path()}, ui.DateCell(v.CreatedAt)
		if v.Order == "" {
			name.Text = i18n.M("vehicle.order.unnumbered")
		}
		if len(jobs) > 0 {
			name.Detail = i18n.Value(jobs)
		}
		if v.Stage == visits.Booked && v.Expected != "" {
			date = ui.DayCell(v.Expected)
		}
		orders.Table.Rows = append(orders.Table.Rows, []ui.Cell{name, date, stageBadge(v.Stage)})
	}
	return orders, nil
}

func openLabel(v *visits.Visit) i18n.Message {
	switch {
	case v.Stage == visits.Booked:
		return i18n.M("vehicle.order.open_booking")
	case v.Order == "":
		return i18n.M("vehicle.order.open_unnumbered")
	}
	return i18n.M("vehicle.order.open", "number", v.Order)
}
