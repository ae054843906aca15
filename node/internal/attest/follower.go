package attest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/backoff"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// How often a follower asks the leader for cosignatures.
const (
	eagerPoll   = 50 * time.Millisecond // while a proof waits and a witness is due
	longestPoll = 5 * time.Second
)

// Report is the response of GET /v1/cosignatures.
type Report struct {
	// Checkpoints holds the latest checkpoints, with the signatures of nodes and witnesses.
	Checkpoints []string                 `json:"checkpoints"`
	Witnesses   map[string]WitnessReport `json:"witnesses"` // by the name in the policy
}

// WitnessReport tells a peer when a witness may next be asked, and why its latest request failed.
type WitnessReport struct {
	Size    uint64 `json:"size"`
	Wait    int64  `json:"wait"` // milliseconds
	Busy    bool   `json:"busy"`
	Lagging bool   `json:"lagging"`

	Failure Failure `json:"failure,omitzero"`
}

func (r WitnessReport) wait() time.Duration {
	return time.Duration(min(max(r.Wait, 0), backoff.MaxRetryAfter.Milliseconds())) * time.Millisecond
}

// version identifies the known rounds well enough to avoid copying them again. The caller holds mu.
func (w *witnesses) version() string {
	return fmt.Sprintf("%d.%d", w.newest().size, len(w.newest().signs))
}

// Report returns what this node knows about the witnesses. It omits the checkpoints if the peer has their version.
func (a *Attester) Report(have string) Report {
	w, report := a.witnesses, Report{Checkpoints: []string{}, Witnesses: map[string]WitnessReport{}}
	listed := a.roster()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, witness := range listed.witnesses {
		state := w.state(witness)
		wait := time.Until(state.notBefore) + time.Millisecond // rounded up
		report.Witnesses[witness.Name] = WitnessReport{
			Size: state.size, Wait: max(wait.Milliseconds(), 0), Busy: state.busy, Lagging: state.lagging, Failure: state.failure,
		}
	}
	if have != w.version() {
		for _, r := range w.rounds {
			signed := heads.Assemble(r.note.Text, slices.Concat(r.note.Sigs, r.cosignatures())...)
			report.Checkpoints = append(report.Checkpoints, string(signed))
		}
	}
	return report
}

// openRound verifies a checkpoint under the current policy. It drops the lines of unknown keys.
func openRound(listed *roster, signed []byte, now time.Time) (round, error) {
	checkpoint, note, err := verify.ParseCheckpoint(signed)
	if err != nil {
		return round{}, err
	}
	head, err := listed.policy.CheckParsed(checkpoint, note, now, certs.Verifier.Verify)
	if err != nil {
		return round{}, err
	}
	r := round{size: head.Size, root: head.Root, time: time.Unix(head.CompleteAsOf, 0), signs: map[string]certs.Sig{}}
	nodeKeys := listed.policy.Logs()
	for _, cosigner := range listed.policy.Witnesses() {
		if listed.policy.IsNode(cosigner.Key.Name()) {
			nodeKeys = append(nodeKeys, cosigner.Key)
		}
	}
	r.note = &certs.Note{Text: note.Text, Sigs: parties.LinesOf(note, nodeKeys)}
	for _, witness := range listed.witnesses {
		if sig, err := parties.Cosignature(note, witness.Key); err == nil {
			r.signs[witness.Key.VKey()] = sig
		}
	}
	return r, nil
}

// merge adds those checkpoints of a peer's report that belong to this node's published tree, and passes the peer's view
// of each witness to a function.
func (w *witnesses) merge(cfg Config, listed *roster, report Report, apply func(*witnessState, WitnessReport)) (complete bool) {
	var rounds []round
	for _, signed := range report.Checkpoints[:min(len(report.Checkpoints), maxRounds)] {
		r, err := openRound(listed, []byte(signed), cfg.Now())
		if err == nil {
			cfg.Heads.View(func(h *heads.Head) error {
				if root, err := h.View.RootAt(r.size); err == nil && root == r.root {
					rounds = append(rounds, r)
				}
				return nil
			})
		}
	}
	newest, _, _ := cfg.Heads.State()
	w.update(func() {
		for _, r := range rounds {
			w.add(listed, r)
		}
		for _, witness := range listed.witnesses {
			if reported, ok := report.Witnesses[witness.Name]; ok {
				if reported.Size > newest {
					reported.Size = 0
				}
				reported.Failure = reported.Failure.limited()
				apply(w.state(witness), reported)
			}
		}
	})
	return len(rounds) == len(report.Checkpoints)
}

// follower copies the leader's cosignatures. Only RunWitnesses calls it.
type follower struct {
	cfg       Config
	witnesses *witnesses
	polled    time.Time
	behind    bool // the leader has a checkpoint that this node could not verify yet
}

// step asks the leader if that is due, and returns the time until the next step.
func (f *follower) step(ctx context.Context, listed *roster) time.Duration {
	if len(listed.witnesses) == 0 {
		return tickEvery
	}
	w := f.witnesses
	w.mu.Lock()
	have, every := w.version(), min(listed.interval, longestPoll)
	if w.waiters > 0 {
		every = tickEvery
		if f.behind || slices.ContainsFunc(listed.witnesses, func(witness verify.Witness) bool {
			return w.state(witness).busy || time.Until(w.state(witness).notBefore) < tickEvery
		}) {
			every = eagerPoll
		}
	}
	w.mu.Unlock()
	if wait := every - time.Since(f.polled); wait > 0 {
		return min(wait, tickEvery)
	}
	f.polled = time.Now()
	if leader := f.cfg.Peers.Leader(); leader != nil { // during an election, proofs continue to wait
		ctx, cancel := context.WithTimeout(ctx, peerTimeout)
		defer cancel()
		data, err := leader.Client.Get(ctx, "/v1/cosignatures?have="+have)
		f.receive(listed, data, err)
	}
	return eagerPoll
}

func (f *follower) receive(listed *roster, data []byte, err error) {
	var report Report
	if err == nil {
		err = json.Unmarshal(data, &report)
	}
	f.witnesses.update(func() { f.witnesses.cutOff = err != nil })
	f.behind = !f.witnesses.merge(f.cfg, listed, report, func(state *witnessState, reported WitnessReport) {
		state.size, state.busy, state.lagging = reported.Size, reported.Busy, reported.Lagging
		state.notBefore, state.failure = time.Now().Add(reported.wait()), reported.Failure
	})
}
