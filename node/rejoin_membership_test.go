package node_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/wire/wiretest"
)

// changingCluster is a cluster whose nodes come and go, on a network with faults.
type changingCluster struct {
	*nodetest.Board
	lines *wiretest.Network
}

// startChanging starts a cluster as startShaped does. Only leeds votes.
func startChanging(t *testing.T, nodes int) changingCluster {
	lines := wiretest.New()
	c := startShaped(t, nodes, 1, func(id string, cfg *node.Config) {
		if entry, err := cfg.Cluster.Node(id); err == nil {
			lines.Name(entry.Address, id)
		}
		cfg.Dial = lines.Dialer(id)
	})
	return changingCluster{nodetest.NewBoard(c), lines}
}

// add starts and registers a node.
func (c changingCluster) add(id string) {
	c.T.Helper()
	registration := newNode(c.Board, id)
	c.StartNode(id)
	c.Decide("node.added/1", registration)
}

// remove removes a node and stops it.
func (c changingCluster) remove(id string) {
	c.T.Helper()
	c.StopNode(id)
	c.Remove(id)
}

// forget deletes nodes from the cluster file.
func (c changingCluster) forget(ids ...string) {
	file := c.Cluster.Cluster
	file.Nodes = slices.DeleteFunc(slices.Clone(file.Nodes), func(n cluster.NodeConfig) bool {
		return slices.Contains(ids, n.ID)
	})
}

// Apart from leeds, every node of the early log has gone, and packets to one of them are dropped. A node returns from
// genesis, and from a backup of that time.
func TestRejoinAfterMostNodesHaveGone_Long(t *testing.T) {
	t.Parallel()
	c := startChanging(t, 3)
	old := backUp(c.Harness, "leeds")
	c.add("aachen")
	c.remove("lyon")
	c.add("zagreb")
	c.remove("turin")
	c.add("york")
	c.remove("aachen")
	c.lines.Hold("leeds", "aachen")
	acked := c.Ack("leeds", c.Readings(1)...)
	c.forget("lyon", "turin", "aachen")
	for _, backup := range []string{"", old} {
		c.LoseDisk("leeds", true)
		c.Rejoin("leeds", backup)
		waitRejoined(c.Harness, "leeds", acked)
	}
}

// An early policy needed more nodes than are running now. The current policy decides how many copies are needed.
func TestRejoinCountsCopiesByTheCurrentPolicy_Long(t *testing.T) {
	t.Parallel()
	c := startChanging(t, 4)
	c.Quorum = 5
	c.add("aachen")
	for range 70 { // each call commits an entry, and together they are more than a node copies in one step
		nodetest.Must(t, c.Nodes["leeds"].Settled(t.Context(), false))
	}
	c.Quorum = 0
	c.add("zagreb")
	acked := c.Ack("leeds", c.Readings(1)...)
	c.WaitAgreed()
	c.StopNode("turin")
	c.LoseDisk("lyon", true)
	c.Rejoin("lyon", "")
	waitRejoined(c.Harness, "lyon", acked)
}

// Thieves have the keys and data of a whole former quorum, and continue the log from before its removal. Their tree is
// larger than the real one. The returning node has neither data nor markers.
func TestRejoinIgnoresRemovedNodes_Long(t *testing.T) {
	t.Parallel()
	c := startChanging(t, 4)
	c.ChangeVotes(node.VotePromote, "lyon")
	c.ChangeVotes(node.VotePromote, "turin")
	c.WaitAgreed()
	removed, current := []string{"lyon", "turin", "mutual"}, []string{"york", "zagreb"}
	stolen := map[string]func(int){}
	for _, id := range removed {
		c.StopNode(id)
		stolen[id] = copyOf(c.Harness, id)
		c.StartNode(id)
	}
	lead(c.Harness, "leeds")
	c.ChangeVotes(node.VoteDemote, "lyon")
	c.ChangeVotes(node.VoteDemote, "turin")
	c.remove("mutual")
	c.add("york")
	c.remove("turin")
	c.add("zagreb")
	c.remove("lyon")
	acked := c.Ack("leeds", c.Readings(1)...)
	c.WaitAgreed()

	c.LoseDisk("leeds", true)
	for _, id := range removed {
		stolen[id](machine)
		for _, other := range current {
			c.lines.Cut(id, other)
		}
		c.StartNode(id)
	}
	if forked := c.Ack("lyon", c.Readings(int(acked.Size))...); forked.Size <= acked.Size {
		t.Fatalf("the forked tree has only %d leaves", forked.Size)
	}
	wantRealTree := func() {
		t.Helper()
		c.Eventually("leeds to decide", func() bool { return c.Nodes["leeds"].Status().Role != "stopped" })
		holds(c.Harness, "leeds", map[string]uint64{acked.Records[0].LeafHash: *acked.Records[0].Index})
	}

	// The trust policy on the node's machine is outdated, but a current node responds.
	c.Rejoin("leeds", "")
	wantRealTree()

	// Only the thieves respond, but the operator has installed the published trust policy.
	c.LoseDisk("leeds", true)
	policy := strings.Join(c.PolicyText(), "\n") + "\n"
	nodetest.Must(t, os.WriteFile(c.Cluster.Cluster.PolicyPath(), []byte(policy), 0o600))
	for _, id := range current {
		c.lines.Cut("leeds", id)
	}
	c.Rejoin("leeds", "")
	trouble(c.Harness, "leeds", "no node has proved", "trust.policy")
	if size, _ := c.Nodes["leeds"].TreeHead(); size != 0 {
		t.Errorf("leeds copied %d leaves from removed nodes", size)
	}
	for _, id := range current {
		c.lines.Heal("leeds", id)
	}
	wantRealTree()
}
