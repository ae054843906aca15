package main

import (
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/agenda"
	"github.com/milepost-log/milepost/record"
)

// governorKeyFlag lets a governor use a command without a member's key. dial honours it.
var governorKeyFlag = &cli.StringFlag{Name: "key",
	Usage: "connect with the governor's key in `FILE` instead of a member's TLS key"}

// connectsAsGovernor reports whether governorKeyFlag was given. Other commands have a different flag of the same name.
func connectsAsGovernor(c *cli.Context) bool {
	return c.Command != nil && slices.Contains(c.Command.Flags, cli.Flag(governorKeyFlag)) && c.String("key") != ""
}

// readGovernorKey reads the key file given by --key.
func readGovernorKey(c *cli.Context) (*keyfile.Key, error) {
	k, err := keyfile.ReadKeyFile(c.String("key"), passphrase(c))
	if err != nil {
		return nil, err
	}
	if k.Use != keyfile.UseGovernor {
		return nil, fault.New("key_use", c.String("key"), fmt.Sprintf("expected a governor key, found a %q key", k.Use))
	}
	return k, nil
}

// dialAsSigner connects with a governor's or administrator's key to the named node, or to the first reachable node.
func dialAsSigner(c *cli.Context, k *keyfile.Key, named string) (*session, error) {
	cl, err := loadCluster(c)
	if err != nil {
		return nil, err
	}
	s := &session{cluster: cl, member: k.Name}
	s.client, err = cl.DialAsSigner(c.Context, k, named)
	return s, err
}

// protect asks the nodes to stop a decision's subject from voiding it, and reports the result. It does nothing if the
// decision is unsigned or cannot be voided. s is nil when working offline.
func protect(c *cli.Context, s *session, p *record.Proposed) {
	if !agenda.Voidable(p.Record) || len(p.Sigs) == 0 {
		return
	}
	member := agenda.Subject(p.Record)
	note := func(format string, args ...any) {
		fmt.Fprintf(c.App.ErrWriter, "milepost: note: "+format+"\n", args...)
	}
	if s == nil {
		note("%s can still void this decision by changing a key or role; "+
			"`milepost member apply` prevents that, even before all have signed", member)
		return
	}
	switch held, err := agenda.Hold(c.Context, s.client, p); {
	case err != nil:
		note("cannot ask the nodes to protect the decision about %s: %v", member, err)
	case held.Holding == 0:
		note("no node protects this decision about %s; see docs/guides/operator/governance.md, Chained decisions", member)
	default:
		note("%d of %d nodes refuse key and role changes by %s until a decision about it is applied, or until %s",
			held.Holding, held.Nodes, member, held.Until)
	}
}
