package attest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
)

// maxRounds allows proofs to use one round while the next is incomplete.
const maxRounds = 2

// witnesses holds what this node knows about the outside witnesses: their latest cosignatures, and when each may next
// be asked. The submitter writes it on the leader, and the follower on other nodes.
type witnesses struct {
	wakeup chan struct{} // makes RunWitnesses act immediately

	mu      sync.Mutex
	policy  *verify.Policy           // the policy that the rounds satisfy
	rounds  []round                  // in ascending order of size
	states  map[string]*witnessState // by verifier key
	cutOff  bool                     // this follower's latest request to the leader failed
	waiters int                      // proofs that are waiting
	changed chan struct{}            // closed and replaced after every change
}

type witnessState struct {
	size      uint64    // tree size that the witness last reported
	notBefore time.Time // earliest time of the next request
	busy      bool      // a request is in progress
	lagging   bool      // the latest request failed or was slow, so nothing waits for this witness
	failure   Failure   // outcome of the latest request, which an earlier leader may have made
	tried     time.Time // time of the latest trial that a policy has listed

	// The remaining fields are used only on the leader.
	failures  int    // consecutive
	lostRaces int    // consecutive
	ahead     uint64 // size beyond this node's tree that the witness reported in its latest response, or 0
}

// round is a checkpoint that at least one witness has cosigned. It is immutable.
type round struct {
	size  uint64
	root  [32]byte
	note  *certs.Note          // with the nodes' signatures
	time  time.Time            // when the nodes signed
	signs map[string]certs.Sig // verified cosignatures, by verifier key
}

func (r round) has(witness verify.Witness) bool { return r.signs[witness.Key.VKey()].Bytes != nil }

func (r round) cosignatures() (sigs []certs.Sig) {
	for _, key := range slices.Sorted(maps.Keys(r.signs)) {
		sigs = append(sigs, r.signs[key])
	}
	return sigs
}

func newWitnesses() *witnesses {
	return &witnesses{wakeup: make(chan struct{}, 1), states: map[string]*witnessState{}, changed: make(chan struct{})}
}

func (w *witnesses) wake() {
	select {
	case w.wakeup <- struct{}{}:
	default:
	}
}

// update runs a function under the lock, and then wakes the waiting proofs.
func (w *witnesses) update(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
	close(w.changed)
	w.changed = make(chan struct{})
}

// state returns the state of a witness. The caller holds mu.
func (w *witnesses) state(witness verify.Witness) *witnessState {
	key := witness.Key.VKey()
	if w.states[key] == nil {
		w.states[key] = &witnessState{}
	}
	return w.states[key]
}

// newest returns the latest round, or the zero value. The caller holds mu.
func (w *witnesses) newest() round {
	if len(w.rounds) == 0 {
		return round{}
	}
	return w.rounds[len(w.rounds)-1]
}

// adopt applies a change of policy, given the size of this node's tree. It discards the earlier rounds, because a
// bridge must satisfy the current policy.
func (w *witnesses) adopt(listed *roster, newest uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.policy == listed.policy {
		return
	}
	newKey := w.policy != nil && listed.key != nil && !strings.Contains(w.policy.Text(), witnessing.KeyLine(listed.key.VKey()))
	w.policy, w.rounds = listed.policy, nil
	for _, witness := range listed.witnesses {
		trial, tried := listed.trials[witness.Name]
		state := w.state(witness)
		if tried && !trial.Time.Equal(state.tried) {
			state.tried = trial.Time
			state.resume(time.Now().Add(listed.interval))
		}
		if newKey { // its holders sign only once they have applied this policy too
			state.postpone(time.Now().Add(min(listed.interval, peerTimeout)))
		}
		if tried && trial.Size <= newest {
			state.size = max(state.size, trial.Size)
			state.postpone(time.Now().Add(min(time.Until(trial.Time), 0) + listed.interval))
		}
	}
}

// add merges a round with the known ones. The caller holds mu.
func (w *witnesses) add(listed *roster, r round) {
	if listed.policy != w.policy || len(r.signs) == 0 {
		return
	}
	i, known := slices.BinarySearchFunc(w.rounds, r.size, func(r round, size uint64) int { return cmp.Compare(r.size, size) })
	if known {
		maps.Copy(r.signs, w.rounds[i].signs)
		w.rounds[i] = r
		return
	}
	w.rounds = slices.Insert(w.rounds, i, r)
	w.rounds = w.rounds[max(0, len(w.rounds)-maxRounds):]
}

// oldestSize returns the size of the oldest round, or 0.
func (w *witnesses) oldestSize() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.rounds) == 0 {
		return 0
	}
	return w.rounds[0].size
}

// postpone forbids requests before a time.
func (w *witnesses) postpone(listed *roster, until time.Time) {
	w.update(func() {
		for _, witness := range listed.witnesses {
			w.state(witness).postpone(until)
		}
	})
}

func (s *witnessState) postpone(until time.Time) {
	if until.After(s.notBefore) {
		s.notBefore = until
	}
}

// resume forgets the failures, and permits a request at the given time at the latest.
func (s *witnessState) resume(latest time.Time) {
	s.failure, s.failures, s.lostRaces, s.ahead, s.lagging = Failure{}, 0, 0, 0, false
	if s.notBefore.After(latest) {
		s.notBefore = latest
	}
}

// nextAttempts returns the earliest time of the next request to each witness, by name.
func (w *witnesses) nextAttempts(listed *roster) map[string]time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	attempts := map[string]time.Time{}
	for _, witness := range listed.witnesses {
		attempts[witness.Name] = w.state(witness).notBefore
	}
	return attempts
}

// await returns the usable round with the most cosignatures, which may be the zero value. It waits for at most one
// interval, and only while a missing witness will be asked in time. Unless the caller is patient, it does not wait for
// lagging witnesses.
func (w *witnesses) await(ctx context.Context, listed *roster, usable func(round) bool, patient bool) round {
	deadline := time.Now().Add(min(listed.interval, witnessing.MaxWait))
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiters++
	defer func() { w.waiters-- }()
	for woken := false; ; woken = true {
		var best round
		for _, r := range w.rounds {
			if w.policy == listed.policy && usable(r) && len(r.signs) >= len(best.signs) {
				best = r
			}
		}
		expected := slices.ContainsFunc(listed.witnesses, func(witness verify.Witness) bool {
			state := w.state(witness)
			return !best.has(witness) && (patient || !state.lagging) && (state.busy || !state.notBefore.After(deadline))
		})
		if !expected || w.cutOff || ctx.Err() != nil {
			return best
		}
		if !woken {
			w.wake()
		}
		changed := w.changed
		w.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		w.mu.Lock()
	}
}
