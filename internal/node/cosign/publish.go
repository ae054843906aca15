package cosign

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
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

// satisfies checks a head against all policies that it must satisfy, and
// returns it as the newest of them sees it.
func (x *Exchange) satisfies(c *verify.Checkpoint, note *certs.Note) (h *verify.Head, unbridged []heads.PolicyAt, err error) {
	policies, unbridged := x.cfg.Registry.RequiredPolicies(c.Size)
	for _, p := range policies {
		if h, err = p.CheckParsed(c, note, x.cfg.Now(), x.cfg.Seen.Verify); err != nil {
			return nil, unbridged, err
		}
	}
	return h, unbridged, nil
}

// publish takes a head that satisfies the policy, if the tree here is that
// far, and tells the other nodes when this one leads. The first head that
// covers a change of policy must satisfy the policy of before too, and is
// kept for ever before anyone is shown it.
//
// The error is of a signature that a key of the policy can't have made; that
// the quorum has not signed is none.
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

// publishChecked is publish of a head that the policies have been asked
// about, on the tree at its size; it is the first to cover the unbridged records.
func (x *Exchange) publishChecked(view *log.View, note []byte, h *verify.Head, unbridged []heads.PolicyAt) {
	if err := x.storeBridges(view, note, unbridged); err != nil {
		x.cfg.Log.Warn("a head that changes the policy could not be kept", "size", h.Size, "err", err)
		return
	}
	asOf := time.Unix(h.CompleteAsOf, 0)
	if !x.cfg.Heads.Publish(view, note, asOf) {
		return
	}
	if x.cfg.Raft.Leads() {
		for _, p := range x.cfg.Peers.Links() {
			if len(unbridged) > 0 { // every node keeps this one
				p.Expedite()
			}
			p.Push(peers.Published, note)
		}
	}
}

// WaitPublished waits until a cosigned head covers a tree size. The error
// that it returns when that takes too long is late.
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
