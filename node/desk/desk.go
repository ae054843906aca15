package desk

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/node/cluster"
)

// Config configures a desk.
type Config struct {
	Cluster    *cluster.Cluster       // locates the nodes and the member's keys
	Member     string                 // the member that hosts the desk
	Dir        string                 // data directory; created if missing
	URL        string                 // public address, such as http://localhost:7490
	Page       []byte                 // the checker page built by `make wasm`; optional
	Passphrase func() ([]byte, error) // unlocks the member's key files; optional
	Now        func() time.Time       // defaults to time.Now
	Log        *slog.Logger           // optional
}

// Desk is a member's desk. It is safe for concurrent use.
type Desk struct {
	inner *desk.Desk
}

// New opens a desk, and migrates the data of an earlier version. If the member has no desk key, New creates one
// without a passphrase.
func New(cfg Config) (*Desk, error) {
	inner, err := desk.Open(context.Background(), desk.Config{
		Cluster: cfg.Cluster, Member: cfg.Member, Dir: cfg.Dir, URL: cfg.URL, Page: cfg.Page,
		Passphrase: cfg.Passphrase, Now: cfg.Now, Log: cfg.Log,
	})
	if err != nil {
		return nil, err
	}
	return &Desk{inner: inner}, nil
}

// Handler returns the desk's pages.
func (d *Desk) Handler() http.Handler { return d.inner.Handler() }

// Run submits queued records and follows the log until ctx is cancelled. It logs and retries failures.
func (d *Desk) Run(ctx context.Context) error {
	d.inner.Run(ctx)
	return nil
}

// Close closes the database. Call it after Run and all requests have ended.
func (d *Desk) Close() error { return d.inner.Close() }

// Empty reports whether the desk has no open accounts.
func (d *Desk) Empty() (empty bool, err error) { return d.inner.Empty(context.Background()) }

// FirstInvite returns a URL at which the operator creates an administrator's account.
func (d *Desk) FirstInvite() (address string, err error) {
	return d.inner.InviteAdministrator(context.Background())
}

// Enrol creates an account without an invitation. The user needs the result's Secret to generate one-time codes.
func (d *Desk) Enrol(name, email, password string, role Role) (*Account, error) {
	a, err := d.inner.Enrol(context.Background(), name, email, password, desk.Role(role))
	if err != nil {
		return nil, err
	}
	return &Account{
		No: int(a.Number), Name: a.Name, Email: a.Email, Role: role, Handle: a.Handle,
		Password: []byte(a.PasswordHash), Secret: a.TOTPSecret, Seed: a.Seed,
	}, nil
}

// KeyRequest returns a request file for an account's record key. The member's administrator uses the file to
// register the key on the log.
func (d *Desk) KeyRequest(a *Account) ([]byte, error) {
	return d.inner.KeyRequest(desk.Account{Number: int64(a.No), Seed: a.Seed})
}

// Line is one item of work, as typed on the check-in form.
type Line struct{ Work, Part, Price, Pay, Campaign string }

// Enter checks a vehicle in on behalf of an account, whose role must allow check-ins. Any mileage warnings are
// confirmed automatically. If no work lines are given, the visit stays open. Error codes: field, forbidden,
// key_unknown.
func (d *Desk) Enter(ctx context.Context, a *Account, vin, mileage string, lines ...Line) error {
	var work []desk.Line
	for _, line := range lines {
		work = append(work, desk.Line(line))
	}
	return d.inner.CheckIn(ctx, int64(a.No), vin, mileage, work...)
}

// OnThisMachine reports whether a HOST:PORT address is on the loopback interface. It does not resolve host names, so
// localhost is the only name that qualifies.
func OnThisMachine(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (host == "localhost" || net.ParseIP(host).IsLoopback())
}
