package wire

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"
)

// maxHandshake limits the total duration of a handshake, including waits for a CPU slot.
const maxHandshake = 30 * time.Second

// link tracks one TCP connection. It sits below TLS, because http.Server needs an unwrapped *tls.Conn.
type link struct {
	net.Conn // the connection returned by Config.WrapConn
	raw      net.Conn
	port     *Port
	once     sync.Once

	turn *turn // not nil during the handshake of an incoming connection

	// The following fields are guarded by port.mu.
	kind  kind
	host  netip.Prefix
	pin   string     // the peer's key, "" while unknown
	share string     // key holder or address whose HTTPS quota this connection counts against
	layer *RaftLayer // for a Raft connection, the stream layer that owns it
}

type kind int

const (
	dialled  kind = iota
	pending       // an incoming connection whose handshake is not complete
	served        // an incoming HTTPS connection
	raftPeer      // an incoming Raft connection
)

var errFull = errors.New("too many connections")

// open registers a connection. It fails if the port is closed or the remote host has too many incoming connections.
func (p *Port) open(raw net.Conn, k kind) (*link, error) {
	l := &link{Conn: p.cfg.WrapConn(raw), raw: raw, port: p, kind: k}
	if k == pending {
		l.host = hostOf(raw.RemoteAddr())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.done {
		return nil, net.ErrClosed
	}
	if k == pending {
		if p.hosts[l.host] >= p.cfg.MaxPerHost {
			return nil, fmt.Errorf("%w: %d from %s", errFull, p.cfg.MaxPerHost, l.host)
		}
		p.hosts[l.host]++
	}
	p.links[l] = struct{}{}
	return l, nil
}

// identify records a link's peer and protocol, and enforces the corresponding limits.
func (p *Port) identify(l *link, k kind, pin string, layer *RaftLayer) error {
	share := l.host.String()
	if pin != "" && k == served {
		if who := p.cfg.Holder(pin); who != "" {
			share = who
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.links[l]; !ok || layer != nil && layer.ended() {
		return net.ErrClosed
	}
	switch k {
	case served:
		// Refuse the connection if its key holder already uses at least as many connections as the port has left.
		// Each of n busy holders then gets about 1/(n+1) of the connections, which leaves some for a new client.
		if own := p.shares[share]; own >= p.cfg.MaxConns-p.served {
			return fmt.Errorf("%w: %d HTTPS connections from %s, %d in total", errFull, own, share, p.served)
		}
		p.served++
		p.shares[share]++
		l.share = share
	case raftPeer:
		n := 0
		for other := range p.pins[pin] {
			if other.kind == raftPeer {
				n++
			}
		}
		if n >= p.cfg.MaxPerPeer {
			return fmt.Errorf("%w: %d Raft connections from one peer", errFull, n)
		}
		p.leaveHost(l) // the per-host limit does not apply to Raft peers
	}
	l.kind, l.pin, l.layer = k, pin, layer
	if pin != "" {
		if p.pins[pin] == nil {
			p.pins[pin] = map[*link]struct{}{}
		}
		p.pins[pin][l] = struct{}{}
	}
	return nil
}

// forget removes a connection that Port.open and Port.identify registered.
func (p *Port) forget(l *link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.links, l)
	if l.kind == served {
		p.served--
		if p.shares[l.share]--; p.shares[l.share] <= 0 {
			delete(p.shares, l.share)
		}
	}
	if l.kind == served || l.kind == pending {
		p.leaveHost(l)
	}
	if l.pin != "" {
		delete(p.pins[l.pin], l)
		if len(p.pins[l.pin]) == 0 {
			delete(p.pins, l.pin)
		}
	}
}

// leaveHost removes a link from its host's count. The caller holds mu.
func (p *Port) leaveHost(l *link) {
	if p.hosts[l.host]--; p.hosts[l.host] <= 0 {
		delete(p.hosts, l.host)
	}
}

func hostOf(addr net.Addr) netip.Prefix {
	ap, err := netip.ParseAddrPort(addr.String())
	if err != nil {
		return netip.Prefix{}
	}
	return Host(ap.Addr())
}

// Host is the range of addresses that counts as one client: the address
// itself, or for IPv6 its /64.
func Host(ip netip.Addr) netip.Prefix {
	ip = ip.Unmap().WithZone("")
	bits := 64 // a subscriber usually controls a whole /64
	if ip.Is4() {
		bits = 32
	}
	prefix, _ := ip.Prefix(bits)
	return prefix
}

func (l *link) Close() (err error) {
	l.once.Do(func() {
		l.port.forget(l)
		err = l.Conn.Close()
	})
	return err
}

// abort closes the connection and discards any unsent data.
func (l *link) abort() {
	if tcp, ok := l.raw.(*net.TCPConn); ok {
		tcp.SetLinger(0)
	}
	l.Close()
}

// Read releases the handshake's CPU slot while it waits for the client.
func (l *link) Read(b []byte) (int, error) {
	if l.turn == nil {
		return l.Conn.Read(b)
	}
	l.endTurn()
	n, err := l.Conn.Read(b)
	if err != nil {
		return n, err
	}
	return n, l.takeTurn()
}

// turn tracks a handshake's use of a CPU slot. The slot is never held during a read, so slow clients block nobody.
type turn struct {
	held            bool
	start, deadline time.Time // the deadline excludes time spent waiting for a slot
}

func (l *link) beginHandshake() error {
	now := time.Now()
	l.turn = &turn{start: now, deadline: now.Add(l.port.cfg.HandshakeTimeout)}
	return l.Conn.SetDeadline(l.turn.deadline)
}

func (l *link) endHandshake() error {
	l.endTurn()
	l.turn = nil
	return l.Conn.SetDeadline(time.Time{})
}

func (l *link) endTurn() {
	if l.turn.held {
		<-l.port.computing
		l.turn.held = false
	}
}

// takeTurn waits for a CPU slot, then extends the client's deadline by the time spent waiting. It gives up once the
// handshake has lasted maxHandshake.
func (l *link) takeTurn() error {
	begin := time.Now()
	timer := time.NewTimer(l.turn.start.Add(maxHandshake).Sub(begin))
	defer timer.Stop()
	select {
	case l.port.computing <- struct{}{}:
	case <-timer.C:
		return os.ErrDeadlineExceeded
	case <-l.port.closed:
		return net.ErrClosed
	}
	l.turn.held = true
	l.turn.deadline = l.turn.deadline.Add(time.Since(begin))
	return l.Conn.SetDeadline(l.turn.deadline)
}
