package node

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
)

// SetBack returns an error with code set_back if a stopped node was restored from stale data. It returns nil for a
// running node.
func SetBack(c *cluster.Cluster, id string) error {
	founding, err := cluster.ReadFounding(c.FoundingPath())
	if err != nil {
		return err
	}
	mark, err := setback.ReadMark(c.ReachedPath(id), founding.Origin)
	if err != nil {
		return err
	}
	ledger, err := store.Open(filepath.Join(c.DataPath(id), datadir.LedgerFile), store.Config{ReadOnly: true})
	if err != nil {
		return nil // the node is running, or starting it will report the problem
	}
	defer ledger.Close()
	own := setback.Reach{Had: mark.Reached}
	own.Stored.Index, own.Stored.Term = ledger.Last()
	if !mark.SetBack && !own.Stored.Less(mark.Reached) {
		return nil
	}
	return fault.New("set_back", c.DataPath(id), "the node was restored from stale data: "+own.Lacks()).
		WithHint("restore newer files if you have them; otherwise start the node, which fetches the missing entries from its peers")
}

// quorums gives the election guard the quorum of each policy that the next checkpoint must satisfy.
func (n *Node) quorums() (all []election.Quorum) {
	newest, _, _ := n.heads.State()
	policies, _ := n.registry.RequiredPolicies(newest)
	for _, p := range policies {
		ids, needed := quorum.Nodes(p, n.registry.IsCosignerKey)
		all = append(all, election.Quorum{Cosigners: ids, Needed: needed})
	}
	return all
}

// NoLeader returns an error with code no_leader that explains what is preventing an election.
func (n *Node) NoLeader() error {
	if waiting := n.rejoiner.Err(); waiting != nil {
		return noLeaderWhileRejoining(waiting)
	}
	if n.registry.Joining() && len(n.raft.Servers()) == 0 {
		return fault.New(api.ErrNoLeader.Code, "", "this node is waiting to be admitted").
			WithHint("the node joins automatically once the governors' record is on the log; submit it with `milepost cluster add`")
	}
	voters, away := 0, []string(nil)
	for _, s := range n.raft.Servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if seen, ok := n.peers.Status(string(s.ID)); ok && seen.Err != nil {
			away = append(away, string(s.ID))
		}
	}
	if len(away) == 0 || voters-len(away) > voters/2 {
		return n.election.NoLeaderError()
	}
	return fault.New(api.ErrNoLeader.Code, "",
		fmt.Sprintf("there is no leader: %d of %d voters must be up, and these do not respond: %s", voters/2+1,
			voters, strings.Join(away, ", "))).
		WithHint("start those nodes, then resubmit the same records, which is always safe")
}
