package node

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/internal/node/disk"
)

// Done is closed when the node stops by itself or by Stop.
func (n *Node) Done() <-chan struct{} { return n.life.Done() }

// Err says why the node stopped, once Done is closed.
func (n *Node) Err() error { return n.life.Err() }

// Stop shuts the node down: it takes no more records, hands leadership over,
// waits for the requests under way and closes its files. It returns when all
// that is done, whoever began it; only where a call of a database hangs it
// returns before, since that may never be.
func (n *Node) Stop(ctx context.Context) { n.life.Stop(ctx) }

func (n *Node) shutDown(ctx context.Context) {
	if n.Leads() && n.Err() == nil {
		n.raft.HandOver(ctx)
	}
	n.release()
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
	n.life.Cancel()
	if n.state != nil && (n.raft == nil || n.raft.Stop()) {
		if n.election != nil {
			n.election.MarkApplied()
		}
		resume, _ := n.state.Flush() // for older programs; where it fails the journal stays, and has everything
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
			n.log.Warn("tree.db stays open", "err", err)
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
		go n.raft.Stop() // further heartbeats would prevent an election
		n.life.Abandon()
	}
}
