package main

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record/jcs"
)

// adminFlags returns the flags for commands signed by a member's administrator.
func adminFlags(more ...cli.Flag) []cli.Flag {
	return clientFlags(append([]cli.Flag{
		&cli.StringFlag{Name: "admin", EnvVars: []string{"MILEPOST_ADMIN"}, Usage: "sign as administrator `ACTOR`"},
		&cli.StringFlag{Name: "admin-key",
			Usage: "read the administrator's key from `FILE` instead of the cluster directory"},
	}, more...)...)
}

// administration collects records signed by an administrator of the --as member and submits them to a node.
type administration struct {
	*proposal.Administration
	c *cli.Context
	s *session
}

// administer fetches the member's current state and loads the administrator's key.
func administer(c *cli.Context) (*administration, error) {
	s, err := dial(c, true)
	if err != nil {
		return nil, err
	}
	a := &administration{&proposal.Administration{Actor: c.String("admin"), Now: clock}, c, s}
	if a.State, err = s.governanceState(c, s.member); err != nil {
		return nil, err
	}
	if a.Member, err = a.State.Member(s.member); err != nil {
		return nil, err
	}
	if a.Actor == "" {
		return nil, fault.New("usage", "--admin", "an administrator is required").
			WithHint("add --admin ACTOR; the administrators of " + s.member + " are " +
				strings.Join(a.Member.Administrators(), ", "))
	}
	path := c.String("admin-key")
	if path == "" {
		path = s.cluster.KeyPath(s.member+"/"+a.Actor, keyfile.UseAdmin)
	}
	k, err := keyfile.ReadKeyFile(path, passphrase(c))
	if err != nil {
		return nil, err
	}
	if k.Use != keyfile.UseAdmin {
		return nil, fault.New("key_use", path, fmt.Sprintf("expected an admin key, found a %q key", k.Use))
	}
	a.Signer, err = k.Signer()
	return a, err
}

// send submits the signed records as one batch and prints the results.
func (a *administration) send() error {
	ans, err := a.s.client.SubmitAgain(a.c.Context, a.Notes...)
	if err != nil {
		return err
	}
	a.Notes = nil
	description := a.Said
	a.Said = nil
	return printAnswers(a.c, ans, description)
}

func roleCommand() *cli.Command {
	change := func(typ string) cli.ActionFunc {
		return func(c *cli.Context) error {
			args, err := operands(c, 2, 2, "an actor and a role")
			if err != nil {
				return err
			}
			a, err := administer(c)
			if err != nil {
				return err
			}
			body := jcs.Make(jcs.Field{Name: "actor", Value: jcs.Text(args[0])},
				jcs.Field{Name: "role", Value: jcs.Text(args[1])})
			if err := a.Add(typ, body); err != nil {
				return err
			}
			return a.send()
		}
	}
	return &cli.Command{
		Name: "role", Usage: "manage the roles of a member's staff and devices (administrators only)",
		Subcommands: []*cli.Command{
			{Name: "grant", Usage: "grant a role to an actor", ArgsUsage: "ACTOR ROLE", Flags: adminFlags(),
				Action: change("role.granted/1"),
				Description: "Roles: administrator, technician, appraiser, customer, financier, support, arbitrator.\n" +
					"A role applies to every key that is bound to the actor."},
			{Name: "revoke", Usage: "revoke an actor's role", ArgsUsage: "ACTOR ROLE", Flags: adminFlags(),
				Action:      change("role.revoked/1"),
				Description: "A member must always have at least two administrators."},
		},
	}
}
