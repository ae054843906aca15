package agenda

import (
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/governance"
)

// Subject returns the member that a decision is about, or "".
func Subject(r *record.Record) string {
	if r.Def.Owner == "" {
		return ""
	}
	return r.Body.Get(r.Def.Owner).Str
}

// Subjects returns the members that a proposal is about. The proposal may be nil.
func Subjects(p *record.Proposal) (names []string) {
	if p == nil {
		return nil
	}
	for _, r := range p.Records {
		names = append(names, Subject(r.Record))
	}
	return names
}

// WhyVoid returns the reason why a decision can never be applied, or "" if the state shows none.
func WhyVoid(state *governance.State, p *record.Proposed, now time.Time) string {
	if _, applied := state.Find(p.Record); applied {
		return ""
	}
	switch err := state.Refuses(p, now); fault.Code(err) {
	case "prev":
		return Overtaken(p.Record)
	case "superseded", "stale_ballot":
		return err.Error()
	}
	return ""
}

// Overtaken explains why the log rejects a decision with the code prev.
func Overtaken(r *record.Record) string {
	if name := Subject(r); name != "" {
		return "another record about " + name + " was logged after it was drafted"
	}
	return "another decision was logged after it was drafted"
}
