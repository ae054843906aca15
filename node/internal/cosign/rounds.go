package cosign

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	roundRetry = 250 * time.Millisecond // pause after a failed round, and between leadership checks
)

// Rounds collects cosignatures while this node is the leader. It is safe for concurrent use.
type Rounds struct {
	cfg      Config
	witness  *Witness
	exchange *Exchange
	wake     chan struct{}
	// fresh is a Unix time in nanoseconds. A published checkpoint that is older than this time is cosigned again.
	fresh    atomic.Int64
	headWait headWait
}

// Run performs one round at a time until ctx ends. The leader starts a round whenever its tree is ahead of the
// published checkpoint or that checkpoint is too old.
func (r *Rounds) Run(ctx context.Context) {
	var last time.Time // start time of the latest round that only renewed an existing checkpoint
	for {
		newest, published, moved := r.cfg.Heads.State()
		old := published == 0
		if h := r.cfg.Heads.Current(); h != nil {
			old = r.cfg.Now().Sub(h.Time) > freshEvery || r.fresh.Load() > h.Time.UnixNano()
			h.View.Release()
		}
		// Rate-limit renewals, because the checkpoint always looks old if the cosigners' clocks are slow.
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
			// The round did not reach a quorum, perhaps because peers are down, so pause before the next round.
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

// response is one node's result in a round.
type response struct {
	by   string
	sigs []certs.Sig
	err  error
}

// round collects cosignatures for the latest tree head, and reports whether it reached a quorum. Requests to slower
// peers are allowed to finish, so that their connections stay open and the leader knows which size each peer last
// cosigned.
func (r *Rounds) round(ctx context.Context) bool {
	c := r.tip()
	if c == nil {
		return false
	}
	defer c.release()
	if c.Origin != r.cfg.Origin {
		return false // still replaying the predecessor log
	}
	start := time.Now()
	policies, _ := r.cfg.Registry.RequiredPolicies(c.Size)
	if r.cfg.Registry.Provisional(policies[len(policies)-1]) {
		return false // the initial nodes are still being registered
	}
	var sigs []certs.Sig // log signatures, then cosignatures in order of arrival
	for _, s := range r.cfg.Keys.LogSigners(policies) {
		sig, err := s.Sign([]byte(c.Text()))
		if err != nil {
			r.cfg.Life.Fail(err)
			return false
		}
		sigs = append(sigs, sig)
	}
	if !signedForAll(policies, sigs) {
		// Hand over leadership, because a required policy lists none of this node's keys. This happens, for example,
		// after the node has been removed.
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
				r.cfg.Log.Error("invalid cosignature from peer", "peer", id, "size", c.Size, "err", err)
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
	// The leader's own cosignature passes the same checks as any other.
	request(r.cfg.ID, func() ([]certs.Sig, error) {
		old := r.cfg.Heads.LastCosigned()
		return r.witness.Cosign(ctx, r.cfg.ID, &peers.CosignRequest{Checkpoint: checkpoint, Old: old,
			Proof: c.consistency(ctx, old)})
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
		// Most peers have a different root, so the local tree is wrong. Stop the node, because no record could be
		// acknowledged while it is the leader.
		r.cfg.Life.Fail(fault.New("root_mismatch", "",
			fmt.Sprintf("%d other nodes have a different root at size %d: this node's tree is wrong", contradicted,
				c.Size)).
			WithHint("run `milepost audit` on the data directory; tree.db can be rebuilt from raft.db"))
	}
	return false
}

// validSignatures returns the signatures in a node's response that count towards the quorum. Unknown keys are
// ignored (C2SP tlog-witness), because a node signs with two keys during a rotation. It returns an error if a
// signature is invalid, duplicated or copied from another node, because verifiers would then reject the whole
// checkpoint.
func (r *Rounds) validSignatures(name, text string, sigs []certs.Sig, keys map[string]certs.Verifier) (good []certs.Sig, err error) {
	for _, sig := range sigs {
		k := keys[heads.CosignerID(sig.Name, sig.ID)]
		if k == nil {
			continue
		}
		twice := slices.ContainsFunc(good, func(s certs.Sig) bool { return s.ID == sig.ID })
		if twice || sig.Name != name || !r.cfg.Seen.Verify(k, []byte(text), sig.Bytes) {
			return nil, fault.New("cosignature", "", "the response is not the peer's valid cosignature of this checkpoint")
		}
		good = append(good, sig)
	}
	if len(good) == 0 {
		return nil, fault.New("not_cosigner", "", "the peer did not sign with a key listed in the policy").
			WithHint("run `milepost doctor` on the peer's machine to find the missing key")
	}
	return good, nil
}

// signedForAll reports whether, for every policy, sigs includes a signature by one of that policy's log keys.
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
