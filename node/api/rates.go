package api

import (
	"net/http"
	"sync"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// DefaultMaxRequests is the default limit on requests per second from one member. Clients without a member's key get
// a tenth of that rate per IP address. A separate limit, a tenth of the caller's rate, applies to requests that the
// node refuses.
const DefaultMaxRequests = 10_000

// checkRate counts a request against the rate limits. A forwarded request counts against both the member and the
// forwarding node. The forwarding node needs its own limit, because a dishonest node could otherwise use up every
// member's limit with forged requests. An honest node stays within its limit.
func (srv *Server) checkRate(c Caller, who string, stranger bool) error {
	if c.Node != nil && who != c.String() {
		if err := srv.relays.Take(c.String(), false); err != nil {
			return err
		}
	}
	return srv.rates.Take(who, stranger)
}

// countRefused counts refused records against the same limits as checkRate.
func (srv *Server) countRefused(c Caller, who string, stranger bool, records int) {
	if c.Node != nil && who != c.String() {
		srv.relays.Refuse(c.String(), false, records)
	}
	srv.rates.Refuse(who, stranger, records)
}

func (srv *Server) hasMember(name string) (ok bool) {
	srv.State.WithAuthority(func(a *verify.Authority) { ok = a.Members[name] != nil })
	return ok
}

// limitConcurrency allows each peer at most maxPeerRequests concurrent requests. Further requests are refused before
// their bodies are read, so that a flood cannot monopolise the CPU and disk. A rate limit would not work, because a
// busy leader requests hundreds of cosignatures per second.
func (srv *Server) limitConcurrency(kind string, fn func(http.ResponseWriter, *http.Request, Caller) error) func(http.ResponseWriter, *http.Request, Caller) error {
	var mu sync.Mutex
	inProgress := map[string]int{} // number of requests in progress, keyed by node ID
	return func(w http.ResponseWriter, r *http.Request, c Caller) error {
		id := c.Node.ID
		mu.Lock()
		if inProgress[id] >= maxPeerRequests {
			mu.Unlock()
			err := fault.New("overloaded", "", "too many requests of this kind from "+id+" are in progress").WithHint("try again in a moment")
			if srv.RefusedOf(id, 0, err, "flood") {
				srv.Log.Warn("too many concurrent requests from peer", "peer", id, "request", kind, "err", err)
			}
			return err
		}
		inProgress[id]++
		mu.Unlock()
		defer func() {
			mu.Lock()
			defer mu.Unlock()
			if inProgress[id]--; inProgress[id] == 0 {
				delete(inProgress, id)
			}
		}()
		r.Body = http.MaxBytesReader(w, r.Body, maxHeadBody)
		return fn(w, r, c)
	}
}

// maxPeerRequests limits a peer's concurrent requests of one kind. An honest peer has one request in progress, plus any
// requests that it has just abandoned.
const maxPeerRequests = 4

// maxHeadBody limits the size, in bytes, of a request that carries a checkpoint.
const maxHeadBody = 512 << 10
