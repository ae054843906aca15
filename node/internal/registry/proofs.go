package registry

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Position is a point in the log's history.
type Position struct {
	Policies int    // number of trust policies that have been in force
	Size     uint64 // tree size
}

// After reports whether p is later than q. Policies count first: the keys of removed nodes can sign a tree of any size
// under their own policy, but only the governors can add a policy.
func (p Position) After(q Position) bool {
	return cmp.Or(cmp.Compare(p.Policies, q.Policies), cmp.Compare(p.Size, q.Size)) > 0
}

// proof is the content of a verified governance proof.
type proof struct {
	Position
	governance *verify.Governance
	policy     *verify.Policy // the newest policy, which the proof's checkpoint satisfies
}

// position returns the position of the local tree.
func (reg *Registry) position() (p Position) {
	p.Size, _, _ = reg.cfg.Heads.State()
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		if a.Governance != nil {
			p.Policies = len(a.Governance.Policies)
		}
	})
	return p
}

// provenAhead returns the latest accepted proof, or nil once the local tree has caught up with it.
func (reg *Registry) provenAhead() *proof {
	if p := reg.proven.Load(); p != nil && p.After(reg.position()) {
		return p
	}
	return nil
}

// AcceptProof verifies a governance proof and adopts its node list. The error code is "node_removed" if the proof
// removes this node, and "behind" if the proof contains nothing new. Other codes come from verify.Verify.
func (reg *Registry) AcceptProof(data []byte) error {
	start := reg.Policy()
	if reg.lacksTrustedPolicy() {
		start = reg.cfg.Trusted
	}
	r := verify.Verify(data, verify.Options{Policy: start, Now: reg.cfg.Now(), Subject: record.Governance})
	if r.Failure != nil {
		return r.Failure
	}
	if r.Policy.Text() != r.Governance.Policy {
		// Otherwise retired keys could sign the real governance history into a tree of their own.
		return fault.New("bridge_missing", "bridges", "the proof was not verified under the newest policy that it contains")
	}
	next := &proof{Position{len(r.Governance.Policies), r.Size}, r.Governance, r.Policy}
	reg.accepting.Lock()
	defer reg.accepting.Unlock()
	switch previous := reg.proven.Load(); {
	case !next.After(reg.position()) || previous != nil && !next.After(previous.Position):
		return api.ErrLate
	case r.Governance.Gone(reg.cfg.ID):
		return ErrRemoved
	}
	reg.cfg.Log.Info("updated peers from a proof ahead of the local tree", "size", r.Size)
	reg.proven.Store(next)
	return nil
}

// ProvenPolicy returns the newest policy of an accepted proof, and that proof's governance state. Both are nil unless
// the local tree has yet to reach the policy.
func (reg *Registry) ProvenPolicy() (*verify.Policy, *verify.Governance) {
	if p := reg.proven.Load(); p != nil && p.Policies > reg.position().Policies {
		return p.policy, p.governance
	}
	return nil, nil
}

// Outdated reports whether the node list is known to be obsolete, because neither the local tree nor a proof has
// reached Config.Trusted.
func (reg *Registry) Outdated() bool { return reg.lacksTrustedPolicy() && reg.proven.Load() == nil }

// lacksTrustedPolicy reports whether Config.Trusted is set, and is in neither the genesis file nor the local tree.
func (reg *Registry) lacksTrustedPolicy() bool {
	if reg.cfg.Trusted == nil {
		return false
	}
	text := reg.cfg.Trusted.Text()
	return text != verify.PolicyText(reg.cfg.Founding.PolicyRecord()) &&
		!slices.ContainsFunc(reg.Policies(), func(p heads.PolicyAt) bool { return p.Policy.Text() == text })
}
