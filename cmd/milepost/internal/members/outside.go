package members

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// OutsideCommand returns `milepost outside`.
func OutsideCommand() *cli.Command {
	draftFlags := func(more ...cli.Flag) []cli.Flag {
		return command.ClientFlags(append(more, SignersFlag,
			&cli.StringFlag{Name: "o", Usage: "write the proposal to `FILE` (default: outside.proposal)"})...)
	}
	noTrial := &cli.BoolFlag{Name: "no-trial", Usage: "draft the proposal without a trial request, if this machine cannot reach the party"}
	return &cli.Command{
		Name: "outside", Usage: "manage the log's outside witnesses and RFC 3161 timestamp authorities",
		Description: "The trust policy lists the outside parties, so each change is a proposal for the governors to sign\n" +
			"(`member sign`) and for any member to submit (`member apply`). See docs/guides/operator/witnesses.md.",
		Subcommands: []*cli.Command{{
			Name: "list", Usage: "list the current witnesses and authorities", Flags: command.ClientFlags(),
			Action: listOutside,
		}, {
			Name: "keys", Usage: "print the origin and the key that a witness's operator needs",
			Description: "If the log has no submission key yet, this command creates one on a node's machine.",
			Flags:       command.ClientFlags(), Action: printKeys,
		}, {
			Name: "list-entry", Usage: "print the log's entry for a public witness list", ArgsUsage: "CONTACT",
			Description: "CONTACT tells the witnesses' operators how to reach you, such as a URL or an email address.",
			Flags: command.ClientFlags(&cli.DurationFlag{Name: "every", Value: defaultWitnessInterval,
				Usage: "the `TIME` between requests that you will give to add-witness"}),
			Action: printListEntry,
		}, {
			Name: "set-key", Usage: "draft a proposal to identify the log to its witnesses with this machine's submission key",
			Flags: draftFlags(noTrial), Action: setSubmissionKey,
		}, {
			Name: "add-witness", Usage: "draft a proposal to add a C2SP witness, or change its URL or interval", ArgsUsage: "VKEY URL",
			Description: "VKEY is the witness's verifier key, and URL its submission prefix, without /add-checkpoint.\n" +
				"The command first submits the current checkpoint to the witness.",
			Flags: draftFlags(noTrial,
				&cli.DurationFlag{Name: "every", Value: defaultWitnessInterval, Usage: "the least `TIME` between requests, from 1s to 1h"},
				&cli.StringFlag{Name: "monitor-url", Usage: "the witness's monitoring prefix, if it is another `URL`"}),
			Action: addWitness,
		}, {
			Name: "remove-witness", Usage: "draft a proposal to remove a witness", ArgsUsage: "NAME",
			Flags: draftFlags(), Action: changeByName(withoutWitness),
		}, {
			Name: "add-authority", Usage: "draft a proposal to add a timestamp authority, or change its URL or interval",
			ArgsUsage: "NAME CERTIFICATE URL",
			Description: "CERTIFICATE is a PEM or DER file with the certificate of the authority or of a CA above it, or a PEM\n" +
				"file with the whole chain. The command obtains a token, and lists the highest certificate that verifies it.",
			Flags: draftFlags(noTrial, &cli.DurationFlag{Name: "every", Value: 10 * time.Minute,
				Usage: "the `TIME` between timestamps while the log grows, from 1s to 24h"}),
			Action: addAuthority,
		}, {
			Name: "retire-authority", Usage: "draft a proposal to stop using an authority, but still trust its timestamps",
			ArgsUsage: "NAME", Flags: draftFlags(), Action: changeByName(withRetiredAuthority),
		}, {
			Name: "remove-authority", Usage: "draft a proposal to distrust all timestamps of an authority",
			ArgsUsage: "NAME", Flags: draftFlags(), Action: changeByName(withoutAuthority),
		}},
	}
}

// currentPolicy downloads the trust policy.
func currentPolicy(c *cli.Context) (*command.Session, *verify.Policy, error) {
	s, err := command.Dial(c, false)
	if err != nil {
		return nil, nil, err
	}
	text, err := s.Client.Get(c.Context, "/v1/policy")
	if err != nil {
		return nil, nil, err
	}
	policy, err := verify.ParsePolicy(text)
	return s, policy, err
}

func listOutside(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	_, policy, err := currentPolicy(c)
	if err != nil {
		return err
	}
	lines := governance.DescribeOutside(policy)
	if len(lines) == 0 {
		lines = []string{"The trust policy lists no outside witness and no timestamp authority."}
	}
	for _, line := range lines {
		fmt.Fprintln(c.App.Writer, line)
	}
	return nil
}

// trialError explains why a party must not be proposed.
func trialError(url string, cause error, hint string) error {
	return outsideError(url, fmt.Sprintf("the trial request failed: %v [%s]", cause, fault.Code(cause))).WithHint(hint)
}

// changeByName returns the action of a command whose only operand names an outside party.
func changeByName(edit func(*verify.Policy, string) (*verify.Policy, error)) cli.ActionFunc {
	return func(c *cli.Context) error {
		args, err := command.Operands(c, 1, 1, "a name from `milepost outside list`")
		if err != nil {
			return err
		}
		return draftPolicyChange(c, func(_ *command.Session, p *verify.Policy) (*verify.Policy, error) {
			return edit(p, args[0])
		})
	}
}

// draftPolicyChange writes a proposal that changes only the trust policy. No record type exists for that purpose, so
// the proposal is a node.changed record that repeats the registration of the first node.
func draftPolicyChange(c *cli.Context, edit func(*command.Session, *verify.Policy) (*verify.Policy, error)) error {
	path := cmp.Or(c.String("o"), "outside.proposal")
	if err := RequireNewProposal(path); err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	state, err := GovernanceState(c, s, "")
	if err != nil {
		return err
	}
	current := state.Authority.Governance
	policy, err := verify.ParsePolicy([]byte(current.Policy))
	if err != nil {
		return err
	}
	if policy, err = edit(s, policy); err != nil {
		return err
	}
	body := jcs.Make().With("id", jcs.Text(slices.Min(slices.Collect(maps.Keys(current.Nodes))))).
		With("policy", jcs.Texts(numberedPolicy(policy, len(current.Policies)+1)))
	draft, err := ValidDraft(proposal.Options{
		Type: record.Lookup(rectype.NodeChanged), Body: body, Signers: command.SplitNames(c.String("signers")),
		State: state, Now: command.Now(),
	})
	if err != nil {
		return err
	}
	if err := SaveProposal(c, path, &record.Proposal{Records: []*record.Proposed{draft}}, state); err != nil || path == "-" {
		return err
	}
	fmt.Fprintf(c.App.Writer, "Then any member runs: milepost member apply %s\n", path)
	return nil
}
