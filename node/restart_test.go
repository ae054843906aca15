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
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
)

// Rolling and full restarts preserve the tree, the published checkpoint and all acknowledged records.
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
			t.Errorf("the tree changed after a restart of %s: %d leaves, previously %d", id, s, size)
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
		t.Errorf("the tree changed after a full restart: %d leaves, previously %d", s, size)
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

// Bootstrap records are retried in order until all are on the log. Admissions must not overtake a failed genesis.
func TestBootstrapRecordsAreRetried(t *testing.T) {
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
	if count := proposals.Load(); count < 2 {
		t.Fatalf("the log was bootstrapped with %d proposals, so none failed and was retried", count)
	}
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
}

// A node whose disk filled up while its files were being created starts once there is space.
func TestInterruptedFileCreation(t *testing.T) {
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

// A stopping leader transfers leadership, so clients lose nothing and do not wait for the 20-second election
// timeout.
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

// A node that lost its tree rebuilds the same one from the ledger.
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
	// A second process cannot open the data directory, and does not disturb the first.
	_, err := node.Start(node.Config{Cluster: c.Cluster.Cluster, ID: "lyon"})
	nodetest.WantCode(t, err, "data_in_use")
	c.Ack("mutual", c.Reading(nodetest.NewVIN(), 50_000))
	c.WaitAgreed()
}

// A node rejects a raft.db that is older than its tree.db or belongs to another log.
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

	// The length and terms match, but the last record differs.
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

// A voter whose data disk is not mounted refuses to start, because it would forget its vote. A node that has not
// joined yet may start empty.
func TestDataThatIsNotMounted(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	data := c.Cluster.Cluster.DataPath("turin")
	c.StopNode("turin")
	nodetest.Must(t, os.Rename(data, data+".elsewhere"))
	nodetest.WantCode(t, c.Run("turin"), "data_missing")
	if _, err := os.Stat(data); err == nil {
		t.Error("the node created a new data directory in place of the missing directory")
	}
	nodetest.Must(t, os.Rename(data+".elsewhere", data))
	c.StartNode("turin")
	c.WaitReady()

	newNode(nodetest.NewBoard(c), "ghent")
	for range 2 {
		c.StartNode("ghent")
		c.Eventually("ghent to report that it awaits admission, and not that its data is stale", func() bool {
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

// Keys of another log or node, and unregistered keys, are rejected at startup.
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
	// The data directory of another log.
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

// Bootstrap can be repeated after a crash between writing the policy and the genesis file. It never overwrites
// another log's files.
func TestInterruptedBootstrap(t *testing.T) {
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
