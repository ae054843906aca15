package peers

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/keyring"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/metrics"
	"github.com/milepost-log/milepost/node/internal/registry"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/record"
)

// Raft is the part of the consensus engine that a Tracker reads.
type Raft interface {
	Leads() bool
	Leader() string
	Term() uint64
	Servers() []raft.Server
}

// Config holds the dependencies of a Tracker.
type Config struct {
	ID        string // this node's ID
	Origin    string
	Cluster   *cluster.Cluster
	PollEvery time.Duration // interval between status requests
	Dial      client.DialFunc
	Registry  *registry.Registry
	Keys      *keyring.Ring
	Heads     *heads.Store
	Raft      Raft
	Life      *lifecycle.Group
	Metrics   *metrics.Set
	Log       *slog.Logger
	Now       func() time.Time

	// OnReturn is called on the leader when a peer that missed a cosigning round is available again.
	OnReturn func()
	// AfterPoll is called after all peers were polled, at most once per PollEvery.
	AfterPoll func(context.Context)
}

// Tracker holds this node's knowledge of its peers. It is safe for concurrent use.
type Tracker struct {
	cfg Config

	mu   sync.Mutex
	byID map[string]*peer
}

// peer holds the state for one other node.
type peer struct {
	configured string // address in the local cluster file
	link       *Link  // nil until first use

	status        Status              // result of the latest poll
	polled        bool                // true once the status field has been set
	cosignFailure *cosignFailure      // nil while the peer cosigns
	refused       map[string]*refusal // one entry per error code, so that a flood of bad messages uses no extra memory
}

// New returns a tracker. Connections are opened on first use; Run starts the polling.
func New(cfg Config) *Tracker {
	t := &Tracker{cfg: cfg, byID: map[string]*peer{}}
	for _, entry := range cfg.Cluster.Nodes {
		t.get(entry.ID).configured = entry.Address
	}
	return t
}

// get returns the entry for a peer, creating it if necessary. The caller holds mu.
func (t *Tracker) get(id string) *peer {
	if t.byID[id] == nil {
		t.byID[id] = &peer{refused: map[string]*refusal{}}
	}
	return t.byID[id]
}

// Links returns the connections to all registered peers, sorted by ID.
func (t *Tracker) Links() []*Link {
	nodes := t.cfg.Registry.Nodes()
	t.mu.Lock()
	defer t.mu.Unlock()
	var out []*Link
	for id, v := range nodes {
		if id == t.cfg.ID {
			continue
		}
		p := t.get(id)
		l := p.link
		if l == nil || l.pin != v.TLS.VKey || l.Client.Address != v.Address {
			if l != nil {
				l.end()
			}
			var ctx context.Context
			l = newLink(id, t.Connect(v.Address, v.TLS.VKey).Or(p.configured))
			l.pin = v.TLS.VKey
			ctx, l.end = context.WithCancel(t.cfg.Life.Context())
			p.link = l
			t.cfg.Life.Go(func() { l.run(ctx, t.cfg.Log) })
		}
		out = append(out, l)
	}
	sort.Slice(out, func(i, j int) bool { return out[i].ID < out[j].ID })
	return out
}

// Connect returns a new client, with this node's identity, for the node that has the given address and TLS key.
func (t *Tracker) Connect(address, pin string) *client.Client {
	return client.NewClient(address, pin, t.cfg.Keys.Identity(), t.cfg.Dial)
}

// Clients returns the client of each registered peer by ID.
func (t *Tracker) Clients() map[string]*client.Client {
	all := map[string]*client.Client{}
	for _, l := range t.Links() {
		all[l.ID] = l.Client
	}
	return all
}

// Cosigners returns the connections to the peers that own any of the given cosigner keys.
func (t *Tracker) Cosigners(keys map[string]certs.Verifier) []*Link {
	names := map[string]bool{}
	for _, k := range keys {
		names[k.Name()] = true
	}
	return slices.DeleteFunc(t.Links(), func(p *Link) bool { return !names[record.NodeName(t.cfg.Origin, p.ID)] })
}

// Expedite records that a follower has forwarded a request and needs the next checkpoint without delay.
func (t *Tracker) Expedite(follower string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.get(follower).link; l != nil {
		l.heads.await()
	}
}

// QueryClocks measures how far each responding peer's clock is ahead of the local clock.
func (t *Tracker) QueryClocks(ctx context.Context) []time.Duration {
	var mu sync.Mutex
	var out []time.Duration
	var wg sync.WaitGroup
	for _, p := range t.Links() {
		wg.Go(func() {
			if d, err := p.Client.Ahead(ctx, t.cfg.Now); err == nil {
				mu.Lock()
				out = append(out, d)
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return out
}

// FallbackAddress looks up the node with the given Raft address, and returns that node's address from the cluster
// file. The fallback is needed when all nodes move at the same time, because Raft's addresses can be updated only
// after a leader has been elected.
func (t *Tracker) FallbackAddress(addr raft.ServerAddress) string {
	if v := t.cfg.Registry.NodeAt(addr, t.cfg.Raft.Servers()); v != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		return t.get(v.ID).configured
	}
	return ""
}

// PinsAt returns the TLS keys accepted from the node at a Raft address.
func (t *Tracker) PinsAt(addr raft.ServerAddress) []string {
	if v := t.cfg.Registry.NodeAt(addr, t.cfg.Raft.Servers()); v != nil {
		return t.cfg.Registry.RaftPins(v)
	}
	return nil
}

// IDs returns the sorted IDs of the other nodes.
func (t *Tracker) IDs() []string {
	nodes := t.cfg.Registry.Nodes()
	delete(nodes, t.cfg.ID)
	return slices.Sorted(maps.Keys(nodes))
}

// Link returns the connection to a peer, or nil if there is no such peer.
func (t *Tracker) Link(id string) *Link {
	for _, l := range t.Links() {
		if l.ID == id {
			return l
		}
	}
	return nil
}

// Leader returns the connection to the leader, or nil if no other node is known to lead.
func (t *Tracker) Leader() *Link { return t.Link(t.cfg.Raft.Leader()) }

// Reach requests a peer's progress for the election guard. reach is nil on failure.
func (t *Tracker) Reach(ctx context.Context, id string) (reach *setback.Reach, older bool) {
	if l := t.Link(id); l != nil {
		return l.Client.Reach(ctx)
	}
	return nil, false
}

// Disconnect drops all links. Later calls create new ones, with the node's current TLS identity.
func (t *Tracker) Disconnect() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.byID {
		if p.link != nil {
			p.link.end()
			p.link.Client.Close()
			p.link = nil
		}
	}
}
