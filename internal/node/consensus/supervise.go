package consensus

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
)

// EntryRejected notifies the engine that the ledger did not store an entry. It never blocks.
func (e *Engine) EntryRejected() {
	select {
	case e.refused <- struct{}{}:
	default:
	}
}

// FailApply is what the state machine calls when the tree can't be written.
// It holds Raft up until that is told to end, so that nobody takes the entry
// for applied.
func (e *Engine) FailApply(err error) {
	e.cfg.Life.Fail(err)
	if run := e.current.Load(); run != nil {
		<-run.ending
	}
}

// supervise looks after Raft once the ledger has refused something. If
// that came in the middle of a truncation, Raft goes on with a wrong idea of
// its last index, and only starting it again helps.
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
			e.cfg.Log.Warn("raft is started again, its last index is not the ledger's any more")
		}
		err := fmt.Errorf("raft cannot be started again: the old one does not stop")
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
		case <-time.After(time.Second): // at most once a second
		}
	}
}

// lastIndexDiverged compares Raft's cached last index with the ledger's. They differ
// for a moment while an entry is being stored too, so it looks until it has seen
// the same difference twice, or none.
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

// watchCommits ends a leader whose entries find no majority: heartbeats renew its
// lease though nobody stores what it sends, so Raft would never step down by
// itself.
func (e *Engine) watchCommits(ctx context.Context) {
	tick := time.NewTicker(e.cfg.StuckAfter / 20)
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
				e.cfg.Log.Warn("the node may lead again at once", "err", err)
			}
			e.cfg.Life.Fail(fault.New("no_majority", "", fmt.Sprintf("an own entry found no majority for %s: the other nodes refuse or cannot store it", e.cfg.StuckAfter)).
				WithHint("look into the other nodes' logs: they say what they refuse; is this node's clock right?"))
			return
		}
	}
}
