package attest

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/verify"
)

const (
	witnessEvery = time.Minute            // interval between rounds while nobody requests a proof
	roundGap     = 500 * time.Millisecond // minimum time between two rounds, which limits the load on a witness
	proofWait    = 2 * time.Second        // how long a proof file waits for responsive witnesses
	bridgeWait   = 5 * time.Second        // how long a requested bridge waits for any witness
)

// witnesses submits published checkpoints to the outside witnesses, in rounds that concurrent requests share.
type witnesses struct {
	cfg    Config
	remote *remote

	mu     sync.Mutex
	latest *round                   // nil before the first round
	states map[string]*witnessState // by verifier key
}

type witnessState struct {
	last    *call       // the latest call; guarded by witnesses.mu
	size    uint64      // tree size that the witness last reported; owned by the call in progress
	lagging atomic.Bool // the latest call failed or took longer than proofWait
}

// round is the submission of one checkpoint to all witnesses. It is immutable, apart from the results of its calls.
type round struct {
	verify.Checkpoint
	note    *certs.Note // as published
	policy  *verify.Policy
	started time.Time
	calls   []*call
}

// call is the submission of a checkpoint to one witness. The fields sig and err are valid once done is closed.
type call struct {
	state *witnessState
	size  uint64
	done  chan struct{}
	sig   certs.Sig
	err   error
}

func (c *call) finished() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

func (c *call) failed() bool { return c.finished() && c.err != nil }

// tick starts a round if the witnesses have not been contacted recently.
func (w *witnesses) tick(listed *parties) {
	var names []string
	for _, witness := range listed.witnesses {
		names = append(names, witness.Name)
	}
	w.remote.retain(kindWitness, names)
	w.mu.Lock()
	due := w.latest == nil || w.latest.policy != listed.policy || time.Since(w.latest.started) >= witnessEvery
	w.mu.Unlock()
	if due && len(names) > 0 {
		_, published, _ := w.cfg.Heads.State()
		w.roundFor(listed, published)
	}
}

// collect returns a round for a checkpoint of at least the given size, or nil. It waits for the round's signatures
// until ctx ends. Unless the caller is patient, it does not wait for lagging witnesses.
func (w *witnesses) collect(ctx context.Context, listed *parties, size uint64, patient bool) (best *round) {
	for {
		if r := w.roundFor(listed, size); r != nil {
			overtaken := r.wait(ctx, patient)
			if best == nil || len(r.signatures()) >= len(best.signatures()) {
				best = r
			}
			if !overtaken {
				return best
			}
		}
		if !patient && w.allLagging(listed) || !lifecycle.Sleep(ctx, roundGap/10) {
			return best
		}
	}
}

func (w *witnesses) allLagging(listed *parties) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(listed.witnesses, func(witness verify.Witness) bool {
		state := w.states[witness.Key.VKey()]
		return state == nil || !state.lagging.Load()
	})
}

// roundFor returns a round for a checkpoint of at least the given size, and starts one if necessary. It returns nil if
// a new round is needed but cannot start yet.
func (w *witnesses) roundFor(listed *parties, size uint64) *round {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r := w.latest; r != nil {
		covers, recent := r.Size >= size && r.policy == listed.policy, time.Since(r.started) < roundGap
		if covers && (recent || !slices.ContainsFunc(r.calls, (*call).failed)) {
			return r
		}
		if recent {
			return nil
		}
	}
	head := w.cfg.Heads.Current()
	if head == nil {
		return nil
	}
	head.View.Release()
	checkpoint, note, err := verify.ParseCheckpoint(head.Note)
	if err != nil {
		return nil // unreachable: the checkpoint was parsed before it was published
	}
	r := &round{Checkpoint: *checkpoint, note: note, policy: listed.policy, started: time.Now()}
	for _, witness := range listed.witnesses {
		r.calls = append(r.calls, w.start(r, witness))
	}
	w.latest = r
	return r
}

// start submits a round's checkpoint to a witness, unless an earlier round has done so. The caller holds mu.
func (w *witnesses) start(r *round, witness verify.Witness) *call {
	state := w.states[witness.Key.VKey()]
	if state == nil {
		state = &witnessState{}
		w.states[witness.Key.VKey()] = state
	}
	previous := state.last
	if previous != nil && previous.size == r.Size && !previous.failed() {
		return previous
	}
	c := &call{state: state, size: r.Size, done: make(chan struct{})}
	state.last = c
	started := w.cfg.Life.Go(func() {
		defer close(c.done)
		ctx, cancel := context.WithTimeout(w.cfg.Life.Context(), callTimeout)
		defer cancel()
		slow := time.AfterFunc(proofWait, func() { state.lagging.Store(true) })
		if previous != nil {
			<-previous.done // a witness accepts checkpoints only in order; the previous call has an earlier deadline
		}
		c.sig, c.err = w.submit(ctx, r, witness, state)
		prompt, overtaken := slow.Stop(), errors.Is(c.err, errOvertaken)
		state.lagging.Store(!prompt || c.err != nil && !overtaken)
		if !overtaken {
			w.remote.report(kindWitness, witness.Name, c.err)
		}
	})
	if !started {
		c.err = lifecycle.ErrStopped
		close(c.done)
	}
	return c
}

// wait waits for the round's calls, and reports whether a witness needs a later checkpoint.
func (r *round) wait(ctx context.Context, patient bool) (overtaken bool) {
	for _, c := range r.calls {
		if !patient && c.state.lagging.Load() {
			continue
		}
		select {
		case <-c.done:
			overtaken = overtaken || errors.Is(c.err, errOvertaken)
		case <-ctx.Done():
			return false
		}
	}
	return overtaken
}

// signatures returns the verified cosignatures that have arrived so far.
func (r *round) signatures() (sigs []certs.Sig) {
	for _, c := range r.calls {
		if c.finished() && c.err == nil {
			sigs = append(sigs, c.sig)
		}
	}
	return sigs
}
