package app

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/url"
	"path/filepath"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app/legacy"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/web"
)

// Config configures a desk.
type Config struct {
	Cluster *cluster.Cluster // locates the nodes and the member's keys
	Member  string           // the member that hosts the desk
	Dir     string           // data directory; created if missing
	URL     string           // public address, such as https://desk.firm.example

	// The remaining fields are optional.
	Page       []byte                 // the checker page built by `make wasm`
	SSO        auth.SSOConfig         // OpenID Connect provider for staff
	PortalURL  string                 // public address of the portal; empty if it is not served
	SMTP       *notify.SMTP           // mail server for the portal
	Passphrase func() ([]byte, error) // unlocks the member's key files
	Now        func() time.Time
	Log        *slog.Logger

	WebhookAllow webhooks.AllowList // permitted destinations of webhooks; none by default
}

// Desk is an open desk. Handler serves its pages, and Run does its background work.
type Desk struct {
	Services
	FleetServices
	Business
	Flows
	Portal
	ProfileServices
	Trade
	URL *url.URL // Config.URL, normalised

	cfg     Config
	routes  []ui.Route
	checker *web.Site // nil unless Config.Page is set
	unlock  func() error
}

// Open opens a desk, creating its key and database or migrating the database if necessary. It contacts no node.
func Open(ctx context.Context, cfg Config) (_ *Desk, err error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	d := &Desk{cfg: cfg}
	if d.URL, err = ui.ParseOrigin(cfg.URL); err != nil {
		return nil, err
	}
	if err := d.parsePortalURL(); err != nil {
		return nil, err
	}
	if err := cfg.SSO.Validate(); err != nil {
		return nil, err
	}
	founding, err := cluster.ReadFounding(cfg.Cluster.FoundingPath())
	if err != nil {
		return nil, err
	}
	d.Log, err = logclient.Open(logclient.Config{
		Cluster: cfg.Cluster, Member: cfg.Member, Passphrase: cfg.Passphrase, Now: cfg.Now,
	})
	if err != nil {
		return nil, err
	}
	if err := d.openDatabase(ctx); err != nil {
		return nil, err
	}
	d.buildServices(founding.Origin)
	d.buildFleetServices()
	d.buildBusiness(founding.Origin)
	d.buildFlows()
	d.buildPortalServices()
	d.buildTrade()
	d.buildProfileServices()
	if err = d.Submit.Start(ctx, founding.Genesis); err == nil {
		err = d.openChecker()
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	d.routes = d.buildRoutes()
	return d, nil
}

func (d *Desk) openDatabase(ctx context.Context) error {
	cfg := d.cfg
	if err := durable.MkdirAll(cfg.Dir, 0o700); err != nil {
		return fault.New("file", cfg.Dir, "cannot create the data directory").Because(err)
	}
	keyPath := cfg.Cluster.KeyPath(cfg.Member, keyfile.UseDesk)
	key, _, err := cluster.KeyAt(keyPath, keyfile.UseDesk, cfg.Member, cfg.Passphrase)
	if err != nil {
		return err
	}
	if d.unlock, err = store.Lock(cfg.Dir); err != nil {
		return err
	}
	database := store.Config{Path: filepath.Join(cfg.Dir, store.FileName), Seed: key.Seed, Now: cfg.Now}
	if d.DB, err = legacy.Open(ctx, database, cfg.Member); err != nil {
		d.unlock()
	}
	return err
}

// Run submits queued work and follows the log until ctx is cancelled.
func (d *Desk) Run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { d.Jobs.Run(ctx) })
	running.Go(func() { d.Model.Run(ctx) })
	running.Go(func() { d.Facts.Run(ctx) })
	running.Go(func() { d.Receipts.Run(ctx) })
	running.Go(func() { d.Webhooks.Run(ctx) })
	running.Go(func() { d.runSchedules(ctx) })
	running.Go(func() { d.runPortal(ctx) })
	if d.checker != nil {
		running.Go(func() { d.checker.Follow(ctx) })
	}
	running.Wait()
}

// Close releases the data directory. Call it after Run and all requests have ended.
func (d *Desk) Close() error {
	d.Log.Close()
	return errors.Join(d.DB.Close(), d.unlock())
}
