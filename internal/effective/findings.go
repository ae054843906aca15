package effective

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/cases"
)

// Finding is an arbitrator's finding that a record is true or untrue.
type Finding struct {
	True           bool
	Case, Decision string // leaf hashes of the dispute and of the deciding record
	Index          uint64 // log index of the deciding record
	Arbitrator     string
}

// Decision is the decision that applies in a dispute.
type Decision struct {
	*cases.Decision
	Dispute *cases.Status
}

// Decisions lists the decisions in force, latest first. An appeal replaces a decision unless it upholds it, and a
// decision ceases to apply if a later one finds it untrue.
func Decisions(statuses []cases.Status) (all []Decision) {
	for i := range statuses {
		s := &statuses[i]
		for j := range slices.Backward(s.Decisions) {
			if d := &s.Decisions[j]; d.Outcome != "upheld" && len(d.Finding) > 0 {
				all = append(all, Decision{d, s})
				break
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Decision) int { return cmp.Compare(b.Index, a.Index) })
	untrue := map[string]bool{}
	var inForce []Decision
	for _, d := range all {
		if untrue[d.Hash] {
			continue
		}
		inForce = append(inForce, d)
		for target, finding := range d.Finding {
			untrue[target] = untrue[target] || finding == "not_actual"
		}
	}
	return inForce
}

// Findings returns the latest finding in force on each disputed record, by leaf hash. It omits undetermined ones.
func Findings(statuses []cases.Status) map[string]*Finding {
	findings := map[string]*Finding{}
	for _, d := range Decisions(statuses) {
		for target, finding := range d.Finding {
			if findings[target] == nil && finding != "undetermined" {
				findings[target] = &Finding{finding == "actual", d.Dispute.Case, d.Hash, d.Index, d.By.Member}
			}
		}
	}
	return findings
}

// recallStates maps each step of a recall to the state that it leads to.
var recallStates = map[string]string{
	rectype.RecallAffects: "open", rectype.RecallNotified: "notified",
	rectype.RecallRemedied: "remedied", rectype.RecallLifted: "lifted",
}

// Cases returns the statuses of the cases. A recall with a removed step has the state of its last step in force, and
// counts as lifted if there is none.
func (h *History) Cases() []cases.Status {
	states, changed := map[string]string{}, map[string]bool{}
	for i := range h.entries {
		e := &h.entries[i]
		state, id := recallStates[e.Original.Type], e.Original.Body.Get("case").Str
		switch {
		case state == "":
		case e.Current == nil:
			changed[id] = true
		case state == "open" || states[id] != "":
			states[id] = state
		}
	}
	if len(changed) == 0 {
		return h.in.Cases
	}
	all := slices.Clone(h.in.Cases)
	for i := range all {
		if s := &all[i]; changed[s.Case] && !s.Unclear {
			s.State = cmp.Or(states[s.Case], "lifted")
			s.Words, s.Open = cases.Lookup(s.Kind).States[s.State], s.State == "open" || s.State == "notified"
		}
	}
	return all
}
