package histories

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render"
)

var leaseFlag = &cli.StringFlag{Name: "lease", Usage: "the total `DISTANCE` that a lease allows, such as 45000km; any excess is reported"}

// HistoryCommand returns `milepost history`.
func HistoryCommand() *cli.Command {
	return &cli.Command{
		Name: "history", Usage: "show a vehicle's history or a recall's progress, as reported by a node", ArgsUsage: "VIN|campaign/NUMBER",
		Description: "The node's response is not verified; use `milepost prove` and `milepost verify` for proof.",
		Flags: command.ClientFlags(command.GrantFlag, command.JSONFlag, command.UnitFlag, leaseFlag,
			&cli.BoolFlag{Name: "hashes", Usage: "show each record's abbreviated leaf hash, for use in a correction, claim or dispute"},
			&cli.BoolFlag{Name: "strict", Usage: "include every record that any node acknowledged before this request"},
			&cli.StringFlag{Name: "with", Usage: "also show the vehicle's other `HISTORIES`: workshop, access or workshop,access"}),
		Action: func(c *cli.Context) error {
			unit, err := render.ParseUnit(c.String("unit"))
			if err != nil {
				return err
			}
			s, subject, err := command.HistoryOf(c)
			if err != nil {
				return err
			}
			lease, err := leaseKM(c)
			if err != nil {
				return err
			}
			query := url.Values{}
			if c.Bool("strict") {
				query.Set("consistency", "strict")
			}
			with := command.SplitList(c.String("with"))
			if s.Member != "" && command.IsVehicle(subject) && !slices.Contains(with, "notices") { // only members may read notices
				with = append(with, "notices")
			}
			// Only JSON output needs the node's interpretation. For text output, this command interprets the history
			// itself.
			if c.Bool("json") && command.IsVehicle(subject) {
				with = append(with, "meaning")
				if lease > 0 {
					query.Set("lease_km", strconv.FormatInt(lease, 10))
				}
			}
			if len(with) > 0 {
				query.Set("with", strings.Join(with, ","))
			}
			h, data, err := s.Client.History(c.Context, subject, query)
			if err != nil {
				return err
			}
			if c.Bool("json") {
				return command.Write(c, "-", data)
			}
			out, err := formatHistory(c, s, h, unit, lease)
			if err != nil {
				return err
			}
			fmt.Fprint(c.App.Writer, out)
			return nil
		},
	}
}

// formatHistory formats a node's response about a vehicle or a recall as text.
func formatHistory(c *cli.Context, s *command.Session, h *client.HistoryAnswer, unit render.Unit, lease int64) (string,
	error) {
	m, results, err := h.Mean(lease)
	if err != nil {
		return "", err
	}
	count := "1 record"
	if len(results) != 1 {
		count = fmt.Sprintf("%d records", len(results))
	}
	out := render.Buyer(h.BuyersAnswer(m, results, string(unit))) +
		fmt.Sprintf("%s: %s up to tree size %d,\n  as the node at %s says (no proof)\n", h.Subject, count, h.Size,
			s.Client.Address)
	if len(results) == 0 {
		return out, nil
	}
	if !command.IsVehicle(h.Subject) {
		campaign, err := h.Campaign()
		if err != nil {
			return "", err
		}
		return out + "\n" + render.CampaignText(campaign), nil
	}
	timeline := render.TimelineAtNode(results, m, unit, c.Bool("hashes"), documents.Missing(c.Context, s.Client, results))
	return out + "\n" + timeline + "\n" + render.Inference(m, results, unit), nil
}

// leaseKM reads --lease, such as 45000km or 28000mi, in kilometres.
func leaseKM(c *cli.Context) (int64, error) {
	text := c.String("lease")
	if text == "" {
		return 0, nil
	}
	d, ok := scalar.ParseDistance(text)
	if !ok || d.Unit == "" || d.Value < 1 || d.Value > record.MaxOdometer {
		return 0, fault.New("usage", "--lease", fmt.Sprintf("%q is not a distance such as 45000km or 28000mi", text))
	}
	return d.In("KMT"), nil
}
