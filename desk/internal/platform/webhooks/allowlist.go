package webhooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/certs/fault"
)

const (
	maxURLBytes = 2000
	dialTimeout = 5 * time.Second // for each address of a host
)

var errNotAllowed = errors.New("the destination is not on the allow-list")

// reservedNetworks are not publicly routable, or embed an IPv4 address, although package netip reports them as global.
var reservedNetworks = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"), netip.MustParsePrefix("100.64.0.0/10"), netip.MustParsePrefix("192.0.0.0/24"),
	netip.MustParsePrefix("198.18.0.0/15"), netip.MustParsePrefix("240.0.0.0/4"), netip.MustParsePrefix("::/3"),
	netip.MustParsePrefix("2001::/32"), netip.MustParsePrefix("2002::/16"), netip.MustParsePrefix("fec0::/10"),
}

// AllowList limits the destinations of webhooks. The zero value allows none.
type AllowList struct {
	origins  []origin
	networks []netip.Prefix // private networks to which the host names of the origins may resolve
}

type origin struct{ scheme, address string }

// ParseAllowList parses origins, such as https://crm.example, and networks, such as 10.1.0.0/16. Error code: usage.
func ParseAllowList(entries []string) (list AllowList, err error) {
	for _, entry := range entries {
		if network, err := netip.ParsePrefix(entry); err == nil {
			list.networks = append(list.networks, network)
			continue
		}
		allowed, path, ok := parseURL(entry)
		if !ok || path != "/" {
			return AllowList{}, fault.New("usage", "--webhook-allow", fmt.Sprintf("%.80q is not a valid entry", entry)).
				WithHint("give an origin such as https://crm.example or http://127.0.0.1:8080, or a network such as 10.1.0.0/16")
		}
		list.origins = append(list.origins, allowed)
	}
	return list, nil
}

// parseURL splits a URL into its origin and the rest. It accepts plain HTTP only for a loopback address.
func parseURL(text string) (_ origin, path string, ok bool) {
	u, err := url.Parse(text)
	if err != nil || len(text) > maxURLBytes || u.User != nil || u.Fragment != "" || u.Hostname() == "" ||
		strings.ContainsFunc(u.Host, func(r rune) bool { return r == '*' || r > unicode.MaxASCII }) {
		return origin{}, "", false
	}
	host, port := strings.ToLower(u.Hostname()), cmp.Or(u.Port(), "443")
	if ip, _ := netip.ParseAddr(host); u.Scheme == "http" && ip.IsLoopback() {
		port = cmp.Or(u.Port(), "80")
	} else if u.Scheme != "https" {
		return origin{}, "", false
	}
	_, err = strconv.ParseUint(port, 10, 16)
	return origin{u.Scheme, net.JoinHostPort(host, port)}, u.RequestURI(), err == nil
}

// Origins returns the allowed origins for display.
func (l AllowList) Origins() (origins []string) {
	for _, o := range l.origins {
		origins = append(origins, o.scheme+"://"+o.address)
	}
	return origins
}

func (l AllowList) allowsURL(text string) bool {
	requested, _, ok := parseURL(text)
	return ok && slices.Contains(l.origins, requested)
}

// allowsResolved reports whether an allowed host name may resolve to the given address.
func (l AllowList) allowsResolved(ip netip.Addr) bool {
	contains := func(network netip.Prefix) bool { return network.Contains(ip) }
	return slices.ContainsFunc(l.networks, contains) ||
		ip.IsGlobalUnicast() && !ip.IsPrivate() && !slices.ContainsFunc(reservedNetworks, contains)
}

// guardedDialer connects to the very address that it has checked, so a changing DNS response cannot bypass the list.
type guardedDialer struct {
	list    AllowList
	lookup  func(ctx context.Context, network, host string) ([]netip.Addr, error)
	connect func(ctx context.Context, network, address string) (net.Conn, error)
}

func (d guardedDialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	listed := slices.ContainsFunc(d.list.origins, func(o origin) bool { return o.address == strings.ToLower(address) })
	host, port, err := net.SplitHostPort(address)
	if err != nil || !listed {
		return nil, errNotAllowed
	}
	if _, err := netip.ParseAddr(host); err == nil {
		return d.connect(ctx, network, address) // the operator listed this IP address explicitly
	}
	resolved, err := d.lookup(ctx, "ip", host)
	if err != nil {
		return nil, err
	}
	failure := errNotAllowed
	for _, ip := range resolved {
		if ip = ip.Unmap(); d.list.allowsResolved(ip) {
			connection, err := d.connect(ctx, network, net.JoinHostPort(ip.String(), port))
			if err == nil {
				return connection, nil
			}
			failure = err
		}
	}
	return nil, failure
}
