package membership

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/internal/node/consensus"
	"github.com/milepost-log/milepost/internal/node/keyring"
	"github.com/milepost-log/milepost/internal/node/lifecycle"
	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/internal/node/registry"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
)

// Config holds the dependencies of a Manager.
type Config struct {
	ID       string // this node
	Address  string // its advertised address
	Cluster  *cluster.Cluster
	Dial     client.DialFunc
	State    *fsm.Machine
	Heads    *heads.Store
	Registry *registry.Registry
	Keys     *keyring.Ring
	Peers    *peers.Tracker
	Raft     *consensus.Engine
	Life     *lifecycle.Group
	Log      *slog.Logger

	// FetchBridge requests the checkpoint that covers a policy change from peers, and reports success.
	FetchBridge func(ctx context.Context, index uint64) bool
	// CloseStrangers closes Raft connections whose TLS key is no longer registered.
	CloseStrangers func()
	// RotateKeys loads this node's keys again after its registration may have changed.
	RotateKeys func()
	// OnRemoved is called before the node stops because its removal is final.
	OnRemoved func()
}

// Manager changes the Raft configuration. Reconcile and Discover each need a goroutine.
type Manager struct {
	cfg       Config
	mu        sync.Mutex // held on the leader during a configuration change or a requested transfer
	unreached int        // consecutive polls in which most peers could not reach this leader; owned by YieldIfUnreachable
}

// New returns a manager that has not been started.
func New(cfg Config) *Manager { return &Manager{cfg: cfg} }

// reconcileEvery is how often a leader compares Raft's servers with the
// nodes that governance has registered.
const reconcileEvery = 500 * time.Millisecond

// Reconcile lets Raft follow governance: a node that was added gets copies
// (it has no vote), one that has moved is reached where it is now, one that
// was removed gets no more.
//
// One that was added joins at once, for its cosignature may be missing from
// the head that covers its registration. One that was removed counts until
// such a head is kept (nodesNow), for the same reason.
func (m *Manager) Reconcile(ctx context.Context) {
	tick := time.NewTicker(reconcileEvery)
	defer tick.Stop()
	var barrierTerm uint64 // newest term that this node leads in and has applied all of before
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		m.cfg.CloseStrangers() // with the key of a node that was removed, or its former one
		if index, removed := m.cfg.Registry.RemovedAt(); removed {
			// It may have been cut off before it saw the head that covers its
			// removal; the others tell everyone.
			if m.cfg.Heads.Bridged(index) || m.cfg.FetchBridge(ctx, index) {
				m.cfg.OnRemoved()
				m.cfg.Life.Fail(registry.ErrRemoved)
				return
			}
			continue
		}
		r := m.cfg.Raft.Raft()
		if r == nil || r.State() != raft.Leader {
			continue
		}
		// Who has just been elected may not have read yet of nodes that Raft has:
		// it would remove them, and with them their votes.
		if term := r.CurrentTerm(); term != barrierTerm {
			if m.await(r.Barrier(time.Second)) != nil {
				continue
			}
			barrierTerm = term
		}
		m.reconcileServers()
	}
}

// reconcileServers changes at the leader what differs between Raft's servers and
// the nodes that are registered: who is there, and at which address. Votes
// are not registered: they are asked for (changeVotes).
func (m *Manager) reconcileServers() {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.cfg.Raft.Raft()
	if r == nil {
		return
	}
	nodes := m.cfg.Registry.Nodes()
	known, taken := map[string]bool{}, map[raft.ServerAddress]bool{}
	for _, s := range m.cfg.Raft.Servers() {
		known[string(s.ID)], taken[s.Address] = true, true
	}
	for _, s := range m.cfg.Raft.Servers() {
		v := nodes[string(s.ID)]
		switch {
		case v == nil:
			m.cfg.Log.Info("a node leaves Raft", "peer", s.ID)
			m.await(r.RemoveServer(s.ID, 0, time.Second))
		case string(s.Address) != v.Address && !taken[raft.ServerAddress(v.Address)]:
			m.cfg.Log.Info("a node has moved", "peer", s.ID, "from", s.Address, "to", v.Address)
			change := r.AddNonvoter // keeps the vote of one that has it
			if s.Suffrage == raft.Voter {
				change = r.AddVoter
			}
			m.await(change(s.ID, raft.ServerAddress(v.Address), 0, time.Second))
		}
	}
	for id, v := range nodes {
		// A node that comes in another's place may have its address, and waits
		// until that one has left.
		if !known[id] && !taken[raft.ServerAddress(v.Address)] {
			m.cfg.Log.Info("a node joins Raft, without a vote", "peer", id, "address", v.Address)
			m.await(r.AddNonvoter(raft.ServerID(id), raft.ServerAddress(v.Address), 0, time.Second))
		}
	}
}

// await waits for a change of Raft's servers, or for the barrier before it:
// neither has a context of its own.
func (m *Manager) await(f raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- f.Error() }()
	var err error
	select {
	case err = <-done:
	case <-m.cfg.Life.Done():
		return api.ErrStopping
	case <-time.After(api.AnswerTimeout):
		err = client.ErrUnknown
	}
	if err != nil {
		m.cfg.Log.Warn("Raft's servers did not change", "err", err)
	}
	return err
}
