// Package profilestest connects the services behind customers' profiles to a temporary database, without a log.
package profilestest

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// Admin is an administrator.
var Admin = authz.Principal{Account: 1, Role: authz.Administrator}

// Member returns a user of a business function.
func Member(function authz.Function) authz.Principal {
	return authz.Principal{Account: 2, Role: function.Role()}
}

// Fixture holds the services. Its clock starts on 1 March 2027, and moves only when the test advances it.
type Fixture struct {
	DB        *store.DB
	Consent   *consent.Service
	Customers *customers.Service
	Handovers *handovers.Service
	Identity  *identity.Service
	Imports   *factimport.Service
	Profiles  *profiles.Service

	t    testing.TB
	jobs *jobs.Queue
	days atomic.Int64
}

// New returns a fixture whose jobs run until the test ends.
func New(t testing.TB) *Fixture {
	f := &Fixture{t: t}
	f.DB = storetest.OpenWithClock(t, func() time.Time {
		return time.Date(2027, 3, 1+int(f.days.Load()), 9, 0, 0, 0, time.UTC)
	})
	f.jobs = jobs.New(f.DB, slog.New(slog.DiscardHandler))
	f.Handovers = handovers.New(f.DB, f.jobs, webhooks.New(webhooks.Config{DB: f.DB}))
	f.Consent = &consent.Service{DB: f.DB, OnWithdraw: handovers.Withdraw}
	registry := &privacy.Registry{Features: []privacy.Data{
		{Merge: facts.Merge, Unmerge: facts.Unmerge},
		{
			Erase: func(tx *store.Tx, c privacy.Customer) error { return handovers.Erase(tx, c.ID) },
			Merge: handovers.Merge, Unmerge: handovers.Unmerge,
		},
		{Merge: f.Consent.Merge, Unmerge: consent.Unmerge},
	}}
	f.Customers = customers.New(customers.Config{DB: f.DB, Privacy: registry})
	f.Identity = &identity.Service{DB: f.DB, Privacy: registry}
	f.Imports = &factimport.Service{
		DB: f.DB, Consent: f.Consent, Currency: func(context.Context) (string, error) { return "EUR", nil },
	}
	f.Profiles = &profiles.Service{DB: f.DB, Vehicles: new(vehiclefacts.Store), Handovers: f.Handovers}
	var running sync.WaitGroup
	running.Go(func() { f.jobs.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return f
}

// Must fails the test if err is not nil.
func (f *Fixture) Must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// Advance moves the clock forward.
func (f *Fixture) Advance(days int64) { f.days.Add(days) }

// Exec runs an SQL statement.
func (f *Fixture) Exec(query string, args ...any) {
	f.t.Helper()
	storetest.Update(f.t, f.DB, func(tx *store.Tx) error { return tx.Exec(query, args...) })
}

// Want compares the rows of a query with a text, in which spaces separate the values and commas separate the rows.
func (f *Fixture) Want(columns, from, want string) {
	f.t.Helper()
	got := storetest.Read(f.t, f.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string], `SELECT concat_ws(' ', `+columns+`) FROM `+from)
	})
	if strings.Join(got, ", ") != want {
		f.t.Errorf("%s from %s\n got %s\nwant %s", columns, from, strings.Join(got, ", "), want)
	}
}

// AddCustomer adds a customer to the directory.
func (f *Fixture) AddCustomer(contact customers.Contact) int64 {
	f.t.Helper()
	id, err := f.Customers.Add(f.t.Context(), Admin, f.Customers.NewFormID(), contact)
	f.Must(err)
	return id
}

// TryImport imports the lines of a CSV file from the source "crm", with a new idempotency key.
func (f *Fixture) TryImport(by authz.Principal, kind string, lines ...string) (factimport.Result, error) {
	request := factimport.Request{Key: rand.Text(), Kind: kind, Source: "crm"}
	return f.Imports.ImportFile(f.t.Context(), by, request, []byte(strings.Join(lines, "\n")))
}

// Import is like TryImport, but must succeed.
func (f *Fixture) Import(by authz.Principal, kind string, lines ...string) factimport.Result {
	f.t.Helper()
	result, err := f.TryImport(by, kind, lines...)
	f.Must(err)
	return result
}

// Decide records a consent that lasts for some days, or a withdrawal if days is 0.
func (f *Fixture) Decide(customer int64, purpose consent.Purpose, days int, channels ...string) {
	f.t.Helper()
	d := consent.Decision{Customer: customer, Purpose: purpose, Channels: channels, Wording: "wording", Source: "test"}
	if days > 0 {
		d.Granted, d.Expires = true, f.DB.Now().AddDate(0, 0, days)
	}
	_, err := f.Consent.Set(f.t.Context(), Admin, d)
	f.Must(err)
}

// Deliver runs a flow, and returns the ID of the finished delivery.
func (f *Fixture) Deliver(flow string) int64 {
	f.t.Helper()
	id, err := f.Handovers.Start(f.t.Context(), Admin, drafts.NewID(f.DB.Now()), flow)
	f.Must(err)
	for {
		progress := f.jobs.Progress()
		failure, err := store.Read(f.t.Context(), f.DB, func(tx *store.Tx) (string, error) {
			return store.Value[string](tx, `SELECT coalesce(last_error, '') FROM jobs`)
		})
		if errors.Is(err, store.ErrNotFound) {
			return id
		}
		if f.Must(err); failure != "" {
			f.t.Fatal(failure)
		}
		<-progress
	}
}
