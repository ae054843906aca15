package node

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/internal/disk"
	"github.com/milepost-log/milepost/node/store"
)

// openLedger opens raft.db. The ledger rejects malformed or future-dated entries before storing them. Rejecting them
// later would be too late, because a stored entry counts towards Raft's majority, and every node must apply a
// committed entry.
func (n *Node) openLedger(cfg store.Config, watchdog *disk.Watchdog) (*store.Store, error) {
	// The ledger is read during startup, before the other components exist.
	cfg.Applied = func() uint64 {
		if n.state == nil {
			return 0
		}
		return n.state.Bound.Load()
	}
	cfg.Committed = func() uint64 {
		if n.raft == nil {
			return 0
		}
		return n.raft.CommitIndex()
	}
	cfg.Damaged = func(entry uint64) {
		if n.scrubber != nil {
			n.scrubber.Suspect(entry)
		}
	}
	cfg.Begin = func() func() { return watchdog.Begin(datadir.LedgerFile) }
	cfg.Check = n.checkEntry
	cfg.Storing = func(before, term uint64, entries []*raft.Log) {
		n.state.Expect(entries) // a follower verifies signatures while it writes
		n.raft.SendEarly(before, term, entries)
	}
	cfg.Failed = func(err error) {
		var refused *entryRefusal
		if code := fault.Code(err); !errors.As(err, &refused) && code != "ledger_order" && code != "ledger_entry" {
			// Stop the node: an operator must investigate a failed disk write or an attempt to rewrite committed
			// entries.
			if leader := n.raft.Leader(); fault.Code(err) == "ledger_rewrite" && n.RefusedOf(leader, 0, err, "rewrite") {
				n.log.Error("leader tried to rewrite final entries", "peer", leader, "err", err)
			}
			n.life.Fail(fmt.Errorf("ledger: %w", err))
			return
		}
		n.metrics.RefusedEntries.Inc()
		if n.rejoiner.Err() != nil {
			return // no leader sent the entry, and the rejoiner reports the refusal
		}
		// The current leader probably sent the entry, although leadership may just have changed.
		leader := n.raft.Leader()
		if n.RefusedOf(leader, 0, err, "entry") {
			n.log.Error("refused to store a ledger entry", "peer", leader, "err", err)
		}
		n.raft.EntryRejected()
	}
	return store.Open(filepath.Join(n.dir, datadir.LedgerFile), cfg)
}

// entryRefusal marks an error as a rejected entry rather than a storage failure.
type entryRefusal struct{ err error }

func (e *entryRefusal) Error() string { return e.err.Error() }

func (e *entryRefusal) Unwrap() error { return e.err }

func (n *Node) checkEntry(l *raft.Log) error {
	if l.Type != raft.LogCommand {
		return nil
	}
	b, err := fsm.DecodeBatch(l.Data)
	if err != nil {
		return &entryRefusal{err}
	}
	if ahead := time.UnixMilli(b.Time).Sub(n.now()); ahead > api.MaxAhead {
		return &entryRefusal{fault.New("clock", "",
			fmt.Sprintf("entry %d is dated %s ahead of this node's clock", l.Index, ahead.Round(time.Second)))}
	}
	return nil
}
