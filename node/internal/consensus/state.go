package consensus

import (
	"github.com/hashicorp/raft"
)

// Raft returns the running instance, or nil. Do not retain it: the engine may replace it at any time.
func (e *Engine) Raft() *raft.Raft {
	if run := e.current.Load(); run != nil {
		return run.raft
	}
	return nil
}

// Leads reports whether this node is the leader.
func (e *Engine) Leads() bool {
	r := e.Raft()
	return r != nil && r.State() == raft.Leader
}

// Leader returns the leader's ID, or "" if none is known.
func (e *Engine) Leader() string {
	r := e.Raft()
	if r == nil {
		return ""
	}
	_, id := r.LeaderWithID()
	return string(id)
}

// Servers returns the latest Raft configuration known to this node.
func (e *Engine) Servers() []raft.Server {
	r := e.Raft()
	if r == nil {
		return nil
	}
	return r.GetConfiguration().Configuration().Servers
}

// Server looks up a node in the latest Raft configuration.
func (e *Engine) Server(id string) (raft.Server, bool) {
	for _, s := range e.Servers() {
		if string(s.ID) == id {
			return s, true
		}
	}
	return raft.Server{}, false
}

// CommitIndex returns the highest index known to be committed. Unlike Raft's own value, it survives a Raft restart.
func (e *Engine) CommitIndex() uint64 {
	if run := e.current.Load(); run != nil {
		for c := run.raft.CommitIndex(); ; {
			known := e.committed.Load()
			if c <= known || e.committed.CompareAndSwap(known, c) {
				break
			}
		}
	}
	return e.committed.Load()
}

// Term returns the current term, or 0 while Raft is stopped.
func (e *Engine) Term() uint64 {
	if r := e.Raft(); r != nil {
		return r.CurrentTerm()
	}
	return 0
}
