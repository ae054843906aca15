package node_test

import (
	"context"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/wire"
)

// hangingTransfers is a transport on which requests to take over leadership hang until the transport is closed.
type hangingTransfers struct {
	wire.RaftTransport
	enabled *atomic.Bool
	closed  context.Context
	close   context.CancelFunc
}

func (h hangingTransfers) TimeoutNow(id raft.ServerID, at raft.ServerAddress,
	req *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	if h.enabled.Load() {
		<-h.closed.Done()
	}
	return h.RaftTransport.TimeoutNow(id, at, req, resp)
}

func (h hangingTransfers) Close() error {
	h.close()
	return h.RaftTransport.Close()
}

// While a stuck transfer blocks writes, neither the leader nor its followers are ready. The log then recovers.
func TestReadinessFollowsAStuckTransfer(t *testing.T) {
	t.Parallel()
	var hang atomic.Bool
	c := nodetest.Start(t, func(_ string, cfg *node.Config) {
		cfg.SightEvery(100 * time.Millisecond)
		cfg.Lie(node.Lies{Transport: func(inner raft.Transport) raft.Transport {
			closed, cancel := context.WithCancel(t.Context())
			return hangingTransfers{inner.(wire.RaftTransport), &hang, closed, cancel}
		}})
	})
	lead(c, "lyon")
	c.Ack("lyon", c.Readings(1)...)
	hang.Store(true)
	go c.Nodes["lyon"].LeadershipTo("turin")
	c.Eventually("the leader and a follower to be unready", func() bool {
		return metric(c, "lyon", "milepost_ready") == 0 && metric(c, "leeds", "milepost_ready") == 0 &&
			c.Nodes["lyon"].Leads()
	})
	c.Ack("leeds", c.Readings(1)...)
	hang.Store(false)
	lead(c, "lyon")
	c.Ack("lyon", c.Readings(1)...)
	for _, id := range c.IDs() {
		c.Eventually(id+" to be ready", func() bool { return metric(c, id, "milepost_ready") == 1 })
	}
}

// The leader sends entries while it is still writing them, so a crash can leave it behind its followers.
func TestLeaderCrashesBeforeStoringASentEntry(t *testing.T) {
	t.Parallel()
	var block atomic.Bool
	blocked, unblock := context.WithCancel(t.Context())
	defer unblock()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Hang(make(chan time.Time), func(file string) {
			if id == "lyon" && file == datadir.LedgerFile && block.Load() {
				<-blocked.Done()
			}
		})
	})
	lead(c, "lyon")
	c.Ack("lyon", c.Readings(3)...)
	c.WaitAgreed()
	before, _ := c.Nodes["lyon"].Ledger()
	followers, note := c.Followers(), c.Reading(nodetest.NewVIN(), 50_000)
	block.Store(true)
	go c.As("lyon", nodetest.Dealer).Submit(blocked, note)
	c.Eventually("a follower to store the entry", func() bool {
		return slices.ContainsFunc(followers, func(id string) bool {
			last, _ := c.Nodes[id].Ledger()
			return last > before
		})
	})

	data, markPath := c.Cluster.Cluster.DataPath("lyon"), c.Cluster.Cluster.ReachedPath("lyon")
	nodetest.Must(t, os.CopyFS(data+".crash", os.DirFS(data)))
	mark, err := os.ReadFile(markPath)
	nodetest.Must(t, err)
	for _, id := range followers {
		c.StopNode(id)
	}
	unblock()
	c.StopNode("lyon")
	nodetest.Must(t, os.RemoveAll(data))
	nodetest.Must(t, os.Rename(data+".crash", data))
	c.DeleteMarkers("lyon")
	nodetest.Must(t, os.WriteFile(markPath, mark, 0o600))

	for _, id := range append([]string{"lyon"}, followers...) {
		c.StartNode(id)
	}
	c.WaitReady()
	c.Ack("lyon", note)
	c.WaitAgreed()
}
