package desktest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/web"
)

// Desk is a running desk.
type Desk struct {
	*app.Desk
	Cluster *Log
	Config  app.Config // changes take effect at the next call to Start
	Address string     // where the desk listens

	t    testing.TB
	stop func()
}

// Start starts a single-node log and a desk for the member Lyon.
func Start(t testing.TB, options ...func(*app.Config)) *Desk {
	t.Helper()
	return StartLog(t).Desk(Lyon, options...)
}

// Desk starts a member's desk.
func (l *Log) Desk(member string, options ...func(*app.Config)) *Desk {
	l.t.Helper()
	address, err := embed.FreeAddress()
	Must(l.t, err)
	portalAddress, err := embed.FreeAddress()
	Must(l.t, err)
	d := &Desk{t: l.t, Cluster: l, Address: address, Config: app.Config{
		Cluster: l.Config(), Member: member, Dir: l.t.TempDir(), Now: l.Now,
		URL:       "http://" + strings.Replace(address, "127.0.0.1", "localhost", 1),
		PortalURL: "http://" + strings.Replace(portalAddress, "127.0.0.1", "localhost", 1),
		Log:       slog.New(slog.NewTextHandler(l.t.Output(), nil)),
	}}
	for _, option := range options {
		option(&d.Config)
	}
	d.Start()
	l.t.Cleanup(d.Stop)
	l.desks = append(l.desks, d)
	return d
}

// Start starts a stopped desk again, at the same address.
func (d *Desk) Start() {
	d.t.Helper()
	opened, err := app.Open(d.t.Context(), d.Config)
	Must(d.t, err)
	sites := map[string]http.Handler{d.Address: opened.Handler()}
	if opened.PortalURL != nil {
		sites["127.0.0.1:"+opened.PortalURL.Port()] = opened.PortalHandler()
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { opened.Run(ctx) })
	for address, site := range sites {
		listener, err := net.Listen("tcp", address)
		Must(d.t, err)
		running.Go(func() {
			if err := web.Serve(ctx, listener, nil, site); err != nil {
				d.t.Error(err)
			}
		})
	}
	d.Desk, d.stop = opened, sync.OnceFunc(func() {
		cancel()
		running.Wait()
		Must(d.t, opened.Close())
	})
}

// Stop stops the desk and closes its database.
func (d *Desk) Stop() { d.stop() }

// Sync applies the log's changes to the read model.
func (d *Desk) Sync() {
	d.t.Helper()
	Eventually(d.t, func() error { return d.Model.Sync(d.t.Context()) })
}

// Drain waits until no jobs are left, and no mail is waiting.
func (d *Desk) Drain() {
	d.t.Helper()
	Eventually(d.t, func() error {
		stats, err := d.Jobs.Stats(d.t.Context())
		if err == nil && stats.Queued+stats.Failed > 0 {
			return fmt.Errorf("unfinished jobs: %+v", stats)
		}
		mail, mailErr := store.Read(d.t.Context(), d.DB, notify.Count)
		if mail.Waiting > 0 {
			return fmt.Errorf("waiting mails: %d", mail.Waiting)
		}
		return errors.Join(err, mailErr)
	})
}

// Hire returns a signed-in user whose key and role are registered on the log.
func (d *Desk) Hire(name string, role authz.Role) *User {
	d.t.Helper()
	u := d.AddUser(authz.Principal{Name: name, Role: role})
	if role.Can(authz.SignRecords) {
		u.Register()
	}
	return u
}

// AddUser returns a signed-in user with the next account number, no usable password and an unregistered key.
func (d *Desk) AddUser(p authz.Principal) *User {
	d.t.Helper()
	Must(d.t, d.DB.Update(d.t.Context(), func(tx *store.Tx) (err error) {
		if p.Account, err = store.Value[int64](tx, "SELECT coalesce(max(id), 0) + 1 FROM accounts"); err != nil {
			return err
		}
		account := auth.FullAccount{Principal: p, Email: "user" + p.Actor() + "@desk.example"}
		// Set a placeholder, because an account without any credential is treated as having been reset.
		account.Password.Hash = "unusable"
		rand.Read(account.Seed[:])
		return auth.ImportAccount(tx, d.Config.Member, account)
	}))
	u := d.Visitor()
	u.Principal, u.portal = p, p.Client != 0
	if u.portal {
		user, err := store.Read(d.t.Context(), d.DB, func(tx *store.Tx) (auth.User, error) {
			return auth.PortalUser(tx, p.Account)
		})
		Must(d.t, err)
		u.Principal = user.Principal
	}
	u.SignIn()
	return u
}
