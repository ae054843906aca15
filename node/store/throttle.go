package store

import (
	"math"
	"sync"
	"time"
)

// throttle tracks the number of bytes between the applied index and the commit index. Entries stored before Open are
// not counted, because Raft replays those at its own pace.
type throttle struct {
	limit int

	mu      sync.Mutex
	off     bool
	applied uint64 // highest index passed to NoteApplied
	base    uint64 // ledger index that corresponds to sums[0]
	// sums[i] is the total size of the entries up to index base+i. Elements are removed once their entries have been
	// applied.
	sums    []int
	gone    int           // total size of the entries before base
	changed chan struct{} // closed to wake waiters; nil if there are none
}

// NoteApplied tells the store that the state machine has applied the entries
// up to index. The state machine calls it after each batch.
func (s *Store) NoteApplied(index uint64) { s.unapplied.note(index) }

// Unapplied returns the total size of the entries that have been stored since Open but not yet applied.
func (s *Store) Unapplied() int {
	s.unapplied.mu.Lock()
	defer s.unapplied.mu.Unlock()
	return s.unapplied.upTo(math.MaxUint64) - s.unapplied.gone
}

// Throttle enables or disables backpressure in StoreLogs. It is enabled initially. Disabling it releases blocked
// calls.
func (s *Store) Throttle(on bool) { s.unapplied.set(on) }

// wait blocks until the unapplied backlog is within the limit, throttling is disabled, or MaxWait elapses.
func (s *Store) wait() {
	if s.cfg.Committed == nil {
		return
	}
	changed := s.unapplied.full(s.cfg.Committed())
	if changed == nil {
		return
	}
	s.Counters.Waits.Add(1)
	overdue := time.NewTimer(s.cfg.MaxWait)
	defer overdue.Stop()
	for changed != nil {
		select {
		case <-changed:
		case <-overdue.C:
			s.Counters.Overdue.Add(1)
			return
		}
		changed = s.unapplied.full(s.cfg.Committed())
	}
}

// full returns nil if the backlog is within the limit. Otherwise it returns a channel that closes when the backlog
// may have changed.
func (t *throttle) full(committed uint64) <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.off || t.upTo(committed)-t.gone <= t.limit {
		return nil
	}
	if t.changed == nil {
		t.changed = make(chan struct{})
	}
	return t.changed
}

// upTo returns the total size of the stored entries up to the given index. The caller holds mu.
func (t *throttle) upTo(index uint64) int {
	if index < t.base || len(t.sums) == 0 {
		return t.gone
	}
	return t.sums[min(index-t.base, uint64(len(t.sums)-1))]
}

func (t *throttle) stored(index uint64, size int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.sums) == 0 {
		t.base = index
	}
	t.sums = append(t.sums, t.upTo(index)+size)
}

// truncate stops tracking the entry at the given index and all later entries.
func (t *throttle) truncate(index uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sums = t.sums[:min(max(index, t.base)-t.base, uint64(len(t.sums)))]
}

func (t *throttle) note(index uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.applied = max(t.applied, index)
	if len(t.sums) > 0 && index >= t.base {
		t.gone = t.upTo(index)
		n := min(index-t.base+1, uint64(len(t.sums)))
		t.sums, t.base = t.sums[n:], t.base+n
	}
	t.wake()
}

func (t *throttle) set(on bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.off = !on
	t.wake()
}

func (t *throttle) wake() {
	if t.changed != nil {
		close(t.changed)
		t.changed = nil
	}
}

func (t *throttle) mark() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.applied
}
