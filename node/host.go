package node

import (
	"context"
	"net/http"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// The methods in this file implement api.Node.

// MayTake returns an error if this node is stopping or there is too little disk space for new records.
func (n *Node) MayTake() error {
	if n.life.Stopping() {
		return api.ErrStopping
	}
	return n.disk.Err()
}

// LeaderClient returns a client for the leader, or nil if no other node is known to lead.
func (n *Node) LeaderClient() (id string, c *client.Client) {
	if p := n.peers.Leader(); p != nil {
		return p.ID, p.Client
	}
	return "", nil
}

// Propose queues a caller's verified records for the next batch and waits for their outcomes. It rejects them all
// if one is a change of nodes that cannot complete.
func (n *Node) Propose(ctx context.Context, who string, records []*record.Record) ([]api.Answer, error) {
	if err := n.checkChanges(ctx, records); err != nil {
		answers := make([]api.Answer, len(records))
		for i := range answers {
			answers[i].Outcome.Err = err
		}
		return answers, nil
	}
	return n.batcher.Submit(ctx, who, records)
}

// checkChanges applies quorum.CheckChange to the governance records that are not in the tree yet.
func (n *Node) checkChanges(ctx context.Context, records []*record.Record) error {
	for _, r := range records {
		if r.Subjects[0] != record.Governance || n.inTree(r) {
			continue
		}
		newest, _, _ := n.heads.State()
		policies, _ := n.registry.RequiredPolicies(newest)
		if err := quorum.CheckChange(ctx, r, policies, n.peers.Clients(), n.connectorFor(r)); err != nil {
			return err
		}
	}
	return nil
}

// connectorFor returns a function that connects to the node that a record adds. It returns nil unless the governors
// have validly signed the record, so that no caller can direct this node to an address of its own choice.
func (n *Node) connectorFor(r *record.Record) (connect quorum.Connect) {
	n.state.WithAuthority(func(a *verify.Authority) {
		if a.Check(r, verify.Place{Index: verify.MaxIndex, Time: n.now().UnixMilli()}, n.state.Sigs.Verify) == nil {
			connect = n.peers.Connect
		}
	})
	return connect
}

// inTree reports whether the newest tree, which may not be published yet, contains a record.
func (n *Node) inTree(r *record.Record) bool {
	view := n.heads.Newest()
	if view == nil {
		return false
	}
	defer view.Release()
	_, found, err := view.Find(r.Hash)
	return found && err == nil
}

// Settled waits until this node's published checkpoint covers every record that any node acknowledged before the
// call. A follower asks the leader for its tree size, unless the request was already forwarded.
func (n *Node) Settled(ctx context.Context, forwarded bool) error {
	if n.Leads() {
		if err := n.raft.Barrier(ctx); err != nil {
			return err
		}
		size, _, _ := n.heads.State()
		return n.WaitPublished(ctx, size, api.ErrLate)
	}
	p := n.peers.Leader()
	if p == nil || forwarded {
		return api.ErrNoLeader
	}
	data, err := p.Client.Do(ctx, http.MethodGet, "/v1/status?consistency=strict",
		http.Header{client.ForwardedHeader: {"1"}}, nil)
	if err != nil {
		if fault.Code(err) == api.ErrLate.Code {
			return api.ErrLate
		}
		return api.ErrNoLeader
	}
	s, err := client.ParseStatus(data)
	if err != nil {
		return api.ErrNoLeader
	}
	return n.WaitPublished(ctx, s.TreeSize, api.ErrLate)
}

// Leads reports whether this node is the Raft leader.
func (n *Node) Leads() bool { return n.raft.Leads() }

// NodesNow returns the currently registered nodes by ID.
func (n *Node) NodesNow() map[string]*verify.Node { return n.registry.Nodes() }

// FoundingNode returns the node with the given TLS key, or nil. It also works before the genesis record is applied.
func (n *Node) FoundingNode(pin string) *verify.Node { return n.registry.NodeByPin(pin) }

// Policy returns the current trust policy.
func (n *Node) Policy() *verify.Policy { return n.registry.Policy() }

// MayLeave returns an error if removing a node would leave Raft without a running majority.
func (n *Node) MayLeave(ctx context.Context, id string) error {
	return n.membership.CheckRemoval(ctx, id)
}

// Acknowledged waits until a quorum has signed a checkpoint of at least the given size. If too few nodes are
// available, it fails early and names the missing ones.
func (n *Node) Acknowledged(ctx context.Context, size uint64) error {
	return n.rounds.Acknowledged(ctx, size)
}

// WaitPublished waits until the published checkpoint has at least the given size. It returns the error passed as "late"
// if ctx ends or the node stops first.
func (n *Node) WaitPublished(ctx context.Context, size uint64, late error) error {
	return n.exchange.WaitPublished(ctx, size, late)
}

// Refresh tries to have an old checkpoint cosigned again, so that a proof file carries a recent time.
func (n *Node) Refresh(ctx context.Context) { n.rounds.Refresh(ctx) }

// Awaits records that a follower has forwarded a request and needs the next checkpoint without delay.
func (n *Node) Awaits(follower string) { n.peers.Expedite(follower) }

// Blame records and logs a rejected request from a peer. Temporary failures are ignored.
func (n *Node) Blame(peer string, size uint64, err error) { n.peers.Blame(peer, size, err) }

// RefusedOf records a rejected message from a peer, and reports whether the caller should write the given line to
// the diagnostic log. Each line is logged at most once a minute for a given peer and error code.
func (n *Node) RefusedOf(peer string, size uint64, err error, line string) bool {
	return n.peers.RecordRejection(peer, size, err, line)
}
