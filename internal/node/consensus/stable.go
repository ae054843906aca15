package consensus

import (
	"runtime"

	"github.com/hashicorp/raft"
)

// stableStore is where Raft keeps its term and its vote. Raft panics when the term
// can't be written, and the process with it, before anything is closed; here
// its main loop, which is the caller, just ends. The store has told of the
// failure, so that the node ends too, in its own way.
type stableStore struct {
	raft.StableStore
	onTerm func(term uint64) // told of each term that is on disk, before Raft votes in it
}

func (s stableStore) Set(key, val []byte) error { return exitOnError(s.StableStore.Set(key, val)) }

func (s stableStore) SetUint64(key []byte, val uint64) error {
	err := exitOnError(s.StableStore.SetUint64(key, val))
	if val > 0 { // Raft writes the term at each start, 0 while it has none
		s.onTerm(val)
	}
	return err
}

func exitOnError(err error) error {
	if err != nil {
		runtime.Goexit() // Raft counts its goroutines down in a defer
	}
	return nil
}
