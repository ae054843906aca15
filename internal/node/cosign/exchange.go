package cosign

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/verify"
)

// gossipEvery is how often a node tells the others what it cosigned, and
// looks whether it missed a published head.
const gossipEvery = 500 * time.Millisecond

// Exchange publishes checkpoints and compares them with those of peers. It is safe for concurrent use.
type Exchange struct {
	cfg          Config
	witness      *Witness
	contradicted atomic.Bool // a fork has been detected

	mu      sync.Mutex
	pending map[string][]byte   // each peer's latest checkpoint that is ahead of the local tree
	foreign map[string][]string // signers of each conflicting checkpoint, by checkpoint text
}

// Retained counts the peers' checkpoints held in memory: those ahead of the local tree and those that conflict with it.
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

// Receive takes a head from another node: evidence of a lie if it
// contradicts this node's tree, the published head if it satisfies the
// policy, and nothing otherwise.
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
		return fault.New("log_unknown", "", "a head of another log: "+c.Origin)
	}
	ahead := x.witness.ahead(c.Size)
	if _, ok := x.witness.logSignature(note); !ok {
		if ahead { // the log may have exchanged its key there
			return fault.New("behind", "", "a head beyond this node's tree is signed by no log key that it knows")
		}
		return fault.New("log_key_missing", "", "no log key of the policy signed this head")
	}
	if ahead {
		x.mu.Lock()
		x.pending[from] = msg
		x.mu.Unlock()
		// The tree may have come that far before the head was put there.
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

// recheckPending looks again at heads that were ahead of the tree.
func (x *Exchange) recheckPending() {
	x.mu.Lock()
	pending := x.pending
	x.pending = map[string][]byte{}
	x.mu.Unlock()
	for from, msg := range pending {
		if err := x.Receive(from, msg); err != nil {
			x.cfg.Log.Warn("a head was refused", "peer", from, "err", err)
		}
	}
}

// Run tells the other nodes what this one cosigned, whoever leads: a
// leader that shows two of them different trees is found out by this.
func (x *Exchange) Run(ctx context.Context) {
	tick := time.NewTicker(gossipEvery)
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
			x.cfg.Life.Fail(fmt.Errorf("keep the published head: %w", err))
		}
	}
}

// catchUp fetches the published head from the leader when the tree here is
// past the one that is known: heads are sent once, and this node may have
// been down.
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
			x.cfg.Log.Warn("the leader's bridges were not taken", "err", err)
		}
	}
	note, err := p.Client.Get(ctx, "/checkpoint")
	if err != nil {
		return // it has none yet, or is down: the next time
	}
	if err := x.Receive(p.ID, note); err != nil {
		x.cfg.Log.Warn("the leader's head was refused", "peer", p.ID, "err", err)
	}
}
