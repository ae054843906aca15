package proposal

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// fillers derive a draft's body fields from the requests and the log. They preserve explicitly specified fields.
var fillers = map[string]func(*drafting) error{
	rectype.MemberAdmitted:   (*drafting).fillAdmitted,
	rectype.KeyAdded:         (*drafting).fillKey,
	rectype.GovernorsChanged: (*drafting).fillGovernors,
	rectype.NodeAdded:        (*drafting).fillNodeAdded,
	rectype.NodeChanged:      (*drafting).fillNodeChanged,
	rectype.NodeRemoved:      (*drafting).fillNodeRemoved,
	rectype.RulesPublished:   (*drafting).fillRules,
	rectype.FeatureRaised:    (*drafting).fillFeature,
}

func (d *drafting) noRequest() error {
	if len(d.Requests) > 0 {
		return fault.New("usage", "--request", d.Type.Name+" needs no request")
	}
	return nil
}

// request returns the draft's only request, which must be of the given kind.
func (d *drafting) request(kind string) (*cluster.Request, error) {
	if len(d.Requests) != 1 {
		return nil, fault.New("usage", "--request", d.Type.Name+" needs exactly one request").
			WithHint(fmt.Sprintf("the applicant creates it with `milepost member request %s`", kind))
	}
	return d.Requests[0], d.checkRequest(d.Requests[0], kind)
}

func (d *drafting) checkRequest(q *cluster.Request, kind string) error {
	switch {
	case q.Kind != kind:
		return fault.New("request_other", q.Name,
			fmt.Sprintf("the request is for a %s, but %s needs a request for a %s", q.Kind, d.Type.Name, kind))
	case q.Origin != d.State.Authority.Origin:
		return fault.New("request_other", q.Name, "the request is for another log: "+orNone(q.Origin)).
			WithHint("create the request with --origin " + d.State.Authority.Origin)
	}
	return nil
}

func orNone(s string) string {
	if s == "" {
		return "none"
	}
	return s
}

// mergeDefaults adds the given fields to the body, without overriding existing fields.
func (d *drafting) mergeDefaults(from jcs.Value) {
	for _, f := range d.body.Obj {
		from = from.With(f.Name, f.Value)
	}
	d.body = from
}

func (d *drafting) preset(field string, v jcs.Value) {
	if !d.body.Has(field) {
		d.body = d.body.With(field, v)
	}
}

func (d *drafting) fillAdmitted() error {
	q, err := d.request(cluster.AskMember)
	if err != nil {
		return err
	}
	d.mergeDefaults(q.Body())
	if !d.body.Has("documents_checked") {
		return fault.New("usage", "documents_checked", "which documents of the member were checked?").
			WithHint("for example documents_checked=register_extract,tax_certificate")
	}
	d.preset("valid_from", jcs.Text(d.Now.UTC().Format(time.DateOnly)))
	calendar := cluster.CalendarID(d.body.Get("zone").Str)
	if !slices.ContainsFunc(d.State.Rules.Get("calendars").List, func(v jcs.Value) bool { return v.Get("id").Str == calendar }) {
		calendar = "utc"
	}
	d.preset("calendar", jcs.Text(calendar))
	return nil
}

func (d *drafting) fillKey() error {
	q, err := d.request(cluster.AskKey)
	if err == nil {
		d.mergeDefaults(q.Body())
	}
	return err
}

func (d *drafting) fillGovernors() error {
	keys := map[string]string{}
	for _, g := range d.gov.Governors {
		keys[g.Name] = g.Key.VKey
	}
	pops := map[string]jcs.Value{}
	for _, name := range d.Leaving {
		if keys[name] == "" {
			return fault.New("not_governor", "--remove", name+" is not a governor")
		}
		delete(keys, name)
	}
	for _, q := range d.Requests {
		if err := d.checkRequest(q, cluster.AskGovernor); err != nil {
			return err
		}
		keys[q.Name], pops[q.Name] = q.Keys[0].Public, q.Keys[0].Proof()
	}
	if len(d.Requests) == 0 && len(d.Leaving) == 0 && len(d.body.Obj) == 0 {
		return fault.New("usage", "", "no change to the governors was specified").
			WithHint("use --request FILE to add a governor or replace a key, --remove NAME to remove a governor, " +
				"or threshold=N")
	}
	var list, proofs []jcs.Value
	for _, name := range slices.Sorted(maps.Keys(keys)) {
		list = append(list, jcs.Make(jcs.Field{Name: "key", Value: jcs.Text(keys[name])},
			jcs.Field{Name: "name", Value: jcs.Text(name)}))
		if pop, ok := pops[name]; ok {
			proofs = append(proofs, pop)
		}
	}
	d.preset("governors", jcs.Array(list...))
	if len(proofs) > 0 {
		d.preset("pop", jcs.Array(proofs...))
	}
	d.preset("threshold", jcs.Number(int64(d.gov.Threshold)))
	return nil
}

func (d *drafting) fillNodeAdded() error {
	q, err := d.request(cluster.AskNode)
	if err != nil {
		return err
	}
	d.mergeDefaults(q.Body())
	return d.fillPolicy(d.sortedNodes(), &nodeKeys{d.body.Get("log_key").Str, d.body.Get("cosigner_key").Str})
}

// nodeKeys holds the two keys of a node that appear in a policy.
type nodeKeys struct{ log, cosigner string }

func (d *drafting) fillNodeChanged() error {
	var q *cluster.Request
	id := d.body.Get("id").Str
	if len(d.Requests) > 0 {
		var err error
		if q, err = d.request(cluster.AskNode); err != nil {
			return err
		}
		id = q.Name
	}
	n := d.gov.Nodes[id]
	if n == nil {
		return d.noNode(id)
	}
	base := jcs.Make(
		jcs.Field{Name: "address", Value: jcs.Text(n.Address)}, jcs.Field{Name: "cosigner_key",
			Value: jcs.Text(n.Cosigner.VKey)},
		jcs.Field{Name: "id", Value: jcs.Text(id)}, jcs.Field{Name: "log_key", Value: jcs.Text(n.Log.VKey)},
		jcs.Field{Name: "member", Value: jcs.Text(n.Member)}, jcs.Field{Name: "tls_key", Value: jcs.Text(n.TLS.VKey)})
	if q != nil {
		for _, f := range q.Body().Obj {
			base = base.With(f.Name, f.Value)
		}
	}
	d.mergeDefaults(base)
	log, cosigner := d.body.Get("log_key").Str, d.body.Get("cosigner_key").Str
	if log == n.Log.VKey && cosigner == n.Cosigner.VKey && d.Policy == "" {
		return nil // the current policy remains valid
	}
	var others []*verify.Node
	for _, o := range d.sortedNodes() {
		if o.ID != id {
			others = append(others, o)
		}
	}
	return d.fillPolicy(others, &nodeKeys{log, cosigner})
}

func (d *drafting) fillNodeRemoved() error {
	if err := d.noRequest(); err != nil {
		return err
	}
	id := d.body.Get("id").Str
	if d.gov.Nodes[id] == nil {
		return d.noNode(id)
	}
	var others []*verify.Node
	for _, o := range d.sortedNodes() {
		if o.ID != id {
			others = append(others, o)
		}
	}
	return d.fillPolicy(others, nil)
}

func (d *drafting) noNode(id string) error {
	return fault.New("node_unknown", "id", fmt.Sprintf("there is no node %q", id)).
		WithHint("the nodes are " + strings.Join(slices.Sorted(maps.Keys(d.gov.Nodes)), ", "))
}

// fillPolicy sets the trust policy for the new set of nodes. If the user specified no policy, fillPolicy generates
// the standard policy, with the current outside parties, and with a quorum that is as far from the default as it is
// now. It refuses to do so if the current policy is customised in any other way.
func (d *drafting) fillPolicy(nodes []*verify.Node, more *nodeKeys) error {
	var text string
	if path := d.Policy; path != "" {
		data, err := files.Read(path, verify.MaxPolicy)
		if err != nil {
			return err
		}
		if _, err := verify.ParsePolicy(data); err != nil {
			return fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
		}
		text = string(data)
	} else {
		current, err := verify.ParsePolicy([]byte(d.gov.Policy))
		if err != nil {
			return err
		}
		others, parties := governance.SplitOutside(current)
		margin, standard := quorumMargin(others, d.sortedNodes())
		if !standard {
			return fault.New("usage", "--policy",
				"the current policy is customised, so its successor must be written by hand").
				WithHint("edit the output of `milepost cluster policy`, and pass it with --policy FILE")
		}
		// Each policy text must be unique, so add a serial number.
		text = fmt.Sprintf("# policy %d of this log\n%s", len(d.gov.Policies)+1, standardPolicy(nodes, more, margin)+parties)
	}
	var lines []jcs.Value
	for _, l := range strings.Split(text, "\n") {
		if l != "" {
			lines = append(lines, jcs.Text(l))
		}
	}
	d.preset("policy", jcs.Array(lines...))
	return nil
}

// quorumMargin returns by how much the quorum of a standard policy exceeds the default.
func quorumMargin(policy string, nodes []*verify.Node) (margin int, standard bool) {
	for distance := range len(nodes) + 1 {
		for _, margin := range []int{distance, -distance} {
			if stripComments(policy) == stripComments(standardPolicy(nodes, nil, margin)) {
				return margin, true
			}
		}
	}
	return 0, false
}

// standardPolicy returns the default policy with margin added to its quorum, which remains between a majority and all.
func standardPolicy(nodes []*verify.Node, more *nodeKeys, margin int) string {
	var logs, cosigners []string
	for _, n := range nodes {
		logs, cosigners = append(logs, n.Log.VKey), append(cosigners, n.Cosigner.VKey)
	}
	if more != nil {
		logs, cosigners = append(logs, more.log), append(cosigners, more.cosigner)
	}
	lines := strings.Split(verify.NewPolicy(logs, cosigners...), "\n")
	for i, line := range lines {
		if words := strings.Fields(line); strings.HasPrefix(line, "group ") {
			quorum, _ := strconv.Atoi(words[2])
			words[2] = strconv.Itoa(min(max(quorum+margin, len(cosigners)/2+1), len(cosigners)))
			lines[i] = strings.Join(words, " ")
		}
	}
	return strings.Join(lines, "\n")
}

// stripComments removes comments and empty lines from a policy.
func stripComments(text string) string {
	var out []string
	for _, l := range strings.Split(text, "\n") {
		if l = strings.TrimSpace(l); l != "" && l[0] != '#' {
			out = append(out, l)
		}
	}
	return strings.Join(out, "\n")
}

func (d *drafting) fillRules() error {
	if err := d.noRequest(); err != nil {
		return err
	}
	if !d.body.Has("types") {
		return fault.New("usage", "--body", "the new rules are required").
			WithHint("export the current rules with `milepost cluster rules -o rules.json`, edit them, " +
				"and pass --body rules.json")
	}
	for _, t := range d.body.Get("types").Strings() {
		if record.Lookup(t) == nil {
			return newerNeeded("the type " + t)
		}
	}
	// Rules that were exported and edited still have the current version number, so increment it.
	if v := d.body.Get("version"); v.Kind == 0 || v.Int == d.gov.Rules.Version {
		d.body = d.body.With("version", jcs.Number(d.gov.Rules.Version+1))
	}
	return limits.CheckSafeguards(limits.RulesOf(d.body))
}

func (d *drafting) fillFeature() error {
	d.preset("level", jcs.Number(d.gov.Level+1))
	if level := d.body.Get("level").Int; level == d.gov.Level+1 && level > verify.FeatureLevel {
		return newerNeeded(fmt.Sprintf("feature level %d", level))
	}
	return d.noRequest()
}

// newerNeeded returns the error for a record that would stop every node running this version.
func newerNeeded(what string) error {
	return fault.New("newer_needed", "", "this version does not support "+what+": every node that runs it would stop").
		WithHint("upgrade milepost on all nodes first, then create the proposal with the new version")
}

// EnabledTypes returns the types that the rules list, except safeguards that lack their rights. Nodes reject new rules
// with that fault, so an upgrade has to enable those types again.
func EnabledTypes(rules *verify.Rules) []string {
	return slices.DeleteFunc(slices.Clone(rules.Types), func(name string) bool { return !limits.TypeEnabled(rules, name) })
}
