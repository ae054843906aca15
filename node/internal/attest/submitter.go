package attest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/backoff"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

const (
	// slowAfter is how long a request may take before the other witnesses and the proofs stop waiting for it.
	slowAfter = 2 * time.Second

	maxPause = 15 * time.Minute // after repeated failures

	// maxLostRaces is the number of consecutive lost races that suggests a second submitter.
	maxLostRaces = 10
)

// submitter sends checkpoints to the witnesses while this node is the leader. Only RunWitnesses calls its method step.
type submitter struct {
	cfg       Config
	client    *parties.Client
	health    *health
	key       *submissionKey
	witnesses *witnesses
	snapshots *snapshots

	term   uint64  // latest term in which this node has taken over the submissions
	listed *roster // the roster of the previous step
}

// step starts the requests that are due, and returns the time until more may be.
func (s *submitter) step(ctx context.Context, listed *roster) time.Duration {
	if s.listed != listed {
		s.listed = listed
		var names []string
		for _, witness := range listed.witnesses {
			names = append(names, witness.Name)
		}
		s.health.retain(kindWitness, names)
		s.health.retain(kindKey, nil)
		s.showFailures(listed)
	}
	// A new leader may apply the policy with the first witness after its predecessor has already used that witness.
	if term := s.cfg.Term(); term != s.term && len(listed.witnesses) > 0 {
		s.term = term
		s.takeOver(listed)
		s.showFailures(listed)
	}
	due, pause := s.due(listed)
	if len(due) == 0 {
		return pause
	}
	head := s.cfg.Heads.Current()
	if head == nil {
		return tickEvery
	}
	defer head.View.Release()
	r, err := openRound(listed, head.Note, s.cfg.Now())
	if err != nil {
		return tickEvery // the policy has just changed, and its first checkpoint is not published yet
	}
	s.snapshots.add(head)
	signed := s.sign(ctx, listed, r)
	if !s.cfg.Leads() || s.cfg.Term() != s.term {
		return 0
	}
	for _, witness := range due {
		s.start(listed, witness, r, head, signed)
	}
	return tickEvery
}

// showFailures reports the outcomes that this node did not observe: a previous leader's failures, and their end by a trial.
func (s *submitter) showFailures(listed *roster) {
	s.witnesses.mu.Lock()
	defer s.witnesses.mu.Unlock()
	for _, witness := range listed.witnesses {
		s.health.inherit(kindWitness, witness.Name, s.witnesses.state(witness).failure.err())
	}
}

// takeOver learns from the peers when each witness was last asked. If any peer does not respond, it may be the previous
// leader, so the witnesses get a whole interval of rest.
func (s *submitter) takeOver(listed *roster) {
	s.witnesses.update(func() {
		s.witnesses.cutOff = false
		for _, state := range s.witnesses.states {
			state.busy, state.ahead = false, 0
		}
	})
	rested := time.Now().Add(listed.interval)
	for data := range askPeers(s.cfg, "/v1/cosignatures") {
		var report Report
		if json.Unmarshal(data, &report) != nil {
			s.witnesses.postpone(listed, rested)
			continue
		}
		s.witnesses.merge(s.cfg, listed, report, func(state *witnessState, reported WitnessReport) {
			// A dishonest peer can cost at most one interval.
			state.postpone(time.Now().Add(min(reported.wait(), listed.interval)))
			state.size = max(state.size, reported.Size)
			if !state.failure.failed() && reported.Wait > 0 {
				state.failure = reported.Failure
			}
		})
	}
}

// due returns the witnesses to ask now. They are asked together, so that they cosign the same checkpoint.
func (s *submitter) due(listed *roster) (due []verify.Witness, pause time.Duration) {
	_, published, _ := s.cfg.Heads.State()
	w := s.witnesses
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, witness := range listed.witnesses {
		state := w.state(witness)
		switch wait := time.Until(state.notBefore); {
		case (state.busy || wait > 0) && state.lagging:
		case state.busy:
			return nil, tickEvery
		case wait > 0:
			return nil, min(wait, tickEvery)
		case state.size > published: // another node has submitted a checkpoint that this node is about to publish
		case w.newest().size < published || !w.newest().has(witness) || state.failure.failed():
			due = append(due, witness)
		}
	}
	return due, tickEvery
}

// sign returns the checkpoint as witnesses receive it. It omits the nodes' cosignatures, which would exceed the request
// limit of common witnesses. Without the submission key, it has the signature of a node's log key.
func (s *submitter) sign(ctx context.Context, listed *roster, r round) certs.Note {
	if listed.key != nil {
		signed, err := s.key.sign(ctx, listed, r.size)
		if err == nil && signed.Text != r.note.Text {
			err = fault.New("witness_submission_key", "", "the holder of the submission key signed another tree")
		}
		if s.health.report(kindKey, "submission", err); err == nil {
			return *signed
		}
	}
	return certs.Note{Text: r.note.Text, Sigs: parties.LinesOf(r.note, listed.policy.Logs())}
}

// start sends one request in the background.
func (s *submitter) start(listed *roster, witness verify.Witness, r round, head *heads.Head, signed certs.Note) {
	w, submission := s.witnesses, &parties.Submission{Checkpoint: signed}
	var state *witnessState
	w.update(func() {
		state = w.state(witness)
		submission.Old, state.busy = min(state.size, r.size), true
		state.postpone(time.Now().Add(listed.interval))
	})
	proof, err := head.View.Consistency(submission.Old)
	submission.Proof = proof
	s.cfg.Life.Go(func() {
		slow := time.AfterFunc(slowAfter, func() { w.update(func() { state.lagging = state.lagging || state.busy }) })
		var sig certs.Sig
		if err == nil {
			sig, err = s.client.Submit(s.cfg.Life.Context(), witness.URL, witness.Key, submission)
		}
		prompt := slow.Stop()
		w.update(func() {
			if err == nil {
				r.signs = map[string]certs.Sig{witness.Key.VKey(): sig}
				w.add(listed, r)
			}
			err = s.conclude(state, r.size, err)
			// The interval counts from the response, because the request may have been delayed on its way.
			pause := listed.interval
			if state.failures++; err == nil {
				state.failures = 0
			} else {
				pause = backoff.Policy{First: pause, Max: max(pause, maxPause)}.Pause(state.failures, err)
			}
			state.postpone(time.Now().Add(pause))
			state.busy, state.lagging, state.failure = false, err != nil || !prompt, failureOf(err)
			s.health.report(kindWitness, witness.Name, err)
		})
		w.wake()
	})
}

// conclude records the size that a response implies, and returns an error unless the witness behaved as an honest one
// would. The caller holds the lock of the witnesses.
func (s *submitter) conclude(state *witnessState, submitted uint64, err error) error {
	other, raced := errors.AsType[parties.SizeError](err)
	if !raced {
		if err == nil {
			state.size, state.lostRaces, state.ahead = submitted, 0, 0
		}
		return err
	}
	newest, _, _ := s.cfg.Heads.State()
	wasAhead := state.ahead
	if state.size, state.ahead = other.Size, 0; other.Size > newest {
		state.size, state.ahead = 0, other.Size // this node may be a new leader that is catching up, or a deposed one
	}
	switch state.lostRaces++; {
	case state.ahead > 0 && wasAhead > newest && s.cfg.Leads():
		return fault.New("witness_conflict", "",
			fmt.Sprintf("the witness reports tree size %d, but the log has only %d leaves", other.Size, newest))
	case state.failure.Code == "witness_conflict":
		return state.failure.err() // a reported size does not show that the conflict has ended
	case state.lostRaces >= maxLostRaces:
		return fault.New("outside_refused", "", "another party keeps submitting this log's checkpoints first")
	}
	return nil
}
