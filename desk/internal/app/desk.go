package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app/legacy"
	"github.com/milepost-log/milepost/desk/internal/customerdata"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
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
	Disposable   bool               // see store.Config.Disposable
}

// Desk is an open desk, with the services of all areas. Handler serves its pages, and Run does its background work.
type Desk struct {
	*customerdata.Area
	Features []platform.Feature

	staff, portal platform.Site // the features' shares, combined
	templates     *ui.Templates
	checker       *web.Site // nil unless Config.Page is set
	unlock        func() error
}

// Open opens a desk, creating its key and database or migrating the database if necessary. It contacts no node.
func Open(ctx context.Context, cfg Config) (_ *Desk, err error) {
	base, err := cfg.parse()
	if err != nil {
		return nil, err
	}
	founding, err := cluster.ReadFounding(cfg.Cluster.FoundingPath())
	if err != nil {
		return nil, err
	}
	base.Origin = founding.Origin
	base.Log, err = logclient.Open(logclient.Config{
		Cluster: cfg.Cluster, Member: cfg.Member, Passphrase: cfg.Passphrase, Now: base.Now,
	})
	if err != nil {
		return nil, err
	}
	d := &Desk{}
	if base.DB, d.unlock, err = openDatabase(ctx, cfg); err != nil {
		return nil, err
	}
	d.build(base)
	if err = d.install(); err == nil {
		err = errors.Join(d.Submit.Start(ctx, founding.Genesis), d.Status.ForgetRemoved(ctx))
	}
	if err == nil && cfg.Page != nil {
		err = d.openChecker(cfg.Page, filepath.Join(cfg.Dir, "web"))
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// parse checks the settings and applies their defaults.
func (cfg Config) parse() (base platform.Config, err error) {
	base = platform.Config{
		Cluster: cfg.Cluster, Member: cfg.Member, SSO: cfg.SSO, WebhookAllow: cfg.WebhookAllow, Now: cfg.Now,
		Logger: cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)), Checker: cfg.Page != nil,
	}
	if base.Now == nil {
		base.Now = time.Now
	}
	if base.URL, err = ui.ParseOrigin(cfg.URL); err != nil {
		return base, err
	}
	if cfg.PortalURL != "" {
		base.SMTP = cfg.SMTP // mail is useless without the portal, because every mail links to it
		if base.PortalURL, err = ui.ParseOrigin(cfg.PortalURL); err != nil || *base.PortalURL == *base.URL {
			problem := fmt.Sprintf("%.80q is not a valid address for the portal", cfg.PortalURL)
			return base, fault.New("usage", "--portal-url", problem).
				WithHint("give a scheme and host that differ from the desk's, such as https://portal.garage.example")
		}
	}
	return base, cfg.SSO.Validate()
}

func openDatabase(ctx context.Context, cfg Config) (db *store.DB, unlock func() error, err error) {
	if err := durable.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, nil, fault.New("file", cfg.Dir, "cannot create the data directory").Because(err)
	}
	keyPath := cfg.Cluster.KeyPath(cfg.Member, keyfile.UseDesk)
	key, _, err := cluster.KeyAt(keyPath, keyfile.UseDesk, cfg.Member, cfg.Passphrase)
	if err != nil {
		return nil, nil, err
	}
	if unlock, err = store.Lock(cfg.Dir); err != nil {
		return nil, nil, err
	}
	database := store.Config{
		Path: filepath.Join(cfg.Dir, store.FileName), Seed: key.Seed, Now: cfg.Now, Log: cfg.Log, Disposable: cfg.Disposable,
	}
	if db, err = legacy.Open(ctx, database, cfg.Member); err != nil {
		unlock()
	}
	return db, unlock, err
}

// install hands the features' declarations to the platform.
func (d *Desk) install() (err error) {
	var assets []fs.FS
	for _, feature := range d.Features {
		if feature.Assets != nil {
			assets = append(assets, feature.Assets)
		}
		for _, endpoint := range slices.Concat(feature.Staff.Endpoints, feature.Portal.Endpoints) {
			d.Tokens.Scopes = append(d.Tokens.Scopes, endpoint.Scope)
		}
		d.Scheduler.Tasks = append(d.Scheduler.Tasks, feature.Tasks...)
		d.Privacy.Features = append(d.Privacy.Features, feature.Data)
	}
	d.staff = platform.Combine(d.Features, func(f platform.Feature) platform.Site { return f.Staff })
	d.portal = platform.Combine(d.Features, func(f platform.Feature) platform.Site { return f.Portal })
	d.templates, err = ui.ReadTemplates(assets...)
	return errors.Join(err, i18n.Load(assets...))
}

// Run submits queued work, follows the log and runs the periodic tasks until ctx is cancelled.
func (d *Desk) Run(ctx context.Context) {
	var running sync.WaitGroup
	if d.checker != nil {
		running.Go(func() { d.checker.Follow(ctx) })
	}
	d.Area.Run(ctx)
	running.Wait()
}

// Close releases the data directory. Call it after Run and all requests have ended.
func (d *Desk) Close() error {
	d.Log.Close()
	return errors.Join(d.DB.Close(), d.unlock())
}
