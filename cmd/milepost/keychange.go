package main

import (
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/governance"
)

// keyChangeCommands returns the commands with which administrators manage their member's keys. These changes do not
// need the governors' approval.
func keyChangeCommands() []*cli.Command {
	reason := &cli.StringFlag{Name: "reason", Usage: "retired, lost or compromised"}
	since := &cli.StringFlag{Name: "since",
		Usage: "the `TIME` of the compromise, such as 2026-05-04T10:00:00Z; at most 30 days ago"}
	return []*cli.Command{
		{
			Name: "add", Usage: "register an additional key for a member", ArgsUsage: "[KEYFILE]",
			Description: "KEYFILE is created if it does not exist. If someone else holds the key, ask them to run\n" +
				"`milepost member request key`, and pass their file with --request instead.",
			Flags: adminFlags(append(keyFlags(),
				&cli.StringFlag{Name: "request", Usage: "the key holder's request `FILE`"})...),
			Action: addKey,
		},
		{
			Name: "rotate", Usage: "register a new key and revoke the old key, without a restart",
			Description: "Both records are submitted together, except that an old TLS key is revoked over a connection\n" +
				"that uses the new key. The new key file replaces the old file, which is renamed.\n" +
				"If the command is interrupted, run it again to resume.",
			Flags: adminFlags(
				&cli.StringFlag{Name: "use", Value: keyfile.UseRecord, Usage: "the key to rotate: record, admin or tls"},
				&cli.StringFlag{Name: "actor", Usage: "the `ACTOR` that the key is bound to, if any"},
				&cli.StringFlag{Name: "reason", Value: "retired",
					Usage: "why the old key is revoked: retired, lost or compromised"}, since),
			Action: rotateKey,
		},
		{
			Name: "revoke", Usage: "revoke a member's key", ArgsUsage: "KEYID",
			Description: "Takes effect from the next record. Earlier signatures remain valid, and proof files report\n" +
				"the revocation.",
			Flags: adminFlags(reason, since), Action: revokeKey,
		},
	}
}

func addKey(c *cli.Context) error {
	args, err := operands(c, 0, 1, "one key file")
	if err != nil {
		return err
	}
	use, actor := c.String("use"), c.String("actor")
	if (len(args) == 1) == (c.String("request") != "") && !(len(args) == 0 && actor != "") {
		return fault.New("usage", "", "specify exactly one key").
			WithHint("give a key file, which is created if necessary, or --request FILE")
	}
	a, err := administer(c)
	if err != nil {
		return err
	}
	q, made := (*cluster.Request)(nil), ""
	if path := c.String("request"); path != "" {
		if q, err = proposal.ReadRequest(path); err != nil {
			return err
		}
		if q.Kind != cluster.AskKey || q.Name != a.Member.Name || q.Origin != a.State.Authority.Origin {
			return fault.New("request_other", path,
				"the request is not for a key of "+a.Member.Name+" in this log: "+proposal.Describe(q))
		}
	} else {
		// A key bound to an actor has a default path in the cluster directory.
		path := a.s.cluster.KeyPath(a.Member.Name+"/"+actor, use)
		if len(args) == 1 {
			path = args[0]
		}
		k, isNew, err := cluster.KeyAt(path, use, a.Member.Name, passphrase(c))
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
	if err := a.Add("key.added/1", q.Body()); err != nil {
		return err
	}
	if made != "" {
		fmt.Fprintf(c.App.ErrWriter, "milepost: created %s; keep it secret\n", made)
	}
	return a.send()
}

func revokeKey(c *cli.Context) error {
	args, err := operands(c, 1, 1, "one key ID")
	if err != nil {
		return err
	}
	if c.String("reason") == "" {
		return fault.New("usage", "--reason", "a reason is required").
			WithHint("add --reason retired, lost or compromised; compromised also requires --since TIME")
	}
	a, err := administer(c)
	if err != nil {
		return err
	}
	if _, err := governance.KeyOf(a.Member, args[0]); err != nil {
		return err
	}
	if err := a.Revoke(args[0], c.String("reason"), c.String("since")); err != nil {
		return err
	}
	return a.send()
}

func rotateKey(c *cli.Context) error {
	if _, err := operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	a, err := administer(c)
	if err != nil {
		return err
	}
	use, actor := c.String("use"), c.String("actor")
	if use == keyfile.UseAdmin && actor == "" {
		actor = a.Actor
	}
	holder := a.Member.Name
	if actor != "" {
		holder += "/" + actor
	}
	if use == keyfile.UseAdmin && actor == a.Actor && c.String("reason") == "compromised" {
		return fault.New("usage", "--admin",
			"a compromised admin key cannot register its own successor, because that key would be invalidated too").
			WithHint("ask another administrator to sign: --admin OTHER --actor " + actor)
	}
	cl := a.s.cluster
	nextPath := cl.NextKeyPath(holder, use)
	if err := a.finishPromotion(holder, use); err != nil {
		return err
	}
	old, err := a.KeyAt(cl.KeyPath(holder, use), use, passphrase(c))
	if err != nil {
		return err
	}
	if old == nil {
		return fault.New("key_unknown", cl.KeyPath(holder, use), "this key is not registered to "+a.Member.Name).
			WithHint("register it with `milepost key add`; revoke a lost key with `milepost key revoke`")
	}
	next, _, err := cluster.KeyAt(nextPath, use, a.Member.Name, passphrase(c))
	if err != nil {
		return err
	}
	public, err := next.Public()
	if err != nil {
		return err
	}
	// An interrupted run may already have registered the new key.
	if a.Key(public) == nil {
		q := &cluster.Request{Kind: cluster.AskKey, Name: a.Member.Name, Origin: a.State.Authority.Origin,
			Details: jcs.Make()}
		device := jcs.Value{}
		if d := old.Device; d != nil {
			device = jcs.Make(jcs.Field{Name: "kind", Value: jcs.Text(d.Kind)})
			if d.Vehicle != "" {
				device = device.With("vehicle", jcs.Text(d.Vehicle))
			}
		}
		if err := q.Add(next, old.Actor, device); err != nil {
			return err
		}
		if err := a.Add("key.added/1", q.Body()); err != nil {
			return err
		}
		if use == keyfile.UseTLS {
			// Revoking a TLS key closes its connections, so the response would be lost. Register the new key first,
			// and use it to send the revocation.
			if err := a.send(); err != nil {
				return err
			}
		}
	}
	if use == keyfile.UseTLS {
		id, err := next.TLS()
		if err != nil {
			return err
		}
		a.s.client = a.s.client.As(id)
	}
	if old.Live() {
		if err := a.Revoke(old.ID, c.String("reason"), c.String("since")); err != nil {
			return err
		}
	}
	if len(a.Notes) > 0 {
		if err := a.send(); err != nil {
			return err
		}
	}
	former, err := cl.PromoteKey(holder, use, old.ID)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "The new key, %s, is in %s.\nThe old key is revoked; its file is %s.\n",
		governance.KeyID(public), cl.KeyPath(holder, use), former)
	return nil
}

// finishPromotion completes a rotation that was interrupted between moving the old key file aside and moving the new
// file into place.
func (a *administration) finishPromotion(holder, use string) error {
	cl := a.s.cluster
	if _, err := os.Stat(cl.KeyPath(holder, use)); err == nil {
		return nil
	}
	if k, err := a.KeyAt(cl.NextKeyPath(holder, use), use, passphrase(a.c)); err == nil && k != nil {
		_, err := cl.PromoteKey(holder, use, "former")
		return err
	}
	return nil
}
