package members

import (
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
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
		return tryWitnesses(c, s, p, next, added)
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
		return tryWitnesses(c, s, p, next, contacted)
	})
}
