package node_test

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node"
)

// A firm's network got other addresses while all nodes were down: no log entry
// says so, and without a leader there can be none. Each node is now where
// another one was.
func TestAllAddressesChanged(t *testing.T) {
	t.Parallel()
	c := startCluster(t, nil)
	c.ack("lyon", c.readings(1)...)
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
	clear(c.clients)
	for _, n := range nodes {
		c.run(n.ID)
	}
	for _, n := range nodes {
		c.ack(n.ID, c.readings(1)...)
	}
	c.agree()
}

// A leader hears the others by connections that it made itself. If nobody
// reaches it at its own address, another node comes to lead.
func TestALeaderThatNobodyReaches(t *testing.T) {
	t.Parallel()
	var port closablePort
	c := startCluster(t, func(id string, cfg *node.Config) {
		cfg.SightEvery(200 * time.Millisecond)
		cfg.Dial = port.dial
	})
	c.lead("lyon")
	entry, err := c.Cluster.Cluster.Node("lyon")
	must(t, err)
	port.close(entry.Address)
	c.eventually("another leader", func() bool {
		leader := c.Nodes["turin"].Status().Leader
		return slices.Contains([]string{"turin", "leeds"}, leader)
	})
	c.ack("leeds", c.readings(1)...)
	if !c.said("lyon", "most peers cannot reach this node") {
		t.Error("lyon does not say why it leads no more")
	}
}

// closablePort dials, but for an address that was closed, with the connections
// that there were.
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
