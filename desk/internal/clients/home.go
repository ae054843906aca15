package clients

import (
	"cmp"
	"errors"
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/trade"
)

// homePages serves the home page and the notifications.
type homePages struct{ *Area }

func (p homePages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /{$}", authz.UsePortal, p.home),
		ui.Handle("POST /notifications/read", authz.UsePortal, p.markRead),
	}
}

// homeRows is the number of vehicles, and of things that are due, that the home page lists for a company.
const homeRows = 5

type homeView struct {
	Repairs       ui.List[openRepair]
	Due           []fleets.Alert
	Vehicles      []vehicles.Summary
	MoreVehicles  bool
	Notifications ui.List[notification]
	Car           *ownedVehicleView // set for a private owner of one vehicle, whose home page is about that vehicle

	// The remaining fields are empty for a private owner.
	Tiles     []tile
	Dashboard trade.Dashboard
	Todos     ui.TodoList
}

func (p homePages) home(r *ui.Request) (err error) {
	if query := r.URL.Query(); query.Has("q") || query.Has("after") {
		return r.Redirect("/cars?" + query.Encode())
	}
	var view homeView
	if view.Repairs, err = p.openRepairs(r); err != nil {
		return err
	}
	owned, err := p.Vehicles.Search(r.Context(), r.Principal, "", "")
	if err != nil {
		return err
	}
	view.Vehicles, view.MoreVehicles = owned.Items[:min(len(owned.Items), homeRows)], len(owned.Items) > homeRows
	if err := p.addDue(r, &view); err != nil {
		return err
	}
	if view.Notifications, err = p.notifications(r); err != nil {
		return err
	}
	if r.Principal.Role == authz.Owner && len(owned.Items) == 1 {
		if err := p.addCar(r, owned.Items[0].VIN, &view); err != nil {
			return err
		}
	}
	if view.Dashboard, err = p.Dashboard(r); err != nil {
		return err
	}
	if view.Todos, err = r.CollectTodos(p.PartsOrderTodos, p.InvoiceTodos); err != nil {
		return err
	}
	return r.Render(http.StatusOK, r.Page("portal-home", "home", i18n.M("menu.home")), view)
}

// addCar makes the home page about one vehicle, unless its history cannot be shown at present.
func (p homePages) addCar(r *ui.Request, vin string, view *homeView) error {
	if p.Log.Offline() {
		return nil
	}
	card, err := p.Vehicles.Card(r.Context(), r.Principal, vin, r.Printer.Language, vehicles.Filter{})
	switch {
	case errors.Is(err, vehicles.ErrUnknown), errors.Is(err, vehicles.ErrSold), logclient.IsUnavailable(err):
		return nil
	case err != nil:
		return err
	}
	view.Car = &ownedVehicleView{
		Card: card, Path: vehicles.Path(vin), CanRequest: r.Principal.Can(authz.RequestService) && r.HostIs("DLR"),
	}
	for i := range view.Repairs.Items {
		view.Repairs.Items[i].Vehicle = ""
	}
	for i := range view.Notifications.Items {
		view.Notifications.Items[i].Plate, view.Notifications.Items[i].Vehicle = "", ""
	}
	return nil
}

type notification struct {
	notify.Notification
	Plate string // empty if unknown
}

func (p homePages) notifications(r *ui.Request) (ui.List[notification], error) {
	page, err := p.Notify.List(r.Context(), r.Principal, r.Printer.Language, r.FormValue("older"))
	list := ui.List[notification]{Pager: r.Pager("older", page.Next)}
	for _, news := range page.Items {
		item := notification{Notification: news}
		if news.Vehicle != "" && err == nil {
			item.Plate, err = p.Vehicles.OwnPlate(r.Context(), r.Principal, news.Vehicle)
		}
		list.Items = append(list.Items, item)
	}
	return list, err
}

func (p homePages) openRepairs(r *ui.Request) (ui.List[openRepair], error) {
	page, err := p.SelfService.OpenRepairs(r.Context(), r.Principal, r.FormValue("repairs"))
	list := ui.List[openRepair]{Pager: r.Pager("repairs", page.Next)}
	for _, open := range page.Items {
		repair := describeRepair(r, open.Order)
		repair.Plate, repair.Vehicle = open.Plate, cmp.Or(open.Name, open.Order.Title())
		list.Items = append(list.Items, repair)
	}
	return list, err
}

// addDue lists everything that is due for an owner. A company gets its key figures and the most urgent items.
func (p homePages) addDue(r *ui.Request, view *homeView) (err error) {
	if !r.Principal.Can(fleets.ViewFleet) {
		view.Due, err = p.Fleets.Due(r.Context(), r.Principal, r.Printer.Zone)
		return err
	}
	report, err := fleetPages(p).loadReport(r, false)
	if err != nil {
		return err
	}
	view.Due = report.Due[:min(len(report.Due), homeRows)]
	if len(report.Vehicles) > 0 && r.HostIs("DLR") { // a manufacturer's clients come for parts
		view.Tiles = report.tiles()
	}
	return nil
}

func (p homePages) markRead(r *ui.Request) error {
	upTo, _ := strconv.ParseInt(r.PostFormValue("upto"), 10, 64) // an invalid value marks nothing as read
	if err := p.Notify.MarkRead(r.Context(), r.Principal, upTo); err != nil {
		return err
	}
	return r.Redirect("/")
}
