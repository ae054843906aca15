package histories

import (
	"encoding/json"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/schollz/progressbar/v3"
	"github.com/urfave/cli/v2"
	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/fleet/sheet"
)

// fleetConcurrency is the number of concurrent history requests. Each request has to wait while the node logs the use
// of a grant.
const fleetConcurrency = 8

// FleetCommand returns `milepost fleet`.
func FleetCommand() *cli.Command {
	return &cli.Command{
		Name: "fleet", Usage: "report the mileage verdicts, costs, downtime, failures and due services of many vehicles", ArgsUsage: "[LABEL=VIN|VIN]...",
		Description: "Reports on the named vehicles or, by default, on all vehicles that --as has been granted access to.\n" +
			"Reading a history requires a grant (fleet_contract) or the member's own records of the vehicle. Vehicles\n" +
			"that cannot be read are listed with the reason, and the exit status is then 1.\n" +
			"Costs are stored off-log. The nodes supply the amounts that workshops have uploaded and shared with --as\n" +
			"(`milepost document share`). To use openings that you received in another way, put them in a directory\n" +
			"and pass --openings. Lines with an unknown cost are counted separately.\n" +
			"The figures come from a node's unverified responses; use `milepost prove` and `verify` for proof.",
		Flags: command.ClientFlags(command.JSONFlag, command.VehiclesFlag, membersFlag,
			&cli.StringFlag{Name: "openings", Usage: "a `DIR`ectory of *.opening files that reveal costs"},
			&cli.StringFlag{Name: "from", Usage: "only visits completed on this `DAY`, YYYY-MM-DD, or later"},
			&cli.StringFlag{Name: "to", Usage: "only visits completed on this `DAY` or before"},
			&cli.IntFlag{Name: "ahead", Usage: "also list services and inspections that will be due within `DAYS`"},
			&cli.BoolFlag{Name: "counts", Usage: "print only anonymous counts for third parties, each covering at least 5 vehicles"},
			&cli.StringFlag{Name: "csv", Usage: "also write each table as a CSV file into `DIR`"},
			&cli.StringFlag{Name: "xlsx", Usage: "also write all tables as sheets of one Excel `FILE`"}),
		Action: runFleet,
	}
}

func runFleet(c *cli.Context) error {
	var vehicles []fleet.Vehicle
	var err error
	named := c.Args().Len() > 0 || c.String("vehicles") != ""
	if named {
		if vehicles, err = command.NamedVehicles(c); err != nil {
			return err
		}
	}
	exporting := c.String("csv") != "" || c.String("xlsx") != ""
	options := fleet.Options{From: scalar.NormaliseDay(c.String("from")), To: scalar.NormaliseDay(c.String("to")),
		AsOf: command.Now().UTC().Format(time.DateOnly), Ahead: c.Int("ahead"), Lines: exporting}
	if options.Members = c.Bool("members"); options.Members && c.Bool("counts") {
		return fault.New("usage", "--members", "this flag cannot be combined with --counts, which names no member")
	}
	if err := options.Check(); err != nil {
		return err
	}
	openings, err := readCosts(c.String("openings"))
	if err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	if !named {
		if vehicles, err = grantedVehicles(c, s); err != nil {
			return err
		}
	}
	more, err := fetchHistories(c, s, vehicles)
	if err != nil {
		return err
	}
	rep := fleet.Of(vehicles, fleet.OpenCosts(importer.CostField, append(openings, more...)), options)
	tables, figures := sheet.Of(rep), any(rep)
	if c.Bool("counts") {
		counts := fleet.CountsOf(vehicles, rep, options)
		tables, figures = []sheet.Table{sheet.OfCounts(counts)}, counts
	}
	if dir := c.String("csv"); dir != "" {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fault.New("file", dir, "cannot create the directory").Because(errors.Unwrap(err))
		}
		for _, t := range tables {
			if err := files.Write(filepath.Join(dir, t.Name+".csv"), t.CSV(), 0o644); err != nil {
				return err
			}
		}
	}
	if path := c.String("xlsx"); path != "" {
		data, err := sheet.Workbook(tables)
		if err == nil {
			err = files.Write(path, data, 0o644)
		}
		if err != nil {
			return err
		}
	}
	if c.Bool("json") {
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		err = enc.Encode(figures)
	} else if c.Bool("counts") {
		err = sheet.ShowCounts(c.App.Writer, rep, &tables[0])
	} else {
		err = sheet.Show(c.App.Writer, rep, tables)
	}
	if err == nil && rep.Refused > 0 {
		err = fault.Refuse(command.ErrShown)
	}
	return err
}

// grantedVehicles returns the vehicles to which the member has been granted read access.
func grantedVehicles(c *cli.Context, s *command.Session) (vehicles []fleet.Vehicle, err error) {
	var list *client.GrantsAnswer
	if err := client.Again(c.Context, func() (err error) { list, err = s.Client.Grants(c.Context); return err }); err != nil {
		return nil, err
	}
	for _, g := range list.Grants {
		if n := len(vehicles); n == 0 || vehicles[n-1].VIN != g.VIN {
			vehicles = append(vehicles, fleet.Vehicle{VIN: g.VIN})
		}
	}
	if len(vehicles) == 0 {
		return nil, command.UsageError("no vehicles are granted to " + s.Member + ": name the vehicles, or list them in a file and pass --vehicles")
	}
	return vehicles, nil
}

// readCosts reads the cost openings in dir, which may be "".
func readCosts(dir string) (openings []record.Opening, err error) {
	if dir == "" {
		return nil, nil
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fault.New("file", dir, "not a readable directory").Because(err)
	}
	paths, err := filepath.Glob(filepath.Join(dir, "*"+attachment.Suffix))
	if err != nil {
		return nil, fault.New("file", dir, "cannot read the directory").Because(err)
	}
	for _, path := range paths {
		more, err := attachment.ReadOpenings(path)
		if err != nil {
			return nil, err
		}
		openings = append(openings, more...)
	}
	return openings, nil
}

// fetchHistories fetches the vehicles' histories and cost openings. If access to a vehicle is denied, that vehicle is
// marked as refused. Any other error stops the run.
func fetchHistories(c *cli.Context, s *command.Session, vehicles []fleet.Vehicle) ([]record.Opening, error) {
	openings := make([][]record.Opening, len(vehicles))
	var bar *progressbar.ProgressBar
	if command.IsTerminal(c.App.ErrWriter) {
		bar = progressbar.NewOptions(len(vehicles), progressbar.OptionSetWriter(c.App.ErrWriter), progressbar.OptionClearOnFinish())
		defer bar.Finish()
	}
	var g errgroup.Group
	var failed, without atomic.Bool
	g.SetLimit(fleetConcurrency)
	for i := range vehicles {
		v := &vehicles[i]
		g.Go(func() error {
			if failed.Load() {
				return nil // only the first error is reported
			}
			err := client.Again(c.Context, func() (err error) {
				openings[i], err = fillVehicle(c, s, v, &without)
				return err
			})
			if code := fault.Code(err); fleet.MayRefuse(code) {
				v.Refused, err = code, nil
			}
			if err != nil {
				failed.Store(true)
				return fault.New(fault.Code(err), v.VIN, err.Error()).WithHint(fault.Hint(err))
			}
			if bar != nil {
				bar.Add(1)
			}
			return nil
		})
	}
	err := g.Wait()
	return slices.Concat(openings...), err
}

// fillVehicle fetches and interprets one vehicle's history, and returns its cost openings.
func fillVehicle(c *cli.Context, s *command.Session, v *fleet.Vehicle, without *atomic.Bool) ([]record.Opening, error) {
	ask := func(with string) (*client.HistoryAnswer, error) {
		h, _, err := s.Client.History(c.Context, record.VehicleSubject(v.VIN), url.Values{"with": {with}})
		return h, err
	}
	h, err := ask("workshop,notices")
	if code := fault.Code(err); code == "no_access" || code == "grant_scope" { // retry without the workshop history
		h, err = ask("notices")
	}
	if err != nil {
		return nil, err
	}
	if err := h.InFleet(v); err != nil || !v.HasCosts(importer.CostField) {
		return nil, err
	}
	return s.CostOpenings(c, v.VIN, importer.CostField, without)
}
