package node_test

import (
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/jcs"
)

// The API refuses rules that disable erasure and read logging. If the ledger already contains such rules, the nodes
// apply them and warn about the disabled features.
func TestRulesWithoutRightsForSafeguards(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	genesis, err := cluster.ReadFounding(c.Cluster.Cluster.FoundingPath())
	nodetest.Must(t, err)
	complete := genesis.Genesis.Body.Get("rules")
	rights := slices.DeleteFunc(slices.Clone(complete.Get("rights").List), func(right jcs.Value) bool {
		return right.Get("type").Str == "access.read/1" || right.Get("type").Str == "document.erased/1"
	})
	ballot := b.Cast("rules.published/1", complete.With("rights", jcs.Array(rights...)).With("version", jcs.Number(2)))
	nodetest.WantCode(t, nodetest.Retry(func() error { _, err := c.As("leeds", nodetest.Dealer).Submit(t.Context(), ballot); return err }), "rules_rights")

	outcomes, err := c.Nodes[c.WaitLeader()].Force(time.Now(), ballot) // as the previous version would have done
	nodetest.Must(t, err)
	nodetest.Must(t, outcomes[0])
	p := c.Photo(100)
	_, err = c.Upload("leeds", nodetest.Dealer, p, p.Content)
	nodetest.WantCode(t, err, "not_allowed")
	if since := nodetest.HistoryWithAccess(t, c, "vehicle/"+p.VIN).ReadsSince; since != 0 || !c.Warns("leeds", "rules_rights") {
		t.Errorf("reads are reported as logged since %d; warnings: %v", since, c.Nodes["leeds"].Status().Warnings)
	}

	repaired := time.Now()
	c.WaitPublished(b.Pass("rules.published/1", complete.With("version", jcs.Number(3))))
	_, err = c.Upload("leeds", nodetest.Dealer, p, p.Content)
	nodetest.Must(t, err)
	if since := nodetest.HistoryWithAccess(t, c, "vehicle/"+p.VIN).ReadsSince; since < repaired.UnixMilli() || c.Warns("leeds", "rules_rights") {
		t.Errorf("after the repair, reads are reported as logged since %v", time.UnixMilli(since))
	}
}
