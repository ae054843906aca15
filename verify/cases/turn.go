package cases

import (
	"math"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
)

// Actor is a person or program that views a case on behalf of a member.
type Actor struct {
	Party
	Kinds []string // the member's kinds; empty during a suspension
	Roles []string // the actor's roles
}

// Turn lists the steps available to an actor.
type Turn struct {
	Next  []Possible // the case is waiting for one of these steps
	Also  []Possible // optional steps, such as messages, appeals and withdrawal
	Later []Possible // steps that become available at their From time
	Due   int64      // earliest deadline among the steps in Next, in Unix ms; 0 for none
}

// Turn returns the steps that an actor may take at asOf (ms), using the same rules as Apply. A nil actor means
// anyone. The argument makers lists the members that act as the vehicle's manufacturer.
func (s *Status) Turn(who *Actor, makers []string, asOf int64) (t Turn) {
	def := Lookup(s.Kind)
	due := int64(math.MaxInt64)
	for _, p := range Next(s) {
		switch {
		case who != nil && !s.may(&p, who, makers, asOf):
		case !def.awaits(s.State, p.step):
			t.Also = append(t.Also, p)
		case p.From > asOf:
			t.Later = append(t.Later, p)
		default:
			t.Next = append(t.Next, p)
			due = min(due, s.dueBy(def, p.step))
		}
	}
	if due < math.MaxInt64 {
		t.Due = due
	}
	return t
}

// may reports whether an actor may take a step.
func (s *Status) may(p *Possible, who *Actor, makers []string, asOf int64) bool {
	if among(p.step.Needs, "once") && s.answered(who.Member) {
		return false
	}
	f := &Facts{Time: asOf, Author: who.Party, Kinds: who.Kinds, Roles: who.Roles, Makers: func(string) []string { return makers }}
	m := &move{def: Lookup(s.Kind), f: f, r: &record.Record{Def: record.Lookup(p.Type)}, c: s.state()}
	return m.who(p.step) == nil
}

// state reconstructs the parts of a State that authorisation needs.
func (s *Status) state() *State {
	c := &State{ID: s.Case, Kind: s.Kind, State: s.State, Subject: s.Subject, Opener: s.By, Arbitrator: s.Arbitrator, Answered: s.Answered,
		Decisions: s.Decisions, Claim: s.Claim, Unclear: s.Unclear}
	for i, hash := range s.Targets {
		t := Target{Hash: hash}
		if n := len(s.Authors); n > 0 { // only the set of authors matters here
			t.Author.Member = s.Authors[min(i, n-1)]
		}
		c.Targets = append(c.Targets, t)
	}
	for _, t := range s.Clocks {
		c.Clocks = append(c.Clocks, ClockTime{Name: t.Name, Set: t.Set, Target: t.Target, Breach: t.Breach, Window: t.Window, Paused: t.Paused, Rules: t.Rules,
			Met: max(t.Met, t.Ended)})
	}
	return c
}

// awaits reports whether the case is waiting for this step. Withdrawals, cancellations, suspensions and appeals are
// optional and never awaited.
func (c *Case) awaits(state string, st *Step) bool {
	if st.To == "" || st.To == state || st.To == "withdrawn" || st.To == "cancelled" || strings.Contains(st.Needs, "window:") {
		return false
	}
	if slices.ContainsFunc(c.Steps, func(first Step) bool { return first.From == "" && first.On == st.On }) {
		return false // the step reopens the case
	}
	for _, k := range c.Clocks {
		if among(k.In, state) && among(k.Stands, st.To) {
			return false
		}
	}
	return true
}

// dueBy returns the time (Unix ms) by which the step is due. This is the earliest of the running deadlines that the
// step would meet.
func (s *Status) dueBy(def *Case, st *Step) int64 {
	due := int64(math.MaxInt64)
	for _, k := range def.Clocks {
		t := s.clock(k.Name)
		if t != nil && !k.Window && t.Met == 0 && t.Ended == 0 && t.Paused == 0 && among(k.In, s.State) && !among(k.In, st.To) {
			due = min(due, t.Target)
		}
	}
	return due
}
