package api

import (
	"context"
	"log/slog"
	"net/http"
	"path"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Node is what the API needs of the node that it serves.
type Node interface {
	Leads() bool
	LeaderClient() (id string, c *client.Client) // nil if nobody leads, or this node
	NoLeader() error                             // says what is missing for one
	Awaits(follower string)                      // notes that it has sent a request on

	NodesNow() map[string]*verify.Node
	FoundingNode(pin string) *verify.Node // who a TLS key is of before the log says it
	Policy() *verify.Policy

	MayTake() error                                // why no records are taken; nil if they are
	AllFollow(r *record.Record) error              // refuses what some node does not know yet
	MayLeave(ctx context.Context, id string) error // refuses what would leave too few nodes
	Propose(ctx context.Context, who string, records []*record.Record) ([]Answer, error)
	Acknowledged(ctx context.Context, size uint64) error // waits for the quorum

	Settled(ctx context.Context, forwarded bool) error                     // waits for all that was acknowledged before
	WaitPublished(ctx context.Context, size uint64, late error) error      // waits for a head of a size
	Refresh(ctx context.Context)                                           // has an old head cosigned anew
	Blame(peer string, size uint64, err error)                             // notes what was refused of another node
	RefusedOf(peer string, size uint64, err error, line string) (say bool) // likewise; say is whether the log is to have a line
}

// Answer is what became of one of several records that were proposed.
type Answer struct {
	Slot    int // position among them
	Outcome fsm.Outcome
	Size    uint64 // tree size that covers it; 0 when refused
}

// Config is what a server is made of.
type Config struct {
	Node                       // that is served
	Ctx        context.Context // ends with the node
	ID, Dir    string
	Origin     string
	Cluster    *cluster.Cluster
	Passphrase func() ([]byte, error)
	Log        *slog.Logger
	Now        func() time.Time
	State      *fsm.Machine
	Heads      *heads.Store
	Documents  *documents.Copies
	Refusals   func(code string) // counts them
	PerSecond  float64           // requests of one member; less than 0 for no bound
	RateClock  func() time.Time
	ReadsEvery time.Duration                             // so long reads without a grant are gathered; 0 for the usual
	Others     []Endpoint                                // that the node serves itself
	Says       func(notes [][]byte) *client.SubmitAnswer // unset in a real node: what it says of records that it does nothing with
}

// Server answers the requests that a node gets.
type Server struct {
	Config
	work   *fair.Queue[func()] // checks of records that callers wait for
	bodies *fair.Shares        // bytes of submissions, by caller
	Places *fair.Shares        // records under way at this leader, by caller
	rates  *fair.Rates
	relays *fair.Rates  // of nodes, for what they send on
	moving *fair.Shares // documents that go in or out, by caller
	usage  *usage
	reads  *readLogger
	erased *erasures
	pace   pace
}

// New returns a server, which Run is to be called of.
func New(cfg Config) *Server {
	if cfg.RateClock == nil {
		cfg.RateClock = time.Now
	}
	srv := &Server{Config: cfg, work: fair.NewQueue[func()](fair.Workers()), bodies: fair.NewShares(maxBodies), Places: fair.NewShares(maxHandled),
		rates: fair.NewRates(cfg.PerSecond, cfg.RateClock), relays: fair.NewRates(fair.Forwarders*cfg.PerSecond, cfg.RateClock), moving: fair.NewShares(maxMoving)}
	srv.openUsage()
	srv.reads = newReadLogger(srv, cfg.ReadsEvery)
	srv.erased = &erasures{pen: pen{srv: srv}}
	return srv
}

// Run does what callers wait for, and writes down who read, until the node ends.
func (srv *Server) Run() {
	var running sync.WaitGroup
	for range cap(srv.work.Wake) {
		running.Go(func() { srv.worker(srv.Ctx) })
	}
	running.Go(func() { srv.erased.run(srv.Ctx) })
	srv.reads.run(srv.Ctx)
	running.Wait()
}

// all are the endpoints of the node.
func (srv *Server) all() []Endpoint { return append(srv.Endpoints(), srv.Others...) }

func (srv *Server) Routes() http.Handler {
	mux := http.NewServeMux()
	for _, e := range srv.all() {
		serve := func(w http.ResponseWriter, r *http.Request, c Caller) error { return e.Serve(w, r, c) }
		if e.Few {
			serve = srv.fewAtOnce(path.Base(e.Pattern), serve)
		}
		mux.HandleFunc(e.Pattern, func(w http.ResponseWriter, r *http.Request) {
			c := srv.callerOf(r)
			name, stranger := srv.callerName(c, r)
			err := srv.mayAsk(c, name, stranger)
			if err == nil {
				err = srv.Admit(c, e.Who)
			}
			if err == nil {
				if c.Node != nil && r.Header.Get(client.ForwardedHeader) != "" {
					srv.Awaits(c.Node.ID)
				}
				if !e.Bounds {
					r.Body = http.MaxBytesReader(w, r.Body, maxBody)
				}
				if e.Streams {
					err = serve(w, r, c)
				} else {
					out := &prepared{ResponseWriter: w}
					if err = serve(out, r, c); err == nil {
						out.send()
					}
				}
			}
			if err != nil {
				srv.refuse(w, r, err)
				if status := HTTPStatus(fault.Code(err)); c.Node == nil && status < 500 && status != http.StatusNotFound {
					srv.rates.Refuse(name, stranger, 1)
				}
			}
		})
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// What the mux would answer itself, in plain text or by a redirect, is
		// an error in its one shape here.
		if _, pattern := mux.Handler(r); pattern != "" && path.Clean(r.URL.Path) == r.URL.Path {
			mux.ServeHTTP(w, r)
			return
		}
		srv.refuse(w, r, noHandler(mux, w, r))
	})
}
