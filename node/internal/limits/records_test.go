package limits_test

import (
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// drafter drafts governance records for a bootstrapped log whose nodes need not run.
type drafter struct {
	t       *testing.T
	cluster *cluster.Cluster
	state   *governance.State
}

func newDrafter(t *testing.T, c *cluster.Cluster) *drafter {
	if c.Unfounded() == nil {
		_, err := cluster.Found(c, time.Now())
		must(t, err)
	}
	f, err := cluster.ReadFounding(c.FoundingPath())
	must(t, err)
	var entries []governance.Entry
	for i, note := range f.Notes {
		entries = append(entries, governance.Entry{Index: uint64(i), Time: time.Now().UnixMilli(), Note: note})
	}
	state, err := governance.Replay(f.Origin, entries, "the genesis file")
	must(t, err)
	return &drafter{t, c, state}
}

func (d *drafter) key(holder, use, name string) (*keyfile.Key, error) {
	k, _, err := cluster.KeyAt(d.cluster.KeyPath(holder, use), use, name, nil)
	return k, err
}

func (d *drafter) draft(typ string, body jcs.Value, requests ...*cluster.Request) (*record.Proposed, error) {
	p, err := proposal.Draft(proposal.Options{Type: record.Lookup(typ), Body: body, Requests: requests,
		Signers: d.cluster.Governs.Names[:2], State: d.state, Now: time.Now()})
	if err != nil {
		return nil, err
	}
	return p, proposal.Refuses(d.state, p, time.Now())
}

func (d *drafter) addNode(id string) error {
	entry := cluster.NodeConfig{Member: nodetest.Dealer, Address: id + ".example:7401"}
	q, err := cluster.NewRequest(cluster.AskNode, id, d.state.Authority.Origin, entry.Details(), nil, d.key)
	must(d.t, err)
	p, err := d.draft("node.added/1", jcs.Make(), q)
	if err == nil {
		d.state.Apply(p.AsIfSigned(), time.Now())
	}
	return err
}

func wantAdvice(t *testing.T, err error) {
	t.Helper()
	if fault.Code(err) != "too_large" || !strings.Contains(fault.Hint(err), "docs/guides/operator/sizing.md") {
		t.Errorf("got %v with the hint %q, want too_large with advice", err, fault.Hint(err))
	}
}

func TestNodeLimit(t *testing.T) {
	d := newDrafter(t, newCluster(t, limits.MaxInitialNodes))
	must(t, d.addNode("site26"))
	must(t, d.addNode("site27"))
	wantAdvice(t, d.addNode("site28"))
}

func TestPolicyLimit(t *testing.T) {
	d := newDrafter(t, newCluster(t, 4))
	d.state.Authority.Governance.Policies = make([]string, 511)
	must(t, d.addNode("ghent"))
	wantAdvice(t, d.addNode("oslo"))
	_, err := d.draft("node.removed/1", nodetest.Removal("ghent"))
	must(t, err)
}

func TestKeyLimit(t *testing.T) {
	member := &verify.Member{Name: "dealer", Last: "newest", Keys: make([]*verify.Key, 9_999)}
	check := func(typ, previous string) error {
		r := &record.Record{Type: typ, Body: nodetest.JSONBody(t, `{"name":"dealer","prev":%q}`, previous)}
		return limits.CheckRecord(r, &verify.Authority{Members: map[string]*verify.Member{"dealer": member}})
	}
	must(t, check("key.added/1", "newest"))
	member.Keys = append(member.Keys, nil)
	wantAdvice(t, check("key.added/1", "newest"))
	must(t, check("key.added/1", "resubmitted"))
	must(t, check("key.revoked/1", "newest"))
}
