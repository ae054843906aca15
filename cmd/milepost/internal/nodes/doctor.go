package nodes

import (
	"encoding/json"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/doctor"
)

// DoctorCommand returns `milepost doctor`. The function examineDesks supplies further lines, which are at worst warnings.
func DoctorCommand(examineDesks func(*cli.Context) []doctor.Line) *cli.Command {
	return &cli.Command{
		Name: "doctor", Usage: "diagnose problems with the local node or desk, and suggest remedies",
		Description: "Checks the cluster file, genesis file, policy, keys, ports, disk, clock, peers and outside services.\n" +
			"Nothing is modified. Without --node, it checks the node whose keys are on this machine.\n" +
			"On a desk's machine, which has no node, it checks that the nodes accept the member's TLS key.\n" +
			"Exit status: 0 every check is ok, 1 there are warnings, 2 a check failed (shown as wrong).",
		Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, command.OwnNodeFlag, command.AsFlag, command.JSONFlag,
			&cli.StringFlag{Name: "data", Usage: "the desk's data `DIR`, if the desk runs with --data"}},
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			r := doctor.Examine(c.Context,
				doctor.Options{Config: c.String("config"), Dir: c.String("dir"), Node: c.String("node"),
					Member: c.String("as"), Strangers: command.UnknownVariables(), Passphrase: command.Passphrase(c),
					Now: command.Now})
			for _, line := range examineDesks(c) {
				if r.Lines = append(r.Lines, line); r.State == doctor.OK {
					r.State = line.State
				}
			}
			if c.Bool("json") {
				if err := json.NewEncoder(c.App.Writer).Encode(r); err != nil {
					return err
				}
			} else {
				r.Print(c.App.Writer)
			}
			switch r.State {
			case doctor.Warning:
				return fault.Refuse(command.ErrShown) // status 1
			case doctor.Wrong:
				return command.ErrShown // status 2
			}
			return nil
		},
	}
}
