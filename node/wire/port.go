package wire

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/fair"
)

// ALPN identifiers of the port's protocols.
const (
	ALPNRaft = "milepost-raft/1"
	ALPNHTTP = "http/1.1"
)

// Defaults of Config.
const (
	DefaultHandshakeTimeout = 5 * time.Second
	DefaultMaxPending       = 2048
	DefaultMaxConns         = 4096
	DefaultMaxPerHost       = 1536 // below MaxPending, so that one host cannot fill the queue
	DefaultMaxPerPeer       = 64
)

// Config sets a port's identity, access checks and limits.
type Config struct {
	Identity *certs.TLSIdentity

	// RaftPeer returns the ID of the node that may use a key for Raft. If it is nil, the port does not offer Raft.
	RaftPeer func(pin string) (nodeID string, ok bool)
	// PinsOf returns the keys expected at a Raft address, most likely first. There are several during a key
	// rotation.
	PinsOf func(addr raft.ServerAddress) []string
	// AlsoAt returns a fallback for a Raft address, or "". It may be nil.
	AlsoAt func(addr raft.ServerAddress) string
	// HTTPSPeer rejects HTTPS client keys, such as revoked ones. It may be nil, and is not called for anonymous
	// clients.
	HTTPSPeer func(pin string) error
	// Holder returns the owner of a key, for connection quotas. If it returns "", the client's address is used.
	Holder func(pin string) string
	// Advertise is the address that peers use for this node. It defaults to the listening address.
	Advertise string

	HandshakeTimeout time.Duration // time limit for a client's part of a handshake, and for a whole Dial
	MaxComputing     int           // handshakes computed concurrently; 0 selects half the cores
	MaxPending       int           // limit on unfinished handshakes; further connections wait in the kernel
	// MaxConns limits the total number of HTTPS connections. No key holder may use more connections than the port
	// has left.
	MaxConns   int
	MaxPerHost int // limit on HTTPS and pending connections per IPv4 address or IPv6 /64
	MaxPerPeer int // limit on incoming Raft connections per key

	// Dialer makes outgoing connections and WrapConn wraps each connection,
	// below TLS. Tests inject faults there.
	Dialer   func(ctx context.Context, network, addr string) (net.Conn, error)
	WrapConn func(net.Conn) net.Conn
	// Refused is called for each rejected incoming connection. The reason is full, timeout, tls or peer.
	Refused func(remote net.Addr, reason string, err error)
}

// Counters holds cumulative connection counts since Listen.
type Counters struct {
	Accepted       atomic.Uint64 // incoming connections
	Handshakes     atomic.Uint64 // incoming connections that were admitted
	Dialled        atomic.Uint64 // outgoing connections that completed the handshake
	RefusedFull    atomic.Uint64 // connection limit exceeded
	RefusedTimeout atomic.Uint64 // the handshake timed out
	RefusedTLS     atomic.Uint64 // the client lacked TLS 1.3, a common protocol or a usable certificate
	RefusedPeer    atomic.Uint64 // a Config callback rejected the client's key
}

// keepAlive detects a dead peer after 25 seconds: 10 idle seconds, then three probes 5 seconds apart.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 10 * time.Second, Interval: 5 * time.Second, Count: 3}

// Port is a node's listening TCP port, which carries both Raft and HTTPS.
type Port struct {
	Counters Counters

	cfg       Config
	listener  net.Listener
	self      atomic.Pointer[self]
	alpn      []string
	https     *connQueue
	computing chan struct{} // semaphore of CPU slots for handshakes
	pending   chan struct{} // semaphore for connections in their handshake
	closed    chan struct{}
	running   sync.WaitGroup // the accept loop and the handshakes

	mu     sync.Mutex // guards the fields below, and the fields of each link that are documented as guarded by it
	done   bool
	links  map[*link]struct{}
	pins   map[string]map[*link]struct{}
	hosts  map[netip.Prefix]int // number of pending and HTTPS connections per host
	served int                  // number of HTTPS connections
	shares map[string]int       // number of HTTPS connections per key holder
	raft   *RaftLayer           // nil while Raft is not running
}

// Listen opens a port at addr, host:port.
func Listen(addr string, cfg Config) (*Port, error) {
	if cfg.Identity == nil {
		return nil, fault.New("tls_key", "", "a port needs a TLS key")
	}
	setDefault(&cfg.HandshakeTimeout, DefaultHandshakeTimeout)
	setDefault(&cfg.MaxComputing, max(1, fair.Workers()/2))
	setDefault(&cfg.MaxPending, DefaultMaxPending)
	setDefault(&cfg.MaxConns, DefaultMaxConns)
	setDefault(&cfg.MaxPerHost, DefaultMaxPerHost)
	setDefault(&cfg.MaxPerPeer, DefaultMaxPerPeer)
	if cfg.Dialer == nil {
		cfg.Dialer = (&net.Dialer{KeepAliveConfig: keepAlive}).DialContext
	}
	if cfg.WrapConn == nil {
		cfg.WrapConn = func(c net.Conn) net.Conn { return c }
	}
	if cfg.AlsoAt == nil {
		cfg.AlsoAt = func(raft.ServerAddress) string { return "" }
	}
	if cfg.Holder == nil {
		cfg.Holder = func(string) string { return "" }
	}
	if cfg.Refused == nil {
		cfg.Refused = func(net.Addr, string, error) {}
	}
	listener, err := (&net.ListenConfig{KeepAliveConfig: keepAlive}).Listen(context.Background(), "tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("open the node's port: %w", err)
	}
	p := &Port{
		cfg:       cfg,
		listener:  listener,
		computing: make(chan struct{}, cfg.MaxComputing),
		pending:   make(chan struct{}, cfg.MaxPending),
		closed:    make(chan struct{}),
		links:     map[*link]struct{}{},
		pins:      map[string]map[*link]struct{}{},
		hosts:     map[netip.Prefix]int{},
		shares:    map[string]int{},
	}
	p.https = newConnQueue(listener.Addr())
	alpn := []string{ALPNHTTP}
	if cfg.RaftPeer != nil {
		alpn = []string{ALPNRaft, ALPNHTTP}
	}
	// A client that offers only unknown protocols fails the handshake. A client that offers none gets HTTP/1.1.
	p.alpn = alpn
	p.SetIdentity(cfg.Identity)
	p.running.Go(p.accept)
	return p, nil
}

// SetIdentity changes the TLS key for all new incoming and outgoing connections.
func (p *Port) SetIdentity(id *certs.TLSIdentity) {
	next := &self{identity: id, server: certs.ServerConfig(id, p.admits, p.alpn...)}
	if before := p.self.Load(); before != nil {
		next.former = before.identity
	}
	p.self.Store(next)
}

// self holds the port's TLS identity.
type self struct {
	identity *certs.TLSIdentity
	former   *certs.TLSIdentity // previous identity, or nil
	server   *tls.Config
}

func setDefault[T int | time.Duration](field *T, value T) {
	if *field <= 0 {
		*field = value
	}
}

// Addr returns the listening address.
func (p *Port) Addr() net.Addr { return p.listener.Addr() }

// HTTPS returns a listener for http.Server.Serve. It yields *tls.Conn values whose handshake is complete, and cannot
// be reopened once closed.
func (p *Port) HTTPS() net.Listener { return p.https }

// Conns counts the open HTTPS connections, and the Raft connections in both directions.
func (p *Port) Conns() (https, raft int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for l := range p.links {
		if l.layer != nil {
			raft++
		}
	}
	return p.served, raft
}

// CloseKey aborts every connection that uses the given key, and returns how many it aborted. The Config callbacks
// must already reject the key, or the peer could reconnect.
func (p *Port) CloseKey(pin string) int {
	p.mu.Lock()
	var links []*link
	for l := range p.pins[pin] {
		links = append(links, l)
	}
	p.mu.Unlock()
	for _, l := range links {
		l.abort()
	}
	return len(links)
}

// CloseStrangers closes incoming Raft connections whose key Config.RaftPeer no longer accepts. Outgoing connections
// stay open. The peer cannot send requests on those connections, and it needs them to learn that its key has been
// rotated.
func (p *Port) CloseStrangers() {
	p.mu.Lock()
	var links []*link
	for l := range p.links {
		if l.kind == raftPeer {
			links = append(links, l)
		}
	}
	p.mu.Unlock()
	for _, l := range links {
		if p.admits(l.pin, ALPNRaft) != nil {
			l.abort()
		}
	}
}

// Close closes the port and every connection, and waits for the handshakes
// to end. For a graceful shutdown, stop Raft and HTTP first.
func (p *Port) Close() error {
	p.mu.Lock()
	if p.done {
		p.mu.Unlock()
		return nil
	}
	p.done = true
	var links []*link
	for l := range p.links {
		links = append(links, l)
	}
	layer := p.raft
	p.mu.Unlock()
	close(p.closed)
	err := p.listener.Close()
	p.https.Close()
	if layer != nil {
		layer.Close()
	}
	for _, l := range links {
		l.Close()
	}
	p.running.Wait()
	if err != nil {
		return fmt.Errorf("close the node's port: %w", err)
	}
	return nil
}

// admits checks whether a key may use a protocol. It runs during the handshake and again after registration.
func (p *Port) admits(pin, alpn string) error {
	if alpn == ALPNRaft {
		if pin == "" {
			return fault.New("peer_unknown", "", "Raft connections require a TLS client key")
		}
		if _, ok := p.cfg.RaftPeer(pin); !ok {
			return fault.New("peer_unknown", "", "TLS key "+pin+" belongs to no node of this cluster")
		}
		return nil
	}
	if pin == "" || p.cfg.HTTPSPeer == nil {
		return nil
	}
	return p.cfg.HTTPSPeer(pin)
}

// connQueue is a net.Listener that receives its connections from the port.
type connQueue struct {
	addr   net.Addr
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newConnQueue(addr net.Addr) *connQueue {
	return &connQueue{addr: addr, conns: make(chan net.Conn), closed: make(chan struct{})}
}

// deliverConn passes c to Accept, or closes c if the listener is closed.
func (d *connQueue) deliverConn(c net.Conn) {
	select {
	case d.conns <- c:
	case <-d.closed:
		c.Close()
	}
}

func (d *connQueue) Accept() (net.Conn, error) {
	select {
	case c := <-d.conns:
		return c, nil
	case <-d.closed:
		return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: d.addr, Err: net.ErrClosed}
	}
}

func (d *connQueue) Addr() net.Addr { return d.addr }

func (d *connQueue) Close() error {
	d.once.Do(func() { close(d.closed) })
	return nil
}
