package lifecycle

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/node/fair"
)

// ErrStopped is the reason reported after a requested shutdown.
var ErrStopped = errors.New("stopped")

// Group is the set of goroutines that make up one running node.
type Group struct {
	log      *slog.Logger
	shutdown func(context.Context)
	ctx      context.Context
	cancel   context.CancelFunc

	mu      sync.Mutex // serialises Go and Cancel, so that no goroutine is added after Wait
	running sync.WaitGroup

	stopping  atomic.Bool
	stopOnce  sync.Once
	doneOnce  sync.Once
	err       error // written once, before done is closed
	done      chan struct{}
	released  chan struct{} // closed when shutdown has returned
	abandoned chan struct{} // closed by Abandon, when the shutdown is blocked
}

// New returns a group that calls shutdown once, on the first call to Stop or Fail.
func New(logger *slog.Logger, shutdown func(context.Context)) *Group {
	g := &Group{
		log: logger, shutdown: shutdown,
		done: make(chan struct{}), released: make(chan struct{}), abandoned: make(chan struct{}),
	}
	g.ctx, g.cancel = context.WithCancel(context.Background())
	return g
}

// Context returns a context that ends when Cancel is called.
func (g *Group) Context() context.Context { return g.ctx }

// Go runs fn in a goroutine that Wait waits for. After Cancel it does nothing and returns false.
func (g *Group) Go(fn func()) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.ctx.Err() != nil {
		return false
	}
	g.running.Add(1)
	fair.Go(func() { defer g.running.Done(); fn() })
	return true
}

// Run starts each loop in its own goroutine, with the group's context.
func (g *Group) Run(loops ...func(context.Context)) {
	for _, loop := range loops {
		g.Go(func() { loop(g.ctx) })
	}
}

// Fail stops the node because it cannot continue safely. It returns immediately, and the caller must abandon its
// current operation.
func (g *Group) Fail(err error) {
	g.doneOnce.Do(func() {
		g.log.Error("node is stopping after a fatal error", "err", err)
		g.err = err
		g.BeginStop()
		close(g.done)
		go g.Stop(context.Background())
	})
}

// BeginStop marks the node as stopping, so that it accepts and signs nothing more.
func (g *Group) BeginStop() { g.stopping.Store(true) }

// Stopping reports whether shutdown has begun.
func (g *Group) Stopping() bool { return g.stopping.Load() }

// Stop starts the shutdown if necessary, and waits until it is complete or abandoned.
func (g *Group) Stop(ctx context.Context) {
	g.stopOnce.Do(func() {
		g.BeginStop()
		go func() {
			defer close(g.released)
			g.shutdown(ctx)
		}()
	})
	select {
	case <-g.released:
	case <-g.abandoned:
	}
}

// Cancel closes Done and ends the group's context.
func (g *Group) Cancel() {
	g.doneOnce.Do(func() {
		g.err = ErrStopped
		close(g.done)
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	g.cancel()
}

// Wait blocks until all goroutines have returned. Call Cancel first.
func (g *Group) Wait() { g.running.Wait() }

// Abandon lets Stop return although the shutdown is blocked, for example by a hung disk. Call it at most once.
func (g *Group) Abandon() { close(g.abandoned) }

// Done returns a channel that is closed when the node fails or is cancelled.
func (g *Group) Done() <-chan struct{} { return g.done }

// Released returns a channel that is closed when the shutdown is complete.
func (g *Group) Released() <-chan struct{} { return g.released }

// Err returns the reason for stopping, or nil until Done is closed.
func (g *Group) Err() error {
	select {
	case <-g.done:
		return g.err
	default:
		return nil
	}
}

// Sleep waits for d. It returns false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
