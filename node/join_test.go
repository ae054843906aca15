package node_test

import (
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record/jcs"
)

// Two nodes join a three-of-three cluster together. The checkpoint that covers their registration needs a
// cosignature from one of them, so they must be able to replicate before it is published.
func TestTwoNodesJoinTogether(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	delete(b.Registered, "mutual")
	b.Decide("node.removed/1", jcs.Make(jcs.Field{Name: "id", Value: jcs.Text("mutual")}, jcs.Field{Name: "reason", Value: jcs.Text("left")}))
	nodetest.WantCode(t, c.WaitStopped("mutual"), "node_removed")

	var notes [][]byte
	for _, id := range []string{"ghent", "porto"} {
		address, err := embed.FreeAddress()
		nodetest.Must(t, err)
		entry := jcs.Make(jcs.Field{Name: "id", Value: jcs.Text(id)}, jcs.Field{Name: "member", Value: jcs.Text(nodetest.Dealer)}, jcs.Field{Name: "address", Value: jcs.Text(address)})
		c.Cluster.Cluster.Nodes = append(c.Cluster.Cluster.Nodes, cluster.NodeConfig{ID: id, Member: nodetest.Dealer, Address: address})
		entry, pops := b.NewKeys(id, entry, c.Cluster.Cluster.KeyPath)
		b.Registered[id] = entry
		notes = append(notes, b.Cast("node.added/1", entry.With("pop", pops).With("policy", jcs.Texts(b.PolicyText()))))
	}
	c.StartNode("ghent")
	c.StartNode("porto")
	b.Follow(b.Ack("leeds", notes...))
	c.WaitAgreed()
}
