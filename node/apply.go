package node

import (
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/disk"
	"github.com/milepost-log/milepost/record"
)

// observeState connects the state machine's callbacks to the components. All of them run on Raft's apply goroutine.
func (n *Node) observeState(watchdog *disk.Watchdog) {
	// The callback Changed sets this flag, and the next call of the callback Applied clears it.
	governanceChanged := false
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

// unlockTimeout is how long the state machine waits for rotated keys to be loaded.
const unlockTimeout = 5 * time.Second

// onView is called for each new seal once it is on disk.
func (n *Node) onView(v *log.View, governanceChanged bool) {
	if governanceChanged {
		if err := n.registry.LoadPolicies(v); err != nil {
			n.life.Fail(err)
			return
		}
		// Loading a key may prompt for a passphrase. Until the passphrase is entered, the node signs with the keys that
		// are already loaded. It gives up leadership if those keys do not satisfy the policy.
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

// onSkipped is called for each ledger record that the state machine rejects. The leader validates records before
// proposing them, so a rejection usually means that a key was just revoked or that the leader is dishonest.
func (n *Node) onSkipped(index uint64, pos int, err error) {
	n.metrics.Skipped.WithLabelValues(fault.Code(err)).Inc()
	n.log.Warn("skipped invalid record in ledger", "entry", index, "position", pos, "err", err)
}

// rotateKeys reloads this node's keys after a governance change and switches to the new TLS key, if any.
func (n *Node) rotateKeys() {
	if n.NodesNow()[n.id] == nil {
		// This node was removed. The membership manager stops it once a published checkpoint covers the removal.
		return
	}
	before := n.keys.Identity()
	if err := n.keys.Reload(); err != nil {
		n.life.Fail(fmt.Errorf("load this node's newly registered keys: %w", err))
		return
	}
	if id := n.keys.Identity(); id != before && n.port != nil {
		n.port.SetIdentity(id)
		n.peers.Disconnect()
	}
}
