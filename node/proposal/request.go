package proposal

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/governance"
)

// ReadRequests reads a file containing one request, or the requests for a member and its node.
func ReadRequests(path string) ([]*cluster.Request, error) {
	data, err := files.Read(path, 2*cluster.MaxRequest)
	if err != nil {
		return nil, err
	}
	all, err := cluster.ParseRequests(data)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return all, nil
}

// ReadRequest reads a file that must contain exactly one request.
func ReadRequest(path string) (*cluster.Request, error) {
	all, err := ReadRequests(path)
	if err != nil {
		return nil, err
	}
	if len(all) > 1 {
		return nil, fault.New("request_other", path,
			"expected one request, but the file has requests for both a member and its node")
	}
	return all[0], nil
}

// Spoken returns the code that the applicant and the governors compare by telephone to confirm a request.
// governance.Changes shows the same code.
func Spoken(q *cluster.Request) string {
	var keys []string
	for _, k := range q.Keys {
		keys = append(keys, k.Public)
	}
	return governance.Spoken(keys...)
}

// Describe returns a short description of a request.
func Describe(q *cluster.Request) string {
	if q.Origin == "" {
		return q.Kind + " " + q.Name + " in a log that has not been bootstrapped yet"
	}
	return q.Kind + " " + q.Name + " in " + record.LogName(q.Origin)
}

// Asking creates requests using the applicant's keys.
type Asking struct {
	Cluster    *cluster.Cluster
	Origin     string
	Passphrase func() ([]byte, error)
	Made       []string          // paths of newly generated key files
	Note       func(line string) // receives messages about keys from earlier requests
	// AdminRequests holds requests for admin keys that stay on their administrators' machines. Member includes them.
	AdminRequests []*cluster.Request
	// InForce fetches the registered keys from a node. It is nil when working offline.
	InForce func() (*client.GovernanceAnswer, error)
}

// Governor creates a request to appoint a governor. If renew is true, it requests a replacement key instead.
func (a *Asking) Governor(name string, renew bool) (*cluster.Request, error) {
	return cluster.NewRequest(cluster.AskGovernor, name, a.Origin, jcs.Make(), nil, a.source(renew))
}

// source returns a KeySource that loads or generates keys at their standard paths. If next is true, it uses the
// paths of the replacement keys.
func (a *Asking) source(next bool) cluster.KeySource {
	return func(holder, use, name string) (*keyfile.Key, error) {
		path := a.Cluster.KeyPath(holder, use)
		if next {
			path = a.Cluster.NextKeyPath(holder, use)
			if _, err := os.Stat(path); err == nil {
				if err := a.settle(holder, use, path); err != nil {
					return nil, err
				}
			}
		}
		return a.at(path, use, name)
	}
}

// settle handles a replacement key file left by an earlier rotation. If that key is registered, the rotation is
// complete and the file becomes the current key. Otherwise the new request reuses the key.
func (a *Asking) settle(holder, use, path string) error {
	next, err := keyfile.ReadKeyFile(path, a.Passphrase)
	if err != nil {
		return err
	}
	public, err := next.Public()
	if err != nil {
		return err
	}
	if a.InForce == nil {
		return fault.New("usage", "--as", path+" already exists, and a node is needed to check whether it is in force").
			WithHint("add --as MEMBER to query a node")
	}
	g, err := a.InForce()
	if err != nil {
		return err
	}
	inForce := false
	for _, n := range g.Nodes {
		inForce = inForce || public == n.Log || public == n.Cosigner || public == n.TLS
	}
	for _, v := range g.Governors {
		inForce = inForce || public == v.Key
	}
	if !inForce {
		a.Note(path + " already exists and is not in force yet: requesting it again")
		return nil
	}
	now, err := keyfile.ReadKeyFile(a.Cluster.KeyPath(holder, use), a.Passphrase)
	if err != nil {
		return err
	}
	was, err := now.Public()
	if err != nil {
		return err
	}
	former, err := a.Cluster.PromoteKey(holder, use, governance.KeyID(was))
	if err == nil {
		a.Note(fmt.Sprintf("%s is in force and was moved to %s; the previous key is in %s", path,
			a.Cluster.KeyPath(holder, use), former))
	}
	return err
}

func (a *Asking) at(path, use, name string) (*keyfile.Key, error) {
	k, made, err := cluster.KeyAt(path, use, name, a.Passphrase)
	if made && err == nil {
		a.Made = append(a.Made, path)
	}
	return k, err
}

// Member creates a membership request from fields given as NAME=VALUE.
func (a *Asking) Member(name string, fields, admins []string) (*cluster.Request, error) {
	details := jcs.Make()
	for i := range a.Cluster.Members {
		if m := &a.Cluster.Members[i]; m.Name == name {
			for _, f := range m.Details().Obj { // `node init` may have left fields empty
				if f.Value.Str != "" || len(f.Value.List) > 0 {
					details = details.With(f.Name, f.Value)
				}
			}
			if len(admins) == 0 {
				admins = m.Admins
			}
		}
	}
	details, err := form.Fields(record.Lookup(rectype.MemberAdmitted), details, fields)
	if err != nil {
		return nil, err
	}
	for _, f := range []string{"country", "kind", "legal_name", "zone"} {
		if !details.Has(f) {
			return nil, fault.New("usage", f, "this field is missing").
				WithHint("add " + f + "=VALUE; `milepost member request member --help` has an example")
		}
	}
	return a.withKeys(&cluster.Request{Kind: cluster.AskMember, Name: name, Origin: a.Origin, Details: details}, admins)
}

// withKeys adds a new member's keys to its request. It loads or generates an admin key only for those administrators
// who have not sent a request of their own.
func (a *Asking) withKeys(q *cluster.Request, admins []string) (*cluster.Request, error) {
	for _, own := range a.AdminRequests {
		k := own.Keys[0]
		if own.Kind != cluster.AskKey || k.Use != keyfile.UseAdmin || own.Name != q.Name || own.Origin != q.Origin {
			return nil, fault.New("request_other", "--admin-request",
				"the request is not for an admin key of "+q.Name+" in this log: "+Describe(own))
		}
		if slices.ContainsFunc(q.Keys, func(other cluster.RequestKey) bool { return other.Actor == k.Actor }) {
			return nil, fault.New("request_twice", "--admin-request", "there are two requests from "+k.Actor)
		}
		q.Keys = append(q.Keys, k)
		admins = slices.DeleteFunc(slices.Clone(admins), func(actor string) bool { return actor == k.Actor })
	}
	if len(admins)+len(q.Keys) < 2 {
		return nil, fault.New("usage", "--admins", "a member needs at least two administrators").WithHint("add --admins a,b")
	}
	add := func(holder, use, actor string) error {
		k, err := a.at(a.Cluster.KeyPath(holder, use), use, q.Name)
		if err != nil {
			return err
		}
		return q.Add(k, actor, jcs.Value{})
	}
	for _, actor := range admins {
		if err := add(q.Name+"/"+actor, keyfile.UseAdmin, actor); err != nil {
			return nil, err
		}
	}
	for _, use := range []string{keyfile.UseRecord, keyfile.UseTLS} {
		if err := add(q.Name, use, ""); err != nil {
			return nil, err
		}
	}
	return q, q.Check()
}

// Node creates a request to add a node. If the argument "renew" lists any kinds of key, the request is instead to
// replace those keys. The member and address arguments override the cluster file.
func (a *Asking) Node(id, member, address string, renew []string) (*cluster.Request, error) {
	n := cluster.NodeConfig{ID: id}
	for _, have := range a.Cluster.Nodes {
		if have.ID == id {
			n = have
		}
	}
	if len(renew) > 0 {
		return a.renewNode(id, member, address, renew)
	}
	n.Member, n.Address = cmp.Or(member, n.Member), cmp.Or(address, n.Address)
	if n.Member == "" || n.Address == "" {
		return nil, fault.New("usage", "--member, --address", "the node's operator and address are required")
	}
	return cluster.NewRequest(cluster.AskNode, id, a.Origin, n.Details(), nil, a.source(false))
}

// renewNode creates a request that contains only a node's replacement keys.
func (a *Asking) renewNode(id, member, address string, uses []string) (*cluster.Request, error) {
	q := &cluster.Request{Kind: cluster.AskNode, Name: id, Origin: a.Origin, Details: jcs.Make()}
	// Change other details only if they were given explicitly.
	if member != "" {
		q.Details = q.Details.With("member", jcs.Text(member))
	}
	if address != "" {
		q.Details = q.Details.With("address", jcs.Text(address))
	}
	for _, use := range uses {
		if use != keyfile.UseLog && use != keyfile.UseCosigner && use != keyfile.UseTLS {
			return nil, fault.New("usage", "--renew", fmt.Sprintf("unknown key use %q; expected log, cosigner or tls", use))
		}
		k, err := a.source(true)("node/"+id, use, cluster.RequestKeyName(cluster.AskNode, a.Origin, id, use))
		if err != nil {
			return nil, err
		}
		if err := q.Add(k, "", jcs.Value{}); err != nil {
			return nil, err
		}
	}
	return q, q.Check()
}

// Key creates a request for an additional member key, generating the key file if necessary.
func (a *Asking) Key(path, member, use, actor, device string) (*cluster.Request, error) {
	k, err := a.at(path, use, member)
	if err != nil {
		return nil, err
	}
	if !slices.Contains(a.Made, path) && a.Note != nil {
		a.Note(path + " already exists, so the request is for that key; to replace a key, name a file that does not exist yet")
	}
	return KeyRequest(k, a.Origin, actor, device)
}

// KeyRequest creates a request for a member key, optionally bound to an actor or a device (KIND or KIND:VIN).
func KeyRequest(k *keyfile.Key, origin, actor, device string) (*cluster.Request, error) {
	bound := jcs.Value{}
	if device != "" {
		kind, vin, _ := strings.Cut(device, ":")
		bound = jcs.Make(jcs.Field{Name: "kind", Value: jcs.Text(kind)})
		if vin != "" {
			bound = bound.With("vehicle", jcs.Text(vin))
		}
	}
	q := &cluster.Request{Kind: cluster.AskKey, Name: k.Name, Origin: origin, Details: jcs.Make()}
	if err := q.Add(k, actor, bound); err != nil {
		return nil, err
	}
	if err := q.Check(); err != nil {
		return nil, err
	}
	return q, nil
}
