package rejoin

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/verify"
)

const (
	firstPause    = 125 * time.Millisecond // pause after the first attempt; it then doubles
	longestPause  = 2 * time.Second        // limits the load, because every attempt fetches a proof from every node
	surveyTimeout = 3 * time.Second        // time allowed for a peer to report its state
)

// Config holds the dependencies of a Rejoiner.
type Config struct {
	ID     string // this node's ID
	Origin string
	Ledger *store.Store
	Heads  *heads.Store
	Log    *slog.Logger
	Now    func() time.Time

	Peers   func() map[string]*client.Client // connections to the other registered nodes, by ID
	Applied func() (store.Applied, error)    // returns the tree's position and Raft configuration
	Apply   func(from, to uint64) error      // applies stored ledger entries to the tree

	// Discover updates Peers and Quorums from the governance proofs of all known addresses. It returns an error if
	// they are still older than the operator's trust policy.
	Discover func(context.Context) error
	// FetchBridges fetches the proofs that the policy changes in the local tree have taken effect. Without them, Peers
	// and Quorums include the nodes of earlier policies.
	FetchBridges func(context.Context)
	// Quorums returns the policies that the log's next checkpoint must satisfy, with the newest last. The second result
	// is true if the local tree has not reached that policy.
	Quorums func() (all []election.Quorum, unreached bool)
}

// Rejoiner rebuilds a node's ledger and tree from its peers. Err may be called while Run is running.
type Rejoiner struct {
	cfg Config

	mu      sync.Mutex
	waiting error // why the node has not rejoined yet; nil once it has
}

// New returns a rejoiner whose Err fails until Run has succeeded.
func New(cfg Config) *Rejoiner {
	return &Rejoiner{cfg: cfg, waiting: waitingFor("it is contacting its peers", automatic)}
}

// Err returns an error with code set_back until the peers have confirmed the tree. A nil Rejoiner stands for a node
// that has lost nothing.
func (r *Rejoiner) Err() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.waiting
}

func (r *Rejoiner) setWaiting(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = err
}

// Run returns nil once the peers have confirmed the tree and the node may start Raft, which must not be running.
// Otherwise it returns the error of ctx or of a failed write.
func (r *Rejoiner) Run(ctx context.Context) error {
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		waiting, err := r.attempt(ctx)
		if waiting == nil || err != nil {
			return err
		}
		if ctx.Err() == nil && waiting.Error() != r.Err().Error() {
			r.cfg.Log.Warn("waiting for peers to confirm the tree", "err", waiting)
		}
		r.setWaiting(waiting)
		if !lifecycle.Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// attempt takes the node as far as its peers allow. Its first result explains why another attempt is needed.
func (r *Rejoiner) attempt(ctx context.Context) (waiting, err error) {
	// Discover the nodes in every attempt, so that removed nodes are never asked while a current node is reachable.
	if outdated := r.cfg.Discover(ctx); outdated != nil {
		return waitingFor(outdated.Error(), fault.Hint(outdated)), nil
	}
	r.cfg.FetchBridges(ctx)
	reports := r.ask(ctx)
	copyErr := r.copyEntries(ctx, reports)
	if copyErr != nil && !isTemporary(copyErr) {
		return nil, copyErr
	}
	r.cfg.FetchBridges(ctx)
	surveys, err := r.evaluate(reports)
	if err != nil {
		return nil, err
	}
	if waiting := r.obstacle(surveys, reports, copyErr); waiting != nil {
		return waiting, nil
	}
	return nil, r.finish(reports, surveys[len(surveys)-1])
}

// report is one peer's response to a survey.
type report struct {
	id     string
	client *client.Client
	status *client.Status // nil if the peer did not respond
	err    error          // why the peer did not respond
	lost   bool           // the peer has lost data too
	term   uint64
	// committed is the index of the peer's last committed entry. It exceeds the applied index after an election or a
	// barrier, whose entries never reach the tree.
	committed uint64
}

// ask requests every peer's state, and returns the reports in order of ID.
func (r *Rejoiner) ask(ctx context.Context) []*report {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	var reports []*report
	var asking sync.WaitGroup
	for id, c := range r.cfg.Peers() {
		p := &report{id: id, client: c}
		reports = append(reports, p)
		asking.Go(func() { p.err = p.fill(ctx, r.cfg.Now()) })
	}
	asking.Wait()
	slices.SortFunc(reports, func(a, b *report) int { return strings.Compare(a.id, b.id) })
	return reports
}

// fill requests the peer's tree head. The status does not show whether the peer has lost data, so that is asked both
// before and afterwards.
func (p *report) fill(ctx context.Context, now time.Time) error {
	before, _ := p.client.Reach(ctx)
	status, err := p.client.Status(ctx)
	if err != nil {
		return err
	}
	after, _ := p.client.Reach(ctx)
	if before == nil || after == nil {
		return fault.New("unreachable", p.id, "the peer did not report its progress")
	}
	term := max(status.Term, after.Term)
	if err := wire.CheckTerm(term, now); err != nil {
		return err
	}
	p.status, p.lost, p.term = status, before.SetBack || after.SetBack, term
	p.committed = max(status.Applied, after.Applied.Index)
	return nil
}

// evaluate compares the reports with the local tree, and returns one survey for each required policy.
func (r *Rejoiner) evaluate(reports []*report) ([]*Survey, error) {
	applied, err := r.cfg.Applied()
	if err != nil {
		return nil, err
	}
	votes := map[string]bool{}
	for _, s := range applied.Configuration.Servers {
		votes[string(s.ID)] = s.Suffrage == raft.Voter
	}
	findings := map[string]Finding{} // a node that was registered after the reports has the zero value, Silent
	for _, p := range reports {
		if findings[p.id], err = r.compare(p); err != nil {
			return nil, err
		}
	}
	registered := slices.Collect(maps.Keys(r.cfg.Peers()))
	quorums, unreached := r.cfg.Quorums()
	var surveys []*Survey
	for _, q := range quorums {
		s := &Survey{Votes: votes[r.cfg.ID], Cosigners: len(q.Cosigners), Quorum: q.Needed, Unreached: unreached}
		for _, id := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(registered, q.Cosigners)))) {
			if id != r.cfg.ID {
				s.Peers = append(s.Peers, Peer{id, votes[id], slices.Contains(q.Cosigners, id), findings[id]})
			}
		}
		surveys = append(surveys, s)
	}
	return surveys, nil
}

// compare compares a peer's tree head with the local tree.
func (r *Rejoiner) compare(p *report) (Finding, error) {
	switch {
	case p.status == nil:
		return Silent, nil
	case p.lost:
		return Lost, nil
	case p.status.TreeSize == 0:
		return Confirms, nil
	}
	view := r.cfg.Heads.Newest()
	if view == nil {
		return Ahead, nil
	}
	defer view.Release()
	if p.status.TreeSize > view.Size {
		return Ahead, nil
	}
	root, err := view.RootAt(p.status.TreeSize)
	if verify.Hex(root) != p.status.Root {
		return Conflicts, err
	}
	return Confirms, err
}

// hasGenesis reports whether the local tree has reached this log's genesis record.
func (r *Rejoiner) hasGenesis() bool {
	view := r.cfg.Heads.Newest()
	if view == nil {
		return false
	}
	defer view.Release()
	return view.Seal.Origin == r.cfg.Origin
}

// finish gives up the vote in every term that a peer knows. Raft then also rejects the leaders of earlier terms, whose
// successor this node may have elected.
func (r *Rejoiner) finish(reports []*report, s *Survey) error {
	term, err := r.cfg.Ledger.Term()
	if err != nil {
		return err
	}
	last, lastTerm := r.cfg.Ledger.Last()
	term = max(term, lastTerm)
	for _, p := range reports {
		term = max(term, p.term)
	}
	if err := r.cfg.Ledger.Abstain(term); err != nil {
		return fmt.Errorf("store the term: %w", err)
	}
	r.setWaiting(nil)
	r.cfg.Log.Info("peers have confirmed the tree", "entry", last, "peers", strings.Join(s.with(Confirms), " "))
	return nil
}
