package membership

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/registry"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// maxVoteLag is how many ledger entries a node may lack and still be given a
// vote, or leadership: it fetches them in a moment.
const maxVoteLag = 64

// statusTimeout bounds how long the leader asks a node how it stands.
const statusTimeout = 3 * time.Second

// Promote gives a node a vote, and reports whether it had none. It must be called on the leader.
func (m *Manager) Promote(ctx context.Context, id string) (bool, error) {
	return m.exclusively(ctx, id, m.promote)
}

// Demote removes a node's vote, and reports whether it had one. It must be called on the leader.
func (m *Manager) Demote(ctx context.Context, id string) (bool, error) {
	return m.exclusively(ctx, id, m.demote)
}

// Transfer makes another node the leader, and reports whether the leader changed. It must be called on the leader.
func (m *Manager) Transfer(ctx context.Context, id string) (bool, error) {
	return m.exclusively(ctx, id, m.transfer)
}

type changeFunc func(ctx context.Context, r *raft.Raft, id string) (changed bool, err error)

func (m *Manager) exclusively(ctx context.Context, id string, change changeFunc) (bool, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.cfg.Raft.Raft()
	if r == nil {
		return false, api.ErrNoLeader
	}
	return change(ctx, r, id)
}

// promote gives a vote to a node that is registered, answers, and has caught
// up with the same tree.
func (m *Manager) promote(ctx context.Context, r *raft.Raft, id string) (changed bool, err error) {
	if err := m.cfg.Registry.RequirePublished(id); err != nil {
		return false, err
	}
	s, ok := m.cfg.Raft.Server(id)
	switch {
	case !ok:
		return false, fault.New("node_behind", "", id+" has not joined yet").WithHint("the leader lets it join by itself: try again in a moment")
	case s.Suffrage == raft.Voter:
		return false, nil
	}
	if _, err := m.caughtUp(ctx, id); err != nil {
		return false, err
	}
	m.cfg.Log.Info("a node gets a vote", "peer", id)
	return true, changeError(m.await(r.AddVoter(s.ID, s.Address, 0, statusTimeout)))
}

// demote takes a node's vote. It goes on keeping a copy and cosigning.
func (m *Manager) demote(ctx context.Context, r *raft.Raft, id string) (changed bool, err error) {
	s, ok := m.cfg.Raft.Server(id)
	switch {
	case !ok:
		return false, registry.UnknownNode(id)
	case s.Suffrage != raft.Voter:
		return false, nil
	case id == m.cfg.ID:
		return false, fault.New("node_leads", "", id+" leads: who leads has a vote").WithHint("hand leadership over first: `milepost cluster transfer`")
	}
	if live, voters := m.liveVoters(ctx, id); live < (voters-1)/2+1 {
		return false, fewVoters(id, "without the vote of", live, voters-1)
	}
	m.cfg.Log.Info("a node loses its vote", "peer", id)
	return true, changeError(m.await(r.DemoteVoter(s.ID, 0, statusTimeout)))
}

// transfer hands leadership over, to a node or, if id is "", to the one that
// is furthest.
func (m *Manager) transfer(ctx context.Context, r *raft.Raft, id string) (changed bool, err error) {
	if id == m.cfg.ID {
		return false, nil
	}
	s, ok := m.cfg.Raft.Server(id)
	switch {
	case id == "":
		if s, err = m.bestVoter(ctx); err != nil {
			return false, err
		}
	case !ok:
		return false, registry.UnknownNode(id)
	case s.Suffrage != raft.Voter:
		return false, fault.New("no_vote", "", id+" has no vote, and only a voter can lead").WithHint("give it one first: `milepost cluster promote " + id + "`")
	default:
		if _, err := m.caughtUp(ctx, id); err != nil {
			return false, err
		}
	}
	m.cfg.Log.Info("leadership is handed over", "peer", s.ID)
	m.await(r.LeadershipTransferToServer(s.ID, s.Address)) // who leads then says whether it worked
	for tick := time.NewTicker(10 * time.Millisecond); ; {
		switch now := m.cfg.Raft.Leader(); {
		case now == string(s.ID):
			tick.Stop()
			return true, nil
		case ctx.Err() != nil:
			tick.Stop()
			return false, fault.New("not_transferred", "", fmt.Sprintf("%s did not become the leader", s.ID)).
				WithHint("`milepost cluster status` says who leads; try again, or name another one")
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// bestVoter is the voter, other than this node, that answers and is furthest.
func (m *Manager) bestVoter(ctx context.Context) (best raft.Server, err error) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	var applied uint64
	var why []string
	for _, s := range m.cfg.Raft.Servers() {
		if s.Suffrage != raft.Voter || string(s.ID) == m.cfg.ID {
			continue
		}
		wg.Go(func() {
			st, err := m.caughtUp(ctx, string(s.ID))
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				why = append(why, err.Error())
			} else if best.ID == "" || st.Applied > applied || st.Applied == applied && s.ID < best.ID {
				best, applied = s, st.Applied
			}
		})
	}
	wg.Wait()
	if best.ID == "" {
		slices.Sort(why)
		return best, fault.New("node_behind", "", "no other voter could lead: "+strings.Join(append(why, "there is none")[:max(len(why), 1)], "; ")).
			WithHint("start another voter, or give a node a vote: `milepost cluster promote ID`")
	}
	return best, nil
}

// CheckRemoval refuses a record that removes a node whose vote Raft can't do
// without. It is not in the state machine, which knows nothing of who is up:
// as with clocks, the leader refuses what it had better not propose.
func (m *Manager) CheckRemoval(ctx context.Context, id string) error {
	s, ok := m.cfg.Raft.Server(id)
	if !ok || s.Suffrage != raft.Voter {
		return nil
	}
	// It stops as soon as the record is final, which may be before Raft has
	// done without it: the others are to be a majority as Raft is now.
	if live, voters := m.liveVoters(ctx, id); live < voters/2+1 {
		return fewVoters(id, "once it is gone,", live, voters).WithHint("start the voters that are down, give another node a vote (`milepost cluster promote ID`), or take this one's first (`milepost cluster demote " + id + "`)")
	}
	return nil
}

func fewVoters(id, when string, live, voters int) *fault.Error {
	if when != "once it is gone," {
		when += " " + id + ","
	}
	return fault.New("few_voters", "node "+id, fmt.Sprintf("%s %d of %d voters would be up, and %d are needed to record anything", when, live, voters, voters/2+1)).
		WithHint("start the voters that are down, or give another node a vote first: `milepost cluster promote ID`")
}

// voterStatus asks a node how it stands: it must answer, and follow this
// leader.
func (m *Manager) voterStatus(ctx context.Context, id string) (*client.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	for _, p := range m.cfg.Peers.Links() {
		if p.ID != id {
			continue
		}
		st, err := p.Client.Status(ctx)
		switch {
		case err != nil:
			return nil, fault.New("node_unreachable", "", id+" does not answer the leader, "+m.cfg.ID).Because(err).WithHint("start it, and look at the line between the two")
		case st.Leader != m.cfg.ID:
			return nil, fault.New("node_behind", "", id+" does not follow the leader, "+m.cfg.ID).WithHint("its log says why; try again in a moment")
		}
		return st, nil
	}
	return nil, registry.UnknownNode(id)
}

// caughtUp refuses a node that lacks much of the ledger, or has another tree.
func (m *Manager) caughtUp(ctx context.Context, id string) (*client.Status, error) {
	applied := m.cfg.State.Bound.Load()
	st, err := m.voterStatus(ctx, id)
	if err != nil {
		return nil, err
	}
	if applied > st.Applied+maxVoteLag {
		return nil, fault.New("node_behind", "", fmt.Sprintf("%s lacks %d of %d ledger entries", id, applied-st.Applied, applied)).WithHint("it catches up by itself; `milepost cluster status` shows how far it is")
	}
	view := m.cfg.Heads.Newest()
	if view == nil {
		return nil, heads.ErrNone
	}
	defer view.Release()
	if st.TreeSize == 0 || st.TreeSize > view.Size {
		return st, nil // it was asked before this node took the newest batch
	}
	root, err := view.RootAt(st.TreeSize)
	if err != nil {
		return nil, err
	}
	if st.Root != verify.Hex(root) {
		return nil, fault.New("root_mismatch", "", fmt.Sprintf("%s has another tree at size %d than the leader, %s", id, st.TreeSize, m.cfg.ID)).
			WithHint("one of the two is wrong: `milepost audit` there and here, and docs/threat-model.md")
	}
	return st, nil
}

// liveVoters counts the voters there are, and those that are up and follow
// this leader, itself included, the node without left out of the latter.
func (m *Manager) liveVoters(ctx context.Context, without string) (live, voters int) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, s := range m.cfg.Raft.Servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if string(s.ID) == without {
			continue
		}
		wg.Go(func() {
			ok := string(s.ID) == m.cfg.ID
			if !ok {
				_, err := m.voterStatus(ctx, string(s.ID))
				ok = err == nil
			}
			if ok {
				mu.Lock()
				live++
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return live, voters
}

// changeError is what became of a change of Raft's servers.
func changeError(err error) error {
	if err != nil && fault.Code(err) == "internal" {
		return api.ErrNoLeader // Raft's own reasons: it leads no more, or is handing over
	}
	return err
}
