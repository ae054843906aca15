package enrolment

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const (
	// Format identifies the file.
	Format = "milepost/desk-requests@v1"
	// MaxBytes limits the size of the file.
	MaxBytes = 4 << 20
)

// Roles lists the log roles that a desk account may need.
var Roles = []string{"support", "arbitrator", "financier"}

// File lists the changes for one member of one log.
type File struct {
	Format  string   `json:"format"`
	Origin  string   `json:"origin"`
	Member  string   `json:"member"`
	Changes []Change `json:"changes"`
}

// Change lists the key and role changes for one account.
type Change struct {
	Actor       string   `json:"actor"`
	KeyRequest  string   `json:"key_request,omitempty"` // in the format that `milepost key add --request` reads
	GrantRole   string   `json:"grant_role,omitempty"`
	RevokeRoles []string `json:"revoke_roles,omitempty"`
	RevokeKeys  []string `json:"revoke_keys,omitempty"` // key IDs
}

// Parse parses a file of requested changes, or one account's key request. Its errors have the code request_form.
func Parse(data []byte) (*File, error) {
	if q, err := cluster.ParseRequest(data); err == nil && q.Kind == cluster.AskKey {
		change := Change{Actor: q.Keys[0].Actor, KeyRequest: string(data)}
		return &File{Format: Format, Origin: q.Origin, Member: q.Name, Changes: []Change{change}}, nil
	}
	var file File
	if len(data) > MaxBytes || json.Unmarshal(data, &file) != nil || file.Format != Format {
		return nil, fault.New("request_form", "", "the file is not a desk's list of requests").
			WithHint("download it from the desk's People page")
	}
	return &file, nil
}

// Apply signs the changes that are not yet on the log. After an error, the caller must submit nothing.
func (f *File) Apply(a *proposal.Administration) error {
	if f.Member != a.Member.Name || f.Origin != a.State.Authority.Origin {
		return fault.New("request_other", "", "the requests are not for "+a.Member.Name+" in this log")
	}
	for _, change := range f.Changes {
		if !IsAccount(change.Actor) || slices.Contains(a.Member.Roles[change.Actor], "administrator") {
			return change.refuse("only desk accounts can be changed")
		}
		for _, step := range []func(*proposal.Administration) error{change.addKey, change.setRoles, change.revokeKeys} {
			if err := step(a); err != nil {
				return err
			}
		}
	}
	return nil
}

var accountNumber = regexp.MustCompile(`^[1-9][0-9]{0,18}$`)

// IsAccount reports whether an actor is a desk account.
func IsAccount(actor string) bool { return accountNumber.MatchString(actor) }

func (c Change) refuse(reason string) error {
	return fault.New("request_other", fmt.Sprintf("actor %.40q", c.Actor), reason)
}

func (c Change) addKey(a *proposal.Administration) error {
	if c.KeyRequest == "" {
		return nil
	}
	request, err := cluster.ParseRequest([]byte(c.KeyRequest))
	if err != nil {
		return err
	}
	body := request.Body()
	if request.Kind != cluster.AskKey || body.Get("use").Str != keyfile.UseRecord || body.Get("actor").Str != c.Actor ||
		body.Has("device") {
		return c.refuse("the request is not for this account's record key")
	}
	if a.Key(body.Get("key").Str) != nil {
		return nil
	}
	return a.Add(rectype.KeyAdded, body)
}

func (c Change) setRoles(a *proposal.Administration) error {
	for _, role := range append([]string{c.GrantRole}, c.RevokeRoles...) {
		if role != "" && !slices.Contains(Roles, role) {
			return c.refuse(fmt.Sprintf("a desk cannot grant or revoke the role %.40q", role))
		}
		held := slices.Contains(a.Member.Roles[c.Actor], role)
		if role == "" || held == (role == c.GrantRole) {
			continue
		}
		recordType := rectype.RoleGranted
		if held {
			recordType = rectype.RoleRevoked
		}
		if err := a.Add(recordType, jcs.Make().With("actor", jcs.Text(c.Actor)).With("role", jcs.Text(role))); err != nil {
			return err
		}
	}
	return nil
}

func (c Change) revokeKeys(a *proposal.Administration) error {
	for _, id := range c.RevokeKeys {
		i := slices.IndexFunc(a.Member.Keys, func(key *verify.Key) bool {
			return key.ID == id && key.Use == keyfile.UseRecord && key.Actor == c.Actor
		})
		if i < 0 {
			return c.refuse(fmt.Sprintf("%.40q is not a record key of this account", id))
		}
		if !a.Member.Keys[i].Live() {
			continue
		}
		if err := a.Revoke(id, "retired", ""); err != nil {
			return err
		}
	}
	return nil
}
