package clients

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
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

type homeView struct {
	Dashboard     trade.Dashboard
	Query         string
	Searchable    bool
	Vehicles      ui.List[vehicles.Summary]
	Notifications ui.List[notify.Notification]
}

func (p homePages) home(r *ui.Request) error {
	query := strings.TrimSpace(r.FormValue("q"))
	owned, err := p.Vehicles.Search(r.Context(), r.Principal, query, r.FormValue("after"))
	if err != nil {
		return err
	}
	news, err := p.Notify.List(r.Context(), r.Principal, r.Printer.Language, r.FormValue("older"))
	if err != nil {
		return err
	}
	dashboard, err := p.Dashboard(r)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "portal-home", Title: i18n.M("menu.home"), Section: "home"}
	return r.Render(http.StatusOK, page, homeView{
		Dashboard: dashboard, Query: query, Searchable: r.Principal.Can(fleets.ViewFleet),
		Vehicles:      ui.NewList(r, "after", owned),
		Notifications: ui.NewList(r, "older", news),
	})
}

func (p homePages) markRead(r *ui.Request) error {
	upTo, _ := strconv.ParseInt(r.PostFormValue("upto"), 10, 64) // an invalid value marks nothing as read
	if err := p.Notify.MarkRead(r.Context(), r.Principal, upTo); err != nil {
		return err
	}
	return r.Redirect("/")
}
