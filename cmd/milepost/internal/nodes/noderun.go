package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/wire"
)

// NodeCommand returns `milepost node`.
func NodeCommand() *cli.Command {
	return &cli.Command{
		Name: "node", Usage: "run a node and manage its data",
		Subcommands: append([]*cli.Command{nodeInitCommand(), nodeHealthCommand(), {
			Name: "run", Usage: "run a node until it receives SIGINT or SIGTERM",
			Description: "If the node cannot continue safely, it prints the reason and exits with status 1.",
			Flags: append([]cli.Flag{
				command.ConfigFlag, command.DirFlag, command.OwnNodeFlag,
				&cli.BoolFlag{Name: "log-json", EnvVars: []string{"MILEPOST_LOG_JSON"},
					Usage: "write the diagnostic log as JSON lines"},
				&cli.DurationFlag{Name: "scrub", EnvVars: []string{"MILEPOST_SCRUB"}, Value: node.DefaultScrub,
					Usage: "scan all stored data for corruption in the background once every `TIME`; 0 disables the scan"},
				&cli.IntFlag{Name: "min-free", EnvVars: []string{"MILEPOST_MIN_FREE"}, Value: node.DefaultMinFree >> 20,
					Usage: "reject records and give up leadership when free disk space is below `MIB` mebibytes; " +
						"0 disables the limit"},
				&cli.IntFlag{Name: "document-share", EnvVars: []string{"MILEPOST_DOCUMENT_SHARE"},
					Value: documents.DefaultShare >> 30,
					Usage: "store up to `GIB` gibibytes of documents per member"},
				&cli.IntFlag{Name: "max-requests", EnvVars: []string{"MILEPOST_MAX_REQUESTS"}, Value: api.DefaultMaxRequests,
					Usage: "allow `N` requests per second per member and N/10 per anonymous address; " +
						"rejected requests are limited to a tenth of these rates; 0 disables the limit"},
				&cli.StringFlag{Name: "metrics", EnvVars: []string{"MILEPOST_METRICS"},
					Usage: "serve Prometheus metrics without authentication on a loopback `ADDRESS`, such as 127.0.0.1:7491"},
				&cli.StringFlag{Name: "backup", EnvVars: []string{"MILEPOST_BACKUP"},
					Usage: "write and verify periodic backups in `DIR`, preferably on another disk"},
				&cli.DurationFlag{Name: "backup-every", EnvVars: []string{"MILEPOST_BACKUP_EVERY"},
					Value: 24 * time.Hour, Usage: "the `TIME` between backups"},
				&cli.BoolFlag{Name: "backup-documents", EnvVars: []string{"MILEPOST_BACKUP_DOCUMENTS"},
					Usage: "include this node's documents in each backup"},
				&cli.IntFlag{Name: "backup-keep", EnvVars: []string{"MILEPOST_BACKUP_KEEP"}, Value: 14,
					Usage: "retain `N` backups, deleting the oldest after a new backup succeeds"},
				&cli.StringFlag{Name: "log-level", Value: "info", EnvVars: []string{"MILEPOST_LOG_LEVEL"},
					Usage: "the minimum log level: debug, info, warn or error"},
			}, workshopFlags()...),
			Action: runNode,
		}}, dataCommands()...),
	}
}

func runNode(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return err
	}
	logger, err := command.NewLogger(c)
	if err != nil {
		return err
	}
	scrub := c.Duration("scrub")
	switch {
	case scrub < 0:
		return fault.New("usage", "--scrub", "expected a duration such as 24h, or 0")
	case scrub == 0:
		scrub = -1
	}
	minFree := int64(c.Int("min-free")) << 20
	switch {
	case minFree < 0 || minFree > 1<<50:
		return fault.New("usage", "--min-free", "expected a number of mebibytes such as 256, or 0")
	case minFree == 0:
		minFree = -1
	}
	share := int64(c.Int("document-share"))
	if share < 1 || share > 1<<20 {
		return fault.New("usage", "--document-share", "expected a number of gibibytes such as 20")
	}
	maxRequests := c.Int("max-requests")
	switch {
	case maxRequests < 0:
		return fault.New("usage", "--max-requests", "expected a number such as 10000, or 0")
	case maxRequests == 0:
		maxRequests = -1
	}
	workshop, err := workshopConfig(c, cl, id, logger)
	if err != nil {
		return err
	}
	backups := node.BackupPlan{
		Dir: c.String("backup"), Every: c.Duration("backup-every"), Keep: c.Int("backup-keep"),
		Documents: c.Bool("backup-documents"),
	}
	switch {
	case backups.Every < time.Second:
		return fault.New("usage", "--backup-every", "expected a duration such as 24h")
	case backups.Keep < 1:
		return fault.New("usage", "--backup-keep", "expected a positive number of backups, such as 14").
			WithHint("omit --backup to disable backups")
	}
	metrics := c.String("metrics")
	if metrics != "" {
		if err := wire.Local(metrics, "--metrics", "a remote Prometheus must scrape the node's main port with a member's key"); err != nil {
			return err
		}
	}
	command.TuneRuntime(1)
	n, err := node.Start(node.Config{
		Cluster: cl, ID: id, Now: command.Now, Scrub: scrub, MinFree: minFree, DocumentShare: share << 30,
		MaxRequests: maxRequests, Backups: backups, Metrics: metrics, Passphrase: command.Passphrase(c),
		Log: logger.With("node", id),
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
	// Notify systemd as soon as the port is open. If the node waited for a quorum, the first nodes of a new log
	// could not finish starting until the other nodes were running.
	if _, err := daemon.SdNotify(false, daemon.SdNotifyReady); err != nil {
		logger.Warn("cannot notify systemd of startup", "err", err)
	}
	select {
	case err := <-ended:
		n.Stop(c.Context)
		return fault.Refuse(fmt.Errorf("node %s has stopped: %w", n.ID(), err))
	case <-c.Context.Done():
		workshopEnd()
		n.Stop(context.WithoutCancel(c.Context)) // the context is cancelled, but Stop must still transfer leadership
		fmt.Fprintf(c.App.Writer, "node %s has stopped\n", n.ID())
		return nil
	case <-n.Done():
		return fault.Refuse(fmt.Errorf("node %s stopped after a fatal error: %w", n.ID(), n.Err()))
	}
}
