package consensus

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/node/store"
)

// history checks the safety invariants as the nodes act.
type history struct {
	t *testing.T

	mu           sync.Mutex
	leaders      map[uint64]string // maps each term to its leader
	roots        map[uint64]string // maps each tree size to its root
	acknowledged []string
	violated     bool // only the first violation is reported
}

func (h *history) violation(format string, args ...any) {
	if !h.violated {
		h.violated = true
		h.t.Errorf(format, args...)
	}
}

// actsAsLeader records that a node sent AppendEntries or created an entry in a term.
func (h *history) actsAsLeader(id string, term uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if other, ok := h.leaders[term]; ok && other != id {
		h.violation("two leaders in term %d: %s and %s", term, other, id)
	}
	h.leaders[term] = id
}

func (h *history) reachesRoot(size uint64, root []byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if other, ok := h.roots[size]; ok && other != string(root) {
		h.violation("two roots at size %d: %x and %x", size, other, root)
	}
	h.roots[size] = string(root)
}

func (h *history) acknowledge(leaf string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.acknowledged = append(h.acknowledged, leaf)
}

// isContainedIn reports whether a tree holds every acknowledged write.
func (h *history) isContainedIn(tree *merkleState) bool {
	tree.mu.Lock()
	defer tree.mu.Unlock()
	h.mu.Lock()
	defer h.mu.Unlock()
	return !slices.ContainsFunc(h.acknowledged, func(leaf string) bool { return !tree.leaves[leaf] })
}

// merkleState is a state machine that appends each entry to an RFC 6962 tree. Like tree.db, it survives restarts.
type merkleState struct {
	raft.FSM // the snapshot methods are never called
	node     *simNode

	mu      sync.Mutex
	tree    *compact.Range
	leaves  map[string]bool
	applied store.Applied
}

func newMerkleState(n *simNode) *merkleState {
	factory := &compact.RangeFactory{Hash: rfc6962.DefaultHasher.HashChildren}
	return &merkleState{
		node: n, tree: factory.NewEmptyRange(0), leaves: map[string]bool{},
		applied: store.Applied{Configuration: n.cluster.servers, ConfigurationIndex: 1},
	}
}

func (s *merkleState) Apply(entry *raft.Log) any {
	s.node.engine.Load().Nudge(entry)
	s.mu.Lock()
	defer s.mu.Unlock()
	appendErr := s.tree.Append(rfc6962.DefaultHasher.HashLeaf(entry.Data), nil)
	root, err := s.tree.GetRootHash(nil)
	if err := errors.Join(appendErr, err); err != nil {
		s.node.cluster.t.Error(err)
	}
	s.node.cluster.history.reachesRoot(s.tree.End(), root)
	s.leaves[string(entry.Data)] = true
	s.applied.Index, s.applied.Term = entry.Index, entry.Term
	s.node.ledger.NoteApplied(entry.Index)
	return nil
}

func (s *merkleState) position() store.Applied {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.applied
}
