package consensus

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// EntryRejected notifies the engine that the ledger did not store an entry. It never blocks.
func (e *Engine) EntryRejected() {
	select {
	case e.refused <- struct{}{}:
	default:
	}
}

// FailApply stops the node after the state machine failed to write the tree. It blocks until Raft is shutting down,
// so that the entry is never reported as applied.
func (e *Engine) FailApply(err error) {
	e.cfg.Life.Fail(err)
	if run := e.current.Load(); run != nil {
		<-run.ending
	}
}

// supervise restarts Raft when the machine appears to have been suspended, when a leadership transfer is stuck, or when
// Raft's cached last index is wrong. The last case arises when the ledger rejects an entry just after a truncation.
func (e *Engine) supervise() {
	for {
		woken := false
		select {
		case <-e.cfg.Life.Done():
			return
		case <-e.cfg.Election.Woken():
			woken = true
		case <-e.wedged:
			e.cfg.Log.Warn("restarting Raft: a leadership transfer is blocking writes")
		case <-e.refused:
			if !e.lastIndexDiverged() {
				continue
			}
			e.cfg.Log.Warn("restarting Raft: its last index no longer matches the ledger")
		}
		err := fmt.Errorf("cannot restart Raft: the previous instance did not stop")
		if e.Stop() {
			if woken {
				err = e.startWithSurvey()
			} else {
				err = e.startInstance()
			}
		}
		if err != nil {
			e.cfg.Life.Fail(err)
			return
		}
		select {
		case <-e.cfg.Life.Done():
			return
		case <-time.After(time.Second): // restart at most once a second
		}
	}
}

// lastIndexDiverged reports whether Raft's cached last index differs from the ledger's last index. The two differ
// briefly during a normal write, so a difference is reported only if it is seen twice.
func (e *Engine) lastIndexDiverged() bool {
	for before := [2]uint64{}; ; {
		run := e.current.Load()
		if run == nil {
			return false
		}
		last, err := e.cfg.Ledger.LastIndex()
		now := [2]uint64{run.raft.LastIndex(), last}
		switch {
		case err == nil && now[0] == now[1]:
			return false
		case err != nil || now == before:
			return true
		}
		before = now
		select {
		case <-e.cfg.Life.Done():
			return false
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// watchCommits stops a leader whose entries do not reach a majority. Raft would never step down in that case,
// because heartbeats keep renewing the lease.
func (e *Engine) watchCommits(ctx context.Context) {
	tick := lifecycle.NewTicker(e.cfg.StuckAfter / 20)
	defer tick.Stop()
	var commit, term uint64
	since := time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		run := e.current.Load()
		if run == nil || run.raft.State() != raft.Leader {
			since = time.Now()
			continue
		}
		c, t, last := run.raft.CommitIndex(), run.raft.CurrentTerm(), run.raft.LastIndex()
		if c >= last || c != commit || t != term {
			commit, term, since = c, t, time.Now()
			run.notCommitting.Store(0)
			continue
		}
		if time.Since(since) >= e.cfg.StuckAfter/2 {
			run.notCommitting.Store(t)
		}
		if time.Since(since) >= e.cfg.StuckAfter {
			if err := e.cfg.Ledger.SetUint64(yieldKey, 1); err != nil {
				e.cfg.Log.Warn("cannot save election delay marker", "err", err)
			}
			e.cfg.Life.Fail(fault.New("no_majority", "",
				fmt.Sprintf("this leader could not commit for %s: its peers reject or cannot store its entries",
					e.cfg.StuckAfter)).
				WithHint("check this node's clock, and the peers' diagnostic logs for rejected entries"))
			return
		}
	}
}

// renewLease triggers extra heartbeats if the configured timeout is long. Raft's own heartbeat interval is between a
// tenth and a fifth of that timeout, so the interval can exceed the leader's lease. The lease would then be renewed
// only by replication, and the leader could lose it merely because its followers' disks are slow.
func (e *Engine) renewLease(ctx context.Context) {
	if e.cfg.Timeout <= 4*raftLease {
		return
	}
	for lifecycle.Sleep(ctx, raftLease/3) {
		if run := e.current.Load(); run != nil && run.raft.State() == raft.Leader {
			// VerifyLeader is called only because it sends heartbeats, so its result is ignored.
			_ = run.wait(ctx, run.raft.VerifyLeader())
		}
	}
}
