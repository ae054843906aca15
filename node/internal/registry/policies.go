package registry

import (
	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/verify"
)

// LoadPolicies reads all policies from the governance history. For an empty tree it uses the genesis policy.
func (reg *Registry) LoadPolicies(view *log.View) error {
	var all []heads.PolicyAt
	if view != nil {
		var err error
		if all, err = datadir.PoliciesIn(view, reg.cfg.Origin); err != nil {
			return err
		}
	}
	if len(all) == 0 {
		var err error
		if all, err = heads.AppendPolicy(nil, 0, reg.cfg.Founding.Genesis); err != nil {
			return err
		}
	}
	reg.policies.Store(&all)
	return nil
}

// Policy returns the current trust policy.
func (reg *Registry) Policy() *verify.Policy {
	all := *reg.policies.Load()
	return all[len(all)-1].Policy
}

// RequiredPolicies returns the policies that a checkpoint of the given size must satisfy, oldest first. The first
// checkpoint after a policy change must satisfy both the previous and the new policy. The second result lists the
// policy changes for which that first checkpoint has not been stored yet.
func (reg *Registry) RequiredPolicies(size uint64) (policies []*verify.Policy, unbridged []heads.PolicyAt) {
	all := *reg.policies.Load()
	last := 0
	for i, p := range all {
		if i > 0 && p.Index < size {
			last = i
		}
	}
	need := map[int]bool{last: true}
	for i := 1; i <= last; i++ {
		if !reg.cfg.Heads.Bridged(all[i].Index) {
			need[i-1], need[i] = true, true
			unbridged = append(unbridged, all[i])
		}
	}
	for i := range all {
		if need[i] {
			policies = append(policies, all[i].Policy)
		}
	}
	return policies, unbridged
}

// Provisional reports whether a policy lists only some of the initial nodes. A checkpoint under such a policy would not
// satisfy the trust policy that the founders publish.
func (reg *Registry) Provisional(p *verify.Policy) bool { return reg.provisional[p.Text()] }

// LogKeys returns the log keys of all current and past policies. The checkpoint that covers a key rotation is signed
// with both the old and the new key.
func (reg *Registry) LogKeys() (keys []certs.Verifier) {
	seen := map[string]bool{}
	for _, p := range *reg.policies.Load() {
		for _, l := range p.Policy.Logs() {
			if !seen[l.VKey()] {
				seen[l.VKey()] = true
				keys = append(keys, l)
			}
		}
	}
	return keys
}

// Policies returns every policy that has been in force, oldest first. Callers must not modify the result.
func (reg *Registry) Policies() []heads.PolicyAt { return *reg.policies.Load() }

// IsCosignerKey reports whether a public key is or was the cosigner key of a node.
func (reg *Registry) IsCosignerKey(key string) (found bool) {
	for _, node := range reg.initial {
		if node.Cosigner.VKey == key {
			return true
		}
	}
	reg.cfg.State.WithAuthority(func(a *verify.Authority) { found = quorum.IsNodeKey(a.Governance, key) })
	return found
}

// PolicyError returns an error if the next checkpoint requires signatures that the log's own nodes cannot provide.
func (reg *Registry) PolicyError() error {
	newest, _, _ := reg.cfg.Heads.State()
	policies, _ := reg.RequiredPolicies(newest)
	for _, p := range policies {
		if _, needed := p.QuorumAmong(func(w verify.Witness) bool { return reg.IsCosignerKey(w.Key.VKey()) }); needed == 0 {
			return fault.New("no_quorum", "", "the trust policy requires a witness that is not a node of this log").
				WithHint("the log cannot acknowledge records until it is recovered: see docs/guides/operator/recovery.md")
		}
	}
	return nil
}
