package proposal

import (
	"crypto/rand"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// Administration builds a chain of member records signed by one administrator.
type Administration struct {
	State  *governance.State
	Member *verify.Member
	Actor  string
	Signer certs.Signer
	Now    func() time.Time
	Notes  [][]byte // signed records awaiting submission
	Said   []string // a short description of each note
}

// Add drafts, validates and signs another record.
func (a *Administration) Add(typ string, body jcs.Value) error {
	now := a.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return err
	}
	draft := record.Draft{
		Actor: a.Actor, Author: a.Member.Name,
		Body:     body.With("name", jcs.Text(a.Member.Name)).With("prev", jcs.Text(a.Member.Last)),
		Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), ID: id, Origin: a.State.Authority.Origin,
		Precision: "second",
		Subjects:  []string{record.MemberSubject(a.Member.Name)}, Type: typ,
	}
	text, err := draft.Text()
	if err != nil {
		return err
	}
	p, err := record.Propose(text, a.Signer.VKey())
	if err != nil {
		return err
	}
	if err := Refuses(a.State, p, now); err != nil {
		return fault.Refuse(fault.New(fault.Code(err), "", "the log would reject this record").Because(err).
			WithHint(fault.Hint(err)))
	}
	note, err := record.Sign(text, a.Signer)
	if err != nil {
		return err
	}
	r, err := record.Open(note)
	if err != nil {
		return err
	}
	a.Said = append(a.Said, short(r))
	a.State.Apply(r, a.Now())
	a.Member = a.State.Authority.Members[a.Member.Name] // updated by Apply
	a.Notes = append(a.Notes, note)
	return nil
}

// short returns a brief description of an administrative record.
func short(r *record.Record) string {
	b := r.Body
	what := strings.TrimSuffix(r.Type, "/1")
	switch r.Type {
	case rectype.KeyAdded:
		return what + " " + governance.KeyID(b.Get("key").Str)
	case rectype.KeyRevoked:
		return fmt.Sprintf("%s %s (%s)", what, b.Get("key_id").Str, b.Get("reason").Str)
	}
	return fmt.Sprintf("%s %s %s", what, b.Get("actor").Str, b.Get("role").Str)
}

// Revoke adds a record that revokes a key. For a compromised key, the argument "since" gives the time of the
// compromise.
func (a *Administration) Revoke(id, reason, since string) error {
	body := jcs.Make(jcs.Field{Name: "key_id", Value: jcs.Text(id)}, jcs.Field{Name: "reason", Value: jcs.Text(reason)})
	if since != "" {
		body = body.With("since", jcs.Text(since))
	}
	return a.Add(rectype.KeyRevoked, body)
}

// KeyAt reads the key file at path and returns the member's matching registered key, or nil if there is none.
func (a *Administration) KeyAt(path, use string, passphrase func() ([]byte, error)) (*verify.Key, error) {
	k, err := keyfile.ReadKeyFile(path, passphrase)
	if err != nil {
		if _, missing := os.Stat(path); missing != nil {
			return nil, fault.New("key_file", path, "the key file does not exist").
				WithHint("register a new key with `milepost key add`, " +
					"and revoke the old key with `milepost key revoke KEYID --reason lost`")
		}
		return nil, err
	}
	if k.Use != use || k.Name != a.Member.Name {
		return nil, fault.New("key_file", path, fmt.Sprintf("the file contains the %s key of %s", k.Use, k.Name))
	}
	public, err := k.Public()
	if err != nil {
		return nil, err
	}
	return a.Key(public), nil
}

// Key returns the member's registered key with the given public key, or nil.
func (a *Administration) Key(public string) *verify.Key {
	for _, k := range a.Member.Keys {
		if k.VKey == public {
			return k
		}
	}
	return nil
}
