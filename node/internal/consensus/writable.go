package consensus

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// probeEvery is the interval at which a leader checks that Raft accepts writes.
const probeEvery = 250 * time.Millisecond

// WriteError returns an error if this node is the leader but cannot commit entries. The code is no_leader, which
// makes clients of every version retry.
func (e *Engine) WriteError() error {
	run := e.current.Load()
	if run == nil || run.raft.State() != raft.Leader {
		return nil
	}
	switch run.raft.CurrentTerm() {
	case run.transferring.Load():
		return fault.New("no_leader", "", "writes are blocked by a leadership transfer").
			WithHint("retry shortly; the node restarts Raft automatically if the transfer does not end")
	case run.notCommitting.Load():
		return fault.New("no_leader", "", "the leader's entries are not reaching a majority").
			WithHint("check the network, and the disks and diagnostic logs of the other voters")
	}
	return nil
}

// watchTransfers requests a restart of Raft when a leadership transfer blocks writes for too long. After two failed
// transfers the library may never clear its in-progress flag, and then rejects every write whenever this node leads
// (hashicorp/raft#696). Only a new instance clears the flag.
func (e *Engine) watchTransfers(ctx context.Context) {
	// A healthy transfer takes at most one timeout for replication and one for the election.
	limit := 2*max(e.cfg.Timeout, raftFirstTimeout) + time.Second
	// blocked adds up probe intervals instead of reading the clock, so that it excludes time when the process was
	// suspended.
	var blocked time.Duration
	for lifecycle.Tick(ctx, probeEvery) {
		if run := e.current.Load(); run == nil || !run.probeTransfer(ctx) {
			blocked = 0
			continue
		}
		if blocked += probeEvery; blocked > limit {
			blocked = 0
			select {
			case e.wedged <- struct{}{}:
			default:
			}
		}
	}
}

// probeTransfer reports whether a leadership transfer is making this leader reject writes, and records the result.
//
// The library does not expose its transfer-in-progress flag, so the probe requests a configuration change with an
// impossible precondition. Raft checks the flag first and the precondition second, and writes nothing in either
// case.
func (run *instance) probeTransfer(ctx context.Context) bool {
	if term := run.raft.CurrentTerm(); run.raft.State() == raft.Leader {
		err := run.wait(ctx, run.raft.DemoteVoter("", math.MaxUint64, time.Second))
		if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			run.transferring.Store(term)
			return true
		}
	}
	run.transferring.Store(0)
	return false
}
