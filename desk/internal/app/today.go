package app

import (
	"embed"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/branding"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
)

// todayPages serves the home page, which shows the work in progress and everything that awaits the user.
type todayPages struct{ *Desk }

//go:embed assets/today
var todayAssets embed.FS

// today is the staff's home page. It belongs to no area, because every feature contributes to it.
func today(d *Desk) platform.Feature {
	p := todayPages{d}
	return platform.Feature{
		Name:   "app/today",
		Assets: todayAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 10, Section: "today", Icon: "home",
				Label: i18n.M("menu.today"), URL: "/", Permission: authz.ViewVisits,
			}},
			Tabs: []ui.MenuItem{{
				Position: 20, Section: "settings", Label: i18n.M("setup.title"), URL: "/setup", Permission: branding.Configure,
			}},
			Routes: []ui.Route{
				ui.Handle("GET /{$}", authz.OwnAccount, p.show),
				ui.Handle("GET /setup", branding.Configure, p.showChecklist),
				ui.Handle("POST /setup/hide", branding.Configure, p.hideChecklist),
			},
		},
	}
}

// todayView is the data of today.html.
type todayView struct {
	Now       time.Time
	Account   auth.Setup
	Checklist checklist              // empty once it is complete or hidden
	Forms     []recording.Definition // those that this kind of member uses most

	Workshop        []ui.BoardColumn // empty unless the user works on repair orders
	Todos, Contacts ui.TodoList
	Other           []ui.BoardColumn
}

func (p todayPages) show(r *ui.Request) (err error) {
	if r.Principal.Role.Function() != "" {
		return r.Redirect("/inbox")
	}
	if !r.Principal.Can(authz.ViewVisits) {
		return r.Redirect("/cars")
	}
	view := todayView{Now: p.Now(), Forms: p.Records.Daily(r.Context(), r.Principal)}
	if view.Account, err = p.Auth.Setup(r.Context(), r.Principal); err != nil {
		return err
	}
	if view.Checklist, err = p.openChecklist(r); err != nil {
		return err
	}
	if view.Workshop, err = p.WorkshopBoard(r); err != nil {
		return err
	}
	if view.Todos, err = r.CollectTodos(p.staff.Todos...); err != nil {
		return err
	}
	if view.Contacts, err = r.CollectTodos(p.CustomersToContact); err != nil {
		return err
	}
	for _, source := range p.staff.Boards {
		columns, err := source(r)
		if err != nil {
			return err
		}
		view.Other = append(view.Other, columns...)
	}
	return r.Render(http.StatusOK, r.Page("today", "today", i18n.M("menu.today")), view)
}
