package histories

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/urfave/cli/v2"
	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/bulk"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/render"
)

// ProveCommand returns `milepost prove`.
func ProveCommand() *cli.Command {
	return &cli.Command{
		Name: "prove", Usage: "fetch the proof file of a vehicle's or a recall's complete history", ArgsUsage: "VIN...|campaign/NUMBER",
		Description: "The file is checked against this cluster's own policy before it is written.\n" +
			"With several VINs or --vehicles, -o names a folder, which gets one VIN.mileproof for each vehicle.\n" +
			"An invalid row, or a vehicle that you may not read, is reported and skipped, and the exit status is then 1.\n" +
			"--withhold omits the contents of records, selected by type or leaf hash. Anyone who checks the file\n" +
			"sees how many records are withheld, and the verdict cannot be Yes.\n" +
			"With the secret from a grant's link you need no account or cluster file: --node KEY@HOST:PORT names\n" +
			"the node, --policy the trust policy. `milepost access grant --link` prints the whole command.",
		Flags: command.ClientFlags(command.GrantFlag, command.PolicyFlag, command.VehiclesFlag,
			&cli.StringFlag{Name: "o", Usage: "write to `FILE` (default: VIN.mileproof), or to this folder for several vehicles"},
			&cli.StringFlag{Name: "with", Usage: "also include these comma-separated `HISTORIES`: workshop, access, notices (service plans and outages)"},
			&cli.StringFlag{Name: "withhold", Usage: "omit the contents of records with these comma-separated `TYPES` or leaf hashes"}),
		Action: func(c *cli.Context) error {
			if c.NArg() > 1 || c.IsSet("vehicles") {
				return proveMany(c)
			}
			return prove(c)
		},
	}
}

// fetchProof returns a verified proof file.
func fetchProof(c *cli.Context, s *command.Session, subject string) (data []byte, rep *verify.Report, err error) {
	err = client.Again(c.Context, func() (err error) { // retry until the node can log the use of the grant
		data, err = s.Client.Proof(c.Context, subject, command.SplitList(c.String("with"))...)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	rep, err = s.VerifyProof(c, data, subject)
	return data, rep, err
}

func prove(c *cli.Context) error {
	s, subject, err := command.HistoryOf(c)
	if err != nil {
		return err
	}
	data, rep, err := fetchProof(c, s, subject)
	if err != nil {
		return err
	}
	if what := command.SplitList(c.String("withhold")); len(what) > 0 {
		for i := range what { // expand abbreviated hashes
			for _, r := range rep.Results {
				if hash := verify.Hex(r.Hash); record.IsShortHash(what[i]) && strings.HasPrefix(hash, what[i]) {
					what[i] = hash
				}
			}
		}
		if data, err = withhold(data, what); err != nil {
			return err
		}
		if rep, err = s.VerifyProof(c, data, subject); err != nil {
			return fault.New(fault.Code(err), "--withhold", "without these contents the file would not verify").Because(errors.Unwrap(err))
		}
	}
	path := c.String("o")
	if path == "" {
		path = command.ProofName(c.Args().First())
	}
	if err := command.Write(c, path, data); err != nil {
		return err
	}
	if path != "-" {
		answer := buyer.Of(rep, buyer.Question{VIN: subject, Now: command.Now()})
		fmt.Fprintf(c.App.Writer, "%s%s: %s\n", render.Buyer(answer), path, rep.Scope())
	}
	return nil
}

// concurrentProofs is the number of proof files that proveMany requests at a time.
const concurrentProofs = 4

// proveMany saves the proof file of each listed vehicle. It continues after a refusal, but stops if the node or the
// disk fails.
func proveMany(c *cli.Context) error {
	dir := c.String("o")
	if dir == "-" || c.IsSet("withhold") {
		return command.UsageError("-o - and --withhold cannot be used with several vehicles")
	}
	vins, invalid, err := distinctVehicles(c)
	if err != nil {
		return err
	}
	s, err := command.DialReader(c)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Clean(dir), 0o755); err != nil {
		return fault.New("file", dir, "cannot create the directory").Because(files.Bare(err))
	}
	var output sync.Mutex // guards the output streams and saved
	saved := 0
	g, ctx := errgroup.WithContext(c.Context)
	g.SetLimit(concurrentProofs)
	for _, vin := range vins {
		g.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			subject, path := record.VehicleSubject(vin), filepath.Join(dir, command.ProofName(vin))
			data, rep, err := fetchProof(c, s, subject)
			output.Lock()
			defer output.Unlock()
			if fleet.MayRefuse(fault.Code(err)) {
				fmt.Fprintf(c.App.ErrWriter, "%s: not fetched: %v [%s]\n", vin, err, fault.Code(err))
				return nil
			}
			if err == nil {
				err = files.Write(path, data, 0o644)
			}
			if err != nil {
				return err
			}
			saved++
			a := buyer.Of(rep, buyer.Question{VIN: subject, Now: command.Now()})
			fmt.Fprintf(c.App.Writer, "%s: %s %s\n", path, a.Lead(), a.Rest())
			return nil
		})
	}
	err = g.Wait()
	fmt.Fprintf(c.App.ErrWriter, "%d of %d proof files saved\n", saved, len(vins)+invalid)
	if err == nil && saved < len(vins)+invalid {
		return fault.Refuse(command.ErrShown)
	}
	return err
}

// distinctVehicles returns the VINs given as arguments and with --vehicles. A table of claims may list a vehicle more
// than once. A row without a valid VIN is reported and counted, so that it does not hold up the others.
func distinctVehicles(c *cli.Context) (vins []string, invalid int, err error) {
	listed, err := command.VehicleOperands(c)
	if err != nil {
		return nil, 0, err
	}
	for i, one := range listed {
		switch parsed, err := bulk.ParseVehicles([]bulk.Listed{one}); {
		case err == nil:
			vins = append(vins, parsed[0].VIN)
		case i < c.NArg():
			return nil, 0, err
		default:
			fmt.Fprintf(c.App.ErrWriter, "%v [%s]\n", err, fault.Code(err))
			invalid++
		}
	}
	slices.Sort(vins)
	return slices.Compact(vins), invalid, nil
}

// withhold removes record contents from a verified proof file.
func withhold(data []byte, what []string) ([]byte, error) {
	f, err := verify.ParseFile(data)
	if err != nil {
		return nil, err
	}
	if _, err := f.Withhold(what...); err != nil {
		return nil, err
	}
	return f.Bytes(), nil
}
