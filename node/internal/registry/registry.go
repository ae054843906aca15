package registry

import (
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Config holds the sources that a Registry reads.
type Config struct {
	ID          string // this node's ID
	Origin      string
	Founding    *cluster.Founding
	Predecessor *verify.Predecessor // the log from which the current log was recovered, or nil
	// Trusted is a policy that the operator vouches for, or nil. Proofs that end before this policy are rejected.
	Trusted *verify.Policy
	State   *fsm.Machine
	Heads   *heads.Store
	Log     *slog.Logger
	Now     func() time.Time
}

// Registry is a node's view of governance. It is safe for concurrent use.
type Registry struct {
	cfg         Config
	initial     []*verify.Node                   // the nodes in the genesis file
	provisional map[string]bool                  // texts of the policies that a later record of the genesis file replaces
	policies    atomic.Pointer[[]heads.PolicyAt] // every policy that has been in force, oldest first

	accepting sync.Mutex            // held while a proof is compared with its predecessor and stored
	proven    atomic.Pointer[proof] // the most recent proof that was ahead of the local tree, or nil
}

// New returns a registry. Call LoadPolicies before using it.
func New(cfg Config) *Registry {
	reg := &Registry{cfg: cfg, provisional: map[string]bool{}}
	for _, n := range cfg.Founding.Nodes() {
		key := func(field string) verify.Key { return verify.Key{VKey: n.Get(field).Str} }
		reg.initial = append(reg.initial, &verify.Node{
			ID: n.Get("id").Str, Member: n.Get("member").Str, Address: n.Get("address").Str,
			TLS: key("tls_key"), Log: key("log_key"), Cosigner: key("cosigner_key"),
		})
	}
	for _, r := range cfg.Founding.Records {
		if text := verify.PolicyText(r); text != "" && r != cfg.Founding.PolicyRecord() {
			reg.provisional[text] = true
		}
	}
	return reg
}

// wasRegistered reports whether the log has ever registered a node with this ID.
func wasRegistered(a *verify.Authority, id string) bool {
	return a.Arrived() && (a.Governance.Nodes[id] != nil || a.Governance.Gone(id))
}

// Nodes returns a new map of the registered nodes by ID. The nodes come from the local tree, unless AcceptProof has
// accepted a newer proof. Initial nodes that are not in the tree yet come from the genesis file.
func (reg *Registry) Nodes() map[string]*verify.Node {
	if p := reg.provenAhead(); p != nil {
		return maps.Clone(p.governance.Nodes)
	}
	proven := reg.proven.Load()
	published := func(v verify.Gone) bool {
		return reg.cfg.Heads.Bridged(v.Index) || proven != nil && proven.governance.Gone(v.ID)
	}
	nodes := map[string]*verify.Node{}
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		for _, v := range reg.initial {
			if !wasRegistered(a, v.ID) {
				nodes[v.ID] = v
			}
		}
		if !a.Arrived() {
			return // still replaying the predecessor log, whose nodes do not belong to this log
		}
		maps.Copy(nodes, a.Governance.Nodes)
		// A removed node stays in the list until its removal is published. The previous policy may need that node's
		// cosignature, and the node may even be the leader that collects the cosignatures.
		for _, v := range a.Governance.Removed {
			if v.Index > a.Governance.Begins() && !published(v) {
				nodes[v.ID] = v.Node
			}
		}
	})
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
	return nil, fault.New("config", "node."+reg.cfg.ID, "no node with this ID is registered on the log").
		WithHint("check that the genesis file and cluster.toml belong to the same log")
}

// ErrRemoved stops a node that the governors have removed.
var ErrRemoved = fault.New("node_removed", "", "governance has removed this node").
	WithHint("the node cannot be started again; archive or delete its data directory")

// RemovedAt returns the log index of the record that removed this node, if any.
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

// Joining reports whether this node must wait to be added instead of bootstrapping Raft. This is true of nodes that
// are not in the genesis file. It is also true of every node of a recovered log, because datadir.Recover prepares
// that log's first node.
func (reg *Registry) Joining() bool {
	if reg.cfg.Predecessor != nil {
		return true
	}
	for _, v := range reg.initial {
		if v.ID == reg.cfg.ID {
			return false
		}
	}
	return true
}

// RequirePublished returns an error unless a published checkpoint covers the node's registration.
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
		WithHint("`milepost member list` shows the registered nodes; to add one, see docs/guides/operator/operations.md, Add a node")
}

// MissingGenesisRecords lists the bootstrap records that are not on the log yet.
func (reg *Registry) MissingGenesisRecords() (missing []*record.Record) {
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		for _, r := range reg.cfg.Founding.Records {
			var logged bool
			switch r.Type {
			case rectype.LogGenesis:
				logged = a.Arrived()
			case rectype.NodeAdded:
				logged = wasRegistered(a, r.Body.Get("id").Str)
			default:
				logged = a.Members[r.Body.Get("name").Str] != nil
			}
			if !logged {
				missing = append(missing, r)
			}
		}
	})
	return missing
}
