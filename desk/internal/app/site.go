package app

import (
	"context"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/app/pages/account"
	"github.com/milepost-log/milepost/desk/internal/app/pages/business"
	"github.com/milepost-log/milepost/desk/internal/app/pages/fleet"
	"github.com/milepost-log/milepost/desk/internal/app/pages/shop"
	"github.com/milepost-log/milepost/desk/internal/app/pages/staff"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/node/web"
)

func (d *Desk) buildRoutes() (routes []ui.Route) {
	routes = append(d.tradeRoutes(d.Auth), d.shop(d.Auth).StaffRoutes()...)
	for _, pages := range []interface{ Routes() []ui.Route }{
		&account.Pages{
			Auth: d.Auth, Passkeys: auth.NewPasskeys(d.Auth), SSO: auth.NewSSO(d.Auth, d.cfg.SSO, d.cfg.Log),
			Status: d.Status,
		},
		account.TeamPages{Auth: d.PortalAuth, Clients: d.Clients},
		account.ClientPages{
			Auth: d.PortalAuth, Clients: d.Clients, Vehicles: d.Vehicles, Attachments: d.Attachments,
			PortalURL: d.PortalURL,
		},
		&staff.TodayPages{
			Auth: d.Auth, Visits: d.Visits, Cases: d.Cases, Submit: d.Submit, Now: d.cfg.Now,
			Damage: d.Damage,
			Home:   staff.Home{Records: d.Records, Recalls: d.Recalls},
		},
		&staff.VisitPages{Visits: d.Visits, Customers: d.Customers},
		&staff.VehiclePages{Vehicles: d.Vehicles, Customers: d.Customers, Checker: d.checker != nil},
		d.businessPages(),
		&staff.RecordPages{Records: d.Records},
		&staff.RecallPages{Recalls: d.Recalls},
		&staff.ImportPages{Imports: d.Imports},
		&staff.OversightPages{Oversight: d.Oversight, Log: d.Log},
		&staff.CasePages{Cases: d.Cases},
		d.profilePages(),
		&staff.CustomerPages{Customers: d.Customers, Vehicles: d.Vehicles, Billing: d.Billing},
		d.fleetPages(),
	} {
		routes = append(routes, pages.Routes()...)
	}
	return routes
}

// Routes returns every route of the staff site with its access rule.
func (d *Desk) Routes() []ui.Route { return slices.Clone(d.routes) }

// Handler returns the staff site.
func (d *Desk) Handler() http.Handler {
	return ui.NewHandler(ui.Config{
		Origin:       d.URL,
		Routes:       d.routes,
		Templates:    []fs.FS{account.Templates, staff.Templates, business.Templates, fleet.Templates, shop.Templates},
		Menu:         staff.Menu,
		Static:       d.mountChecker,
		Authenticate: d.Auth.Authenticate,
		HostKinds:    func(ctx context.Context) []string { return d.Log.Host(ctx).Kinds },
		Host: func(ctx context.Context) (string, *time.Location) {
			return d.Log.Host(ctx).LegalName, d.Log.Zone(ctx)
		},
		Now: d.cfg.Now,
		Log: d.cfg.Log,
	})
}

// openChecker prepares the checker page, which verifies a proof file in the browser, independently of the desk's
// verdict.
func (d *Desk) openChecker() error {
	if d.cfg.Page == nil {
		return nil
	}
	policy, err := d.Log.Policy()
	if err != nil {
		return err
	}
	nodes := d.Log.Nodes()
	cfg := web.Config{
		Page: d.cfg.Page, Policy: policy, Dir: filepath.Join(d.cfg.Dir, "web"), Member: nodes[0].Identity(),
		Now: d.cfg.Now, Log: d.cfg.Log,
	}
	for _, node := range nodes {
		cfg.Nodes = append(cfg.Nodes, web.Node{Address: node.Address, Pin: node.Pin()})
	}
	d.checker, err = web.New(cfg)
	return err
}

// mountChecker serves the checker's public files. The proof file itself requires a session.
func (d *Desk) mountChecker(mux *http.ServeMux) {
	if d.checker == nil {
		return
	}
	site := d.checker.Handler()
	mux.HandleFunc("GET /check", func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.URL.Path = "/"
		site.ServeHTTP(w, r)
	})
	for _, path := range d.checker.Files() {
		mux.Handle("GET "+path, site)
	}
}
