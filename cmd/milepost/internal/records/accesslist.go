package records

import (
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/access"
)

// grantsOn fetches a vehicle's grants and logged reads.
func grantsOn(c *cli.Context, s *command.Session, subject string) (*access.List, error) {
	h, _, err := s.Client.History(c.Context, subject, url.Values{"with": {"access"}})
	if err != nil {
		return nil, err
	}
	results, err := h.Results()
	if err != nil {
		return nil, err
	}
	list := access.Of(subject, h.Size, h.ReadsSince, results, command.Now())
	list.Mark(h.Unattended)
	return list, nil
}

func listAccess(c *cli.Context) error {
	s, subject, err := command.VehicleOf(c)
	if err != nil {
		return err
	}
	all, err := grantsOn(c, s, subject)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		return enc.Encode(all)
	}
	all.Print(c.App.Writer, s.Client.Address)
	return nil
}

func revokeAccess(c *cli.Context) error {
	args, err := command.Operands(c, 2, 2, "a VIN and a grant")
	if err != nil {
		return err
	}
	n := &newDraft{def: record.Lookup(rectype.AccessRevoked)}
	if n.vehicle, err = record.TypedVehicle(args[0]); err != nil {
		return err
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	g, err := grantNamed(c, out.session, n.vehicle, args[1])
	if err != nil {
		return err
	}
	if g.State != "in_force" {
		fmt.Fprintf(c.App.Writer, "grant %s is %s already: there is nothing to revoke\n", record.ShortHash(g.Grant), g.State)
		return nil
	}
	text, err := out.draft(c, n, jcs.Make(jcs.Field{Name: "grant", Value: jcs.Text(g.Grant)}))
	if err != nil {
		return err
	}
	return out.send(c, n, text, nil)
}
