//go:build unix

package torture

import (
	"sync"
	"time"
)

// hash is the leaf hash of a record.
type hash = [32]byte

// ack is a record that was acknowledged.
type ack struct {
	hash  hash
	index uint64 // log index
}

// head is an observed checkpoint.
type head struct {
	size uint64
	root hash
	from string // where it was seen
}

// operation is a client operation on a tracked vehicle: a write, including all its retries, or a successful strict
// read.
type operation struct {
	car string
	// call and ret are in nanoseconds since the start of the run. If no response arrived, ret has the value "never".
	call, ret int64
	write     bool
	hash      hash  // leaf hash of the written record
	seen      []ack // history returned by a read
}

const never = int64(1) << 62

// leaf is a tree leaf read from a node's disk.
type leaf struct {
	hash hash
	seal bool
}

// evidence holds a run's observations. Its methods are safe for concurrent use.
type evidence struct {
	mu         sync.Mutex
	started    time.Time
	acks       []ack
	heads      map[head]bool
	operations []operation
	proofs     int      // number of verified proof files and receipts
	violations []string // violations detected during the run

	// The nodes' final state on disk.
	trees   map[string][]leaf
	partial map[string]bool // nodes that were removed: their trees end early
}

func newEvidence() *evidence {
	return &evidence{started: time.Now(), heads: map[head]bool{}, trees: map[string][]leaf{}, partial: map[string]bool{}}
}

func (e *evidence) now() int64 { return int64(time.Since(e.started)) }

func (e *evidence) ack(a ack) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.acks = append(e.acks, a)
}

func (e *evidence) head(size uint64, root hash, from string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.heads[head{size, root, from}] = true
}

func (e *evidence) operation(o operation) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.operations = append(e.operations, o)
}

func (e *evidence) verified() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.proofs++
}

func (e *evidence) addViolation(what string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.violations = append(e.violations, what)
}

func (e *evidence) acked() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.acks)
}
