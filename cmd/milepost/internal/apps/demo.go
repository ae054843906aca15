package apps

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/demo"
)

// DemoCommand returns `milepost demo`.
func DemoCommand() *cli.Command {
	return &cli.Command{
		Name: "demo", Usage: "run a four-node log with real readings, then check an honest car, a clocked car and three forgeries",
		Flags: []cli.Flag{&cli.StringFlag{Name: "dir", Value: "demo", Usage: "the output `DIR`ectory; an earlier demo there is replaced"},
			&cli.BoolFlag{Name: "desk", Usage: "run the web application instead, with a choice of roles and sample work, until Ctrl-C"}},
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			if c.Bool("desk") {
				page, err := checkingPage("")
				if err != nil { // the desk also works without the page that checks proof files
					fmt.Fprintln(c.App.ErrWriter, "Histories cannot be shared with buyers:", err)
				}
				return demo.Desk(c.Context, c.String("dir"), page, c.App.Writer)
			}
			return demo.Run(c.Context, c.String("dir"), c.App.Writer)
		},
	}
}
