package cluster

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Nodes returns the registrations of the log's initial nodes. A genesis record has space for about six nodes, so the
// genesis file of a larger cluster registers the others with node.added records.
func (f *Founding) Nodes() []jcs.Value {
	nodes := slices.Clone(f.Genesis.Body.Get("nodes").List)
	for _, r := range f.Records {
		if r.Type == rectype.NodeAdded {
			nodes = append(nodes, r.Body)
		}
	}
	return nodes
}

// PolicyRecord returns the file's last governance record. Its trust policy lists all the initial nodes.
func (f *Founding) PolicyRecord() *record.Record {
	for _, r := range slices.Backward(f.Records) {
		if r.Type == rectype.NodeAdded {
			return r
		}
	}
	return f.Genesis
}

// NextNode drafts the registration of the next node of the cluster file that f lacks, or returns nil if f is complete.
// Once the governors have signed the draft, append it to the genesis proposal and call Founded again. Registrations
// cannot be drafted in advance, because each contains the hash of the previous record including its signatures.
func (f *Founding) NextNode(c *Cluster, requests []*Request, now time.Time) (*record.Proposed, error) {
	founding := f.Genesis.Body.Get("founding")
	g := newGenesis(c, founding, requests, governorKeys(founding), now)
	registered := f.Nodes()
	pending, err := g.registrations(registered)
	if err != nil || len(pending) == 0 {
		return nil, err
	}
	return g.addition(registered, pending, f.PolicyRecord().Hash)
}

// registrations returns the fields and proofs of possession of each node in the cluster file that is not registered
// yet. Voters come first, and nodes of the same kind are sorted by ID.
func (g *genesis) registrations(registered []jcs.Value) ([]jcs.Value, error) {
	var voters, others []jcs.Value
	for _, n := range g.c.Nodes {
		if slices.ContainsFunc(registered, func(v jcs.Value) bool { return v.Get("id").Str == n.ID }) {
			continue
		}
		q, err := g.request(AskNode, n.ID, n.Details())
		if err != nil {
			return nil, err
		}
		if len(q.Keys) != len(requestUses[AskNode]) {
			return nil, g.differs(q, "keys", ": a new node needs a log key, a cosigner key and a TLS key")
		}
		if n.Votes {
			voters = append(voters, q.Body())
		} else {
			others = append(others, q.Body())
		}
	}
	return append(sortedByID(voters), sortedByID(others)...), nil
}

func sortedByID(nodes []jcs.Value) []jcs.Value {
	return slices.SortedFunc(slices.Values(nodes), func(a, b jcs.Value) int {
		return strings.Compare(a.Get("id").Str, b.Get("id").Str)
	})
}

// addition drafts the node.added record for the first pending node.
func (g *genesis) addition(registered, pending []jcs.Value, previous [32]byte) (*record.Proposed, error) {
	body := pending[0].With("prev", jcs.Text(verify.Hex(previous))).
		With("policy", g.policy(slices.Concat(registered, pending[:1]), pending[1:]))
	p, err := g.propose(rectype.NodeAdded, record.Governance, body, g.c.Governs.Threshold)
	if fault.Code(err) == "too_large" {
		return nil, limits.PolicyTooLarge(err)
	}
	return p, err
}

// policy returns the lines of the default policy for the registered nodes. It also lists the log keys of pending
// voters, because any voter may become the first leader, whose checkpoint must satisfy every policy in the file. The
// last policy has the chosen quorum.
func (g *genesis) policy(registered, pending []jcs.Value) jcs.Value {
	var logs, cosigners []string
	for _, n := range registered {
		logs, cosigners = append(logs, n.Get("log_key").Str), append(cosigners, n.Get("cosigner_key").Str)
	}
	for _, n := range pending {
		if entry, err := g.c.Node(n.Get("id").Str); err == nil && entry.Votes {
			logs = append(logs, n.Get("log_key").Str)
		}
	}
	lines := strings.Split(strings.TrimSuffix(verify.NewPolicy(logs, cosigners...), "\n"), "\n")
	if len(pending) == 0 {
		lines = g.c.withQuorum(lines)
	}
	return jcs.Texts(lines)
}
