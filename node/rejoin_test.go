package node_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/internal/rejoin"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire/wiretest"
	"github.com/milepost-log/milepost/record/jcs"
)

// startShaped starts a cluster of the given size, whose first nodes vote. The nodes are named leeds, lyon, turin,
// mutual and site05, in that order.
func startShaped(t *testing.T, nodes, voters int, change func(string, *node.Config)) *nodetest.Harness {
	c := nodetest.NewWith(t, embed.Config{Text: nodetest.ClusterText(5, 3), LastWord: func(c *cluster.Cluster) {
		c.Nodes = slices.Concat(c.Nodes[2:3], c.Nodes[:2], c.Nodes[3:])[:nodes]
		for i := range c.Nodes {
			c.Nodes[i].Votes = i < voters
		}
	}}, change)
	c.StartAll()
	return c
}

func backUp(c *nodetest.Harness, id string) (dir string) {
	c.T.Helper()
	c.WaitAgreed()
	dir = filepath.Join(c.T.TempDir(), "backup")
	_, err := c.Backup(id, dir)
	nodetest.Must(c.T, err)
	return dir
}

// waitRejoined waits until a node has left the rejoining state and cosigns, then checks that every node holds the
// acknowledged records.
func waitRejoined(c *nodetest.Harness, id string, acked ...*client.SubmitAnswer) {
	c.T.Helper()
	c.Eventually(id+" to rejoin", func() bool {
		nodetest.Must(c.T, c.Nodes[id].Err())
		marked, err := rejoin.Marked(c.Cluster.Cluster.DataPath(id))
		nodetest.Must(c.T, err)
		return !marked && len(c.Nodes[id].Status().NotReady) == 0
	})
	before, _ := c.Nodes[id].TreeHead()
	c.Eventually(id+" to cosign", func() bool {
		c.Ack(id, c.Readings(1)...)
		return c.Nodes[id].LastCosigned() > before
	})
	c.WaitAgreed()
	for _, a := range acked {
		for _, r := range a.Records {
			for other := range c.Nodes {
				holds(c, other, map[string]uint64{r.LeafHash: *r.Index})
			}
		}
	}
}

// endWithABarrier commits an entry that never reaches the tree, and waits until every node knows of the commit.
func endWithABarrier(c *nodetest.Harness) {
	c.T.Helper()
	nodetest.Must(c.T, nodetest.Retry(func() error {
		_, err := c.As("leeds", nodetest.Dealer).Get(c.T.Context(), "/v1/status?consistency=strict")
		return err
	}))
	for id, n := range c.Nodes {
		c.Eventually("the barrier at "+id, func() bool { _, committed := n.Ledger(); return committed > n.Status().Applied })
	}
}

// wantSidelined checks that a node neither runs Raft nor cosigns the tree of the node "asker".
func wantSidelined(c *nodetest.Harness, id, asker string) {
	c.T.Helper()
	size, root := c.Nodes[asker].TreeHead()
	_, err := askCosign(c, asker, id, c.Checkpoint(size, root, asker), c.Nodes[asker].Consistency)
	nodetest.WantCode(c.T, err, "set_back")
	if s := c.Nodes[id].Status(); s.Role != "stopped" || s.Cosigned != 0 {
		c.T.Errorf("%s is a %s and has cosigned size %d", id, s.Role, s.Cosigned)
	}
}

// In each shape of cluster, the leader loses its disk three times: it returns without a backup, from its own old
// backup, and from a peer's fresh backup without its markers. Then the last node, which may have no vote, does so.
func TestLostDisk_Long(t *testing.T) {
	t.Parallel()
	for _, shape := range [][2]int{{2, 1}, {2, 2}, {3, 3}, {4, 3}, {5, 5}} {
		t.Run(fmt.Sprintf("%d nodes, %d voters", shape[0], shape[1]), func(t *testing.T) {
			t.Parallel()
			c := startShaped(t, shape[0], shape[1], nil)
			last := c.Cluster.Cluster.Nodes[shape[0]-1].ID
			old := backUp(c, "leeds")
			var acked []*client.SubmitAnswer
			lose := func(id string, markers bool, backup func() string) {
				acked = append(acked, c.Ack("leeds", c.Readings(2)...))
				from := backup()
				endWithABarrier(c)
				c.LoseDisk(id, markers)
				c.Rejoin(id, from)
				waitRejoined(c, id, acked...)
			}
			none := func() string { return "" }
			lead(c, "leeds")
			lose("leeds", false, none)
			lead(c, "leeds")
			lose("leeds", false, func() string { return old })
			lead(c, "leeds")
			lose("leeds", true, func() string { return backUp(c, last) })
			lose(last, true, none)
			if shape[1] > 1 {
				lead(c, "leeds") // the node has its vote back
			}
		})
	}
}

// Two nodes lose their disks together. They return if every quorum included one of the others.
func TestTwoLostDisks(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{2, 3, 4} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			t.Parallel()
			c := startShaped(t, nodes, min(nodes, 3), nil)
			acked := c.Ack("leeds", c.Readings(2)...)
			c.WaitAgreed()
			c.LoseDisk("leeds", false)
			c.LoseDisk("lyon", true)
			c.Rejoin("leeds", "")
			c.Rejoin("lyon", "")
			if nodes == 2 {
				trouble(c, "leeds", "lyon", "lost data too", "docs/guides/operator/recovery.md")
				return
			}
			waitRejoined(c, "leeds", acked)
			waitRejoined(c, "lyon", acked)
		})
	}
}

// A node stays out until a whole quorum of peers has responded, even if it restarts or loses its disk again meanwhile,
// and even if nobody told it about its loss.
func TestRejoinWaitsForAQuorumOfPeers(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 4, 3, nil)
	acked := c.Ack("leeds", c.Readings(2)...)
	c.WaitAgreed()
	c.StopNode("mutual")
	waits := func() {
		trouble(c, "leeds", "mutual (unreachable)")
		wantSidelined(c, "leeds", "lyon")
	}
	c.LoseDisk("leeds", false)
	nodetest.WantCode(t, c.Run("leeds"), "data_missing")
	c.Rejoin("leeds", "")
	waits()
	c.StopNode("leeds")
	c.StartNode("leeds")
	waits()
	c.LoseDisk("leeds", true)
	c.StartNode("leeds") // as with keys from a safe, and no `node restore`
	waits()
	c.StartNode("mutual")
	waitRejoined(c, "leeds", acked)
}

func TestRejoiningNodeServesNothingFromItsBackup(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 4, 3, nil)
	c.Ack("lyon", c.Readings(1)...)
	c.WaitAgreed()
	backup := backUp(c, "lyon")
	acked := c.Ack("lyon", c.Readings(1)...)
	c.WaitAgreed()
	c.StopNode("mutual")
	c.LoseDisk("lyon", false)
	c.Rejoin("lyon", backup)
	trouble(c, "lyon", "mutual (unreachable)")

	const member = "dealer.example/lyon"
	stale, err := c.Cluster.Cluster.Dial(t.Context(), member, "lyon", nil)
	nodetest.Must(t, err)
	defer stale.Close()
	for _, path := range []string{"/v1/vehicles/VF1AAAA0000000001", "/v1/vehicles/VF1AAAA0000000001/proof", "/v1/changes"} {
		_, err := stale.Get(t.Context(), path)
		nodetest.WantCode(t, err, "set_back")
	}
	chosen, err := c.Cluster.Cluster.Dial(t.Context(), member, "", nil)
	nodetest.Must(t, err)
	defer chosen.Close()
	if chosen.Address == stale.Address {
		t.Error("a client that names no node connected to the rejoining one")
	}

	c.StartNode("mutual")
	waitRejoined(c, "lyon", acked)
	c.WaitAgreed()
	_, err = stale.Get(t.Context(), "/v1/changes")
	nodetest.Must(t, err)
}

// A new machine's clock may be wrong. The node keeps running, and returns once the clock is corrected.
func TestRejoinWithASlowClock(t *testing.T) {
	t.Parallel()
	var behind atomic.Int64
	c := startShaped(t, 2, 2, func(id string, cfg *node.Config) {
		if id == "leeds" {
			cfg.Now = func() time.Time { return time.Now().Add(-time.Duration(behind.Load())) }
		}
	})
	acked := c.Ack("leeds", c.Readings(1)...)
	c.LoseDisk("leeds", false)
	behind.Store(int64(time.Hour))
	c.Rejoin("leeds", "")
	trouble(c, "leeds", "clock")
	behind.Store(0)
	waitRejoined(c, "leeds", acked)
}

// A dishonest leader gets one tree cosigned by leeds and turin. After leeds has lost its disk and markers, the leader
// and mutual show it another tree, which would have a quorum with the cosignature of leeds.
func TestRejoinUnderAForkingLeader(t *testing.T) {
	t.Parallel()
	lines := wiretest.New()
	var lies atomic.Pointer[fork]
	c := nodetest.New(t, func(id string, cfg *node.Config) {
		cfg.Dial = lines.Dialer(id)
		if id == "lyon" {
			cfg.Lie(node.Lies{Shameless: true, Rounds: func() bool { return lies.Load() == nil },
				Transport: func(tr raft.Transport) raft.Transport { return &forkTransport{tr.(*raft.NetworkTransport), &lies} }})
		}
	})
	for _, n := range c.Cluster.Cluster.Nodes {
		lines.Name(n.Address, n.ID)
	}
	c.StartAll()
	lead(c, "lyon")
	before, _ := c.WaitAgreed()
	lines.Cut("mutual", "turin")
	lines.Cut("mutual", "leeds")
	second, first, now := c.Readings(1)[0], c.Readings(1)[0], time.Now()
	lies.Store(&fork{marker: second, other: node.EncodeBatch(now, first), to: map[raft.ServerID]bool{"leeds": true, "turin": true}})
	_, err := c.Nodes["lyon"].Force(now, second)
	nodetest.Must(t, err)
	for id, n := range c.Nodes {
		c.Eventually("the batch at "+id, func() bool { size, _ := n.TreeHead(); return size == before+2 })
	}
	size, root := c.Nodes["leeds"].TreeHead()
	for _, id := range []string{"leeds", "turin"} {
		_, err := askCosign(c, "lyon", id, c.Checkpoint(size, root, "lyon"), c.Nodes[id].Consistency)
		nodetest.Must(t, err)
	}

	c.LoseDisk("leeds", true)
	lines.Cut("leeds", "turin")
	lines.Heal("mutual", "leeds")
	c.Rejoin("leeds", "")
	_, shown := c.Nodes["mutual"].TreeHead()
	c.Eventually("leeds to copy the other tree", func() bool { _, own := c.Nodes["leeds"].TreeHead(); return own == shown })
	trouble(c, "leeds", "needs a response from turin")
	wantSidelined(c, "leeds", "lyon")
	lines.Heal("leeds", "turin")
	c.Eventually("leeds to notice the fork", func() bool {
		return c.Nodes["leeds"].Err() != nil || c.Logged("leeds", "conflicts with the tree of turin")
	})
	if shown == root || c.Logged("leeds", "peers have confirmed the tree") {
		t.Errorf("leeds rejoined, or the trees do not differ: %x and %x", root, shown)
	}
}

// A peer that sends well-formed but false entries cannot spoil the copy.
func TestRejoinOutvotesFalseEntries(t *testing.T) {
	t.Parallel()
	var forged atomic.Int64
	c := startShaped(t, 4, 3, func(id string, cfg *node.Config) {
		if id == "lyon" {
			cfg.Lie(node.Lies{LedgerEntry: func(stored []byte) []byte {
				forged.Add(1)
				return withLaterTerm(stored)
			}})
		}
	})
	acked := c.Ack("leeds", c.Readings(2)...)
	c.LoseDisk("leeds", true)
	c.Rejoin("leeds", "")
	waitRejoined(c, "leeds", acked)
	last, _ := c.Nodes["turin"].Entry(0)
	for i := uint64(1); i < last; i++ {
		_, want := c.Nodes["turin"].Entry(i)
		if _, got := c.Nodes["leeds"].Entry(i); got != want {
			t.Errorf("entry %d has term %d, not %d", i, got, want)
		}
	}
	if forged.Load() == 0 {
		t.Error("the dishonest node was never asked")
	}
}

// withLaterTerm raises the term of a stored ledger entry and corrects its checksum.
func withLaterTerm(stored []byte) []byte {
	const lastByteOfTerm = 17
	body := bytes.Clone(stored[:len(stored)-store.SumSize])
	body[lastByteOfTerm]++
	return binary.BigEndian.AppendUint32(body, crc32.Checksum(body, crc32.MakeTable(crc32.Castagnoli)))
}

// The only peer drops an acknowledged record while the node is without its data. The node's marker exposes this.
func TestRejoinRemembersItsLastCosignature(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 2, 2, nil)
	c.WaitAgreed()
	c.StopNode("lyon")
	rollBack := copyOf(c, "lyon")
	c.StartNode("lyon")
	acked := c.Ack("leeds", c.Readings(1)...)
	c.LoseDisk("leeds", false)
	c.StopNode("lyon")
	rollBack(machine)
	c.StartNode("lyon")
	c.Rejoin("leeds", "")
	c.Eventually("another record in place of the acknowledged one", func() bool {
		_, err := c.Nodes[c.WaitLeader()].Force(time.Now(), c.Readings(1)...)
		return err == nil
	})
	trouble(c, "leeds", fmt.Sprint("another root for size ", acked.Size))
	size, root := c.Nodes["leeds"].TreeHead()
	_, err := askCosign(c, "lyon", "leeds", c.Checkpoint(size, root, "lyon"), c.Nodes["leeds"].Consistency)
	nodetest.WantCode(t, err, "set_back")
}

// Since its backup, the node and a peer have rotated their keys, one node has joined and another has left.
func TestRejoinAfterGovernanceChanges_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	old := backUp(c, "turin")
	b := nodetest.NewBoard(c)
	b.RotateKeys("turin")
	b.RotateKeys("lyon")
	b.Join("ghent")
	c.StartNode("ghent")
	catchesUp(c, "ghent")
	b.Remove("mutual")
	nodetest.WantCode(t, c.WaitStopped("mutual"), "node_removed")
	acked := c.Ack("leeds", c.Readings(1)...)
	for _, loss := range []struct{ id, backup string }{{"turin", old}, {"turin", ""}, {"ghent", ""}} {
		c.LoseDisk(loss.id, loss.backup == "")
		c.Rejoin(loss.id, loss.backup)
		waitRejoined(c, loss.id, acked)
	}

	// The keys rotate while the node is away, so the registered ones are still in its .next.key files.
	c.LoseDisk("turin", false)
	b.RotateKeys("turin")
	c.Rejoin("turin", "")
	c.Eventually("turin to cosign", func() bool {
		nodetest.Must(t, c.Nodes["turin"].Err())
		c.Ack("leeds", c.Readings(1)...)
		return c.Nodes["turin"].LastCosigned() > 0
	})
}

// The peers replace the copies of documents that were on the lost disk, without the delay that allows for a restart.
// With two nodes, the second copy can only go to the returning node.
func TestRejoinedNodeGetsItsDocumentsBack(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 2, 2, func(_ string, cfg *node.Config) { cfg.DocumentRepairDelay = time.Hour })
	photo := c.Uploaded("leeds")
	c.LoseDisk("leeds", false)
	c.Rejoin("leeds", "")
	waitRejoined(c, "leeds")
	c.Eventually("the document at leeds", func() bool { return c.DocumentPath("leeds", photo) != "" })
	c.MustServe("leeds", photo)
}

// The peers restore the second copy among themselves while the node is still unable to return.
func TestDocumentsAreCopiedWhileANodeRejoins(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 4, 3, func(_ string, cfg *node.Config) { cfg.DocumentRepairDelay = time.Hour })
	photo := c.Uploaded("leeds")
	c.WaitAgreed()
	holders := func() []string {
		return slices.DeleteFunc(c.IDs(), func(id string) bool { return c.DocumentPath(id, photo) == "" })
	}
	c.StopNode(slices.DeleteFunc(c.IDs(), func(id string) bool { return slices.Contains(holders(), id) })[0])
	c.LoseDisk("leeds", false)
	c.Rejoin("leeds", "")
	c.Eventually("a second copy", func() bool { return len(holders()) == 2 })
	trouble(c, "leeds", "needs a response")
}

func TestSingleNodeCannotRejoin(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 1, 1, nil)
	backup := backUp(c, "leeds")
	c.LoseDisk("leeds", false)
	_, err := c.Restore("leeds", backup)
	nodetest.WantCode(t, err, "restore_same_node")
	_, err = datadir.Rejoin(c.Cluster.Cluster, "leeds")
	nodetest.WantCode(t, err, "restore_same_node")
	if _, err := os.Stat(c.Cluster.Cluster.DataPath("leeds")); err == nil {
		t.Error("a refused restore left a data directory")
	}
}

// With three of three, no change of nodes is recorded while a node is lost. The same records succeed once it is back.
func TestChangeThatCannotCompleteIsRefused(t *testing.T) {
	t.Parallel()
	c := startShaped(t, 3, 3, nil)
	b := nodetest.NewBoard(c)
	c.LoseDisk("turin", false)
	lead(c, "leeds")
	size, _ := c.WaitAgreed()
	ballot := func(typ string, body jcs.Value) []byte {
		return b.Ballot(typ, body.With("policy", jcs.Texts(b.PolicyText())))
	}
	turin := b.Registered["turin"]
	delete(b.Registered, "turin")
	removal := ballot("node.removed/1", nodetest.Removal("turin"))
	b.Registered["turin"] = turin
	addition := ballot("node.added/1", newNode(b, "ghent"))
	for _, note := range [][]byte{removal, addition} {
		nodetest.WantCode(t, nodetest.Retry(func() error {
			_, err := c.As("lyon", nodetest.Dealer).Submit(t.Context(), note)
			return err
		}), "few_cosigners")
	}
	if now, _ := c.WaitAgreed(); now != size {
		t.Errorf("the tree grew from %d to %d leaves", size, now)
	}
	c.Rejoin("turin", "")
	waitRejoined(c, "turin")
	c.Ack("leeds", addition)
}
