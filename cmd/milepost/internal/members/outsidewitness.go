package members

import (
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

func addWitness(c *cli.Context) error {
	args, err := command.Operands(c, 2, 2, "the witness's verifier key and URL")
	if err != nil {
		return err
	}
	settings := witnessing.Settings{Interval: c.Duration("every"), MonitorURL: c.String("monitor-url")}
	return draftPolicyChange(c, func(s *command.Session, p *verify.Policy) (*verify.Policy, error) {
		next, err := withWitness(p, args[0], args[1], settings)
		if err != nil {
			return nil, err
		}
		// Existing witnesses may know only the nodes' log keys, so for them the change of key is a separate decision.
		if termsOf(p).Key == nil && len(governance.OutsideWitnesses(p)) == 0 {
			key, err := localSubmissionKey(c, s, p.Origin())
			if err == nil && key != nil {
				next, err = withSubmissionKey(next, key.VKey())
			}
			if err != nil {
				return nil, err
			}
		}
		if termsOf(next).Key == nil {
			fmt.Fprintln(c.App.ErrWriter, "The policy has no submission key, so the witness must know every node's log key. "+
				"Public witnesses cannot; see `milepost outside set-key`.")
		}
		added := slices.DeleteFunc(governance.OutsideWitnesses(next), func(w verify.Witness) bool { return w.Key.VKey() != args[0] })
		return tryWitnesses(c, s, next, added)
	})
}

func setSubmissionKey(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	return draftPolicyChange(c, func(s *command.Session, p *verify.Policy) (*verify.Policy, error) {
		key, err := localSubmissionKey(c, s, p.Origin())
		if err != nil {
			return nil, err
		}
		if key == nil {
			return nil, errNoSubmissionKey
		}
		next, err := withSubmissionKey(p, key.VKey())
		if err != nil {
			return nil, err
		}
		contacted := slices.DeleteFunc(governance.OutsideWitnesses(next), func(w verify.Witness) bool { return w.URL == "" })
		return tryWitnesses(c, s, next, contacted)
	})
}

// tryWitnesses submits the current checkpoint as the nodes would under a proposed policy, and adds the outcome to that
// policy.
func tryWitnesses(c *cli.Context, s *command.Session, next *verify.Policy, witnesses []verify.Witness) (*verify.Policy, error) {
	if c.Bool("no-trial") || len(witnesses) == 0 {
		return next, nil
	}
	checkpoint, size, err := signedForWitnesses(c, s, next)
	if err != nil {
		return nil, err
	}
	client := parties.NewClient()
	defer client.Close()
	for _, witness := range witnesses {
		_, err := client.Submit(c.Context, witness.URL, witness.Key, &parties.Submission{Checkpoint: *checkpoint})
		trial := witnessing.Trial{Name: witness.Name, Size: size, Time: command.Now()}
		if other, known := errors.AsType[parties.SizeError](err); known {
			trial.Size = other.Size
			fmt.Fprintf(c.App.ErrWriter, "%s accepts the log's key, and has cosigned this log before.\n", witness.Name)
		} else if err == nil {
			fmt.Fprintf(c.App.ErrWriter, "%s cosigned the current checkpoint.\n", witness.Name)
		} else {
			return nil, trialError(witness.URL, err,
				"check the witness's key and URL, and that its operator has the output of `milepost outside keys`")
		}
		if next, err = withTrial(next, trial); err != nil {
			return nil, err
		}
	}
	return next, nil
}

// signedForWitnesses returns the current checkpoint with the signature that a policy's witnesses expect.
func signedForWitnesses(c *cli.Context, s *command.Session, p *verify.Policy) (_ *certs.Note, size uint64, _ error) {
	published, err := s.Client.Get(c.Context, "/checkpoint")
	if err != nil {
		return nil, 0, err
	}
	// A witness that cosigned a forged checkpoint would refuse the real log permanently.
	head, err := p.Check(published, command.Now())
	if err != nil {
		return nil, 0, err
	}
	keys := p.Logs()
	if listed := termsOf(p).Key; listed != nil {
		signer, err := localSubmissionKey(c, s, p.Origin())
		if err == nil && signer != nil && signer.VKey() == listed.VKey() {
			sig, err := signer.Sign([]byte(head.Text()))
			return &certs.Note{Text: head.Text(), Sigs: []certs.Sig{sig}}, head.Size, err
		}
		if published, err = s.Client.Get(c.Context, fmt.Sprintf("/v1/submission?size=%d", head.Size)); err != nil {
			return nil, 0, err
		}
		keys = []certs.Verifier{listed}
	}
	_, note, err := verify.ParseCheckpoint(published)
	if err != nil {
		return nil, 0, err
	}
	return &certs.Note{Text: head.Text(), Sigs: parties.LinesOf(note, keys)}, head.Size, nil
}
