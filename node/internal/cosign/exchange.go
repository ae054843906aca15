package cosign

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
)

// gossipEvery is the interval at which a node sends its latest cosigned checkpoint to its peers, and fetches the
// latest published checkpoint if it missed the leader's announcement.
const gossipEvery = 500 * time.Millisecond

// Exchange publishes checkpoints and compares them with those of peers. It is safe for concurrent use.
type Exchange struct {
	cfg          Config
	witness      *Witness
	contradicted atomic.Bool // a fork has been detected

	mu      sync.Mutex
	pending map[string][]byte   // each peer's latest checkpoint that is ahead of the local tree
	foreign map[string][]string // maps the text of each conflicting checkpoint to its signers
}

// Retained returns the numbers of peer checkpoints that are held in memory. Pending checkpoints are ahead of the
// local tree, and conflicting checkpoints have a different root.
func (x *Exchange) Retained() (pending, conflicting int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.pending), len(x.foreign)
}

// TreeGrew schedules another check of the checkpoints that were ahead of the local tree.
func (x *Exchange) TreeGrew() {
	if pending, _ := x.Retained(); pending > 0 {
		x.cfg.Life.Go(x.recheckPending)
	}
}

// Receive processes a peer's checkpoint. It saves the checkpoint as evidence if it conflicts with the local tree,
// and publishes it if it satisfies the policy.
func (x *Exchange) Receive(from string, msg []byte) error {
	c, note, err := verify.ParseCheckpoint(msg)
	if err != nil {
		x.cfg.Peers.Blame(from, 0, err)
		return err
	}
	if err = x.check(from, c, note, msg); err != nil {
		x.cfg.Peers.Blame(from, c.Size, err)
	}
	return err
}

func (x *Exchange) check(from string, c *verify.Checkpoint, note *certs.Note, msg []byte) error {
	if c.Origin != x.cfg.Origin {
		return fault.New("log_unknown", "", "the checkpoint belongs to another log: "+c.Origin)
	}
	ahead := x.witness.ahead(c.Size)
	if _, ok := x.witness.logSignature(note); !ok {
		// The signing key may have been registered by a ledger entry that this node has not applied yet.
		if ahead {
			return fault.New("behind", "", "the checkpoint is ahead of this node's tree and signed by an unknown log key")
		}
		return fault.New("log_key_missing", "", "no log key of the policy signed this checkpoint")
	}
	if ahead {
		x.mu.Lock()
		x.pending[from] = msg
		x.mu.Unlock()
		// Check again, because the tree may have caught up just before the checkpoint was queued.
		if !x.witness.ahead(c.Size) {
			x.recheckPending()
		}
		return nil
	}
	view := x.cfg.Heads.Newest()
	if view == nil {
		return nil // the node is stopping
	}
	root, err := view.RootAt(c.Size)
	view.Release()
	if err != nil {
		return err
	}
	if root != c.Root {
		return x.handleConflict(from, c, note, msg)
	}
	return x.publish(c, note, msg)
}

// recheckPending retries the checkpoints that were ahead of the local tree when they arrived.
func (x *Exchange) recheckPending() {
	x.mu.Lock()
	pending := x.pending
	x.pending = map[string][]byte{}
	x.mu.Unlock()
	for from, msg := range pending {
		if err := x.Receive(from, msg); err != nil {
			x.cfg.Log.Warn("rejected checkpoint", "peer", from, "err", err)
		}
	}
}

// Run shares this node's cosigned checkpoints with all peers until ctx ends. This exposes a leader that shows
// different trees to different nodes.
func (x *Exchange) Run(ctx context.Context) {
	tick := lifecycle.NewTicker(gossipEvery)
	defer tick.Stop()
	var sent *ownHead
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if own := x.witness.ownHead.Load(); own != sent {
			sent = own
			note := own.note.Bytes()
			for _, p := range x.cfg.Peers.Links() {
				p.Push(peers.Cosigned, note)
			}
		}
		x.catchUp(ctx)
		if err := x.cfg.Heads.Save(); err != nil {
			x.cfg.Life.Fail(fmt.Errorf("save the published checkpoint: %w", err))
		}
	}
}

// catchUp fetches the leader's checkpoint if the local tree is ahead of this node's published checkpoint. This node
// may have been offline when the leader announced a newer one.
func (x *Exchange) catchUp(ctx context.Context) {
	newest, published, _ := x.cfg.Heads.State()
	if newest <= published || x.cfg.Raft.Leads() {
		return
	}
	p := x.cfg.Peers.Leader()
	if p == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if _, unbridged := x.cfg.Registry.RequiredPolicies(newest); len(unbridged) > 0 {
		if err := x.fetchBridges(ctx, p); err != nil {
			x.cfg.Log.Warn("cannot import policy bridges from leader", "err", err)
		}
	}
	note, err := p.Client.Get(ctx, "/checkpoint")
	if err != nil {
		return // retried at the next tick
	}
	if err := x.Receive(p.ID, note); err != nil {
		x.cfg.Log.Warn("rejected checkpoint from leader", "peer", p.ID, "err", err)
	}
}
