package main

import (
	"encoding/json"
	"errors"
	"fmt"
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
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/fleet/sheet"
)

// fleetAtOnce is how many histories are asked for at a time: the node writes
// down each use of a grant before it answers.
const fleetAtOnce = 8

func fleetCommand() *cli.Command {
	return &cli.Command{
		Name: "fleet", Usage: "add up what many vehicles cost, how long they stood, what failed, what is due", ArgsUsage: "[LABEL=VIN|VIN]...",
		Description: "For a client that runs many vehicles: those that are named or, if none is, all that --as was granted access to.\n" +
			"A history is read by the right that it has: a grant (fleet_contract), or records of its own. Vehicles that may\n" +
			"not be read are listed as such, and the exit status is then 1.\n" +
			"Costs are not on the log. The nodes have the amounts that whoever did the work has handed in, and give those of\n" +
			"records whose documents --as may open (`milepost document share`). Files of openings that were handed over otherwise\n" +
			"go into a directory: name it with --openings. Lines without either are counted.\n" +
			"The figures are this program's inference from a node's word; `milepost prove` and `verify` prove a history.",
		Flags: clientFlags(jsonFlag, vehiclesFlag, membersFlag,
			&cli.StringFlag{Name: "openings", Usage: "a `DIR`ectory of files of openings (*.opening) that show what work cost"},
			&cli.StringFlag{Name: "from", Usage: "only visits completed on this `DAY`, YYYY-MM-DD, or later"},
			&cli.StringFlag{Name: "to", Usage: "only visits completed on this `DAY` or before"},
			&cli.IntFlag{Name: "ahead", Usage: "tell also of services and inspections that will be due within `DAYS`"},
			&cli.BoolFlag{Name: "counts", Usage: "only counts that name no vehicle, workshop or cost, each of 5 vehicles at least: for whom it is no business whose they are"},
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
		if vehicles, err = namedVehicles(c); err != nil {
			return err
		}
	}
	papers := c.String("csv") != "" || c.String("xlsx") != ""
	options := fleet.Options{From: c.String("from"), To: c.String("to"), AsOf: clock().UTC().Format(time.DateOnly), Ahead: c.Int("ahead"), Lines: papers}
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
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	if !named {
		if vehicles, err = s.granted(c); err != nil {
			return err
		}
	}
	more, err := s.histories(c, vehicles)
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
			return fault.New("file", dir, "it cannot be made").Because(errors.Unwrap(err))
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
		err = fault.Refuse(errShown)
	}
	return err
}

// granted are the vehicles that the asker may read by a grant.
func (s *session) granted(c *cli.Context) (vehicles []fleet.Vehicle, err error) {
	var list *client.GrantsAnswer
	if err := client.Again(c.Context, func() (err error) { list, err = s.client.Grants(c.Context); return err }); err != nil {
		return nil, err
	}
	for _, g := range list.Grants {
		if n := len(vehicles); n == 0 || vehicles[n-1].VIN != g.VIN {
			vehicles = append(vehicles, fleet.Vehicle{VIN: g.VIN})
		}
	}
	if len(vehicles) == 0 {
		return nil, usage("which vehicles? None is granted to " + s.member + ": name them, or a file of them with --vehicles")
	}
	return vehicles, nil
}

// readCosts reads the openings of costs in a directory; "" for none.
func readCosts(dir string) (openings []record.Opening, err error) {
	if dir == "" {
		return nil, nil
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fault.New("file", dir, "it is no directory that can be read").Because(err)
	}
	paths, err := filepath.Glob(filepath.Join(dir, "*"+attachment.Suffix))
	if err != nil {
		return nil, fault.New("file", dir, "it cannot be read").Because(err)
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

// histories reads the vehicles' histories from the node, and what the nodes may tell of
// their costs. Those that may not be read say why; any other error ends it.
func (s *session) histories(c *cli.Context, vehicles []fleet.Vehicle) ([]record.Opening, error) {
	openings := make([][]record.Opening, len(vehicles))
	var bar *progressbar.ProgressBar
	if isTerminal(c.App.ErrWriter) {
		bar = progressbar.NewOptions(len(vehicles), progressbar.OptionSetWriter(c.App.ErrWriter), progressbar.OptionClearOnFinish())
		defer bar.Finish()
	}
	var g errgroup.Group
	var failed, without atomic.Bool
	g.SetLimit(fleetAtOnce)
	for i := range vehicles {
		v := &vehicles[i]
		g.Go(func() error {
			if failed.Load() {
				return nil // the first error is told
			}
			err := client.Again(c.Context, func() (err error) {
				openings[i], err = s.fill(c, v, &without)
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

// fill reads the history of one vehicle and what it means, and opens its costs.
func (s *session) fill(c *cli.Context, v *fleet.Vehicle, without *atomic.Bool) ([]record.Opening, error) {
	ask := func(with string) (*client.HistoryAnswer, error) {
		h, _, err := s.client.History(c.Context, record.VehicleSubject(v.VIN), url.Values{"with": {with}})
		return h, err
	}
	h, err := ask("workshop,notices")
	if code := fault.Code(err); code == "no_access" || code == "grant_scope" { // not the workshop's, where claims are
		h, err = ask("notices")
	}
	if err != nil {
		return nil, err
	}
	if err := h.InFleet(v); err != nil || !v.HasCosts(importer.CostField) {
		return nil, err
	}
	return s.amounts(c, v.VIN, importer.CostField, without)
}

// amounts opens those of a vehicle. A node without a quorum tells histories and no
// amounts: that is noted once, in without, and it is not asked again.
func (s *session) amounts(c *cli.Context, vin, field string, without *atomic.Bool) ([]record.Opening, error) {
	if without.Load() {
		return nil, nil
	}
	openings, err := s.client.Openings(c.Context, record.VehicleSubject(vin), field)
	switch code := fault.Code(err); {
	case code == "not_found", fleet.MayRefuse(code): // an older node, or nothing for this reader
		return nil, nil
	case client.IsDown(err) && code != "rate_limited" && code != "overloaded": // these two pass in a moment
		if !without.Swap(true) {
			fmt.Fprintf(c.App.ErrWriter, "milepost: note: amounts that the nodes keep are left out: %v [%s]\n", err, code)
		}
		return nil, nil
	}
	return openings, err
}
