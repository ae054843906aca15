package attest

import (
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// maxSnapshotLag limits, in leaves, how far a snapshot may trail the log. An open view makes tree.db grow.
const maxSnapshotLag = 100_000

// snapshots retains some recently published checkpoints with their views. On a busy log, the newest checkpoint is never
// witnessed yet, and the index of histories can be proved only from a view.
type snapshots struct {
	cfg Config

	mu    sync.Mutex
	heads []*heads.Head // in ascending order of size
	added time.Time
}

// recent returns the greatest age of a checkpoint under which a new proof is served.
func (r *roster) recent() time.Duration { return min(2*r.interval+10*time.Second, 2*time.Minute) }

// add retains a published checkpoint.
func (s *snapshots) add(head *heads.Head) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.heads) - 1; last >= 0 && s.heads[last].Size == head.Size {
		s.heads[last].View.Release() // the new copy may have been cosigned more recently
		s.heads = s.heads[:last]
	}
	head.View.Hold()
	s.heads, s.added = append(s.heads, head), time.Now()
}

// update samples the published checkpoint, and releases the snapshots that no proof will use. The argument is the size
// of the oldest witnessed checkpoint.
func (s *snapshots) update(listed *roster, witnessed uint64) {
	if len(listed.witnesses) == 0 {
		s.clear()
		return
	}
	s.cfg.Heads.View(func(current *heads.Head) error {
		if time.Since(s.added) >= listed.interval/8 { // only the caller's goroutine writes this field
			s.add(current)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		for len(s.heads) > 0 {
			oldest, superseded := s.heads[0], len(s.heads) > 1 && s.heads[1].Size <= witnessed
			if !superseded && s.cfg.Now().Sub(oldest.Time) <= listed.recent() && current.Size-oldest.Size <= maxSnapshotLag {
				break
			}
			oldest.View.Release()
			s.heads = slices.Delete(s.heads, 0, 1)
		}
		return nil
	})
}

func (s *snapshots) clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	release(s.heads)
	s.heads = nil
}

func release(all []*heads.Head) {
	for _, head := range all {
		head.View.Release()
	}
}

// covering returns the recent snapshots below a size that include every record of a file, in ascending order. The
// caller releases them.
func (s *snapshots) covering(listed *roster, f *verify.File, below uint64) (found []*heads.Head) {
	var needed uint64
	for _, history := range f.Histories {
		if n := len(history.Entries); n > 0 {
			needed = max(needed, history.Entries[n-1].Index+1)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, head := range s.heads {
		if needed <= head.Size && head.Size < below && s.cfg.Now().Sub(head.Time) <= listed.recent() {
			head.View.Hold()
			found = append(found, head)
		}
	}
	return found
}

// rebase proves a file's histories under a snapshot that covers them. Their records are the same there.
func rebase(f *verify.File, head *heads.Head) (err error) {
	for i := range f.Histories {
		if f.Histories[i].IndexProof, err = head.View.IndexProof(f.Histories[i].Subject); err != nil {
			return err
		}
	}
	f.Seal = head.View.Seal.Bytes()
	f.TLogProof, err = api.Receipt(head.View, head.Size-1, head.Note)
	return err
}
