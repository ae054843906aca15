package records

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

func disputeCommand() *cli.Command {
	return &cli.Command{
		Name: "dispute", Usage: "dispute entries about a vehicle before an arbitrator", ArgsUsage: "ENTRY...",
		Description: entryHelp + "The arbitrator's finding affects only the entries that you name: " +
			"if work was never done, dispute the visit rather than its reading.\n" +
			"To have your own withdrawal or amendment confirmed, dispute that record.\n" +
			"Attach your statement with --attach claim=FILE, and follow the case with `milepost case list VIN`.",
		Flags: entryFlags(
			&cli.StringFlag{Name: "claim", Value: "other", Usage: "the `ALLEGATION`: " + choices(rectype.DisputeOpened, "claim")},
			&cli.StringFlag{Name: "remedy", Usage: "the remedy that you seek, as public `TEXT`"},
			&cli.StringFlag{Name: "for", Value: "self", Usage: "the `PARTY` for which you act: " + choices(rectype.DisputeOpened, "for")},
			&cli.StringFlag{Name: "arbitrator", Usage: "the `MEMBER` that is to decide (default: the only arbitration body)"},
		),
		Action: openDispute,
	}
}

func openDispute(c *cli.Context) error {
	targets, err := command.Operands(c, 1, -1, "the hashes of the disputed entries")
	if err != nil {
		return err
	}
	if c.String("remedy") == "" {
		return fault.New("usage", "--remedy", "a dispute states the remedy that you seek").WithHint(`add --remedy "TEXT"`)
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	n := &newDraft{def: record.Lookup(rectype.DisputeOpened)}
	n.enableLookups(c, terminal(c))
	if err := n.askVehicle(c, terminal(c)); err != nil {
		return err
	}
	for i := range targets {
		if targets[i], err = n.expandHash(record.Field{Name: "ENTRY", Kind: record.Ref{}}, strings.ToLower(targets[i])); err != nil {
			return err
		}
	}
	arbitrator := c.String("arbitrator")
	if arbitrator == "" {
		bodies := n.arbitrators()
		if len(bodies) != 1 {
			return fault.New("usage", "--arbitrator", "which arbitration body is to decide?").
				WithHint("add --arbitrator MEMBER; the log has: " + strings.Join(bodies, ", "))
		}
		arbitrator = bodies[0]
	}
	body := jcs.Make().With("targets", jcs.Texts(targets)).With("arbitrator", jcs.Text(arbitrator))
	for _, field := range []string{"claim", "remedy", "for"} {
		body = body.With(field, jcs.Text(c.String(field)))
	}
	text, err := out.draftNow(c, n, body)
	if err != nil {
		return err
	}
	return out.send(c, n, text, nil)
}
