package node_test

import (
	"context"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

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
	c := startCluster(t, func(_ string, cfg *node.Config) {
		cfg.SightEvery(100 * time.Millisecond)
		cfg.Lie(node.Lies{Transport: func(inner raft.Transport) raft.Transport {
			closed, cancel := context.WithCancel(t.Context())
			return hangingTransfers{inner.(wire.RaftTransport), &hang, closed, cancel}
		}})
	})
	c.lead("lyon")
	c.ack("lyon", c.readings(1)...)
	hang.Store(true)
	go c.Nodes["lyon"].LeadershipTo("turin")
	c.eventually("the leader and a follower to be unready", func() bool {
		return c.metric("lyon", "milepost_ready") == 0 && c.metric("leeds", "milepost_ready") == 0 &&
			c.Nodes["lyon"].Leads()
	})
	c.ack("leeds", c.readings(1)...)
	hang.Store(false)
	c.lead("lyon")
	c.ack("lyon", c.readings(1)...)
	for _, id := range c.IDs() {
		c.eventually(id+" to be ready", func() bool { return c.metric(id, "milepost_ready") == 1 })
	}
}

// The leader sends entries while it is still writing them, so a crash can leave it behind its followers.
func TestLeaderCrashesBeforeStoringASentEntry(t *testing.T) {
	t.Parallel()
	var block atomic.Bool
	blocked, unblock := context.WithCancel(t.Context())
	defer unblock()
	c := startCluster(t, func(id string, cfg *node.Config) {
		cfg.Hang(make(chan time.Time), func(file string) {
			if id == "lyon" && file == datadir.LedgerFile && block.Load() {
				<-blocked.Done()
			}
		})
	})
	c.lead("lyon")
	c.ack("lyon", c.readings(3)...)
	c.agree()
	before, _ := c.Nodes["lyon"].Ledger()
	followers, note := c.followers(), c.reading(newVIN(), 50_000)
	block.Store(true)
	go c.as("lyon", dealer).Submit(blocked, note)
	c.eventually("a follower to store the entry", func() bool {
		return slices.ContainsFunc(followers, func(id string) bool {
			last, _ := c.Nodes[id].Ledger()
			return last > before
		})
	})

	data, markPath := c.Cluster.Cluster.DataPath("lyon"), c.Cluster.Cluster.ReachedPath("lyon")
	must(t, os.CopyFS(data+".crash", os.DirFS(data)))
	mark, err := os.ReadFile(markPath)
	must(t, err)
	for _, id := range followers {
		c.StopNode(id)
	}
	unblock()
	c.StopNode("lyon")
	must(t, os.RemoveAll(data))
	must(t, os.Rename(data+".crash", data))
	must(t, os.WriteFile(markPath, mark, 0o600))

	for _, id := range append([]string{"lyon"}, followers...) {
		c.run(id)
	}
	c.ready()
	c.ack("lyon", note)
	c.agree()
}
