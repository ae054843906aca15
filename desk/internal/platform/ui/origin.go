package ui

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"golang.org/x/net/idna"

	"github.com/milepost-log/milepost/certs/fault"
)

const maxURLBytes = 2048

var (
	defaultPorts = map[string]uint64{"http": 80, "https": 443}
	hostNames    = idna.New(idna.MapForLookup(), idna.StrictDomainName(false)) // browsers allow underscores
)

// ParseOrigin normalises the desk's public URL to the origin that browsers send: lower case, Punycode, no default port
// and no trailing slash. Passkeys and the Host check depend on an exact match.
func ParseOrigin(publicURL string) (*url.URL, error) {
	invalid := fault.New("usage", "--url", fmt.Sprintf("%.80q is not a valid address for the desk", publicURL)).
		WithHint("give a scheme and host without a path, such as https://desk.garage.example")
	u, err := url.Parse(strings.TrimSpace(publicURL))
	if err != nil || len(publicURL) > maxURLBytes || defaultPorts[u.Scheme] == 0 {
		return nil, invalid
	}
	if u.User != nil || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, invalid
	}
	host, ok := normaliseHost(u.Hostname())
	if !ok {
		return nil, invalid
	}
	if u.Port() != "" {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil {
			return nil, invalid
		}
		if port != defaultPorts[u.Scheme] {
			host += ":" + strconv.FormatUint(port, 10)
		}
	}
	return &url.URL{Scheme: u.Scheme, Host: host}, nil
}

func normaliseHost(name string) (host string, ok bool) {
	if ip := net.ParseIP(name); ip != nil {
		if ip.To4() == nil {
			return "[" + ip.String() + "]", true
		}
		return ip.String(), true
	}
	host, err := hostNames.ToASCII(strings.ToValidUTF8(name, " "))
	host = strings.TrimRight(host, ".")
	return host, err == nil && host != "" && strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_") == ""
}

// checkHost rejects requests with an unexpected Host header. This prevents DNS rebinding, in which another site
// points its own name at this machine. Loopback names and addresses are accepted, because no other site can use them
// and a local reverse proxy sends them by default.
func checkHost(origin *url.URL, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := strings.ToLower(strings.TrimSuffix((&url.URL{Host: r.Host}).Hostname(), "."))
		if host != origin.Hostname() && host != "localhost" && !net.ParseIP(host).IsLoopback() {
			http.Error(w, fmt.Sprintf("The desk is at %s, but this request has the Host header %.100q.\n"+
				"A reverse proxy must forward the original header. For nginx: proxy_set_header Host $host;",
				origin, r.Host), http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// LocalPath returns target if it is a path on this site, and otherwise "/". Use it for redirect targets taken from a
// request.
func LocalPath(target string) string {
	_, err := url.Parse(target)
	if err != nil || len(target) > maxURLBytes || !strings.HasPrefix(target, "/") ||
		strings.HasPrefix(target, "//") || strings.Contains(target, `\`) {
		return "/"
	}
	return target
}
