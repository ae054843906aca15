package handovers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

var admin = authz.Principal{Account: 1, Role: authz.Administrator}

const surveys = "intelligence-aftersales"

// fixture is a service whose clock and jobs the test controls. Its webhook sender never runs.
type fixture struct {
	*Service
	t     testing.TB
	now   time.Time
	hooks *webhooks.Service
}

func newFixture(t testing.TB) *fixture {
	f := &fixture{t: t, now: time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)}
	db := storetest.OpenWithClock(t, func() time.Time { return f.now })
	allowed, err := webhooks.ParseAllowList([]string{"https://crm.example"})
	f.must(err)
	f.hooks = webhooks.New(webhooks.Config{DB: db, Allow: allowed})
	f.Service = New(db, jobs.New(db, nil), f.hooks)
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) exec(query string, args ...any) {
	f.t.Helper()
	storetest.Update(f.t, f.db, func(tx *store.Tx) error { return tx.Exec(query, args...) })
}

// addCustomers adds the customers 1 to count, who consent to the given purposes for 30 days.
func (f *fixture) addCustomers(count int, purposes ...consent.Purpose) {
	f.exec(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO customers (name, phone, email) SELECT 'the name', 'the phone', 'the email' FROM n`, count)
	for _, purpose := range purposes {
		f.exec(`INSERT INTO consents SELECT c.id, ?, value, 1, ?, 0 FROM customers c, json_each('["email", "phone"]')`,
			purpose, f.now.AddDate(0, 0, 30))
	}
}

// addFacts adds a fact for each customer. The value of each field is "the " followed by the field's name.
func (f *fixture) addFacts(kind string) {
	fields := Row{}
	for _, field := range facts.Kinds[kind].Fields {
		fields[field] = "the " + field
	}
	f.exec(`INSERT INTO facts (kind, source, source_id, customer, fields) SELECT ?, ?, id, iif(?, NULL, id), ?
		FROM customers ORDER BY id`, kind, drafts.NewID(f.now), facts.Kinds[kind].Document, store.JSON(&fields))
}

func (f *fixture) decide(customer int64, purpose consent.Purpose, granted bool, channels ...string) {
	d := consent.Decision{
		Customer: customer, Purpose: purpose, Channels: channels, Granted: granted, Wording: "wording", Source: "test",
	}
	if granted {
		d.Expires = f.now.AddDate(1, 0, 0)
	}
	_, err := (&consent.Service{DB: f.db, OnWithdraw: Withdraw}).Set(f.t.Context(), admin, d)
	f.must(err)
}

func (f *fixture) edit(id string, change func(*Flow)) error {
	flow, err := f.Flow(f.t.Context(), admin, id)
	f.must(err)
	change(&flow)
	return f.Save(f.t.Context(), admin, flow)
}

func (f *fixture) deliver(flow string) int64 {
	f.t.Helper()
	id, err := f.Start(f.t.Context(), admin, drafts.NewID(f.now), flow)
	f.must(err)
	for range 2 { // a job must be safe to repeat
		f.must(f.prepare(f.t.Context(), fmt.Sprint(id)))
	}
	return id
}

// wantColumn checks the values of one column in the first page of a delivery.
func (f *fixture) wantColumn(delivery int64, column string, want ...string) {
	f.t.Helper()
	_, rows, err := f.Open(f.t.Context(), admin, delivery, "")
	f.must(err)
	var got []string
	for _, row := range rows.Items {
		got = append(got, row[column])
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("column %s of delivery %d is %q, want %q", column, delivery, got, want)
	}
}

func (f *fixture) wantCount(table string, want int) {
	f.t.Helper()
	if got := storetest.Value[int](f.t, f.db, `SELECT count(*) FROM `+table); got != want {
		f.t.Errorf("%s has %d rows, want %d", table, got, want)
	}
}
