package node_test

import (
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/jcs"
)

// The API refuses rules that disable erasure and read logging. A ledger that already has such rules still applies
// them, and the nodes then report what no longer works.
func TestRulesWithoutRightsForSafeguards(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	b := newBoard(c)
	genesis, err := cluster.ReadFounding(c.Cluster.Cluster.FoundingPath())
	must(t, err)
	complete := genesis.Genesis.Body.Get("rules")
	rights := slices.DeleteFunc(slices.Clone(complete.Get("rights").List), func(right jcs.Value) bool {
		return right.Get("type").Str == "access.read/1" || right.Get("type").Str == "document.erased/1"
	})
	ballot := b.cast("rules.published/1", complete.With("rights", jcs.Array(rights...)).With("version", jcs.Number(2)))
	refused(t, try(func() error { _, err := c.as("leeds", dealer).Submit(t.Context(), ballot); return err }), "rules_rights")

	outcomes, err := c.Nodes[c.leader()].Force(time.Now(), ballot) // as the previous version would have done
	must(t, err)
	must(t, outcomes[0])
	p := c.photo(100)
	_, err = c.handIn("leeds", dealer, p, p.content)
	refused(t, err, "not_allowed")
	if since := historyWith(t, c, "vehicle/"+p.vin).ReadsSince; since != 0 || !c.warns("leeds", "rules_rights") {
		t.Errorf("reads are reported as logged since %d; warnings: %v", since, c.Nodes["leeds"].Status().Warnings)
	}

	repaired := time.Now()
	c.shown(b.pass("rules.published/1", complete.With("version", jcs.Number(3))))
	_, err = c.handIn("leeds", dealer, p, p.content)
	must(t, err)
	if since := historyWith(t, c, "vehicle/"+p.vin).ReadsSince; since < repaired.UnixMilli() || c.warns("leeds", "rules_rights") {
		t.Errorf("after the repair, reads are reported as logged since %v", time.UnixMilli(since))
	}
}
