package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	roundRetry = 250 * time.Millisecond // between rounds without quorum, and to look whether this node leads
)

// rounds runs while this node lives; whenever it leads and its tree has
// outgrown the published head, or that head has grown old, it has one head
// cosigned by all, and then the next.
func (n *Node) rounds(ctx context.Context) {
	var last time.Time // when an unchanged tree was cosigned last
	for {
		newest, published, moved := n.heads.State()
		old := published == 0
		if h := n.heads.Current(); h != nil {
			old = n.now().Sub(h.Time) > freshEvery || n.fresh.Load() > h.Time.UnixNano()
			h.View.Release()
		}
		// With the cosigners' clocks off, a head may be old for ever.
		old = old && time.Since(last) >= roundRetry
		if c := n.heads.Coming(); c != nil {
			newest = max(newest, c.Size)
		}
		if n.Leads() && newest > 0 && (newest > published || old) && (n.hooks.rounds == nil || n.hooks.rounds()) {
			if newest <= published {
				last = time.Now()
			}
			if n.round(ctx) {
				continue
			}
			// No quorum: the peers may be down. Wait a little.
			moved = nil
		}
		retry := time.NewTimer(roundRetry)
		select {
		case <-ctx.Done():
			retry.Stop()
			return
		case <-moved:
		case <-n.wakeRounds:
		case <-retry.C:
		}
		retry.Stop()
	}
}

// cosigned is what one node answered in a round.
type cosigned struct {
	by   string
	sigs []certs.Sig
	err  error
}

// round has the newest head cosigned and, with a quorum, publishes it. A
// node that is slower than the quorum is not cut short: its answer is of no
// more use, but the connection and the knowledge of its newest size are.
func (n *Node) round(ctx context.Context) bool {
	c := n.tip()
	if c == nil {
		return false
	}
	defer c.release()
	if c.Origin != n.origin {
		return false // still among the leaves of the predecessor
	}
	start := time.Now()
	policies, _ := n.demands(c.Size)
	var sigs []certs.Sig // of the log first, then of cosigners as they come
	for _, s := range n.logSigners(policies) {
		sig, err := s.Sign([]byte(c.Text()))
		if err != nil {
			n.fail(err)
			return false
		}
		sigs = append(sigs, sig)
	}
	if !signedForAll(policies, sigs) {
		// This leader was removed. The policy that follows does not know its
		// key, so another node must gather the signatures.
		n.handOver(ctx)
		return false
	}
	checkpoint := heads.Assemble(c.Text(), sigs...)
	decided, end := context.WithTimeout(ctx, heads.RoundTimeout)
	defer end()
	policy := policies[len(policies)-1]
	keys := heads.Counted(policies)
	peers := n.cosignLinks(keys)
	answers := make(chan cosigned, len(peers)+1)
	ask := func(id string, fn func() ([]certs.Sig, error)) {
		c.hold()
		if !n.spawn(func() {
			defer c.release()
			asked := time.Now()
			sigs, err := fn()
			took := time.Since(asked)
			if err == nil {
				sigs, err = n.countedOf(record.NodeName(n.origin, id), c.Text(), sigs, keys)
			}
			if fault.Code(err) == "cosignature" && n.RefusedOf(id, c.Size, err, "cosignature") {
				n.log.Error("a node's cosignature is none", "peer", id, "size", c.Size, "err", err)
			}
			n.heardOf(id, c.Size, err)
			if err == nil {
				n.metrics.cosignSeconds.WithLabelValues(id).Observe(took.Seconds())
			}
			answers <- cosigned{id, sigs, err}
		}) {
			c.release()
		}
	}
	// The leader's own cosignature goes the way of all others.
	ask(n.id, func() ([]certs.Sig, error) {
		old := n.heads.LastCosigned()
		return n.cosign(ctx, n.id, &cosignRequest{checkpoint: checkpoint, old: old, proof: c.consistency(ctx, n, old)})
	})
	for _, p := range peers {
		ask(p.id, func() ([]certs.Sig, error) { return p.cosign(decided, n, c, checkpoint) })
	}
	logged := len(sigs)
	contradicted := 0
	for range len(peers) + 1 {
		select {
		case a := <-answers:
			if a.err != nil {
				if a.by != n.id && fault.Code(a.err) == "root_mismatch" {
					contradicted++
				}
				continue
			}
			sigs = append(sigs, a.sigs...)
		case <-decided.Done():
			return false
		}
		if len(sigs)-logged < policy.Quorum() {
			continue
		}
		note := &certs.Note{Text: c.Text(), Sigs: sigs}
		h, unbridged, err := n.satisfies(&c.Checkpoint, note)
		if err != nil {
			continue
		}
		view := c.tree(decided, n)
		if view == nil {
			return false
		}
		n.publishChecked(view, note.Bytes(), h, unbridged)
		view.Release()
		n.metrics.roundSeconds.Observe(time.Since(start).Seconds())
		return true
	}
	if contradicted > len(peers)/2 && policy.Of()-contradicted < policy.Quorum() && !n.hooks.shameless {
		// Most others have another tree: it is this one that is wrong, and
		// while it leads nothing can be acknowledged.
		n.fail(fault.New("root_mismatch", "", fmt.Sprintf("%d other nodes have another root at size %d: this node's tree is wrong", contradicted, c.Size)).
			WithHint("see what `milepost audit` says of the data directory; tree.db can be rebuilt from raft.db"))
	}
	return false
}

// countedOf are the signatures of a node's answer that count. Those by keys that
// are not known here are ignored (C2SP tlog-witness): a node that exchanges its
// key signs with both as long as it has not seen the head that covers the
// exchange. A garbled signature, or a copy of another node's, would spoil the
// head for every verifier.
func (n *Node) countedOf(name, text string, sigs []certs.Sig, keys map[string]certs.Verifier) (good []certs.Sig, err error) {
	for _, sig := range sigs {
		k := keys[heads.CosignerID(sig.Name, sig.ID)]
		if k == nil {
			continue
		}
		twice := slices.ContainsFunc(good, func(s certs.Sig) bool { return s.ID == sig.ID })
		if twice || sig.Name != name || !n.seen.Verify(k, []byte(text), sig.Bytes) {
			return nil, fault.New("cosignature", "", "the answer is no cosignature by this node of this head")
		}
		good = append(good, sig)
	}
	if len(good) == 0 {
		return nil, fault.New("not_cosigner", "", "the node signs with no key that the policy counts").
			WithHint("`milepost doctor` on its machine tells which key is missing there")
	}
	return good, nil
}

// complaintEvery is how often the log repeats that a node does not cosign: a
// node that is down would otherwise fill it, a line a round.
const complaintEvery = time.Minute

// complaint is about a node that does not cosign.
type complaint struct {
	err   error     // why it did not the last time
	size  uint64    // of the head that it was asked about then
	since time.Time // by this node's clock: when an error of this code began
	told  time.Time // monotonic: when the log last said so
}

// heardOf logs why a node did not cosign, when that changes and each minute,
// and when it cosigns again.
func (n *Node) heardOf(id string, size uint64, err error) {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) && fault.Code(err) == "internal" {
		return // the round was decided without it
	}
	n.peers.mu.Lock()
	defer n.peers.mu.Unlock()
	p := n.peers.get(id)
	if err == nil {
		if p.complaint != nil {
			p.complaint = nil
			n.log.Info("a node cosigns again", "peer", id)
		}
		return
	}
	if p.complaint == nil || fault.Code(p.complaint.err) != fault.Code(err) {
		p.complaint = &complaint{since: n.now()}
	}
	last := p.complaint
	last.err, last.size = err, size
	if time.Since(last.told) >= complaintEvery {
		last.told = time.Now()
		n.log.Warn("no cosignature", "peer", id, "size", size, "err", err)
	}
}

// wasAway reports whether a node did not cosign for no other reason than that it was
// down, behind, or about to show its next TLS key. Once it is back it is asked anew: an idle
// log has no round for an hour, and all that time the node would pass for silent.
func (n *Node) wasAway(id string) bool {
	n.peers.mu.Lock()
	defer n.peers.mu.Unlock()
	c := n.peers.get(id).complaint
	if c == nil {
		return false
	}
	switch fault.Code(c.err) {
	case "unreachable", "behind", "stopping", "wrong_server_key":
		return true
	}
	return false
}

// signedForAll reports whether each policy lists one of the log signatures.
func signedForAll(policies []*verify.Policy, sigs []certs.Sig) bool {
	for _, p := range policies {
		if !slices.ContainsFunc(p.Logs(), func(l certs.Verifier) bool {
			return slices.ContainsFunc(sigs, func(s certs.Sig) bool { return s.Name == l.Name() && s.ID == l.ID() })
		}) {
			return false
		}
	}
	return true
}

// handOver has another voter lead, if there is one that can.
func (n *Node) handOver(ctx context.Context) {
	r := n.currentRaft()
	if r == nil || len(n.links()) == 0 {
		return
	}
	n.awaitTransfer(ctx, r.LeadershipTransfer())
}

func (n *Node) awaitTransfer(ctx context.Context, transfer raft.Future) {
	handed := make(chan error, 1)
	go func() { handed <- transfer.Error() }() // it may never answer after a shutdown
	select {
	case err := <-handed:
		if err != nil {
			n.log.Warn("leadership could not be handed over", "err", err)
		}
	case <-time.After(3 * time.Second):
	case <-ctx.Done():
	}
}

func (n *Node) consistency(view *log.View, from uint64) [][32]byte {
	if from == 0 || from > view.Size {
		return nil
	}
	p, err := view.Consistency(from)
	if err != nil {
		return nil
	}
	return p
}

// publish takes a head that satisfies the policy, if the tree here is that
// far, and tells the other nodes when this one leads. The first head that
// covers a change of policy must satisfy the policy of before too, and is
// kept for ever before anyone is shown it.
//
// The error is of a signature that a key of the policy can't have made; that
// the quorum has not signed is none.
func (n *Node) publish(c *verify.Checkpoint, note *certs.Note, msg []byte) error {
	h, unbridged, err := n.satisfies(c, note)
	if view := n.heads.At(c.Size); view != nil {
		defer view.Release()
		if err == nil {
			n.publishChecked(view, msg, h, unbridged)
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
func (n *Node) publishChecked(view *log.View, note []byte, h *verify.Head, unbridged []heads.PolicyAt) {
	if err := n.keepBridges(view, note, unbridged); err != nil {
		n.log.Warn("a head that changes the policy could not be kept", "size", h.Size, "err", err)
		return
	}
	asOf := time.Unix(h.CompleteAsOf, 0)
	if !n.heads.Publish(view, note, asOf) {
		return
	}
	if n.Leads() {
		for _, p := range n.links() {
			if len(unbridged) > 0 { // every node keeps this one
				p.heads.await()
			}
			p.push(pushPublished, note)
		}
	}
}
