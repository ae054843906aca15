package main

import (
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/node/bulk"
	"github.com/milepost-log/milepost/verify/fleet"
)

// vehiclesFlag is shared by all commands that accept a list of vehicles.
var vehiclesFlag = &cli.StringFlag{Name: "vehicles",
	Usage: "`FILE` with LABEL=VIN or a VIN on each line, or a CSV or XLSX table with a VIN column"}

// namedVehicles returns the vehicles given as arguments and with --vehicles.
func namedVehicles(c *cli.Context) ([]fleet.Vehicle, error) {
	listed, err := vehicleOperands(c)
	if err != nil {
		return nil, err
	}
	return bulk.ParseVehicles(listed)
}

// vehicleOperands is like namedVehicles, but does not validate the vehicles.
func vehicleOperands(c *cli.Context) (listed []bulk.Listed, err error) {
	for _, text := range c.Args().Slice() {
		listed = append(listed, bulk.Listed{Text: text, At: "the arguments"})
	}
	if path := c.String("vehicles"); path != "" {
		more, err := bulk.ReadVehicles(path)
		if err != nil {
			return nil, err
		}
		listed = append(listed, more...)
	}
	if len(listed) == 0 {
		return nil, usage("specify the vehicles as arguments or with --vehicles")
	}
	return listed, nil
}
