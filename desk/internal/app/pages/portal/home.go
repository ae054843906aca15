package portal

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/app/pages/shop"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// HomePages serves the home page and the notifications.
type HomePages struct {
	Vehicles *vehicles.Service
	Notify   *notify.Service
	Shop     shop.Pages
}

// Routes returns the pages' routes.
func (p HomePages) Routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /{$}", authz.UsePortal, p.home),
		ui.Handle("POST /notifications/read", authz.UsePortal, p.markRead),
	}
}

// listView is a page of items with the links to other pages.
type listView[T any] struct {
	Items []T
	Pager ui.Pager
}

type homeView struct {
	Dashboard     shop.Dashboard
	Query         string
	Searchable    bool
	Vehicles      listView[vehicles.Summary]
	Notifications listView[notify.Notification]
}

func (p HomePages) home(r *ui.Request) error {
	query := strings.TrimSpace(r.FormValue("q"))
	owned, err := p.Vehicles.Search(r.Context(), r.Principal, query, r.FormValue("after"))
	if err != nil {
		return err
	}
	news, err := p.Notify.List(r.Context(), r.Principal, r.Printer.Language, r.FormValue("older"))
	if err != nil {
		return err
	}
	dashboard, err := p.Shop.Dashboard(r)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "portal-home", Title: i18n.M("menu.home"), Section: "home"}
	return r.Render(http.StatusOK, page, homeView{
		Dashboard: dashboard, Query: query, Searchable: r.Principal.Can(authz.ViewFleet),
		Vehicles:      listView[vehicles.Summary]{owned.Items, r.Pager("after", owned.Next)},
		Notifications: listView[notify.Notification]{news.Items, r.Pager("older", news.Next)},
	})
}

func (p HomePages) markRead(r *ui.Request) error {
	upTo, _ := strconv.ParseInt(r.PostFormValue("upto"), 10, 64) // an invalid value marks nothing as read
	if err := p.Notify.MarkRead(r.Context(), r.Principal, upTo); err != nil {
		return err
	}
	return r.Redirect("/")
}
