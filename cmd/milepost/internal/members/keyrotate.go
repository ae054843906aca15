package members

import (
	"crypto/rand"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

func rotateCommand() *cli.Command {
	return &cli.Command{
		Name: "rotate", Usage: "register a new key and revoke the old key, without a restart",
		Description: "Both records are validated before anything changes. The old key's file is not needed; if it is here,\n" +
			"it is renamed and the new key file replaces it. With --request, the new key stays with its holder.\n" +
			"If the command is interrupted, run it again to resume.",
		Flags: AdminFlags(
			&cli.StringFlag{Name: "use", Value: keyfile.UseRecord, Usage: "the key to rotate: record, admin or tls"},
			&cli.StringFlag{Name: "actor", Usage: "the `ACTOR` that the key is bound to, if any"},
			&cli.StringFlag{Name: "key-id", Usage: "the old key's `KEYID`, if several keys have this use and actor"},
			&cli.StringFlag{Name: "request", Usage: "the request `FILE` for the new key, from `milepost member request key`"},
			&cli.StringFlag{Name: "reason", Value: "retired",
				Usage: "why the old key is revoked: retired, lost or compromised"}, sinceFlag),
		Action: rotateKey,
	}
}

// rotation is one run of `key rotate`.
type rotation struct {
	*Administration
	use, actor string

	request *cluster.Request // the holder's request for the new key; nil if the key is on this machine
	next    *keyfile.Key     // the new key; nil if there is a request
	unsaved bool             // next has been generated, but not yet written to its file
	public  string           // public part of the new key
}

func rotateKey(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	a, err := Administer(c)
	if err != nil {
		return err
	}
	r := &rotation{Administration: a, use: c.String("use"), actor: c.String("actor")}
	if err := r.prepareNewKey(); err != nil {
		return err
	}
	if err := r.refuseExposedKey(); err != nil {
		return err
	}
	old, err := r.oldKeys()
	if err != nil {
		return err
	}
	if err := r.sign(old); err != nil {
		return err
	}
	if len(r.Notes) == 0 {
		fmt.Fprintf(c.App.ErrWriter, "milepost: note: nothing to submit: key %s was already registered at log index %d\n",
			governance.KeyID(r.public), r.Key(r.public).Index)
	}
	// Nothing has changed so far. Store the new key before the log can come to depend on it.
	if r.unsaved {
		path := r.s.Cluster.NextKeyPath(r.holder(), r.use)
		if err := durable.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return fault.New("file", filepath.Dir(path), "cannot create the directory").Because(err)
		}
		if err := r.next.WriteFile(path, nil); err != nil {
			return err
		}
	}
	if err := r.submit(old); err != nil {
		return err
	}
	if err := r.finish(); err != nil {
		return err
	}
	if len(old) > 1 {
		fmt.Fprintf(c.App.Writer, "These keys of %s are now revoked: %s.\n", r.holder(), keyIDs(old))
	}
	r.printSurvivors(old)
	return nil
}

// holder returns the name under which the key's file is stored.
func (r *rotation) holder() string { return strings.TrimSuffix(r.Member.Name+"/"+r.actor, "/") }

// prepareNewKey determines the use and actor, and reads the request, loads the key that an interrupted run left, or
// generates a key.
func (r *rotation) prepareNewKey() (err error) {
	c := r.c
	adopt := func(use, actor string) error {
		if c.IsSet("use") && use != r.use || c.IsSet("actor") && actor != r.actor {
			return fault.New("usage", "--use, --actor", fmt.Sprintf("the key has the use %s and the actor %q", use, actor))
		}
		r.use, r.actor = use, actor
		return nil
	}
	if path := c.String("request"); path != "" {
		if r.request, err = r.readKeyRequest(path); err != nil {
			return err
		}
		r.public = r.request.Keys[0].Public
		err = adopt(r.request.Keys[0].Use, r.request.Keys[0].Actor)
	} else if named, _ := governance.KeyOf(r.Member, c.String("key-id")); named != nil {
		err = adopt(named.Use, named.Actor)
	}
	if r.use == keyfile.UseAdmin && r.actor == "" {
		r.actor = r.Actor
	}
	switch {
	case err != nil:
		return err
	case !slices.Contains([]string{keyfile.UseRecord, keyfile.UseAdmin, keyfile.UseTLS}, r.use):
		return fault.New("key_file", "--use", "a member has no such key: expected record, admin or tls")
	case r.use == keyfile.UseAdmin && r.actor == r.Actor && c.String("reason") == "compromised":
		return fault.New("usage", "--admin",
			"a compromised admin key cannot register its own successor, because that key would be invalidated too").
			WithHint("ask another administrator to sign: --admin OTHER --actor " + r.actor)
	case r.request != nil:
		return nil
	}
	path := r.s.Cluster.NextKeyPath(r.holder(), r.use)
	if r.unsaved = !command.Exists(path); r.unsaved {
		r.next, err = keyfile.NewKey(r.use, r.Member.Name, rand.Reader)
	} else {
		r.next, _, err = cluster.KeyAt(path, r.use, r.Member.Name, command.Passphrase(c))
	}
	if err == nil {
		r.public, err = r.next.Public()
	}
	return err
}

// refuseExposedKey fails if the successor of a compromised key may be the compromised key itself. An interrupted run
// also leaves its new key registered, but after the compromise, and it revokes no key for any other reason.
func (r *rotation) refuseExposedKey() error {
	k := r.Key(r.public)
	since, err := record.ParseUTC(r.c.String("since"))
	if k == nil || r.c.String("reason") != "compromised" || err != nil {
		return nil // an invalid --since is reported with the revocation
	}
	replaced := func(old *verify.Key) bool {
		return !old.Live() && old.Revoked.Index > k.Index && old.Revoked.Since == ""
	}
	endedEarlierRotation := slices.ContainsFunc(r.candidates(), replaced) && len(liveAmong(r.candidates())) == 0
	if k.Time > since.UnixMilli() && !endedEarlierRotation {
		return nil
	}
	path, hint := r.c.String("request"), "run `milepost member request key` with a key file that does not exist yet, "+
		"and pass that request"
	if r.request == nil {
		path, hint = r.s.Cluster.NextKeyPath(r.holder(), r.use),
			"move that file away, repeat the command, and revoke "+k.ID+" too"
	}
	return fault.Refuse(fault.New("key_reused", path, fmt.Sprintf(
		"key %s is not new: it was registered on %s and may be the compromised key, so nothing was revoked",
		k.ID, verify.FormatLogTime(k.Time))).WithHint(hint))
}

// listCommand returns the command that shows the member's keys on the administrator's machine.
func (r *rotation) listCommand() string {
	return "`milepost member list " + r.Member.Name + r.signerFlags() + "`"
}

// signerFlags returns the flags that select this run's admin key, with a leading space.
func (r *rotation) signerFlags() string {
	if path := r.c.String("admin-key"); path != "" {
		return " --admin " + r.Actor + " --admin-key " + path
	}
	return " --admin " + r.Actor
}

// candidates returns the member's keys with the same use and actor as the new key, except the new key itself.
func (r *rotation) candidates() []*verify.Key {
	return slices.DeleteFunc(slices.Clone(r.Member.Keys), func(k *verify.Key) bool {
		return k.Use != r.use || k.Actor != r.actor || k.VKey == r.public
	})
}

// oldKeys returns the keys to revoke, oldest first. The result is never empty.
func (r *rotation) oldKeys() ([]*verify.Key, error) {
	candidates := r.candidates()
	if id := r.c.String("key-id"); id != "" {
		if candidates = slices.DeleteFunc(candidates, func(k *verify.Key) bool { return k.ID != id }); len(candidates) == 0 {
			return nil, fault.New("key_unknown", "--key-id", fmt.Sprintf("%s has no %s key %s", r.holder(), r.use, id)).
				WithHint(r.listCommand() + " shows the keys")
		}
		return candidates, nil
	}
	if r.use == keyfile.UseAdmin && r.c.String("reason") == "compromised" {
		// The thief may have rotated the stolen key, so the actor's current key need not be the stolen one.
		if exposed := r.exposed(candidates); len(exposed) > 0 {
			return exposed, r.refuseRepetition(exposed)
		}
	}
	if path := r.s.Cluster.KeyPath(r.holder(), r.use); command.Exists(path) && r.request == nil {
		old, err := r.KeyAt(path, r.use, command.Passphrase(r.c))
		if err == nil && old == nil {
			err = fault.New("key_unknown", path, "this key is not registered to "+r.Member.Name).
				WithHint("register it with `milepost key add`, or name the old key with --key-id")
		}
		if err != nil || old.Live() || r.Key(r.public) != nil {
			return []*verify.Key{old}, err
		}
		if live := liveAmong(candidates); len(live) == 0 || r.c.String("reason") == "retired" {
			return []*verify.Key{old}, nil
		}
		return nil, fault.New("key_revoked", path, "this key is already revoked, so it is probably not the key that you mean").
			WithHint("name the old key with --key-id; " + r.listCommand() + " shows the keys")
	}
	return r.onlyCandidate(candidates)
}

// refuseRepetition fails if an earlier run has already replaced the keys that were exposed at the same time. Another
// run would revoke their replacement.
func (r *rotation) refuseRepetition(exposed []*verify.Key) error {
	live := liveAmong(exposed)
	if r.Key(r.public) != nil || len(live) != 1 {
		return nil
	}
	signer, _ := governance.KeyOf(r.Member, live[0].By)
	replaced := func(old *verify.Key) bool {
		return !old.Live() && old.Revoked.Index > live[0].Index && old.Revoked.Since != "" &&
			old.Revoked.Since <= r.c.String("since")
	}
	if signer == nil || signer.Actor == r.actor || !slices.ContainsFunc(exposed, replaced) {
		return nil
	}
	return fault.Refuse(fault.New("key_revoked", "", fmt.Sprintf(
		"the compromised key has already been replaced by key %s, so nothing was changed", live[0].ID)).
		WithHint("if that key is compromised too, add --key-id " + live[0].ID))
}

// onlyCandidate identifies the old key from the log alone.
func (r *rotation) onlyCandidate(candidates []*verify.Key) ([]*verify.Key, error) {
	if registered := r.Key(r.public); registered != nil {
		for _, k := range candidates {
			if !k.Live() && k.Revoked.Index > registered.Index { // an interrupted run has revoked it
				return []*verify.Key{k}, nil
			}
		}
	}
	live := liveAmong(candidates)
	if len(live) > 1 {
		return nil, fault.New("usage", "--key-id", "several keys in force have this use and actor: "+keyIDs(live)).
			WithHint("name the old key with --key-id")
	}
	if len(live) == 0 && len(candidates) > 0 && r.c.String("reason") == "lost" {
		// The lost key is already revoked, perhaps by a thief, so only its successor remains to be registered.
		return candidates[len(candidates)-1:], nil
	}
	if len(live) == 0 {
		path := r.s.Cluster.KeyPath(r.holder(), r.use)
		add := "milepost key add " + path + " --use " + r.use
		if r.request != nil {
			add = "milepost key add --request " + r.c.String("request")
		} else if r.actor != "" {
			add += " --actor " + r.actor
		}
		return nil, fault.New("key_file", path,
			fmt.Sprintf("the key file does not exist, and %s has no %s key in force", r.holder(), r.use)).
			WithHint("check --use and --actor, or register a new key with `" + add + r.signerFlags() + "`")
	}
	return live, nil
}

func liveAmong(keys []*verify.Key) []*verify.Key {
	return slices.DeleteFunc(slices.Clone(keys), func(k *verify.Key) bool { return !k.Live() })
}

func keyIDs(keys []*verify.Key) string {
	var ids []string
	for _, k := range keys {
		ids = append(ids, k.ID)
	}
	return strings.Join(ids, ", ")
}

// sign validates and signs the records that are not yet on the log.
func (r *rotation) sign(old []*verify.Key) (err error) {
	if registered := r.Key(r.public); registered == nil || !registered.Live() {
		q := r.request
		if q == nil {
			device := ""
			if d := old[len(old)-1].Device; d != nil {
				device = strings.TrimSuffix(d.Kind+":"+d.Vehicle, ":")
			}
			if q, err = proposal.KeyRequest(r.next, r.State.Authority.Origin, r.actor, device); err != nil {
				return err
			}
		}
		if err := r.Add(rectype.KeyAdded, q.Body()); err != nil {
			return err
		}
	}
	return r.revokeAll(old)
}

// submit sends the signed records. Revoking a TLS key closes its connections, and the response would be lost. If this
// connection uses such a key, submit therefore registers the new key first, and sends the revocation with it.
func (r *rotation) submit(old []*verify.Key) error {
	inUse := func(k *verify.Key) bool { return k.VKey == r.s.Client.Identity().Pin() }
	if r.next == nil || !slices.ContainsFunc(old, inUse) {
		return r.Send()
	}
	identity, err := r.next.TLS()
	if err != nil {
		return err
	}
	if err := r.sendFirst(max(0, len(r.Notes)-len(old))); err != nil {
		return err
	}
	r.s.Client = r.s.Client.As(identity)
	return r.Send()
}

// finish moves the new key's file into place, and tells the administrator what remains to be done.
func (r *rotation) finish() error {
	out, cl := r.c.App.Writer, r.s.Cluster
	if r.next == nil {
		fmt.Fprintf(out, "The new key, %s, is in force.\nThe old key is revoked.\n", governance.KeyID(r.public))
	} else if err := r.promote(); err != nil {
		return err
	}
	if r.next != nil && r.use == keyfile.UseAdmin && r.actor != r.Actor {
		fmt.Fprintf(out, "Give %s to %s and delete it here, so that no machine has two admin keys.\n",
			cl.KeyPath(r.holder(), r.use), r.actor)
	}
	if others := liveAmong(r.candidates()); len(others) > 0 && r.c.String("reason") != "retired" {
		fmt.Fprintf(out, "Other %s keys are still in force: %s. If they are affected too, revoke them with `milepost key revoke`.\n",
			r.use, keyIDs(others))
	}
	return nil
}

// promote makes the new key's file the current file, and sets any previous file aside under its key ID.
func (r *rotation) promote() error {
	path, formerID := r.s.Cluster.KeyPath(r.holder(), r.use), "former"
	hadFile := command.Exists(path)
	if hadFile {
		if k, err := r.KeyAt(path, r.use, command.Passphrase(r.c)); err == nil && k != nil {
			formerID = k.ID
		}
	}
	former, err := r.s.Cluster.PromoteKey(r.holder(), r.use, formerID)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.c.App.Writer, "The new key, %s, is in %s.\n", governance.KeyID(r.public), path)
	switch k, _ := governance.KeyOf(r.Member, formerID); {
	case !hadFile:
		fmt.Fprintln(r.c.App.Writer, "The old key is revoked.")
	case k != nil && !k.Live():
		fmt.Fprintf(r.c.App.Writer, "The old key is revoked; its file is %s.\n", former)
	default:
		fmt.Fprintf(r.c.App.Writer, "The old key is revoked. The file that was there held another key, and is now %s.\n", former)
	}
	return nil
}
