package records

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/schollz/progressbar/v3"
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/internal/importing/importrun"
	"github.com/milepost-log/milepost/record/importer"
)

const importDescription = `FILE is a CSV file or an XLSX workbook, and may be compressed with gzip.
The whole file is checked before anything is submitted. Records cannot be removed, so start with --dry-run.
Refused rows are listed with their reasons, and the other rows are imported.
An import can be interrupted and run again: no row is recorded twice.

Formats that are recognised by their columns:
%s
Other files need a mapping:
  --map vehicle=car,event_time=date,value=odo,unit=mi
Add dates=dmy (mdy, ymd) or decimal=comma (point) if dates or numbers are ambiguous, and attach=COLUMN for photos.
With order_no, the rows of each order become one service visit and its reading on arrival:
  order_no=wo,opened_at=in,service_type=repair,work_type=group,pay=internal,hours=h,cost=labour+parts,currency=EUR
The log holds only a commitment to each cost. The amounts are stored in FILE.openings, which you should back up,
and are uploaded to the nodes unless you add --keep-costs.

Checks that --confirm overrides:
  sentinel     the odometer really showed 0, 1 or 999999
  date         a date such as 1 January 1970 is real
  unit         the mapped unit or currency is right, although the file names another
  vehicle      the VIN is right, although the file names other vehicles
  columns      no unquoted comma has split a number
  same_time    different mileages at the same time are all correct
  same_order   the work is additional to the logged order with the same number
  moved        the rows belong to the vehicle that has the plate now
  keep_logged  skip rows that differ from the log`

func importCommand() *cli.Command {
	var formats strings.Builder
	for _, p := range importer.Presets() {
		fmt.Fprintf(&formats, "  %s\n", p.About)
	}
	return &cli.Command{
		Name: "import", Usage: "import odometer readings or work orders from a CSV or XLSX file", ArgsUsage: "FILE",
		Description: fmt.Sprintf(importDescription, &formats),
		Flags: command.ClientFlags(command.KeyFlag,
			&cli.BoolFlag{Name: "dry-run", Usage: "show the plan without importing anything"},
			&cli.StringFlag{Name: "plan", Usage: "write the status and reason of every row to `FILE`, as CSV"},
			&cli.BoolFlag{Name: "strict", Usage: "import nothing if any row is suspicious, changed or rejected"},
			&cli.StringSliceFlag{Name: "vehicle", Usage: "`LABEL=VIN` for each vehicle, or one VIN for the whole file"},
			command.VehiclesFlag,
			&cli.StringFlag{Name: "zone", Usage: "time `ZONE` of times without an offset, such as Europe/London"},
			&cli.StringFlag{Name: "map", Usage: "the column of each field: `FIELD=COLUMN,...`"},
			&cli.StringFlag{Name: "sheet", Usage: "`NAME` of the worksheet to read"},
			&cli.StringFlag{Name: "encoding", Usage: "`ENCODING` of the file, such as windows-1251 or shift_jis"},
			&cli.StringSliceFlag{Name: "confirm", Usage: "override a `CHECK` after reviewing its message"},
			&cli.BoolFlag{Name: "warn", Usage: "also print the node's advisory warnings, such as late entry"},
			&cli.BoolFlag{Name: "keep-costs", Usage: "do not upload costs to the nodes"},
			&cli.StringFlag{Name: "journal", Usage: "store the signed records in `PATH` (default: FILE.journal)"},
		),
		Action: importFile,
	}
}

func importFile(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one CSV or XLSX file")
	if err != nil {
		return err
	}
	f, err := os.Open(args[0])
	if err != nil {
		return fault.New("file", args[0], "the file cannot be read").Because(errors.Unwrap(err))
	}
	defer f.Close()
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(importMemoryLimit(f)))
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(command.BusyGCPercent))
	}
	opt, err := importOptions(c)
	if err != nil {
		return err
	}
	run := importrun.Options{
		Path: args[0], Vehicles: opt.Vehicles, Confirm: command.ListedWords(c, "confirm"), Now: command.Now,
		JournalPath: c.String("journal"), PlanPath: c.String("plan"),
		DryRun: c.Bool("dry-run"), Strict: c.Bool("strict"), Warn: c.Bool("warn"), KeepCosts: c.Bool("keep-costs"),
	}
	if run.Reader, err = importer.NewReader(f, opt); err != nil {
		return err
	}
	if err := connectImport(c, &run); err != nil {
		return err
	}
	if command.IsTerminal(c.App.ErrWriter) {
		bar := progressbar.NewOptions(100, progressbar.OptionSetWriter(c.App.ErrWriter),
			progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond))
		run.Progress = func(done, total int) { bar.Set(max(1, 100*done/(total+1))) }
		run.EndProgress = func() { bar.Finish() }
	}
	result, err := importrun.Run(c.Context, run, c.App.Writer, c.App.ErrWriter)
	if err == nil && result.Refused > 0 {
		err = fault.Refuse(command.ErrShown)
	}
	return err
}

// importMemoryLimit returns a soft memory limit for the import, or -1 to leave the GOMEMLIMIT setting unchanged.
// Without a limit, the garbage collector lets the heap grow to four times the size of the import plan. The limit
// increases with the size of the file, so that it always exceeds the live heap.
func importMemoryLimit(f *os.File) int64 {
	const minimum, perFileByte = 400 << 20, 4
	if info, err := f.Stat(); err == nil && os.Getenv("GOMEMLIMIT") == "" {
		return max(minimum, perFileByte*info.Size())
	}
	return -1
}

// importOptions parses the flags that describe the file.
func importOptions(c *cli.Context) (opt importer.Options, err error) {
	opt = importer.Options{Author: c.String("as"), Encoding: c.String("encoding"), Sheet: c.String("sheet")}
	for _, w := range command.ListedWords(c, "confirm") {
		if !importplan.Confirms(w) {
			opt.Confirm = append(opt.Confirm, w)
		}
	}
	if opt.Author == "" && c.Bool("dry-run") {
		// A placeholder is sufficient, because the author affects only the record IDs.
		opt.Author = "nobody"
	}
	labelColumn := ""
	if m := c.String("map"); m != "" {
		if opt.Mapping, err = importer.ParseMapping(m); err != nil {
			return opt, err
		}
		labelColumn = opt.Mapping.Columns[importer.FieldVehicle]
	}
	vehicles := command.ListedVehicles(c, "vehicle")
	if path := c.String("vehicles"); path != "" {
		items, err := importplan.ReadVehicleList(path, labelColumn)
		if err != nil {
			return opt, err
		}
		for _, item := range items {
			if _, err := importer.ParseVehicles([]string{item.Text}); err != nil {
				where := fmt.Sprintf("%s, line %d", path, item.Line)
				return opt, fault.New(fault.Code(err), where, err.Error()).WithHint(fault.Hint(err))
			}
			// Among several vehicles, a VIN without a label needs no mapping, because rows can contain the VIN
			// itself.
			if len(items) == 1 || strings.Contains(item.Text, "=") {
				vehicles = append(vehicles, item.Text)
			}
		}
	}
	if opt.Vehicles, err = importer.ParseVehicles(vehicles); err != nil {
		return opt, err
	}
	if z := c.String("zone"); z != "" {
		if opt.Zone, err = importer.ParseZone(z); err != nil {
			return opt, err
		}
	}
	return opt, nil
}

// connectImport connects to a node and loads the signing key. A dry run continues even if one or both steps fail.
func connectImport(c *cli.Context, run *importrun.Options) error {
	s, err := command.Dial(c, true)
	if err == nil {
		if run.Author.Origin, err = s.Cluster.Origin(); err == nil {
			run.Author.Key, err = command.RecordSigner(c, s.Cluster, s.Member)
		}
	}
	if err != nil {
		if run.DryRun {
			run.Offline, err = err, nil
		}
		return err
	}
	run.Client, run.Author.Member, run.Zone = s.Client, s.Member, command.MemberZone(s.Cluster, s.Member)
	run.LabelsPath = s.Cluster.Path("imports", strings.ReplaceAll(s.Member, "/", "_")+".vehicles")
	return nil
}
