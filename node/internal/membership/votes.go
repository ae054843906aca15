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
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/registry"
	"github.com/milepost-log/milepost/verify"
)

// maxVoteLag is the largest lag, in ledger entries, at which a node may become a voter or the leader.
const maxVoteLag = 64

// statusTimeout limits the leader's status request to a peer.
const statusTimeout = 3 * time.Second

// Promote makes a node a voter, and reports whether anything changed. It must be called on the leader.
func (m *Manager) Promote(ctx context.Context, id string) (bool, error) {
	return m.exclusively(ctx, id, m.promote)
}

// Demote makes a node a non-voter, and reports whether anything changed. It must be called on the leader.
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

// promote makes a node a voter. The node must be registered, reachable and up to date, and its tree must match the
// leader's.
func (m *Manager) promote(ctx context.Context, r *raft.Raft, id string) (changed bool, err error) {
	if err := m.cfg.Registry.RequirePublished(id); err != nil {
		return false, err
	}
	s, ok := m.cfg.Raft.Server(id)
	switch {
	case !ok:
		return false, fault.New("node_behind", "", id+" has not joined yet").
			WithHint("the leader adds the node automatically; try again in a moment")
	case s.Suffrage == raft.Voter:
		return false, nil
	}
	if _, err := m.caughtUp(ctx, id); err != nil {
		return false, err
	}
	m.cfg.Log.Info("promoting peer to voter", "peer", id)
	return true, changeError(m.await(r.AddVoter(s.ID, s.Address, 0, statusTimeout)))
}

// demote makes a node a non-voter. The node continues to replicate and cosign.
func (m *Manager) demote(ctx context.Context, r *raft.Raft, id string) (changed bool, err error) {
	s, ok := m.cfg.Raft.Server(id)
	switch {
	case !ok:
		return false, registry.UnknownNode(id)
	case s.Suffrage != raft.Voter:
		return false, nil
	case id == m.cfg.ID:
		return false, fault.New("node_leads", "", id+" is the leader and must keep its vote").
			WithHint("transfer leadership first: `milepost cluster transfer`")
	}
	if live, voters := m.liveVoters(ctx, id); live < (voters-1)/2+1 {
		return false, fewVoters(id, "without the vote of "+id+",", live, voters-1)
	}
	m.cfg.Log.Info("demoting peer to non-voter", "peer", id)
	return true, changeError(m.await(r.DemoteVoter(s.ID, 0, statusTimeout)))
}

// transfer moves leadership to the given node, or to the most up-to-date voter if id is "".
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
		return false, fault.New("no_vote", "", id+" has no vote, and only a voter can lead").
			WithHint("promote the node first: `milepost cluster promote " + id + "`")
	default:
		if _, err := m.caughtUp(ctx, id); err != nil {
			return false, err
		}
	}
	m.cfg.Log.Info("transferring leadership", "peer", s.ID)
	m.await(r.LeadershipTransferToServer(s.ID, s.Address)) // the loop below checks the outcome
	for tick := time.NewTicker(10 * time.Millisecond); ; {
		switch now := m.cfg.Raft.Leader(); {
		case now == string(s.ID):
			tick.Stop()
			return true, nil
		case ctx.Err() != nil:
			tick.Stop()
			return false, fault.New("not_transferred", "", fmt.Sprintf("%s did not become the leader", s.ID)).
				WithHint("`milepost cluster status` shows the current leader; try again, or choose another node")
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// bestVoter returns the most up-to-date reachable voter other than this node.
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
		return best, fault.New("node_behind", "",
			"no other voter could lead: "+strings.Join(append(why, "there is none")[:max(len(why), 1)], "; ")).
			WithHint("start another voter, or give a node a vote: `milepost cluster promote ID`")
	}
	return best, nil
}

// CheckRemoval returns an error if removing a node would leave no running majority. The leader checks this before
// proposing, because the state machine cannot know which nodes are up.
func (m *Manager) CheckRemoval(ctx context.Context, id string) error {
	s, ok := m.cfg.Raft.Server(id)
	if !ok || s.Suffrage != raft.Voter {
		return nil
	}
	// The removed node may stop before Raft's configuration changes, so the remaining running voters must form a
	// majority of the current configuration.
	if live, voters := m.liveVoters(ctx, id); live < voters/2+1 {
		return fewVoters(id, "after the removal,", live, voters).
			WithHint("start the voters that are down, promote another node (`milepost cluster promote ID`), or demote this node first (`milepost cluster demote " + id + "`)")
	}
	return nil
}

func fewVoters(id, when string, live, voters int) *fault.Error {
	return fault.New("few_voters", "node "+id,
		fmt.Sprintf("%s %d of %d voters would be up, and %d are needed to record anything", when, live, voters,
			voters/2+1)).
		WithHint("start the voters that are down, or give another node a vote first: `milepost cluster promote ID`")
}

// voterStatus requests a peer's status and checks that the peer follows this leader.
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
			return nil, fault.New("node_unreachable", "", id+" does not respond to the leader, "+m.cfg.ID).Because(err).
				WithHint("start the node and check its connection to the leader")
		case st.Leader != m.cfg.ID:
			return nil, fault.New("node_behind", "", id+" does not follow the leader, "+m.cfg.ID).
				WithHint("try again in a moment, or check that node's diagnostic log")
		}
		return st, nil
	}
	return nil, registry.UnknownNode(id)
}

// caughtUp returns a peer's status, or an error if the peer lags too far or has a different tree.
func (m *Manager) caughtUp(ctx context.Context, id string) (*client.Status, error) {
	applied := m.cfg.State.Bound.Load()
	st, err := m.voterStatus(ctx, id)
	if err != nil {
		return nil, err
	}
	if applied > st.Applied+maxVoteLag {
		return nil, fault.New("node_behind", "",
			fmt.Sprintf("%s lacks %d of %d ledger entries", id, applied-st.Applied, applied)).
			WithHint("the node catches up automatically; `milepost cluster status` shows its progress")
	}
	view := m.cfg.Heads.Newest()
	if view == nil {
		return nil, heads.ErrNone
	}
	defer view.Release()
	if st.TreeSize == 0 || st.TreeSize > view.Size {
		// The peer's tree is empty or ahead of this node's tree, so its root cannot be checked.
		return st, nil
	}
	root, err := view.RootAt(st.TreeSize)
	if err != nil {
		return nil, err
	}
	if st.Root != verify.Hex(root) {
		return nil, fault.New("root_mismatch", "",
			fmt.Sprintf("the tree of %s at size %d differs from the tree of the leader, %s", id, st.TreeSize, m.cfg.ID)).
			WithHint("run `milepost audit` on both nodes to find the faulty one, and see docs/design/threat-model.md")
	}
	return st, nil
}

// liveVoters returns the number of live voters and the total number of voters. A voter is live if it is this leader
// or a reachable follower. The node whose ID is passed as "without" is never counted as live.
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

// changeError converts a failed configuration change into an API error.
func changeError(err error) error {
	if err != nil && fault.Code(err) == "internal" {
		return api.ErrNoLeader // leadership was lost or is being transferred
	}
	return err
}
