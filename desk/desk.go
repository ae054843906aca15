package desk

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/demo"
)

// Desk is an open desk. It is safe for concurrent use.
type Desk struct {
	app *app.Desk
}

// Open opens a desk, and migrates the data of an earlier version. If the member has no desk key, Open creates one.
// It contacts no node.
func Open(ctx context.Context, cfg Config) (*Desk, error) {
	parsed, err := cfg.parse()
	if err != nil {
		return nil, err
	}
	opened, err := app.Open(ctx, parsed)
	if err != nil {
		return nil, err
	}
	return &Desk{app: opened}, nil
}

// URL returns Config.URL in the form that browsers use.
func (d *Desk) URL() string { return d.app.URL.String() }

// PortalURL returns Config.PortalURL in the form that browsers use, or "" if the portal is not served.
func (d *Desk) PortalURL() string {
	if d.app.PortalURL == nil {
		return ""
	}
	return d.app.PortalURL.String()
}

// Handler returns the staff site.
func (d *Desk) Handler() http.Handler { return d.app.Handler() }

// PortalHandler returns the portal, or nil if Config.PortalURL is empty.
func (d *Desk) PortalHandler() http.Handler {
	if d.app.PortalURL == nil {
		return nil
	}
	return d.app.PortalHandler()
}

// Run submits queued work, follows the log and runs the periodic tasks until ctx is cancelled. It retries failures.
func (d *Desk) Run(ctx context.Context) { d.app.Run(ctx) }

// Ready returns an error unless the desk can save work. It does not depend on the log.
func (d *Desk) Ready(ctx context.Context) error { return d.app.Status.Ready(ctx) }

// Metrics returns the desk's metrics.
func (d *Desk) Metrics() prometheus.Collector { return d.app.Status }

// Close releases the data directory. Call it after Run and all requests have ended.
func (d *Desk) Close() error { return d.app.Close() }

// Backup copies the desk's database to the new directory dir, even while the desk runs. The copy is encrypted with
// the member's desk key, which it does not contain.
func Backup(ctx context.Context, cfg Config, dir string) error {
	seed, err := cfg.seed()
	if err != nil {
		return err
	}
	return app.Backup(ctx, cfg.Dir, dir, seed)
}

// Restore creates cfg.Dir, which must be absent or empty, from the backup in dir. All sessions and invitations end.
func Restore(ctx context.Context, cfg Config, dir string) error {
	seed, err := cfg.seed()
	if err != nil {
		return err
	}
	return app.Restore(ctx, cfg.Dir, dir, seed)
}

// Problems returns the failures of outside services and the undelivered messages that the desk has recorded, each
// with a code and a hint. It works while the desk runs, changes nothing, and contacts nobody.
func Problems(ctx context.Context, cfg Config) (problems []error, err error) {
	seed, err := cfg.seed()
	if err != nil {
		return nil, err
	}
	return app.Problems(ctx, cfg.Dir, seed)
}

func (c Config) seed() (seed [certs.SeedSize]byte, err error) {
	key, err := keyfile.ReadKeyFile(c.Cluster.KeyPath(c.Member, keyfile.UseDesk), c.Passphrase)
	if err != nil {
		return seed, err
	}
	return key.Seed, nil
}

// Demo bootstraps a log in the empty directory dir, and serves a desk with sample work for each kind of member, on
// loopback, until ctx is cancelled. It calls ready with the address of a page that offers a choice of roles. The
// checker page may be nil.
func Demo(ctx context.Context, dir string, page []byte, ready func(url string)) error {
	return demo.Run(ctx, demo.Config{Dir: dir, Page: page, Ready: ready})
}
