package node_test

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/store/powertest"
	"github.com/milepost-log/milepost/verify"
)

// Power fails at arbitrary points during writes to the three databases, leaving any subset of the unsynced data. The
// databases still open and agree, every acknowledged record and released cosignature survives, and the node
// restarts.
func TestPowerLoss_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWith(t, embed.Config{LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] }}, nil)
	id := c.Cluster.Cluster.Nodes[0].ID
	c.StartNode(id)
	c.WaitReady()
	var trace powertest.Trace
	dbs := map[string]*bolt.DB{}
	for name, store := range c.Nodes[id].Stores() {
		dbs[name] = powertest.DB(store)
	}
	nodetest.Must(t, trace.Watch(dbs))
	type promise struct {
		from  int // position in the trace from which the promise must hold
		notes map[string]uint64
		head  *verify.Checkpoint
	}
	var promises []promise
	r := rand.New(rand.NewPCG(3, 4))
	first := trace.Mark()
	for i := range 12 {
		if i%4 == 3 {
			nodetest.Must(t, c.Nodes[id].FlushTree())
		}
		ans := c.Ack(id, c.Readings(1+r.IntN(40))...)
		p := promise{from: trace.Mark(), notes: map[string]uint64{}}
		for _, a := range ans.Records {
			p.notes[a.LeafHash] = *a.Index
		}
		var err error
		p.head, err = verify.ParseCheckpointText(ans.Checkpoint)
		nodetest.Must(t, err)
		promises = append(promises, p)
	}
	c.StopNode(id)
	nodetest.Must(t, trace.Check())

	data := c.Cluster.Cluster.DataPath(id)
	nodetest.Must(t, os.Rename(data, data+".whole"))
	images := 40
	if testing.Short() {
		images = 10
	}
	moments := r.Perm(trace.Len() - first)[:images]
	for i, at := range moments {
		n, loss := first+at+1, powertest.Sectors
		if i%2 == 0 {
			loss = powertest.Loss(i/2) % powertest.Losses
		}
		where := fmt.Sprintf("event %d of %d, loss %d", n, trace.Len(), loss)
		nodetest.Must(t, os.Mkdir(data, 0o700))
		paths := map[string]string{}
		for name := range dbs {
			paths[name] = filepath.Join(data, name)
		}
		nodetest.Must(t, trace.Leave(n, loss, r, paths))
		rep, err := datadir.Check(t.Context(), data, datadir.CheckOptions{Node: id})
		if err != nil || len(rep.Damage) > 0 {
			t.Fatalf("%s: %v, %+v", where, err, rep)
		}
		tree, err := log.Open(filepath.Join(data, "tree.db"), log.Config{ReadOnly: true})
		nodetest.Must(t, err)
		v := tree.View()
		cosigned, err := node.CosignedRoots(data)
		nodetest.Must(t, err)
		for _, p := range promises {
			if p.from > n {
				continue
			}
			for leaf, want := range p.notes {
				raw, err := hex.DecodeString(leaf)
				nodetest.Must(t, err)
				if got, ok, err := v.Find([32]byte(raw)); err != nil || !ok || got != want {
					t.Fatalf("%s: a record acknowledged at index %d is at %d (%v, %v)", where, want, got, ok, err)
				}
			}
			if root, ok := cosigned[p.head.Size]; !ok || root != p.head.Root {
				t.Fatalf("%s: the node has lost the checkpoint of size %d (%v)", where, p.head.Size, ok)
			}
		}
		v.Release()
		nodetest.Must(t, tree.Close())
		if i < 2 {
			// Delete the marker, because it records progress that was made after the simulated failure.
			c.DeleteMarkers(id)
			c.StartNode(id)
			c.WaitReady()
			c.Ack(id, c.Reading(nodetest.NewVIN(), 50_000))
			c.StopNode(id)
			rep, err := datadir.Audit(t.Context(), data, datadir.AuditOptions{Policy: c.TrustPolicy(), Now: time.Now(), Temp: t.TempDir()})
			if err != nil || len(rep.Wrong) > 0 || !rep.Quorum {
				t.Fatalf("%s: %v, %+v", where, err, rep)
			}
		}
		nodetest.Must(t, os.RemoveAll(data))
	}
	t.Logf("tested %d of %d failure points against %d promises", len(moments), trace.Len()-first, len(promises))
}
