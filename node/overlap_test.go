package node_test

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/store/powertest"
)

// These tests check that overlapping steps reveal no result until all of them are durable.

// submitting sends a record in the background and delivers the result.
func submitting(c *nodetest.Harness, id string, note []byte) <-chan *client.SubmitAnswer {
	answered := make(chan *client.SubmitAnswer, 1)
	as := c.As(id, nodetest.Dealer)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), nodetest.Timeout)
		defer cancel()
		ans, err := as.Submit(ctx, note)
		if err != nil {
			c.T.Errorf("a record at %s: %v", id, err)
		}
		answered <- ans
	}()
	return answered
}

// A cosignature is computed while the tree is written, but released only afterwards. After a power failure in
// between, the node rebuilds the same tree.
func TestCosignatureWaitsForTheTree(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWith(t, embed.Config{LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] }}, nil)
	id := c.Cluster.Cluster.Nodes[0].ID
	c.StartNode(id)
	c.WaitReady()
	c.Ack(id, c.Readings(3)...)
	size, _ := c.WaitAgreed()

	held := make(chan struct{})
	letGo := sync.OnceFunc(func() { close(held) })
	t.Cleanup(letGo)
	nodetest.Must(t, powertest.Before(powertest.DB(c.Nodes[id].Stores()[datadir.TreeFile]), func() { <-held }))
	note := c.Reading(nodetest.NewVIN(), 50_000)
	answered := submitting(c, id, note)
	c.Eventually("a cosigned checkpoint that is ahead of the tree", func() bool { return c.Nodes[id].LastCosigned() > size })
	if st := c.Nodes[id].Status(); st.Published != size || st.TreeSize != size {
		t.Errorf("size %d and published %d, though nothing above %d is on disk", st.TreeSize, st.Published, size)
	}
	if head := c.Nodes[id].TellsOthers(); head > size {
		t.Errorf("the node announced a cosignature at size %d to its peers", head)
	}
	data := c.Cluster.Cluster.DataPath(id)
	nodetest.Must(t, os.CopyFS(data+".cut", os.DirFS(data))) // the state after a power failure
	select {
	case ans := <-answered:
		t.Fatalf("acknowledged before the tree is on disk: %+v", ans)
	default:
	}
	letGo()
	first := <-answered
	_, root := c.WaitAgreed()
	c.StopNode(id)

	nodetest.Must(t, os.Rename(data, data+".whole"))
	nodetest.Must(t, os.Rename(data+".cut", data))
	c.DeleteMarkers(id)
	cosigned, err := node.CosignedRoots(data)
	nodetest.Must(t, err)
	if got, ok := cosigned[first.Size]; !ok || got != root {
		t.Fatalf("the checkpoint of size %d is not recorded as cosigned", first.Size)
	}
	rep, err := datadir.Check(t.Context(), data, datadir.CheckOptions{Node: id})
	if err != nil || len(rep.Damage) > 0 || rep.Size != size {
		t.Fatalf("check after the power failure: %v, %+v", err, rep)
	}
	audit, err := datadir.Audit(t.Context(), data, datadir.AuditOptions{Now: time.Now()})
	if err != nil || len(audit.Wrong) > 0 || audit.Size != size || audit.Heads < len(cosigned) {
		t.Fatalf("audit after the power failure: %v, %+v", err, audit)
	}
	c.StartNode(id)
	c.WaitReady()
	if again := c.Ack(id, note).Records[0]; again.Status != "present" || *again.Index != *first.Records[0].Index {
		t.Errorf("the record is %+v, it was acknowledged as %+v", again, first.Records[0])
	}
	c.Ack(id, c.Reading(nodetest.NewVIN(), 60_000))
	c.StopNode(id)
	audit, err = datadir.Audit(t.Context(), data, datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now(), Temp: t.TempDir()})
	if err != nil || len(audit.Wrong) > 0 || !audit.Quorum {
		t.Errorf("%v, %+v", err, audit)
	}
}

// Followers store an entry while the leader is still writing it, but it is not committed until that write ends.
func TestNothingIsFinalBeforeTheLeaderHasStoredIt(t *testing.T) {
	t.Parallel()
	var held atomic.Pointer[chan struct{}]
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "lyon" {
			cfg.Hang(make(chan time.Time), func(file string) {
				if gate := held.Load(); gate != nil && file == datadir.LedgerFile {
					<-*gate
				}
			})
		}
	})
	lead(c, "lyon")
	c.Ack("lyon", c.Readings(3)...)
	size, _ := c.WaitAgreed()
	before, _ := c.Nodes["lyon"].Ledger()
	gate := make(chan struct{})
	letGo := sync.OnceFunc(func() { held.Store(nil); close(gate) })
	t.Cleanup(letGo)
	held.Store(&gate)
	answered := submitting(c, "lyon", c.Reading(nodetest.NewVIN(), 50_000))
	for _, id := range c.Followers() {
		c.Eventually(id+" to store the entry before the leader does", func() bool {
			last, _ := c.Nodes[id].Ledger()
			return last == before+1
		})
	}
	for range 10 { // gives Raft the chance to announce a commit
		time.Sleep(20 * time.Millisecond)
		for _, id := range c.IDs() {
			last, committed := c.Nodes[id].Ledger()
			if id == "lyon" && last != before || committed > before || c.Nodes[id].Status().TreeSize != size {
				t.Fatalf("%s has entry %d, commit index %d and %d leaves; previously the commit index was %d, with %d leaves",
					id, last, committed, c.Nodes[id].Status().TreeSize, before, size)
			}
		}
	}
	letGo()
	if ans := <-answered; ans == nil || ans.Records[0].Status != "accepted" {
		t.Errorf("%+v", ans)
	}
	c.WaitAgreed()
}
