package verify

import (
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// Follow uses a proof file's bridges to advance an old policy to the file's latest policy, and describes each
// change. The file must verify under the old policy at time now.
//
// In addition to the errors of Verify, it returns policy_unknown if the file does not contain the old policy, and
// bridge_missing if the bridges are incomplete.
func Follow(old *Policy, file []byte, now time.Time) (*Policy, []string, error) {
	r := Verify(file, Options{Policy: old, Now: now, AllowWithheld: true})
	if r.Failure != nil {
		return nil, r.PolicySteps, r.Failure
	}
	switch g := r.Governance; {
	case !contains(g.Policies, policyHash(old.Text())):
		return nil, nil, fault.New("policy_unknown", "", "this policy is not in the file's governance history").
			WithHint("use a newer file; a hand-written policy cannot be followed")
	case r.Policy.Text() != g.Policy:
		return nil, r.PolicySteps, fault.New("bridge_missing", "bridges", "the file's bridges do not reach the log's newest policy").
			WithHint("fetch a file with all bridges from a node")
	}
	return r.Policy, r.PolicySteps, nil
}

// policyStep describes a policy change and the signatures that authorise it.
func policyStep(s *shown, old, next *Policy, under *Head) string {
	description := fmt.Sprintf("%s at log index %d (%s)", s.rec.Type, s.entry.Index, FormatLogTime(s.entry.Time))
	if id := s.rec.Body.Get("id").Str; id != "" {
		description += ", node " + id
	}
	description += fmt.Sprintf(": quorum %d of %d, was %d of %d", next.Quorum(), next.Of(), old.Quorum(), old.Of())
	for _, d := range []struct {
		word   string
		of, in *Policy
	}{{"added", next, old}, {"dropped", old, next}} {
		if keys := missing(d.of, d.in); len(keys) > 0 {
			description += "; " + d.word + " " + strings.Join(keys, ", ")
		}
	}
	return description + fmt.Sprintf("; under tree size %d, signed by %d of %d previous cosigners", under.Size, under.Signed, under.Of)
}

// missing names the keys that are in the first policy but not in the second.
func missing(of, in *Policy) (names []string) {
	have := map[string]bool{}
	for _, l := range in.logs {
		have[l.VKey()] = true
	}
	for _, w := range in.witnesses {
		have[w.Key.VKey()] = true
	}
	for _, l := range of.logs {
		if !have[l.VKey()] {
			names = append(names, fmt.Sprintf("log key %08x", l.ID()))
		}
	}
	for _, w := range of.witnesses {
		if !have[w.Key.VKey()] {
			names = append(names, fmt.Sprintf("witness %+q (key %08x)", clip(w.Name), w.Key.ID()))
		}
	}
	return names
}
