package cosign

import (
	"context"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// tip is the newest head of this node's tree. While the tree is being written
// to the disk, the others are asked for their cosignatures already.
type tip struct {
	verify.Checkpoint
	witness *Witness
	view    *log.View     // the tree at its size; nil while that is being written
	coming  *heads.Coming // then
}

// Expect is told of each transaction of the tree that changes no authority,
// right before it is written.
func (r *Rounds) Expect(tx *log.Tx) {
	c := &heads.Coming{Checkpoint: verify.Checkpoint{Origin: tx.Newest().Origin}}
	c.Size, c.Root = tx.Head()
	if newest, _, _ := r.cfg.Heads.State(); c.Size <= newest || c.Origin != r.cfg.Origin {
		return
	}
	if r.cfg.Raft.Leads() {
		var err error
		c.From = r.cfg.Heads.LastCosigned() // as the others most likely have
		if c.Proof, err = tx.Consistency(c.From); err != nil {
			return // the round waits for the tree
		}
	}
	r.cfg.Heads.Expect(c)
}

// tip returns nil before there is a head. The caller releases it.
func (r *Rounds) tip() *tip {
	if c := r.cfg.Heads.Coming(); c != nil {
		return &tip{witness: r.witness, Checkpoint: c.Checkpoint, coming: c}
	}
	view := r.cfg.Heads.Newest()
	if view == nil {
		return nil
	}
	return &tip{witness: r.witness, Checkpoint: verify.Checkpoint{Origin: view.Seal.Origin, Size: view.Size, Root: view.Root}, view: view}
}

func (t *tip) hold() {
	if t.view != nil {
		t.view.Hold()
	}
}

func (t *tip) release() {
	if t.view != nil {
		t.view.Release()
	}
}

// tree returns the tree at the tip's size with a hold, once it is written; nil
// if that takes too long.
func (t *tip) tree(ctx context.Context) *log.View {
	if t.view != nil {
		return t.view.Hold()
	}
	newest, err := t.witness.waitForSize(ctx, t.Size)
	if err != nil {
		return nil
	}
	newest.Release()
	return t.witness.cfg.Heads.At(t.Size)
}

// consistency is the proof that leads to the tip from a smaller size.
func (t *tip) consistency(ctx context.Context, from uint64) [][32]byte {
	if t.coming != nil && t.coming.From == from {
		return t.coming.Proof
	}
	view := t.tree(ctx)
	if view == nil {
		return nil
	}
	defer view.Release()
	if from == 0 || from > view.Size {
		return nil
	}
	hashes, err := view.Consistency(from)
	if err != nil {
		return nil
	}
	return hashes
}
