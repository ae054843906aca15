package limits

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Every proof file contains the whole governance history and the whole history of each author, and verifiers reject a
// file above verify.MaxFile. Histories cannot be shortened, so they must stop growing well before that size.
const (
	maxPolicies   = 512    // at most 31 MB of records, plus the bridges of the latest changes
	maxMemberKeys = 10_000 // about 15 MB if every key has been added and revoked
)

// CheckRecord returns an error with code too_large if a record would add a trust policy or a member's key beyond the
// limit. Removing a node and revoking a key are always possible, and so is an unchained key.added: otherwise a
// member could block the decision by reaching the limit. A record that does not extend the current history passes, so
// that a client can resubmit it and learn that it is already on the log.
func CheckRecord(r *record.Record, a *verify.Authority) error {
	previous := r.Body.Get("prev").Str
	switch r.Type {
	case rectype.NodeAdded, rectype.NodeChanged:
		g := a.Governance
		if g == nil || !r.Body.Has("policy") || len(g.Policies) < maxPolicies {
			return nil
		}
		if previous == g.Last || slices.Contains(r.Envelope.Get("refs").Strings(), g.Policies[len(g.Policies)-1]) {
			return fault.New("too_large", "body.policy",
				fmt.Sprintf("the log has reached the limit of %d trust policies, which every proof file carries", maxPolicies)).
				WithHint("bootstrap a new log and close this one; see docs/guides/operator/sizing.md")
		}
	case rectype.KeyAdded:
		if m := a.Members[r.Body.Get("name").Str]; m != nil && previous == m.Last && len(m.Keys) >= maxMemberKeys {
			return fault.New("too_large", "body.key",
				fmt.Sprintf("%s has reached the limit of %d keys, including revoked keys", m.Name, maxMemberKeys)).
				WithHint("have the governors admit each site or group of devices as a separate member; see docs/guides/operator/sizing.md")
		}
	}
	return nil
}
