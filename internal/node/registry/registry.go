package registry

import (
	"log/slog"
	"maps"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Config holds the sources that a Registry reads.
type Config struct {
	ID          string // this node
	Origin      string
	Founding    *cluster.Founding
	Predecessor *verify.Predecessor // log from which this one was recovered, or nil
	State       *fsm.Machine
	Heads       *heads.Store
	Log         *slog.Logger
	Now         func() time.Time
}

// Registry is a node's view of governance. It is safe for concurrent use.
type Registry struct {
	cfg      Config
	policies atomic.Pointer[[]heads.PolicyAt] // every policy that has been in force, oldest first
	proven   atomic.Pointer[provenNodes]
}

// New returns a registry. Call LoadPolicies before using it.
func New(cfg Config) *Registry { return &Registry{cfg: cfg} }

// Nodes lists the nodes by id, as the log has them. Before the log is there
// they come from the genesis. A node that was down may have been shown a proof of
// newer ones: then they come from that.
func (reg *Registry) Nodes() map[string]*verify.Node {
	if l := reg.provenAhead(); l != nil {
		return maps.Clone(l.Nodes)
	}
	nodes := map[string]*verify.Node{}
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		if !a.Arrived() {
			return // the nodes of a predecessor are none of this log's
		}
		maps.Copy(nodes, a.Governance.Nodes)
		// Until a head that covers its removal is kept, a node is one still:
		// the quorum of before counts it, and it may be the leader that
		// gathers that quorum.
		for _, v := range a.Governance.Removed {
			if v.Index > a.Governance.Begins() && !reg.cfg.Heads.Bridged(v.Index) {
				nodes[v.ID] = v.Node
			}
		}
	})
	if len(nodes) == 0 {
		for _, g := range reg.cfg.Founding.Genesis.Body.Get("nodes").List {
			id := g.Get("id").Str
			nodes[id] = &verify.Node{
				ID: id, Member: g.Get("member").Str, Address: g.Get("address").Str, TLS: verify.Key{VKey: g.Get("tls_key").Str},
				Log: verify.Key{VKey: g.Get("log_key").Str}, Cosigner: verify.Key{VKey: g.Get("cosigner_key").Str},
			}
		}
	}
	return nodes
}

// Self returns this node's registration. It returns nil for a joining node that has not replicated its own
// registration yet.
func (reg *Registry) Self() (*verify.Node, error) {
	if self := reg.Nodes()[reg.cfg.ID]; self != nil {
		return self, nil
	}
	if _, removed := reg.RemovedAt(); removed {
		return nil, ErrRemoved
	}
	if reg.Joining() {
		return nil, nil
	}
	return nil, fault.New("config", "node."+reg.cfg.ID, "the log knows no node of this id").
		WithHint("the founding file and cluster.toml must belong together")
}

// ErrRemoved stops a node that the governors have removed.
var ErrRemoved = fault.New("node_removed", "", "governance has removed this node").
	WithHint("keep its data directory as a copy, or delete it; it can't be started as a node again")

// RemovedAt is the log index of the record that removed this node, if one did.
func (reg *Registry) RemovedAt() (index uint64, removed bool) {
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		if a.Governance == nil {
			return
		}
		for _, v := range a.Governance.Removed {
			if v.ID == reg.cfg.ID {
				index, removed = v.Index, true
			}
		}
	})
	return index, removed
}

// Joining reports whether this node is none of the founding ones: it then
// waits to be brought up to date, and begins no Raft of its own. In a log that
// goes on from another one only the seed has anything to begin with, which
// Recover gave it.
func (reg *Registry) Joining() bool {
	if reg.cfg.Predecessor != nil {
		return true
	}
	for _, g := range reg.cfg.Founding.Genesis.Body.Get("nodes").List {
		if g.Get("id").Str == reg.cfg.ID {
			return false
		}
	}
	return true
}

// RequirePublished refuses a node that governance has not registered, or has not
// yet under a published head.
func (reg *Registry) RequirePublished(id string) (err error) {
	_, published, _ := reg.cfg.Heads.State()
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		v := (*verify.Node)(nil)
		if a.Governance != nil {
			v = a.Governance.Nodes[id]
		}
		switch {
		case v == nil:
			err = UnknownNode(id)
		case max(v.Log.Index, v.Cosigner.Index, v.TLS.Index) >= published:
			err = api.ErrLate
		}
	})
	return err
}

// UnknownNode returns the error for a node ID that is not registered.
func UnknownNode(id string) error {
	return fault.New("node_unknown", "", "governance has registered no node "+id).
		WithHint("`milepost member list` shows the nodes there are; to add one: docs/operations.md, Add a node")
}

// MissingGenesisRecords lists the founding records that are not on the log yet.
func (reg *Registry) MissingGenesisRecords() (missing []*record.Record) {
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		for _, r := range reg.cfg.Founding.Records {
			if r.Type == "log.genesis/1" && !a.Arrived() || r.Type != "log.genesis/1" && a.Members[r.Body.Get("name").Str] == nil {
				missing = append(missing, r)
			}
		}
	})
	return missing
}

// provenNodes are the nodes of a head that this node's own tree has not
// reached.
type provenNodes struct {
	size uint64 // of that head's tree
	*verify.Governance
}

// provenAhead is what this node was shown last, or nil if its own tree has
// come as far.
func (reg *Registry) provenAhead() *provenNodes {
	s := reg.proven.Load()
	if s == nil {
		return nil
	}
	if newest, _, _ := reg.cfg.Heads.State(); newest >= s.size {
		return nil
	}
	return s
}

// AcceptProof believes a proof file of the governance history under the
// policy in force here, or what that leads to. Codes: node_removed if this
// node is none any more, behind if this node's own tree is as far, and those
// of verify.Verify.
func (reg *Registry) AcceptProof(data []byte) error {
	r := verify.Verify(data, verify.Options{Policy: reg.Policy(), Now: reg.cfg.Now(), Subject: record.Governance})
	if r.Failure != nil {
		return r.Failure
	}
	newest, _, _ := reg.cfg.Heads.State()
	if before := reg.proven.Load(); before != nil {
		newest = max(newest, before.size)
	}
	switch {
	case r.Size <= newest:
		return api.ErrLate
	case r.Governance.Gone(reg.cfg.ID):
		return ErrRemoved
	}
	reg.cfg.Log.Info("the nodes of now, by a proof that is ahead of this node's tree", "size", r.Size)
	reg.proven.Store(&provenNodes{r.Size, r.Governance})
	return nil
}
