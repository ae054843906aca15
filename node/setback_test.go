package node_test

import (
	"context"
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
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/setback"
)

// What a copy of a node holds.
const (
	files   = iota // its data
	machine        // what lies beside its keys too
)

// copyOf copies what a node that is stopped has on disk; putBack puts it back.
func (c *testCluster) copyOf(id string) (putBack func(what int)) {
	c.t.Helper()
	kept, data, mark := c.t.TempDir(), c.Cluster.Cluster.DataPath(id), c.Cluster.Cluster.ReachedPath(id)
	must(c.t, os.CopyFS(filepath.Join(kept, "data"), os.DirFS(data)))
	copyFile(c.t, mark, filepath.Join(kept, "mark"))
	return func(what int) {
		c.t.Helper()
		must(c.t, os.RemoveAll(data))
		must(c.t, os.CopyFS(data, os.DirFS(filepath.Join(kept, "data"))))
		if what == machine {
			copyFile(c.t, filepath.Join(kept, "mark"), mark)
		}
	}
}

// whole waits until every node is up, ready and has all that it ever had, and
// the records are there.
func (c *testCluster) whole(acked ...*client.SubmitAnswer) {
	c.t.Helper()
	for id := range c.Nodes {
		c.eventually(id+" being ready", func() bool {
			must(c.t, c.Nodes[id].Err())
			return len(c.Nodes[id].Status().NotReady) == 0
		})
	}
	c.ack("mutual", c.reading(newVIN(), 50_000))
	c.agree()
	for id := range c.Nodes {
		for _, a := range acked {
			for _, r := range a.Records {
				c.holds(id, map[string]uint64{r.LeafHash: *r.Index})
			}
		}
	}
}

// trouble waits until a node says what is the matter with its past.
func (c *testCluster) trouble(id string, words ...string) {
	c.t.Helper()
	said := ""
	c.eventually(id+" saying "+strings.Join(words, " … "), func() bool {
		must(c.t, c.Nodes[id].Err())
		for _, e := range c.Nodes[id].Status().NotReady {
			if e.Code == "set_back" {
				said = e.Error + " -> " + e.Hint
			}
		}
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(said, w) })
	})
	c.t.Logf("%s: %s", id, said)
}

// standBack checks that a node has heard from enough others, and that it would not
// lead without what was acknowledged.
func (c *testCluster) standBack(id string) {
	c.t.Helper()
	c.eventually(id+" having heard from the others", c.Nodes[id].Decided)
	if c.Nodes[id].MayStand() {
		c.t.Errorf("%s would lead without what was acknowledged", id)
	}
}

// Last night's files are copied over a node's, and the only other voter who has
// the newest record is away. The two who are up would elect a leader without it.
// Nobody does until the third is back, whether the node knows what happened to it
// or its mark was set back as well.
func TestSetBackWhileAnotherIsAway(t *testing.T) {
	t.Parallel()
	for name, what := range map[string]int{"files": files, "machine": machine} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t, nil)
			c.ack("lyon", c.readings(2)...)
			c.agree()
			c.StopNode("lyon")
			putBack := c.copyOf("lyon")
			c.run("lyon")
			c.ready()
			c.StopNode("turin")
			acked := c.ack("leeds", c.reading(newVIN(), 51_000))
			c.agree()
			c.Stop()
			putBack(what)
			for _, id := range []string{"lyon", "turin", "mutual"} {
				c.run(id)
			}
			if what == files { // turin has nobody but mutual to vouch for what there was
				c.trouble("lyon", "this node was restored from stale data: its ledger ends at entry", "but had reached", "votes again once it has heard from leeds", "start leeds")
				if c.Nodes["lyon"].MayStand() || c.Nodes["turin"].MayStand() {
					t.Error("they elect somebody before leeds is heard")
				}
			} else {
				c.standBack("lyon")
				c.standBack("turin")
			}
			c.run("leeds")
			c.whole(acked)
		})
	}
}

// An entry is final on two of three voters and not acknowledged, for too few nodes
// cosign. One of the two is set back with its mark. It remembers nothing, and with
// the third voter it could elect a leader without the entry: the node that still
// has it would be out of the log for good.
func TestFinalWithoutAQuorum(t *testing.T) {
	t.Parallel()
	var slow atomic.Pointer[setback.Place] // how far the others are when turin asks them
	var silent atomic.Bool                 // leeds answers last: who has heard all voters asks no further
	c := startCluster(t, func(id string, cfg *node.Config) {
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
	c.ack("lyon", c.readings(2)...)
	c.agree()
	c.StopNode("turin")
	putBack := c.copyOf("turin")
	c.run("turin")
	c.ready()
	last, term := c.Nodes["leeds"].Entry(0)
	slow.Store(&setback.Place{Term: term, Index: last})
	c.StopNode("leeds")
	c.StopNode("mutual")
	c.eventually("an entry that is final and has no quorum", func() bool {
		_, err := c.Nodes[c.leader()].Force(time.Now(), c.reading(newVIN(), 51_000))
		return err == nil
	})
	c.eventually("both having it", func() bool {
		return c.Nodes["lyon"].Status().Applied == c.Nodes["turin"].Status().Applied
	})
	c.StopNode("turin")
	putBack(machine)
	silent.Store(true)
	for _, id := range []string{"leeds", "mutual", "turin"} {
		c.run(id)
	}
	c.eventually("turin having heard two", func() bool { return c.Nodes["turin"].Heard() == 2 })
	silent.Store(false)
	c.eventually("turin having heard all", func() bool { return c.Nodes["turin"].Heard() == 3 })
	if _, _, held := c.Nodes["turin"].AnswerForRaft(&raft.RequestVoteRequest{Term: 1 << 30, LastLogTerm: term, LastLogIndex: last}); !held {
		t.Error("turin would elect leeds, which lacks it")
	}
	c.whole()
}

// Two voters elect a leader, and the empty entry of its term is final on both. No tree
// has it, and so no mark. One of the two is set back to before that election.
func TestSetBackBehindAnElection(t *testing.T) {
	t.Parallel()
	var silent atomic.Bool
	c := startCluster(t, func(id string, cfg *node.Config) {
		cfg.Lie(node.Lies{Reach: func(*setback.Reach) error {
			if id == "lyon" && silent.Load() {
				return client.ErrUnknown
			}
			return nil
		}})
	})
	c.ack("lyon", c.readings(2)...)
	c.agree()
	c.Stop()
	putBack := c.copyOf("turin")
	c.run("lyon")
	last, term := c.Nodes["lyon"].Entry(0)
	c.run("turin")
	c.run("mutual")
	c.eventually("lyon saying that an entry of a new term is final", func() bool {
		r, _ := c.nodeClient("turin", "lyon").Reach(t.Context())
		return r != nil && r.Applied.Term > term
	})
	c.StopNode("turin")
	putBack(files)
	silent.Store(true)
	c.run("leeds")
	c.run("turin")
	c.eventually("turin having heard two", func() bool { return c.Nodes["turin"].Heard() >= 2 })
	if c.Nodes["turin"].Decided() {
		t.Error("turin takes part in elections before lyon has answered")
	}
	silent.Store(false)
	c.eventually("turin having heard all", c.Nodes["turin"].Decided)
	if _, _, held := c.Nodes["turin"].AnswerForRaft(&raft.RequestVoteRequest{Term: 1 << 30, LastLogTerm: term, LastLogIndex: last}); !held {
		t.Error("turin would elect leeds, which lacks it")
	}
	c.whole()
}

// Two of three voters are set back. If the third has all they lacked they go on
// by themselves; if only a node without a vote has it they say so.
func TestTwoSetBack(t *testing.T) {
	t.Parallel()
	for name, third := range map[string]bool{"the third voter has everything": true, "only the cosigner has": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t, nil)
			c.ack("lyon", c.readings(2)...)
			c.agree()
			c.Stop()
			lyon, leeds := c.copyOf("lyon"), c.copyOf("leeds")
			for _, n := range c.Cluster.Cluster.Nodes {
				c.run(n.ID)
			}
			c.ready()
			if !third {
				c.StopNode("turin")
			}
			acked := c.ack("leeds", c.reading(newVIN(), 51_000))
			c.agree()
			c.Stop()
			lyon(files)
			leeds(files)
			for _, n := range c.Cluster.Cluster.Nodes {
				c.run(n.ID)
			}
			if third {
				c.whole(acked)
				return
			}
			for _, id := range []string{"lyon", "turin", "leeds"} {
				c.trouble(id, "mutual has the ledger up to entry", "and no voter has more than", "docs/recovery.md")
			}
			for _, id := range []string{"lyon", "turin", "leeds"} {
				c.standBack(id)
			}
		})
	}
}

// Three of four nodes forgot: nobody can tell what was acknowledged, and each says
// who has what. A log of one node does not even start.
func TestNobodyCanTell(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	c.Stop()
	var putBack []func(int)
	for _, id := range []string{"lyon", "turin", "mutual"} {
		putBack = append(putBack, c.copyOf(id))
	}
	for _, n := range c.Cluster.Cluster.Nodes {
		c.run(n.ID)
	}
	c.ready()
	c.ack("leeds", c.readings(2)...)
	c.agree()
	c.Stop()
	for _, put := range putBack {
		put(files)
	}
	for _, n := range c.Cluster.Cluster.Nodes {
		c.run(n.ID)
	}
	c.trouble("lyon", "no node can confirm which records were acknowledged", "turin was restored from stale data: its ledger ends at entry", "mutual was restored", "docs/recovery.md")
	c.trouble("leeds", "no node can confirm which records were acknowledged", "lyon was restored")

	alone := newClusterWith(t, embed.Config{LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] }}, nil)
	alone.run("lyon")
	alone.ready()
	alone.Stop()
	back := alone.copyOf("lyon")
	alone.run("lyon")
	alone.ready()
	alone.ack("lyon", alone.readings(1)...)
	alone.Stop()
	back(files)
	refused(t, alone.Run("lyon"), "set_back")
}

// Power fails everywhere, and one node stays away, each in its turn. The others go
// on: clusters of two to five voters, also where a quorum is a bare majority.
func TestPowerCutWithEachNodeAway(t *testing.T) {
	t.Parallel()
	for name, voters := range map[string]int{"three voters and a cosigner": 3, "five voters": 5} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClusterWith(t, embed.Config{LastWord: func(c *cluster.Cluster) {
				for i := 3; i < voters; i++ {
					address, err := embed.FreeAddress()
					must(t, err)
					c.Nodes = append(c.Nodes, cluster.NodeConfig{ID: "voter" + string(rune('0'+i)), Member: dealer, Address: address, Votes: true})
				}
			}}, nil)
			for _, n := range c.Cluster.Cluster.Nodes {
				c.run(n.ID)
			}
			c.ready()
			for _, away := range c.Cluster.Cluster.Nodes {
				acked := c.ack("lyon", c.readings(1)...)
				c.Stop()
				for _, n := range c.Cluster.Cluster.Nodes {
					if n.ID != away.ID {
						c.run(n.ID)
					}
				}
				at := c.IDs()[0]
				c.ack(at, c.readings(1)...)
				c.run(away.ID)
				c.ready()
				c.agree()
				c.holds(away.ID, map[string]uint64{acked.Records[0].LeafHash: *acked.Records[0].Index})
			}
		})
	}
	t.Run("two voters", func(t *testing.T) {
		t.Parallel()
		c := newClusterWith(t, embed.Config{LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:2] }}, nil)
		for range 2 {
			c.run("turin")
			c.run("lyon")
			c.ready()
			c.ack("lyon", c.readings(1)...)
			c.Stop()
		}
	})
	t.Run("two of three", func(t *testing.T) {
		t.Parallel()
		c := newClusterWith(t, embed.Config{Voters: true}, nil)
		for _, n := range c.Cluster.Cluster.Nodes {
			c.run(n.ID)
		}
		c.ready()
		b := newBoard(c)
		b.quorum = 2
		b.decide("node.changed/1", b.nodes["lyon"])
		c.Stop()
		c.run("turin")
		c.run("leeds")
		c.ack("turin", c.readings(1)...)
	})
}

// Power fails while a node's keys are being exchanged, and another one is away:
// who has not heard of the new key can't ask that node, and hears of it by Raft.
func TestPowerCutWhileKeysAreExchanged(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	b := newBoard(c)
	c.StopNode("turin")
	b.exchange("lyon")
	c.Stop()
	for _, id := range []string{"lyon", "turin", "mutual"} {
		c.run(id)
	}
	c.ack("mutual", c.readings(1)...)
	c.run("leeds")
	c.ready()
}

// One node claims to have what nobody can have. The others elect all the same, as
// soon as so many answer that one may lie.
func TestALiarClaimsAHugeEntry(t *testing.T) {
	t.Parallel()
	huge := setback.Place{Term: 1 << 40, Index: 1 << 40}
	c := startCluster(t, func(id string, cfg *node.Config) {
		if id == "mutual" {
			cfg.Lie(node.Lies{Reach: func(r *setback.Reach) error {
				r.Term, r.Applied, r.Stored = 1<<40, huge, huge
				return nil
			}})
		}
	})
	c.Stop()
	for _, id := range []string{"mutual", "lyon", "turin"} {
		c.run(id)
	}
	c.eventually("the liar being heard", func() bool { return c.Nodes["lyon"].Decided() && c.Nodes["turin"].Decided() })
	c.run("leeds")
	c.whole()
}

// Nodes of a program that can't tell how far it is keep nobody from elections, but
// for one that was set back: it waits until all voters can.
func TestOlderProgramsBesideNewOnes(t *testing.T) {
	t.Parallel()
	var older atomic.Bool
	older.Store(true)
	c := startCluster(t, func(id string, cfg *node.Config) {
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
	putBack := c.copyOf("lyon")
	c.run("lyon")
	c.whole()
	c.StopNode("lyon")
	putBack(files)
	c.run("lyon")
	c.trouble("lyon", "votes again once it has heard from leeds, turin")
	older.Store(false)
	c.whole()
}

// The mark rises, and never falls. Where it can't be written or read the node runs.
func TestMarkOfHowFarANodeHasCome(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	path := c.Cluster.Cluster.ReachedPath("turin")
	mark := func() setback.Mark {
		t.Helper()
		m, err := setback.ReadMark(path, c.origin)
		must(t, err)
		return m
	}
	first := mark()
	c.ack("turin", c.readings(1)...)
	c.agree()
	applied := c.Nodes["turin"].Status().Applied
	c.eventually("the mark following a node that runs", func() bool { return mark().Reached.Index >= applied })
	c.StopNode("turin")
	if m := mark(); first.Term == 0 || m.Reached.Index < applied || m.Term < first.Term || m.SetBack {
		t.Errorf("%+v, before %+v, applied %d", m, first, applied)
	}
	if m, err := setback.ReadMark(path, "another.example/0"); err != nil || m != (setback.Mark{}) {
		t.Errorf("of another log: %+v, %v", m, err)
	}
	must(t, os.WriteFile(path, []byte("no mark\n"), 0o600))
	c.run("turin")
	c.whole()
	if mark().Term < first.Term {
		t.Error("the mark was not written anew")
	}
	c.StopNode("turin")
	must(t, os.Remove(path))
	must(t, os.MkdirAll(filepath.Join(path, "in the way"), 0o700))
	c.run("turin")
	c.whole()
	if info, err := os.Stat(path); err != nil || info.Mode()&fs.ModeDir == 0 {
		t.Errorf("%v, %v", info, err)
	}
}

// A machine that was asleep, or that was put back to a picture of its memory, asks
// the others as after a start.
func TestAMachineThatWasAsleep(t *testing.T) {
	t.Parallel()
	var slept atomic.Int64
	c := startCluster(t, func(id string, cfg *node.Config) {
		if id == "turin" {
			cfg.Wall(func() time.Time { return time.Now().Add(time.Duration(slept.Load())).Round(0) })
		}
	})
	c.lead("turin")
	asked := c.Nodes["turin"].AskedReaches()
	slept.Store(int64(time.Hour))
	c.eventually("turin asking again", func() bool { return c.Nodes["turin"].AskedReaches() > asked })
	c.whole()
	c.Nodes["turin"].Stop(context.Background())
}
