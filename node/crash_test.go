package node_test

import (
	"context"
	"fmt"
	mathrand "math/rand/v2"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/verify"
)

var voters = []string{"lyon", "turin", "leeds"}

// load runs clients that submit groups of readings to any node and retry until they are acknowledged.
type load struct {
	c     *nodetest.Harness
	acked atomic.Int64

	mu    sync.Mutex
	index map[[32]byte]uint64 // maps the leaf hash of each acknowledged record to its log index
	again int                 // number of resubmissions
}

// client sends n records of its own vehicles.
func (l *load) client(ctx context.Context, who, n int) error {
	r := mathrand.New(mathrand.NewPCG(uint64(who), 7))
	ids := []string{"lyon", "turin", "leeds", "mutual"}
	for sent := 0; sent < n; {
		bulk := make([][]byte, min(50+r.IntN(51), n-sent))
		for i := range bulk {
			bulk[i] = l.c.Reading(nodetest.VIN(who*100_000+(sent+i)%700), int64(1000+sent+i))
		}
		if err := l.deliver(ctx, r, ids, bulk); err != nil {
			return fmt.Errorf("client %d after %d records: %w", who, sent, err)
		}
		sent += len(bulk)
	}
	return nil
}

func (l *load) deliver(ctx context.Context, r *mathrand.Rand, ids []string, bulk [][]byte) error {
	for try := 0; ; try++ {
		once, cancel := context.WithTimeout(ctx, 10*time.Second)
		ans, err := l.c.As(ids[r.IntN(len(ids))], nodetest.Dealer).Submit(once, bulk...)
		cancel()
		if err == nil {
			return l.note(try, bulk, ans)
		}
		if ctx.Err() != nil || !nodetest.IsOutage(err) {
			return fmt.Errorf("%w (%s)", err, fault.Code(err))
		}
		nodetest.Pause(time.Duration(20+r.IntN(100)) * time.Millisecond)
	}
}

// note records an acknowledgement.
func (l *load) note(try int, bulk [][]byte, ans *client.SubmitAnswer) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if try > 0 {
		l.again++
	}
	for i, rec := range ans.Records {
		if rec.Status != "accepted" && rec.Status != "present" {
			return fmt.Errorf("record %d is %s: %+v", i, rec.Status, rec.Error)
		}
		hash := verify.LeafHash(bulk[i])
		if rec.LeafHash != verify.Hex(hash) || *rec.Index >= ans.Size {
			return fmt.Errorf("the outcome of record %d is %+v at tree size %d", i, rec, ans.Size)
		}
		l.index[hash] = *rec.Index
	}
	l.acked.Add(int64(len(bulk)))
	return nil
}

// The leader and then a follower are killed under load and restarted. Every node ends with the same tree, which
// holds each acknowledged record exactly once.
func TestKillLeaderThenFollower_Long(t *testing.T) {
	t.Parallel()
	started := time.Now()
	records, clients := 20_000, 8
	if nodetest.RaceEnabled || testing.Short() {
		records = 4_000
	}
	c := nodetest.New(t, nil)
	p := newProcesses(t, c.Cluster.Cluster)
	for _, n := range c.Cluster.Cluster.Nodes {
		nodetest.Must(t, p.start(n.ID))
	}
	w := &remote{c}
	w.leader()
	nodetest.Eventually(t, "admissions at all nodes", func() bool {
		for _, n := range c.Cluster.Cluster.Nodes {
			if w.status(n.ID) == nil {
				return false
			}
		}
		return true
	})

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	begun := time.Now()
	l := &load{c: c, index: map[[32]byte]uint64{}}
	var running sync.WaitGroup
	for i := range clients {
		running.Go(func() {
			if err := l.client(ctx, i, records/clients); err != nil {
				t.Error(err)
				cancel()
			}
		})
	}
	reach := func(part int) {
		t.Helper()
		for int(l.acked.Load()) < records*part/100 && ctx.Err() == nil {
			nodetest.Pause(time.Millisecond)
		}
	}
	reach(20)
	leader := w.leader()
	p.kill(leader)
	killed := time.Now()
	before := l.acked.Load()
	for l.acked.Load() < before+200 && ctx.Err() == nil {
		nodetest.Pause(time.Millisecond)
	}
	t.Logf("%s, the leader, was killed at %d records; 200 more were acknowledged after %v", leader, before, time.Since(killed).Round(time.Millisecond))
	nodetest.Must(t, p.start(leader))
	reach(50)
	w.caughtUp(ctx, leader)
	now := w.leader()
	victim := ""
	for _, id := range voters {
		if id != now && id != leader {
			victim = id
		}
	}
	p.kill(victim)
	t.Logf("%s, a follower, was killed at %d records", victim, l.acked.Load())
	reach(70)
	nodetest.Must(t, p.start(victim))
	running.Wait()
	if t.Failed() {
		return
	}
	t.Logf("%d records were acknowledged in %v, with %d resubmissions", l.acked.Load(), time.Since(begun).Round(time.Millisecond), l.again)

	// Every node still accepts records.
	for _, n := range c.Cluster.Cluster.Nodes {
		ans := c.Ack(n.ID, c.Reading(nodetest.NewVIN(), 5000))
		if ans.Records[0].Status != "accepted" {
			t.Errorf("at %s: %+v", n.ID, ans)
		}
	}
	w.oneSize()
	l.receipts()
	// Stop the nodes gracefully and inspect their disks.
	for _, id := range p.ids() {
		nodetest.Must(t, p.stop(id))
	}
	var first [32]byte
	for _, n := range c.Cluster.Cluster.Nodes {
		root := l.check(n.ID, records+4)
		if first == [32]byte{} {
			first = root
		}
		if root != first {
			t.Errorf("%s has the root %x, others have %x", n.ID, root[:4], first[:4])
		}
	}
	if !nodetest.RaceEnabled {
		rep, err := datadir.Audit(t.Context(), c.Cluster.Cluster.DataPath(leader), datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now()})
		nodetest.Must(t, err)
		if len(rep.Wrong) > 0 || !rep.Quorum {
			t.Errorf("the audit of %s finds %v", leader, rep.Wrong)
		}
	}
	t.Logf("the whole test took %v", time.Since(started).Round(time.Millisecond))
}

// receipts fetches the receipt of some records at every node and checks it.
func (l *load) receipts() {
	t := l.c.T
	policy := l.c.TrustPolicy()
	left := 25
	for hash, index := range l.index {
		if left--; left < 0 {
			return
		}
		for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
			data, err := l.c.As(id, "").Receipt(t.Context(), verify.Hex(hash))
			nodetest.Must(t, err)
			nodetest.CheckReceipt(t, policy, data, hash, index)
		}
	}
}

// check verifies that a node's tree holds each acknowledged record at its index, and otherwise only bootstrap
// records.
func (l *load) check(id string, records int) (root [32]byte) {
	t := l.c.T
	t.Helper()
	founding, err := cluster.ReadFounding(l.c.Cluster.Cluster.FoundingPath())
	nodetest.Must(t, err)
	tree, err := log.Open(filepath.Join(l.c.Cluster.Cluster.DataPath(id), "tree.db"), log.Config{ReadOnly: true})
	nodetest.Must(t, err)
	defer tree.Close()
	v := tree.View()
	defer v.Release()
	at := map[[32]byte]uint64{}
	seals := 0
	for i := range v.Size {
		_, _, seal, err := v.Place(i)
		nodetest.Must(t, err)
		if seal {
			seals++
			continue
		}
		hash, err := v.LeafHash(i)
		nodetest.Must(t, err)
		if old, twice := at[hash]; twice {
			t.Fatalf("%s has the same record at indices %d and %d", id, old, i)
		}
		at[hash] = i
	}
	for hash, index := range l.index {
		if got, there := at[hash]; !there || got != index {
			t.Fatalf("%s: the record acknowledged at index %d is at index %d (found: %v)", id, index, got, there)
		}
	}
	if want := records + len(founding.Notes); len(at) != want {
		t.Errorf("%s has %d records, want %d", id, len(at), want)
	}
	t.Logf("%s: %d records, %d seals", id, len(at), seals)
	return v.Root
}

// remote inspects nodes in other processes.
type remote struct{ *nodetest.Harness }

func (r *remote) status(id string) *client.Status {
	ctx, cancel := context.WithTimeout(r.T.Context(), time.Second)
	defer cancel()
	s, err := r.As(id, nodetest.Dealer).Status(ctx)
	if err != nil {
		return nil
	}
	return s
}

func (r *remote) leader() (leader string) {
	r.T.Helper()
	r.Eventually("a leader", func() bool {
		for _, id := range voters {
			if s := r.status(id); s != nil && s.Role == "leader" {
				leader = id
				return true
			}
		}
		return false
	})
	return leader
}

// caughtUp waits until a node reaches the leader's current position.
func (r *remote) caughtUp(ctx context.Context, id string) {
	r.T.Helper()
	want := uint64(0)
	r.Eventually(id+" catching up", func() bool {
		if want == 0 {
			if s := r.status(r.leader()); s != nil {
				want = s.TreeSize
			}
		}
		s := r.status(id)
		return s != nil && want > 0 && s.Published >= want || ctx.Err() != nil
	})
}

func (r *remote) oneSize() {
	r.T.Helper()
	r.Eventually("the same tree size on all nodes", func() bool {
		var size uint64
		for _, n := range r.Cluster.Cluster.Nodes {
			s := r.status(n.ID)
			if s == nil || size != 0 && s.TreeSize != size || s.Published != s.TreeSize {
				return false
			}
			size = s.TreeSize
		}
		return true
	})
}
