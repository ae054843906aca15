package platform

import (
	"cmp"
	"context"
	"log/slog"
	"net/url"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/api"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/branding"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/status"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
)

// Config holds the settings and connections from which the services are built.
type Config struct {
	DB      *store.DB
	Log     *logclient.Client
	Cluster *cluster.Cluster
	Member  string   // the member that hosts the desk
	Origin  string   // identifies the log
	URL     *url.URL // of the staff site
	// PortalURL is nil if the portal is not served. Its services exist nevertheless.
	PortalURL *url.URL
	Checker   bool // both sites serve the checker page at /check

	SSO          auth.SSOConfig
	SMTP         *notify.SMTP
	WebhookAllow webhooks.AllowList
	Now          func() time.Time
	Logger       *slog.Logger
}

// Area holds the platform's services.
type Area struct {
	Config
	Jobs             *jobs.Queue
	Scheduler        *jobs.Scheduler
	Privacy          *privacy.Registry
	Auth, PortalAuth *auth.Service
	Tokens           *api.Tokens
	Attachments      *attachments.Service
	Model            *readmodel.Model
	Submit           *submit.Service
	Receipts         *receipts.Service
	Notify           *notify.Service
	Webhooks         *webhooks.Service
	Status           *status.Service
	Branding         *branding.Service
}

// New builds the services.
func New(cfg Config) *Area {
	a := &Area{
		Config: cfg, Jobs: jobs.New(cfg.DB, cfg.Logger), Scheduler: &jobs.Scheduler{Now: cfg.Now, Logger: cfg.Logger},
		Privacy: new(privacy.Registry), Tokens: &api.Tokens{DB: cfg.DB}, Branding: &branding.Service{DB: cfg.DB},
	}
	portalURL := cmp.Or(a.PortalURL, a.URL)
	a.Auth = auth.New(auth.Config{DB: a.DB, Directory: a.Log, Member: a.Member, LogOrigin: a.Origin, URL: a.URL})
	a.PortalAuth = auth.New(auth.Config{
		DB: a.DB, Directory: a.Log, Member: a.Member, LogOrigin: a.Origin, URL: portalURL, Portal: true,
	})
	a.Attachments = attachments.New(a.DB, a.Log, a.Jobs)
	a.Model = readmodel.New(readmodel.Config{
		DB: a.DB, Log: a.Log, Logger: a.Logger,
		OnVehicle: func(tx *store.Tx, vin string, change client.Change) error {
			return webhooks.VehicleChange{VIN: vin, Kind: change.Kind, LogIndex: change.Index}.Publish(tx)
		},
		OnErasure: func(tx *store.Tx, erasure readmodel.Erasure) error {
			return a.Attachments.Erase(tx, erasure.Record, erasure.Digest)
		},
	})
	// A job that is parked with a vehicle's subject as its event runs again when that history changes.
	a.Model.ObserveHistories(func(tx *store.Tx, vin string) error { return a.Jobs.Resume(tx, record.VehicleSubject(vin)) })
	a.Submit = submit.New(submit.Config{
		DB: a.DB, Log: a.Log, Jobs: a.Jobs, Attachments: a.Attachments, Origin: a.Origin, Signer: a.Auth.Signer,
		OnAccepted: func(vehicle string) {
			a.Model.Invalidate(vehicle)
			a.Model.Wake()
		},
	})
	a.Receipts = receipts.New(receipts.Config{DB: a.DB, Log: a.Log, Origin: a.Origin, Signer: a.Auth.Signer, Logger: a.Logger})
	a.Notify = notify.New(notify.Config{DB: a.DB, URL: portalURL, SMTP: a.SMTP, Log: a.Logger})
	a.Webhooks = webhooks.New(webhooks.Config{DB: a.DB, Allow: a.WebhookAllow, Origin: a.URL.String(), Log: a.Logger})
	a.Status = status.New(status.Config{
		DB: a.DB, Jobs: a.Jobs, Scheduler: a.Scheduler, Log: a.Log, Cluster: a.Cluster, Services: cfg.outsideServices(),
	})
	return a
}

func (cfg Config) outsideServices() (services []outside.Service) {
	if cfg.SMTP != nil {
		services = append(services, outside.Mail)
	}
	if cfg.SSO != (auth.SSOConfig{}) {
		services = append(services, outside.SSO)
	}
	return services
}

// Run runs the queues, follows the log and runs the periodic tasks until ctx is cancelled.
func (a *Area) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, run := range []func(context.Context){a.Jobs.Run, a.Notify.Run, a.Webhooks.Run, a.Model.Run, a.Scheduler.Run} {
		running.Go(func() { run(ctx) })
	}
	running.Wait()
}
