package node_test

import (
	"context"
	"net"
	"sync"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record/jcs"
)

// Two nodes join a three-of-three cluster together. The checkpoint that covers their registration needs a
// cosignature from one of them, so they must be able to replicate before it is published.
func TestTwoNodesJoinTogether_Long(t *testing.T) {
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

// With one of four nodes down, a quorum of five needs the new node. The leader records nothing until that node runs,
// whichever client submits the record.
func TestAdditionWaitsForANodeThatTheQuorumNeeds(t *testing.T) {
	t.Parallel()
	var dialled sync.Map
	c := nodetest.Start(t, func(_ string, cfg *node.Config) {
		cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			dialled.Store(address, true)
			return new(net.Dialer).DialContext(ctx, network, address)
		}
	})
	b := nodetest.NewBoard(c)
	size, _ := c.WaitAgreed()
	c.StopNode("mutual")
	addition := newNode(b, "ghent").With("policy", jcs.Texts(b.PolicyText()))
	submit := func(b *nodetest.Board) error {
		return nodetest.Retry(func() error {
			_, err := c.As("lyon", nodetest.Dealer).Submit(t.Context(), b.Ballot("node.added/1", addition))
			return err
		})
	}
	void := nodetest.NewBoard(c)
	void.Advance(c.Readings(1)[0])
	nodetest.WantCode(t, submit(void), "prev")
	if _, ok := dialled.Load(addition.Get("address").Str); ok {
		t.Error("a node connected to the address in an invalid record")
	}
	nodetest.WantCode(t, submit(b), "few_cosigners")
	if now, _ := c.WaitAgreed(); now != size {
		t.Errorf("the tree grew from %d to %d leaves", size, now)
	}
	c.StartNode("ghent")
	nodetest.Must(t, submit(b))
}
