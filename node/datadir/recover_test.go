package datadir_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Three of four nodes are lost, and the survivor is behind. The successor log has all of the survivor's records, and
// its proof files report that later ones may be missing.
func TestRecoveryOfALostMajority(t *testing.T) {
	t.Parallel()
	old := nodetest.Start(t, nil)
	ctx := context.Background()
	car := nodetest.NewVIN()
	old.Ack("lyon", old.Reading(car, 10_000))
	old.Ack("turin", old.Readings(5)...)
	old.WaitAgreed()
	before, err := old.As("lyon", nodetest.Dealer).Proof(ctx, record.VehicleSubject(car))
	nodetest.Must(t, err)
	if old.WaitLeader() == "lyon" {
		old.ChangeVotes(node.VoteTransfer, "turin")
	}
	old.StopNode("lyon")
	old.Ack("turin", old.Reading(car, 20_000)) // acknowledged, and will be lost
	stale := old.Reading(car, 25_000)          // signed, and never sent
	old.Stop()

	from := old.Cluster.Cluster.DataPath("lyon")
	s := old.Survivor("lyon")
	if s.Origin != old.Origin || s.Published > s.Size || s.Published == 0 {
		t.Errorf("%+v", s)
	}
	// Old node IDs and unknown governors are refused.
	_, err = old.Successor(t, "same", "lyon", "paris").DraftSuccessor(s, "lyon")
	nodetest.WantCode(t, err, "node_exists")
	_, err = old.Successor(t, "same", "lyon2").DraftSuccessor(s, "paris")
	nodetest.WantCode(t, err, "config")
	strange := old.Successor(t, "strange", "lyon2")
	strange.Cluster.Cluster.Governs.Names = []string{"stranger.example"}
	_, _, err = s.Founding(strange.Cluster.Cluster)
	nodetest.WantCode(t, err, "config")

	c := old.Successor(t, "second", "lyon2", "paris", "rome")
	c.SignSuccessor(s, "lyon2")
	// The seed cannot start without data, and no other node can act as the seed.
	nodetest.WantCode(t, c.Run("lyon2"), "seed_empty")
	nodetest.WantCode(t, c.Recover("paris", from), "not_seed")
	nodetest.WantCode(t, c.Recover("lyon2", old.Cluster.Cluster.DataPath("turin")), "predecessor")
	nodetest.Must(t, c.Recover("lyon2", from))
	nodetest.WantCode(t, c.Recover("lyon2", from), "dir_not_empty")
	nodetest.WantCode(t, old.Run("lyon"), "recovered")
	_, err = datadir.ReadSurvivor(ctx, from, time.Now(), nil)
	nodetest.WantCode(t, err, "recovered")

	for _, id := range []string{"paris", "lyon2", "rome"} {
		c.StartNode(id)
	}
	// One node stops while catching up, possibly within the predecessor's leaves.
	c.Eventually("paris to start replicating", func() bool { return c.Nodes["paris"].Status().TreeSize > 0 })
	c.StopNode("paris")
	paris := c.Cluster.Cluster.DataPath("paris")
	for range 2 {
		audit, err := datadir.Audit(ctx, paris, datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now()})
		nodetest.Must(t, err)
		if len(audit.Wrong) > 0 || audit.Origin != c.Origin {
			t.Errorf("audit of a partly replicated node: %+v", audit)
		}
		_, err = datadir.Rebuild(ctx, paris, nil)
		nodetest.Must(t, err)
	}
	c.StartNode("paris")
	c.WaitReady()
	if _, err = c.As("paris", nodetest.Dealer).Submit(ctx, stale); err == nil {
		t.Error("a record signed for the previous log was accepted")
	}
	nodetest.WantCode(t, err, "origin")
	c.Ack("paris", c.Reading(car, 30_000))
	c.Ack("rome", c.Readings(3)...)
	c.WaitAgreed()
	for _, id := range c.IDs() {
		after, err := c.As(id, nodetest.Dealer).Proof(ctx, record.VehicleSubject(car))
		nodetest.Must(t, err)
		r := c.MustVerify(after, car, 2)
		if want := "; the log continues " + old.Origin + ", recovered at size "; !strings.Contains(r.Scope(), want) {
			t.Errorf("scope: %s", r.Scope())
		}
		if r.Results[0].Record.Origin != old.Origin || r.Results[1].Record.Origin != c.Origin {
			t.Error("the records are attributed to the wrong logs")
		}
	}
	old.MustVerify(before, car, 1)
	backUpASuccessor(c, t, s)
}

// backUpASuccessor checks that the data directory operations work on a successor log.
func backUpASuccessor(c *nodetest.Harness, t *testing.T, s *datadir.Survivor) {
	ctx := context.Background()
	dir := filepath.Join(t.TempDir(), "backup")
	_, err := c.Backup("rome", dir)
	nodetest.Must(t, err)
	size, root := c.WaitAgreed()
	c.Stop()
	for _, id := range []string{"lyon2", "paris", "rome"} {
		data := c.Cluster.Cluster.DataPath(id)
		if id == "paris" {
			nodetest.Must(t, os.Remove(filepath.Join(data, "tree.db")))
			rep, err := datadir.Rebuild(ctx, data, nil)
			nodetest.Must(t, err)
			if rep.Origin != c.Origin || rep.Size != size {
				t.Errorf("rebuilt: %+v", rep)
			}
		}
		check, err := datadir.Check(ctx, data, datadir.CheckOptions{Node: id})
		nodetest.Must(t, err)
		audit, err := datadir.Audit(ctx, data, datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now()})
		nodetest.Must(t, err)
		if len(check.Damage) > 0 || len(audit.Wrong) > 0 || audit.Size != size || audit.Root != verify.Hex(root) {
			t.Errorf("%s: check %v, audit %+v", id, check.Damage, audit)
		}
	}
	entry := c.Cluster.Cluster.Nodes[0]
	entry.ID = "ghent"
	c.Cluster.Cluster.Nodes = append(c.Cluster.Cluster.Nodes, entry)
	rep, err := c.Restore("ghent", dir)
	nodetest.Must(t, err)
	if rep.Size <= s.Size {
		t.Errorf("restored: %+v", rep)
	}
	for _, id := range []string{"lyon2", "paris", "rome"} {
		c.StartNode(id)
	}
	c.WaitReady()
	c.Ack("lyon2", c.Readings(1)...)
}
