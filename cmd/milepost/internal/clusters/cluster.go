package clusters

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/members"
	"github.com/milepost-log/milepost/verify"
)

// ClusterCommand returns `milepost cluster`.
func ClusterCommand() *cli.Command {
	return &cli.Command{
		Name: "cluster", Usage: "bootstrap and inspect a cluster, and manage its nodes and voters",
		Subcommands: append(append([]*cli.Command{
			{
				Name: "genesis", Usage: "bootstrap a log: create the keys, genesis file and trust policy",
				Description: genesisHelp,
				Flags: []cli.Flag{command.ConfigFlag, command.DirFlag,
					&cli.StringFlag{Name: "collect",
						Usage: "bootstrap from the files of remote founders, collected in `DIR`"},
					&cli.StringFlag{Name: "quorum",
						Usage: "require cosignatures from `N` nodes, more than half (default: the fewest that tolerate a dishonest node)"},
					&cli.BoolFlag{Name: "ask", Usage: "prompt for the quorum even without a terminal"}},
				Action: genesis,
			},
			{Name: "rules", Usage: "print the current rules as JSON, to edit and propose as rules.published",
				Flags: command.ClientFlags(command.OutFlag, command.GovernorKeyFlag), Action: clusterRules},
			statusCommand(), upgradeCommand(), certificatesCommand(),
			{
				Name: "policy", Usage: "download the current trust policy from a node",
				Flags: command.ClientFlags(command.OutFlag),
				Action: func(c *cli.Context) error {
					s, err := command.Dial(c, false)
					if err != nil {
						return err
					}
					text, err := s.Client.Get(c.Context, "/v1/policy")
					if err != nil {
						return err
					}
					p, err := verify.ParsePolicy(text)
					if err != nil {
						return err
					}
					if p.Tolerates() == 0 {
						fmt.Fprintln(c.App.ErrWriter,
							"milepost: warning: this policy tolerates no dishonest node: "+
								"a single dishonest node could get conflicting checkpoints signed")
					}
					return command.Write(c, c.String("o"), text)
				},
			},
		}, membershipCommands()...), voteCommands()...),
	}
}

// clusterRules writes the current rules as indented JSON for editing.
func clusterRules(c *cli.Context) error {
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	sit, err := members.GovernanceState(c, s, "")
	if err != nil {
		return err
	}
	var out bytes.Buffer
	if err := json.Indent(&out, sit.Rules.Bytes(), "", "  "); err != nil {
		return err
	}
	return command.Write(c, c.String("o"), append(out.Bytes(), '\n'))
}
