package node

import (
	"cmp"
	"context"
	"math"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/attest"
	"github.com/milepost-log/milepost/node/internal/batch"
	"github.com/milepost-log/milepost/node/internal/consensus"
	"github.com/milepost-log/milepost/node/internal/cosign"
	"github.com/milepost-log/milepost/node/internal/disk"
	"github.com/milepost-log/milepost/node/internal/election"
	"github.com/milepost-log/milepost/node/internal/membership"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/internal/scrub"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/node/wire"
)

// assembleConsensus creates the election guard, the Raft engine and the peer tracker. They depend on each other, so
// references to components that are created later go through closures.
func (n *Node) assembleConsensus(cfg Config, address string) {
	n.election = election.New(election.Config{
		ID: n.id, Origin: n.origin, MarkPath: n.cluster.ReachedPath(n.id), Ledger: n.ledger, Life: n.life, Log: n.log,
		Wall: cfg.wall, Applied: n.tree.Applied, Quorums: n.quorums, OnTerm: sync.OnceFunc(n.markBegun),
		Rejoining: n.rejoining.Load, OnCaughtUp: n.endRejoin,
		CommitIndex: func() uint64 { return n.raft.CommitIndex() },
		Servers:     func() []raft.Server { return n.raft.Servers() },
		Peers:       func() []string { return n.peers.IDs() },
		Query:       func(ctx context.Context, id string) (*setback.Reach, bool) { return n.peers.Reach(ctx, id) },
	})
	timeout, _ := cluster.ParseTimeout(n.cluster.Timeout) // validated when the cluster file was parsed
	n.raft = consensus.New(consensus.Config{
		ID: n.id, Address: address, Timeout: timeout, StuckAfter: cfg.stuckAfter, Bootstrap: n.firstConfiguration(),
		Ledger: n.ledger, State: n.state, Election: n.election, Life: n.life, Log: n.log, Now: n.now,
		IdleInterval: cfg.IdleInterval,
		Applied:      func() (store.Applied, error) { return fsm.AppliedState(n.tree) },
		Rejected:     func(peer string, err error) { n.peers.Blame(peer, 0, err) },
		Connect: func(guard *wire.Guard) {
			consensus.ConnectPort(guard, n.port)
			if n.hooks.transport != nil {
				guard.RaftTransport = n.hooks.transport(guard.RaftTransport).(wire.RaftTransport)
			}
		},
	})
	n.peers = peers.New(peers.Config{
		ID: n.id, Origin: n.origin, Cluster: n.cluster, PollEvery: cfg.lookEvery, Dial: cfg.Dial,
		Registry: n.registry, Keys: n.keys, Heads: n.heads, Raft: n.raft,
		Life: n.life, Metrics: n.metrics, Log: n.log, Now: n.now,
		OnReturn:  func() { n.rounds.Renew() },
		AfterPoll: func(ctx context.Context) { n.membership.YieldIfUnreachable(ctx) },
	})
}

// assembleServices creates the components that build on consensus.
func (n *Node) assembleServices(cfg Config, address string, watchdog *disk.Watchdog) {
	n.disk = disk.NewMonitor(disk.Config{
		ID: n.id, Dir: n.dir, MinFree: cfg.MinFree, Measure: cfg.measure, Watchdog: watchdog, Log: n.log,
		ClusterShortage: n.peers.DiskShortage,
	})
	n.scrubber = scrub.New(scrub.Config{
		ID: n.id, Origin: n.origin, Dir: n.dir, Period: cfg.Scrub, Ledger: n.ledger, Tree: n.tree, Heads: n.heads,
		Raft: n.raft, Life: n.life, Metrics: n.metrics, Log: n.log, Links: n.peers.Links,
		UsedBytes: func() uint64 { return n.disk.Usage().Used },
	})
	if n.rejoining.Load() {
		n.rejoiner = n.newRejoiner()
		n.confirmed.Store(math.MaxUint64)
	}
	n.witness, n.exchange, n.rounds = cosign.New(cosign.Config{
		ID: n.id, Origin: n.origin, Dir: n.dir, Predecessor: n.predecessor,
		Heads: n.heads, Seen: heads.NewSeen(n.state.Sigs.Verify), Registry: n.registry, Keys: n.keys,
		Peers: n.peers, Raft: n.raft, Life: n.life, Metrics: n.metrics, Log: n.log, Now: n.now,
		MarkerPath: cosign.MarkerPath(n.cluster, n.id), Unconfirmed: n.rejoiner.Err,
		Corruption: n.scrubber.Err, RoundsEnabled: n.hooks.rounds, IgnoreForks: n.hooks.shameless,
		ForkError: func(size uint64, signedBy, dir string) error {
			return &Contradiction{Size: size, SignedBy: signedBy, Evidence: dir}
		},
	})
	n.attester = attest.New(attest.Config{
		Origin: n.origin, Policy: n.registry.Policy, Leads: n.raft.Leads, Term: n.raft.Term, Heads: n.heads, Peers: n.peers,
		Life: n.life, Metrics: n.metrics, Log: n.log, Now: n.now,
		KeyPath:    cmp.Or(cfg.submissionKey, n.cluster.KeyPath(witnessing.KeyHolder, keyfile.UseLog)),
		Passphrase: func() ([]byte, error) { return n.keys.Passphrase(), nil },
	})
	n.membership = membership.New(membership.Config{
		ID: n.id, Address: address, Cluster: n.cluster, Dial: cfg.Dial, State: n.state, Heads: n.heads,
		Registry: n.registry, Keys: n.keys, Peers: n.peers, Raft: n.raft, Life: n.life, Log: n.log,
		FetchBridge: n.exchange.FetchBridge, RotateKeys: n.rotateKeys, OnRemoved: n.forgetDocuments,
		CloseStrangers: func() { n.port.CloseStrangers() },
	})
	clock := batch.NewClockChecker(n.now, n.peers.QueryClocks, n.clocksNeeded, func(err error) {
		n.log.Error("proposals suspended", "err", err)
		if n.Leads() {
			// Give up leadership, because another node's clock may be correct.
			n.life.Run(n.raft.HandOver)
		}
	}, n.life.Go)
	n.batcher = batch.New(func(p *fsm.Proposal) (*fsm.BatchResult, error) { return n.commit(p, clock) }, n.now)
}

// clocksNeeded returns how many clocks must agree before this node proposes a batch: as many as can commit an entry.
// An only voter also needs one peer, unless it can acknowledge records alone.
func (n *Node) clocksNeeded() int {
	voters := 0
	for _, s := range n.raft.Servers() {
		if s.Suffrage == raft.Voter {
			voters++
		}
	}
	return max(voters/2+1, min(n.Policy().Quorum(), 2))
}

// commit proposes a batch and waits until this node has applied it.
func (n *Node) commit(p *fsm.Proposal, clock *batch.ClockChecker) (*fsm.BatchResult, error) {
	if !n.Leads() {
		return nil, api.ErrNoLeader
	}
	if err := n.disk.Err(); err != nil {
		return nil, err
	}
	if !n.hooks.clockUnchecked {
		if err := clock.Check(n.life.Context(), n.raft.Term()); err != nil {
			return nil, err
		}
	}
	if n.hooks.propose != nil {
		if err := n.hooks.propose(); err != nil {
			return nil, err
		}
	}
	data := p.Batch.Encode()
	n.state.Own.Store(&data[0], p)
	defer n.state.Own.Delete(&data[0])
	<-p.After
	response, err := n.raft.Apply(data, p.Handed)
	if err != nil {
		return nil, err
	}
	result, ok := response.(*fsm.BatchResult)
	if !ok {
		return nil, client.ErrUnknown // the tree could not be written, so the node is stopping
	}
	return result, nil
}
