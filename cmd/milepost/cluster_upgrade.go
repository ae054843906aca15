package main

import (
	"cmp"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/upgrade"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
)

func upgradeCommand() *cli.Command {
	return &cli.Command{
		Name: "upgrade", Usage: "draft the proposals that enable the features of a newly installed version",
		Description: "Checks that every node runs the new version, then drafts the next pending step that `cluster status`\n" +
			"lists: first the new record types with their default rights, then the feature level. Nothing is submitted.\n" +
			"If both steps are pending, run the command again after the first proposal has been signed and applied.\n" +
			"Applying either proposal ends the option to downgrade to a version without those features.",
		Flags: clientFlags(signersFlag,
			&cli.StringFlag{Name: "o",
				Usage: "write the proposal to `FILE` (default: upgrade-types.proposal or upgrade-level.proposal)"}),
		Action: draftUpgrade,
	}
}

func draftUpgrade(c *cli.Context) error {
	if _, err := operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	if err := asOwnNode(c); err != nil {
		return err
	}
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	state, err := s.governanceState(c, "")
	if err != nil {
		return err
	}
	overview, err := (&statusPoller{c: c}).poll(c.Context)
	if err != nil {
		return err
	}
	out, current := c.App.Writer, state.Authority.Governance
	plan := upgrade.NewPlan(upgrade.EnabledTypes(&current.Rules), current.Level, overview.Nodes)
	steps := plan.Steps()
	if len(steps) == 0 {
		fmt.Fprintln(out, "Nothing is pending: the log has enabled every feature of this version.")
		return nil
	}
	opt := proposal.Options{Signers: splitNames(c.String("signers")), State: state, Now: clock()}
	if opt.Type, opt.Body, err = plan.Next(state.Rules); err != nil {
		return fault.Refuse(err)
	}
	name := "upgrade-types.proposal"
	if opt.Type.Name == "feature.raised/1" {
		name = "upgrade-level.proposal"
	}
	path := cmp.Or(c.String("o"), name)
	if err := requireNewProposal(path); err != nil {
		return err
	}
	draft, err := validDraft(opt)
	if err != nil {
		return err
	}
	if err := saveProposal(c, path, &record.Proposal{Records: []*record.Proposed{draft}}, state); err != nil || path == "-" {
		return err
	}
	fmt.Fprintf(out, "Then any member runs: milepost member apply %s\n", path)
	if len(steps) > 1 {
		fmt.Fprintf(out, "Afterwards, run this command again for the next step: %s\n", steps[1])
	}
	return nil
}
