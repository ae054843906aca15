package consensus

import (
	"runtime"

	"github.com/hashicorp/raft"
)

// Keys under which the library stores its latest vote.
const (
	voteTermKey      = "LastVoteTerm"
	voteCandidateKey = "LastVoteCand"
)

// stableStore persists Raft's term and vote. Only Raft's main loop uses it.
//
// The library writes a vote's term before its candidate (hashicorp/raft#661). A crash between the two writes would
// pair the new term with the previous candidate. Raft would then vote for that candidate without comparing logs.
// stableStore reverses the order, so that a crash can only alter the vote of a term that has already ended.
type stableStore struct {
	raft.StableStore
	onTerm   func(term uint64) // called once a term is on disk, before Raft votes in it
	voteTerm uint64            // term of the vote being written
	failure  error             // the write error that ended the calling goroutine
}

func (s *stableStore) Set(key, val []byte) error {
	s.exitOnError(s.StableStore.Set(key, val))
	if string(key) == voteCandidateKey {
		s.exitOnError(s.StableStore.SetUint64([]byte(voteTermKey), s.voteTerm))
	}
	return nil
}

func (s *stableStore) SetUint64(key []byte, term uint64) error {
	if string(key) == voteTermKey {
		s.voteTerm = term
		return nil
	}
	s.exitOnError(s.StableStore.SetUint64(key, term))
	if term > 0 { // a joining node starts with term 0
		s.onTerm(term)
	}
	return nil
}

// exitOnError ends Raft's main loop after a failed write, because the library would otherwise panic. The ledger has
// already reported the failure, so the node shuts down cleanly.
func (s *stableStore) exitOnError(err error) {
	if err != nil {
		s.failure = err
		runtime.Goexit() // deferred calls still run, so Raft knows that this goroutine has ended
	}
}
