package cosign

import (
	"context"
	"net/http"
	"time"
)

// RenewIfStale schedules a round if the published checkpoint is too old for a proof file.
func (r *Rounds) RenewIfStale() { r.renewBefore(r.cfg.Now().Add(-freshForFile)) }

// Renew schedules another round for the published checkpoint, whatever its age.
func (r *Rounds) Renew() {
	if h := r.cfg.Heads.Current(); h != nil {
		r.renewBefore(h.Time.Add(1))
		h.View.Release()
	}
}

// renewBefore schedules a round if the published checkpoint is older than the given time.
func (r *Rounds) renewBefore(before time.Time) {
	r.fresh.Store(before.UnixNano())
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

// Refresh tries to have an old checkpoint cosigned again, so that a proof file carries a recent time. If no quorum
// is available, Refresh gives up and the old checkpoint stays in use.
func (r *Rounds) Refresh(ctx context.Context) {
	fresh := func() bool {
		h := r.cfg.Heads.Current()
		if h == nil {
			return true
		}
		h.View.Release()
		return r.cfg.Now().Sub(h.Time) <= freshForFile
	}
	if fresh() {
		return
	}
	if r.cfg.Raft.Leads() {
		r.RenewIfStale()
	} else if p := r.cfg.Peers.Leader(); p == nil {
		return
	} else if _, err := p.Client.Do(ctx, http.MethodPost, "/v1/heads/fresh", nil, nil); err != nil {
		return
	}
	timer := time.NewTimer(waitForTree)
	defer timer.Stop()
	for {
		_, _, moved := r.cfg.Heads.State()
		if fresh() {
			return
		}
		select {
		case <-moved:
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}
