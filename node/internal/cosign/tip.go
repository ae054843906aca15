package cosign

import (
	"context"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// tip is the latest local tree head. A round may start while that tree is still being written.
type tip struct {
	verify.Checkpoint
	witness *Witness
	view    *log.View     // tree at the tip's size; nil while it is being written
	coming  *heads.Coming // set while the tree is being written
}

// Expect announces a tree head just before its transaction is written. It must not be called for transactions that
// change governance or membership.
func (r *Rounds) Expect(tx *log.Tx) {
	c := &heads.Coming{Checkpoint: verify.Checkpoint{Origin: tx.Newest().Origin}}
	c.Size, c.Root = tx.Head()
	if newest, _, _ := r.cfg.Heads.State(); c.Size <= newest || c.Origin != r.cfg.Origin {
		return
	}
	if r.cfg.Raft.Leads() {
		var err error
		// Prepare the consistency proof from the size that this node last cosigned, because most peers will need
		// that proof.
		c.From = r.cfg.Heads.LastCosigned()
		if c.Proof, err = tx.Consistency(c.From); err != nil {
			return // the round will start once the tree has been written
		}
	}
	r.cfg.Heads.Expect(c)
}

// tip returns the latest tree head, or nil if the tree is empty. The caller must release it.
func (r *Rounds) tip() *tip {
	if c := r.cfg.Heads.Coming(); c != nil {
		return &tip{witness: r.witness, Checkpoint: c.Checkpoint, coming: c}
	}
	view := r.cfg.Heads.Newest()
	if view == nil {
		return nil
	}
	return &tip{witness: r.witness, Checkpoint: verify.Checkpoint{Origin: view.Seal.Origin, Size: view.Size,
		Root: view.Root}, view: view}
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

// tree waits until the tip is written and returns its view, or nil on timeout. The caller must release the view.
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

// consistency returns the consistency proof from an earlier size to the tip, or nil if there is none.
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
