package node

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/election"
	"github.com/milepost-log/milepost/internal/node/quorum"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
)

// SetBack says that a node that is stopped has older files than it once had; nil if
// it has not, or if it runs. Code set_back.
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
		return nil // it runs, or whoever opens it says what is wrong
	}
	defer ledger.Close()
	own := setback.Reach{Had: mark.Reached}
	own.Stored.Index, own.Stored.Term = ledger.Last()
	if !mark.SetBack && !own.Stored.Less(mark.Reached) {
		return nil
	}
	return fault.New("set_back", c.DataPath(id), "the files were set back: "+own.Lacks()).
		WithHint("put newer files back if there are any; otherwise start the node, and it fetches from the others what it lacks")
}

// quorums describes the policies that the next checkpoint must satisfy, for the election guard.
func (n *Node) quorums() (all []election.Quorum) {
	newest, _, _ := n.heads.State()
	policies, _ := n.registry.RequiredPolicies(newest)
	for _, p := range policies {
		ids, needed := quorum.Nodes(p, n.registry.IsCosignerKey)
		all = append(all, election.Quorum{Cosigners: ids, Needed: needed})
	}
	return all
}

// NoLeader is errNoLeader, and names the voters that do not answer if no
// majority is left without them, or what this node waits for.
func (n *Node) NoLeader() error {
	if n.registry.Joining() && len(n.raft.Servers()) == 0 {
		return fault.New(api.ErrNoLeader.Code, "", "this node waits to be let in").
			WithHint("it joins by itself once the governors' record of it is on the log: `milepost cluster add` sends that, and watches")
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
	return fault.New(api.ErrNoLeader.Code, "", fmt.Sprintf("there is no leader: %d of %d voters must be up, and these do not answer: %s", voters/2+1, voters, strings.Join(away, ", "))).
		WithHint("start them; then send the same bytes again: that is always safe")
}
