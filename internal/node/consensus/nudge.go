package consensus

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/fair"
)

// nudger tells followers at once what is committed. Otherwise they would
// learn it with the next AppendEntries, up to CommitTimeout later, and their
// cosignatures would come that late.
type nudger struct {
	mu   sync.Mutex
	busy map[raft.ServerID]bool
	next map[raft.ServerID]*raft.AppendEntriesRequest // newest wins
}

// Nudge sends every peer an empty AppendEntries that says that the entry
// just committed is. Its previous entry is that same entry, with that
// entry's own term, so that a follower which lacks it merely refuses; zeroes
// would be a heartbeat. The reply is of no interest.
func (e *Engine) Nudge(last *raft.Log) {
	run := e.current.Load()
	if run == nil {
		return
	}
	e.toFollowers(run, last.Term, func(s raft.Server, req *raft.AppendEntriesRequest) {
		req.PrevLogEntry, req.PrevLogTerm, req.LeaderCommitIndex = last.Index, last.Term, last.Index
		e.nudges.send(run.transport, s, req)
	})
}

// SendEarly is told of the entries that this node is about to store. If it leads,
// the others store them at the same time; if it follows, it checks their signatures.
func (e *Engine) SendEarly(before, term uint64, logs []*raft.Log) {
	run := e.current.Load()
	if run == nil {
		return
	}
	e.toFollowers(run, logs[0].Term, func(s raft.Server, req *raft.AppendEntriesRequest) {
		req.PrevLogEntry, req.PrevLogTerm, req.LeaderCommitIndex, req.Entries = before, term, run.raft.CommitIndex(), logs
		run.early.Send(s.ID, s.Address, req)
	})
}

// toFollowers calls fn with each other node, and with the beginning of what the
// leader of a term may tell it, if this node is that.
func (e *Engine) toFollowers(run *instance, ofTerm uint64, fn func(raft.Server, *raft.AppendEntriesRequest)) {
	r, t := run.raft, run.transport
	term := r.CurrentTerm()
	if r.State() != raft.Leader || r.CurrentTerm() != term || term != ofTerm {
		return
	}
	local := raft.ServerAddress(e.cfg.Address)
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if string(s.ID) != e.cfg.ID {
			fn(s, &raft.AppendEntriesRequest{
				RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(e.cfg.ID), Addr: t.EncodePeer(raft.ServerID(e.cfg.ID), local)},
				Term:      term,
			})
		}
	}
}

func (g *nudger) send(t raft.Transport, s raft.Server, req *raft.AppendEntriesRequest) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.busy == nil {
		g.busy, g.next = map[raft.ServerID]bool{}, map[raft.ServerID]*raft.AppendEntriesRequest{}
	}
	g.next[s.ID] = req
	if g.busy[s.ID] {
		return
	}
	g.busy[s.ID] = true
	fair.Go(func() {
		for {
			g.mu.Lock()
			req := g.next[s.ID]
			delete(g.next, s.ID)
			if req == nil {
				g.busy[s.ID] = false
				g.mu.Unlock()
				return
			}
			g.mu.Unlock()
			var resp raft.AppendEntriesResponse
			t.AppendEntries(s.ID, s.Address, req, &resp)
		}
	})
}
