package clusters

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/urfave/cli/v2"
	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/forkwatch"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/web"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/verify"
)

// MonitorCommand returns `milepost monitor`.
func MonitorCommand() *cli.Command {
	return &cli.Command{
		Name: "monitor", Usage: "follow every node's checkpoints and detect a fork, without a member key",
		Description: "Verifies that the nodes' signed checkpoints are consistent with each other, with all earlier ones and\n" +
			"with those of the outside witnesses. It learns other nodes and later policies from the log, and saves\n" +
			"evidence in DIR/evidence.\n" +
			"Exit status with --once: 0 consistent, 1 fork or conflict, 2 nothing could be checked, 3 attention is needed.",
		Flags: append([]cli.Flag{
			command.PolicyFlag, command.ConfigFlag, command.DirFlag,
			&cli.StringFlag{Name: "state", Usage: "store checkpoints and evidence in `DIR`"},
			&cli.StringSliceFlag{Name: "seed",
				Usage: "start from the node at `PIN@ADDRESS` instead of the cluster file's nodes (repeatable)"},
			&cli.BoolFlag{Name: "once", Usage: "check once, print a report and set the exit status"},
			command.JSONFlag,
			&cli.DurationFlag{Name: "interval", Value: 30 * time.Second, Usage: "wait for `DURATION` between checks"},
			&cli.DurationFlag{Name: "timeout", Value: forkwatch.DefaultTimeout, Usage: "wait for a response for `DURATION`"},
			&cli.DurationFlag{Name: "max-lag", Value: forkwatch.DefaultMaxLag,
				Usage: "report a node that is behind for longer than `DURATION`"},
			&cli.DurationFlag{Name: "max-age", Value: forkwatch.DefaultMaxAge,
				Usage: "report a checkpoint that is older than `DURATION`"},
			&cli.StringFlag{Name: "metrics",
				Usage: "serve Prometheus metrics at a loopback `ADDRESS` such as 127.0.0.1:7494"},
		}, command.LoggerFlags()...),
		Action: runMonitor,
		Subcommands: []*cli.Command{{
			Name: "evidence", Usage: "verify a monitor's evidence of a fork, offline", ArgsUsage: "FILE",
			Description: "Exit status: 0 the file proves a fork, 1 it does not, 2 the command could not run.",
			Flags:       []cli.Flag{command.PolicyFlag},
			Action:      verifyForkEvidence,
		}},
	}
}

func runMonitor(c *cli.Context) error {
	if err := checkMonitorFlags(c); err != nil {
		return err
	}
	cfg := forkwatch.Config{
		Dir: c.String("state"), Timeout: c.Duration("timeout"), MaxLag: c.Duration("max-lag"), MaxAge: c.Duration("max-age"),
	}
	var err error
	if cfg.Policy, err = command.LoadPolicy(c); err != nil {
		return err
	}
	if cfg.Seeds, err = monitorSeeds(c); err != nil {
		return err
	}
	if c.Bool("once") {
		return monitorOnce(c, cfg)
	}
	return monitorContinuously(c, cfg)
}

func checkMonitorFlags(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	for _, flag := range []string{"interval", "timeout", "max-lag", "max-age"} {
		if c.Duration(flag) <= 0 {
			return command.UsageError("--" + flag + " must be positive")
		}
	}
	switch {
	case c.String("state") == "":
		return fault.New("usage", "--state", "a state directory is required").
			WithHint("add --state DIR, and use the same directory every time")
	case c.Bool("json") && !c.Bool("once"):
		return command.UsageError("--json needs --once; use --log-json for a running monitor")
	case c.String("metrics") == "":
		return nil
	case c.Bool("once"):
		return command.UsageError("--metrics cannot be combined with --once")
	}
	return wire.Local(c.String("metrics"), "--metrics", "metrics are served without authentication")
}

// monitorSeeds returns the nodes given by --seed, or else the nodes of the cluster file.
func monitorSeeds(c *cli.Context) (seeds []forkwatch.Node, err error) {
	for _, seed := range command.ListedWords(c, "seed") {
		pin, address, _ := strings.Cut(seed, "@")
		if _, err := certs.ParsePin(pin); err != nil {
			return nil, fault.New("usage", "--seed", "expected the node's TLS key before the @").Because(err)
		}
		if _, _, err := cluster.SplitAddress(address); err != nil {
			return nil, fault.New("usage", "--seed", "expected host:port after the @").Because(err)
		}
		if slices.ContainsFunc(seeds, func(other forkwatch.Node) bool { return other.Address == address }) {
			return nil, command.UsageError("--seed names " + address + " twice")
		}
		seeds = append(seeds, forkwatch.Node{ID: address, Address: address, Pin: pin})
	}
	if len(seeds) > 0 {
		return seeds, nil
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return nil, err
	}
	for _, node := range cl.Nodes {
		anonymous, err := cl.ClientAs(node.ID, nil)
		if fault.Code(err) == "founding" {
			return nil, fault.New("founding", "", err.Error()).
				WithHint("get the public founding.json from any node's operator, or name a node with --seed PIN@ADDRESS")
		}
		if err != nil {
			return nil, err
		}
		seeds = append(seeds, forkwatch.Node{ID: node.ID, Address: node.Address, Pin: anonymous.Pin()})
	}
	return seeds, nil
}

func monitorOnce(c *cli.Context, cfg forkwatch.Config) error {
	watcher, err := forkwatch.Open(cfg)
	if err != nil {
		return err
	}
	defer watcher.Close()
	report, err := watcher.Check(c.Context)
	if report == nil {
		return err
	}
	if c.Bool("json") {
		json.NewEncoder(c.App.Writer).Encode(report) // run reports write errors
	} else {
		printMonitorReport(c.App.Writer, report)
	}
	if err == nil {
		return report.Err()
	}
	if report.HasFork() || report.HasConflict() { // a full disk must not hide an alarm from a script
		return fmt.Errorf("%w; %v", report.Err(), err)
	}
	return err
}

func printMonitorReport(out io.Writer, report *forkwatch.Report) {
	fmt.Fprintf(out, "%s: latest consistent checkpoint has %d leaves\n\n", report.Origin, report.Size)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tLEAVES\tSTATUS")
	for _, node := range report.Nodes {
		printMonitorRow(table, node.ID, node.Size, node.Status, node.Detail)
	}
	if len(report.Witnesses) > 0 {
		fmt.Fprintln(table, "\nWITNESS\tLEAVES\tSTATUS")
	}
	for _, witness := range report.Witnesses {
		printMonitorRow(table, witness.Name, witness.Size, witness.Status, witness.Detail)
	}
	table.Flush()
	if report.GovernanceProblem != "" {
		fmt.Fprintf(out, "\nThe list of nodes may be incomplete: %s\n", report.GovernanceProblem)
	}
	if len(report.Evidence) > 0 {
		fmt.Fprintf(out, "\nEvidence of a fork:\n  %s\n", strings.Join(report.Evidence, "\n  "))
	}
}

func printMonitorRow(table io.Writer, name string, size uint64, status forkwatch.Status, detail string) {
	leaves := "-"
	if size != 0 {
		leaves = fmt.Sprint(size)
	}
	if detail != "" {
		detail = ": " + detail
	}
	fmt.Fprintf(table, "%s\t%s\t%s%s\n", name, leaves, status, detail)
}

func monitorContinuously(c *cli.Context, cfg forkwatch.Config) error {
	logger, err := command.NewLogger(c)
	if err != nil {
		return err
	}
	watcher, err := forkwatch.Open(cfg)
	if err != nil {
		return err
	}
	defer watcher.Close()
	group, ctx := errgroup.WithContext(c.Context)
	if address := c.String("metrics"); address != "" {
		listener, err := command.Listen(address)
		if err != nil {
			return err
		}
		group.Go(func() error { return web.Serve(ctx, listener, nil, command.LoopbackOnly(listener, watcher.Metrics())) })
	}
	watcher.Run(ctx, c.Duration("interval"), logger)
	if err := group.Wait(); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func verifyForkEvidence(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one evidence file")
	if err != nil {
		return err
	}
	policy, err := command.LoadPolicy(c)
	if err != nil {
		return err
	}
	data, err := files.Read(args[0], forkwatch.MaxEvidence)
	if err != nil {
		return err
	}
	evidence, err := forkwatch.ParseEvidence(data)
	if err != nil {
		return fault.Refuse(err)
	}
	fork, err := evidence.Verify(policy, time.Now())
	if err != nil {
		return fault.Refuse(err)
	}
	out := c.App.Writer
	fmt.Fprintf(out, "FORK PROVED in %s. A quorum signed each of these conflicting checkpoints:\n", policy.Origin())
	for _, head := range []verify.Checkpoint{fork.Smaller, fork.Larger} {
		fmt.Fprintf(out, "  size %d, root %s\n", head.Size, base64.StdEncoding.EncodeToString(head.Root[:]))
	}
	if len(fork.SignedBoth) > 0 {
		fmt.Fprintf(out, "These cosigners signed both:\n  %s\n", strings.Join(fork.SignedBoth, "\n  "))
	}
	return nil
}
