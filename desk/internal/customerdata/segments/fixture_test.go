package segments

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

var admin = authz.Principal{Account: 1, Role: authz.Administrator}

func staffOf(function authz.Function) authz.Principal {
	if function == AllFunctions {
		return admin
	}
	return authz.Principal{Account: 2, Role: function.Role()}
}

// fixture is a service whose clock and jobs the test controls. Today is 1 March 2027.
type fixture struct {
	*Service
	t   testing.TB
	now time.Time
}

// newFixture adds the customers 1 to count. Its ranges are tiny, so that every test crosses their boundaries.
func newFixture(t testing.TB, count int) *fixture {
	f := &fixture{t: t, now: time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)}
	db := storetest.OpenWithClock(t, func() time.Time { return f.now })
	queue := jobs.New(db, slog.Default())
	f.Service = New(db, queue, handovers.New(db, queue, webhooks.New(webhooks.Config{DB: db})))
	f.rangeSize = 3
	f.exec(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO customers (name, phone, email) SELECT 'Name ' || i, '06' || i, i || '@example.org' FROM n`, count)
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

// put adds a fact with alternating field names and values. Its date is today unless given.
func (f *fixture) put(customer int64, kind string, pairs ...string) {
	f.t.Helper()
	fields := map[string]string{"date": dayOf(f.now)}
	for pair := range slices.Chunk(pairs, 2) {
		fields[pair[0]] = pair[1]
	}
	fact := facts.Fact{Kind: kind, Source: "test", SourceID: drafts.NewID(f.now), Customer: customer, Fields: fields}
	storetest.Update(f.t, f.db, func(tx *store.Tx) error { return facts.Put(tx, fact) })
}

// grant records a consent for some days.
func (f *fixture) grant(customer int64, purpose consent.Purpose, days int, channels ...string) {
	f.decide(consent.Decision{
		Customer: customer, Purpose: purpose, Channels: channels, Granted: true, Expires: f.now.AddDate(0, 0, days),
	})
}

func (f *fixture) withdraw(customer int64, purpose consent.Purpose) {
	f.decide(consent.Decision{Customer: customer, Purpose: purpose, Channels: consent.Channels})
}

func (f *fixture) decide(d consent.Decision) {
	d.Wording, d.Source = "wording", "test"
	_, err := (&consent.Service{DB: f.db, OnWithdraw: handovers.Withdraw}).Set(f.t.Context(), admin, d)
	f.must(err)
}

func (f *fixture) editFlow(id string, change func(*handovers.Flow)) {
	flow, err := f.handovers.Flow(f.t.Context(), admin, id)
	f.must(err)
	change(&flow)
	f.must(f.handovers.Save(f.t.Context(), admin, flow))
}

func (f *fixture) deliver(flows ...string) {
	for _, flow := range flows {
		_, err := f.handovers.Start(f.t.Context(), admin, drafts.NewID(f.now), flow)
		f.must(err)
	}
	ctx, stop := context.WithCancel(f.t.Context())
	var running sync.WaitGroup
	running.Go(func() { f.jobs.Run(ctx) })
	defer running.Wait()
	defer stop()
	for {
		progress := f.jobs.Progress()
		if storetest.Value[bool](f.t, f.db, `SELECT count(*) = 0 FROM jobs`) {
			return
		}
		<-progress
		if storetest.Value[bool](f.t, f.db, `SELECT count(*) > 0 FROM jobs WHERE attempts > 0`) {
			f.t.Fatal("a job failed")
		}
	}
}

// segmentOf builds a segment from conditions such as "survey.score at_most 3". A leading "not" makes an exclusion.
func segmentOf(function authz.Function, purpose consent.Purpose, conditions ...string) Segment {
	segment := Segment{Name: "Test", Filter: Filter{Function: function, Purpose: purpose}}
	for _, text := range conditions {
		text, exclude := strings.CutPrefix(text, "not ")
		words := strings.SplitN(text, " ", 3)
		kind, field, _ := strings.Cut(words[0], ".")
		segment.Conditions = append(segment.Conditions, Condition{kind, field, Operator(words[1]), words[2], exclude})
	}
	return segment
}

func (f *fixture) create(function authz.Function, purpose consent.Purpose, conditions ...string) int64 {
	f.t.Helper()
	id, err := f.Create(f.t.Context(), staffOf(function), drafts.NewID(f.now), segmentOf(function, purpose, conditions...))
	f.must(err)
	return id
}

// wantMembers checks a segment's count and list. The administrator reads them, which must not widen the result.
func (f *fixture) wantMembers(id int64, want ...int64) {
	f.t.Helper()
	count, err := f.Count(f.t.Context(), admin, id)
	f.must(err)
	page, err := f.Members(f.t.Context(), admin, id, "")
	f.must(err)
	var got []int64
	for _, member := range page.Items {
		got = append(got, member.Customer)
	}
	if !slices.Equal(got, want) || count != int64(len(want)) {
		segment, _ := f.Get(f.t.Context(), admin, id)
		f.t.Errorf("%v counts %d and lists %v, want %v", segment.Filter, count, got, want)
	}
}

func (f *fixture) wantExport(id int64, rows ...string) {
	f.t.Helper()
	write, err := f.Export(f.t.Context(), admin, id)
	f.must(err)
	var out strings.Builder
	f.must(write(&out))
	if want := "customer,name,email,phone\n" + strings.Join(rows, "\n") + "\n"; out.String() != want {
		f.t.Errorf("exported:\n%swant:\n%s", &out, want)
	}
}
