package cosign

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// storeBridges puts the head that first covers policy records beside their
// proofs of inclusion, on disk, before the head is published.
func (x *Exchange) storeBridges(view *log.View, note []byte, records []heads.PolicyAt) error {
	for _, r := range records {
		proof, err := api.Receipt(view, r.Index, note)
		if err != nil {
			return err
		}
		if err := x.cfg.Heads.KeepBridge(r.Index, proof); err != nil {
			return err
		}
		x.cfg.Log.Info("the policy has changed; the head of before and after is kept", "index", r.Index, "size", view.Size)
	}
	return nil
}

// FetchBridge asks the other nodes in turn for bridges, and reports whether the
// one over a policy record is here then.
func (x *Exchange) FetchBridge(ctx context.Context, index uint64) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, p := range x.cfg.Peers.Links() {
		if err := x.fetchBridges(ctx, p); err != nil {
			continue // as long as it is one of those that sign, the leader asks it
		}
		if x.cfg.Heads.Bridged(index) {
			return true
		}
	}
	return false
}

// fetchBridges asks another node for bridges that this one lacks.
func (x *Exchange) fetchBridges(ctx context.Context, p *peers.Link) error {
	data, err := p.Client.Get(ctx, "/v1/bridges")
	if err != nil {
		return err
	}
	if err := x.acceptBridges(data); err != nil {
		return fmt.Errorf("bridges of %s: %w", p.ID, err)
	}
	return nil
}

// acceptBridges takes the bridges that another node has and this one lacks:
// it was down when the head of before and after was cosigned. Each must fit
// this node's own tree.
func (x *Exchange) acceptBridges(data []byte) error {
	var in heads.BridgesJSON
	if err := json.Unmarshal(data, &in); err != nil {
		return err
	}
	all := x.cfg.Registry.Policies()
	for _, raw := range in.Bridges {
		p, err := verify.ParseTLogProof([]byte(raw))
		if err != nil {
			return err
		}
		for i := 1; i < len(all); i++ {
			if all[i].Index != p.Index || x.cfg.Heads.Bridged(p.Index) {
				continue
			}
			c, err := p.CheckInclusion(all[i].Hash)
			if err != nil {
				return err
			}
			if err := x.matchesTree(c); err != nil {
				return err
			}
			for _, q := range all[i-1 : i+1] {
				if _, err := q.Policy.Check(p.Checkpoint, x.cfg.Now()); err != nil {
					return fmt.Errorf("bridge over log index %d: %w", p.Index, err)
				}
			}
			if err := x.cfg.Heads.KeepBridge(p.Index, []byte(raw)); err != nil {
				return err
			}
		}
	}
	return nil
}

// matchesTree checks that a head is one of this node's own tree.
func (x *Exchange) matchesTree(c *verify.Checkpoint) error {
	view := x.cfg.Heads.Newest()
	if view == nil {
		return fmt.Errorf("the tree is empty")
	}
	defer view.Release()
	root, err := view.RootAt(c.Size)
	if err == nil && root != c.Root {
		err = fmt.Errorf("the head of size %d is not of this tree", c.Size)
	}
	return err
}
