package api

import (
	"context"
	"log/slog"
	"net/http"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/holds"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Node is the interface through which the API reaches the node.
type Node interface {
	Leads() bool
	// LeaderClient returns a nil client if there is no leader or if this node is the leader.
	LeaderClient() (id string, c *client.Client)
	// NoLeader returns an error that explains why there is no leader.
	NoLeader() error
	// Awaits records that a follower is waiting for the result of a forwarded request.
	Awaits(follower string)

	NodesNow() map[string]*verify.Node
	// FoundingNode returns the node that has the given TLS key in the genesis file.
	FoundingNode(pin string) *verify.Node
	Policy() *verify.Policy

	// MayTake returns nil if the node currently accepts records.
	MayTake() error
	// AllFollow returns an error if the cluster's nodes cannot support the change that a record makes.
	AllFollow(r *record.Record) error
	// MayLeave returns an error if removing the given node would leave too few voters.
	MayLeave(ctx context.Context, id string) error
	Propose(ctx context.Context, who string, records []*record.Record) ([]Answer, error)
	// Acknowledged waits until a quorum has cosigned a checkpoint of at least the given size.
	Acknowledged(ctx context.Context, size uint64) error

	// Settled waits until this node can serve every record that was acknowledged before the call.
	Settled(ctx context.Context, forwarded bool) error
	// WaitPublished waits until this node has published a checkpoint of at least the given size.
	WaitPublished(ctx context.Context, size uint64, late error) error
	// Refresh has the published checkpoint cosigned again if its cosignatures are old.
	Refresh(ctx context.Context)
	// Blame records and logs an invalid message from a peer.
	Blame(peer string, size uint64, err error)
	// RefusedOf records an invalid message from a peer, and reports whether the caller should log the given line.
	RefusedOf(peer string, size uint64, err error, line string) (shouldLog bool)
}

// Answer is the outcome of one record in a proposal.
type Answer struct {
	Slot    int // position in the proposal
	Outcome fsm.Outcome
	Size    uint64 // size of a tree that includes the record; 0 if the record was refused
}

// Config holds a server's dependencies and settings.
type Config struct {
	Node
	Ctx        context.Context // cancelled when the node stops
	ID, Dir    string
	Origin     string
	Cluster    *cluster.Cluster
	Passphrase func() ([]byte, error)
	Log        *slog.Logger
	Now        func() time.Time
	State      *fsm.Machine
	Heads      *heads.Store
	Documents  *documents.Copies
	Attester   Attester          // may be nil
	Refusals   func(code string) // counts a refusal in the metrics
	PerSecond  float64           // requests per second allowed for each member; negative for no limit
	RateClock  func() time.Time
	ReadsEvery time.Duration                             // interval for submitting read records; 0 for the default
	Stale      func() error                              // explains why the node's data must not be read; may be nil
	Others     []Endpoint                                // endpoints that the node implements itself
	Says       func(notes [][]byte) *client.SubmitAnswer // test hook that fakes the response to a submission
}

// Server handles a node's HTTP requests.
type Server struct {
	Config
	work           *fair.Queue[func()] // CPU-heavy work, scheduled fairly between callers
	bodies         *fair.Shares        // limits the memory used by each caller's submissions
	Places         *fair.Shares        // limits how many of each caller's records the leader processes at a time
	rates          *fair.Rates
	relays         *fair.Rates  // limits the rate at which each node forwards requests
	transfers      *fair.Shares // limits each caller's concurrent document transfers
	usage          *usage
	reads          *readLogger
	erased         *erasures
	holds          *holds.Set
	uploadThrottle uploadThrottle
}

// New returns a server. The caller must also call Run.
func New(cfg Config) *Server {
	if cfg.RateClock == nil {
		cfg.RateClock = time.Now
	}
	srv := &Server{Config: cfg, work: fair.NewQueue[func()](fair.Workers()), bodies: fair.NewShares(maxBodies), Places: fair.NewShares(maxHandled),
		rates: fair.NewRates(cfg.PerSecond, cfg.RateClock), relays: fair.NewRates(fair.Forwarders*cfg.PerSecond, cfg.RateClock), transfers: fair.NewShares(maxTransfers)}
	srv.openUsage()
	srv.openHolds()
	srv.reads = newReadLogger(srv, cfg.ReadsEvery)
	srv.erased = &erasures{memberSigner: memberSigner{srv: srv}}
	return srv
}

// Run executes queued work, applies erasures and logs reads until the node stops.
func (srv *Server) Run() {
	var running sync.WaitGroup
	for range cap(srv.work.Wake) {
		running.Go(func() { srv.worker(srv.Ctx) })
	}
	running.Go(func() { srv.erased.run(srv.Ctx) })
	srv.reads.run(srv.Ctx)
	running.Wait()
}

// all returns the endpoints of this package, followed by the endpoints that the node implements itself.
func (srv *Server) all() []Endpoint {
	// Stale data would omit records and revive withdrawn rights. These endpoints do neither: a submission goes to the
	// leader, the status of the cluster needs the list of nodes, and a checkpoint states its own size.
	harmless := []string{
		"POST /v1/records", "GET /v1/governance", "GET /v1/time", "GET /v1/openapi.json", "GET /checkpoint",
		"GET /tile/{path...}",
	}
	own := srv.Endpoints()
	for i := range own {
		own[i].readsState = !slices.Contains(harmless, own[i].Pattern)
	}
	return append(own, srv.Others...)
}

// Routes returns the handler for all endpoints.
func (srv *Server) Routes() http.Handler {
	mux := http.NewServeMux()
	for _, e := range srv.all() {
		serve := func(w http.ResponseWriter, r *http.Request, c Caller) error { return e.Serve(w, r, c) }
		if e.Few {
			serve = srv.limitConcurrency(path.Base(e.Pattern), serve)
		}
		mux.HandleFunc(e.Pattern, func(w http.ResponseWriter, r *http.Request) {
			c := srv.callerOf(r)
			name, stranger := srv.callerName(c, r)
			err := srv.checkRate(c, name, stranger)
			if err == nil && (c.signer == "" || !e.Signers) {
				err = srv.Admit(c, e.Who)
			}
			if err == nil && c.Node == nil && e.readsState && srv.Stale != nil {
				err = srv.Stale()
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
					out := &bufferedResponse{ResponseWriter: w}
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
		// Replace the mux's plain-text errors and redirects with JSON errors.
		if _, pattern := mux.Handler(r); pattern != "" && path.Clean(r.URL.Path) == r.URL.Path {
			mux.ServeHTTP(w, r)
			return
		}
		srv.refuse(w, r, noHandler(mux, w, r))
	})
}
