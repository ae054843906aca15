package node

import (
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/disk"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record"
)

// observeState connects the state machine's callbacks to the components. All of them run on Raft's apply goroutine.
func (n *Node) observeState(watchdog *disk.Watchdog) {
	governanceChanged := false // set for the view that follows
	n.state.Changed = func(subjects []string) {
		governanceChanged = governanceChanged || slices.Contains(subjects, record.Governance)
		for _, pin := range n.registry.DisabledPins() {
			n.port.CloseKey(pin)
		}
	}
	n.state.Applied = func(v *log.View) {
		n.onView(v, governanceChanged)
		governanceChanged = false
	}
	n.state.Begin = n.raft.Nudge
	n.state.Sealed = n.rounds.Expect
	n.state.Settled = n.ledger.NoteApplied
	n.state.Writes = func() func() { return watchdog.Begin(datadir.TreeFile) }
	n.state.Fatal = n.raft.FailApply
	n.state.Skipped = n.onSkipped
}

// unlockTimeout is enough for the new keys of a node that has their passphrase.
const unlockTimeout = 5 * time.Second

// onView is told of every new seal, once it is on disk.
func (n *Node) onView(v *log.View, governanceChanged bool) {
	if governanceChanged {
		if err := n.registry.LoadPolicies(v); err != nil {
			n.life.Fail(err)
			return
		}
		// Whoever is to unlock a new key may take his time, and the state machine
		// does not wait for him: this node signs with what it has, and hands over
		// if it leads.
		exchanged := make(chan struct{})
		go func() { defer close(exchanged); n.rotateKeys() }()
		select {
		case <-exchanged:
		case <-time.After(unlockTimeout):
		}
	}
	n.heads.Add(v.Hold())
	n.exchange.TreeGrew()
}

// onSkipped is told of every record of the ledger that the state machine
// refused. An honest leader has checked what it proposes, so this is rare: a
// key that was revoked a moment before, or a leader that lies.
func (n *Node) onSkipped(index uint64, pos int, err error) {
	n.metrics.Skipped.WithLabelValues(fault.Code(err)).Inc()
	n.log.Warn("a record of the ledger is skipped", "entry", index, "position", pos, "err", err)
}

// rotateKeys follows a change of this node's own keys in governance: new
// key files are read, and the port identifies itself with the new TLS key.
func (n *Node) rotateKeys() {
	if n.NodesNow()[n.id] == nil {
		return // removed; reconcile says so once the last head is cosigned
	}
	before := n.keys.Identity()
	if err := n.keys.Reload(); err != nil {
		n.life.Fail(fmt.Errorf("the log has registered other keys for this node: %w", err))
		return
	}
	if id := n.keys.Identity(); id != before && n.port != nil {
		n.port.SetIdentity(id)
		n.peers.Disconnect()
	}
}
