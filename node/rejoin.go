package node

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/membership"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/node/internal/rejoin"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// firstStartTimeout limits how long a node without data waits for its peers to show that the log is already running.
const firstStartTimeout = 2 * time.Second

// detectLoss sets n.rejoining. A node without data or markers may have been given a copy of its keys from before its
// first start, so it also rejoins if it may have run before.
func (n *Node) detectLoss(dial client.DialFunc) error {
	marked, err := rejoin.Marked(n.dir)
	if err != nil {
		return err
	}
	_, err = os.Stat(filepath.Join(n.dir, datadir.LedgerFile))
	if !marked && errors.Is(err, fs.ErrNotExist) && n.mayHaveRun(dial) {
		if err := rejoin.Mark(n.dir); err != nil {
			return err
		}
		marked = true
	}
	n.rejoining.Store(marked)
	return nil
}

// mayHaveRun reports whether a peer can prove that the log is running, and this node is either an initial node or a
// cosigner of that proof.
func (n *Node) mayHaveRun(dial client.DialFunc) bool {
	policy, err := verify.ParsePolicy([]byte(verify.PolicyText(n.founding.PolicyRecord())))
	if err != nil {
		return false // loading the policies reports the error
	}
	initial := slices.ContainsFunc(n.founding.Nodes(), func(v jcs.Value) bool { return v.Get("id").Str == n.id })
	isOwn := func(c verify.Cosigner) bool { return c.Name == n.id && c.Signed }
	ctx, cancel := context.WithTimeout(context.Background(), firstStartTimeout)
	defer cancel()
	var proven atomic.Bool
	var asking sync.WaitGroup
	for _, peer := range n.cluster.Nodes {
		if peer.ID == n.id {
			continue
		}
		asking.Go(func() {
			data, err := membership.FetchGovernance(ctx, peer.Address, nil, dial)
			if err != nil {
				return // the peer is down, or the log has no checkpoint yet
			}
			r := verify.Verify(data, verify.Options{Policy: policy, Now: n.now(), Subject: record.Governance})
			if r.Failure == nil && (initial || slices.ContainsFunc(r.Head.Cosigners, isOwn)) {
				proven.Store(true)
				cancel()
			}
		})
	}
	asking.Wait()
	return proven.Load()
}

// newRejoiner connects a rejoiner to this node's ledger, tree and peers.
func (n *Node) newRejoiner() *rejoin.Rejoiner {
	return rejoin.New(rejoin.Config{
		ID: n.id, Origin: n.origin, Ledger: n.ledger, Heads: n.heads, Log: n.log, Now: n.now,
		Applied:  func() (store.Applied, error) { return fsm.AppliedState(n.tree) },
		Apply:    func(from, to uint64) error { return n.replay(n.state, from, to) },
		Peers:    n.peers.Clients,
		Discover: n.discoverNodes, FetchBridges: n.fetchBridges, Quorums: n.newestQuorums,
	})
}

// trustedPolicy returns the policy in the trust policy file of a node that has lost its data. It returns nil for any
// other node, or if there is no such file.
func (n *Node) trustedPolicy() (*verify.Policy, error) {
	if _, err := os.Stat(n.cluster.PolicyPath()); !n.rejoining.Load() || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return cluster.ReadPolicy(n.cluster.PolicyPath())
}

// discoverNodes implements rejoin.Config.Discover.
func (n *Node) discoverNodes(ctx context.Context) error {
	n.membership.DiscoverOnce(ctx)
	if !n.registry.Outdated() {
		return nil
	}
	return fault.New("set_back", "", "no node has proved that the log has reached the policy in "+n.cluster.PolicyPath()).
		WithHint("start the other nodes; check that this file is the published policy, unedited, and that the " +
			"cluster file has the address of a current node that still has its data, then restart this node")
}

// fetchBridges implements rejoin.Config.FetchBridges.
func (n *Node) fetchBridges(ctx context.Context) {
	newest, _, _ := n.heads.State()
	if _, unbridged := n.registry.RequiredPolicies(newest); len(unbridged) > 0 {
		n.exchange.FetchBridge(ctx, unbridged[len(unbridged)-1].Index)
	}
}

// newestQuorums implements rejoin.Config.Quorums.
func (n *Node) newestQuorums() (all []election.Quorum, unreached bool) {
	policy, governance := n.registry.ProvenPolicy()
	if policy == nil {
		return n.quorums(), false
	}
	ids, needed := quorum.Nodes(policy, func(key string) bool { return quorum.IsNodeKey(governance, key) })
	return []election.Quorum{{Cosigners: ids, Needed: needed}}, true
}

// startRaft starts Raft. A node that has lost its data starts it later, once its peers have confirmed its tree.
func (n *Node) startRaft() error {
	if n.rejoiner == nil {
		return n.raft.Start()
	}
	if err := n.election.Reset(); err != nil { // loads the progress marker, which a shutdown writes back
		return err
	}
	n.life.Run(func(ctx context.Context) {
		if err := n.rejoin(ctx); err != nil && ctx.Err() == nil {
			n.life.Fail(err)
		}
	})
	return nil
}

func (n *Node) rejoin(ctx context.Context) error {
	n.documents.ReportLoss() // the peers can copy documents to each other while this node copies the ledger
	if err := n.rejoiner.Run(ctx); err != nil {
		return err
	}
	size, _, _ := n.heads.State()
	n.confirmed.Store(size)
	n.rotateKeys() // from now on, the key files must match the registration
	return n.raft.Start()
}

// endRejoin is called once a node that has lost some or all of its data holds every entry that it may have stored.
func (n *Node) endRejoin() {
	// The node can store documents again once it has a published checkpoint.
	size, _, _ := n.heads.State()
	n.life.Run(func(ctx context.Context) {
		if n.WaitPublished(ctx, size, api.ErrLate) == nil {
			n.documents.ReportLoss()
		}
	})
	if !n.rejoining.Swap(false) {
		return
	}
	if err := rejoin.Unmark(n.dir); err != nil {
		n.life.Fail(err)
	}
}

// staleError returns an error with code set_back while the node would answer from the data of a backup.
func (n *Node) staleError() error {
	if err := n.rejoiner.Err(); err != nil {
		return err
	}
	if n.election.SetBack() {
		if err := n.election.StaleDataError(); err != nil {
			return err
		}
	}
	if _, published, _ := n.heads.State(); published < n.confirmed.Load() {
		return fault.New("set_back", "", "this node has rejoined, but has no cosigned checkpoint of its tree yet").
			WithHint("use another node, or try again in a moment")
	}
	return nil
}

// noLeaderWhileRejoining explains to a client why a node that has lost its data accepts no records.
func noLeaderWhileRejoining(waiting error) error {
	return fault.New("no_leader", "", waiting.Error()).WithHint("submit to another node; " + fault.Hint(waiting))
}
