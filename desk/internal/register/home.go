package register

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// HomeView is the data of the templates "home-actions" and "home-lists".
type HomeView struct {
	Forms              []recording.Definition
	Auditor            bool
	FollowUps, Recalls ui.Table
}

// Home returns the part of the home page that depends on the member's kind.
func (a *Area) Home(r *ui.Request) (view HomeView, err error) {
	view.Forms = a.Records.Daily(r.Context(), r.Principal)
	view.Auditor = r.HostIs("AUD") && r.Principal.Can(authz.ViewReports)
	if r.HostIs("MFR") && r.Principal.Can(authz.ViewReports) {
		if view.Recalls, err = campaignTable(r, a.Recalls); err != nil {
			return view, err
		}
	}
	if r.Principal.Can(recording.RecordReadings) {
		view.FollowUps, err = a.followUps(r)
	}
	return view, err
}

func (a *Area) followUps(r *ui.Request) (ui.Table, error) {
	const param = "follow"
	page, err := a.Records.FollowUps(r.Context(), r.Principal, r.Sort(param), r.FormValue(param))
	table := ui.Table{
		Columns: r.SortableColumns(param, VehicleColumns(r, "state", "due")...), Pager: r.Pager(param, page.Next),
	}
	for _, f := range page.Items {
		row := VehicleCells(r, vehicles.Summary{VIN: f.VIN, Name: f.Vehicle, Plate: f.Plate, Customer: f.Customer})
		row[0].URL = f.Form.Path(f.VIN)
		var due ui.Cell
		if f.Due != "" {
			due.Text = i18n.Value(i18n.Day(f.Due))
		}
		state := ui.Cell{Text: i18n.M("follow_up." + f.Form.Name), Detail: i18n.Value(i18n.Date(f.Since))}
		table.Rows = append(table.Rows, append(row, state, due))
	}
	return table, err
}
