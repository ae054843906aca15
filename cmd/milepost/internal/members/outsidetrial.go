package members

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/forkwatch"
	"github.com/milepost-log/milepost/internal/backoff"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

const (
	// maxTrialRequests allows for several lost races with nodes that submit to the same witness.
	maxTrialRequests = 8

	// maxTrialDelay is how far a Retry-After may exceed the declared interval before the trial fails instead of waiting.
	maxTrialDelay = 2 * time.Minute

	trialHint = "check the witness's key and URL, and that its operator has the output of `milepost outside keys`"
)

// tryWitnesses submits the current checkpoint as the nodes would under a proposed policy, and adds the outcome to that
// policy.
func tryWitnesses(
	c *cli.Context, s *command.Session, current, next *verify.Policy, witnesses []verify.Witness,
) (*verify.Policy, error) {
	if c.Bool("no-trial") {
		return next, nil
	}
	for _, witness := range witnesses {
		inUse := slices.ContainsFunc(governance.OutsideWitnesses(current), func(listed verify.Witness) bool {
			return listed.Key.VKey() == witness.Key.VKey() && listed.URL != ""
		})
		size, err := tryWitness(c, s, next, witness, inUse)
		if err != nil {
			return nil, err
		}
		if next, err = withTrial(next, witnessing.Trial{Name: witness.Name, Size: size, Time: command.Now()}); err != nil {
			return nil, err
		}
	}
	return next, nil
}

// tryWitness obtains a valid cosignature, and returns its tree size. On a busy log, the leader may always reach a witness
// that is in use before this command does. It is then sufficient that the witness follows the log, because the leader
// verifies the same key.
func tryWitness(c *cli.Context, s *command.Session, p *verify.Policy, witness verify.Witness, inUse bool) (uint64, error) {
	client := parties.NewClient()
	defer client.Close()
	interval := termsOf(p).Interval(witness.Name)
	var old uint64
	overtaken := false
	for requests := 1; ; requests++ {
		submission, size, err := trialSubmission(c, s, p, witness, old)
		if err != nil {
			return 0, err
		}
		if overtaken && inUse {
			fmt.Fprintf(c.App.ErrWriter, "%s accepts the log's key, and is cosigning the nodes' checkpoints.\n", witness.Name)
			return old, nil
		}
		if _, err = client.Submit(c.Context, witness.URL, witness.Key, submission); err == nil {
			fmt.Fprintf(c.App.ErrWriter, "%s cosigned the current checkpoint.\n", witness.Name)
			return size, nil
		}
		other, outdated := errors.AsType[parties.SizeError](err)
		if outdated {
			overtaken, old = old > 0 && other.Size > old, other.Size
			err = fault.New("outside_refused", "", "the old size is out of date").Because(err)
		}
		throttled := requests > 1 && fault.Code(err) == "outside_refused"
		pause := max(interval, backoff.Extend(0, err))
		if !outdated && !throttled || requests == maxTrialRequests || pause > interval+maxTrialDelay {
			return 0, trialError(witness.URL, err, trialHint)
		}
		fmt.Fprintf(c.App.ErrWriter, "%s: %v. Trying again in %s.\n", witness.Name, err, pause.Round(time.Second))
		select {
		case <-c.Context.Done():
			return 0, c.Context.Err()
		case <-time.After(pause):
		}
	}
}

// trialSubmission returns the request for a witness that last cosigned the size old, and the current tree size.
func trialSubmission(
	c *cli.Context, s *command.Session, p *verify.Policy, witness verify.Witness, old uint64,
) (*parties.Submission, uint64, error) {
	checkpoint, head, err := signedForWitnesses(c, s, p)
	if err != nil {
		return nil, 0, err
	}
	if old > head.Size {
		what := fmt.Sprintf("the witness reports tree size %d, but the log has only %d leaves", old, head.Size)
		return nil, 0, trialError(witness.URL, fault.New("witness_conflict", "", what),
			"see docs/guides/operator/witnesses.md, Failures")
	}
	proof, err := forkwatch.ProveConsistency(c.Context, s.Client, head.Checkpoint, old)
	return &parties.Submission{Old: old, Proof: proof, Checkpoint: *checkpoint}, head.Size, err
}

// signedForWitnesses returns the current checkpoint with the signature that a policy's witnesses expect.
func signedForWitnesses(c *cli.Context, s *command.Session, p *verify.Policy) (*certs.Note, *verify.Head, error) {
	published, err := s.Client.Get(c.Context, "/checkpoint")
	if err != nil {
		return nil, nil, err
	}
	// A witness that cosigned a forged checkpoint would refuse the real log permanently.
	head, err := p.Check(published, command.Now())
	if err != nil {
		return nil, nil, err
	}
	keys := p.Logs()
	if listed := termsOf(p).Key; listed != nil {
		signer, err := localSubmissionKey(c, s, p.Origin())
		if err == nil && signer != nil && signer.VKey() == listed.VKey() {
			sig, err := signer.Sign([]byte(head.Text()))
			return &certs.Note{Text: head.Text(), Sigs: []certs.Sig{sig}}, head, err
		}
		if published, err = s.Client.Get(c.Context, fmt.Sprintf("/v1/submission?size=%d", head.Size)); err != nil {
			return nil, nil, err
		}
		keys = []certs.Verifier{listed}
	}
	_, note, err := verify.ParseCheckpoint(published)
	if err != nil {
		return nil, nil, err
	}
	return &certs.Note{Text: head.Text(), Sigs: parties.LinesOf(note, keys)}, head, nil
}
