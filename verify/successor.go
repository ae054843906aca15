package verify

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Predecessor is an earlier log that a new log, the successor, continues. The successor begins with the
// predecessor's first Size leaves, followed by a new genesis record.
type Predecessor struct {
	Origin string `json:"origin"`
	Size   uint64 `json:"size"`
	Root   string `json:"root"` // root hash at Size, hex
	Time   int64  `json:"time"` // log time of the successor's genesis, ms
	// Closed is true if the governors closed the predecessor. In that case the predecessor cannot have accepted
	// records that the successor lacks.
	Closed bool `json:"closed,omitempty"`
}

// NewSuccessor returns an empty Authority for a log that continues other logs. It accepts the records of each
// predecessor, followed by the genesis with the given origin. Until that genesis is applied, Authority.Origin is the
// origin of the most recent genesis.
func NewSuccessor(origin string) *Authority {
	a := NewAuthority("")
	a.heir = origin
	return a
}

// Arrived reports whether the log's own genesis has been applied.
func (a *Authority) Arrived() bool { return a.Governance != nil && a.heir == "" }

// Begins returns the log index of this log's own genesis record. This is the size of the newest predecessor, or 0 if
// there is no predecessor.
func (g *Governance) Begins() uint64 {
	if n := len(g.Predecessors); n > 0 {
		return g.Predecessors[n-1].Size
	}
	return 0
}

// PredecessorOf returns the predecessor named in a genesis, or nil.
func PredecessorOf(r *record.Record) *Predecessor {
	p := r.Body.Get("predecessor")
	if r.Type != rectype.LogGenesis || p.Kind == 0 {
		return nil
	}
	return &Predecessor{Origin: p.Get("origin").Str, Size: uint64(p.Get("size").Int), Root: p.Get("root").Str}
}

// CheckRoot compares the predecessor's root with the root of all leaves before the genesis. A mismatch has the error
// code "predecessor". Nodes and audits call CheckRoot in addition to Check. Verifiers cannot call it, because a
// proof file does not contain those leaves.
func (p *Predecessor) CheckRoot(root [32]byte) error {
	if have := Hex(root); have != p.Root {
		return fault.New("predecessor", "body.predecessor.root", fmt.Sprintf("the leaves before the genesis have the root %s, not %s", have, p.Root))
	}
	return nil
}

// CheckGenesis validates a genesis in isolation: its origin, founders' signatures, node keys and policy.
// Authority.Check validates its position.
func CheckGenesis(r *record.Record, sigOK SigCheck) error {
	founding := r.Body.Get("founding")
	if r.Type != rectype.LogGenesis || !record.FitsOrigin(r.Origin, founding) {
		return fault.New("genesis_origin", "body.founding", "the record is not a genesis that hashes to "+r.Origin)
	}
	founders, err := governorsOf(founding, Place{})
	if err != nil {
		return err
	}
	signed := 0
	for _, s := range r.Sigs {
		g := governorOf(founders, s)
		if g == nil {
			continue // the signer may be a governor of the predecessor log
		}
		if !sigOK(g.Key.Public, []byte(r.Text), s.Bytes) {
			return fault.New("signature", "", fmt.Sprintf("the signature by governor %s does not match the record", s.Name))
		}
		signed++
	}
	if signed != len(founders) {
		return fault.New("threshold", "", fmt.Sprintf("a genesis must be signed by all %d founders, but is signed by %d", len(founders), signed))
	}
	return NewAuthority(r.Origin).checkRegistration(r, Place{})
}

// ownOrigin reports whether origin belongs to this log or a predecessor.
func (a *Authority) ownOrigin(origin string) bool {
	return origin == a.Origin || a.Governance != nil && slices.ContainsFunc(a.Governance.Predecessors, func(p Predecessor) bool { return p.Origin == origin })
}

// checkSuccession validates a genesis record that continues the current log. All governors of the new log must sign
// it. It also needs signatures from exactly enough governors of the previous log to reach that log's threshold.
// Surplus signatures are rejected, as they are on other governance records.
func (a *Authority) checkSuccession(r *record.Record, at Place, founders []Governor, sigOK SigCheck) error {
	g, p := a.Governance, PredecessorOf(r)
	switch {
	case p == nil:
		return fault.New("genesis_place", "", "the log already has a genesis")
	case !r.Body.Has("seed"):
		return fault.New("predecessor", "body.seed", "the genesis names no seed node")
	case p.Origin != a.Origin:
		return fault.New("predecessor", "body.predecessor.origin", fmt.Sprintf("the genesis continues %s, but the preceding leaves belong to %s", p.Origin, a.Origin))
	case p.Size != at.Index:
		return fault.New("predecessor", "body.predecessor.size", fmt.Sprintf("the genesis continues from size %d, but is at log index %d", p.Size, at.Index))
	case g.Closed != "" && g.Closed != r.Origin:
		return fault.New("log_closed", "", "the predecessor is closed; its successor is "+g.Closed)
	}
	if got := r.Body.Get("prev").Str; got != g.Last {
		return fault.New("prev", "body.prev", fmt.Sprintf("the newest record of this history is %s, not %s", orNone(g.Last), orNone(got)))
	}
	both := 0
	signers := slices.Clone(founders)
	for i := range founders {
		f := &founders[i]
		if a.governor(f.Name, f.Key.VKey) != nil {
			both++
		} else if a.used[string(f.Key.Public)] || a.used[f.Name+"+"+f.Key.ID] {
			return fault.New("key_reused", "body.founding", fmt.Sprintf("key %s of %s was registered before; a key is registered once, for one use", f.Key.ID, f.Name))
		}
	}
	for _, old := range g.Governors {
		if !slices.ContainsFunc(founders, func(f Governor) bool { return f.Name == old.Name }) {
			signers = append(signers, old)
		}
	}
	slices.SortFunc(signers, func(x, y Governor) int { return strings.Compare(x.Name, y.Name) })
	if want := len(founders) + max(0, g.Threshold-both); len(r.Sigs) != want {
		return fault.New("threshold", "", fmt.Sprintf("all %d founders and %d previous governors must sign, and %d signers count as both: expected %d signatures, got %d",
			len(founders), g.Threshold, both, want, len(r.Sigs)))
	}
	for _, f := range founders {
		if !slices.ContainsFunc(r.Sigs, func(s certs.Sig) bool { return s.Name == f.Name }) {
			return fault.New("threshold", "", "a genesis must be signed by all founders; "+f.Name+" is missing")
		}
	}
	if err := signedBy(r, signers, sigOK); err != nil {
		return err
	}
	if got := r.Body.Get("feature_level").Int; got < g.Level {
		return fault.New("feature_level", "body.feature_level", fmt.Sprintf("the predecessor is at feature level %d", g.Level))
	}
	if err := g.checkRules(r.Body.Get("rules"), "body.rules"); err != nil {
		return err
	}
	for _, n := range r.Body.Get("nodes").List {
		if id := n.Get("id").Str; g.Nodes[id] != nil || g.Gone(id) {
			return fault.New("node_exists", "body.nodes", "a node "+id+" was added before, and ids are never used again").
				WithHint("the node may have voted and cosigned: give it a new ID and new keys")
		}
	}
	return a.checkRegistration(r, at)
}

// succeed replaces the predecessor's governors, nodes, rules and policy with those in a genesis. Members and the set
// of used keys are retained.
func (a *Authority) succeed(r *record.Record, at Place) {
	old, next := a.Governance, opened(r, at)
	for i, g := range next.Governors {
		if same := a.governor(g.Name, g.Key.VKey); same != nil {
			next.Governors[i] = *same
		}
	}
	a.Governance = next
	next.Policies, next.Removed, next.Former = old.Policies, old.Removed, old.Former
	for _, g := range old.Governors {
		if a.governor(g.Name, g.Key.VKey) == nil {
			a.retire(g.Name, g.Key, r, at, "retired")
		}
	}
	for _, id := range slices.Sorted(maps.Keys(old.Nodes)) {
		n := old.Nodes[id]
		for _, use := range nodeUses {
			a.retire(a.keyName(id, use), *n.key(use), r, at, "retired")
		}
		next.Removed = append(next.Removed, Gone{n, at.Index})
	}
	p := PredecessorOf(r)
	p.Time, p.Closed = at.Time, old.Closed != ""
	next.Predecessors = append(slices.Clone(old.Predecessors), *p)
}

// Continues returns one sentence for each predecessor, oldest first.
func (g *Governance) Continues() (sentences []string) {
	for _, p := range g.Predecessors {
		day := time.UnixMilli(p.Time).UTC().Format(time.DateOnly)
		if p.Closed {
			sentences = append(sentences, fmt.Sprintf("the log continues %s, closed at size %d and continued on %s", p.Origin, p.Size, day))
			continue
		}
		sentences = append(sentences, fmt.Sprintf("the log continues %s, recovered at size %d on %s: records that were acknowledged there beyond that size may be missing",
			p.Origin, p.Size, day))
	}
	return sentences
}
