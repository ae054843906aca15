package cosign

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
)

// storeBridges stores a bridge for each policy record. A bridge is the record's inclusion proof under a checkpoint that
// satisfies both the previous and the new policy. The bridge must be stored before that checkpoint is published.
func (x *Exchange) storeBridges(view *log.View, note []byte, records []heads.PolicyAt) error {
	for _, r := range records {
		proof, err := api.Receipt(view, r.Index, note)
		if err != nil {
			return err
		}
		if err := x.cfg.Heads.KeepBridge(r.Index, proof); err != nil {
			return err
		}
		x.cfg.Log.Info("stored policy change checkpoint", "index", r.Index, "size", view.Size)
	}
	return nil
}

// bridgeTimeout is the time allowed for a peer to send all its bridges.
const bridgeTimeout = 5 * time.Second

// FetchBridge requests bridges from all peers, and reports whether the policy record at index now has a bridge. The
// requests run concurrently, because the peers include each removed node until the bridge of its removal is stored.
func (x *Exchange) FetchBridge(ctx context.Context, index uint64) bool {
	ctx, cancel := context.WithTimeout(ctx, bridgeTimeout)
	defer cancel()
	links := x.cfg.Peers.Links()
	responses := make(chan []byte, len(links))
	for _, p := range links {
		go func() {
			data, _ := p.Client.Get(ctx, "/v1/bridges") // acceptBridges rejects the empty result of a failure
			responses <- data
		}()
	}
	for range links {
		_ = x.acceptBridges(<-responses) // another peer may send the bridges that this response lacks
		if x.cfg.Heads.Bridged(index) {
			return true
		}
	}
	return false
}

// fetchBridges imports missing bridges from a peer.
func (x *Exchange) fetchBridges(ctx context.Context, p *peers.Link) error {
	data, err := p.Client.Get(ctx, "/v1/bridges")
	if err != nil {
		return err
	}
	if err := x.acceptBridges(data); err != nil {
		return fmt.Errorf("import bridges from %s: %w", p.ID, err)
	}
	return nil
}

// acceptBridges stores the bridges that this node missed while offline. The checkpoint of each bridge must match the
// local tree, and must satisfy the policies from before and after the change.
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

// matchesTree checks a checkpoint's root against the local tree.
func (x *Exchange) matchesTree(c *verify.Checkpoint) error {
	view := x.cfg.Heads.Newest()
	if view == nil {
		return fmt.Errorf("the tree is empty")
	}
	defer view.Release()
	root, err := view.RootAt(c.Size)
	if err == nil && root != c.Root {
		err = fmt.Errorf("the checkpoint of size %d does not match the local tree", c.Size)
	}
	return err
}
