package main

import (
	"encoding/json"
	"fmt"
	"net/url"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/access"
)

// grantsOn fetches a vehicle's grants and logged reads.
func (s *session) grantsOn(c *cli.Context, subject string) (*access.List, error) {
	h, _, err := s.client.History(c.Context, subject, url.Values{"with": {"access"}})
	if err != nil {
		return nil, err
	}
	results, err := h.Results()
	if err != nil {
		return nil, err
	}
	list := access.Of(subject, h.Size, h.ReadsSince, results, clock())
	list.Mark(h.Unattended)
	return list, nil
}

func listAccess(c *cli.Context) error {
	s, subject, err := vehicleOf(c)
	if err != nil {
		return err
	}
	all, err := s.grantsOn(c, subject)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		return enc.Encode(all)
	}
	all.Print(c.App.Writer, s.client.Address)
	return nil
}

func revokeAccess(c *cli.Context) error {
	args, err := operands(c, 2, 2, "a VIN and a grant")
	if err != nil {
		return err
	}
	n := &newDraft{def: record.Lookup("access.revoked/1")}
	if n.vehicle, err = record.TypedVehicle(args[0]); err != nil {
		return err
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	g, err := out.session.grantNamed(c, n.vehicle, args[1])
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
