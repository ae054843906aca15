package wire

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"syscall"

	"github.com/milepost-log/milepost/certs/fault"
)

// ListenLocal opens a loopback port for unauthenticated local clients. Two arguments are used in error messages: "flag"
// names the option that supplied the address, and "why" explains the restriction to loopback. Codes: usage, listen.
func ListenLocal(address, flag, why string) (net.Listener, error) {
	if err := Local(address, flag, why); err != nil {
		return nil, err
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fault.New("listen", address, "the port of "+flag+" cannot be opened").Because(err).WithHint(ListenHint(err))
	}
	return l, nil
}

// Local validates an address for ListenLocal without opening it. Code: usage.
func Local(address, flag, why string) error {
	at, err := netip.ParseAddrPort(address)
	if err != nil || !at.Addr().IsLoopback() || at.Addr().Zone() != "" {
		return fault.New("usage", flag, fmt.Sprintf("%.60q is not a loopback address", address)).WithHint("use an address such as 127.0.0.1:7480: " + why)
	}
	return nil
}

// AskedLocally reports whether a request's Host header names the loopback listener. This blocks DNS rebinding, in
// which a web page reaches the port through its own host name.
func AskedLocally(r *http.Request, l net.Listener) bool {
	host, port, err := net.SplitHostPort(r.Host)
	if err != nil {
		host, port = r.Host, "80"
	}
	addr, err := netip.ParseAddr(host)
	_, own, _ := net.SplitHostPort(l.Addr().String())
	return port == own && (host == "localhost" || err == nil && addr.IsLoopback())
}

// ListenHint suggests a remedy for a failure to listen.
func ListenHint(err error) string {
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return "stop the program that listens there, or choose another port"
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return "check that the address belongs to this machine and its network is up; if peers use a different address, set listen in the [[node]] entry"
	case errors.Is(err, syscall.EACCES):
		return "a port below 1024 needs CAP_NET_BIND_SERVICE (docs/guides/operator/installing.md): choose a higher one"
	}
	return "check whether another program is using the port"
}
