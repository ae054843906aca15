package membership

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/consensus"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/internal/registry"
)

// Config holds the dependencies of a Manager.
type Config struct {
	ID       string // this node's ID
	Address  string // this node's advertised address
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

	// FetchBridge asks the peers for the checkpoint that covers a policy change, and reports success.
	FetchBridge func(ctx context.Context, index uint64) bool
	// CloseStrangers closes Raft connections whose TLS key is no longer registered.
	CloseStrangers func()
	// RotateKeys reloads this node's keys. It is called whenever the node's registration may have changed.
	RotateKeys func()
	// OnRemoved is called when this node's removal is final, just before the node stops.
	OnRemoved func()
}

// Manager changes the Raft configuration. Reconcile and Discover each need a goroutine.
type Manager struct {
	cfg Config
	mu  sync.Mutex // held on the leader during a configuration change or a requested transfer
	// unreached counts the consecutive polls in which most peers could not reach this leader. Only
	// YieldIfUnreachable uses it.
	unreached int
}

// New returns a manager that has not been started.
func New(cfg Config) *Manager { return &Manager{cfg: cfg} }

// reconcileEvery is how often a leader compares Raft's servers with the
// nodes that governance has registered.
const reconcileEvery = 500 * time.Millisecond

// Reconcile applies node additions, moves and removals to the Raft configuration until ctx ends.
//
// A new node joins immediately, as a non-voter, because the checkpoint that covers its registration may need its
// cosignature. For the same reason, a removed node stays until the checkpoint that covers its removal is stored.
func (m *Manager) Reconcile(ctx context.Context) {
	tick := lifecycle.NewTicker(reconcileEvery)
	defer tick.Stop()
	var barrierTerm uint64 // latest term in which this leader has applied all earlier entries
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		m.cfg.CloseStrangers() // disconnects removed nodes and retired keys
		if index, removed := m.cfg.Registry.RemovedAt(); removed {
			// Fetch the checkpoint that covers this node's removal if necessary, because the peers may have
			// disconnected this node before sending it.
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
		// Apply all earlier entries first. Otherwise a new leader could miss recent registrations and wrongly remove
		// those nodes.
		if term := r.CurrentTerm(); term != barrierTerm {
			if m.await(r.Barrier(time.Second)) != nil {
				continue
			}
			barrierTerm = term
		}
		m.reconcileServers()
	}
}

// reconcileServers makes Raft's servers and addresses match the registry. It does not promote or demote any node.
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
			m.cfg.Log.Info("removing peer from Raft", "peer", s.ID)
			m.await(r.RemoveServer(s.ID, 0, time.Second))
		case string(s.Address) != v.Address && !taken[raft.ServerAddress(v.Address)]:
			m.cfg.Log.Info("updating peer address", "peer", s.ID, "from", s.Address, "to", v.Address)
			change := r.AddNonvoter // also updates the address of an existing server
			if s.Suffrage == raft.Voter {
				change = r.AddVoter
			}
			m.await(change(s.ID, raft.ServerAddress(v.Address), 0, time.Second))
		}
	}
	for id, v := range nodes {
		// If a new node reuses the address of the node that it replaces, add it only after the old node has left.
		if !known[id] && !taken[raft.ServerAddress(v.Address)] {
			m.cfg.Log.Info("adding peer to Raft as a non-voter", "peer", id, "address", v.Address)
			m.await(r.AddNonvoter(raft.ServerID(id), raft.ServerAddress(v.Address), 0, time.Second))
		}
	}
}

// await waits for a Raft future, with a timeout, and logs a failure.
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
		m.cfg.Log.Warn("cannot change Raft configuration", "err", err)
	}
	return err
}
