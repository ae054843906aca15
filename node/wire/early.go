package wire

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/fair"
)

// Early lets a leader replicate entries in parallel with its own disk write (Ongaro, "Consensus: Bridging Theory and
// Practice", 10.2.1).
//
// The Raft library still writes first and calls AppendEntries afterwards. If a follower has already confirmed the
// entries by then, Early reports success without sending them again. The library sees confirmations only after its
// own write, so an entry is never committed before it is on the leader's disk.
type Early struct {
	RaftTransport

	mu     sync.Mutex
	others map[raft.ServerID]*follower
}

// follower is the replication state of one peer in one term.
type follower struct {
	term uint64
	has  uint64 // highest index known to match the leader's ledger
	sent []*early
}

// early is a request in flight to a follower.
type early struct {
	last     uint64
	answered chan struct{}
}

// NewEarly wraps a transport.
func NewEarly(t RaftTransport) *Early {
	return &Early{RaftTransport: t, others: map[raft.ServerID]*follower{}}
}

// maxEarly limits the requests queued for one follower, so that an unresponsive peer cannot exhaust memory.
const maxEarly = 4

// Send replicates entries in the background, provided that all preceding entries are confirmed or in flight.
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
	case !resp.Success: // the follower may have lost entries; let Raft find the match point
		delete(e.others, id)
	case last > 0 && (f == nil || f.term != req.Term):
		e.others[id] = &follower{term: req.Term, has: last}
	case last > 0:
		f.has = max(f.has, last)
	}
	return nil
}

// arrived reports whether a follower has confirmed all entries up to the index "last" in the given term. It first
// waits for any relevant requests in flight.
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
