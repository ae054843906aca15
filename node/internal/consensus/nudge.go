package consensus

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/fair"
)

// nudger notifies followers of a commit immediately. Raft would wait up to CommitTimeout, which would delay their
// cosignatures.
type nudger struct {
	mu   sync.Mutex
	busy map[raft.ServerID]bool
	next map[raft.ServerID]*raft.AppendEntriesRequest // latest unsent notification for each follower
}

// Nudge tells each follower that the given entry is committed, by sending an empty AppendEntries. The request's
// PrevLogEntry is that entry, so a follower that lacks it rejects the request. Responses are ignored.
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

// SendEarly lets a leader replicate entries while it is still writing them. The first two arguments are the index
// and term of the preceding entry. On a follower, SendEarly does nothing.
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

// toFollowers calls fn once for each peer, passing a new AppendEntries request. It does nothing unless this node is
// the leader in the term ofTerm.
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
				RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(e.cfg.ID),
					Addr: t.EncodePeer(raft.ServerID(e.cfg.ID), local)},
				Term: term,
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
