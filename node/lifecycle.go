package node

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/node/fair"
)

// lifecycle is how a node runs and ends.
type lifecycle struct {
	stopping atomic.Bool
	stopOnce sync.Once
	ctx      context.Context // ends with the node
	cancel   context.CancelFunc
	lifeMu   sync.Mutex // guards ended, and running against an Add after Wait
	ended    bool
	running  sync.WaitGroup
	done     chan struct{}
	failOnce sync.Once
	err      error // written once, before done is closed
	watchdog *watchdog
	hung     chan struct{} // closed once a call of a database does not come back
	released chan struct{} // closed once everything that was opened is closed
}

// spawn runs fn as a goroutine that Stop waits for; once Stop has come that
// far it does nothing and returns false.
func (n *Node) spawn(fn func()) bool {
	n.lifeMu.Lock()
	defer n.lifeMu.Unlock()
	if !n.ended {
		n.running.Add(1)
		fair.Go(func() { defer n.running.Done(); fn() })
	}
	return !n.ended
}

// fail ends the node because going on would break a promise. It returns at
// once; the caller must not go on with what it was doing.
func (n *Node) fail(err error) {
	n.failOnce.Do(func() {
		n.log.Error("the node stops", "err", err)
		n.err = err
		n.stopping.Store(true)
		close(n.done)
		go n.Stop(context.Background())
	})
}

// Done is closed when the node stops by itself or by Stop.
func (n *Node) Done() <-chan struct{} { return n.done }

// errStopped is what Err says of a node that was stopped by Stop.
var errStopped = errors.New("stopped")

// Err says why the node stopped, once Done is closed.
func (n *Node) Err() error {
	select {
	case <-n.done:
		return n.err
	default:
		return nil
	}
}

// Stop shuts the node down: it takes no more records, hands leadership over,
// waits for the requests under way and closes its files. It returns when all
// that is done, whoever began it; only where a call of a database hangs it
// returns before, since that may never be.
func (n *Node) Stop(ctx context.Context) {
	n.stopOnce.Do(func() { go n.shutDown(ctx) })
	select {
	case <-n.released:
	case <-n.hung:
	}
}

func (n *Node) shutDown(ctx context.Context) {
	defer close(n.released)
	n.stopping.Store(true)
	if n.Leads() && n.Err() == nil {
		n.handOver(ctx)
	}
	n.stopServing() // requests under way get their answers, if those come soon
	n.failOnce.Do(func() { n.err = errStopped; close(n.done) })
	n.release()
}

func (n *Node) stopServing() {
	if n.server == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	if n.server.Shutdown(ctx) != nil {
		n.server.Close()
	}
}

// release closes whatever was opened, in reverse.
func (n *Node) release() {
	if n.server != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		if n.server.Shutdown(ctx) != nil {
			n.server.Close()
		}
		cancel()
	}
	n.lifeMu.Lock()
	n.ended = true
	n.lifeMu.Unlock()
	n.cancel()
	if n.stopRaft() && n.tree != nil && n.ledger != nil && n.state != nil {
		n.markApplied()
		resume, _ := n.state.Flush() // for older programs; where it fails the journal stays, and has everything
		resume()
	}
	if n.port != nil {
		n.port.Close()
	}
	n.running.Wait()
	n.peers.mu.Lock()
	for _, p := range n.peers.of {
		if p.link != nil {
			p.link.client.Close()
		}
	}
	n.peers.mu.Unlock()
	if n.heads != nil {
		n.heads.Save()
		n.heads.Close()
	}
	if n.tree != nil {
		if err := n.tree.Close(); err != nil {
			n.log.Warn("tree.db stays open", "err", err)
		}
	}
	if n.ledger != nil {
		n.ledger.Close()
	}
}
