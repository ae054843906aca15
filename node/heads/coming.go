package heads

import "github.com/milepost-log/milepost/verify"

// Coming is the head of a tree that is being written to disk. Its entries are committed, so even after a crash the
// ledger produces the same tree.
type Coming struct {
	verify.Checkpoint
	From  uint64     // an earlier tree size, or 0
	Proof [][32]byte // consistency proof from size From to this tree head
}

// Expect announces a tree head that is being written. Add clears the announcement once the write is complete.
func (h *Store) Expect(c *Coming) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.coming = c
	h.wake()
}

// Coming returns the tree head that is being written, or nil.
func (h *Store) Coming() *Coming {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.coming
}
