package quorum

import (
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// Check returns an error with code policy_unsatisfiable if a record introduces a policy that the nodes cannot satisfy.
// It returns policy_outside if the nodes could not use one of the policy's outside parties. Any other fault in the
// record is left to the state machine.
func Check(r *record.Record, g *verify.Governance) error {
	if g == nil || !strings.HasPrefix(r.Type, "node.") {
		return nil
	}
	policy, err := verify.ParsePolicy([]byte(verify.PolicyText(r)))
	if err != nil {
		return nil
	}
	if err := governance.CheckOutside(policy); err != nil {
		return err
	}
	// Treat retired node keys as node keys, so that a client can resubmit an old record and learn that it is already
	// on the log. This is safe because the state machine rejects any new policy that lists a retired key.
	var others []string
	_, needed := policy.QuorumAmong(func(w verify.Witness) bool {
		isNode := w.Key.VKey() == r.Body.Get("cosigner_key").Str || IsNodeKey(g, w.Key.VKey())
		if !isNode {
			others = append(others, strconv.Quote(w.Name))
		}
		return isNode
	})
	if needed > 0 {
		return nil
	}
	return fault.New("policy_unsatisfiable", "body.policy",
		"the quorum depends on witnesses that are not nodes of this log: "+strings.Join(others, ", ")).
		WithHint("list outside witnesses without adding them to the quorum; an acknowledgement never waits for them")
}

// IsNodeKey reports whether a cosigner key belongs or belonged to a node. governance may be nil.
func IsNodeKey(governance *verify.Governance, key string) bool {
	if governance == nil {
		return false
	}
	for _, node := range governance.Nodes {
		if node.Cosigner.VKey == key {
			return true
		}
	}
	return slices.ContainsFunc(governance.Former, func(f verify.Former) bool { return f.Key.VKey == key })
}

// Nodes returns the IDs of the nodes that count towards a policy's quorum. Every checkpoint published under the
// policy was signed by at least "needed" of those nodes. The callback must report whether a key is or was a node's
// cosigner key.
func Nodes(policy *verify.Policy, registered func(key string) bool) (ids []string, needed int) {
	isNode := func(w verify.Witness) bool { return registered(w.Key.VKey()) }
	counted, needed := policy.QuorumAmong(isNode)
	if needed == 0 {
		// The nodes cannot satisfy this policy, so no checkpoint was published under it and it need not restrict
		// elections.
		counted = slices.DeleteFunc(policy.Witnesses(), func(w verify.Witness) bool { return !isNode(w) })
		needed = len(counted)
	}
	for _, w := range counted {
		ids = append(ids, strings.TrimPrefix(w.Key.Name(), record.NodeName(policy.Origin(), "")))
	}
	return ids, needed
}
