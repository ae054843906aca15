package api

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/verify"
)

// Caller identifies the sender of a request by its TLS key.
type Caller struct {
	Pin    string
	Node   *verify.Node
	member *verify.Member
	signer string // describes a governor or administrator that connects with its signing key
}

func (c Caller) String() string {
	switch {
	case c.Node != nil:
		return "node " + c.Node.ID
	case c.member != nil:
		return c.member.Name
	case c.signer != "":
		return c.signer
	case c.Pin != "":
		return "an unknown key"
	}
	return "nobody"
}

// audience specifies who may call an endpoint.
type audience int

const (
	Public  audience = iota // anyone, even without a client certificate
	Members                 // members and nodes
	Nodes                   // nodes only
)

func (a audience) String() string { return [...]string{"public", "members", "nodes"}[a] }

// pinOfConn is the context key for the pin of the client's TLS key.
type pinOfConn struct{}

// WithPin stores the client's pin in the context of a connection. The TLS handshake must be complete.
func WithPin(ctx context.Context, c net.Conn) context.Context {
	if t, ok := c.(*tls.Conn); ok {
		if pin, ok := certs.PinOf(t.ConnectionState()); ok {
			return context.WithValue(ctx, pinOfConn{}, pin)
		}
	}
	return ctx
}

// callerOf identifies the client of a request.
func (srv *Server) callerOf(r *http.Request) (c Caller) {
	pin, ok := r.Context().Value(pinOfConn{}).(string)
	if !ok {
		return c
	}
	c.Pin = pin
	srv.State.WithAuthority(func(a *verify.Authority) {
		c.Node, c.member = a.NodeByPin(pin), a.MemberByPin(pin)
		if c.Node == nil && c.member == nil {
			c.signer = a.SignerByPin(pin)
		}
	})
	if c.Node == nil && c.member == nil {
		// Fall back on the genesis file, because this node may not have applied the genesis record yet.
		c.Node = srv.FoundingNode(pin)
	}
	return c
}

// errSignerOnly refuses a request that a governor or administrator may not make with its signing key.
var errSignerOnly = fault.New("forbidden", "", "a governor key or admin key gives access only to governance and membership").
	WithHint("use a member's TLS key")

// Admit fails unless the caller belongs to the audience.
func (srv *Server) Admit(c Caller, who audience) error {
	switch {
	case who == Public, c.Node != nil, who == Members && c.member != nil:
		return nil
	case c.Pin == "":
		return fault.New("unauthenticated", "", "this request needs the TLS key of a member").WithHint("specify the member with --as, so that its key file is used")
	case who == Nodes:
		return fault.New("forbidden", "", "only the cluster's nodes may use this endpoint")
	}
	if c.signer != "" {
		return errSignerOnly
	}
	founded := false
	srv.State.WithAuthority(func(a *verify.Authority) { founded = len(a.Members) > 0 })
	if !founded { // a new node knows no members until it has applied their records
		return heads.ErrNone
	}
	return fault.New("forbidden", "", "this TLS key does not belong to a member of the log").WithHint("the key may be revoked, the member may be suspended, or this node may not have received the registration yet")
}

// callerName returns the name whose rate limit applies to a request. The name identifies a member, node or signer, or is
// the client's IP address if the key is unknown. A forwarded request counts against the member that originally sent
// it.
func (srv *Server) callerName(c Caller, r *http.Request) (who string, stranger bool) {
	switch {
	case c.Node != nil:
		if name := r.Header.Get(client.MemberHeader); name != "" && srv.hasMember(name) {
			return name, false
		}
		return "node " + c.Node.ID, false
	case c.member != nil:
		return c.member.Name, false
	case c.signer != "":
		return c.signer, false
	}
	if at, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		return wire.Host(at.Addr()).String(), true
	}
	return r.RemoteAddr, true
}
