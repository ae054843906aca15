package consensus

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire"
)

// Raft timing. The leader lease is fixed at startup and must not exceed the heartbeat timeout. The heartbeat timeout
// is initially short, for a quick first election, and is then raised to the configured value.
const (
	raftLease        = 750 * time.Millisecond // allows for scheduling delays on a busy machine
	raftFirstTimeout = 750 * time.Millisecond
	transportTimeout = 30 * time.Second // enough for a full AppendEntries on a slow connection
	stuckAfter       = 10 * time.Second // default for Config.StuckAfter
	// A node that stopped with the error no_majority waits this many election timeouts before it campaigns again.
	yieldTimeouts = 10
)

// yieldKey is set in the stable store when a leader stops with the error no_majority. After restarting, that node
// delays its next campaign. It has the longest log, so without the delay it would win again and block the cluster
// with the same entries. Those entries are uncommitted, and the next leader replaces them.
var yieldKey = []byte("NoMajority")

// noElection is the election timeout that is used while this node must not campaign. It is long enough not to
// expire.
const noElection = 24 * time.Hour

// Ledger stores the Raft log, term and vote. It is implemented by store.Store.
type Ledger interface {
	raft.LogStore
	raft.StableStore
	Throttle(on bool)
}

// Config holds the dependencies of an Engine.
type Config struct {
	ID           string              // this node's ID
	Address      string              // this node's advertised address
	Timeout      time.Duration       // heartbeat and election timeout
	IdleInterval time.Duration       // see node.Config.IdleInterval
	StuckAfter   time.Duration       // how long a leader may fail to commit before it stops; 0 selects the default
	Bootstrap    *raft.Configuration // initial servers; nil for a node that joins an existing cluster

	Ledger   Ledger
	State    raft.FSM
	Applied  func() (store.Applied, error) // returns the last ledger entry applied to State
	Election *election.Guard
	Life     *lifecycle.Group
	Log      *slog.Logger
	Now      func() time.Time

	// Connect is called each time Raft starts. It must attach the given wire.Guard, which validates Raft messages,
	// to the network. See ConnectPort.
	Connect func(*wire.Guard)
	// Rejected is called for each invalid message from a peer.
	Rejected func(peer string, err error)
}

// Engine owns the Raft instance of a node and replaces it when necessary. It is safe for concurrent use.
type Engine struct {
	cfg       Config
	mu        sync.Mutex               // held while Raft is starting or stopping
	current   atomic.Pointer[instance] // nil while Raft is stopped
	committed atomic.Uint64            // highest commit index seen by any instance
	refused   chan struct{}            // signalled when the ledger rejects an entry
	wedged    chan struct{}            // signalled when a leadership transfer is stuck
	nudges    nudger
}

// instance is one run of Raft, from start to shutdown.
type instance struct {
	raft      *raft.Raft
	transport wire.RaftTransport
	early     *wire.Early
	ending    chan struct{} // closed when shutdown begins

	// Each field below stands for one condition that prevents a leader from writing. The field holds the term in
	// which the condition was detected, or 0 if the condition does not apply.
	transferring  atomic.Uint64
	notCommitting atomic.Uint64
}

// New returns an engine that has not been started.
func New(cfg Config) *Engine {
	cfg.StuckAfter = cmp.Or(cfg.StuckAfter, stuckAfter)
	return &Engine{cfg: cfg, refused: make(chan struct{}, 1), wedged: make(chan struct{}, 1)}
}

// Start starts Raft and the goroutines that supervise it.
func (e *Engine) Start() error {
	if err := e.startWithSurvey(); err != nil {
		return err
	}
	e.cfg.Life.Go(e.supervise)
	e.cfg.Life.Run(e.watchCommits, e.watchTransfers, e.renewLease, e.cfg.Election.Run)
	return nil
}

// ConnectPort attaches a guard to a node's TLS port.
func ConnectPort(guard *wire.Guard, port *wire.Port) {
	guard.Layer = port.Raft()
	guard.RaftTransport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:  wire.Outbound{RaftLayer: guard.Layer, Closed: make(chan struct{})},
		MaxPool: 4,
		Timeout: transportTimeout,
		Logger:  guard.Log,
		// Pipelining deadlocks if a follower rejects an entry while the next is being sent (hashicorp/raft#612).
		MaxRPCsInFlight: 1,
	})
}

// startWithSurvey resets the election guard and starts Raft. The node follows a leader immediately, but votes only
// after its peers have reported their progress.
func (e *Engine) startWithSurvey() error {
	if err := e.cfg.Election.Reset(); err != nil {
		return err
	}
	if err := e.startInstance(); err != nil {
		return err
	}
	e.cfg.Life.Run(e.cfg.Election.Survey)
	return nil
}

// startInstance starts a new Raft instance on the open ledger.
func (e *Engine) startInstance() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.cfg.Life.Context().Err() != nil {
		return api.ErrStopping
	}
	cfg := raft.DefaultConfig()
	cfg.LocalID = raft.ServerID(e.cfg.ID)
	first := raftFirstTimeout
	if v, err := e.cfg.Ledger.GetUint64(yieldKey); err == nil && v != 0 {
		first = yieldTimeouts * max(e.cfg.Timeout, raftFirstTimeout)
		e.cfg.Log.Warn("deferring election: this node's last proposal did not reach a majority", "for", first)
		if err := e.cfg.Ledger.SetUint64(yieldKey, 0); err != nil {
			return err
		}
	}
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = noElection, noElection, raftLease // see adjustTimeouts
	// Raft waits up to twice this long, and the leader must hear from its followers within the lease.
	cfg.CommitTimeout = min(max(e.cfg.IdleInterval, 50*time.Millisecond), raftLease/3)
	cfg.TrailingLogs, cfg.SnapshotThreshold = math.MaxUint64, math.MaxUint64
	cfg.SnapshotInterval = 24 * time.Hour
	cfg.NoSnapshotRestoreOnStart = true
	// Send few entries per request, because entries are large and Raft queues many requests.
	cfg.MaxAppendEntries = 4
	cfg.BatchApplyCh = true
	cfg.NoLegacyTelemetry = true
	cfg.Logger = raftLogger(e.cfg.Log)
	guard := &wire.Guard{
		Now: e.cfg.Now, Log: cfg.Logger, Passed: make(chan raft.RPC),
		Answers: e.cfg.Election.Intercept, Stands: e.cfg.Election.CheckCampaign, Refused: e.cfg.Rejected,
	}
	e.cfg.Connect(guard)
	transport := guard.RaftTransport
	early := wire.NewEarly(transport)
	fence := &termFence{RaftTransport: early}
	guard.RaftTransport = fence
	run := &instance{transport: transport, early: early, ending: make(chan struct{})}
	var err error
	if run.raft, err = e.newRaft(cfg, guard, fence); err != nil {
		transport.Close()
		return err
	}
	e.cfg.Ledger.Throttle(true)
	e.current.Store(run)
	e.cfg.Life.Go(func() { e.adjustTimeouts(run, first) })
	return nil
}

func (e *Engine) newRaft(cfg *raft.Config, transport raft.Transport, fence *termFence) (*raft.Raft, error) {
	cache, err := raft.NewLogCache(32, e.cfg.Ledger)
	if err != nil {
		return nil, err
	}
	snapshots := store.Snapshots{Applied: e.cfg.Applied}
	has, err := raft.HasExistingState(e.cfg.Ledger, e.cfg.Ledger, snapshots)
	if err != nil {
		return nil, fmt.Errorf("read the ledger: %w", err)
	}
	if !has && e.cfg.Bootstrap != nil {
		if err := raft.BootstrapCluster(cfg, e.cfg.Ledger, e.cfg.Ledger, snapshots, transport, *e.cfg.Bootstrap); err != nil {
			return nil, fmt.Errorf("bootstrap the ledger: %w", err)
		}
	}
	stable := &stableStore{StableStore: e.cfg.Ledger, onTerm: func(term uint64) {
		fence.term.Store(term)
		e.cfg.Election.BeginTerm(term)
	}}
	var r *raft.Raft
	made := make(chan struct{})
	// Start Raft in a separate goroutine, because exitOnError ends the calling goroutine if the term cannot be
	// written.
	go func() {
		defer close(made)
		r, err = raft.NewRaft(cfg, e.cfg.State, cache, stable, snapshots, transport)
	}()
	<-made
	if r == nil {
		return nil, fmt.Errorf("start Raft: %w", errors.Join(err, stable.failure))
	}
	return r, nil
}

// Stop shuts down the current instance and reports whether the shutdown completed. The ledger may be reused only if
// it did.
func (e *Engine) Stop() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	run := e.current.Load()
	if run == nil {
		return true
	}
	e.CommitIndex()
	e.current.Store(nil)
	// Disable throttling, because Raft's main loop may be blocked in StoreLogs, waiting for the state machine.
	e.cfg.Ledger.Throttle(false)
	future := run.raft.Shutdown()
	close(run.ending) // unblocks FailApply
	done := make(chan struct{})
	go func() { future.Error(); close(done) }()
	// Raft's shutdown waits for requests in flight, so close the transport if an unresponsive peer delays them.
	abort := time.AfterFunc(time.Second, func() { run.transport.Close() })
	defer abort.Stop()
	ended := false
	select {
	case <-done:
		ended = true
	case <-time.After(10 * time.Second):
		e.cfg.Log.Warn("Raft shutdown timed out")
	}
	run.transport.Close()
	return ended
}

// adjustTimeouts leaves elections disabled until this node may campaign. It then sets Raft's timeouts to the value
// "first", for the first election. Once there is a leader, it switches to the configured timeout.
func (e *Engine) adjustTimeouts(run *instance, first time.Duration) {
	begins := time.Now().Add(first + rand.N(first)) // the same random wait that Raft uses
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	until := func(ok func() bool) bool {
		for !ok() {
			select {
			case <-tick.C:
			case <-run.ending:
				return false
			}
		}
		return true
	}
	hasLeader := func() bool { addr, _ := run.raft.LeaderWithID(); return addr != "" }
	if !until(func() bool { return e.cfg.Election.MayCampaign() && (hasLeader() || time.Now().After(begins)) }) {
		return
	}
	if !hasLeader() {
		e.setTimeouts(run, first)
	}
	if until(hasLeader) {
		e.setTimeouts(run, max(e.cfg.Timeout, raftFirstTimeout))
	}
}

func (e *Engine) setTimeouts(run *instance, d time.Duration) {
	c := run.raft.ReloadableConfig()
	c.HeartbeatTimeout, c.ElectionTimeout = d, d
	if err := run.raft.ReloadConfig(c); err != nil {
		e.cfg.Log.Warn("cannot update Raft timeouts", "err", err)
	}
}
