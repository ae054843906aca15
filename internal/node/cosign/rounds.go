package cosign

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/peers"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	roundRetry = 250 * time.Millisecond // between rounds without quorum, and to look whether this node leads
)

// Rounds collects cosignatures while this node is the leader. It is safe for concurrent use.
type Rounds struct {
	cfg      Config
	witness  *Witness
	exchange *Exchange
	wake     chan struct{}
	fresh    atomic.Int64 // Unix nanoseconds; a checkpoint older than this is cosigned again
	headWait headWait
}

// Run runs while this node lives; whenever it leads and its tree has
// outgrown the published head, or that head has grown old, it has one head
// response by all, and then the next.
func (r *Rounds) Run(ctx context.Context) {
	var last time.Time // when an unchanged tree was cosigned last
	for {
		newest, published, moved := r.cfg.Heads.State()
		old := published == 0
		if h := r.cfg.Heads.Current(); h != nil {
			old = r.cfg.Now().Sub(h.Time) > freshEvery || r.fresh.Load() > h.Time.UnixNano()
			h.View.Release()
		}
		// With the cosigners' clocks off, a head may be old for ever.
		old = old && time.Since(last) >= roundRetry
		if c := r.cfg.Heads.Coming(); c != nil {
			newest = max(newest, c.Size)
		}
		if r.cfg.Raft.Leads() && newest > 0 && (newest > published || old) && (r.cfg.RoundsEnabled == nil || r.cfg.RoundsEnabled()) {
			if newest <= published {
				last = time.Now()
			}
			if r.round(ctx) {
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
		case <-r.wake:
		case <-retry.C:
		}
		retry.Stop()
	}
}

// response is what one node answered in a round.
type response struct {
	by   string
	sigs []certs.Sig
	err  error
}

// round has the newest head cosigned and, with a quorum, publishes it. A
// node that is slower than the quorum is not cut short: its answer is of no
// more use, but the connection and the knowledge of its newest size are.
func (r *Rounds) round(ctx context.Context) bool {
	c := r.tip()
	if c == nil {
		return false
	}
	defer c.release()
	if c.Origin != r.cfg.Origin {
		return false // still among the leaves of the predecessor
	}
	start := time.Now()
	policies, _ := r.cfg.Registry.RequiredPolicies(c.Size)
	var sigs []certs.Sig // of the log first, then of cosigners as they come
	for _, s := range r.cfg.Keys.LogSigners(policies) {
		sig, err := s.Sign([]byte(c.Text()))
		if err != nil {
			r.cfg.Life.Fail(err)
			return false
		}
		sigs = append(sigs, sig)
	}
	if !signedForAll(policies, sigs) {
		// This leader was removed. The policy that follows does not know its
		// key, so another node must gather the signatures.
		r.cfg.Raft.HandOver(ctx)
		return false
	}
	checkpoint := heads.Assemble(c.Text(), sigs...)
	decided, end := context.WithTimeout(ctx, heads.RoundTimeout)
	defer end()
	policy := policies[len(policies)-1]
	keys := heads.Counted(policies)
	links := r.cfg.Peers.Cosigners(keys)
	responses := make(chan response, len(links)+1)
	request := func(id string, fn func() ([]certs.Sig, error)) {
		c.hold()
		if !r.cfg.Life.Go(func() {
			defer c.release()
			asked := time.Now()
			sigs, err := fn()
			took := time.Since(asked)
			if err == nil {
				sigs, err = r.validSignatures(record.NodeName(r.cfg.Origin, id), c.Text(), sigs, keys)
			}
			if fault.Code(err) == "cosignature" && r.cfg.Peers.RecordRejection(id, c.Size, err, "cosignature") {
				r.cfg.Log.Error("a node's cosignature is none", "peer", id, "size", c.Size, "err", err)
			}
			r.cfg.Peers.RecordCosign(id, c.Size, err)
			if err == nil {
				r.cfg.Metrics.CosignSeconds.WithLabelValues(id).Observe(took.Seconds())
			}
			responses <- response{id, sigs, err}
		}) {
			c.release()
		}
	}
	// The leader's own cosignature goes the way of all others.
	request(r.cfg.ID, func() ([]certs.Sig, error) {
		old := r.cfg.Heads.LastCosigned()
		return r.witness.Cosign(ctx, r.cfg.ID, &peers.CosignRequest{Checkpoint: checkpoint, Old: old, Proof: c.consistency(ctx, old)})
	})
	for _, p := range links {
		request(p.ID, func() ([]certs.Sig, error) { return p.Cosign(ctx, decided, c.Size, checkpoint, c.consistency) })
	}
	logged := len(sigs)
	contradicted := 0
	for range len(links) + 1 {
		select {
		case a := <-responses:
			if a.err != nil {
				if a.by != r.cfg.ID && fault.Code(a.err) == "root_mismatch" {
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
		h, unbridged, err := r.exchange.satisfies(&c.Checkpoint, note)
		if err != nil {
			continue
		}
		view := c.tree(decided)
		if view == nil {
			return false
		}
		r.exchange.publishChecked(view, note.Bytes(), h, unbridged)
		view.Release()
		r.cfg.Metrics.RoundSeconds.Observe(time.Since(start).Seconds())
		return true
	}
	if contradicted > len(links)/2 && policy.Of()-contradicted < policy.Quorum() && !r.cfg.IgnoreForks {
		// Most others have another tree: it is this one that is wrong, and
		// while it leads nothing can be acknowledged.
		r.cfg.Life.Fail(fault.New("root_mismatch", "", fmt.Sprintf("%d other nodes have another root at size %d: this node's tree is wrong", contradicted, c.Size)).
			WithHint("see what `milepost audit` says of the data directory; tree.db can be rebuilt from raft.db"))
	}
	return false
}

// validSignatures are the signatures of a node's answer that count. Those by keys that
// are not known here are ignored (C2SP tlog-witness): a node that exchanges its
// key signs with both as long as it has not seen the head that covers the
// exchange. A garbled signature, or a copy of another node's, would spoil the
// head for every verifier.
func (r *Rounds) validSignatures(name, text string, sigs []certs.Sig, keys map[string]certs.Verifier) (good []certs.Sig, err error) {
	for _, sig := range sigs {
		k := keys[heads.CosignerID(sig.Name, sig.ID)]
		if k == nil {
			continue
		}
		twice := slices.ContainsFunc(good, func(s certs.Sig) bool { return s.ID == sig.ID })
		if twice || sig.Name != name || !r.cfg.Seen.Verify(k, []byte(text), sig.Bytes) {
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
