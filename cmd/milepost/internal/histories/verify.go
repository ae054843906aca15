package histories

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/render"
)

var dashboardFlag = &cli.StringFlag{Name: "dashboard",
	Usage: "compare the history with the `READING` on the dashboard today, such as 84210, 84210km or 52300mi"}

var membersFlag = &cli.BoolFlag{Name: "members",
	Usage: "report each member's rate of late, contradicted, corrected and self-corrected readings"}

// VerifyCommand returns `milepost verify`.
func VerifyCommand() *cli.Command {
	return &cli.Command{
		Name: "verify", Usage: "check a proof file, or a folder of them, offline", ArgsUsage: "FILE|DIR",
		Description: "Needs only the file and a trust policy: no network, account or node.\n" +
			"Given a folder, it checks every *.mileproof below it in parallel and prints one row per file.\n" +
			"Given a receipt from a desk (*.milereceipt), it checks and prints the event that the desk recorded.\n" +
			"Given two receipts, it also compares them, and exits with 1 if they conflict.\n" +
			"Exit status: 0 verified (whatever the mileage verdict), 1 not verified, 2 the check could not be run.",
		Flags: []cli.Flag{
			command.PolicyFlag, command.JSONFlag, command.UnitFlag, dashboardFlag, leaseFlag, membersFlag,
			requireWitnessesFlag, requireTimestampsFlag,
			claimsFlag, claimsMapFlag,
			&cli.BoolFlag{Name: "schema", Usage: "print the JSON Schema of the --json output for one proof file"},
			&cli.StringFlag{Name: "vin", Usage: "the `VIN` as it appears on the car, or campaign/NUMBER for a recall"},
			&cli.DurationFlag{Name: "max-age", Usage: "refuse a file that is older than this, such as 720h"},
			&cli.BoolFlag{Name: "allow-withheld", Usage: "accept a file in which some records are withheld"},
			&cli.StringFlag{Name: "at", Usage: "check as of this `TIME` (RFC 3339) instead of now"},
			&cli.StringFlag{Name: "csv", Usage: "write the table of files, or of members, as CSV to `FILE`; - is standard output"},
		},
		Action: runVerify,
	}
}

func runVerify(c *cli.Context) error {
	if c.Bool("schema") {
		return command.Write(c, "-", render.Schema())
	}
	if receipts := readReceiptPair(c.Args().Slice()); receipts != nil {
		return compareReceipts(c, receipts)
	}
	args, err := command.Operands(c, 1, 1, "one proof file")
	if err != nil {
		return err
	}
	unit, err := render.ParseUnit(c.String("unit"))
	if err != nil {
		return err
	}
	opt, err := verifyOptions(c)
	if err != nil {
		return err
	}
	if info, err := os.Stat(args[0]); err == nil && info.IsDir() || c.IsSet("csv") || c.IsSet("claims") || c.IsSet("map") || c.Bool("members") {
		return verifyFolder(c, args[0], opt)
	}
	q := buyer.Question{VIN: opt.Subject, Now: opt.Now, Unit: string(unit)}
	if q.Dashboard, q.DashboardUnit, err = dashboardReading(c); err != nil {
		return err
	}
	if q.File, err = files.Read(args[0], verify.MaxFile); err != nil {
		return err
	}
	if desk.IsReceipt(q.File) {
		return verifyReceipt(c, q.File, opt)
	}
	rep := verify.Verify(q.File, opt)
	answer := buyer.Of(rep, q)
	if c.Bool("json") {
		out := render.JSON(rep, unit)
		out.Answer = answer
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		if err := enc.Encode(out); err != nil {
			return err
		}
	} else {
		fmt.Fprint(c.App.Writer, render.Buyer(answer)+render.Text(rep, unit))
	}
	if !rep.Verified {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}

func verifyOptions(c *cli.Context) (opt verify.Options, err error) {
	opt = verify.Options{MaxAge: c.Duration("max-age"), AllowWithheld: c.Bool("allow-withheld")}
	opt.RequireWitnesses, opt.RequireTimestamps = outsideRequirements(c)
	if opt.LeaseKM, err = leaseKM(c); err != nil {
		return opt, err
	}
	if opt.Now, err = command.AsOf(c); err != nil {
		return opt, err
	}
	if opt.Subject, err = subjectFromFlag(c); err != nil {
		return opt, err
	}
	if c.IsSet("max-age") && opt.MaxAge <= 0 {
		return opt, fault.New("usage", "--max-age", "expected a duration such as 720h")
	}
	opt.Policy, err = command.LoadPolicy(c)
	return opt, err
}

// dashboardReading parses --dashboard. The value is nil if the flag is absent, and the unit is empty if none was given.
func dashboardReading(c *cli.Context) (value *int64, unit string, err error) {
	if !c.IsSet("dashboard") {
		return nil, "", nil
	}
	d, ok := scalar.ParseDistance(c.String("dashboard"))
	if !ok || d.Value > scalar.MaxReading {
		return nil, "", fault.New("usage", "--dashboard", fmt.Sprintf("%q is not an odometer reading", c.String("dashboard"))).
			WithHint("give a whole number, such as 84210, 84210km or 52300mi")
	}
	return &d.Value, d.Unit, nil
}

// subjectFromFlag returns the subject given by --vin, or "" if the flag is absent. An empty value is an error, because it
// usually comes from an unset variable in a script.
func subjectFromFlag(c *cli.Context) (subject string, err error) {
	if !c.IsSet("vin") {
		return "", nil
	}
	if subject, err = command.ParseHistory(c.String("vin")); err != nil {
		return "", fault.New("usage", "--vin", err.Error()).WithHint(fault.Hint(err))
	}
	return subject, nil
}

var (
	requireWitnessesFlag = &cli.UintFlag{Name: "require-witnesses",
		Usage: "refuse a file that fewer than `N` outside witnesses have cosigned"}
	requireTimestampsFlag = &cli.BoolFlag{Name: "require-timestamps",
		Usage: "refuse a file unless every record of its history has an RFC 3161 timestamp"}
)

// outsideRequirements returns the values of --require-witnesses and --require-timestamps.
func outsideRequirements(c *cli.Context) (witnesses int, timestamps bool) {
	return int(min(c.Uint(requireWitnessesFlag.Name), verify.MaxPolicyLines)), c.Bool(requireTimestampsFlag.Name)
}
