package node_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/setback"
)

// Scope of a restore.
const (
	files   = iota // the data directory
	machine        // also the markers in the key directory
)

// copyOf copies a stopped node's files, and returns a function that restores them.
func copyOf(c *nodetest.Harness, id string) (restoreFiles func(what int)) {
	c.T.Helper()
	kept, data := c.T.TempDir(), c.Cluster.Cluster.DataPath(id)
	nodetest.Must(c.T, os.CopyFS(filepath.Join(kept, "data"), os.DirFS(data)))
	markers := map[string][]byte{}
	for _, path := range c.Markers(id) {
		if text, err := os.ReadFile(path); !errors.Is(err, fs.ErrNotExist) {
			nodetest.Must(c.T, err)
			markers[path] = text
		}
	}
	return func(what int) {
		c.T.Helper()
		nodetest.Must(c.T, os.RemoveAll(data))
		nodetest.Must(c.T, os.CopyFS(data, os.DirFS(filepath.Join(kept, "data"))))
		if what == machine {
			c.DeleteMarkers(id)
			for path, text := range markers {
				nodetest.Must(c.T, os.WriteFile(path, text, 0o600))
			}
		}
	}
}

// waitCaughtUp waits until every node is ready, is no longer stale and holds the records.
func waitCaughtUp(c *nodetest.Harness, acked ...*client.SubmitAnswer) {
	c.T.Helper()
	for id := range c.Nodes {
		c.Eventually(id+" being ready", func() bool {
			nodetest.Must(c.T, c.Nodes[id].Err())
			return len(c.Nodes[id].Status().NotReady) == 0
		})
	}
	c.Ack("mutual", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
	for id := range c.Nodes {
		for _, a := range acked {
			for _, r := range a.Records {
				holds(c, id, map[string]uint64{r.LeafHash: *r.Index})
			}
		}
	}
}

// trouble waits until a node reports stale data with the given phrases.
func trouble(c *nodetest.Harness, id string, words ...string) {
	c.T.Helper()
	said := ""
	c.Eventually(id+" to report "+strings.Join(words, " … "), func() bool {
		nodetest.Must(c.T, c.Nodes[id].Err())
		for _, e := range c.Nodes[id].Status().NotReady {
			if e.Code == "set_back" {
				said = e.Error + " -> " + e.Hint
			}
		}
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(said, w) })
	})
	c.T.Logf("%s: %s", id, said)
}

// wantNoCampaign checks that a node has finished its survey and will not campaign while it lacks acknowledged records.
func wantNoCampaign(c *nodetest.Harness, id string) {
	c.T.Helper()
	c.Eventually(id+" having heard from the others", c.Nodes[id].Decided)
	if c.Nodes[id].MayStand() {
		c.T.Errorf("%s would campaign although it lacks acknowledged records", id)
	}
}

// A voter is restored from stale data while the only other holder of the latest record is down. No leader is elected
// until that holder returns, even if the progress marker was restored too.
func TestStaleRestoreWhileAPeerIsDown_Long(t *testing.T) {
	t.Parallel()
	for name, what := range map[string]int{"files": files, "machine": machine} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := nodetest.Start(t, nil)
			c.Ack("lyon", c.Readings(2)...)
			c.WaitAgreed()
			c.StopNode("lyon")
			restoreFiles := copyOf(c, "lyon")
			c.StartNode("lyon")
			c.WaitReady()
			c.StopNode("turin")
			acked := c.Ack("leeds", c.Reading(nodetest.NewVIN(), 51_000))
			c.WaitAgreed()
			c.Stop()
			restoreFiles(what)
			for _, id := range []string{"lyon", "turin", "mutual"} {
				c.StartNode(id)
			}
			if what == files { // only mutual can confirm the log's progress to turin
				trouble(c, "lyon", "this node was restored from stale data: its ledger ends at entry", "but had reached", "votes again once it has heard from leeds", "start leeds")
				if c.Nodes["lyon"].MayStand() || c.Nodes["turin"].MayStand() {
					t.Error("a leader was elected before leeds responded")
				}
			} else {
				wantNoCampaign(c, "lyon")
				wantNoCampaign(c, "turin")
			}
			c.StartNode("leeds")
			waitCaughtUp(c, acked)
		})
	}
}

// An entry is committed on two of three voters but not acknowledged. One of those two voters is then restored from
// stale data, including its marker. It must not help to elect a leader that lacks the entry, because the other voter
// would then stop permanently.
func TestFinalWithoutAQuorum(t *testing.T) {
	t.Parallel()
	var slow atomic.Pointer[setback.Place] // progress that the peers report to turin
	var silent atomic.Bool                 // delays leeds, because the survey ends once all voters respond
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "leeds" || id == "mutual" {
			cfg.Lie(node.Lies{Reach: func(r *setback.Reach) error {
				if id == "leeds" && silent.Load() {
					return client.ErrUnknown
				}
				if p := slow.Load(); p != nil {
					r.Applied = *p
				}
				return nil
			}})
		}
	})
	c.Ack("lyon", c.Readings(2)...)
	c.WaitAgreed()
	c.StopNode("turin")
	restoreFiles := copyOf(c, "turin")
	c.StartNode("turin")
	c.WaitReady()
	last, term := c.Nodes["leeds"].Entry(0)
	slow.Store(&setback.Place{Term: term, Index: last})
	c.StopNode("leeds")
	c.StopNode("mutual")
	c.Eventually("an entry that is committed but not acknowledged", func() bool {
		_, err := c.Nodes[c.WaitLeader()].Force(time.Now(), c.Reading(nodetest.NewVIN(), 51_000))
		return err == nil
	})
	c.Eventually("both voters to have the entry", func() bool {
		return c.Nodes["lyon"].Status().Applied == c.Nodes["turin"].Status().Applied
	})
	c.StopNode("turin")
	restoreFiles(machine)
	silent.Store(true)
	for _, id := range []string{"leeds", "mutual", "turin"} {
		c.StartNode(id)
	}
	c.Eventually("turin to receive two responses", func() bool { return c.Nodes["turin"].Heard() == 2 })
	silent.Store(false)
	c.Eventually("turin to receive all responses", func() bool { return c.Nodes["turin"].Heard() == 3 })
	if _, _, held := c.Nodes["turin"].AnswerForRaft(&raft.RequestVoteRequest{Term: 1 << 30, LastLogTerm: term, LastLogIndex: last}); !held {
		t.Error("turin would vote for leeds, which lacks the entry")
	}
	waitCaughtUp(c)
}

// A new term's no-op entry is committed on two voters but appears in no tree or marker. One of the two voters is
// then restored to its state before the election.
func TestStaleRestoreToBeforeAnElection(t *testing.T) {
	t.Parallel()
	var silent atomic.Bool
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Lie(node.Lies{Reach: func(*setback.Reach) error {
			if id == "lyon" && silent.Load() {
				return client.ErrUnknown
			}
			return nil
		}})
	})
	c.Ack("lyon", c.Readings(2)...)
	c.WaitAgreed()
	c.Stop()
	restoreFiles := copyOf(c, "turin")
	c.StartNode("lyon")
	last, term := c.Nodes["lyon"].Entry(0)
	c.StartNode("turin")
	c.StartNode("mutual")
	c.Eventually("lyon to report a committed entry in a new term", func() bool {
		r, _ := c.NodeClient("turin", "lyon").Reach(t.Context())
		return r != nil && r.Applied.Term > term
	})
	c.StopNode("turin")
	restoreFiles(files)
	silent.Store(true)
	c.StartNode("leeds")
	c.StartNode("turin")
	c.Eventually("turin to receive two responses", func() bool { return c.Nodes["turin"].Heard() >= 2 })
	if c.Nodes["turin"].Decided() {
		t.Error("turin takes part in elections before lyon has responded")
	}
	silent.Store(false)
	c.Eventually("turin to receive all responses", c.Nodes["turin"].Decided)
	if _, _, held := c.Nodes["turin"].AnswerForRaft(&raft.RequestVoteRequest{Term: 1 << 30, LastLogTerm: term, LastLogIndex: last}); !held {
		t.Error("turin would vote for leeds, which lacks the entry")
	}
	waitCaughtUp(c)
}

// Two of three voters are restored from stale data. They catch up if the third has the entries, and report the
// problem if only a non-voter has them.
func TestStaleRestoreOfTwoVoters_Long(t *testing.T) {
	t.Parallel()
	for name, third := range map[string]bool{"the third voter has everything": true, "only the cosigner has everything": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := nodetest.Start(t, nil)
			c.Ack("lyon", c.Readings(2)...)
			c.WaitAgreed()
			c.Stop()
			lyon, leeds := copyOf(c, "lyon"), copyOf(c, "leeds")
			for _, n := range c.Cluster.Cluster.Nodes {
				c.StartNode(n.ID)
			}
			c.WaitReady()
			if !third {
				c.StopNode("turin")
			}
			acked := c.Ack("leeds", c.Reading(nodetest.NewVIN(), 51_000))
			c.WaitAgreed()
			c.Stop()
			lyon(files)
			leeds(files)
			for _, n := range c.Cluster.Cluster.Nodes {
				c.StartNode(n.ID)
			}
			if third {
				waitCaughtUp(c, acked)
				return
			}
			for _, id := range []string{"lyon", "turin", "leeds"} {
				trouble(c, id, "mutual has the ledger up to entry", "and no voter has more than", "docs/guides/operator/recovery.md")
			}
			for _, id := range []string{"lyon", "turin", "leeds"} {
				wantNoCampaign(c, id)
			}
		})
	}
}

// With three of four nodes restored, the acknowledged records are unknown, and each node reports all positions. A
// restored single-node log refuses to start.
func TestStaleRestoreOfMostNodes_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Stop()
	var restoreFiles []func(int)
	for _, id := range []string{"lyon", "turin", "mutual"} {
		restoreFiles = append(restoreFiles, copyOf(c, id))
	}
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	c.Ack("leeds", c.Readings(2)...)
	c.WaitAgreed()
	c.Stop()
	for _, put := range restoreFiles {
		put(files)
	}
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	trouble(c, "lyon", "no node can confirm which records were acknowledged", "turin was restored from stale data: its ledger ends at entry", "mutual was restored", "docs/guides/operator/recovery.md")
	trouble(c, "leeds", "no node can confirm which records were acknowledged", "lyon was restored")

	alone := nodetest.NewWith(t, embed.Config{LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] }}, nil)
	alone.StartNode("lyon")
	alone.WaitReady()
	alone.Stop()
	back := copyOf(alone, "lyon")
	alone.StartNode("lyon")
	alone.WaitReady()
	alone.Ack("lyon", alone.Readings(1)...)
	alone.Stop()
	back(files)
	nodetest.WantCode(t, alone.Run("lyon"), "set_back")
}

// After a power cut, each node in turn stays down and the rest continue. This covers two to five voters, including
// bare-majority quorums.
func TestPowerCutWithEachNodeAway_Long(t *testing.T) {
	t.Parallel()
	for name, voters := range map[string]int{"three voters and a cosigner": 3, "five voters": 5} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := nodetest.NewWith(t, embed.Config{LastWord: func(c *cluster.Cluster) {
				for i := 3; i < voters; i++ {
					address, err := embed.FreeAddress()
					nodetest.Must(t, err)
					c.Nodes = append(c.Nodes, cluster.NodeConfig{ID: "voter" + string(rune('0'+i)), Member: nodetest.Dealer, Address: address, Votes: true})
				}
			}}, nil)
			for _, n := range c.Cluster.Cluster.Nodes {
				c.StartNode(n.ID)
			}
			c.WaitReady()
			for _, away := range c.Cluster.Cluster.Nodes {
				acked := c.Ack("lyon", c.Readings(1)...)
				c.Stop()
				for _, n := range c.Cluster.Cluster.Nodes {
					if n.ID != away.ID {
						c.StartNode(n.ID)
					}
				}
				at := c.IDs()[0]
				c.Ack(at, c.Readings(1)...)
				c.StartNode(away.ID)
				c.WaitReady()
				c.WaitAgreed()
				holds(c, away.ID, map[string]uint64{acked.Records[0].LeafHash: *acked.Records[0].Index})
			}
		})
	}
	t.Run("two voters", func(t *testing.T) {
		t.Parallel()
		c := nodetest.NewWith(t, embed.Config{LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:2] }}, nil)
		for range 2 {
			c.StartNode("turin")
			c.StartNode("lyon")
			c.WaitReady()
			c.Ack("lyon", c.Readings(1)...)
			c.Stop()
		}
	})
	t.Run("two of three", func(t *testing.T) {
		t.Parallel()
		c := nodetest.NewWith(t, embed.Config{Voters: true}, nil)
		for _, n := range c.Cluster.Cluster.Nodes {
			c.StartNode(n.ID)
		}
		c.WaitReady()
		b := nodetest.NewBoard(c)
		b.Quorum = 2
		b.Decide("node.changed/1", b.Registered["lyon"])
		c.Stop()
		c.StartNode("turin")
		c.StartNode("leeds")
		c.Ack("turin", c.Readings(1)...)
	})
}

// Power fails during a key rotation while another node is down. A node that missed the new key cannot survey its
// owner, and learns the key through Raft.
func TestPowerCutDuringKeyRotation(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	b := nodetest.NewBoard(c)
	c.StopNode("turin")
	b.RotateKeys("lyon")
	c.Stop()
	for _, id := range []string{"lyon", "turin", "mutual"} {
		c.StartNode(id)
	}
	c.Ack("mutual", c.Readings(1)...)
	c.StartNode("leeds")
	c.WaitReady()
}

// One node reports an impossible position. The others still elect a leader once enough peers have responded to
// outvote it.
func TestFalseProgressReportIsOutvoted(t *testing.T) {
	t.Parallel()
	huge := setback.Place{Term: 1 << 40, Index: 1 << 40}
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "mutual" {
			cfg.Lie(node.Lies{Reach: func(r *setback.Reach) error {
				r.Term, r.Applied, r.Stored = 1<<40, huge, huge
				return nil
			}})
		}
	})
	c.Stop()
	for _, id := range []string{"mutual", "lyon", "turin"} {
		c.StartNode(id)
	}
	c.Eventually("the surveys to finish", func() bool { return c.Nodes["lyon"].Decided() && c.Nodes["turin"].Decided() })
	c.StartNode("leeds")
	waitCaughtUp(c)
}

// Previous versions that cannot report progress do not block elections. A restored node, however, waits until all
// voters can.
func TestElectionsWithMixedVersions(t *testing.T) {
	t.Parallel()
	var older atomic.Bool
	older.Store(true)
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id != "lyon" {
			cfg.Lie(node.Lies{Reach: func(*setback.Reach) error {
				if older.Load() {
					return fault.New("not_found", "", "there is nothing here of this name")
				}
				return nil
			}})
		}
	})
	c.StopNode("lyon")
	restoreFiles := copyOf(c, "lyon")
	c.StartNode("lyon")
	waitCaughtUp(c)
	c.StopNode("lyon")
	restoreFiles(files)
	c.StartNode("lyon")
	trouble(c, "lyon", "votes again once it has heard from leeds, turin")
	older.Store(false)
	waitCaughtUp(c)
}

// The progress marker never decreases. The node still runs if the marker cannot be read or written.
func TestProgressMarker(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	path := c.Cluster.Cluster.ReachedPath("turin")
	mark := func() setback.Mark {
		t.Helper()
		m, err := setback.ReadMark(path, c.Origin)
		nodetest.Must(t, err)
		return m
	}
	first := mark()
	c.Ack("turin", c.Readings(1)...)
	c.WaitAgreed()
	applied := c.Nodes["turin"].Status().Applied
	c.Eventually("the marker to follow the node's progress", func() bool { return mark().Reached.Index >= applied })
	c.StopNode("turin")
	if m := mark(); first.Term == 0 || m.Reached.Index < applied || m.Term < first.Term || m.SetBack {
		t.Errorf("%+v, before %+v, applied %d", m, first, applied)
	}
	if m, err := setback.ReadMark(path, "another.example/0"); err != nil || m != (setback.Mark{}) {
		t.Errorf("marker read for another log: %+v, %v", m, err)
	}
	nodetest.Must(t, os.WriteFile(path, []byte("no mark\n"), 0o600))
	c.StartNode("turin")
	waitCaughtUp(c)
	if mark().Term < first.Term {
		t.Error("the marker was not rewritten")
	}
	c.StopNode("turin")
	nodetest.Must(t, os.Remove(path))
	nodetest.Must(t, os.MkdirAll(filepath.Join(path, "in the way"), 0o700))
	c.StartNode("turin")
	waitCaughtUp(c)
	if info, err := os.Stat(path); err != nil || info.Mode()&fs.ModeDir == 0 {
		t.Errorf("%v, %v", info, err)
	}
}

// A machine that was suspended or restored from a memory snapshot surveys its peers again.
func TestSuspendedMachineSurveysAgain(t *testing.T) {
	t.Parallel()
	var slept atomic.Int64
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "turin" {
			cfg.Wall(func() time.Time { return time.Now().Add(time.Duration(slept.Load())).Round(0) })
		}
	})
	lead(c, "turin")
	asked := c.Nodes["turin"].AskedReaches()
	slept.Store(int64(time.Hour))
	c.Eventually("turin to start another survey", func() bool { return c.Nodes["turin"].AskedReaches() > asked })
	waitCaughtUp(c)
	c.Nodes["turin"].Stop(context.Background())
}
