package command

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/node/bulk"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/fleet"
)

// VehiclesFlag is shared by all commands that accept a list of vehicles.
var VehiclesFlag = &cli.StringFlag{Name: "vehicles",
	Usage: "`FILE` with LABEL=VIN or a VIN on each line, or a CSV or XLSX table with a VIN column"}

// NamedVehicles returns the vehicles given as arguments and with --vehicles.
func NamedVehicles(c *cli.Context) ([]fleet.Vehicle, error) {
	listed, err := VehicleOperands(c)
	if err != nil {
		return nil, err
	}
	return bulk.ParseVehicles(listed)
}

// VehicleOperands is like NamedVehicles, but does not validate the vehicles.
func VehicleOperands(c *cli.Context) (listed []bulk.Listed, err error) {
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
		return nil, UsageError("specify the vehicles as arguments or with --vehicles")
	}
	return listed, nil
}

// VehicleOf parses the command's VIN operand and connects to a node.
func VehicleOf(c *cli.Context) (*Session, string, error) {
	args, err := Operands(c, 1, 1, "one VIN")
	if err != nil {
		return nil, "", err
	}
	return sessionAbout(c, args[0], record.TypedVehicle)
}

// HistoryOf is like VehicleOf, but also accepts campaign/NUMBER.
func HistoryOf(c *cli.Context) (*Session, string, error) {
	args, err := Operands(c, 1, 1, "one VIN, or campaign/ and the number of a recall")
	if err != nil {
		return nil, "", err
	}
	return sessionAbout(c, args[0], ParseHistory)
}

func sessionAbout(c *cli.Context, name string, parse func(string) (string, error)) (*Session, string, error) {
	subject, err := parse(name)
	if err != nil {
		return nil, "", err
	}
	s, err := DialReader(c)
	return s, subject, err
}

// DialReader connects to a node as a member, or with the secret given by --grant.
func DialReader(c *cli.Context) (*Session, error) {
	s, err := Dial(c, c.String("grant") == "")
	if err == nil {
		s.Client.Grant = c.String("grant")
	}
	return s, err
}

// ParseHistory reads a VIN, or campaign/NUMBER.
func ParseHistory(name string) (subject string, err error) {
	if !strings.HasPrefix(name, "campaign/") {
		return record.TypedVehicle(name)
	}
	_, err = record.SubjectClass(name)
	return name, err
}

// IsVehicle reports whether a subject is a vehicle's main history.
func IsVehicle(subject string) bool { return strings.HasPrefix(subject, "vehicle/") }

// ProofName returns the default name of a proof file.
func ProofName(of string) string {
	return strings.ReplaceAll(strings.TrimPrefix(of, "campaign/"), "/", "_") + ".mileproof"
}
