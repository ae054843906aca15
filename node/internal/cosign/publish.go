package cosign

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
)

// Restore publishes the checkpoint that was saved before the last shutdown.
func (x *Exchange) Restore() {
	if note := x.cfg.Heads.Saved(); note != nil {
		if c, parsed, err := verify.ParseCheckpoint(note); err == nil {
			_ = x.publish(c, parsed, note) // its signatures were verified before it was saved
		}
	}
}

// satisfies verifies a checkpoint against every required policy and returns the result for the latest of those
// policies.
func (x *Exchange) satisfies(c *verify.Checkpoint, note *certs.Note) (h *verify.Head, unbridged []heads.PolicyAt, err error) {
	policies, unbridged := x.cfg.Registry.RequiredPolicies(c.Size)
	for _, p := range policies {
		if h, err = p.CheckParsed(c, note, x.cfg.Now(), x.cfg.Seen.Verify); err != nil {
			return nil, unbridged, err
		}
	}
	return h, unbridged, nil
}

// publish publishes a checkpoint if it satisfies the required policies and a view of the tree at the checkpoint's
// size is available.
//
// It returns an error only for an invalid or duplicate signature. A missing quorum is not an error.
func (x *Exchange) publish(c *verify.Checkpoint, note *certs.Note, msg []byte) error {
	h, unbridged, err := x.satisfies(c, note)
	if view := x.cfg.Heads.At(c.Size); view != nil {
		defer view.Release()
		if err == nil {
			x.publishChecked(view, msg, h, unbridged)
		}
	}
	switch fault.Code(err) {
	case "log_key_bad", "log_key_twice", "cosigner_bad", "cosigner_twice":
		return err
	}
	return nil
}

// publishChecked stores any missing bridges (see storeBridges), then publishes a verified checkpoint. The leader
// also sends the checkpoint to its peers. The view must have the checkpoint's size.
func (x *Exchange) publishChecked(view *log.View, note []byte, h *verify.Head, unbridged []heads.PolicyAt) {
	if err := x.storeBridges(view, note, unbridged); err != nil {
		x.cfg.Log.Warn("cannot store policy change checkpoint", "size", h.Size, "err", err)
		return
	}
	asOf := time.Unix(h.CompleteAsOf, 0)
	if !x.cfg.Heads.Publish(view, note, asOf) {
		return
	}
	if x.cfg.Raft.Leads() {
		for _, p := range x.cfg.Peers.Links() {
			// This checkpoint covers a policy change, so every node needs it in order to store the bridge.
			if len(unbridged) > 0 {
				p.Expedite()
			}
			p.Push(peers.Published, note)
		}
	}
}

// WaitPublished waits until a checkpoint of at least the given size is published. It returns the error passed as "late"
// if ctx ends or the node stops first.
func (x *Exchange) WaitPublished(ctx context.Context, size uint64, late error) error {
	covered := x.cfg.Heads.Covered(size)
	select {
	case <-covered:
		return nil
	default:
	}
	select {
	case <-covered:
		return nil
	case <-ctx.Done():
		return late
	case <-x.cfg.Life.Done():
		return late
	}
}
