package outside

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"golang.org/x/oauth2"

	"github.com/milepost-log/milepost/certs/fault"
)

// TokenError classifies a failed request to an OAuth 2.0 token endpoint. It omits the response's free text.
func TokenError(err error, now time.Time) error {
	refusal, refused := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case !refused:
		return Unreachable("no valid response from the token endpoint", err)
	case refusal.ErrorCode == "" || refusal.Response.StatusCode >= http.StatusTooManyRequests:
		return fmt.Errorf("token endpoint: %w", Refused(refusal.Response, now))
	}
	return fault.New("outside_credentials", "", fmt.Sprintf("the token endpoint reported %.40q", refusal.ErrorCode))
}

// IsLoopback reports whether traffic to a host stays on this machine, and therefore needs no encryption.
func IsLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// RequireHTTPS returns a usage error unless secrets can safely be sent to the URL that a flag gives.
func RequireHTTPS(flag, address string) error {
	u, err := url.Parse(address)
	if err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == "http" && IsLoopback(u.Hostname())) {
		return nil
	}
	return fault.New("usage", flag, fmt.Sprintf("%.80q is not an https URL", address))
}
