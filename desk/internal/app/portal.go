package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/app/pages/account"
	"github.com/milepost-log/milepost/desk/internal/app/pages/business"
	"github.com/milepost-log/milepost/desk/internal/app/pages/fleet"
	"github.com/milepost-log/milepost/desk/internal/app/pages/portal"
	"github.com/milepost-log/milepost/desk/internal/app/pages/shop"
	"github.com/milepost-log/milepost/desk/internal/app/pages/staff"
	"github.com/milepost-log/milepost/desk/internal/clients/reminders"
	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
)

// Portal holds the components of the site for owners and corporate clients. They exist even if the site is not served.
type Portal struct {
	PortalURL   *url.URL // Config.PortalURL, normalised; nil if the portal is not served
	PortalAuth  *auth.Service
	Notify      *notify.Service
	Clients     *clientaccounts.Service
	SelfService *selfservice.Service
	Reminders   *reminders.Watcher
	Calendar    *reminders.Calendar
}

func (d *Desk) parsePortalURL() (err error) {
	if d.cfg.PortalURL == "" {
		d.cfg.SMTP = nil // mail is useless without the portal, because every mail links to it
		return nil
	}
	if d.PortalURL, err = ui.ParseOrigin(d.cfg.PortalURL); err != nil || *d.PortalURL == *d.URL {
		return fault.New("usage", "--portal-url", fmt.Sprintf("%.80q is not a valid address for the portal", d.cfg.PortalURL)).
			WithHint("give a scheme and host that differ from the desk's, such as https://portal.garage.example")
	}
	return nil
}

// buildPortalInfrastructure creates the components on which the desk's own services may depend.
func (d *Desk) buildPortalInfrastructure(logOrigin string) {
	address := cmp.Or(d.PortalURL, d.URL)
	d.PortalAuth = auth.New(auth.Config{
		DB: d.DB, Directory: d.Log, Member: d.cfg.Member, LogOrigin: logOrigin, URL: address, Portal: true,
	})
	d.Notify = notify.New(notify.Config{DB: d.DB, Jobs: d.Jobs, URL: address, SMTP: d.cfg.SMTP, Log: d.cfg.Log})
}

// buildPortalServices creates the components that depend on the desk's own services.
func (d *Desk) buildPortalServices() {
	d.Clients = &clientaccounts.Service{DB: d.DB, Auth: d.PortalAuth, Notify: d.Notify, Host: d.Log}
	d.SelfService = &selfservice.Service{
		DB: d.DB, Log: d.Log, Submit: d.Submit, Notify: d.Notify, Vehicles: d.Vehicles, Visits: d.Visits, Help: d.Help,
	}
	// This hook comes last, so that nobody is asked to approve an estimate that was approved automatically.
	d.Visits.OnProgress = append(d.Visits.OnProgress, d.SelfService.NotifyProgress)
	d.Reminders = &reminders.Watcher{DB: d.DB, Log: d.Log, Model: d.Model, Notify: d.Notify}
	d.Model.Observe(d.Reminders.Observe)
	d.Calendar = &reminders.Calendar{DB: d.DB, Model: d.Model, URL: d.PortalURL, Appointments: selfservice.Appointments}
}

// runPortal does the portal's periodic work until ctx is cancelled.
func (d *Desk) runPortal(ctx context.Context) {
	const interval, afterFailure = 2 * time.Second, time.Minute
	for pause := interval; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		pause = interval
		err := errors.Join(d.Reminders.CheckDue(ctx), d.Clients.ExpireApplications(ctx))
		if err != nil && ctx.Err() == nil {
			pause = afterFailure
			d.cfg.Log.Warn("the portal's periodic work failed", "err", err)
		}
	}
}

// PortalRoutes returns every route of the portal with its access rule.
func (d *Desk) PortalRoutes() []ui.Route {
	return slices.Concat(
		d.businessPages().PortalRoutes(),
		(&account.Pages{Auth: d.PortalAuth, Passkeys: auth.NewPasskeys(d.PortalAuth)}).OwnRoutes(),
		d.fleetPages().PortalRoutes(),
		d.profilePages().PortalRoutes(),
		account.TeamPages{Auth: d.PortalAuth, Clients: d.Clients}.PortalRoutes(),
		staff.VehiclePages{Vehicles: d.Vehicles}.OwnerRoutes(),
		portal.VehiclePages{Vehicles: d.Vehicles, SelfService: d.SelfService, Now: d.cfg.Now}.Routes(),
		portal.PublicPages{
			Auth: d.PortalAuth, Clients: d.Clients, Notify: d.Notify, Calendar: d.Calendar, Now: d.cfg.Now,
		}.Routes(),
		portal.SettingsPages{
			Auth: d.PortalAuth, Clients: d.Clients, Customers: d.Customers, Notify: d.Notify, Calendar: d.Calendar,
			SelfService: d.SelfService, Damage: d.Damage, Billing: d.Billing, Profiles: d.Profiles,
		}.Routes(),
		portal.HomePages{Vehicles: d.Vehicles, Notify: d.Notify, Shop: d.shop(d.PortalAuth)}.Routes(),
		d.tradeRoutes(d.PortalAuth),
	)
}

// PortalHandler returns the portal. Config.PortalURL must be set.
func (d *Desk) PortalHandler() http.Handler {
	return ui.NewHandler(ui.Config{
		Origin:     d.PortalURL,
		CookieName: "portal",
		Routes:     d.PortalRoutes(),
		Templates: []fs.FS{
			account.Templates, staff.Templates, business.Templates, fleet.Templates, shop.Templates, portal.Templates,
		},
		Menu:         portal.Menu,
		Authenticate: d.PortalAuth.Authenticate,
		HostKinds:    func(ctx context.Context) []string { return d.Log.Host(ctx).Kinds },
		Host: func(ctx context.Context) (string, *time.Location) {
			return d.Log.Host(ctx).LegalName, d.Log.Zone(ctx)
		},
		Now: d.cfg.Now,
		Log: d.cfg.Log,
	})
}
