package verify

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// PolicyText returns the policy that a governance record puts in force, or "" if the record leaves the policy
// unchanged.
func PolicyText(r *record.Record) string {
	lines := r.Body.Get("policy").Strings()
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}

func policyHash(text string) string {
	h := sha256.Sum256([]byte(text))
	return hex.EncodeToString(h[:])
}

// checkPolicyText validates a record's new policy, if any. The policy must belong to this log, must contain all
// current node keys, and must not contain any former node key. Its text must differ from all earlier policies, so
// that a verifier can locate it in the log's sequence of policies. The last argument holds the keys that the record
// registers.
func (a *Authority) checkPolicyText(r *record.Record, keys []registered) error {
	text := PolicyText(r)
	if text == "" {
		return nil
	}
	p, err := ParsePolicy([]byte(text))
	if err != nil {
		return fault.New("policy_form", "body.policy", err.Error())
	}
	if p.Origin() != r.Origin {
		return fault.New("policy_origin", "body.policy", "the policy belongs to another log: "+p.Origin())
	}
	if a.Governance != nil && contains(a.Governance.Policies, policyHash(text)) {
		return fault.New("policy_again", "body.policy", "this exact policy was in force before").
			WithHint("add a comment line to make the text unique")
	}
	logs, witnesses, public := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, l := range p.Logs() {
		logs[l.VKey()], public[string(l.Public())] = true, true
	}
	for _, w := range p.Witnesses() {
		witnesses[w.Key.VKey()], public[string(w.Key.Public())] = true, true
	}
	// From feature level 2, also compare the public keys, so that a former key cannot be reintroduced under a
	// different name.
	byPublic := a.Governance != nil && a.Governance.Level >= 2
	counting, former := a.nodeKeys(r, keys)
	for _, k := range counting {
		if k.Use == UseLog && !logs[k.VKey] || k.Use == UseCosigner && !witnesses[k.VKey] {
			return fault.New("policy_keys", "body.policy", fmt.Sprintf("the policy lacks the %s key %s of a node", k.Use, k.ID))
		}
	}
	for _, k := range former {
		if logs[k.VKey] || witnesses[k.VKey] || byPublic && public[string(k.Public)] {
			return fault.New("policy_former", "body.policy", fmt.Sprintf("the policy has the %s key %s, which no longer belongs to a node", k.Use, k.ID))
		}
	}
	return nil
}

// nodeKeys returns the current and former node keys as they will be after a record.
func (a *Authority) nodeKeys(r *record.Record, keys []registered) (counting, former []*Key) {
	replaced := map[string]bool{} // set of key uses for which the record registers a new key
	for _, k := range keys {
		counting = append(counting, k.key)
		replaced[k.key.Use] = true
	}
	if a.Governance == nil {
		return counting, nil
	}
	for i := range a.Governance.Former {
		former = append(former, &a.Governance.Former[i].Key)
	}
	id := r.Body.Get("id").Str
	for _, nodeID := range slices.Sorted(maps.Keys(a.Governance.Nodes)) {
		n := a.Governance.Nodes[nodeID]
		for _, use := range nodeUses {
			if r.Type == rectype.LogGenesis || n.ID == id && (r.Type == rectype.NodeRemoved || replaced[use]) {
				former = append(former, n.key(use))
			} else {
				counting = append(counting, n.key(use))
			}
		}
	}
	return counting, former
}
