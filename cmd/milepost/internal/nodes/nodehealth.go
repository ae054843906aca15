package nodes

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
)

func nodeHealthCommand() *cli.Command {
	return &cli.Command{
		Name: "health", Usage: "check that the local node is responding (for containers and service managers)",
		Description: "Exit status: 0 responding, 1 not responding, 2 the check could not run.\n" +
			"Use --ready to decide where to send records, but never to decide whether to restart a node.",
		Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, command.OwnNodeFlag,
			&cli.BoolFlag{Name: "ready", Usage: "also require the node to be ready to accept records"}},
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			cl, id, err := ownNode(c)
			if err != nil {
				return err
			}
			path := map[bool]string{true: "/readyz", false: "/healthz"}[c.Bool("ready")]
			asked := false
			err = cl.ToSelf(id, command.Passphrase(c), func(self *client.Client) error {
				asked = true
				text, err := self.Get(c.Context, path)
				if err == nil {
					fmt.Fprintf(c.App.Writer, "node %s: %s\n", id, strings.TrimSpace(string(text)))
				}
				return err
			})
			if err != nil && asked {
				return fault.Refuse(err)
			}
			return err
		},
	}
}
