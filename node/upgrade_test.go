package node_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/jcs"
)

// programs simulates two versions. The newer one supports an additional feature level and record type.
type programs struct {
	mu    sync.Mutex
	newer map[string]bool
}

const typeToCome = "senate.convened/1"

func (p *programs) of(id string, cfg *node.Config) {
	cfg.SightEvery(50 * time.Millisecond)
	p.mu.Lock()
	defer p.mu.Unlock()
	if cfg.Lie(node.Lies{Level: 1}); p.newer[id] {
		cfg.Lie(node.Lies{Level: 2, Types: []string{typeToCome}})
	}
}

// upgrade restarts a node with the newer version.
func (p *programs) upgrade(c *nodetest.Harness, id string) {
	c.T.Helper()
	p.mu.Lock()
	p.newer[id] = true
	p.mu.Unlock()
	c.StopNode(id)
	c.StartNode(id)
	c.WaitReady()
}

func raise(level int64) jcs.Value {
	return jcs.Make(jcs.Field{Name: "level", Value: jcs.Number(level)})
}

// futureRules returns the genesis rules with a type that this version lacks.
func futureRules(b *nodetest.Board) jcs.Value {
	f, err := cluster.ReadFounding(b.Cluster.Cluster.FoundingPath())
	nodetest.Must(b.T, err)
	rules := f.Genesis.Body.Get("rules")
	types := append(rules.Get("types").Strings(), typeToCome)
	slices.Sort(types)
	return rules.With("types", jcs.Texts(types)).With("version", jcs.Number(rules.Get("version").Int+1))
}

// The cluster accepts records throughout a rolling upgrade. Every node refuses to raise the feature level until all
// support it.
func TestRollingUpgrade(t *testing.T) {
	t.Parallel()
	p := &programs{newer: map[string]bool{}}
	c := nodetest.Start(t, p.of)
	b := nodetest.NewBoard(c)
	ballot := b.Ballot("feature.raised/1", raise(2))
	refusedAt := func(why string) {
		t.Helper()
		for _, id := range c.IDs() {
			c.Eventually(fmt.Sprintf("%s refusing because %s", id, why), func() bool {
				_, err := c.As(id, nodetest.Auditor).Submit(t.Context(), ballot)
				if !nodetest.IsOutage(err) && fault.Code(err) != "newer_needed" {
					t.Fatalf("%s responded with %v (%s)", id, err, fault.Code(err))
				}
				return fault.Code(err) == "newer_needed" && strings.Contains(err.Error(), why)
			})
		}
	}
	refusedAt("this version supports feature level 1, not 2")
	for i, id := range []string{"mutual", "leeds", "turin", "lyon"} {
		p.upgrade(c, id)
		c.Ack("turin", c.Reading(nodetest.NewVIN(), int64(10_000+i)))
		c.WaitAgreed()
		for _, other := range c.IDs() {
			c.Eventually(other+" to see which version "+id+" runs", func() bool {
				st := c.Nodes[other].Status()
				return other == id && st.Supports == 2 || slices.ContainsFunc(st.Peers, func(p client.PeerStatus) bool {
					return p.Node == id && p.Sighting != nil && p.Supports == 2
				})
			})
		}
		if i == 2 { // only lyon still runs the old version
			lead(c, "turin")
			_, err := c.As("leeds", nodetest.Auditor).Submit(t.Context(), ballot)
			nodetest.WantCode(t, err, "newer_needed")
			if err == nil || !strings.Contains(err.Error(), "node lyon supports feature level 1, not 2") {
				t.Errorf("unexpected error: %v", err)
			}
		}
	}
	c.Ack("leeds", ballot)
	size, root := c.WaitAgreed()
	for _, id := range c.IDs() {
		if got := c.Nodes[id].Status().Level; got != 2 {
			t.Errorf("%s is at level %d", id, got)
		}
	}
	// A downgrade is refused without losing data.
	c.StopNode("mutual")
	p.newer["mutual"] = false
	nodetest.WantCode(t, c.Run("mutual"), "newer_needed")
	p.upgrade(c, "mutual")
	if s, r := c.WaitAgreed(); s != size || r != root {
		t.Errorf("the tree changed: %d leaves, previously %d", s, size)
	}
	c.Ack("mutual", c.Reading(nodetest.NewVIN(), 20_000))
}

// A node stops at an unsupported feature level or record type without applying that entry, and again at each start.
// After an upgrade it reaches the same roots as its peers.
func TestUnknownDecisionsHalt(t *testing.T) {
	t.Parallel()
	for name, decision := range map[string]func(*nodetest.Board) (string, jcs.Value){
		"a feature level": func(*nodetest.Board) (string, jcs.Value) { return "feature.raised/1", raise(2) },
		"a type":          func(b *nodetest.Board) (string, jcs.Value) { return "rules.published/1", futureRules(b) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := &programs{newer: map[string]bool{"lyon": true, "turin": true}}
			c := nodetest.Start(t, p.of)
			b := nodetest.NewBoard(c)
			lead(c, "lyon")
			c.Ack("turin", c.Readings(3)...)
			size, _ := c.WaitAgreed()
			note := b.Ballot(decision(b))
			_, err := c.Nodes["lyon"].Force(time.Now(), c.Reading(nodetest.NewVIN(), 50_000), note) // bypasses the API check
			nodetest.Must(t, err)
			for _, id := range []string{"leeds", "mutual"} {
				nodetest.WantCode(t, c.WaitStopped(id), "newer_needed")
			}
			after := c.Reading(nodetest.NewVIN(), 60_000)
			_, err = c.Nodes[c.WaitLeader()].Force(time.Now(), after)
			nodetest.Must(t, err)
			for _, id := range []string{"leeds", "mutual"} {
				if err := c.Run(id); err == nil {
					err = c.WaitStopped(id)
					nodetest.WantCode(t, err, "newer_needed")
				} else {
					nodetest.WantCode(t, err, "newer_needed")
				}
				if rep := nodetest.CheckDataDir(t, c.Cluster.Cluster.DataPath(id)); rep.Size != size || len(rep.Damage) > 0 {
					t.Errorf("the tree of %s has %d leaves, %d before: %v", id, rep.Size, size, rep.Damage)
				}
			}
			for _, id := range []string{"leeds", "mutual"} {
				p.upgrade(c, id)
			}
			c.Ack("leeds", c.Reading(nodetest.NewVIN(), 70_000))
			if s, _ := c.WaitAgreed(); s <= size+5 {
				t.Errorf("the tree has %d leaves", s)
			}
			if ans := c.Ack("mutual", after); ans.Records[0].Status != "present" {
				t.Error("the record after the governance change was skipped")
			}
		})
	}
}

// No node stores an entry in an unknown format. If a newer version stored one, the node stops there and applies
// nothing further.
func TestUnknownEntriesHalt(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("turin", c.Readings(3)...)
	c.WaitAgreed()
	known := node.EncodeBatch(time.Now(), c.Reading(nodetest.NewVIN(), 50_000))
	unknown := append([]byte{2}, known[1:]...)
	leader := c.WaitLeader()
	if _, err := c.Nodes[leader].ProposeEntry(unknown); err == nil || !c.Logged(leader, "code=newer_needed") {
		t.Errorf("proposing the unknown entry at %s: %v", leader, err)
	}
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 40_000))
	size, root := c.WaitAgreed()

	voters := []string{"lyon", "turin", "leeds"}
	kept := t.TempDir()
	all := c.IDs()
	c.Stop()
	for _, id := range voters {
		dir := c.Cluster.Cluster.DataPath(id)
		for _, db := range []string{"raft.db", "tree.db", "heads.db"} {
			nodetest.CopyFile(t, filepath.Join(dir, db), filepath.Join(kept, id+"."+db))
			// The last leader may have a Raft-internal entry that the others lack.
			nodetest.CopyFile(t, filepath.Join(kept, "lyon."+db), filepath.Join(dir, db))
		}
		nodetest.Must(t, node.StoreEntries(dir, unknown, known))
	}
	for _, id := range voters {
		c.StartNode(id)
	}
	// Each node stops when it learns of the commit. The last one may never learn of it, and cannot commit alone.
	c.Eventually("two nodes to stop", func() bool {
		ended := 0
		for _, id := range voters {
			if c.Nodes[id].Err() != nil {
				ended++
			}
		}
		return ended >= 2
	})
	for _, id := range voters {
		if c.Nodes[id].Err() == nil {
			c.StopNode(id)
		} else {
			nodetest.WantCode(t, c.WaitStopped(id), "newer_needed")
		}
	}
	for _, id := range voters {
		dir := c.Cluster.Cluster.DataPath(id)
		if rep := nodetest.CheckDataDir(t, dir); rep.Size != size || rep.Root != fmt.Sprintf("%x", root) {
			t.Errorf("the tree of %s has %d leaves, %d before", id, rep.Size, size)
		}
		for _, db := range []string{"raft.db", "tree.db", "heads.db"} {
			nodetest.CopyFile(t, filepath.Join(kept, id+"."+db), filepath.Join(dir, db))
		}
	}
	for _, id := range all {
		c.StartNode(id)
	}
	c.WaitReady()
	if s, r := c.WaitAgreed(); s != size || r != root {
		t.Errorf("the tree changed: %d leaves, previously %d", s, size)
	}
}
