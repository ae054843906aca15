package wire

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/reach"
)

// welcomed is the byte with which the server confirms that it has accepted the client's key. In TLS 1.3 the client
// finishes its handshake first, so a rejection would otherwise only appear on a later request.
const welcomed = 0x01

// stall is how long data on a Raft connection may stay unacknowledged. It is longer than store.DefaultMaxWait, because
// a follower can stop reading for that long.
const stall = 15 * time.Second

// maxMessage limits the size of a Raft request or response, measured as the bytes read between two writes. A
// legitimate request has at most four entries, which total about 1.3 MB.
const maxMessage = 8 << 20

// RaftLayer is the raft.StreamLayer of a port. Its connections have the type *RaftConn.
type RaftLayer struct {
	*connQueue
	port *Port
}

var _ raft.StreamLayer = (*RaftLayer)(nil)

// RaftConn is a connection with a node of the cluster.
type RaftConn struct {
	*tls.Conn
	NodeID string // the peer's ID from Config.RaftPeer; "" for an outgoing connection
	Pin    string
	layer  *RaftLayer
	taken  atomic.Int64 // bytes read since the last write
}

// Read fails with code too_large on an oversized message, which Raft would otherwise buffer in full. After the layer
// is closed it returns io.EOF, so that Raft does not log a shutdown as an error.
func (c *RaftConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err != nil && c.layer.ended() {
		err = io.EOF
	}
	if c.taken.Add(int64(n)) > maxMessage {
		return 0, fault.New("too_large", "", fmt.Sprintf("a Raft message exceeds %d bytes", maxMessage))
	}
	return n, err
}

func (c *RaftConn) Write(b []byte) (int, error) {
	c.taken.Store(0)
	return c.Conn.Write(b)
}

// Raft returns a new stream layer and closes the previous one. Each restart of Raft needs a new layer, because
// raft.NetworkTransport closes its layer permanently.
func (p *Port) Raft() *RaftLayer {
	addr := p.listener.Addr()
	if p.cfg.Advertise != "" {
		addr = advertised(p.cfg.Advertise)
	}
	layer := &RaftLayer{connQueue: newConnQueue(addr), port: p}
	p.mu.Lock()
	before := p.raft
	p.raft = layer
	done := p.done
	p.mu.Unlock()
	if before != nil {
		before.Close()
	}
	if done {
		layer.Close()
	}
	return layer
}

type advertised string

func (a advertised) Network() string { return "tcp" }
func (a advertised) String() string  { return string(a) }

// Close closes the layer and all its connections, including those in use.
func (r *RaftLayer) Close() error {
	r.connQueue.Close()
	p := r.port
	p.mu.Lock()
	if p.raft == r {
		p.raft = nil
	}
	var links []*link
	for l := range p.links {
		if l.layer == r {
			links = append(links, l)
		}
	}
	p.mu.Unlock()
	for _, l := range links {
		l.Close()
	}
	return nil
}

func (r *RaftLayer) ended() bool {
	select {
	case <-r.closed:
		return true
	default:
		return false
	}
}

// Dial connects to the node at an address, and returns once each end has accepted the other's key. Config.PinsOf
// must return the node's key. Codes: peer_unknown, wrong_server_key, peer_refused, peer_unavailable, tls_protocol.
func (r *RaftLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	p := r.port
	var pins []string
	if p.cfg.PinsOf != nil {
		pins = p.cfg.PinsOf(address)
	}
	if len(pins) == 0 {
		return nil, fault.New("peer_unknown", string(address), "no TLS key is known for this address")
	}
	ctx, cancel := context.WithCancel(context.Background())
	if timeout > 0 {
		ctx, cancel = context.WithTimeout(ctx, timeout)
	}
	defer cancel()
	var conn *tls.Conn
	var pin string
	var err error
	self := p.self.Load()
	also := p.cfg.AlsoAt(address)
	dial := func(own *certs.TLSIdentity) (*tls.Conn, error) {
		return reach.Either(ctx, string(address), also, func(ctx context.Context, at string) (*tls.Conn, error) {
			return p.dial(ctx, at, pin, own, ALPNRaft, r)
		})
	}
	for _, pin = range pins {
		conn, err = dial(self.identity)
		if fault.Code(err) == "peer_refused" && self.former != nil {
			// Try again with this node's previous key. If this node is the leader, the peer can learn of the new key
			// only through this connection.
			conn, err = dial(self.former)
		}
		if fault.Code(err) != "wrong_server_key" {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	if !slices.Contains(p.cfg.PinsOf(address), pin) {
		conn.Close()
		return nil, fault.New("peer_unknown", string(address), "the peer's TLS key changed during the handshake")
	}
	return &RaftConn{Conn: conn, Pin: pin, layer: r}, nil
}

// Dial opens an HTTPS connection to the node at addr, whose key must be pin. If the peer rejects this node's key,
// the error only appears on the first read.
func (p *Port) Dial(ctx context.Context, addr, pin string) (net.Conn, error) {
	conn, err := p.dial(ctx, addr, pin, p.self.Load().identity, ALPNHTTP, nil)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

func (p *Port) dial(ctx context.Context, addr, pin string, own *certs.TLSIdentity, alpn string, layer *RaftLayer) (conn *tls.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.HandshakeTimeout)
	defer cancel()
	raw, err := p.cfg.Dialer(ctx, "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", addr, err)
	}
	l, err := p.open(raw, dialled)
	if err != nil {
		raw.Close()
		return nil, fmt.Errorf("dial %s: %w", addr, err)
	}
	defer func() {
		if err != nil {
			l.Close()
		}
	}()
	if err := p.identify(l, dialled, pin, layer); err != nil {
		return nil, fmt.Errorf("dial %s: %w", addr, err)
	}
	deadline, _ := ctx.Deadline()
	l.SetDeadline(deadline)
	conn = tls.Client(l, certs.ClientConfig(own, pin, alpn))
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, dialError(addr, err)
	}
	if layer != nil {
		setUserTimeout(raw)
		var b [1]byte
		if _, err := io.ReadFull(conn, b[:]); err != nil {
			return nil, dialError(addr, err)
		}
		if b[0] != welcomed {
			return nil, fault.New("tls_protocol", addr, "the peer uses a different version of the Raft protocol")
		}
	}
	p.Counters.Dialled.Add(1)
	return conn, l.SetDeadline(time.Time{})
}

// dialError distinguishes a rejection by the peer from a network failure.
func dialError(addr string, err error) error {
	var op *net.OpError
	switch {
	case errors.As(err, &op) && op.Op == "remote error" && strings.HasSuffix(err.Error(), "no application protocol"):
		return fault.New("tls_protocol", addr, "the peer does not offer this protocol").Because(err)
	case errors.As(err, &op) && op.Op == "remote error": // crypto/tls reports a TLS alert in this form
		return fault.New("peer_refused", addr, "the peer rejected this node's TLS key").Because(err).
			WithHint("check that the other node's records or cluster.toml hold this node's current TLS key")
	case errors.Is(err, io.EOF):
		return fault.New("peer_unavailable", addr, "Raft is not running on the peer").Because(err)
	case fault.Code(err) != "internal":
		return fault.New(fault.Code(err), addr, "the server is not the expected node").Because(err)
	}
	return fmt.Errorf("handshake with %s: %w", addr, err)
}

// welcome confirms to the peer that its key was accepted.
func (r *RaftLayer) welcome(conn *tls.Conn, l *link, pin string) (net.Conn, error) {
	setUserTimeout(l.raw)
	id, _ := r.port.cfg.RaftPeer(pin)
	l.SetDeadline(time.Now().Add(r.port.cfg.HandshakeTimeout))
	if _, err := conn.Write([]byte{welcomed}); err != nil {
		return nil, err
	}
	return &RaftConn{Conn: conn, NodeID: id, Pin: pin, layer: r}, l.SetDeadline(time.Time{})
}
