package node_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// disks sets the database size limit of each node.
type disks struct {
	sync.Mutex
	max, tree map[string]int
}

func (d *disks) limit(id string, max, tree int) {
	d.Lock()
	defer d.Unlock()
	d.max[id], d.tree[id] = max, tree
}

func startOnDisks(t *testing.T, max map[string]int) (*nodetest.Harness, *disks) {
	d := &disks{max: max, tree: map[string]int{}}
	return nodetest.Start(t, func(id string, cfg *node.Config) {
		d.Lock()
		defer d.Unlock()
		cfg.MaxSize = d.max[id]
		cfg.Lie(node.Lies{MaxTree: cmp.Or(d.tree[id], roomForTree)})
	}), d
}

// bbolt doubles a size-limited ledger file, so these limits are reached in turn. tree.db starts at 16 MiB.
const (
	roomForTree = 32 << 20
	plenty      = 64 << 20
)

// A node with a full disk stops with a clear error, whatever its role. The others continue, no acknowledged record
// is lost, and the node rejoins once it has space.
func TestFullDisk(t *testing.T) {
	t.Parallel()
	c, disks := startOnDisks(t, map[string]int{"lyon": 2 << 20, "turin": plenty, "leeds": plenty, "mutual": 1 << 20})
	acked := map[string]uint64{} // maps each leaf hash to its log index
	load := func() {
		for _, r := range c.Ack("turin", c.Readings(5)...).Records {
			acked[r.LeafHash] = *r.Index
		}
	}
	lead(c, "lyon")
	for _, id := range []string{"mutual", "lyon"} {
		fill(c, id, load)
		load()
		disks.limit(id, plenty, 0)
		c.StartNode(id)
		c.WaitReady()
		c.WaitAgreed()
	}
	for _, id := range c.IDs() {
		holds(c, id, acked)
	}
}

// fill writes until a node stops with a full disk.
func fill(c *nodetest.Harness, id string, load func()) {
	c.T.Helper()
	for end := time.Now().Add(2 * nodetest.Timeout); time.Now().Before(end); {
		select {
		case <-c.Nodes[id].Done():
			nodetest.WantCode(c.T, c.WaitStopped(id), "disk_full")
			return
		default:
			load()
			ballast(c)
			last, _ := c.Nodes["turin"].Ledger() // this node has space
			c.Eventually(id+" to catch up or fill its disk", func() bool {
				own, _ := c.Nodes[id].Ledger()
				return own >= last || c.Nodes[id].Err() != nil
			})
		}
	}
	c.T.Fatalf("the disk of %s never filled up: %+v", id, c.Nodes[id].Status())
}

// ballast grows every ledger by about 250 kB of invalid records, and reports whether they were stored.
func ballast(c *nodetest.Harness) bool {
	junk := bytes.Repeat([]byte("junk "), 12_000)
	leader := c.Nodes[c.Leader()]
	if leader == nil {
		return false
	}
	_, err := leader.Force(time.Now(), junk, junk, junk, junk)
	return err == nil
}

// holds checks that a node has every acknowledged record at its index.
func holds(c *nodetest.Harness, id string, acked map[string]uint64) {
	c.T.Helper()
	for hash, index := range acked {
		raw, err := hex.DecodeString(hash)
		nodetest.Must(c.T, err)
		got, ok, err := c.Nodes[id].Find([32]byte(raw))
		if err != nil || !ok || got != index {
			c.T.Fatalf("%s: the record acknowledged at index %d is at index %d (%v, %v)", id, index, got, ok, err)
		}
	}
}

// All disks fill up together. No acknowledged record is lost, and the rest can be resubmitted once there is space.
func TestAllDisksFull_Long(t *testing.T) {
	t.Parallel()
	c, disks := startOnDisks(t, map[string]int{"lyon": 1 << 20, "turin": 1 << 20, "leeds": 1 << 20, "mutual": 1 << 20})
	ids := c.IDs()
	acked := map[string]uint64{}
	var unsure [][]byte
	running := func() (n int) {
		for _, id := range ids {
			if c.Nodes[id].Err() == nil {
				n++
			}
		}
		return n
	}
	for running() >= 3 {
		ballast(c)
		bulk := c.Readings(5)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		ans, err := c.As("turin", nodetest.Dealer).Submit(ctx, bulk...)
		cancel()
		if err != nil {
			if !nodetest.IsOutage(err) && fault.Code(err) != "disk_full" {
				t.Fatalf("%v (%s)", err, fault.Code(err))
			}
			unsure = bulk
			continue
		}
		for _, r := range ans.Records {
			acked[r.LeafHash] = *r.Index
		}
	}
	for _, id := range ids {
		if err := c.Nodes[id].Err(); err != nil {
			nodetest.WantCode(t, err, "disk_full")
		}
		c.StopNode(id)
		disks.limit(id, plenty, 0)
	}
	if len(acked) == 0 || len(unsure) == 0 {
		t.Fatalf("%d records were acknowledged, %d were not", len(acked), len(unsure))
	}
	for _, id := range ids {
		c.StartNode(id)
	}
	c.WaitReady()
	c.Ack("leeds", unsure...)
	c.WaitAgreed()
	for _, id := range ids {
		holds(c, id, acked)
	}
}

// If only tree.db cannot grow, the node stops without reporting the entry as applied, and applies it once there is
// space.
func TestFullDiskUnderTheTree(t *testing.T) {
	t.Parallel()
	c, disks := startOnDisks(t, map[string]int{})
	c.Ack("turin", c.Readings(50)...)
	lead(c, "lyon")
	for id, room := range map[string]int{"mutual": 64 << 10, "leeds": 1} { // leeds cannot even create the file
		c.StopNode(id)
		nodetest.Must(t, os.Remove(filepath.Join(c.Cluster.Cluster.DataPath(id), "tree.db")))
		disks.limit(id, 0, room)
		begun := time.Now()
		// Committed entries are applied during startup.
		err := c.Run(id)
		if err == nil {
			err = c.WaitStopped(id)
		}
		nodetest.WantCode(t, err, "disk_full")
		if took := time.Since(begun); took > 8*time.Second {
			t.Errorf("%s took %v to stop", id, took)
		}
		disks.limit(id, 0, 0)
		c.StartNode(id)
		c.WaitReady()
		c.WaitAgreed()
	}
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
}
