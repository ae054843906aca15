package records

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer/zones"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/render"
)

// CaseCommand returns `milepost case`.
func CaseCommand() *cli.Command {
	return &cli.Command{
		Name: "case", Usage: "list corrections, disputes, warranty claims, part orders and recalls, with their next steps",
		Subcommands: []*cli.Command{{
			Name: "list", Usage: "list a vehicle's cases, or all of your open cases", ArgsUsage: "[VIN]",
			Description: "Without a VIN, lists the open cases in which --as is a party, the manufacturer or an arbitrator, earliest\n" +
				"deadline first. A recall is listed once; `milepost history campaign/NUMBER` shows its progress.\n" +
				"Each entry shows the case's ID, state, vehicle and subject, who must act and by when, its documents, and\n" +
				"any amounts that the member may read or that a --key file reveals. Times are in the member's time zone.\n" +
				"--all adds the latest record, all deadlines and the possible next records. To create one of those, run\n" +
				"`milepost record new TYPE --vehicle VIN --case ID`.\n" +
				"Warranty claims, part orders and returns require access to the workshop history. A member without access\n" +
				"to the vehicle can still see each of its own cases, and the records involved, for a month after the case ends.\n" +
				"--case shows a single case, and needs no VIN if the case is open.\n" +
				"The list is not a proof. To obtain and check a proof, use `milepost prove` and `milepost verify`.",
			Flags: command.ClientFlags(command.GrantFlag, command.JSONFlag, command.UnitFlag, OpeningFlag,
				&cli.StringFlag{Name: "case", Usage: "show only the case with this `ID` or ID prefix"},
				&cli.StringFlag{Name: "actor", Usage: "show the next steps for this `ACTOR` rather than for the whole member"},
				&cli.BoolFlag{Name: "all", Usage: "show full details of each case"}), Action: listCases,
		}},
	}
}

func listCases(c *cli.Context) error {
	unit, err := render.ParseUnit(c.String("unit"))
	if err != nil {
		return err
	}
	if c.Args().Len() == 0 && c.String("case") == "" {
		return listOwnCases(c, unit)
	}
	s, subject, err := vehicleOfCase(c)
	if err != nil {
		return err
	}
	h, err := s.Client.Vehicle(c.Context, subject, s.Member)
	if err != nil {
		return err
	}
	k := h.Answer.Known
	if id := c.String("case"); id != "" {
		one, err := h.Case(id)
		if err != nil {
			return err
		}
		k.Cases = []cases.Status{*one}
	}
	if c.Bool("json") {
		return command.Write(c, "-", render.CasesJSON(subject, h.Answer.Size, k.AsOf, k.Cases))
	}
	fmt.Fprintf(c.App.Writer, "%s: %s up to tree size %d,\n  as the node at %s says (no proof)\n", subject,
		countCases(len(k.Cases)), h.Answer.Size, s.Client.Address)
	makers := func(string) []string { return k.Makers }
	return printCases(c, s, k.Cases, render.Brief{Makers: makers, AsOf: k.AsOf, Results: h.Results, Unit: unit}, true)
}

// printCases prints a summary of each case, or full details with --all.
func printCases(c *cli.Context, s *command.Session, list []cases.Status, b render.Brief, oneCar bool) error {
	if len(list) == 0 {
		return nil
	}
	if c.Bool("all") {
		fmt.Fprint(c.App.Writer, "\n"+render.Cases(list, b.Results, b.AsOf, b.Unit))
		return nil
	}
	b.Zone = time.UTC
	if s.Member != "" {
		m, err := s.Client.MemberAsKnown(c.Context, s.Member)
		if err != nil {
			return err
		}
		// Without --actor, assume that the member has staff in every role.
		b.Reader = cases.Actor{Party: cases.Party{Member: s.Member, Actor: "*"}, Kinds: m.Kinds,
			Roles: []string{"support", "financier", "arbitrator"}}
		if actor := c.String("actor"); actor != "" {
			b.Reader.Actor, b.Reader.Roles = actor, m.Roles[actor]
		}
		if zone, err := zones.Load(m.Zone); err == nil {
			b.Zone = zone
		}
	}
	var err error
	if b.Openings, err = openingsFor(c, nil); err != nil {
		return err
	}
	if _, vin, _ := strings.Cut(list[0].Subject, "/"); oneCar && slices.ContainsFunc(b.Results, hasAmount) {
		more, err := s.CostOpenings(c, vin, "", new(atomic.Bool))
		if err != nil {
			return err
		}
		b.Openings = append(b.Openings, more...)
	}
	if !oneCar && len(b.Openings) > 0 {
		for i := range list { // a case's first and latest records may contain amounts
			more, err := s.Client.Records(c.Context, slices.Compact([]string{list[i].Case, list[i].Last})...)
			if err != nil {
				return err
			}
			b.Results = append(b.Results, more...)
		}
	}
	fmt.Fprint(c.App.Writer, "\n"+b.List(list, oneCar))
	return nil
}

func hasAmount(e verify.Result) bool {
	return e.Record != nil && slices.ContainsFunc(e.Record.Commitments(), func(c record.Committed) bool { return record.IsAmount(c.Field) })
}

// vehicleOfCase connects to a node and returns the vehicle given as an argument, or else the vehicle of --case.
func vehicleOfCase(c *cli.Context) (s *command.Session, subject string, err error) {
	if c.Args().Len() > 0 {
		return command.VehicleOf(c)
	}
	if s, err = command.Dial(c, true); err != nil {
		return nil, "", err
	}
	own, err := s.Client.Cases(c.Context)
	if err != nil {
		return nil, "", err
	}
	all := client.Vehicle{Answer: &client.HistoryAnswer{Subject: "what " + s.Member + " has a part in",
		Known: &client.KnownAnswer{Cases: own.Cases}}}
	one, err := all.Case(c.String("case"))
	if err != nil {
		return nil, "", err
	}
	class, vin, _ := strings.Cut(one.Subject, "/")
	if class == "campaign" {
		return nil, "", fault.New("usage", "--case", "the case is a recall of many vehicles").WithHint("milepost history " + one.Subject)
	}
	return s, record.VehicleSubject(vin), nil
}

// listOwnCases lists the open cases in which the caller takes part.
func listOwnCases(c *cli.Context, unit render.Unit) error {
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	own, err := s.Client.Cases(c.Context)
	if err != nil {
		return err
	}
	if own.More > 0 {
		fmt.Fprintf(c.App.ErrWriter, "warning: the list omits %s with later deadlines; upgrade the node to list them all\n",
			countCases(own.More))
	}
	if c.Bool("json") {
		return command.Write(c, "-", render.CasesJSON("", own.Size, own.AsOf, own.Cases))
	}
	fmt.Fprintf(c.App.Writer, "%s: %s open in which it has a part,\n  as the node at %s says (no proof)\n", s.Member,
		countCases(len(own.Cases)+own.More), s.Client.Address)
	makers := func(subject string) []string { return own.Makers[subject] }
	return printCases(c, s, own.Cases, render.Brief{Makers: makers, AsOf: own.AsOf, Unit: unit}, false)
}

func countCases(n int) string {
	switch n {
	case 0:
		return "no cases"
	case 1:
		return "1 case"
	}
	return fmt.Sprintf("%d cases", n)
}
