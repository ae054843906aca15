package node

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/node/internal/disk"
)

// Done returns a channel that is closed when the node fails or is stopped.
func (n *Node) Done() <-chan struct{} { return n.life.Done() }

// Err returns the reason why the node stopped, or nil until Done is closed.
func (n *Node) Err() error { return n.life.Err() }

// Stop rejects new records, transfers leadership, waits for requests in progress and closes the node's files. It
// returns once the shutdown is complete, or earlier if a database call hangs. It may be called repeatedly.
func (n *Node) Stop(ctx context.Context) { n.life.Stop(ctx) }

func (n *Node) shutDown(ctx context.Context) {
	if n.Leads() && n.Err() == nil {
		n.raft.HandOver(ctx)
	}
	n.release()
}

// release closes the node's resources. It also handles a node that failed partway through Start.
func (n *Node) release() {
	if n.server != nil {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		if n.server.Shutdown(ctx) != nil {
			n.server.Close()
		}
		cancel()
	}
	n.life.Cancel()
	if n.state != nil && (n.raft == nil || n.raft.Stop()) {
		if n.election != nil {
			n.election.MarkApplied()
		}
		// Empty the journal, so that an older version can open tree.db. The error is ignored, because a failed flush
		// loses no data.
		resume, _ := n.state.Flush()
		resume()
	}
	if n.port != nil {
		n.port.Close()
	}
	n.life.Wait()
	if n.peers != nil {
		n.peers.Disconnect()
	}
	if n.heads != nil {
		n.heads.Save()
		n.heads.Close()
	}
	if n.tree != nil {
		if err := n.tree.Close(); err != nil {
			n.log.Warn("cannot close tree.db", "err", err)
		}
	}
	if n.ledger != nil {
		n.ledger.Close()
	}
}

// stopIfHung stops the node when a database call hangs, and lets Stop return without waiting for that call.
func (n *Node) stopIfHung(watchdog *disk.Watchdog, ticks <-chan time.Time) {
	if err := watchdog.Watch(n.life.Released(), ticks); err != nil {
		n.life.Fail(err)
		go n.raft.Stop() // stop sending heartbeats, so that the peers can elect a new leader
		n.life.Abandon()
	}
}
