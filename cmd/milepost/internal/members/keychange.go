package members

import (
	"errors"
	"fmt"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

var sinceFlag = &cli.StringFlag{Name: "since",
	Usage: "the last `TIME` at which the key was safe, such as 2026-05-04T10:00:00Z; at most 30 days ago"}

// keyChangeCommands returns the commands with which administrators manage their member's keys. These changes do not
// need the governors' approval.
func keyChangeCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name: "add", Usage: "register an additional key for a member", ArgsUsage: "[KEYFILE]",
			Description: "KEYFILE is created if it does not exist. If someone else holds the key, ask them to run\n" +
				"`milepost member request key`, and pass their file with --request instead.",
			Flags: AdminFlags(append(keyFlags(),
				&cli.StringFlag{Name: "request", Usage: "the key holder's request `FILE`"})...),
			Action: addKey,
		},
		rotateCommand(),
		{
			Name: "revoke", Usage: "revoke keys of a member", ArgsUsage: "KEYID...",
			Description: "Takes effect from the next record. Earlier signatures remain valid, and proof files report\n" +
				"the revocation. All revocations are validated before the first is submitted.",
			Flags: AdminFlags(&cli.StringFlag{Name: "reason", Usage: "retired, lost or compromised"}, sinceFlag,
				&cli.BoolFlag{Name: "desk", Usage: "revoke the record keys of all the member's desk accounts"}),
			Action: revokeKey,
		},
	}
}

func addKey(c *cli.Context) error {
	args, err := command.Operands(c, 0, 1, "one key file")
	if err != nil {
		return err
	}
	use, actor := c.String("use"), c.String("actor")
	if (len(args) == 1) == (c.String("request") != "") && !(len(args) == 0 && actor != "") {
		return fault.New("usage", "", "specify exactly one key").
			WithHint("give a key file, which is created if necessary, or --request FILE")
	}
	a, err := Administer(c)
	if err != nil {
		return err
	}
	q, made := (*cluster.Request)(nil), ""
	if path := c.String("request"); path != "" {
		if q, err = a.readKeyRequest(path); err != nil {
			return err
		}
	} else {
		// A key bound to an actor has a default path in the cluster directory.
		path := a.s.Cluster.KeyPath(a.Member.Name+"/"+actor, use)
		if len(args) == 1 {
			path = args[0]
		}
		k, isNew, err := cluster.KeyAt(path, use, a.Member.Name, command.Passphrase(c))
		if err != nil {
			return err
		}
		if isNew {
			made = path
		}
		if q, err = proposal.KeyRequest(k, a.State.Authority.Origin, actor, c.String("device")); err != nil {
			return err
		}
	}
	if err := a.Add(rectype.KeyAdded, q.Body()); err != nil {
		return err
	}
	if made != "" {
		fmt.Fprintf(c.App.ErrWriter, "milepost: created %s; keep it secret\n", made)
	}
	if k := q.Keys[0]; made != "" && k.Use == keyfile.UseAdmin && k.Actor != a.Actor {
		fmt.Fprintf(c.App.ErrWriter, "milepost: give that file to %s and delete it here, so that no machine has two admin keys\n", k.Actor)
	}
	return a.Send()
}

// readKeyRequest reads a request for a key of the administrator's member.
func (a *Administration) readKeyRequest(path string) (*cluster.Request, error) {
	q, err := proposal.ReadRequest(path)
	if err != nil {
		return nil, err
	}
	if q.Kind != cluster.AskKey || q.Name != a.Member.Name || q.Origin != a.State.Authority.Origin {
		return nil, fault.New("request_other", path,
			"the request is not for a key of "+a.Member.Name+" in this log: "+proposal.Describe(q))
	}
	return q, nil
}

func revokeKey(c *cli.Context) error {
	fewest := 1
	if c.Bool("desk") {
		fewest = 0
	}
	ids, err := command.Operands(c, fewest, -1, "one or more key IDs")
	if err != nil {
		return err
	}
	if c.String("reason") == "" {
		return fault.New("usage", "--reason", "a reason is required").
			WithHint("add --reason retired, lost or compromised; compromised also requires --since TIME")
	}
	a, err := Administer(c)
	if err != nil {
		return err
	}
	var named []*verify.Key
	for _, id := range ids {
		k, err := governance.KeyOf(a.Member, id)
		if err != nil {
			return err
		}
		named = append(named, k)
		if err := a.revoke(id); err != nil {
			return err
		}
	}
	if c.Bool("desk") {
		accounts := slices.DeleteFunc(slices.Clone(a.Member.Keys), func(k *verify.Key) bool {
			return k.Use != keyfile.UseRecord || !desk.IsAccount(k.Actor)
		})
		if err := a.revokeAll(a.exposed(accounts)); err != nil {
			return err
		}
	}
	if len(a.Notes) == 0 {
		fmt.Fprintln(c.App.Writer, "no key of a desk account is left to revoke")
	}
	if err := a.Send(); err != nil {
		return err
	}
	a.printSurvivors(named)
	return nil
}

// printSurvivors lists the keys in force that compromised admin keys registered, directly or indirectly. They are the
// thief's keys if --since was too late.
func (a *Administration) printSurvivors(revoked []*verify.Key) {
	if a.c.String("reason") != "compromised" {
		return
	}
	suspect := map[string]bool{}
	for _, k := range revoked {
		suspect[k.ID] = true
	}
	var survivors []*verify.Key
	for _, k := range a.Member.Keys { // in order of registration
		if suspect[k.By] {
			suspect[k.ID] = true
			survivors = append(survivors, k)
		}
	}
	if survivors = liveAmong(survivors); len(survivors) == 0 {
		return
	}
	out := a.c.App.Writer
	fmt.Fprintln(out, "These keys were registered through the compromised key, and are still in force:")
	for _, k := range survivors {
		fmt.Fprintf(out, "  %-8s  %-6s  %-14s registered %s\n", k.ID, k.Use, k.Actor, verify.FormatLogTime(k.Time))
	}
	fmt.Fprintln(out, "If you do not recognise one, the theft was earlier: run `milepost key revoke` on the compromised "+
		"key with an earlier --since.")
}

// exposed returns those keys that are in force, or were still in force at the time given by --since.
func (a *Administration) exposed(keys []*verify.Key) []*verify.Key {
	since, err := record.ParseUTC(a.c.String("since"))
	return slices.DeleteFunc(slices.Clone(keys), func(k *verify.Key) bool {
		return !k.Live() && (err != nil || k.Revoked.Time < since.UnixMilli())
	})
}

// revoke signs the revocation of a key, with the command's --reason and --since.
func (a *Administration) revoke(id string) error {
	err := a.Revoke(id, a.c.String("reason"), a.c.String("since"))
	var refusal *fault.Error
	switch {
	case !errors.As(err, &refusal):
	case refusal.Where == "body.since" && a.c.String("reason") != "compromised":
		refusal.WithHint("give --since only with --reason compromised")
	case refusal.Where == "body.since":
		// The hint has no example, because a pasted time that is too late leaves the thief's keys in force.
		refusal.WithHint("add --since YYYY-MM-DDThh:mm:ssZ: the last time at which the key was certainly safe, " +
			"at most 30 days ago. If in doubt, choose an earlier time")
	case refusal.Code == "administrators":
		refusal.WithHint("replace the admin key with `milepost key rotate --use admin --actor ACTOR`, or ask the governors")
	}
	return err
}

// revokeAll is like revoke, but skips each key that is already revoked to the same effect.
func (a *Administration) revokeAll(keys []*verify.Key) error {
	for _, k := range keys {
		// An earlier revocation in the list may have affected this key.
		current := a.Key(k.VKey)
		if !current.Live() && a.c.String("reason") != "compromised" {
			continue
		}
		if rev := current.Revoked; rev != nil && rev.Since != "" && rev.Since <= a.c.String("since") {
			continue
		}
		if err := a.revoke(k.ID); err != nil {
			return err
		}
	}
	return nil
}
