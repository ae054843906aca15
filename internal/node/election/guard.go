package election

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/lifecycle"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
)

const (
	queryTimeout     = 2 * time.Second  // that another node may take to say how far it is
	markEvery        = time.Second      // while the ledger grows: a copy that is older is known as such, after a crash too
	suspendThreshold = 10 * time.Second // a wall clock that jumps so far says that the machine was asleep
	gracePeriod      = 15 * time.Second // so long after a start one voter's word that an entry is final is enough
)

// Quorum describes a trust policy in terms of nodes.
type Quorum struct {
	Cosigners []string // IDs of the nodes whose cosignatures count
	Needed    int      // smallest number of them that satisfies the policy
}

// Config holds the dependencies of a Guard.
type Config struct {
	ID       string // this node
	Origin   string
	MarkPath string // progress marker, stored outside the data directory
	Ledger   *store.Store
	Life     *lifecycle.Group
	Log      *slog.Logger
	Wall     func() time.Time // wall clock without a monotonic reading; nil selects the system clock

	Applied     func() (index, term uint64) // latest entry in the tree
	CommitIndex func() uint64
	Servers     func() []raft.Server
	Quorums     func() []Quorum // policies that the next checkpoint must satisfy, the current one last
	Peers       func() []string // IDs of the other nodes
	OnTerm      func()          // called whenever Raft has stored a term

	// Query requests a peer's progress; reach is nil on failure. older means that the peer's version cannot report it.
	Query func(ctx context.Context, id string) (reach *setback.Reach, older bool)
}

// Guard decides when this node may vote and campaign. It is safe for concurrent use.
type Guard struct {
	cfg     Config
	woken   chan struct{} // signalled when the wall clock jumps
	writing sync.Mutex    // held while the marker is written

	mu     sync.Mutex
	mark   setback.Mark            // latest marker, whether or not it could be written
	had    setback.Place           // marker position at startup
	unsure bool                    // the ledger's term was older than the marker's, so unapplied entries may be missing
	others map[string]setback.Node // latest response of each peer
	bounds *setback.Bounds         // nil until enough peers have responded
	rounds uint64                  // number of surveys started; responses to earlier surveys are ignored
	since  time.Time               // start of the current survey
}

// New returns a guard that blocks all votes until Reset and Survey have run.
func New(cfg Config) *Guard {
	if cfg.Wall == nil {
		cfg.Wall = func() time.Time { return time.Now().Round(0) }
	}
	return &Guard{cfg: cfg, woken: make(chan struct{}, 1)}
}

// Woken signals that the machine may have been suspended. The receiver must stop Raft and call Reset.
func (g *Guard) Woken() <-chan struct{} { return g.woken }

// currentBounds are the bounds as they hold at the moment; nil while there are none.
// Called with mu held.
func (g *Guard) currentBounds() *setback.Bounds {
	if g.bounds == nil || time.Since(g.since) >= gracePeriod {
		return g.bounds
	}
	b := g.bounds.Patient()
	return &b
}

// Reset reads how far this node has come before, and sees to it that Raft,
// which does not run yet, votes in no term a second time.
func (g *Guard) Reset() error {
	mark, err := setback.ReadMark(g.cfg.MarkPath, g.cfg.Origin)
	if err != nil {
		g.cfg.Log.Warn("how far this node had come is not known", "err", err)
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
	mark.SetBack = mark.SetBack || last.Less(mark.Reached)
	g.mu.Lock()
	g.mark, g.had, g.bounds, g.others = mark, mark.Reached, nil, map[string]setback.Node{}
	g.unsure = term < mark.Term
	g.mu.Unlock()
	if !mark.SetBack {
		return nil
	}
	g.writeMark()
	g.cfg.Log.Error("this node was set back: its files are older than it is", "has", last.Index, "had", mark.Reached.Index)
	if len(g.cfg.Peers()) == 0 {
		return g.currentInquiry().Trouble(nil)
	}
	return nil
}

func (g *Guard) lastEntry() (p setback.Place) {
	p.Index, p.Term = g.cfg.Ledger.Last()
	return p
}

// Reach is how far this node is.
func (g *Guard) Reach() (r setback.Reach, err error) {
	r.Applied.Index, r.Applied.Term = g.cfg.Applied()
	// The tree lags, and never sees the empty entry with which a term begins.
	if c := g.cfg.CommitIndex(); c > r.Applied.Index {
		_ = g.cfg.Ledger.Read(c, func(entry *raft.Log) { // on failure the tree's position is still a valid lower bound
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

// MayCampaign reports whether this node may be elected: it has all that was
// acknowledged before it started.
func (g *Guard) MayCampaign() bool {
	last := g.lastEntry()
	g.mu.Lock()
	defer g.mu.Unlock()
	b := g.currentBounds()
	return b != nil && !last.Less(b.Floor)
}

// Intercept answers what this node can't leave to Raft; ok is false for all
// else.
func (g *Guard) Intercept(message any) (resp any, err error, ok bool) {
	g.mu.Lock()
	b := g.currentBounds()
	g.mu.Unlock()
	switch m := message.(type) {
	case *raft.RequestVoteRequest:
		if b == nil || !b.Elects(m.Term, setback.Place{Term: m.LastLogTerm, Index: m.LastLogIndex}) {
			resp := &raft.RequestVoteResponse{RPCHeader: m.RPCHeader, Term: m.Term}
			if b != nil {
				resp.Term = max(m.Term, b.Bar) // the next time it asks in a later one
			}
			return resp, nil, true
		}
	case *raft.RequestPreVoteRequest:
		// What the bar is for does not count here: terms could never rise above it.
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

var errCannotCampaign = fault.New("node_behind", "", "this node has just started and does not lead before it knows how far the log was")

// CheckCampaign refuses to ask for votes that this node must not count.
func (g *Guard) CheckCampaign(term uint64) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.bounds == nil || term <= g.bounds.Bar {
		return errCannotCampaign
	}
	return nil
}

// StaleDataError says what keeps this node from elections, if somebody has to see
// to it or should know.
func (g *Guard) StaleDataError() error {
	q := g.currentInquiry()
	g.mu.Lock()
	b := g.bounds
	g.mu.Unlock()
	return q.Trouble(b)
}

// NoLeaderError is errNoLeader, and says whom this node waits for if it has just
// started.
func (g *Guard) NoLeaderError() error {
	q := g.currentInquiry()
	g.mu.Lock()
	surveying := g.bounds == nil
	g.mu.Unlock()
	if waits := q.Waits(); surveying && !q.Own.Reach.SetBack && waits != "" {
		return fault.New("no_leader", "", "no node leads; this one has started, and votes once it has heard from "+waits).WithHint("start " + waits)
	}
	return fault.New("no_leader", "", "no node leads").WithHint("start voters until a majority is up: `milepost cluster status` shows them")
}
