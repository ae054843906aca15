package node_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/verify"
)

// forkTransport sends some followers a different batch with the same Raft index and term.
type forkTransport struct {
	*raft.NetworkTransport
	fork *atomic.Pointer[fork]
}

// fork defines which followers receive the forged batch instead of the real one.
type fork struct {
	marker      []byte // bytes of the true batch
	other       []byte
	to          map[raft.ServerID]bool
	told, spoke atomic.Int32 // times that the forged and the real batch were sent
}

func (f *forkTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	lie := f.fork.Load()
	copied := *args
	copied.Entries = nil
	for _, e := range args.Entries {
		if lie != nil && bytes.Contains(e.Data, lie.marker) {
			if lie.to[id] {
				doctored := *e
				doctored.Data = lie.other
				e = &doctored
				lie.told.Add(1)
			} else {
				lie.spoke.Add(1)
			}
		}
		copied.Entries = append(copied.Entries, e)
	}
	return f.NetworkTransport.AppendEntries(id, target, &copied, resp)
}

func (f *forkTransport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// A leader that sends different batches to different followers cannot get a three-of-four quorum for both trees. The
// honest nodes stop with evidence once they compare checkpoints.
func TestForkedLeader(t *testing.T) {
	t.Parallel()
	var lies atomic.Pointer[fork]
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "lyon" {
			cfg.Lie(node.Lies{Transport: func(tr raft.Transport) raft.Transport {
				return &forkTransport{tr.(*raft.NetworkTransport), &lies}
			}, Rounds: func() bool { return lies.Load() == nil }})
		}
	})
	lead(c, "lyon")
	c.Ack("lyon", c.Readings(3)...)
	before, _ := c.WaitAgreed()

	car := nodetest.NewVIN()
	truth, other := c.Reading(car, 180_000), c.Reading(car, 80_000)
	now := time.Now()
	lie := &fork{marker: truth, other: node.EncodeBatch(now, other), to: map[raft.ServerID]bool{"leeds": true, "mutual": true}}
	lies.Store(lie)
	if _, err := c.Nodes["lyon"].Force(now, truth); err != nil {
		t.Fatal(err)
	}
	c.Eventually("the batch at all nodes", func() bool {
		for _, n := range c.Nodes {
			if size, _ := n.TreeHead(); size != before+2 {
				return false
			}
		}
		return true
	})
	if lie.told.Load() == 0 || lie.spoke.Load() == 0 {
		t.Fatal("the leader did not send both the forged and the real batch")
	}
	size, rootA := c.Nodes["turin"].TreeHead()
	_, rootB := c.Nodes["leeds"].TreeHead()
	if rootA == rootB {
		t.Fatal("both sides have the same tree")
	}

	// The dishonest leader signs both checkpoints. It asks each node to cosign the matching one, and then the other.
	side := map[string][32]byte{"turin": rootA, "leeds": rootB, "mutual": rootB}
	crossed := map[string][32]byte{"turin": rootB, "leeds": rootA, "mutual": rootA}
	signed := map[[32]byte]int{rootA: 1, rootB: 1}
	for i, roots := range []map[string][32]byte{side, crossed} {
		var mu sync.Mutex
		var asking sync.WaitGroup
		for to, root := range roots {
			asking.Go(func() {
				_, err := askCosign(c, "lyon", to, c.Checkpoint(size, root, "lyon"), c.Nodes[to].Consistency)
				// A node may already have detected the fork and stopped.
				if i == 0 && err != nil && !nodetest.IsOutage(err) || i == 1 && err == nil {
					t.Errorf("cosigning request to %s for root %s: %v", to, verify.Hex(root)[:8], err)
				}
				if err == nil {
					mu.Lock()
					signed[root]++
					mu.Unlock()
				}
			})
		}
		asking.Wait()
	}
	if signed[rootA] > 2 || signed[rootB] > 3 {
		t.Errorf("cosignatures: %v", signed)
	}
	for _, id := range []string{"turin", "leeds", "mutual"} {
		var found *node.Contradiction
		if err := c.WaitStopped(id); !errors.As(err, &found) {
			t.Errorf("%s stopped with %v", id, err)
			continue
		}
		if found.Size != size {
			t.Errorf("%s has evidence of size %d", id, found.Size)
		}
		if !slices.Contains(strings.Fields(found.SignedBy), "lyon") {
			t.Errorf("%s names %s", id, found.SignedBy)
		}
		checkEvidence(c, found)
	}
}
