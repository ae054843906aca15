package election

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/setback"
)

// Progress describes the current survey.
type Progress struct {
	Surveys   uint64 // surveys started so far
	Responses int    // peers that have reported their progress
	Decided   bool   // enough peers have responded for this node to vote
}

// Progress returns the state of the current survey.
func (g *Guard) Progress() Progress {
	g.mu.Lock()
	defer g.mu.Unlock()
	p := Progress{Surveys: g.rounds, Decided: g.bounds != nil}
	for _, other := range g.others {
		if other.Reach != nil {
			p.Responses++
		}
	}
	return p
}

func (g *Guard) currentInquiry() *setback.Inquiry {
	quorums := g.cfg.Quorums()
	return g.inquiry(quorums[len(quorums)-1])
}

// inquiry builds a setback.Inquiry from the responses received so far and from each node's role under the given
// policy.
func (g *Guard) inquiry(policy Quorum) *setback.Inquiry {
	own, err := g.Reach()
	if err != nil {
		g.cfg.Log.Error("cannot read ledger position", "err", err)
	}
	votes := map[string]bool{}
	for _, s := range g.cfg.Servers() {
		votes[string(s.ID)] = s.Suffrage == raft.Voter
	}
	withRole := func(id string, n setback.Node) setback.Node {
		n.ID, n.Votes, n.Cosigns = id, votes[id], slices.Contains(policy.Cosigners, id)
		return n
	}
	q := &setback.Inquiry{Cosigners: len(policy.Cosigners), Quorum: policy.Needed}
	q.Own = withRole(g.cfg.ID, setback.Node{Reach: &own})
	ids := g.cfg.Peers()
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, id := range ids {
		q.Others = append(q.Others, withRole(id, g.others[id]))
	}
	return q
}

// Survey queries the peers' progress until this node holds every acknowledged entry. It updates the restrictions on
// voting after each response.
func (g *Guard) Survey(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	g.mu.Lock()
	g.rounds++
	round := g.rounds
	g.since = time.Now()
	g.mu.Unlock()
	updated := make(chan struct{}, 1)
	queried := map[string]bool{}
	// The ticker makes the loop notice new peers and newly replicated entries.
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		for _, id := range g.cfg.Peers() {
			if !queried[id] {
				queried[id] = true
				g.cfg.Life.Go(func() { g.query(ctx, id, round, updated) })
			}
		}
		// Check this before updating the restrictions on voting, so that they take the last response into account.
		heard := g.votersResponded()
		if g.updateBounds() && g.MayCampaign() {
			g.markCaughtUp()
			if heard {
				return
			}
		}
		select {
		case <-updated:
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// votersResponded reports whether all other voters have responded or the grace period is over.
func (g *Guard) votersResponded() bool {
	g.mu.Lock()
	late := time.Since(g.since) >= gracePeriod
	g.mu.Unlock()
	return late || len(g.currentInquiry().VotersToHear()) == 0
}

// query polls one peer until it receives a progress report in which the peer does not flag its own data as stale.
func (g *Guard) query(ctx context.Context, id string, round uint64, updated chan<- struct{}) {
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		o := setback.Node{Tried: true}
		attempt, cancel := context.WithTimeout(ctx, queryTimeout)
		o.Reach, o.Older = g.cfg.Query(attempt, id)
		cancel()
		if ctx.Err() != nil {
			return
		}
		g.mu.Lock()
		if before := g.others[id]; g.rounds == round && (o.Reach != nil || before.Reach == nil) {
			g.others[id] = o
		}
		g.mu.Unlock()
		select {
		case updated <- struct{}{}:
		default:
		}
		if o.Reach != nil && !o.Reach.SetBack && !o.Older {
			return
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

// updateBounds recomputes the restrictions on voting and reports whether enough peers have responded. During a
// policy change it combines the restrictions of the previous and the new policy, because a record may have been
// acknowledged under either.
func (g *Guard) updateBounds() bool {
	g.mu.Lock()
	unsure := g.unsure
	g.mu.Unlock()
	if unsure && !g.votersResponded() {
		return false
	}
	var bounds setback.Bounds
	for _, p := range g.cfg.Quorums() {
		b, ok := g.inquiry(p).Judge()
		if !ok {
			return false
		}
		bounds = bounds.Join(b)
	}
	g.mu.Lock()
	first, setBack := g.bounds == nil, g.mark.SetBack
	g.bounds = &bounds
	g.mu.Unlock()
	if first && setBack {
		g.cfg.Log.Warn("voting resumed for candidates that hold all acknowledged entries", "up_to", bounds.Floor.Index)
	}
	return true
}

// markCaughtUp clears the marker's stale-data flag.
func (g *Guard) markCaughtUp() {
	g.mu.Lock()
	was := g.mark.SetBack
	g.mark.SetBack = false
	g.mu.Unlock()
	if was {
		g.cfg.Log.Info("node has caught up", "entry", g.lastEntry().Index)
		g.writeMark()
		g.cfg.OnCaughtUp()
	}
}
