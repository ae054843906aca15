package node_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// heldAnswers delays the responses from one address until they are released.
type heldAnswers struct {
	from string
	gate atomic.Pointer[chan struct{}] // closed to release them; nil while none are held
}

func (h *heldAnswers) hold() (letGo func()) {
	gate := make(chan struct{})
	h.gate.Store(&gate)
	return func() { h.gate.Store(nil); close(gate) }
}

func (h *heldAnswers) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, addr)
	if err == nil && addr == h.from {
		conn = heldConn{conn, h}
	}
	return conn, err
}

type heldConn struct {
	net.Conn
	held *heldAnswers
}

func (c heldConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if gate := c.held.gate.Load(); gate != nil {
		<-*gate
	}
	return n, err
}

// A follower rejects an entry while more are being sent, and later receives them all from the same leader. With
// pipelining enabled, each round has a 50% chance of stalling replication permanently.
func TestAFollowerThatRefusesGetsTheRest(t *testing.T) {
	t.Parallel()
	answers := &heldAnswers{}
	var behind atomic.Bool // sets turin's clock back, so that it rejects new entries
	c := nodetest.New(t, func(id string, cfg *node.Config) {
		if id != "turin" {
			cfg.Dial = answers.dial
			return
		}
		cfg.Now = func() time.Time {
			if behind.Load() {
				return time.Now().Add(-time.Hour)
			}
			return time.Now()
		}
	})
	entry, err := c.Cluster.Cluster.Node("turin")
	nodetest.Must(t, err)
	answers.from = entry.Address
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	lead(c, "lyon")
	lyon, turin := c.Nodes["lyon"], c.Nodes["turin"]
	for range 10 {
		refused := metric(c, "turin", "milepost_refused_entries_total")
		letGo := answers.hold()
		behind.Store(true)
		for range 3 {
			if _, err := lyon.Force(time.Now(), c.Reading(nodetest.NewVIN(), 50_000)); err != nil {
				t.Errorf("without turin: %v", err)
			}
		}
		letGo()
		c.Eventually("turin refusing an entry", func() bool { return metric(c, "turin", "milepost_refused_entries_total") > refused })
		behind.Store(false)
		c.Eventually("turin having all entries", func() bool {
			last, _ := lyon.Ledger()
			now, _ := turin.Ledger()
			return now == last
		})
	}
}
