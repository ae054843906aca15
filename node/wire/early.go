package wire

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/fair"
)

// Early sends the others what a leader has to store while its own disk writes
// it. That is as safe as to wait: an entry counts as stored where it is (Ongaro,
// "Consensus: Bridging Theory and Practice", 10.2.1). Raft does not know of it.
// It writes the entries, then sends them, and only then counts anybody: who has
// them by then is not sent them again, and Raft gets his answer at once. So it
// commits nothing that is not on the leader's own disk.
type Early struct {
	RaftTransport

	mu     sync.Mutex
	others map[raft.ServerID]*follower
}

// follower is another node as the leader of a term knows it.
type follower struct {
	term uint64
	has  uint64 // the index up to which its ledger is this one's
	sent []*early
}

// early are entries under way to a follower.
type early struct {
	last     uint64
	answered chan struct{}
}

// NewEarly returns a transport that speaks by another one.
func NewEarly(t RaftTransport) *Early {
	return &Early{RaftTransport: t, others: map[raft.ServerID]*follower{}}
}

// maxEarly batches are under way to a follower at a time: where nobody answers
// for a while they would take up more and more memory.
const maxEarly = 4

// Send sends entries early if the follower has all before them, or is being
// sent that.
func (e *Early) Send(id raft.ServerID, at raft.ServerAddress, req *raft.AppendEntriesRequest) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f := e.others[id]
	if f == nil || f.term != req.Term {
		return
	}
	next, before := f.has, (*early)(nil)
	if n := len(f.sent); n > 0 {
		before = f.sent[n-1]
		next = before.last
	}
	if next != req.PrevLogEntry || len(f.sent) == maxEarly {
		return
	}
	m := &early{req.Entries[len(req.Entries)-1].Index, make(chan struct{})}
	f.sent = append(f.sent, m)
	fair.Go(func() {
		if before != nil {
			<-before.answered
		}
		ok := e.confirmed(f) == req.PrevLogEntry
		if ok {
			var resp raft.AppendEntriesResponse
			err := e.RaftTransport.AppendEntries(id, at, req, &resp)
			ok = err == nil && resp.Success
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		if ok {
			f.has = max(f.has, m.last)
		}
		f.sent = f.sent[1:]
		close(m.answered)
	})
}

func (e *Early) confirmed(f *follower) uint64 {
	e.mu.Lock()
	defer e.mu.Unlock()
	return f.has
}

// AppendEntries implements raft.Transport.
func (e *Early) AppendEntries(id raft.ServerID, at raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	last := uint64(0)
	if n := len(req.Entries); n > 0 {
		last = req.Entries[n-1].Index
		if e.arrived(id, req.Term, last) {
			*resp = raft.AppendEntriesResponse{RPCHeader: req.RPCHeader, Term: req.Term, LastLog: last, Success: true}
			return nil
		}
	}
	if err := e.RaftTransport.AppendEntries(id, at, req, resp); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	switch f := e.others[id]; {
	case !resp.Success: // it may have lost entries: Raft looks for where it stands
		delete(e.others, id)
	case last > 0 && (f == nil || f.term != req.Term):
		e.others[id] = &follower{term: req.Term, has: last}
	case last > 0:
		f.has = max(f.has, last)
	}
	return nil
}

// arrived waits for what is under way, and reports whether a follower has said
// in this term that it has the entries up to last.
func (e *Early) arrived(id raft.ServerID, term, last uint64) bool {
	e.mu.Lock()
	f := e.others[id]
	if f == nil || f.term != term {
		e.mu.Unlock()
		return false
	}
	var under *early
	for _, m := range f.sent {
		if under = m; m.last >= last {
			break
		}
	}
	e.mu.Unlock()
	if under != nil {
		<-under.answered
	}
	return e.confirmed(f) >= last
}
