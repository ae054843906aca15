package jobs

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

// fixture drives one worker by hand, on a clock that the test sets.
type fixture struct {
	*Queue
	t       *testing.T
	now     time.Time
	handler func(key string) error
	calls   []string
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, now: time.Now(), handler: func(string) error { return nil }}
	f.Queue = New(storetest.OpenWithClock(t, func() time.Time { return f.now }), slog.New(slog.DiscardHandler))
	f.Handle("test", func(_ context.Context, key string) error {
		f.calls = append(f.calls, key)
		return f.handler(key)
	})
	return f
}

func (f *fixture) enqueue(keys ...string) {
	for _, key := range keys {
		storetest.Update(f.t, f.db, func(tx *store.Tx) error { return f.Enqueue(tx, "test", key) })
	}
}

func (f *fixture) wantCalls(after time.Duration, want ...string) {
	f.t.Helper()
	f.now, f.calls = f.now.Add(after), nil
	if _, err := f.workers["test"].drain(f.t.Context()); !slices.Equal(f.calls, want) {
		f.t.Fatalf("ran %v (%v), want %v", f.calls, err, want)
	}
}

func (f *fixture) wantStats(queued, failed int) {
	f.t.Helper()
	if s, err := f.Stats(f.t.Context()); err != nil || s.Queued != queued || s.Failed != failed {
		f.t.Fatalf("got %+v (%v), want %d queued and %d failed", s, err, queued, failed)
	}
}

func TestCommittedJobsRunOnceInOrder(t *testing.T) {
	f := newFixture(t)
	f.db.Update(t.Context(), func(tx *store.Tx) error {
		return errors.Join(f.Enqueue(tx, "test", "rolled back"), f.Enqueue(tx, "unknown kind", ""))
	})
	f.enqueue("b", "a", "b")
	f.wantStats(2, 0)
	f.wantCalls(0, "b", "a")
	f.wantStats(0, 0)
}

func TestJobEnqueuedWhileRunningRunsAgain(t *testing.T) {
	f := newFixture(t)
	f.handler = func(key string) error {
		if len(f.calls) == 1 {
			f.enqueue(key)
		}
		return nil
	}
	f.enqueue("a")
	f.wantCalls(0, "a", "a")
}

func TestFailingJobBacksOffAndIsRetained(t *testing.T) {
	f := newFixture(t)
	f.handler = func(string) error { return errors.New("rejected") }
	f.enqueue("a")
	for range maxAttempts {
		f.wantCalls(time.Hour, "a")
		f.wantCalls(0)
	}
	f.wantCalls(time.Hour)
	f.wantStats(0, 1)
	storetest.Update(t, f.db, f.Retry)
	f.wantCalls(0, "a")
}

func TestOutageNeitherFailsNorStarvesAJob(t *testing.T) {
	f := newFixture(t)
	f.handler = func(string) error { return Unavailable(errors.New("unreachable")) }
	f.enqueue("a", "b")
	for range maxAttempts {
		f.wantCalls(time.Second, "a")
		f.wantCalls(time.Second, "b")
	}
	f.wantStats(2, 0)
}
