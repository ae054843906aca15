package node

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fair"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// cosigning is what a node holds to sign heads and to judge those of others.
type cosigning struct {
	policies   atomic.Pointer[[]heads.PolicyAt] // all that were ever in force, oldest first
	governed   atomic.Bool                      // governance changed in the transaction just committed
	cosignMu   sync.Mutex
	ownHead    atomic.Pointer[ownHead]
	seen       *heads.Seen  // signatures of heads
	fresh      atomic.Int64 // unix ns: a head whose time is older is cosigned anew
	wakeRounds chan struct{}
	headWait   headWait
	shown      atomic.Pointer[shownNodes]

	foreignMu    sync.Mutex
	foreign      map[string][]string // text of a head that is not this tree's -> who signed it
	contradicted atomic.Bool
}

const (
	waitForTree  = 2 * time.Second  // that a node asked to cosign waits to reach the size
	freshEvery   = time.Hour        // an idle head is cosigned anew
	freshForFile = 10 * time.Second // a proof file gets a head no older than this, if it can be had
)

// cosignRequest is the body of C2SP tlog-witness add-checkpoint.
type cosignRequest struct {
	old        uint64
	proof      [][32]byte // consistency from old to the checkpoint
	checkpoint []byte
}

// cosign signs a tree head, after this node's own tree gave the same root at
// that size and the last leaf there is a seal: the index root under the
// signature is one that this node computed. from is the node that asks, which
// may be this one.
func (n *Node) cosign(ctx context.Context, from string, req *cosignRequest) (sigs []certs.Sig, err error) {
	c, note, err := verify.ParseCheckpoint(req.checkpoint)
	if err != nil {
		n.Blame(from, 0, err)
		return nil, err
	}
	defer func() {
		if _, old := err.(client.ErrOldSize); !old {
			n.Blame(from, c.Size, err)
		}
	}()
	if err := n.damage.err(); err != nil {
		return nil, err // of what is known to be damaged nothing is signed
	}
	if c.Origin != n.origin {
		return nil, fault.New("log_unknown", "", "this node cosigns only "+n.origin)
	}
	if n.predecessor != nil && c.Size <= n.predecessor.Size {
		return nil, fault.New("log_unknown", "", fmt.Sprintf("heads up to size %d are of %s", n.predecessor.Size, n.predecessor.Origin))
	}
	logSig, ok := n.logSignature(note)
	if !ok && n.ahead(c.Size) { // the log may have exchanged its key there
		return nil, fault.New("behind", "", "a head beyond this node's tree is signed by no log key that it knows").WithHint("try again in a moment")
	}
	if !ok {
		return nil, fault.New("log_key_missing", "", "no log key of the policy signed this checkpoint")
	}
	if req.old > c.Size {
		return nil, fault.New("old_size", "", "the old size is larger than the checkpoint's")
	}
	// C2SP tlog-witness: who does not know what was cosigned last is told that
	// first, whatever else is wrong.
	if last := n.heads.LastCosigned(); last != req.old && n.ahead(c.Size) {
		return nil, client.ErrOldSize{Size: last}
	}
	view, written, err := n.treeFor(ctx, c, req.old)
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
		err := fault.New("root_mismatch", "", fmt.Sprintf("this node's own tree has another root at size %d", c.Size))
		n.metrics.refusedHeads.Inc()
		if n.RefusedOf(from, c.Size, err, "cosign") {
			n.log.Error("refused to cosign a root that is not this tree's", "peer", from, "size", c.Size, "theirs", verify.Hex(c.Root), "own", verify.Hex(root), "err", err)
		}
		n.keepRefused(req.checkpoint)
		if last := n.heads.LastCosigned(); last != req.old {
			return nil, client.ErrOldSize{Size: last}
		}
		return nil, err
	}

	n.cosignMu.Lock()
	defer n.cosignMu.Unlock()
	if n.stopping.Load() {
		return nil, api.ErrStopping
	}
	if last := n.heads.LastCosigned(); last != req.old {
		return nil, client.ErrOldSize{Size: last}
	}
	// C2SP: the empty tree is consistent with any, so there is nothing to prove.
	if req.old == 0 && len(req.proof) > 0 {
		return nil, fault.New("consistency", "", "a consistency proof from size 0 has no hashes")
	}
	if req.old > 0 {
		oldRoot, err := view.RootAt(req.old)
		if err != nil {
			return nil, err
		}
		hashes := make([][]byte, len(req.proof))
		for i := range req.proof {
			hashes[i] = req.proof[i][:]
		}
		if err := proof.VerifyConsistency(rfc6962.DefaultHasher, req.old, c.Size, hashes, oldRoot[:], c.Root[:]); err != nil {
			return nil, fault.New("consistency", "", "the consistency proof does not fit").Because(err)
		}
	}
	policies, _ := n.demands(c.Size)
	keys := n.cosigners(policies)
	if len(keys) == 0 {
		return nil, fault.New("not_cosigner", "", "the policy counts no key of this node")
	}
	if sigs, err = n.keepAndSign(c, logSig, keys); err != nil {
		return nil, err
	}
	if !written { // the tree has to be on disk as well
		now, err := n.waitForSize(ctx, c.Size)
		if err != nil {
			return nil, err
		}
		now.Release()
	}
	n.metrics.cosigned.Inc()
	n.ownHead.Store(&ownHead{c.Size, certs.Note{Text: note.Text, Sigs: append([]certs.Sig{logSig}, sigs...)}})
	return sigs, nil
}

// keepAndSign returns cosignatures once the head is on disk: a node that restarts
// still knows what it put its name to. The disk takes longer and so comes first;
// the signatures are made while it writes.
func (n *Node) keepAndSign(c *verify.Checkpoint, logSig certs.Sig, keys []certs.Cosigner) ([]certs.Sig, error) {
	stamp := uint64(n.now().Unix())
	sigs, signed := make([]certs.Sig, len(keys)), make(chan error, 1)
	fair.Go(func() {
		var err error
		for i := 0; i < len(keys) && err == nil; i++ {
			sigs[i], err = keys[i].SignAt([]byte(c.Text()), stamp)
		}
		signed <- err
	})
	if err := n.heads.Keep(c, logSig.Line(), stamp); err != nil {
		n.fail(fmt.Errorf("keep a cosigned head: %w", err))
		return nil, err
	}
	return sigs, <-signed
}

// ownHead is the newest head that this node cosigned, as it tells others.
type ownHead struct {
	size uint64
	note certs.Note
}

// logSignature returns a signature line of a log key, and false if there is
// none or one of them does not verify (C2SP tlog-witness: such a note is
// malformed, whatever else signed it).
func (n *Node) logSignature(note *certs.Note) (found certs.Sig, ok bool) {
	for _, v := range n.logKeys() {
		for _, s := range note.Sigs {
			if s.Name != v.Name() || s.ID != v.ID() {
				continue
			}
			if !n.seen.Verify(v, []byte(note.Text), s.Bytes) {
				return certs.Sig{}, false
			}
			found, ok = s, true
		}
	}
	return found, ok
}

// logKeys are the log keys of all policies there were: a head that covers an
// exchange of keys is signed with the one of before and the one of after.
func (n *Node) logKeys() (keys []certs.Verifier) {
	seen := map[string]bool{}
	for _, p := range *n.policies.Load() {
		for _, l := range p.Policy.Logs() {
			if !seen[l.VKey()] {
				seen[l.VKey()] = true
				keys = append(keys, l)
			}
		}
	}
	return keys
}

// treeFor waits until the tree is written as far as a head, or that is being
// done and the head is the one that is coming. It returns a view of it, or of the
// tree of before, with a hold, to judge the head and the size before it by.
func (n *Node) treeFor(ctx context.Context, c *verify.Checkpoint, old uint64) (view *log.View, written bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitForTree)
	defer cancel()
	for {
		newest, _, moved := n.heads.State()
		coming := n.heads.Coming()
		written = newest >= c.Size
		if written || coming != nil && coming.Checkpoint == *c && old <= newest {
			if v := n.heads.Newest(); v != nil {
				return v, written, nil
			}
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return nil, false, fault.New("behind", "", fmt.Sprintf("this node has reached size %d, not %d", newest, c.Size)).WithHint("try again in a moment")
		}
	}
}

// waitForSize waits until the tree has reached a size and returns a view of
// it with a hold.
func (n *Node) waitForSize(ctx context.Context, size uint64) (*log.View, error) {
	view, _, err := n.treeFor(ctx, &verify.Checkpoint{Size: size}, 0) // which is never coming
	return view, err
}
