package proposal

import (
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// Types lists the record types that governors can propose. The genesis is not among them.
func Types() (names []string) {
	for _, t := range record.Types() {
		if t.Governed() && t.Name != rectype.LogGenesis {
			names = append(names, strings.TrimSuffix(t.Name, "/1"))
		}
	}
	return names
}

// TypeOf looks up one of Types by name.
func TypeOf(name string) (*record.Type, error) {
	if !strings.Contains(name, "/") {
		name += "/1"
	}
	if t := record.Lookup(name); t != nil && t.Governed() && t.Name != rectype.LogGenesis {
		return t, nil
	}
	return nil, fault.New("usage", name, "governors do not sign this record type").
		WithHint("types are " + strings.Join(Types(), ", ") + "; create ordinary records with `milepost record new`")
}

// Options describes the governance record to draft.
type Options struct {
	Type     *record.Type
	Body     jcs.Value // explicitly specified fields
	Requests []*cluster.Request
	Leaving  []string // governors to remove
	Signers  []string // governors who will sign; empty if any quorum may sign
	Policy   string   // path of the new trust policy; empty for the default policy

	State *governance.State
	Now   time.Time
}

// drafting is a governance record under construction.
type drafting struct {
	Options
	body jcs.Value // Options.Body plus the derived fields
	gov  *verify.Governance
}

// Draft builds a record for the governors to sign, deriving fields from the requests and the log. To validate the
// result, pass it to the function Refuses.
func Draft(opt Options) (*record.Proposed, error) {
	p, err := (&drafting{Options: opt, body: opt.Body, gov: opt.State.Authority.Governance}).draft()
	if fault.Code(err) == "too_large" && strings.HasPrefix(opt.Type.Name, "node.") {
		return nil, limits.PolicyTooLarge(err)
	}
	return p, err
}

// Owner returns the member whose history will contain the record, or "" if there is none.
func (o *Options) Owner() string {
	if o.Type.Owner == "" {
		return ""
	}
	if name := o.Body.Get(o.Type.Owner).Str; name != "" {
		return name
	}
	if len(o.Requests) > 0 {
		return o.Requests[0].Name
	}
	return ""
}

func (d *drafting) draft() (*record.Proposed, error) {
	if d.gov.Closed != "" {
		return nil, fault.Refuse(fault.New("log_closed", "", "this log is closed; its successor is "+d.gov.Closed))
	}
	fill := fillers[d.Type.Name]
	if fill == nil {
		fill = (*drafting).noRequest
	}
	if err := fill(d); err != nil {
		return nil, err
	}
	signers, err := d.signers()
	if err != nil {
		return nil, err
	}
	id, err := d.id()
	if err != nil {
		return nil, err
	}
	now := record.FormatUTC(d.Now)
	draft := record.Draft{
		Author: signers[0].Name, Captured: now, EventTime: now, ID: id,
		Origin: d.State.Authority.Origin, Precision: "second", Subjects: []string{record.Governance}, Type: d.Type.Name,
	}
	if d.Type.Owner != "" {
		draft.Subjects = []string{record.MemberSubject(d.Owner())}
	}
	prev, refs := d.predecessors()
	if prev != "" {
		d.body = d.body.With("prev", jcs.Text(prev))
	}
	if len(refs) > 0 {
		draft.More = append(draft.More, jcs.Field{Name: "refs", Value: jcs.Texts(refs)})
	}
	draft.Body = d.body
	text, err := draft.Text()
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, g := range signers {
		keys = append(keys, g.Key.VKey)
	}
	return record.ProposeToAny(text, d.gov.Threshold, keys...)
}

// id returns a new ID. It follows the IDs of earlier decisions on the same matters, even if they were drafted on a
// machine whose clock is ahead.
func (d *drafting) id() (string, error) {
	at := d.Now
	if latest, err := record.ParseUUID(d.State.Authority.LatestDecision(d.Type, d.body)); err == nil {
		at = time.UnixMilli(max(at.UnixMilli(), record.UUIDTime(latest).UnixMilli()+1))
	}
	id, err := record.NewUUIDv7(at, rand.Reader)
	if err != nil || d.gov.Level < verify.UnchainedLevel || d.Type.Name == rectype.MemberAdmitted {
		return id, err
	}
	return record.ReserveID(id), nil
}

// predecessors returns the values of prev and refs, which tie the decision to the state for which it was drafted.
func (d *drafting) predecessors() (prev string, refs []string) {
	a := d.State.Authority
	switch m := a.Members[d.Owner()]; {
	case d.gov.Level >= verify.UnchainedLevel && d.body.Has("policy"):
		return "", append(a.BallotRefs(), d.gov.Policies[len(d.gov.Policies)-1])
	case d.gov.Level >= verify.UnchainedLevel:
		return "", a.BallotRefs()
	case d.Type.Owner == "":
		return d.gov.Last, nil
	case m != nil:
		return m.Last, a.BallotRefs()
	}
	return "", a.BallotRefs()
}

// signers returns the governors who may sign, sorted by name.
func (d *drafting) signers() ([]verify.Governor, error) {
	if len(d.Signers) == 0 {
		return d.gov.Governors, nil
	}
	var all []string
	for _, g := range d.gov.Governors {
		all = append(all, g.Name)
	}
	hint := fmt.Sprintf("the governors are %s, and exactly %d sign; omit --signers to let any of them sign", strings.Join(all, ", "), d.gov.Threshold)
	names := slices.Sorted(slices.Values(d.Signers))
	if len(slices.Compact(slices.Clone(names))) != len(names) {
		return nil, fault.New("usage", "--signers", "a name is listed twice").WithHint(hint)
	}
	if len(names) != d.gov.Threshold {
		return nil, fault.New("threshold", "--signers",
			fmt.Sprintf("exactly %d governors sign, not %d", d.gov.Threshold, len(names))).WithHint(hint)
	}
	var out []verify.Governor
	for _, name := range names {
		i := slices.IndexFunc(d.gov.Governors, func(g verify.Governor) bool { return g.Name == name })
		if i < 0 {
			return nil, fault.New("not_governor", "--signers", name+" is not a governor").WithHint(hint)
		}
		out = append(out, d.gov.Governors[i])
	}
	return out, nil
}

// sortedNodes returns the current nodes, sorted by ID.
func (d *drafting) sortedNodes() (nodes []*verify.Node) {
	for _, id := range slices.Sorted(maps.Keys(d.gov.Nodes)) {
		nodes = append(nodes, d.gov.Nodes[id])
	}
	return nodes
}
