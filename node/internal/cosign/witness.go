package cosign

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/verify"
)

// Witness cosigns checkpoints on behalf of this node. It is safe for concurrent use.
type Witness struct {
	cfg     Config
	mu      sync.Mutex // serialises cosigning
	ownHead atomic.Pointer[ownHead]
	memory  memory
}

// Pause blocks cosigning until resume is called. Backups need this, because heads.db can be ahead of the tree while a
// checkpoint is being cosigned.
func (w *Witness) Pause() (resume func()) {
	w.mu.Lock()
	return w.mu.Unlock
}

// Announced returns the size of the latest cosigned checkpoint that may be shown to peers, or 0.
func (w *Witness) Announced() uint64 {
	if own := w.ownHead.Load(); own != nil {
		return own.Size
	}
	return 0
}

// Cosign signs a checkpoint if the local tree has the same root at that size and the checkpoint's last leaf is a
// seal. A seal is the leaf that ends a batch. It contains the root of the index of histories, so the signature also
// attests that this node computed the same index. The argument "from" is the ID of the requesting node, which may be
// this node.
func (w *Witness) Cosign(ctx context.Context, from string, req *peers.CosignRequest) (sigs []certs.Sig, err error) {
	c, note, err := verify.ParseCheckpoint(req.Checkpoint)
	if err != nil {
		w.cfg.Peers.Blame(from, 0, err)
		return nil, err
	}
	defer func() {
		if _, old := err.(client.ErrOldSize); !old {
			w.cfg.Peers.Blame(from, c.Size, err)
		}
	}()
	if err := w.cfg.Corruption(); err != nil {
		return nil, err // never sign on the basis of corrupt data
	}
	if err := w.cfg.Unconfirmed(); err != nil {
		return nil, err // the node may have cosigned checkpoints that its tree does not contain
	}
	if c.Origin != w.cfg.Origin {
		return nil, fault.New("log_unknown", "", "this node cosigns only "+w.cfg.Origin)
	}
	if w.cfg.Predecessor != nil && c.Size <= w.cfg.Predecessor.Size {
		return nil, fault.New("log_unknown", "",
			fmt.Sprintf("checkpoints up to size %d belong to %s", w.cfg.Predecessor.Size, w.cfg.Predecessor.Origin))
	}
	logSig, ok := w.logSignature(note)
	// The signing key may have been registered by a ledger entry that this node has not applied yet.
	if !ok && w.ahead(c.Size) {
		return nil, fault.New("behind", "", "the checkpoint is ahead of this node's tree and signed by an unknown log key").
			WithHint("try again in a moment")
	}
	if !ok {
		return nil, fault.New("log_key_missing", "", "no log key of the policy signed this checkpoint")
	}
	if req.Old > c.Size {
		return nil, fault.New("old_size", "", "the old size is larger than the checkpoint's")
	}
	// Check the request's old size first, because C2SP tlog-witness gives that error precedence over the errors
	// below.
	if last := w.cfg.Heads.LastCosigned(); last != req.Old && w.ahead(c.Size) {
		return nil, client.ErrOldSize{Size: last}
	}
	view, written, err := w.treeFor(ctx, c, req.Old)
	if err != nil {
		return nil, err
	}
	defer view.Release()
	root := c.Root
	if written {
		if root, err = view.RootAt(c.Size); err != nil {
			return nil, err
		}
	}
	if root != c.Root || written && !view.IsSeal(c.Size) {
		err := fault.New("root_mismatch", "", fmt.Sprintf("this node's tree has a different root at size %d", c.Size))
		w.cfg.Metrics.RefusedHeads.Inc()
		if w.cfg.Peers.RecordRejection(from, c.Size, err, "cosign") {
			w.cfg.Log.Error("refused to cosign: root differs from the local tree", "peer", from, "size", c.Size,
				"theirs", verify.Hex(c.Root), "own", verify.Hex(root), "err", err)
		}
		w.saveRejected(req.Checkpoint)
		if last := w.cfg.Heads.LastCosigned(); last != req.Old {
			return nil, client.ErrOldSize{Size: last}
		}
		return nil, err
	}
	if err := w.Forgotten(); err != nil {
		return nil, err
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cfg.Life.Stopping() {
		return nil, api.ErrStopping
	}
	if last := w.cfg.Heads.LastCosigned(); last != req.Old {
		return nil, client.ErrOldSize{Size: last}
	}
	// The empty tree is consistent with every tree, so C2SP requires an empty proof.
	if req.Old == 0 && len(req.Proof) > 0 {
		return nil, fault.New("consistency", "", "a consistency proof from size 0 must be empty")
	}
	if req.Old > 0 {
		oldRoot, err := view.RootAt(req.Old)
		if err != nil {
			return nil, err
		}
		hashes := make([][]byte, len(req.Proof))
		for i := range req.Proof {
			hashes[i] = req.Proof[i][:]
		}
		if err := proof.VerifyConsistency(rfc6962.DefaultHasher, req.Old, c.Size, hashes, oldRoot[:], c.Root[:]); err != nil {
			return nil, fault.New("consistency", "", "the consistency proof is invalid").Because(err)
		}
	}
	policies, _ := w.cfg.Registry.RequiredPolicies(c.Size)
	keys := w.cfg.Keys.Cosigners(policies)
	if len(keys) == 0 {
		return nil, fault.New("not_cosigner", "", "the policy does not list a cosigner key of this node")
	}
	if sigs, err = w.storeAndSign(c, logSig, keys); err != nil {
		return nil, err
	}
	if !written { // do not release the signatures until the tree is also on disk
		now, err := w.waitForSize(ctx, c.Size)
		if err != nil {
			return nil, err
		}
		now.Release()
	}
	w.cfg.Metrics.Cosigned.Inc()
	w.ownHead.Store(&ownHead{Checkpoint: *c, ownRound: from == w.cfg.ID,
		note: certs.Note{Text: note.Text, Sigs: append([]certs.Sig{logSig}, sigs...)}})
	return sigs, nil
}

// storeAndSign signs a checkpoint while writing it to disk. It returns the signatures only after the write, so that
// the node remembers what it signed after a crash.
func (w *Witness) storeAndSign(c *verify.Checkpoint, logSig certs.Sig, keys []certs.Cosigner) ([]certs.Sig, error) {
	stamp := uint64(w.cfg.Now().Unix())
	sigs, signed := make([]certs.Sig, len(keys)), make(chan error, 1)
	fair.Go(func() {
		var err error
		for i := 0; i < len(keys) && err == nil; i++ {
			sigs[i], err = keys[i].SignAt([]byte(c.Text()), stamp)
		}
		signed <- err
	})
	if err := w.cfg.Heads.Keep(c, logSig.Line(), stamp); err != nil {
		w.cfg.Life.Fail(fmt.Errorf("store the cosigned checkpoint: %w", err))
		return nil, err
	}
	return sigs, <-signed
}

// ownHead is the latest checkpoint that this node cosigned, as shared with peers.
type ownHead struct {
	verify.Checkpoint
	note     certs.Note
	ownRound bool // this node signed it as the leader
}

// logSignature returns a log key's signature on a note. It fails if there is none, or if any log signature is
// invalid, as C2SP tlog-witness requires.
func (w *Witness) logSignature(note *certs.Note) (found certs.Sig, ok bool) {
	for _, v := range w.cfg.Registry.LogKeys() {
		for _, s := range note.Sigs {
			if s.Name != v.Name() || s.ID != v.ID() {
				continue
			}
			if !w.cfg.Seen.Verify(v, []byte(note.Text), s.Bytes) {
				return certs.Sig{}, false
			}
			found, ok = s, true
		}
	}
	return found, ok
}

// ahead reports whether the local tree has not reached a size yet.
func (w *Witness) ahead(size uint64) bool {
	newest, _, _ := w.cfg.Heads.State()
	return size > newest || newest == 0
}

// treeFor waits until the tree on disk has reached the checkpoint's size, or until a tree with the checkpoint's size
// and root is being written. In the second case, the result "written" is false, and the returned view may contain
// only the first "old" leaves. The caller must release the view.
func (w *Witness) treeFor(ctx context.Context, c *verify.Checkpoint, old uint64) (view *log.View, written bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitForTree)
	defer cancel()
	for {
		newest, _, moved := w.cfg.Heads.State()
		coming := w.cfg.Heads.Coming()
		written = newest >= c.Size
		if written || coming != nil && coming.Checkpoint == *c && old <= newest {
			if v := w.cfg.Heads.Newest(); v != nil {
				return v, written, nil
			}
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return nil, false,
				fault.New("behind", "", fmt.Sprintf("this node has reached size %d, not %d", newest, c.Size)).
					WithHint("try again in a moment")
		}
	}
}

// waitForSize waits until the tree on disk has reached a size. The caller must release the view.
func (w *Witness) waitForSize(ctx context.Context, size uint64) (*log.View, error) {
	// The checkpoint has no root, so treeFor cannot match it to a write in progress and waits for the tree on disk.
	view, _, err := w.treeFor(ctx, &verify.Checkpoint{Size: size}, 0)
	return view, err
}
