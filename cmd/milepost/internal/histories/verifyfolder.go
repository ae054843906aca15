package histories

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/proofbatch"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/fleet/sheet"
)

var (
	claimsFlag = &cli.StringFlag{Name: "claims",
		Usage: "compare the mileage and date of each claim in `FILE`, a CSV or XLSX table, with its vehicle's history"}
	claimsMapFlag = &cli.StringFlag{Name: "map",
		Usage: "the columns of --claims, as for an import: `FIELD=COLUMN,...`, such as unit=km,dates=dmy"}
)

func verifyFolder(c *cli.Context, path string, opt verify.Options) error {
	for _, flag := range []string{"vin", "dashboard", "lease"} {
		if c.IsSet(flag) {
			return fault.New("usage", "--"+flag, "this flag cannot be used with a folder, --claims, --csv or --members")
		}
	}
	csvPath := c.String("csv")
	if c.IsSet("csv") && (csvPath == "" || csvPath == "-" && c.Bool("json")) {
		return fault.New("usage", "--csv", "a file name is required")
	}
	claims, err := readClaims(c, opt.Now)
	if err != nil {
		return err
	}
	result, err := proofbatch.Verify(c.Context, path, opt, claims...)
	if err != nil {
		return err
	}
	table := result.Table()
	if c.Bool("members") {
		table = sheet.OfMembers(result.Members)
	}
	if csvPath != "" {
		if err := command.Write(c, csvPath, table.CSV()); err != nil {
			return err
		}
	}
	switch {
	case c.Bool("json"):
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		err = enc.Encode(result)
	case csvPath != "":
	case c.Bool("members"):
		err = table.Print(c.App.Writer)
	default:
		err = result.Print(c.App.Writer)
	}
	fmt.Fprintln(c.App.ErrWriter, result.Summary())
	if err == nil && result.Failed > 0 {
		return fault.Refuse(command.ErrShown)
	}
	return err
}

// readClaims reads the table given by --claims, if any.
func readClaims(c *cli.Context, now time.Time) (claims []proofbatch.Claim, err error) {
	switch {
	case !c.IsSet("claims") && c.IsSet("map"):
		return nil, fault.New("usage", "--map", "this flag needs --claims")
	case !c.IsSet("claims"):
		return nil, nil
	case c.Bool("members"):
		return nil, fault.New("usage", "--claims", "this flag cannot be combined with --members")
	}
	var mapping *importer.Mapping
	if c.IsSet("map") {
		if mapping, err = importer.ParseMapping(c.String("map")); err != nil {
			return nil, err
		}
	}
	path := c.String("claims")
	data, err := files.Read(path, proofbatch.MaxClaimBytes)
	if err != nil {
		return nil, err
	}
	if claims, err = proofbatch.ReadClaims(data, mapping, now); err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return claims, nil
}
