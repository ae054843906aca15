package clusters

import (
	"cmp"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/members"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

func upgradeCommand() *cli.Command {
	return &cli.Command{
		Name: "upgrade", Usage: "draft the proposals that enable the features of a newly installed version",
		Description: "Checks that every node runs the new version, then drafts the next pending step that `cluster status`\n" +
			"lists: first the new record types with their default rights, then each feature level. Nothing is submitted.\n" +
			"If several steps are pending, run the command again after each proposal has been signed and applied.\n" +
			"Applying a proposal ends the option to downgrade to a version without those features.\n" +
			"Verifiers refuse a feature level that they do not know, so publish the new verifier first.",
		Flags: command.ClientFlags(members.SignersFlag, command.GovernorKeyFlag,
			&cli.StringFlag{Name: "o",
				Usage: "write the proposal to `FILE` (default: upgrade-types.proposal or upgrade-level.proposal)"}),
		Action: draftUpgrade,
	}
}

// isAppliedStep reports whether a file holds only an earlier step of this type that is on the log, and can be replaced.
func isAppliedStep(path string, typ *record.Type, state *governance.State) bool {
	p, err := proposal.Read(path)
	if err != nil || len(p.Records) != 1 || p.Records[0].Record.Type != typ.Name {
		return false
	}
	_, applied := state.Find(p.Records[0].Record)
	return applied
}

func draftUpgrade(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	if err := asOwnNode(c); err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	state, err := members.GovernanceState(c, s, "")
	if err != nil {
		return err
	}
	overview, err := (&statusPoller{c: c}).poll(c.Context)
	if err != nil {
		return err
	}
	out, current := c.App.Writer, state.Authority.Governance
	plan := newUpgradePlan(proposal.EnabledTypes(&current.Rules), current.Level, overview.Nodes)
	steps := plan.Steps()
	if len(steps) == 0 {
		fmt.Fprintln(out, "Nothing is pending: the log has enabled every feature of this version.")
		return nil
	}
	opt := proposal.Options{Signers: command.SplitNames(c.String("signers")), State: state, Now: command.Now()}
	if opt.Type, opt.Body, err = plan.Next(state.Rules); err != nil {
		return fault.Refuse(err)
	}
	name := "upgrade-types.proposal"
	if opt.Type.Name == rectype.FeatureRaised {
		name = "upgrade-level.proposal"
	}
	path := cmp.Or(c.String("o"), name)
	if err := members.RequireNewProposal(path); err != nil && !isAppliedStep(path, opt.Type, state) {
		return err
	}
	draft, err := members.ValidDraft(opt)
	if err != nil {
		return err
	}
	if err := members.SaveProposal(c, path, &record.Proposal{Records: []*record.Proposed{draft}}, state); err != nil ||
		path == "-" {
		return err
	}
	fmt.Fprintf(out, "Then any member runs: milepost member apply %s\n", path)
	if len(steps) > 1 {
		fmt.Fprintf(out, "Afterwards, run this command again for the next step: %s\n", steps[1])
	} else if level := draft.Record.Body.Get("level").Int; level > 0 && level < verify.FeatureLevel {
		fmt.Fprintf(out, "Afterwards, run this command again for feature level %d.\n", level+1)
	}
	return nil
}
