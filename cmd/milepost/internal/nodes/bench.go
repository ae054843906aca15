package nodes

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/bench"
)

// BenchCommand returns `milepost bench`.
func BenchCommand() *cli.Command {
	return &cli.Command{
		Name: "bench", Usage: "measure throughput and latency on this machine",
		Description: "Submits signed records to three voting nodes in this process, with TLS, a quorum of three,\n" +
			"synchronous writes and full verification.\n" +
			"Raw disk sync and signature verification rates are reported for comparison.",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "dir",
				Usage: "store and retain the data in `DIR`, which must be new or empty (default: a temporary directory)"},
			&cli.Float64Flag{Name: "seconds", Value: 5, Usage: "measure each phase for `SECONDS`"},
			&cli.BoolFlag{Name: "grow",
				Usage: "also measure a million-record log and import (takes minutes and 6 GB of disk space)"},
			command.JSONFlag,
		},
		Action: func(c *cli.Context) (err error) {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			cfg := bench.Config{Dir: c.String("dir"), Seconds: c.Float64("seconds")}
			if cfg.Seconds < 0.1 || cfg.Seconds > 600 {
				return fault.New("usage", "--seconds", "expected a value from 0.1 to 600")
			}
			if cfg.Dir == "" {
				if cfg.Dir, err = os.MkdirTemp("", "milepost-bench-"); err != nil {
					return fmt.Errorf("create temporary directory: %w", err)
				}
				defer func() { err = errors.Join(err, os.RemoveAll(cfg.Dir)) }()
			} else if cfg.Dir, err = filepath.Abs(cfg.Dir); err != nil {
				return err
			} else if have, err := os.ReadDir(cfg.Dir); err == nil && len(have) > 0 {
				return fault.New("data_dir", cfg.Dir, "the directory is not empty")
			}
			if c.Bool("grow") {
				cfg.Grow = bench.GrowSizes
			}
			if command.IsTerminal(c.App.ErrWriter) {
				cfg.Progress = func(format string, args ...any) { fmt.Fprintf(c.App.ErrWriter, format+" ...\n", args...) }
			}
			command.TuneRuntime(3) // use the same settings as `node run`
			figures, err := bench.Run(c.Context, cfg)
			if err != nil {
				return err
			}
			if c.Bool("json") {
				return json.NewEncoder(c.App.Writer).Encode(figures)
			}
			return figures.Print(c.App.Writer)
		},
	}
}
