package readmodel

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/verify/cases"
)

// Party is a member that may take the step for which a case is waiting.
type Party struct {
	Member string `json:"member,omitempty"` // empty for any independent arbitration body
	Role   string `json:"role,omitempty"`   // role on the log that the actor needs, if any
}

// Parties determines who may take a case's next step, by testing each member of the case against the log's rules.
func (m *Model) Parties(ctx context.Context, status *cases.Status, makers []string, asOf int64) (parties []Party) {
	turn := status.Turn(nil, makers, asOf)
	awaited := append(Awaited(turn, asOf), turn.Later...)
	if len(awaited) == 0 {
		return nil
	}
	allows := func(member string, kinds []string, role string) bool {
		actor := &cases.Actor{Party: cases.Party{Member: member, Actor: newcomer}, Kinds: kinds, Roles: []string{role}}
		turn := status.Turn(actor, makers, asOf)
		return slices.ContainsFunc(slices.Concat(turn.Next, turn.Also, turn.Later), func(step cases.Possible) bool {
			return step.Type == awaited[0].Type && step.Outcome == awaited[0].Outcome
		})
	}
	anyArbitrator := allows(newcomer, []string{"ARB"}, "arbitrator")
	candidates := slices.Concat([]string{status.By.Member}, status.Authors, makers)
	if !anyArbitrator && status.Arbitrator != "" {
		candidates = append(candidates, status.Arbitrator)
	}
	slices.Sort(candidates)
	for _, member := range slices.Compact(candidates) {
		kinds := m.cfg.Log.Member(ctx, member).Kinds
		if i := slices.IndexFunc(caseRoles, func(role string) bool { return allows(member, kinds, role) }); i >= 0 {
			parties = append(parties, Party{Member: member, Role: caseRoles[i]})
		}
	}
	if anyArbitrator {
		parties = append(parties, Party{Role: "arbitrator"})
	}
	return parties
}
