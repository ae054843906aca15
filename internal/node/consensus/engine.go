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

	"github.com/milepost-log/milepost/internal/node/election"
	"github.com/milepost-log/milepost/internal/node/lifecycle"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire"
)

// Raft's own bounds. The lease can't be changed later and must not exceed
// the heartbeat timeout; that starts short, so that a cluster that starts
// has a leader soon, and then grows to what the open internet needs.
const (
	raftLease        = 750 * time.Millisecond // a busy machine may keep a goroutine waiting for half of that
	raftFirstTimeout = 750 * time.Millisecond
	transportTimeout = 30 * time.Second // covers one whole AppendEntries on a slow line
	stuckAfter       = 10 * time.Second // a leader whose own entry finds no majority for so long ends
	yieldTimeouts    = 10               // so many timeouts such a node lets the others elect one of their own
)

// yieldKey marks, beside Raft's own values, a node that ended for want of a
// majority. Nobody else has its newest entries, so no other log is as long,
// and a node begins with a short timeout: it would win each election, and
// stop everybody again, until a clock is right or a disk has room. Its entries
// can't have been committed; once another node leads they are replaced.
var yieldKey = []byte("NoMajority")

// noElection is Raft's timeout while this node must not campaign.
const noElection = 24 * time.Hour

// Ledger stores the Raft log, term and vote. It is implemented by store.Store.
type Ledger interface {
	raft.LogStore
	raft.StableStore
	Throttle(on bool)
}

// Config holds the dependencies of an Engine.
type Config struct {
	ID         string              // this node
	Address    string              // its advertised address
	Timeout    time.Duration       // heartbeat and election timeout
	StuckAfter time.Duration       // how long a leader may fail to commit before it stops; 0 selects the default
	Bootstrap  *raft.Configuration // initial servers; nil for a node that joins an existing cluster

	Ledger   Ledger
	State    raft.FSM
	Applied  func() (store.Applied, error) // position of State in the ledger
	Election *election.Guard
	Life     *lifecycle.Group
	Log      *slog.Logger
	Now      func() time.Time

	// Connect attaches a new guard to the network each time Raft starts. See ConnectPort.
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
	wedged    chan struct{}            // signalled when a leadership transfer does not end
	nudges    nudger
}

// current is Raft from one start to its end.
type instance struct {
	raft      *raft.Raft
	transport wire.RaftTransport
	early     *wire.Early
	ending    chan struct{} // closed once it has been told to shut down

	// Each of these holds the term in which the leader is unable to write for that reason, or 0.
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
	e.cfg.Life.Run(e.watchCommits, e.watchTransfers, e.cfg.Election.Run)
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

// startWithSurvey starts Raft, as after a start of the machine: it follows at once,
// and elects once the others have said how far they are.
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

// startInstance starts Raft on the open stores, also after a refusal to store an
// entry, when Raft's idea of its last index can't be trusted any more.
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
		e.cfg.Log.Warn("lets another node lead: what this one had to propose found no majority", "for", first)
		if err := e.cfg.Ledger.SetUint64(yieldKey, 0); err != nil {
			return err
		}
	}
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = noElection, noElection, raftLease // see pace
	cfg.CommitTimeout = 50 * time.Millisecond
	cfg.TrailingLogs, cfg.SnapshotThreshold = math.MaxUint64, math.MaxUint64
	cfg.SnapshotInterval = 24 * time.Hour
	cfg.NoSnapshotRestoreOnStart = true
	cfg.MaxAppendEntries = 4 // entries are large, and Raft queues many rounds of them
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
			return nil, fmt.Errorf("begin the ledger: %w", err)
		}
	}
	stable := &stableStore{StableStore: e.cfg.Ledger, onTerm: func(term uint64) {
		fence.term.Store(term)
		e.cfg.Election.BeginTerm(term)
	}}
	var r *raft.Raft
	err = errors.New("the ledger cannot be written")
	made := make(chan struct{})
	go func() { // which a failure to write the term ends
		defer close(made)
		r, err = raft.NewRaft(cfg, e.cfg.State, cache, stable, snapshots, transport)
	}()
	<-made
	if err != nil {
		return nil, fmt.Errorf("start Raft: %w", err)
	}
	return r, nil
}

// Stop reports whether Raft has ended, so that another may be started on
// the same stores.
func (e *Engine) Stop() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	run := e.current.Load()
	if run == nil {
		return true
	}
	e.CommitIndex()
	e.current.Store(nil)
	// Raft's main loop may be waiting in StoreLogs for the state machine.
	e.cfg.Ledger.Throttle(false)
	future := run.raft.Shutdown()
	close(run.ending) // and the state machine for this, if it has failed
	done := make(chan struct{})
	go func() { future.Error(); close(done) }()
	// Shutdown waits for requests in flight. Abort those that an unresponsive peer is holding up.
	abort := time.AfterFunc(time.Second, func() { run.transport.Close() })
	defer abort.Stop()
	ended := false
	select {
	case <-done:
		ended = true
	case <-time.After(10 * time.Second):
		e.cfg.Log.Warn("raft does not stop")
	}
	run.transport.Close()
	return ended
}

// adjustTimeouts gives Raft its timeouts: while this node must not be elected hardly an
// end, then the first ones, and the final ones once there is a leader.
func (e *Engine) adjustTimeouts(run *instance, first time.Duration) {
	begins := time.Now().Add(first + rand.N(first)) // as Raft would wait for a leader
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
		e.cfg.Log.Warn("raft keeps its timeouts", "err", err)
	}
}
