package node_test

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// role is the dishonest node's role in the cluster. All other nodes are honest.
type role struct {
	name, liar, leader string
}

var roles = []role{
	{"the leader", "lyon", "lyon"},
	{"a follower", "lyon", "turin"},
	{"the node that does not vote", "mutual", "turin"},
}

// honest lists the honest nodes, starting with the leader if it is one of them.
func (r role) honest() []string {
	ids := []string{"turin", "leeds", "lyon", "mutual"}
	return slices.DeleteFunc(ids, func(id string) bool { return id == r.liar })
}

// waitBlamed checks that each honest node reports the dishonest one in its status, metrics and diagnostic log.
func waitBlamed(c *nodetest.Harness, r role, code string, honest ...string) {
	c.T.Helper()
	for _, id := range honest {
		var seen []client.Refusal
		c.Eventually(fmt.Sprintf("%s naming %s with %s", id, r.liar, code), func() bool {
			seen = c.Nodes[id].Status().Refused
			return slices.ContainsFunc(seen, func(x client.Refusal) bool { return x.Node == r.liar && x.Error.Code == code && x.Count > 0 })
		})
		for _, x := range seen {
			if x.Node != r.liar {
				c.T.Errorf("%s names %s, which is honest: %+v", id, x.Node, x)
			}
		}
		if metricOf(c, id, "milepost_peer_refusals_total", fmt.Sprintf(`{code=%q,peer=%q}`, code, r.liar)) == 0 {
			c.T.Errorf("%s did not count the refusal", id)
		}
		if !c.Logged(id, "peer="+r.liar) || !c.Logged(id, "code="+code) {
			c.T.Errorf("the log of %s does not name %s with %s", id, r.liar, code)
		}
	}
}

// fails checks that a file does not verify under the policy of the cluster.
func fails(c *nodetest.Harness, file []byte, code string) {
	c.T.Helper()
	rep := verify.Verify(file, verify.Options{Policy: c.TrustPolicy(), Now: time.Now()})
	if rep.Verified {
		c.T.Error("the forged proof file verifies")
	}
	nodetest.WantCode(c.T, rep.Failure, code)
}

// noQuorum checks that while the dishonest node leads, a record is committed but never acknowledged.
func noQuorum(c *nodetest.Harness, liar, at string, note []byte) {
	c.T.Helper()
	before := c.Nodes[liar].Status()
	ctx, cancel := context.WithTimeout(c.T.Context(), 300*time.Millisecond)
	defer cancel()
	_, err := c.As(at, nodetest.Dealer).Submit(ctx, note)
	// On a busy machine another leader may have been elected in the meantime.
	if now := c.Nodes[liar].Status(); err == nil && now.Role == "leader" && now.Term == before.Term {
		c.T.Error("a record was acknowledged under the dishonest leader's checkpoint")
	}
}

// One of four nodes signs a different tree: it forks the log, hides a record, or reorders or rewrites its ledger. As
// a follower it has no effect. As the leader it blocks acknowledgements until it is replaced. The other nodes reject
// its checkpoint, save the checkpoint as evidence and report the node. Its proof files do not verify.
func TestDishonestNodeTree_Long(t *testing.T) {
	t.Parallel()
	for _, r := range roles {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			var muted atomic.Bool // prevents a designated follower from campaigning
			muted.Store(r.leader != r.liar)
			c := nodetest.Start(t, func(id string, cfg *node.Config) {
				if id == r.liar {
					cfg.Lie(node.Lies{Shameless: true, Transport: func(tr raft.Transport) raft.Transport {
						return &mutedTransport{tr.(*raft.NetworkTransport), &muted}
					}})
				}
			})
			for _, lie := range []struct {
				name string
				tell func(c *nodetest.Harness, car string, notes [][]byte) [][]byte
			}{
				{"forks", func(c *nodetest.Harness, car string, _ [][]byte) [][]byte {
					return [][]byte{c.Reading(car, 80_000), c.Reading(nodetest.NewVIN(), 40_000)}
				}},
				{"hides", func(_ *nodetest.Harness, _ string, notes [][]byte) [][]byte { return notes[1:] }},
				{"re-orders", func(_ *nodetest.Harness, _ string, notes [][]byte) [][]byte {
					slices.Reverse(notes)
					return notes
				}},
				{"rewrites", func(c *nodetest.Harness, car string, notes [][]byte) [][]byte {
					notes[0] = c.Reading(car, 80_000)
					return notes
				}},
			} {
				t.Run(lie.name, func(t *testing.T) {
					defer func(t testing.TB) { c.T = t }(c.T)
					c.T = t
					liesByTree(c, r, func(car string, notes [][]byte) [][]byte { return lie.tell(c, car, notes) })
				})
			}
		})
	}
}

func liesByTree(c *nodetest.Harness, r role, tell func(car string, notes [][]byte) [][]byte) {
	lead(c, "turin")
	car := nodetest.NewVIN()
	truth := c.Reading(car, 180_000)
	_, err := c.Nodes["turin"].Force(time.Now(), truth, c.Reading(nodetest.NewVIN(), 20_000), c.Reading(car, 190_000))
	nodetest.Must(c.T, err)
	c.Ack("turin", c.Readings(2)...)
	c.WaitAgreed()
	subject := record.VehicleSubject(car)
	file, err := c.As("turin", nodetest.Dealer).Proof(c.T.Context(), subject) // turin's checkpoint covers the records
	nodetest.Must(c.T, err)

	dir := c.Cluster.Cluster.DataPath(r.liar)
	c.StopNode(r.liar)
	kept := c.T.TempDir()
	for _, db := range []string{"raft.db", "tree.db", "heads.db"} {
		nodetest.CopyFile(c.T, filepath.Join(dir, db), filepath.Join(kept, db))
	}
	nodetest.Must(c.T, nodetest.TamperBatch(dir, truth, func(notes [][]byte) [][]byte { return tell(car, notes) }))
	c.StartNode(r.liar)
	liar := c.Nodes[r.liar]
	lead(c, r.leader)
	c.Eventually("the dishonest node to apply the whole ledger", func() bool { return liar.Status().Applied == c.Nodes["turin"].Status().Applied })
	size, root := liar.TreeHead()

	honest := r.honest()
	own := c.Checkpoint(size, root, r.liar, r.liar)
	for _, id := range honest {
		if was, err := c.Nodes[id].RootAt(size); err == nil && was == root {
			c.T.Fatalf("%s has the forged tree", id)
		}
		_, err := askCosign(c, r.liar, id, own, func(uint64) [][32]byte { return nil })
		if fault.Code(err) != "old_size" { // returned by a node that cosigned a larger tree
			nodetest.WantCode(c.T, err, "root_mismatch")
		}
		nodetest.WantCode(c.T, node.PushHead(c.T.Context(), c.NodeClient(r.liar, id), own), "root_mismatch")
		files, _ := filepath.Glob(filepath.Join(c.Cluster.Cluster.DataPath(id), "evidence", fmt.Sprintf("refused-%d-*-%s", size, verify.Hex(root)[:16])))
		if len(files) == 0 {
			c.T.Errorf("%s did not save the checkpoint as evidence", id)
		}
	}
	waitBlamed(c, r, "root_mismatch", honest...)

	// The proof file that a buyer would get from the dishonest node.
	forged, err := liar.ForgeProof(subject, func(size uint64, root [32]byte) []byte { return c.Checkpoint(size, root, r.liar, r.liar) })
	nodetest.Must(c.T, err)
	fails(c, forged, "quorum_missing")
	head, err := c.As("leeds", "").Get(c.T.Context(), "/checkpoint")
	nodetest.Must(c.T, err)
	forged, err = liar.ForgeProof(subject, func(uint64, [32]byte) []byte { return head })
	nodetest.Must(c.T, err)
	fails(c, forged, "inclusion")
	f, err := verify.ParseFile(file)
	nodetest.Must(c.T, err)
	f.History(subject).Entries = f.History(subject).Entries[1:]
	fails(c, f.Bytes(), "index_present")

	next := c.Reading(nodetest.NewVIN(), 60_000)
	if r.leader == r.liar {
		noQuorum(c, r.liar, "leeds", next)
	} else {
		c.Ack("leeds", next)
		// The leader notices the failure only in a round that waits for the dishonest node's response.
		c.Eventually("the leader to report the node that is not cosigning", func() bool {
			c.Ack("leeds", c.Reading(nodetest.NewVIN(), 60_000))
			silent := c.Nodes[c.WaitLeader()].Status().Silent
			// If the node's tree is smaller than the checkpoint, it reports that it is behind instead of a root
			// mismatch.
			return len(silent) > 0 && silent[0].Node == r.liar && slices.Contains([]string{"root_mismatch", "behind"}, silent[0].Error.Code)
		})
	}
	c.StopNode(r.liar) // as its operator or the governors would
	c.Ack("leeds", next)
	c.WaitAgreed()
	for _, id := range honest {
		if err := c.Nodes[id].Err(); err != nil {
			c.T.Errorf("%s has stopped: %v", id, err)
		}
	}
	for _, db := range []string{"raft.db", "tree.db", "heads.db"} {
		nodetest.CopyFile(c.T, filepath.Join(kept, db), filepath.Join(dir, db))
	}
	c.StartNode(r.liar)
	c.WaitAgreed()
}
