package election

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
)

const (
	queryTimeout     = 2 * time.Second  // time allowed for a peer to report its progress
	markEvery        = time.Second      // interval between marker updates while the ledger grows
	suspendThreshold = 10 * time.Second // wall clock jump that suggests a suspended machine
	// gracePeriod is the time after startup during which the guard trusts a commit index that only one peer reports.
	gracePeriod = 15 * time.Second
)

// Quorum describes a trust policy in terms of nodes.
type Quorum struct {
	Cosigners []string // IDs of the nodes whose cosignatures count
	Needed    int      // minimum number of cosigners that satisfies the policy
}

// Config holds the dependencies of a Guard.
type Config struct {
	ID       string // this node's ID
	Origin   string
	MarkPath string // progress marker, stored outside the data directory
	Ledger   *store.Store
	Life     *lifecycle.Group
	Log      *slog.Logger
	Wall     func() time.Time // wall clock without a monotonic reading; nil selects the system clock

	Applied     func() (index, term uint64) // returns the last Raft entry applied to the tree
	CommitIndex func() uint64
	Servers     func() []raft.Server
	// Quorums returns the policies that the next checkpoint must satisfy, with the current policy last.
	Quorums func() []Quorum
	Peers   func() []string // IDs of the other nodes
	OnTerm  func()          // called whenever Raft has stored a term

	// Rejoining reports whether the node has lost all its data, which the progress marker may not show. OnCaughtUp is
	// called once a node that lost any data holds every entry again. Both may be nil together.
	Rejoining  func() bool
	OnCaughtUp func()

	// Query requests a peer's progress and returns nil on failure. The second result is true if the peer's version
	// is too old to report its progress.
	Query func(ctx context.Context, id string) (reach *setback.Reach, older bool)
}

// Guard decides when this node may vote and campaign. It is safe for concurrent use.
type Guard struct {
	cfg     Config
	woken   chan struct{} // signalled when the wall clock jumps
	writing sync.Mutex    // held while the marker is written

	mu   sync.Mutex
	mark setback.Mark  // latest value of the progress marker, even if writing it to disk failed
	had  setback.Place // ledger position that the marker recorded at startup
	// unsure is true if the ledger had an older term than the marker. The ledger may then have lost entries that
	// this node had stored but not yet applied.
	unsure bool
	others map[string]setback.Node // latest response of each peer
	bounds *setback.Bounds         // restrictions on voting; nil until enough peers have responded
	rounds uint64                  // number of surveys started; responses to earlier surveys are ignored
	since  time.Time               // start of the current survey
}

// New returns a guard that blocks all votes until Reset and Survey have run.
func New(cfg Config) *Guard {
	if cfg.Rejoining == nil {
		cfg.Rejoining, cfg.OnCaughtUp = func() bool { return false }, func() {}
	}
	if cfg.Wall == nil {
		cfg.Wall = func() time.Time { return time.Now().Round(0) }
	}
	return &Guard{cfg: cfg, woken: make(chan struct{}, 1)}
}

// Woken signals that the machine may have been suspended. The receiver must stop Raft and call Reset.
func (g *Guard) Woken() <-chan struct{} { return g.woken }

// currentBounds returns the current restrictions on voting, or nil during the survey. The caller holds mu.
func (g *Guard) currentBounds() *setback.Bounds {
	if g.bounds == nil || time.Since(g.since) >= gracePeriod {
		return g.bounds
	}
	b := g.bounds.Patient()
	return &b
}

// Reset compares the ledger with the progress marker and blocks voting until the next survey succeeds. It also
// prevents a second vote in the marker's term. Raft must be stopped.
func (g *Guard) Reset() error {
	mark, err := setback.ReadMark(g.cfg.MarkPath, g.cfg.Origin)
	if err != nil {
		g.cfg.Log.Warn("cannot read progress marker", "err", err)
	}
	term, err := g.cfg.Ledger.Term()
	if err != nil {
		return err
	}
	if term < mark.Term {
		if err := g.cfg.Ledger.Abstain(mark.Term); err != nil {
			return err
		}
	}
	last := g.lastEntry()
	mark.SetBack = mark.SetBack || last.Less(mark.Reached) || g.cfg.Rejoining()
	g.mu.Lock()
	g.mark, g.had, g.bounds, g.others = mark, mark.Reached, nil, map[string]setback.Node{}
	g.unsure = term < mark.Term
	g.mu.Unlock()
	if !mark.SetBack {
		return nil
	}
	g.writeMark()
	if g.cfg.Rejoining() {
		return nil // package rejoin reports the node's progress
	}
	g.cfg.Log.Error("node was restored from stale data", "has", last.Index, "had", mark.Reached.Index)
	if len(g.cfg.Peers()) == 0 {
		return g.currentInquiry().Trouble(nil)
	}
	return nil
}

func (g *Guard) lastEntry() (p setback.Place) {
	p.Index, p.Term = g.cfg.Ledger.Last()
	return p
}

// Reach returns this node's progress, as reported to peers.
func (g *Guard) Reach() (r setback.Reach, err error) {
	r.Applied.Index, r.Applied.Term = g.cfg.Applied()
	// Report the commit index if it is higher than the applied index. The tree lags behind the commit index, and the
	// no-op entry that starts a term is never applied to the tree.
	if c := g.cfg.CommitIndex(); c > r.Applied.Index {
		// If the entry cannot be read, the applied position is reported instead, which is still a valid lower bound.
		_ = g.cfg.Ledger.Read(c, func(entry *raft.Log) {
			r.Applied = setback.Place{Term: entry.Term, Index: entry.Index}
		})
	}
	r.Stored = g.lastEntry()
	r.Term, err = g.cfg.Ledger.Term()
	g.mu.Lock()
	defer g.mu.Unlock()
	r.SetBack, r.Had = g.mark.SetBack, g.had
	return r, err
}

// MayCampaign reports whether this node holds every entry that was acknowledged before it started.
func (g *Guard) MayCampaign() bool {
	last := g.lastEntry()
	g.mu.Lock()
	defer g.mu.Unlock()
	b := g.currentBounds()
	return b != nil && !last.Less(b.Floor)
}

// Intercept rejects a Raft request that violates the restrictions in setback.Bounds, and returns the response to
// send. If ok is false, the request must be passed to Raft.
func (g *Guard) Intercept(message any) (resp any, err error, ok bool) {
	g.mu.Lock()
	b := g.currentBounds()
	g.mu.Unlock()
	switch m := message.(type) {
	case *raft.RequestVoteRequest:
		if b == nil || !b.Elects(m.Term, setback.Place{Term: m.LastLogTerm, Index: m.LastLogIndex}) {
			resp := &raft.RequestVoteResponse{RPCHeader: m.RPCHeader, Term: m.Term}
			if b != nil {
				resp.Term = max(m.Term, b.Bar) // makes the candidate retry in a later term
			}
			return resp, nil, true
		}
	case *raft.RequestPreVoteRequest:
		// Real votes are forbidden in terms up to Bounds.Bar, but pre-votes are allowed. Otherwise no candidate
		// could ever advance to a later term.
		if b == nil || (setback.Place{Term: m.LastLogTerm, Index: m.LastLogIndex}).Less(b.Floor) {
			return &raft.RequestPreVoteResponse{RPCHeader: m.RPCHeader, Term: m.Term}, nil, true
		}
	case *raft.AppendEntriesRequest:
		if b != nil && !b.Follows(m.Term) {
			return &raft.AppendEntriesResponse{RPCHeader: m.RPCHeader, Term: b.Bar}, nil, true
		}
	case *raft.TimeoutNowRequest:
		if !g.MayCampaign() {
			return nil, errCannotCampaign, true
		}
	}
	return nil, nil, false
}

var errCannotCampaign = fault.New("node_behind", "",
	"this node cannot lead until it has confirmed that its ledger is up to date")

// CheckCampaign returns an error if this node must not request votes in a term.
func (g *Guard) CheckCampaign(term uint64) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.bounds == nil || term <= g.bounds.Bar {
		return errCannotCampaign
	}
	return nil
}

// StaleDataError returns an error for the operator if stale data is keeping this node out of elections.
func (g *Guard) StaleDataError() error {
	q := g.currentInquiry()
	g.mu.Lock()
	b := g.bounds
	g.mu.Unlock()
	return q.Trouble(b)
}

// SetBack reports whether the node lacks entries that it once stored. It is much cheaper than StaleDataError.
func (g *Guard) SetBack() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.mark.SetBack
}

// NoLeaderError returns an error with code no_leader. During the survey it names the peers that must still respond.
func (g *Guard) NoLeaderError() error {
	q := g.currentInquiry()
	g.mu.Lock()
	surveying := g.bounds == nil
	g.mu.Unlock()
	if waits := q.Waits(); surveying && !q.Own.Reach.SetBack && waits != "" {
		return fault.New("no_leader", "",
			"there is no leader; this node has just started and will vote once it has heard from "+waits).
			WithHint("start " + waits)
	}
	return fault.New("no_leader", "", "there is no leader").
		WithHint("start voters until a majority is up: `milepost cluster status` shows them")
}
