package node_test

import (
	"bytes"
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// free holds the simulated free bytes of each node's disk.
type free struct {
	mu    sync.Mutex
	bytes map[string]uint64
}

const (
	mark  = 100 << 20 // the nodes' low-water mark
	ample = 1 << 30
)

func (f *free) set(bytes uint64, ids ...string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, id := range ids {
		f.bytes[id] = bytes
	}
}

func (f *free) of(id string) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.bytes[id]
}

// startWithFreeSpace starts a cluster with simulated free disk space.
func startWithFreeSpace(t *testing.T) (*nodetest.Harness, *free) {
	f := &free{bytes: map[string]uint64{"lyon": ample, "turin": ample, "leeds": ample, "mutual": ample}}
	return nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.MinFree = mark
		cfg.SightEvery(50 * time.Millisecond)
		cfg.Disk(20*time.Millisecond, func(string) (uint64, uint64, error) { return f.of(id), 2 * ample, nil })
	}), f
}

// waitDiskShort waits until a node reports the expected disk state.
func waitDiskShort(c *nodetest.Harness, id string, want bool) {
	c.T.Helper()
	c.Eventually(id+" to measure its disk", func() bool { return c.Nodes[id].Status().Disk.Short == want })
}

// through resubmits records until all are acknowledged. It also retries while a leader with a full disk has not yet
// transferred leadership.
func through(c *nodetest.Harness, id string, notes ...[]byte) {
	c.T.Helper()
	c.Eventually("an acknowledgement by "+id, func() bool {
		_, err := c.As(id, nodetest.Dealer).Submit(c.T.Context(), notes...)
		if err != nil && !nodetest.IsOutage(err) && fault.Code(err) != "disk_full" {
			c.T.Fatal(err)
		}
		return err == nil
	})
}

// A leader with a nearly full disk transfers leadership and rejects records until it has space again.
func TestLeaderLowOnDiskSpace(t *testing.T) {
	t.Parallel()
	c, disks := startWithFreeSpace(t)
	lead(c, "lyon")
	disks.set(mark-1, "lyon")
	c.Eventually("another leader", func() bool { id := c.Leader(); return id != "" && id != "lyon" })
	through(c, "turin", c.Readings(3)...)
	c.WaitAgreed() // replicated entries are still stored

	note := c.Reading(nodetest.NewVIN(), 10)
	wantDiskFull(c, "lyon", note)
	c.Eventually("the readiness check to report the full disk", func() bool {
		_, err := c.As("lyon", "").Get(t.Context(), "/readyz")
		return fault.Code(err) == "disk_full"
	})
	if _, err := c.As("lyon", nodetest.Dealer).Get(t.Context(), "/checkpoint"); err != nil {
		t.Errorf("the node no longer serves reads: %v", err)
	}
	for name, want := range map[string]float64{"milepost_disk_short": 1, "milepost_disk_least_bytes": mark, "milepost_disk_free_bytes": mark - 1} {
		if got := metric(c, "lyon", name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	if !c.Logged("lyon", "disk nearly full") {
		t.Error("the node did not log that its disk is nearly full")
	}

	disks.set(mark+mark/8, "lyon") // less than 25% above the minimum, so the state must not change
	c.Eventually("the new measurement of free space", func() bool { return c.Nodes["lyon"].Status().Disk.Free == mark+mark/8 })
	waitDiskShort(c, "lyon", true)
	disks.set(ample, "lyon")
	waitDiskShort(c, "lyon", false)
	through(c, "lyon", note)
}

// A follower with a nearly full disk rejects submissions but still replicates.
func TestFollowerLowOnDiskSpace(t *testing.T) {
	t.Parallel()
	c, disks := startWithFreeSpace(t)
	lead(c, "lyon")
	disks.set(mark-1, "leeds")
	waitDiskShort(c, "leeds", true)
	note := c.Reading(nodetest.NewVIN(), 10)
	wantDiskFull(c, "leeds", note)
	through(c, "turin", c.Readings(3)...)
	c.WaitAgreed()
	disks.set(ample, "leeds")
	waitDiskShort(c, "leeds", false)
	through(c, "leeds", note)
}

// If too few nodes have space for a quorum, the leader rejects records. No node stops, and writes resume once there
// is space.
func TestMajorityLowOnDiskSpace(t *testing.T) {
	t.Parallel()
	c, disks := startWithFreeSpace(t)
	lead(c, "lyon")
	before := c.Ack("turin", c.Readings(3)...)
	for _, ids := range [][]string{{"turin", "leeds"}, {"leeds", "mutual"}, c.IDs()} {
		disks.set(mark-1, ids...)
		note := c.Reading(nodetest.NewVIN(), 10)
		c.Eventually("a refusal", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := c.As("lyon", nodetest.Dealer).Submit(ctx, note)
			return fault.Code(err) == "disk_full"
		})
		if _, err := c.As("mutual", nodetest.Auditor).Receipt(t.Context(), before.Records[0].LeafHash); err != nil {
			t.Errorf("reads fail too: %v", err)
		}
		disks.set(ample, ids...)
		for _, id := range c.IDs() {
			c.Eventually(id+" being ready", func() bool { return len(c.Nodes[id].Status().NotReady) == 0 })
		}
		through(c, "lyon", note)
		c.WaitAgreed()
	}
	for _, id := range c.IDs() {
		if err := c.Nodes[id].Err(); err != nil {
			t.Errorf("%s stopped: %v", id, err)
		}
	}
}

// A leader stops when a database call hangs, and the others elect a new one.
func TestHangingDisk_Long(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"raft.db", "tree.db", "heads.db"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			var hang atomic.Pointer[chan struct{}] // closed to release the call
			ticks, stuckIn := make(chan time.Time), make(chan struct{}, 1)
			c := nodetest.Start(t, func(id string, cfg *node.Config) {
				if id != "lyon" {
					return
				}
				cfg.Hang(ticks, func(f string) {
					if let := hang.Load(); let != nil && f == file {
						select {
						case stuckIn <- struct{}{}:
						default:
						}
						<-*let
					}
				})
			})
			lead(c, "lyon")
			acked := map[string]uint64{}
			for _, r := range c.Ack("turin", c.Readings(3)...).Records {
				acked[r.LeafHash] = *r.Index
			}
			let := make(chan struct{})
			hang.Store(&let)
			note := c.Reading(nodetest.NewVIN(), 10)
			go func() { // triggers a write; the response is irrelevant
				ctx, cancel := context.WithTimeout(context.Background(), nodetest.Timeout)
				defer cancel()
				c.As("lyon", nodetest.OtherDealer).Submit(ctx, note)
			}()
			stuck := c.Nodes["lyon"]
			<-stuckIn
			for looking := true; looking; {
				select {
				case ticks <- time.Now():
				case <-stuck.Done():
					looking = false
				}
			}
			nodetest.WantCode(t, c.WaitStopped("lyon"), "disk_hangs") // Stop returns despite the hung call
			c.Ack("turin", note)
			c.WaitAgreed()
			for _, id := range c.IDs() {
				holds(c, id, acked)
			}
			// Once the disk responds, the node closes its files.
			hang.Store(nil)
			close(let)
			c.Eventually("the node to close its files", stuck.Released)
			c.StartNode("lyon")
			c.WaitAgreed()
			holds(c, "lyon", acked)
		})
	}
}

// wantDiskFull checks that a node refuses a record for lack of disk space.
func wantDiskFull(c *nodetest.Harness, id string, note []byte) {
	c.T.Helper()
	cl := c.As(id, nodetest.Dealer)
	resp, err := cl.Http.Post("https://"+cl.Address+"/v1/records", "text/plain", bytes.NewReader(note))
	nodetest.Must(c.T, err)
	nodetest.WantHTTPError(c.T, id, resp, http.StatusInsufficientStorage, "disk_full")
}
