package histories

import (
	"fmt"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/records"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/pdf"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
	"github.com/milepost-log/milepost/verify/render/page"
)

// ReportCommand returns `milepost report`.
func ReportCommand() *cli.Command {
	return &cli.Command{
		Name: "report", Usage: "write the evidence report of a proof file, for a court or an insurer", ArgsUsage: "FILE",
		Description: "The report is a self-contained HTML page that begins with the mileage verdict. If the file does not\n" +
			"verify, the report explains why and shows no history. See docs/guides/buyer/evidence.md.\n" +
			"With -o NAME.pdf, a local Chromium browser converts the report to PDF without using the network.\n" +
			"--case prints one case alone: milepost prove VIN --with workshop -o car.mileproof && milepost report car.mileproof --case ID -o claim.pdf\n" +
			"Exit status: 0 verified, 1 not verified (the report is still written), 2 the check could not be run.\n" +
			"Only --issue needs a network. It logs a report.issued/1 record, signed by --as, with the report's SHA-256,\n" +
			"its log position and the kind of recipient, so that later corrections can be flagged.",
		Flags: command.ClientFlags(
			command.PolicyFlag, records.OpeningFlag, command.ActorFlag,
			&cli.StringFlag{Name: "issue", Usage: "log that the report was issued, and to `WHOM`: owner, buyer, insurer, court or dealer"},
			&cli.StringFlag{Name: "vin", Usage: "the `VIN` as it appears on the car, or campaign/NUMBER for a recall"},
			&cli.StringFlag{Name: "unit", Usage: "`UNIT` of all mileages: km or mi (default: as entered; MILEPOST_UNIT is ignored)"},
			&cli.StringSliceFlag{Name: "attachment", Usage: "a `FILE` or directory to match against the records' attachments; pictures are included; repeatable"},
			leaseFlag, dashboardFlag, requireWitnessesFlag, requireTimestampsFlag,
			&cli.StringFlag{Name: "lang", Value: "en", Usage: "`LANGUAGE` of the report: en, or model-translated fr, de or it"},
			&cli.BoolFlag{Name: "summary", Usage: "write a one-page summary instead of the full report"},
			&cli.StringFlag{Name: "case", Usage: "print only the case with this `ID` or ID prefix: its submissions, decisions, deadlines and documents"},
			&cli.BoolFlag{Name: "allow-withheld", Usage: "accept a file with withheld records"},
			&cli.StringFlag{Name: "at", Usage: "check as of this `TIME` (RFC 3339) instead of now"},
			&cli.StringFlag{Name: "o", Usage: "write to `FILE`, a page or a .pdf (default: the proof file's name with .html); - is standard output"},
			&cli.StringFlag{Name: "paper", Value: "a4", Usage: "paper `SIZE` for a PDF: a4 or letter"},
			browserFlag,
		),
		Action: report,
	}
}

func report(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one proof file")
	if err != nil {
		return err
	}
	in := page.Input{FileName: filepath.Base(args[0]), Version: client.Version, Allowed: c.Bool("allow-withheld")}
	in.RequireWitnesses, in.RequireTimestamps = outsideRequirements(c)
	if in.Now, err = command.AsOf(c); err != nil {
		return err
	}
	out := c.String("o")
	if out == "" {
		out = args[0] + ".html"
		if args[0] == "-" {
			out = "-"
		}
	}
	if out == "-" && c.String("issue") != "" {
		return fault.New("usage", "-o", "--issue uses standard output for its own result").WithHint("name a file for the report")
	}
	if in.Paper, err = paperSize(c, out); err != nil {
		return err
	}
	browser := ""
	if isPDF(out) {
		if browser, err = pdf.Browser(c.String("browser"), out); err != nil {
			return err
		}
	}
	if in.Unit, err = render.ParseUnit(c.String("unit")); err != nil {
		return err
	}
	if in.Lang, err = reportLanguage(c); err != nil {
		return err
	}
	if in.LeaseKM, err = leaseKM(c); err != nil {
		return err
	}
	if in.Dashboard, in.DashboardUnit, err = dashboardReading(c); err != nil {
		return err
	}
	in.VIN, in.Summary = c.String("vin"), c.Bool("summary")
	if in.Summary && (c.IsSet("case") || c.IsSet("attachment")) {
		return fault.New("usage", "--summary", "a summary cannot be combined with --case or --attachment")
	}
	subject, err := subjectFromFlag(c)
	if err != nil {
		return err
	}
	if in.Policy, err = command.LoadPolicy(c); err != nil {
		return err
	}
	if in.File, err = files.Read(args[0], verify.MaxFile); err != nil {
		return err
	}
	in.Verify(subject)
	if id := c.String("case"); id != "" && in.Report.Verified {
		if in.Case, err = in.FindCase(id); err != nil {
			return err
		}
	}
	if in.Report.Verified {
		if in.Presented, err = records.MatchAttachments(c, in.File); err != nil {
			return err
		}
	}
	data, err := page.HTML(in)
	if err != nil {
		return err
	}
	if browser != "" {
		if data, err = pdf.Print(c.Context, browser, data); err != nil {
			return err
		}
	}
	issue := func() error { return nil }
	if c.String("issue") != "" && in.Report.Verified {
		if issue, err = records.IssueReport(c, in.Report, data); err != nil {
			return err
		}
	}
	if err := command.Write(c, out, data); err != nil {
		return err
	}
	if err := reportDone(c, &in, out); err != nil {
		return err
	}
	return issue()
}

func reportLanguage(c *cli.Context) (string, error) {
	lang, ok := locale.Parse(c.String("lang"))
	if !ok {
		return "", fault.New("usage", "--lang", fmt.Sprintf("%q is not a supported language", c.String("lang"))).
			WithHint("use en, fr, de or it")
	}
	return string(lang), nil
}

// reportDone prints the verdict and the output path. It returns a refusal if the file did not verify.
func reportDone(c *cli.Context, in *page.Input, out string) error {
	words, r := c.App.Writer, in.Report
	if out == "-" {
		words = c.App.ErrWriter
	}
	if a := in.Answer(); a != nil && in.Case == nil {
		alerts, _ := a.Alerts()
		for _, alert := range alerts {
			fmt.Fprintln(words, alert.Sentence)
		}
		fmt.Fprintln(words, a.Question(), a.Lead(), a.Rest())
	}
	if !r.Verified {
		fmt.Fprintf(words, "%s: NOT VERIFIED: %s [%s]\n", out, r.Failure, fault.Code(r.Failure))
		return fault.Refuse(command.ErrShown)
	}
	fmt.Fprintf(words, "%s: VERIFIED: %s\n", out, r.Scope())
	return nil
}
