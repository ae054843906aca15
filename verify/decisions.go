package verify

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// UnchainedLevel is the feature level from which the governors' decisions may omit prev (record.Record.Unchained). Such
// decisions are ordered by their IDs, separately for each matter that they decide. Only the governors can decide a
// matter, so nothing that a member writes makes a signed decision invalid.
const UnchainedLevel = 3

// maxDecisionLead limits how far the time in a decision's ID may be ahead of the log time. Without a limit, a decision
// with the greatest possible ID would be the last on its matters.
const maxDecisionLead = 24 * time.Hour

// mattersOf lists the matters that a decision settles within its history. Decisions on the rules, the feature level and
// the governors have none, because a version, a level or a reference already gives their order.
func mattersOf(typ string, body jcs.Value) (matters []string) {
	role := func(name string) string { return "role/" + name + "/" + body.Get("actor").Str }
	switch typ {
	case rectype.MemberSuspended, rectype.MemberReinstated:
		return []string{"suspension"}
	case rectype.MemberChanged:
		for _, f := range body.Obj {
			if f.Name != "name" && f.Name != "prev" {
				matters = append(matters, "field/"+f.Name)
			}
		}
	case rectype.RoleGranted, rectype.RoleRevoked:
		return []string{role(body.Get("role").Str)}
	case rectype.KeyRevoked:
		return []string{"key/" + body.Get("key_id").Str}
	case rectype.KeyAdded:
		if k, err := keyOf(body.Get("key").Str, body.Get("use").Str, Place{}); err == nil {
			matters = append(matters, "key/"+k.ID)
		}
		if body.Get("use").Str == UseAdmin {
			matters = append(matters, role(record.RoleAdministrator))
		}
	case rectype.NodeAdded, rectype.NodeChanged, rectype.NodeRemoved:
		return []string{"node/" + body.Get("id").Str}
	}
	return matters
}

// LatestDecision returns the greatest ID among the applied decisions that share a matter with a record of this type and
// body, or "" if there is none. An unchained decision must have a greater ID.
func (a *Authority) LatestDecision(t *record.Type, body jcs.Value) (id string) {
	decided := a.Governance.Decided
	if t.Owner != "" {
		decided = nil
		if m := a.Members[body.Get(t.Owner).Str]; m != nil {
			decided = m.Decided
		}
	}
	for _, matter := range mattersOf(t.Name, body) {
		id = max(id, decided[matter]) // canonical IDs can be compared as text
	}
	return id
}

// checkOrder prevents a decision from being applied twice, or after a later decision on the same matter. For a chained
// decision, prev already ensures both.
func (a *Authority) checkOrder(r *record.Record, at Place) error {
	g := a.Governance
	if g.Level < UnchainedLevel {
		return nil
	}
	if record.UUIDTime(r.UUID).After(time.UnixMilli(at.Time).Add(maxDecisionLead)) {
		return fault.New("future", "id", "the time in the decision's ID is over a day ahead of the log time").
			WithHint("correct the clock of the machine that drafts proposals, and draft it again")
	}
	if !r.Unchained() {
		return nil
	}
	const hint = "if the decision is still wanted, draft it again and collect new signatures"
	if latest := a.LatestDecision(r.Def, r.Body); r.ID <= latest {
		return fault.New("superseded", "id",
			fmt.Sprintf("the governors have since settled the same matter in decision %s", latest)).WithHint(hint)
	}
	if r.Body.Has("policy") && !contains(r.Envelope.Get("refs").Strings(), policyHash(g.Policy)) {
		return fault.New("superseded", "refs", "the decision replaces a trust policy that is not in force").WithHint(hint)
	}
	return nil
}

// checkReservedID stops a member that has a governor's name from using the ID of a pending decision.
func (a *Authority) checkReservedID(r *record.Record) error {
	g := a.Governance
	if g.Level < UnchainedLevel || r.ID != record.ReserveID(r.ID) ||
		!slices.ContainsFunc(g.Governors, func(v Governor) bool { return v.Name == r.Author }) {
		return nil
	}
	return fault.New("id_reused", "id", "this ID is reserved for the governors' decisions").WithHint("choose another ID")
}

// withDecision returns the latest decisions of a history once r has been applied. It does not modify its argument.
func (a *Authority) withDecision(decided map[string]string, r *record.Record) map[string]string {
	matters := mattersOf(r.Type, r.Body)
	if a.Governance.Level < UnchainedLevel || r.Actor != "" || len(matters) == 0 {
		return decided
	}
	next := map[string]string{}
	maps.Copy(next, decided)
	for _, matter := range matters {
		next[matter] = max(next[matter], r.ID)
	}
	return next
}
