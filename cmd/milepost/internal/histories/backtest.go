package histories

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/forecast/backtest"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
	"github.com/milepost-log/milepost/internal/scalar"
)

// BacktestCommand returns `milepost backtest`.
func BacktestCommand() *cli.Command {
	return &cli.Command{
		Name: "backtest", Usage: "measure the accuracy of the portal's forecasts on your own data",
		Subcommands: []*cli.Command{
			{
				Name: "repairs", Usage: "test the forecast probability that each kind of repair is needed within 180 days",
				ArgsUsage: "WORK_ORDERS JOB_TYPES",
				Description: "Makes a forecast for each 1 January and 1 July, using only earlier orders. WORK_ORDERS needs the columns\n" +
					"asset_id, open_date and job_type_id. JOB_TYPES needs job_type_id, job_type and repair_reason_desc.",
				Flags: []cli.Flag{
					command.JSONFlag,
					&cli.StringFlag{Name: "from", Value: "2016-01-01", Usage: "make no forecast before this `DAY`"},
					&cli.StringSliceFlag{Name: "kind", Usage: "a `PHRASE` in repair_reason_desc that defines a kind of repair",
						DefaultText: "tyres, wear, road call, damage, accident"},
				},
				Action: backtestRepairs,
			},
			{
				Name: "distance", Usage: "test the forecast of the distance driven", ArgsUsage: "READINGS",
				Description: "Makes a forecast for each 1 January and 1 July from the readings up to that day. READINGS needs the\n" +
					"columns bus (any vehicle ID), month and odometer_mi.",
				Flags: []cli.Flag{command.JSONFlag,
					&cli.IntFlag{Name: "months", Value: 6, Usage: "forecast `N` months ahead"}},
				Action: backtestDistance,
			},
			{
				Name: "prices", Usage: "test estimated market values against a random fifth of the rows in a price file", ArgsUsage: "PRICES",
				Description: "PRICES needs the columns make, model, year, price and mileage. The columns fuelType,\n" +
					"transmission and engineSize are optional.",
				Flags: []cli.Flag{
					command.JSONFlag,
					&cli.Uint64Flag{Name: "seed", Value: 1, Usage: "the `NUMBER` that seeds the random choice of test rows"},
					&cli.BoolFlag{Name: "km", Usage: "the mileage is in kilometres instead of miles"},
				},
				Action: backtestPrices,
			},
		},
	}
}

// readDataset parses the file that is named by one of the command's arguments.
func readDataset[T any](c *cli.Context, index int, parse func(io.Reader) (T, error)) (data T, err error) {
	if c.NArg() != len(strings.Fields(c.Command.ArgsUsage)) {
		return data, command.UsageError("expected " + c.Command.ArgsUsage)
	}
	path := c.Args().Get(index)
	file, err := os.Open(path)
	if err != nil {
		return data, fault.New("file", path, "cannot open the file").Because(errors.Unwrap(err))
	}
	defer file.Close()
	if data, err = parse(file); err != nil {
		return data, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return data, nil
}

func backtestRepairs(c *cli.Context) error {
	from, err := time.Parse(time.DateOnly, scalar.NormaliseDay(c.String("from")))
	if err != nil {
		return fault.New("usage", "--from", "expected a day such as 2016-01-01")
	}
	var kinds []dataset.Kind
	for _, phrase := range slices.Compact(slices.Sorted(slices.Values(command.ListedWords(c, "kind")))) {
		kinds = append(kinds, dataset.Kind{Name: phrase, Phrases: []string{phrase}})
	}
	if kinds == nil {
		kinds = dataset.DefaultKinds
	}
	jobTypes, err := readDataset(c, 1, func(in io.Reader) (map[string]string, error) {
		return dataset.JobTypes(in, kinds)
	})
	if err != nil {
		return err
	}
	orders, err := readDataset(c, 0, func(in io.Reader) (map[string][]forecast.Event, error) {
		return dataset.WorkOrders(in, jobTypes)
	})
	if err != nil {
		return err
	}
	var names []string
	for _, kind := range kinds {
		names = append(names, kind.Name)
	}
	score, err := backtest.Repairs(orders, names, from)
	if err != nil {
		return err
	}
	return printScore(c, score)
}

func backtestDistance(c *cli.Context) error {
	if months := c.Int("months"); months < 1 || months > 60 {
		return fault.New("usage", "--months", "expected a number from 1 to 60")
	}
	readings, err := readDataset(c, 0, dataset.Odometers)
	if err != nil {
		return err
	}
	score, err := backtest.Distance(readings, c.Int("months"))
	if err != nil {
		return err
	}
	return printScore(c, score)
}

func backtestPrices(c *cli.Context) error {
	unit := dataset.Miles
	if c.Bool("km") {
		unit = dataset.Kilometres
	}
	listings, err := readDataset(c, 0, func(in io.Reader) ([]forecast.Listing, error) { return dataset.Prices(in, unit, "") })
	if err != nil {
		return err
	}
	score, err := backtest.Prices(listings, c.Uint64("seed"))
	if err != nil {
		return err
	}
	return printScore(c, score)
}

func printScore(c *cli.Context, score fmt.Stringer) error {
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(score)
	}
	_, err := fmt.Fprintln(c.App.Writer, score)
	return err
}
