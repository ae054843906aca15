package members

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record/jcs"
)

var adminKeyFlag = &cli.StringFlag{Name: "admin-key",
	Usage: "read the administrator's key from `FILE` instead of the cluster directory"}

// AdminFlags returns the flags for commands signed by a member's administrator.
func AdminFlags(more ...cli.Flag) []cli.Flag {
	return command.ClientFlags(append([]cli.Flag{
		&cli.StringFlag{Name: "admin", EnvVars: []string{"MILEPOST_ADMIN"}, Usage: "sign as administrator `ACTOR`"},
		adminKeyFlag,
	}, more...)...)
}

// Administration collects records signed by an administrator of the --as member and submits them to a node.
type Administration struct {
	*proposal.Administration
	c *cli.Context
	s *command.Session
}

// Administer loads the administrator's key and fetches the member's current state.
func Administer(c *cli.Context) (*Administration, error) {
	a := &Administration{Administration: &proposal.Administration{Actor: c.String("admin"), Now: command.Now}, c: c}
	k, keyErr := a.readAdminKey()
	if err := a.connect(k); err != nil {
		if keyErr != nil && a.Actor != "" && fault.Code(err) == "key_file" {
			return nil, keyErr
		}
		return nil, err
	}
	var err error
	if a.Member, err = a.State.Member(c.String("as")); err != nil {
		return nil, err
	}
	if a.Actor == "" {
		return nil, fault.New("usage", "--admin", "an administrator is required").
			WithHint("add --admin ACTOR; the administrators of " + a.Member.Name + " are " +
				strings.Join(a.Member.Administrators(), ", "))
	}
	if keyErr != nil {
		return nil, keyErr
	}
	a.Signer, err = k.Signer()
	return a, err
}

// readAdminKey returns nil if the member or the administrator has not been named.
func (a *Administration) readAdminKey() (*keyfile.Key, error) {
	cl, err := command.LoadCluster(a.c)
	if err != nil || a.Actor == "" || a.c.String("as") == "" {
		return nil, err
	}
	path := cmp.Or(a.c.String("admin-key"), cl.KeyPath(a.c.String("as")+"/"+a.Actor, keyfile.UseAdmin))
	k, err := keyfile.ReadKeyFile(path, command.Passphrase(a.c))
	if err != nil {
		return nil, err
	}
	if k.Use != keyfile.UseAdmin {
		return nil, fault.New("key_use", path, fmt.Sprintf("expected an admin key, found a %q key", k.Use))
	}
	return k, nil
}

// connect fetches the state. It authenticates with the admin key k, because the member's TLS key may be lost, stolen or
// revoked. It uses the TLS key if k is nil or the node does not accept k, as nodes of previous versions do not.
func (a *Administration) connect(k *keyfile.Key) (err error) {
	c, member := a.c, a.c.String("as")
	var refusal error
	if k != nil {
		if a.s, err = command.DialAsSigner(c, k, c.String("node")); err == nil {
			a.State, err = GovernanceState(c, a.s, member)
		}
		if fault.Code(err) != "forbidden" {
			return err
		}
		refusal = fault.Refuse(fault.New("forbidden", "", "the node does not accept the admin key of "+a.Actor).
			WithHint("the key may be revoked or the member suspended; a node of a previous version needs the member's TLS key"))
	}
	if a.s, err = command.Dial(c, true); err == nil {
		a.State, err = GovernanceState(c, a.s, member)
	}
	if refusal != nil && fault.Code(err) == "key_file" {
		return refusal
	}
	return err
}

// dialMemberOrAdmin is like dial, but uses the key of --admin if the member's TLS key is missing or revoked.
func dialMemberOrAdmin(c *cli.Context) (*command.Session, error) {
	s, err := command.Dial(c, true)
	if err == nil || command.ConnectsAsGovernor(c) || c.String("as") == "" {
		return s, err
	}
	a := &Administration{Administration: &proposal.Administration{Actor: c.String("admin")}, c: c}
	if a.Actor == "" {
		if missing := (*fault.Error)(nil); errors.As(err, &missing) && missing.Code == "key_file" {
			missing.WithHint(strings.TrimPrefix(missing.Hint+"; with only an admin key, add --admin ACTOR", "; "))
		}
		return nil, err
	}
	k, keyErr := a.readAdminKey()
	if keyErr != nil && fault.Code(err) != "key_file" {
		return nil, err
	}
	if keyErr != nil {
		return nil, keyErr
	}
	return command.DialAsSigner(c, k, c.String("node"))
}

// Send submits the signed records and prints the results.
func (a *Administration) Send() error { return a.sendFirst(len(a.Notes)) }

// sendFirst is like send, but submits only the first n records.
func (a *Administration) sendFirst(n int) error {
	const recordsPerRequest = 100
	for ; n > 0; n -= recordsPerRequest {
		count := min(n, recordsPerRequest)
		answer, err := a.s.Client.SubmitAgain(a.c.Context, a.Notes[:count]...)
		if err != nil {
			return err
		}
		if err := command.PrintAnswers(a.c, answer, a.Said[:count]); err != nil {
			return err
		}
		a.Notes, a.Said = a.Notes[count:], a.Said[count:]
	}
	return nil
}

func roleCommand() *cli.Command {
	change := func(typ string) cli.ActionFunc {
		return func(c *cli.Context) error {
			args, err := command.Operands(c, 2, 2, "an actor and a role")
			if err != nil {
				return err
			}
			a, err := Administer(c)
			if err != nil {
				return err
			}
			body := jcs.Make(jcs.Field{Name: "actor", Value: jcs.Text(args[0])},
				jcs.Field{Name: "role", Value: jcs.Text(args[1])})
			if err := a.Add(typ, body); err != nil {
				return err
			}
			return a.Send()
		}
	}
	return &cli.Command{
		Name: "role", Usage: "manage the roles of a member's staff and devices (administrators only)",
		Subcommands: []*cli.Command{
			{Name: "grant", Usage: "grant a role to an actor", ArgsUsage: "ACTOR ROLE", Flags: AdminFlags(),
				Action: change(rectype.RoleGranted),
				Description: "Roles: administrator, technician, appraiser, customer, financier, support, arbitrator.\n" +
					"A role applies to every key that is bound to the actor."},
			{Name: "revoke", Usage: "revoke an actor's role", ArgsUsage: "ACTOR ROLE", Flags: AdminFlags(),
				Action:      change(rectype.RoleRevoked),
				Description: "A member must always have at least two administrators."},
		},
	}
}
