package main

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render"
)

var leaseFlag = &cli.StringFlag{Name: "lease", Usage: "the total `DISTANCE` that a lease allows, such as 45000km; any excess is reported"}

var unitFlag = &cli.StringFlag{Name: "unit", EnvVars: []string{"MILEPOST_UNIT"}, Usage: "show mileages in `UNIT`: km, mi or as-entered"}

func historyCommand() *cli.Command {
	return &cli.Command{
		Name: "history", Usage: "show a vehicle's history or a recall's progress, as reported by a node", ArgsUsage: "VIN|campaign/NUMBER",
		Description: "The node's response is not verified; use `milepost prove` and `milepost verify` for proof.",
		Flags: clientFlags(grantFlag, jsonFlag, unitFlag, leaseFlag,
			&cli.BoolFlag{Name: "hashes", Usage: "show each record's abbreviated leaf hash, for use in a correction, claim or dispute"},
			&cli.BoolFlag{Name: "strict", Usage: "include every record that any node acknowledged before this request"},
			&cli.StringFlag{Name: "with", Usage: "also show the vehicle's other `HISTORIES`: workshop, access or workshop,access"}),
		Action: func(c *cli.Context) error {
			unit, err := render.ParseUnit(c.String("unit"))
			if err != nil {
				return err
			}
			s, subject, err := historyOf(c)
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
			with := listed(c.String("with"))
			if s.member != "" && isVehicle(subject) && !slices.Contains(with, "notices") { // only members may read notices
				with = append(with, "notices")
			}
			// Only JSON output needs the node's interpretation. For text output, this command interprets the history
			// itself.
			if c.Bool("json") && isVehicle(subject) {
				with = append(with, "meaning")
				if lease > 0 {
					query.Set("lease_km", strconv.FormatInt(lease, 10))
				}
			}
			if len(with) > 0 {
				query.Set("with", strings.Join(with, ","))
			}
			h, data, err := s.client.History(c.Context, subject, query)
			if err != nil {
				return err
			}
			if c.Bool("json") {
				return write(c, "-", data)
			}
			out, err := s.formatHistory(c, h, unit, lease)
			if err != nil {
				return err
			}
			fmt.Fprint(c.App.Writer, out)
			return nil
		},
	}
}

// formatHistory formats a node's response about a vehicle or a recall as text.
func (s *session) formatHistory(c *cli.Context, h *client.HistoryAnswer, unit render.Unit, lease int64) (string, error) {
	m, results, err := h.Mean(lease)
	if err != nil {
		return "", err
	}
	count := "1 record"
	if len(results) != 1 {
		count = fmt.Sprintf("%d records", len(results))
	}
	out := render.Buyer(h.BuyersAnswer(m, results, string(unit))) +
		fmt.Sprintf("%s: %s up to tree size %d,\n  as the node at %s says (no proof)\n", h.Subject, count, h.Size, s.client.Address)
	if len(results) == 0 {
		return out, nil
	}
	if !isVehicle(h.Subject) {
		campaign, err := h.Campaign()
		if err != nil {
			return "", err
		}
		return out + "\n" + render.CampaignText(campaign), nil
	}
	timeline := render.TimelineAtNode(results, m, unit, c.Bool("hashes"), documents.Missing(c.Context, s.client, results))
	return out + "\n" + timeline + "\n" + render.Inference(m, results, unit), nil
}

// leaseKM reads --lease, such as 45000km or 28000mi, in kilometres.
func leaseKM(c *cli.Context) (int64, error) {
	text := c.String("lease")
	if text == "" {
		return 0, nil
	}
	digits := strings.TrimRight(text, "kmi ")
	unit, err := render.ParseUnit(strings.TrimSpace(strings.TrimPrefix(text, digits)))
	n, nerr := strconv.ParseInt(digits, 10, 64)
	if err != nil || nerr != nil || unit == render.AsEntered || n < 1 || n > record.MaxOdometer {
		return 0, fault.New("usage", "--lease", fmt.Sprintf("%q is not a distance such as 45000km or 28000mi", text))
	}
	n, _ = render.Kilometres.In(n, string(unit))
	return n, nil
}

// vehicleOf parses the command's VIN operand and connects to a node.
func vehicleOf(c *cli.Context) (*session, string, error) {
	args, err := operands(c, 1, 1, "one VIN")
	if err != nil {
		return nil, "", err
	}
	return sessionAbout(c, args[0], record.TypedVehicle)
}

// historyOf is like vehicleOf, but also accepts campaign/NUMBER.
func historyOf(c *cli.Context) (*session, string, error) {
	args, err := operands(c, 1, 1, "one VIN, or campaign/ and the number of a recall")
	if err != nil {
		return nil, "", err
	}
	return sessionAbout(c, args[0], parseHistory)
}

func sessionAbout(c *cli.Context, name string, parse func(string) (string, error)) (*session, string, error) {
	subject, err := parse(name)
	if err != nil {
		return nil, "", err
	}
	s, err := dialReader(c)
	return s, subject, err
}

// dialReader connects to a node as a member, or with the secret given by --grant.
func dialReader(c *cli.Context) (*session, error) {
	s, err := dial(c, c.String("grant") == "")
	if err == nil {
		s.client.Grant = c.String("grant")
	}
	return s, err
}

// parseHistory reads a VIN, or campaign/NUMBER.
func parseHistory(name string) (subject string, err error) {
	if !strings.HasPrefix(name, "campaign/") {
		return record.TypedVehicle(name)
	}
	_, err = record.SubjectClass(name)
	return name, err
}

func isVehicle(subject string) bool { return strings.HasPrefix(subject, "vehicle/") }

// listed splits a list separated by commas or spaces.
func listed(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' || r == ' ' })
}
