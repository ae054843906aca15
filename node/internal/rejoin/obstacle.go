package rejoin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

const (
	automatic = "no action is needed; the node continues automatically"
	recovery  = "put back the data of those nodes if it still exists; otherwise recover the log: docs/guides/operator/recovery.md"
)

// waitingFor builds the error that a node reports until it has rejoined.
func waitingFor(reason, hint string) error {
	return fault.New("set_back", "", "this node lost its data, and neither votes nor cosigns yet: "+reason).WithHint(hint)
}

// obstacle explains why the node cannot rejoin yet, or returns nil if it can. copyErr is the reason why the latest
// attempt to copy entries ended early, if it did.
func (r *Rejoiner) obstacle(surveys []*Survey, reports []*report, copyErr error) error {
	i := slices.IndexFunc(surveys, func(s *Survey) bool { return !s.Confirmed() })
	s := surveys[max(i, 0)]
	if i < 0 && r.hasGenesis() {
		if copyErr == nil || slices.ContainsFunc(s.Peers, func(p Peer) bool { return p.Votes }) {
			return nil
		}
		// The only voter can get the remaining entries from no leader.
		return waitingFor(copyErr.Error(), "restart or upgrade any peers that run a previous version")
	}
	names := func(f Finding) string { return strings.Join(s.with(f), ", ") }
	switch {
	case names(Conflicts) != "":
		return waitingFor("its tree conflicts with the tree of "+names(Conflicts),
			"a node or the backup is wrong: run `milepost audit` on each, and see docs/design/threat-model.md, Using evidence")
	case fault.Code(copyErr) == "clock":
		return waitingFor(copyErr.Error(), "correct this node's clock; if it is correct, the node continues when the "+
			"entry is at most ten minutes ahead")
	case names(Silent) != "" && !s.caughtUp().Confirmed():
		return waitingForSilent(s.with(Silent), reports)
	case names(Ahead) != "" && fault.Code(copyErr) == "root_mismatch":
		return waitingFor(copyErr.Error(), fault.Hint(copyErr))
	case names(Ahead) != "" && copyErr != nil:
		return waitingFor(copyErr.Error(), "if this persists, restore a new backup of "+names(Ahead)+" with --rejoin")
	case names(Ahead) != "":
		return waitingFor("it is copying the ledger from "+names(Ahead), automatic)
	case s.Unreached && s.caughtUp().Confirmed():
		return waitingFor("no peer has sent the latest change of the trust policy yet", automatic)
	case names(Lost) != "":
		return waitingFor("too few nodes can confirm its tree, because these have lost data too: "+names(Lost), recovery)
	}
	return waitingFor("no other node has the log", "recover the log from a backup: docs/guides/operator/recovery.md")
}

// waitingForSilent names the peers that must respond, each with the code of its latest failure.
func waitingForSilent(ids []string, reports []*report) error {
	described := slices.Clone(ids)
	hint := "start " + strings.Join(ids, ", ") + "; if they are permanently lost, see docs/guides/operator/recovery.md"
	for _, p := range reports {
		if i := slices.Index(ids, p.id); i >= 0 {
			described[i] = fmt.Sprintf("%s (%s)", p.id, fault.Code(p.err))
			if fault.Code(p.err) == "forbidden" {
				hint = "check that this node has its latest key files: " + p.id + " does not accept its TLS key"
			}
		}
	}
	return waitingFor("it needs a response from "+strings.Join(described, ", "), hint)
}
