package wire_test

import (
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/wire"
)

// spoken is a fake transport that records messages and responds on demand.
type spoken struct {
	wire.RaftTransport
	mu      sync.Mutex
	entries []uint64 // last index of each message, 0 for one without entries
	answers chan error
}

var errRefused = errors.New("refused")

func (s *spoken) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	last := uint64(0)
	if n := len(req.Entries); n > 0 {
		last = req.Entries[n-1].Index
	}
	s.mu.Lock()
	s.entries = append(s.entries, last)
	s.mu.Unlock()
	err := <-s.answers
	resp.Term, resp.Success = req.Term, err == nil
	if err == errRefused {
		return nil
	}
	return err
}

func (s *spoken) heard() []uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.entries)
}

// message returns a request with entries first to last.
func message(term, first, last uint64) *raft.AppendEntriesRequest {
	req := &raft.AppendEntriesRequest{Term: term, PrevLogEntry: first - 1}
	for i := first; i <= last; i++ {
		req.Entries = append(req.Entries, &raft.Log{Index: i, Term: term})
	}
	return req
}

// Entries sent early are not resent, and count as replicated only if the peer acknowledged them.
func TestEarlyEntries(t *testing.T) {
	t.Parallel()
	s := &spoken{answers: make(chan error, 16)}
	e := wire.NewEarly(s)
	raftSends := func(req *raft.AppendEntriesRequest, want bool, heard ...uint64) {
		t.Helper()
		resp := raft.AppendEntriesResponse{}
		err := e.AppendEntries("b", "b:1", req, &resp)
		if got := err == nil && resp.Success; got != want {
			t.Errorf("success is %v (%v)", got, err)
		}
		if got := s.heard(); !slices.Equal(got, heard) {
			t.Errorf("the peer was sent the entries up to %v, want %v", got, heard)
		}
	}
	e.Send("b", "b:1", message(3, 5, 5)) // the peer's position is unknown
	s.answers <- nil
	raftSends(message(3, 1, 5), true, 5)
	e.Send("b", "b:1", message(3, 8, 8)) // the peer lacks the preceding entries
	e.Send("b", "b:1", message(2, 6, 6)) // wrong term

	s.answers <- nil
	e.Send("b", "b:1", message(3, 6, 7))
	raftSends(message(3, 6, 7), true, 5, 7)
	s.answers <- nil
	s.answers <- nil
	e.Send("b", "b:1", message(3, 8, 8))
	e.Send("b", "b:1", message(3, 9, 9)) // depends on a skipped message
	raftSends(message(3, 8, 9), true, 5, 7, 8, 9)

	// Raft resends a lost message and all later entries.
	s.answers <- errors.New("the line is cut")
	e.Send("b", "b:1", message(3, 10, 10))
	e.Send("b", "b:1", message(3, 11, 11))
	s.answers <- nil
	raftSends(message(3, 10, 11), true, 5, 7, 8, 9, 10, 11)

	// A peer that has lost entries rejects the message and is sent them all.
	s.answers <- errRefused
	raftSends(message(3, 12, 12), false, 5, 7, 8, 9, 10, 11, 12)
	s.answers <- nil
	raftSends(message(3, 4, 7), true, 5, 7, 8, 9, 10, 11, 12, 7)

	// The same applies in a new term.
	s.answers <- nil
	raftSends(message(4, 7, 7), true, 5, 7, 8, 9, 10, 11, 12, 7, 7)
}

// The queue for an unresponsive peer is limited.
func TestEarlyEntriesAreBounded(t *testing.T) {
	t.Parallel()
	s := &spoken{answers: make(chan error, 100)}
	e := wire.NewEarly(s)
	s.answers <- nil
	if err := e.AppendEntries("b", "b:1", message(1, 1, 1), new(raft.AppendEntriesResponse)); err != nil {
		t.Fatal(err)
	}
	for i := range uint64(50) {
		e.Send("b", "b:1", message(1, 2+i, 2+i))
	}
	for range 100 - len(s.answers) {
		s.answers <- nil
	}
	if err := e.AppendEntries("b", "b:1", message(1, 2, 51), new(raft.AppendEntriesResponse)); err != nil {
		t.Fatal(err)
	}
	if got := s.heard(); len(got) > 10 || got[len(got)-1] != 51 {
		t.Errorf("the peer was sent the entries up to %v", got)
	}
}
