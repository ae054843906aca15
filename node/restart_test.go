package node_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
)

// Every node restarts, then all do, and nothing is different: the tree, what
// is published, and what was acknowledged.
func TestRestarts(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	var acked []*client.SubmitAnswer
	var notes [][]byte
	load := func(at string) {
		notes = append(notes, c.Readings(3)...)
		acked = append(acked, c.Ack(at, notes[len(notes)-3:]...))
	}
	load("turin")
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		size, root := c.WaitAgreed()
		c.StopNode(id)
		c.StartNode(id)
		c.WaitReady()
		if s, r := c.WaitAgreed(); s != size || r != root {
			t.Errorf("after a restart of %s the tree is another: %d leaves, %d before", id, s, size)
		}
		load(id)
	}
	size, root := c.WaitAgreed()
	c.Stop()
	for _, id := range []string{"mutual", "leeds", "turin", "lyon"} {
		c.StartNode(id)
	}
	c.WaitReady()
	if s, r := c.WaitAgreed(); s != size || r != root {
		t.Errorf("after a restart of all the tree is another: %d leaves, %d before", s, size)
	}
	for _, id := range c.IDs() {
		ans := c.Ack(id, notes...)
		for i, r := range ans.Records {
			if was := acked[i/3].Records[i%3]; r.Status != "present" || *r.Index != *was.Index {
				t.Errorf("%s: record %d is %s at %d, was at %d", id, i, r.Status, *r.Index, *was.Index)
			}
		}
		if s := c.Nodes[id].Status(); s.Published != size {
			t.Errorf("%s publishes %d of %d leaves", id, s.Published, size)
		}
	}
	load("mutual")
}

// The founding is proposed until all of it is on the log, in order, though
// proposals fail: a batch of admissions that went through after the one with
// the genesis had failed was refused, and a cluster once never opened for it.
func TestFoundingIsPersistent(t *testing.T) {
	t.Parallel()
	var proposals atomic.Int32
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Lie(node.Lies{Propose: func() error {
			if proposals.Add(1)%2 == 1 {
				return node.ErrNoLeader
			}
			return nil
		}})
	})
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
}

// The disk was full while a node's files were made. Once there is room it begins.
func TestFilesWhoseMakingBrokeOff(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWith(t, embed.Config{}, nil)
	dir := c.Cluster.Cluster.DataPath("lyon")
	nodetest.Must(t, os.MkdirAll(dir, 0o700))
	for _, name := range datadir.Databases {
		db, err := bolt.Open(filepath.Join(dir, name), 0o600, nil)
		nodetest.Must(t, err)
		nodetest.Must(t, db.Close())
		nodetest.Must(t, os.Truncate(filepath.Join(dir, name), 8192))
	}
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	c.Ack("lyon", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
}

// A leader that is stopped hands over: though elections wait for 20 seconds
// in this cluster, the next one leads at once, and no client loses anything.
func TestStopHandsOver(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWith(t, embed.Config{Timeout: "20s"}, nil)
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	leader := c.WaitLeader()
	at := "turin"
	if leader == at {
		at = "leeds"
	}
	var stop atomic.Bool
	var wg sync.WaitGroup
	acked := map[string]uint64{}
	var mu sync.Mutex
	for range 3 {
		wg.Go(func() {
			for !stop.Load() {
				ans := c.Ack(at, c.Readings(2)...)
				mu.Lock()
				for _, r := range ans.Records {
					acked[r.LeafHash] = *r.Index
				}
				mu.Unlock()
			}
		})
	}
	count := func() int { mu.Lock(); defer mu.Unlock(); return len(acked) }
	c.Eventually("some records", func() bool { return count() > 20 })
	old := c.Nodes[leader].Status().Term
	n := c.Nodes[leader]
	delete(c.Nodes, leader)
	begun := time.Now()
	n.Stop(context.Background())
	next := c.WaitLeader()
	took := time.Since(begun)
	before := count()
	c.Eventually("more records", func() bool { return count() > before+10 })
	stop.Store(true)
	wg.Wait()
	if took > 15*time.Second {
		t.Errorf("the next leader took %v", took)
	}
	if term := c.Nodes[next].Status().Term; term != old+1 {
		t.Errorf("the term went from %d to %d", old, term)
	}
	c.WaitAgreed()
	for id := range c.Nodes {
		holds(c, id, acked)
	}
}

// The tree is derived: a node that lost it builds the same one from its
// ledger. A second process finds the directory in use.
func TestLostTree(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("turin", c.Readings(100)...)
	size, root := c.WaitAgreed()
	for _, id := range []string{"lyon", "mutual"} {
		c.StopNode(id)
		nodetest.Must(t, os.Remove(filepath.Join(c.Cluster.Cluster.DataPath(id), "tree.db")))
		c.StartNode(id)
		c.WaitReady()
		if s, r := c.WaitAgreed(); s != size || r != root {
			t.Errorf("%s has built a tree of %d leaves, want %d", id, s, size)
		}
	}
	// A data directory has one process; the second is told so, and the first
	// goes on.
	_, err := node.Start(node.Config{Cluster: c.Cluster.Cluster, ID: "lyon"})
	nodetest.WantCode(t, err, "data_in_use")
	c.Ack("mutual", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
}

// A raft.db that tree.db was not made from is refused: an older one, and
// another log's.
func TestForeignLedger(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("turin", c.Readings(3)...)
	c.WaitAgreed()
	c.StopNode("leeds")
	ledger := filepath.Join(c.Cluster.Cluster.DataPath("leeds"), "raft.db")
	older := filepath.Join(t.TempDir(), "older")
	nodetest.CopyFile(t, ledger, older)
	c.StartNode("leeds")
	c.WaitReady()
	c.Ack("turin", c.Readings(3)...)
	c.WaitAgreed()
	c.StopNode("leeds")
	newest := filepath.Join(t.TempDir(), "newest")
	nodetest.CopyFile(t, ledger, newest)

	nodetest.CopyFile(t, older, ledger)
	nodetest.WantCode(t, c.Run("leeds"), "ledger_short")
	nodetest.Must(t, os.Remove(ledger))
	nodetest.WantCode(t, c.Run("leeds"), "data_missing")
	nodetest.Must(t, os.Remove(c.Cluster.Cluster.BegunPath("leeds")))
	nodetest.WantCode(t, c.Run("leeds"), "ledger_short")

	// As long as it should be, of the right terms, with another last record.
	last := c.Reading(nodetest.NewVIN(), 70_000)
	nodetest.CopyFile(t, newest, ledger)
	c.StartNode("leeds")
	c.WaitReady()
	c.Ack("turin", last)
	c.WaitAgreed()
	c.StopNode("leeds")
	nodetest.CopyFile(t, ledger, newest)
	doctored := t.TempDir()
	for _, db := range []string{"raft.db", "tree.db", "heads.db"} {
		nodetest.CopyFile(t, filepath.Join(c.Cluster.Cluster.DataPath("leeds"), db), filepath.Join(doctored, db))
	}
	nodetest.Must(t, nodetest.TamperLedger(doctored, last, c.Reading(nodetest.NewVIN(), 70_000)))
	nodetest.CopyFile(t, filepath.Join(doctored, "raft.db"), ledger)
	nodetest.WantCode(t, c.Run("leeds"), "ledger_foreign")

	nodetest.CopyFile(t, newest, ledger)
	c.StartNode("leeds")
	c.WaitReady()
	c.WaitAgreed()
}

// A voter whose disk is not mounted does not begin anew: it would forget how it
// voted. One that has yet to be let in has nothing to forget.
func TestDataThatIsNotMounted(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	data := c.Cluster.Cluster.DataPath("turin")
	c.StopNode("turin")
	nodetest.Must(t, os.Rename(data, data+".elsewhere"))
	nodetest.WantCode(t, c.Run("turin"), "data_missing")
	if _, err := os.Stat(data); err == nil {
		t.Error("a data directory was made in the place of the one that is missing")
	}
	nodetest.Must(t, os.Rename(data+".elsewhere", data))
	c.StartNode("turin")
	c.WaitReady()

	newNode(nodetest.NewBoard(c), "ghent")
	for range 2 {
		c.StartNode("ghent")
		c.Eventually("ghent saying that it waits to be let in, and of its past nothing", func() bool {
			says := ""
			for _, e := range c.Nodes["ghent"].Status().NotReady {
				says += e.Code + " " + e.Error + "; "
			}
			return c.Nodes["ghent"].Decided() && strings.Contains(says, "this node is waiting to be admitted") && !strings.Contains(says, "set_back")
		})
		c.StopNode("ghent")
		nodetest.Must(t, os.RemoveAll(c.Cluster.Cluster.DataPath("ghent")))
	}
}

// Keys of another founding, of another node, or that the log does not know
// are refused at the start, before anybody else is bothered.
func TestForeignKeys(t *testing.T) {
	t.Parallel()
	c, foreign := nodetest.New(t, nil), nodetest.New(t, nil)
	for _, use := range []string{keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS} {
		own := c.Cluster.Cluster.KeyPath("node/lyon", use)
		kept := filepath.Join(t.TempDir(), "kept")
		nodetest.CopyFile(t, own, kept)
		for _, from := range []string{foreign.Cluster.Cluster.KeyPath("node/lyon", use), c.Cluster.Cluster.KeyPath("node/turin", use)} {
			nodetest.CopyFile(t, from, own)
			nodetest.WantCode(t, c.Run("lyon"), "key_file")
		}
		nodetest.CopyFile(t, kept, own)
	}
	// The data of another founding.
	foreign.StartNode("lyon")
	foreign.StartNode("turin")
	foreign.StartNode("leeds")
	foreign.Eventually("a tree", func() bool { size, _ := foreign.Nodes["lyon"].TreeHead(); return size > 0 })
	foreign.Stop()
	for _, db := range []string{"raft.db", "tree.db", "heads.db"} {
		nodetest.Must(t, os.MkdirAll(c.Cluster.Cluster.DataPath("lyon"), 0o700))
		nodetest.CopyFile(t, filepath.Join(foreign.Cluster.Cluster.DataPath("lyon"), db), filepath.Join(c.Cluster.Cluster.DataPath("lyon"), db))
	}
	nodetest.WantCode(t, c.Run("lyon"), "tree_corrupt")
	nodetest.Must(t, os.RemoveAll(c.Cluster.Cluster.DataPath("lyon")))
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		c.StartNode(id)
	}
	c.WaitReady()
}

// A founder's machine went down between the trust policy and the founding file:
// what was signed is written once more. What is of another founding stays.
func TestFoundingBrokenOff(t *testing.T) {
	t.Parallel()
	own := nodetest.New(t, nil).Cluster.Cluster
	f, err := cluster.ReadFounding(own.FoundingPath())
	nodetest.Must(t, err)
	nodetest.Must(t, os.Remove(own.FoundingPath()))
	nodetest.Must(t, f.Write(own))
	nodetest.Must(t, os.Remove(own.FoundingPath()))
	nodetest.Must(t, os.WriteFile(own.PolicyPath(), []byte("another\n"), 0o600))
	nodetest.WantCode(t, f.Write(own), "file_exists")
}
