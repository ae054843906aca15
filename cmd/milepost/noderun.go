package main

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/quiet"
	"github.com/milepost-log/milepost/node/wire"
)

// ownNodeFlag names the node that a command is about, not one to ask.
var ownNodeFlag = &cli.StringFlag{Name: "node", EnvVars: []string{"MILEPOST_NODE"}, Usage: "which of the cluster's nodes: its `ID`"}

func nodeCommand() *cli.Command {
	return &cli.Command{
		Name: "node", Usage: "run a node, and look after its data",
		Subcommands: append([]*cli.Command{nodeInitCommand(), nodeHealthCommand(), {
			Name: "run", Usage: "run a node until it is told to stop (SIGINT, SIGTERM)",
			Description: "A node that stops by itself says why and exits with status 1: its promises could not be kept.",
			Flags: append([]cli.Flag{
				configFlag, dirFlag, ownNodeFlag,
				&cli.BoolFlag{Name: "log-json", EnvVars: []string{"MILEPOST_LOG_JSON"}, Usage: "write the log as JSON lines"},
				&cli.DurationFlag{Name: "scrub", EnvVars: []string{"MILEPOST_SCRUB"}, Value: node.DefaultScrub,
					Usage: "read everything on disk once in this `TIME`, slowly, and look for flipped bits; 0 is not at all"},
				&cli.IntFlag{Name: "min-free", EnvVars: []string{"MILEPOST_MIN_FREE"}, Value: node.DefaultMinFree >> 20,
					Usage: "take records only while this many `MIB` (mebibytes) are free where the data is, and let another node lead otherwise; 0 is no such mark"},
				&cli.IntFlag{Name: "document-share", EnvVars: []string{"MILEPOST_DOCUMENT_SHARE"}, Value: documents.DefaultShare >> 30,
					Usage: "keep up to `GIB` (gibibytes) of documents for each member"},
				&cli.IntFlag{Name: "max-requests", EnvVars: []string{"MILEPOST_MAX_REQUESTS"}, Value: api.DefaultMaxRequests,
					Usage: "take `N` requests a second of one member, a tenth of that of an address without a member's key, and a tenth of either once they are refused; 0 is no bound"},
				&cli.StringFlag{Name: "metrics", EnvVars: []string{"MILEPOST_METRICS"},
					Usage: "give Prometheus its metrics without a key, at an `ADDRESS` of loopback such as 127.0.0.1:7491"},
				&cli.StringFlag{Name: "backup", EnvVars: []string{"MILEPOST_BACKUP"}, Usage: "make backups in `DIR`, best on another disk, and check each"},
				&cli.DurationFlag{Name: "backup-every", EnvVars: []string{"MILEPOST_BACKUP_EVERY"}, Value: 24 * time.Hour, Usage: "the `TIME` from one backup to the next"},
				&cli.IntFlag{Name: "backup-keep", EnvVars: []string{"MILEPOST_BACKUP_KEEP"}, Value: 14, Usage: "keep `N` backups: once a new one is in place, the oldest goes"},
				&cli.StringFlag{Name: "log-level", Value: "info", EnvVars: []string{"MILEPOST_LOG_LEVEL"}, Usage: "the least that is logged: debug, info, warn or error"},
			}, workshopFlags()...),
			Action: runNode,
		}}, dataCommands()...),
	}
}

func runNode(c *cli.Context) error {
	if _, err := operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return err
	}
	logger, err := newLogger(c)
	if err != nil {
		return err
	}
	scrub := c.Duration("scrub")
	switch {
	case scrub < 0:
		return fault.New("usage", "--scrub", "a time such as 24h is expected, or 0")
	case scrub == 0:
		scrub = -1
	}
	minFree := int64(c.Int("min-free")) << 20
	switch {
	case minFree < 0 || minFree > 1<<50:
		return fault.New("usage", "--min-free", "a number of mebibytes such as 256 is expected, or 0")
	case minFree == 0:
		minFree = -1
	}
	share := int64(c.Int("document-share"))
	if share < 1 || share > 1<<20 {
		return fault.New("usage", "--document-share", "a number of gibibytes such as 20 is expected")
	}
	maxRequests := c.Int("max-requests")
	switch {
	case maxRequests < 0:
		return fault.New("usage", "--max-requests", "a number such as 10000 is expected, or 0")
	case maxRequests == 0:
		maxRequests = -1
	}
	workshop, err := workshopConfig(c, cl, id, logger)
	if err != nil {
		return err
	}
	backups := node.BackupPlan{Dir: c.String("backup"), Every: c.Duration("backup-every"), Keep: c.Int("backup-keep")}
	switch {
	case backups.Every < time.Second:
		return fault.New("usage", "--backup-every", "a time such as 24h is expected")
	case backups.Keep < 1:
		return fault.New("usage", "--backup-keep", "a number of backups such as 14 is expected, 1 at least").WithHint("without --backup none are made")
	}
	metrics := c.String("metrics")
	if metrics != "" {
		if err := wire.Local(metrics, "--metrics", "from elsewhere Prometheus comes to the node's own port, with a member's key"); err != nil {
			return err
		}
	}
	tuneRuntime(1)
	n, err := node.Start(node.Config{
		Cluster: cl, ID: id, Now: clock, Scrub: scrub, MinFree: minFree, DocumentShare: share << 30, MaxRequests: maxRequests, Backups: backups, Metrics: metrics, Passphrase: passphrase(c), Log: logger.With("node", id),
	})
	if err != nil {
		return err
	}
	ended, workshopEnd, err := startWorkshop(c.Context, c, workshop, n)
	if err != nil {
		n.Stop(c.Context)
		return err
	}
	fmt.Fprintf(c.App.Writer, "node %s of %s is up\n", n.ID(), n.Origin())
	// Its port answers. That is all that `systemctl start` waits for: the first nodes of a log have no quorum yet.
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil {
		logger.Warn("systemd could not be told that the node is up", "err", err)
	}
	select {
	case err := <-ended:
		n.Stop(c.Context)
		return fault.Refuse(fmt.Errorf("node %s has stopped: %w", n.ID(), err))
	case <-c.Context.Done():
		workshopEnd()
		n.Stop(context.WithoutCancel(c.Context)) // the signal has ended it, and leadership is still to be handed over
		fmt.Fprintf(c.App.Writer, "node %s has stopped\n", n.ID())
		return nil
	case <-n.Done():
		return fault.Refuse(fmt.Errorf("node %s has stopped by itself: %w", n.ID(), n.Err()))
	}
}

// newLogger makes the log of a node, on standard error.
func newLogger(c *cli.Context) (*slog.Logger, error) {
	level, ok := map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "error": slog.LevelError}[c.String("log-level")]
	if !ok {
		return nil, fault.New("usage", "--log-level", fmt.Sprintf("%q is none of debug, info, warn and error", c.String("log-level")))
	}
	options := &slog.HandlerOptions{Level: level}
	if c.Bool("log-json") {
		return slog.New(quiet.Handler(slog.NewJSONHandler(c.App.ErrWriter, options))), nil
	}
	return slog.New(quiet.Handler(slog.NewTextHandler(c.App.ErrWriter, options))), nil
}
