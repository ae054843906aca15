package nodes

import (
	"encoding/json"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record"
)

// AuditCommand returns `milepost audit`.
func AuditCommand() *cli.Command {
	return &cli.Command{
		Name: "audit", Usage: "replay a node's entire ledger and verify its data directory", ArgsUsage: "[DATA-DIR]",
		Description: "Rechecks every signature and permission, recomputes every leaf, root, seal and history, and\n" +
			"compares the results with the stored data.\n" +
			"Stop the node first, or audit a copy. DATA-DIR defaults to the data directory of --node.\n" +
			"Exit status: 0 no errors, 1 errors found (the first invalid leaf is named), 2 the audit could not run.",
		Flags: []cli.Flag{command.ConfigFlag, command.DirFlag, command.OwnNodeFlag, command.PolicyFlag,
			command.JSONFlag, checkpointFlag, askFlag},
		Action: func(c *cli.Context) error {
			dir, id, err := dataDir(c)
			if err != nil {
				return err
			}
			opt := datadir.AuditOptions{Now: command.Now()}
			if c.String("policy") != "" {
				if opt.Policy, err = command.LoadPolicy(c); err != nil {
					return err
				}
			}
			if opt.Checkpoint, err = suppliedCheckpoint(c); err != nil {
				return err
			}
			if opt.Elsewhere, err = peerCheckpoints(c, id); err != nil {
				return err
			}
			progress, end := command.ProgressBar(c)
			defer end()
			opt.Progress = command.FixedActivity(progress, "replaying")
			rep, err := datadir.Audit(c.Context, dir, opt)
			if err != nil {
				return err
			}
			rep.SetBack = staleDataWarning(c, id)
			return printAudit(c, dir, rep)
		},
	}
}

func printAudit(c *cli.Context, dir string, rep *datadir.AuditReport) error {
	out := c.App.Writer
	if c.Bool("json") {
		if err := json.NewEncoder(out).Encode(rep); err != nil {
			return err
		}
	} else {
		if len(rep.Wrong) == 0 {
			printCheckPassed(out, dir, rep.Size, rep.SetBack, rep.Held)
		} else {
			fmt.Fprintf(out, "WRONG in %s\n", dir)
			for _, w := range rep.Wrong {
				fmt.Fprintf(out, "  %s\n", w)
			}
		}
		if rep.Origin != "" {
			fmt.Fprintf(out, "Log: %s\nFingerprint: %s\n", rep.Origin, record.Fingerprint(rep.Origin))
		}
		fmt.Fprintf(out, "Replayed %d ledger entries: %d records under %d seals, %d rejected records, %d histories.\n",
			rep.Entries, rep.Records, rep.Seals, rep.Skipped, rep.Histories)
		fmt.Fprintf(out, "Tree size %d, root %s; %d cosigned checkpoints match.\n", rep.Size, rep.Root, rep.Heads)
		if !rep.Quorum {
			fmt.Fprintln(out, "Note: no checkpoint with a quorum was available.")
		}
	}
	if len(rep.Wrong) > 0 || rep.SetBack != "" {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}
