package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
)

// transferWait limits how long a caller waits for a leadership transfer.
const transferWait = 3 * time.Second

// wait returns the result of a Raft future, but gives up when ctx ends or Raft shuts down. This is necessary because
// futures accept no context and may never resolve after a shutdown.
func (run *instance) wait(ctx context.Context, future raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- future.Error() }()
	select {
	case err := <-done:
		return err
	case <-run.ending:
		return raft.ErrRaftShutdown
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Apply proposes an entry and returns the state machine's response. It calls the function "enqueued" once the
// entry's position in Raft's queue is fixed. If Apply returns client.ErrUnknown, the entry may still be committed.
// Any other error means that the entry will never be committed.
func (e *Engine) Apply(data []byte, enqueued func()) (any, error) {
	run := e.current.Load()
	if run == nil {
		return nil, api.ErrNoLeader
	}
	future := run.raft.Apply(data, time.Second)
	enqueued()
	switch err := run.wait(context.Background(), future); {
	case err == nil:
		return future.Response(), nil
	case errors.Is(err, raft.ErrEnqueueTimeout):
		return nil, api.ErrBusy
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return nil, api.ErrNoLeader
	default:
		return nil, client.ErrUnknown
	}
}

// Barrier confirms that this node is still the leader and has applied every committed entry.
func (e *Engine) Barrier(ctx context.Context) error {
	run := e.current.Load()
	if run == nil || run.wait(ctx, barrier{run.raft}) != nil {
		return api.ErrNoLeader
	}
	return nil
}

// barrier is a future that calls raft.Barrier only when awaited. The caller can therefore time out even if Raft's
// queue is full.
type barrier struct{ raft *raft.Raft }

func (b barrier) Error() error { return b.raft.Barrier(api.AnswerTimeout).Error() }

// HandOver tries to transfer leadership to the most up-to-date voter. Failures are logged.
func (e *Engine) HandOver(ctx context.Context) {
	if run := e.current.Load(); run != nil && len(e.Servers()) > 1 {
		e.awaitTransfer(ctx, run, run.raft.LeadershipTransfer())
	}
}

// HandOverTo tries to transfer leadership to the given voter. Failures are logged.
func (e *Engine) HandOverTo(ctx context.Context, to raft.Server) {
	if run := e.current.Load(); run != nil {
		e.awaitTransfer(ctx, run, run.raft.LeadershipTransferToServer(to.ID, to.Address))
	}
}

func (e *Engine) awaitTransfer(ctx context.Context, run *instance, transfer raft.Future) {
	ctx, cancel := context.WithTimeout(ctx, transferWait)
	defer cancel()
	if err := run.wait(ctx, transfer); err != nil && ctx.Err() == nil {
		e.cfg.Log.Warn("cannot transfer leadership", "err", err)
	}
}
