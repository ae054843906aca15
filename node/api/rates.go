package api

import (
	"net/http"
	"sync"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// DefaultMaxRequests is how many requests a second a node takes of one
// member, unless Config says otherwise. Of an address without a member's key
// it takes a tenth. Of either it takes a tenth of that once they are refused.
const DefaultMaxRequests = 10_000

// mayAsk counts a request. What a node sends on counts for the member that it
// names, and for the node: it could name any, and use up what each of them may
// ask for. No honest one sends on more than its own callers may ask of it.
func (srv *Server) mayAsk(c Caller, who string, stranger bool) error {
	if c.Node != nil && who != c.String() {
		if err := srv.relays.Take(c.String(), false); err != nil {
			return err
		}
	}
	return srv.rates.Take(who, stranger)
}

// countRefused counts refused records as mayAsk does requests.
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

// fewAtOnce keeps a node that floods another one with requests from taking its
// processors and its disk: what is beyond maxAtOnce is refused before it is
// read. What a node may send is not limited by time, since a busy leader has
// hundreds of heads cosigned a second.
func (srv *Server) fewAtOnce(kind string, fn func(http.ResponseWriter, *http.Request, Caller) error) func(http.ResponseWriter, *http.Request, Caller) error {
	var mu sync.Mutex
	underWay := map[string]int{} // by node
	return func(w http.ResponseWriter, r *http.Request, c Caller) error {
		id := c.Node.ID
		mu.Lock()
		if underWay[id] >= maxAtOnce {
			mu.Unlock()
			err := fault.New("overloaded", "", "this node has too many such requests of "+id+" under way").WithHint("try again in a moment")
			if srv.RefusedOf(id, 0, err, "flood") {
				srv.Log.Warn("too many concurrent requests from peer", "peer", id, "request", kind, "err", err)
			}
			return err
		}
		underWay[id]++
		mu.Unlock()
		defer func() {
			mu.Lock()
			defer mu.Unlock()
			if underWay[id]--; underWay[id] == 0 {
				delete(underWay, id)
			}
		}()
		r.Body = http.MaxBytesReader(w, r.Body, maxHeadBody)
		return fn(w, r, c)
	}
}

// maxAtOnce is how many requests of one kind a node may have under way here
// at a time. An honest one has one, and for a moment those that it gave up.
const maxAtOnce = 4

// maxHeadBody is the cap on a request that carries a tree head, in bytes.
const maxHeadBody = 512 << 10
