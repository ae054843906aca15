package node_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// All nodes swap addresses while they are down. They must elect a leader without any log entry about the change.
func TestAllAddressesChanged(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("lyon", c.Readings(1)...)
	c.Stop()
	nodes := c.Cluster.Cluster.Nodes
	first := nodes[0].Address
	for i := range nodes {
		next := first
		if i+1 < len(nodes) {
			next = nodes[i+1].Address
		}
		nodes[i].Address = next
	}
	clear(c.Clients)
	for _, n := range nodes {
		c.StartNode(n.ID)
	}
	for _, n := range nodes {
		c.Ack(n.ID, c.Readings(1)...)
	}
	c.WaitAgreed()
}

// A leader that can connect to its peers but is unreachable itself transfers leadership.
func TestUnreachableLeaderStepsDown(t *testing.T) {
	t.Parallel()
	var port closablePort
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.SightEvery(200 * time.Millisecond)
		cfg.Dial = port.dial
	})
	lead(c, "lyon")
	entry, err := c.Cluster.Cluster.Node("lyon")
	nodetest.Must(t, err)
	port.close(entry.Address)
	c.Eventually("another leader", func() bool {
		leader := c.Nodes["turin"].Status().Leader
		return slices.Contains([]string{"turin", "leeds"}, leader)
	})
	c.Ack("leeds", c.Readings(1)...)
	if !c.Logged("lyon", "most peers cannot reach this node") {
		t.Error("lyon did not log why it gave up leadership")
	}
}

// closablePort is a dialer that can block an address and close its existing connections.
type closablePort struct {
	mu     sync.Mutex
	closed string
	conns  map[string][]net.Conn // by address
}

func (p *closablePort) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil && address == p.closed {
		conn.Close()
		return nil, errors.New("connection refused")
	}
	if p.conns == nil {
		p.conns = map[string][]net.Conn{}
	}
	p.conns[address] = append(p.conns[address], conn)
	return conn, err
}

func (p *closablePort) close(address string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = address
	for _, conn := range p.conns[address] {
		if conn != nil {
			conn.Close()
		}
	}
}
