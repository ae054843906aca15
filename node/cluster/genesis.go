package cluster

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// KeySource loads or generates the key that a holder needs for the given use. See Cluster.KeyPath for holder names.
type KeySource func(holder, use, name string) (*keyfile.Key, error)

// NewRequest builds a request of the given kind, with all the keys that such a request needs. For a member's
// request, admins lists the administrators.
func NewRequest(kind, name, origin string, details jcs.Value, admins []string, key KeySource) (*Request, error) {
	q := &Request{Kind: kind, Name: name, Origin: origin, Details: details}
	holder := name
	if kind == AskNode {
		holder = "node/" + name
	}
	add := func(holder, use, actor string) error {
		k, err := key(holder, use, RequestKeyName(kind, origin, name, use))
		if err != nil {
			return err
		}
		return q.Add(k, actor, jcs.Value{})
	}
	for _, use := range requestUses[kind] {
		if use != keyfile.UseAdmin {
			if err := add(holder, use, ""); err != nil {
				return nil, err
			}
			continue
		}
		for _, a := range admins {
			if err := add(holder+"/"+a, use, a); err != nil {
				return nil, err
			}
		}
	}
	return q, q.Check()
}

// NewFounding sets a log's initial governors and threshold, and derives the origin from them. Proofs of possession
// can be created only once the origin is known.
func NewFounding(c *Cluster, governors []*Request) (founding jcs.Value, origin string, err error) {
	byName := map[string]*Request{}
	for _, q := range governors {
		byName[q.Name] = q
	}
	var list []jcs.Value
	for _, g := range slices.Sorted(slices.Values(c.Governs.Names)) {
		q := byName[g]
		if q == nil || q.Kind != AskGovernor {
			return founding, "", missingRequest("governor " + g)
		}
		list = append(list, jcs.Make(jcs.Field{Name: "name", Value: jcs.Text(g)},
			jcs.Field{Name: "key", Value: jcs.Text(q.Keys[0].Public)}))
	}
	nonce := make([]byte, 16)
	rand.Read(nonce)
	founding = jcs.Make(
		jcs.Field{Name: "governors", Value: jcs.Array(list...)},
		jcs.Field{Name: "nonce", Value: jcs.Text(base64.StdEncoding.EncodeToString(nonce))},
		jcs.Field{Name: "threshold", Value: jcs.Number(int64(c.Governs.Threshold))})
	return founding, record.Origin(c.Name, founding), nil
}

func missingRequest(whose string) error {
	return fault.New("request_missing", "", "there is no request from "+whose)
}

// Details returns the member's fields for a request.
func (m *MemberConfig) Details() jcs.Value {
	v := jcs.Make(
		jcs.Field{Name: "calendar", Value: jcs.Text(CalendarID(m.Zone))}, jcs.Field{Name: "country",
			Value: jcs.Text(m.Country)},
		jcs.Field{Name: "kind", Value: jcs.Texts(m.Kind)}, jcs.Field{Name: "legal_name", Value: jcs.Text(m.LegalName)},
		jcs.Field{Name: "zone", Value: jcs.Text(m.Zone)})
	if len(m.WMI) > 0 {
		v = v.With("wmi", jcs.Texts(m.WMI))
	}
	return v
}

// Details returns the node's fields for a request.
func (n *NodeConfig) Details() jcs.Value {
	return jcs.Make(jcs.Field{Name: "address", Value: jcs.Text(n.Address)},
		jcs.Field{Name: "member", Value: jcs.Text(n.Member)})
}

// Genesis drafts a log's first records: the genesis and one admission per member. All governors must sign the
// genesis, whereas an admission needs only the threshold number of signatures. Every member and node in the cluster
// file must have a matching request. If the genesis has no space for all nodes, [Founding.NextNode] drafts the
// remaining registrations.
func Genesis(c *Cluster, founding jcs.Value, requests []*Request, now time.Time) (*record.Proposal, error) {
	g := newGenesis(c, founding, requests, governorKeys(founding), now)
	first, err := g.genesis(founding)
	if err != nil {
		return nil, err
	}
	p := &record.Proposal{Records: []*record.Proposed{first}}
	for i := range c.Members {
		m, err := g.member(&c.Members[i])
		if err != nil {
			return nil, err
		}
		p.Records = append(p.Records, m)
	}
	return p, nil
}

// Succession drafts the genesis of a log that continues another log. The map "signers" gives each signer's key by
// name, and the callback "extend" adds the remaining fields to the body.
func Succession(c *Cluster, founding jcs.Value, requests []*Request, signers map[string]string, now time.Time, extend func(jcs.Value) jcs.Value) (*record.Proposed, error) {
	g := newGenesis(c, founding, requests, signers, now)
	g.extend = extend
	return g.genesis(founding)
}

func newGenesis(c *Cluster, founding jcs.Value, requests []*Request, signers map[string]string, now time.Time) *genesis {
	g := &genesis{c: c, origin: record.Origin(c.Name, founding), now: now, requests: map[string]*Request{}}
	for _, q := range requests {
		g.requests[q.Kind+" "+q.Name] = q
	}
	for _, name := range slices.Sorted(maps.Keys(signers)) {
		g.names, g.keys = append(g.names, name), append(g.keys, signers[name])
	}
	return g
}

// genesis holds the inputs for drafting a log's first records.
type genesis struct {
	c        *Cluster
	origin   string
	now      time.Time
	names    []string // signer names, sorted
	keys     []string // signer keys, in the same order
	requests map[string]*Request
	extend   func(body jcs.Value) jcs.Value // nil if the log has no predecessor
}

// request returns a founder's request after checking it against the agreed cluster file.
func (g *genesis) request(kind, name string, details jcs.Value) (*Request, error) {
	q := g.requests[kind+" "+name]
	if q == nil {
		return nil, missingRequest(kind + " " + name)
	}
	if q.Origin != g.origin {
		return nil, fault.New("request_other", kind+" "+name, "the request is for another log: "+q.Origin).
			WithHint("create the request for " + g.origin)
	}
	for _, f := range q.Details.Obj {
		// Skip the tax ID commitment, because the cluster file has no field to compare it with.
		if want := details.Get(f.Name); f.Name != "tax_id" &&
			(want.Kind == 0 || !bytes.Equal(want.Bytes(), f.Value.Bytes())) {
			return nil, g.differs(q, f.Name, "")
		}
	}
	for _, f := range details.Obj {
		if !q.Details.Has(f.Name) {
			return nil, g.differs(q, f.Name, "")
		}
	}
	return q, nil
}

func (g *genesis) differs(q *Request, field, more string) error {
	return fault.New("request_differs", q.Kind+" "+q.Name, "the request and the cluster file differ in "+field+more).
		WithHint("create the request again from the cluster file that all founders share")
}

// genesis drafts a genesis record that lists as many nodes as it has space for.
func (g *genesis) genesis(founding jcs.Value) (*record.Proposed, error) {
	nodes, err := g.registrations(nil)
	if err != nil {
		return nil, err
	}
	if len(nodes) == 0 {
		return nil, missingRequest("any node")
	}
	// The last registration is the largest. Check its size before the governors sign anything.
	last := len(nodes) - 1
	if _, err := g.addition(nodes[:last], nodes[last:], [32]byte{}); err != nil {
		return nil, err
	}
	body := jcs.Make(jcs.Field{Name: "feature_level", Value: jcs.Number(g.c.firstLevel())},
		jcs.Field{Name: "founding", Value: founding}, jcs.Field{Name: "rules", Value: g.rules()})
	if g.extend != nil {
		body = g.extend(body)
	}
	// The seed of a recovered log must be in the genesis record itself.
	if i := slices.IndexFunc(nodes, func(n jcs.Value) bool { return n.Get("id").Str == body.Get("seed").Str }); i > 0 {
		nodes[0], nodes[i] = nodes[i], nodes[0]
	}
	for count := len(nodes); ; count-- {
		p, err := g.propose(rectype.LogGenesis, record.Governance, g.withNodes(body, nodes[:count], nodes[count:]), len(g.names))
		if fault.Code(err) != "too_large" || count == 1 {
			return p, err
		}
	}
}

// withNodes adds the listed nodes, their proofs of possession and their policy to the body of a genesis record.
func (g *genesis) withNodes(body jcs.Value, listed, pending []jcs.Value) jcs.Value {
	var nodes, proofs []jcs.Value
	for _, n := range sortedByID(listed) {
		fields := slices.DeleteFunc(slices.Clone(n.Obj), func(f jcs.Field) bool { return f.Name == "pop" })
		nodes, proofs = append(nodes, jcs.Make(fields...)), append(proofs, n.Get("pop").List...)
	}
	return body.With("nodes", jcs.Array(nodes...)).With("pop", jcs.Array(proofs...)).
		With("policy", g.policy(listed, pending))
}

// governorKeys maps the name of each initial governor to the governor's key.
func governorKeys(founding jcs.Value) map[string]string {
	keys := map[string]string{}
	for _, v := range founding.Get("governors").List {
		keys[v.Get("name").Str] = v.Get("key").Str
	}
	return keys
}

// rules returns version 1 of the rules, which enables every known record type with its default permissions.
func (g *genesis) rules() jcs.Value {
	var types []string
	var rights []jcs.Value
	zones := map[string]bool{"UTC": true}
	for _, m := range g.c.Members {
		zones[m.Zone] = true
	}
	for _, t := range record.Types() {
		types = append(types, t.Name)
		rights = append(rights, jcs.Make(
			jcs.Field{Name: "read", Value: jcs.Texts(t.ReadClasses())}, jcs.Field{Name: "type", Value: jcs.Text(t.Name)},
			jcs.Field{Name: "write", Value: jcs.Texts(t.Writers)}))
	}
	var calendars []jcs.Value
	for _, z := range slices.Sorted(maps.Keys(zones)) {
		calendars = append(calendars, jcs.Make(
			jcs.Field{Name: "id", Value: jcs.Text(CalendarID(z))}, jcs.Field{Name: "zone", Value: jcs.Text(z)},
			jcs.Field{Name: "weekend", Value: jcs.Array(jcs.Number(6), jcs.Number(7))}))
	}
	rules := jcs.Make(
		jcs.Field{Name: "calendars", Value: jcs.Array(calendars...)}, jcs.Field{Name: "cases",
			Value: numbers(cases.DefaultBounds())},
		jcs.Field{Name: "judgement", Value: numbers(judge.DefaultParams())}, jcs.Field{Name: "rights",
			Value: jcs.Array(rights...)},
		jcs.Field{Name: "types", Value: jcs.Texts(types)}, jcs.Field{Name: "version", Value: jcs.Number(1)})
	if g.c.CentralSupport != "" {
		rules = rules.With("central_support", jcs.Text(g.c.CentralSupport))
	}
	return rules
}

func numbers(m map[string]int64) jcs.Value {
	var fields []jcs.Field
	for name, n := range m {
		fields = append(fields, jcs.Field{Name: name, Value: jcs.Number(n)})
	}
	return jcs.Make(fields...)
}

// CalendarID returns the calendar ID for a time zone, such as europe_paris for Europe/Paris.
func CalendarID(zone string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToLower(zone))
}

func (g *genesis) member(m *MemberConfig) (*record.Proposed, error) {
	q, err := g.request(AskMember, m.Name, m.Details())
	if err != nil {
		return nil, err
	}
	var actors []string
	for _, k := range q.Keys {
		if k.Use == keyfile.UseAdmin {
			actors = append(actors, k.Actor)
		}
	}
	if want := slices.Sorted(slices.Values(m.Admins)); !slices.Equal(slices.Sorted(slices.Values(actors)), want) {
		return nil, g.differs(q, "admins",
			fmt.Sprintf(": %s in the request, %s in the cluster file", strings.Join(actors, ", "),
				strings.Join(m.Admins, ", ")))
	}
	body := q.Body().With("documents_checked", jcs.Texts([]string{"founder"})).
		With("valid_from", jcs.Text(g.now.UTC().Format(time.DateOnly)))
	return g.propose(rectype.MemberAdmitted, record.MemberSubject(m.Name), body, g.c.Governs.Threshold)
}

// propose drafts a record for the first n governors to sign.
func (g *genesis) propose(typ, subject string, body jcs.Value, n int) (*record.Proposed, error) {
	id, err := record.NewUUIDv7(g.now, rand.Reader)
	if err != nil {
		return nil, err
	}
	now := record.FormatUTC(g.now)
	text, err := record.Draft{
		Author: g.names[0], Body: body, Captured: now, EventTime: now, ID: id,
		Origin: g.origin, Precision: "second", Subjects: []string{subject}, Type: typ,
	}.Text()
	if err != nil {
		return nil, fmt.Errorf("%s of %s: %w", typ, subject, err)
	}
	return record.Propose(text, g.keys[:n]...)
}
