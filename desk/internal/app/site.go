package app

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/api"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/node/web"
)

// Routes returns every route of the staff site with its access rule.
func (d *Desk) Routes() []ui.Route { return d.staffSite().Routes }

// PortalRoutes returns every route of the portal with its access rule.
func (d *Desk) PortalRoutes() []ui.Route { return d.portalSite().Routes }

// Handler returns the staff site.
func (d *Desk) Handler() http.Handler { return ui.NewHandler(d.staffSite()) }

// PortalHandler returns the portal. Config.PortalURL must be set.
func (d *Desk) PortalHandler() http.Handler { return ui.NewHandler(d.portalSite()) }

func (d *Desk) staffSite() ui.Config {
	site := d.site(d.Auth, d.staff)
	site.Origin, site.Static, site.Frame = d.URL, d.mountChecker, d.staffFrame
	return site
}

func (d *Desk) portalSite() ui.Config {
	site := d.site(d.PortalAuth, d.portal)
	site.Origin, site.CookieName, site.Frame = d.PortalURL, "portal", d.portalFrame
	site.Static = d.mountChecker
	return site
}

func (d *Desk) staffFrame(r *ui.Request) ui.Frame {
	frame := ui.Frame{Brand: d.Brand(r), Status: outboxPages{d}.badge(r)}
	frame.Brand.Phone, frame.Brand.Hours = "", "" // they are for clients
	switch {
	case r.Principal.Can(authz.ViewCustomers):
		frame.SearchHint = i18n.M("search.hint.workshop")
	case r.Principal.Can(authz.ViewVehicles):
		frame.SearchHint = i18n.M("search.hint.member")
	}
	return frame
}

func (d *Desk) portalFrame(r *ui.Request) ui.Frame {
	frame := ui.Frame{Brand: d.Brand(r)}
	if r.Principal.Can(authz.UsePortal) && r.Principal.Role != authz.Owner {
		frame.SearchHint = i18n.M("search.hint.client")
	}
	return frame
}

func (d *Desk) site(accounts *auth.Service, all platform.Site) ui.Config {
	endpoints := api.Site{Tokens: d.Tokens, User: accounts.Principal, Log: d.Logger}
	return ui.Config{
		Routes:       slices.Concat(all.Routes, endpoints.Routes(all.Endpoints)),
		Templates:    d.templates,
		Menu:         all.Menu,
		Tabs:         all.Tabs,
		Authenticate: accounts.Authenticate,
		HostKinds:    func(ctx context.Context) []string { return d.Log.Host(ctx).Kinds },
		Host: func(ctx context.Context) (string, *time.Location) {
			return d.Log.Host(ctx).LegalName, d.Log.Zone(ctx)
		},
		Now: d.Now,
		Log: d.Logger,
	}
}

// openChecker prepares the checker page, which verifies a proof file in the browser, independently of the desk's
// verdict.
func (d *Desk) openChecker(page []byte, dir string) error {
	policy, err := d.Log.Policy()
	if err != nil {
		return err
	}
	nodes := d.Log.Nodes()
	cfg := web.Config{Page: page, Policy: policy, Dir: dir, Member: nodes[0].Identity(), Now: d.Now, Log: d.Logger}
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
