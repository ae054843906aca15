package lifecycle

import (
	"context"
	"errors"
	"log/slog"
	"testing"
)

func TestFailureShutsDownOnceAndRetainsTheFirstError(t *testing.T) {
	var g *Group
	shutdowns, returned := 0, false
	g = New(slog.New(slog.DiscardHandler), func(context.Context) {
		shutdowns++
		g.Cancel()
		g.Wait()
	})
	g.Run(func(ctx context.Context) {
		<-ctx.Done()
		returned = true
	})
	first := errors.New("first")
	g.Fail(first)
	g.Fail(errors.New("second"))
	g.Stop(t.Context())
	if g.Err() != first || shutdowns != 1 || !returned {
		t.Errorf("error %v, %d shutdowns, goroutine returned: %v", g.Err(), shutdowns, returned)
	}
	if g.Go(func() {}) {
		t.Error("a goroutine started after the shutdown")
	}
}

func TestStopReturnsFromAnAbandonedShutdown(t *testing.T) {
	g := New(slog.New(slog.DiscardHandler), func(ctx context.Context) { <-ctx.Done() })
	g.Abandon()
	g.Stop(t.Context())
	select {
	case <-g.Released():
		t.Error("the blocked shutdown is reported as complete")
	default:
	}
}
