package consensus

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// crashingStore discards all writes after the first few.
type crashingStore struct {
	raft.StableStore
	writesLeft int
}

func (s *crashingStore) Set(key, val []byte) error {
	if s.writesLeft--; s.writesLeft < 0 {
		return nil
	}
	return s.StableStore.Set(key, val)
}

func (s *crashingStore) SetUint64(key []byte, val uint64) error {
	if s.writesLeft--; s.writesLeft < 0 {
		return nil
	}
	return s.StableStore.SetUint64(key, val)
}

// No crash may leave a vote for the previous candidate in the new term (hashicorp/raft#661).
func TestCrashWhileVoting(t *testing.T) {
	for writes, want := range map[int]string{2: "old in 1", 3: "new in 1", 4: "new in 2"} {
		s := &stableStore{StableStore: &crashingStore{raft.NewInmemStore(), writes}}
		for i, candidate := range []string{"old", "new"} {
			s.SetUint64([]byte(voteTermKey), uint64(i+1))
			s.Set([]byte(voteCandidateKey), []byte(candidate))
		}
		term, _ := s.GetUint64([]byte(voteTermKey))
		candidate, _ := s.Get([]byte(voteCandidateKey))
		if got := fmt.Sprintf("%s in %d", candidate, term); got != want {
			t.Errorf("crash after %d writes: vote for %s, want %s", writes, got, want)
		}
	}
}

// stableStore relies on the order in which the library writes a vote.
func TestVotesReachTheLedger(t *testing.T) {
	simulate(t, 3, time.Second, func(c *simCluster) {
		for _, id := range c.voters {
			c.makeLeader(id)
			term, _ := c.nodes[id].ledger.GetUint64([]byte(voteTermKey))
			candidate, _ := c.nodes[id].ledger.Get([]byte(voteCandidateKey))
			if want := c.engine(id).Term(); term != want || string(candidate) != id {
				c.t.Errorf("stored vote for %s in term %d, want %s in term %d", candidate, term, id, want)
			}
		}
	})
}

// fullStore fails every write of a term.
type fullStore struct{ raft.StableStore }

func (fullStore) SetUint64([]byte, uint64) error { return syscall.ENOSPC }

// The cause must survive the end of Raft's goroutine, so that a node that starts on a full disk reports disk_full.
func TestFailedWriteRetainsItsCause(t *testing.T) {
	s, ended := &stableStore{StableStore: fullStore{}}, make(chan struct{})
	go func() {
		defer close(ended)
		s.SetUint64([]byte("CurrentTerm"), 0)
		t.Error("Raft's goroutine continued after a failed write")
	}()
	<-ended
	if s.failure != syscall.ENOSPC {
		t.Errorf("failure = %v, want %v", s.failure, syscall.ENOSPC)
	}
}
