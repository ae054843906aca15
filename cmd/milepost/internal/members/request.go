package members

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/verify/governance"
)

func requestCommand() *cli.Command {
	flags := func(more ...cli.Flag) []cli.Flag {
		return append([]cli.Flag{command.ConfigFlag, command.DirFlag, command.NodeFlag, command.AsFlag, command.OutFlag,
			&cli.StringFlag{Name: "origin", Usage: "the log's `ORIGIN` (default: from the genesis file)"}}, more...)
	}
	renew := &cli.BoolFlag{Name: "renew", Usage: "create a replacement key, FILE.next.key"}
	return &cli.Command{
		Name: "request", Usage: "create a request file for a new member, node, governor or key",
		Description: "A request contains public keys and proofs of possession, but no secrets. Keys are read from the\n" +
			"cluster directory, and missing keys are created (mode 0600). To protect keys with a passphrase,\n" +
			"create them first with `milepost key new --passphrase`.",
		Subcommands: []*cli.Command{
			{
				Name: "member", Usage: "request membership for an organisation", ArgsUsage: "NAME [FIELD=VALUE...]",
				Description: "Fields: legal_name, kind, country, zone; and wmi, tax_id, calendar where they apply. " +
					"For example\n" +
					"  milepost member request member dealer.example/oslo legal_name='Oslo Bil AS' " +
					"kind=DLR country=NO zone=Europe/Oslo --admins chief,deputy\n" +
					"You can omit fields that the cluster file already specifies.",
				Flags: flags(&cli.StringFlag{Name: "admins", Usage: "at least two administrators, as `a,b`"},
					&cli.StringSliceFlag{Name: "admin-request",
						Usage: "take an administrator's key from this `FILE`, made on their own machine with " +
							"`member request key`"}),
				Action: func(c *cli.Context) error { return request(c, cluster.AskMember) },
			},
			{
				Name: "node", Usage: "request a new node, or new keys for an existing node", ArgsUsage: "ID",
				Flags: flags(
					&cli.StringFlag{Name: "member",
						Usage: "the `MEMBER` that runs the node (default: from the cluster file)"},
					&cli.StringFlag{Name: "address",
						Usage: "the `HOST:PORT` that other nodes connect to (default: from the cluster file)"},
					&cli.StringFlag{Name: "renew",
						Usage: "create replacement keys for these `USES` of an existing node: log,cosigner,tls"}),
				Action: func(c *cli.Context) error { return request(c, cluster.AskNode) },
			},
			{
				Name: "governor", Usage: "request appointment as a governor, or a new governor key", ArgsUsage: "NAME",
				Flags: flags(renew),
				Description: "A log has no origin until it is bootstrapped, " +
					"so an earlier request cannot include a proof of possession.\n" +
					"The governor's signature on the genesis serves as that proof.",
				Action: func(c *cli.Context) error { return request(c, cluster.AskGovernor) },
			},
			{
				Name: "key", Usage: "request an additional key from the member's administrators or, if none remain, " +
					"the governors", ArgsUsage: "KEYFILE",
				Description: "KEYFILE is created if it does not exist. Otherwise the request is for the key in that file.",
				Flags:       flags(keyFlags()...),
				Action:      func(c *cli.Context) error { return request(c, cluster.AskKey) },
			},
		},
	}
}

// keyFlags returns the flags that specify the purpose of a member's new key, and the actor or device that it is
// bound to.
func keyFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "use", Value: keyfile.UseRecord, Usage: "the key's purpose: record, admin or tls"},
		&cli.StringFlag{Name: "actor", Usage: "bind the key to this `ACTOR` of the member"},
		&cli.StringFlag{Name: "device",
			Usage: "bind a record key to a device: telematics, obd or camera; append :VIN to restrict it to one vehicle"},
	}
}

// requestCluster loads the cluster file, or returns an empty configuration for an applicant who has no file yet.
func requestCluster(c *cli.Context) (*cluster.Cluster, error) {
	if _, err := os.Stat(c.String("config")); errors.Is(err, fs.ErrNotExist) && !c.IsSet("config") {
		cl := &cluster.Cluster{}
		dir := c.String("dir")
		if dir == "" {
			dir = "."
		}
		cl.SetDir(dir)
		return cl, nil
	}
	return command.LoadCluster(c)
}

// warnOfAdminKeysTogether prints a warning if this machine has several of a request's admin keys.
func warnOfAdminKeysTogether(c *cli.Context, cl *cluster.Cluster, q *cluster.Request) {
	var here []string
	for _, k := range q.Keys {
		if path := cl.KeyPath(q.Name+"/"+k.Actor, k.Use); k.Use == keyfile.UseAdmin && command.Exists(path) {
			here = append(here, path)
		}
	}
	if len(here) > 1 {
		fmt.Fprintf(c.App.ErrWriter, "milepost: warning: losing this machine would lose %d admin keys: %s\n"+
			"  move each to its administrator's own machine, or use --admin-request (docs/guides/operator/governance.md, Admit a member)\n",
			len(here), strings.Join(here, ", "))
	}
}

func request(c *cli.Context, kind string) error {
	max := 1
	if kind == cluster.AskMember {
		max = -1
	}
	args, err := command.Operands(c, 1, max, map[string]string{
		cluster.AskMember: "a name and fields", cluster.AskNode: "a node ID", cluster.AskGovernor: "a name", cluster.AskKey: "one key file"}[kind])
	if err != nil {
		return err
	}
	cl, err := requestCluster(c)
	if err != nil {
		return err
	}
	origin := c.String("origin")
	if origin == "" {
		if _, err := os.Stat(cl.FoundingPath()); err == nil {
			if origin, err = cl.Origin(); err != nil {
				return err
			}
		}
	}
	if origin == "" && kind != cluster.AskGovernor {
		return fault.New("usage", "--origin", "the log's origin is required").
			WithHint("add --origin ORIGIN, which the governors give you, or copy the genesis file to " + cl.FoundingPath())
	}
	a := &proposal.Asking{Cluster: cl, Origin: origin, Passphrase: command.Passphrase(c), Note: func(line string) {
		fmt.Fprintf(c.App.ErrWriter, "milepost: %s\n", line)
	}}
	if c.String("as") != "" {
		a.InForce = func() (*client.GovernanceAnswer, error) {
			s, err := command.Dial(c, true)
			if err != nil {
				return nil, err
			}
			return s.Client.Governance(c.Context, false)
		}
	}
	var q *cluster.Request
	switch kind {
	case cluster.AskMember:
		for _, path := range command.ListedFiles(c, "admin-request") {
			own, err := proposal.ReadRequest(path)
			if err != nil {
				return err
			}
			a.AdminRequests = append(a.AdminRequests, own)
		}
		q, err = a.Member(args[0], args[1:], command.SplitNames(c.String("admins")))
	case cluster.AskNode:
		q, err = a.Node(args[0], c.String("member"), c.String("address"), command.SplitNames(c.String("renew")))
	case cluster.AskGovernor:
		q, err = a.Governor(args[0], c.Bool("renew"))
	case cluster.AskKey:
		if c.String("as") == "" {
			return fault.New("usage", "--as", "the key's owner is required").WithHint("add --as MEMBER")
		}
		q, err = a.Key(args[0], c.String("as"), c.String("use"), c.String("actor"), c.String("device"))
	}
	if err != nil {
		return err
	}
	for _, file := range a.Made {
		fmt.Fprintf(c.App.ErrWriter, "milepost: created %s; keep it secret and store a copy in a safe place\n", file)
	}
	warnOfAdminKeysTogether(c, cl, q)
	file := c.String("o")
	if err := command.Write(c, file, q.Bytes()); err != nil || file == "" || file == "-" {
		return err
	}
	out := c.App.Writer
	fmt.Fprintf(out, "%s: a request for %s\n", file, proposal.Describe(q))
	fmt.Fprintf(out,
		"Send the file for approval; it contains no secrets. Confirm this code by telephone: %s\n", proposal.Spoken(q))
	for _, line := range governance.IdentifierWarnings(q.Details.Get("wmi").Strings()) {
		fmt.Fprintln(out, line)
	}
	for _, k := range q.Keys {
		fmt.Fprintln(out, strings.TrimRight(fmt.Sprintf("  %-8s  %-9s %s", governance.KeyID(k.Public), k.Use, k.Actor), " "))
	}
	return nil
}
