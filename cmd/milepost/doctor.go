package main

import (
	"encoding/json"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/doctor"
	"github.com/urfave/cli/v2"
)

func doctorCommand() *cli.Command {
	return &cli.Command{
		Name: "doctor", Usage: "diagnose problems with the local node and suggest remedies",
		Description: "Checks the cluster file, genesis file, policy, keys, ports, disk, clock and peers.\n" +
			"Nothing is modified. Without --node, it checks the node whose keys are on this machine.\n" +
			"On a desk's machine, which has no node, it checks that the nodes accept the member's TLS key.\n" +
			"Exit status: 0 every check is ok, 1 there are warnings, 2 a check failed (shown as wrong).",
		Flags: []cli.Flag{configFlag, dirFlag, ownNodeFlag, asFlag, jsonFlag},
		Action: func(c *cli.Context) error {
			if _, err := operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			r := doctor.Examine(c.Context,
				doctor.Options{Config: c.String("config"), Dir: c.String("dir"), Node: c.String("node"),
					Member: c.String("as"), Strangers: unknownVariables(), Passphrase: passphrase(c), Now: clock})
			if c.Bool("json") {
				if err := json.NewEncoder(c.App.Writer).Encode(r); err != nil {
					return err
				}
			} else {
				r.Print(c.App.Writer)
			}
			switch r.State {
			case doctor.Warning:
				return fault.Refuse(errShown) // status 1
			case doctor.Wrong:
				return errShown // status 2
			}
			return nil
		},
	}
}
