package cases

import (
	"encoding/hex"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Casework is the state of a vehicle's cases, as a node reports it to a reader of the whole history.
type Casework struct {
	Cases    []Status
	Effects  []Effect // in force
	Disputed []string // leaf hashes of the readings under an open dispute
}

// Suppose returns the casework as it would be after a decision in a dispute. The record need not be signed, and its
// author and attachments are not checked. Of the facts, only Index, Time, Author and Find are used.
//
// The second result is false if the decision does not match an open dispute, or if it could revive a superseded effect
// of another case. The casework does not include such effects.
func (w Casework) Suppose(decision *record.Record, f *Facts) (Casework, bool) {
	id, outcome := decision.Body.Get("case").Str, decision.Body.Get("outcome").Str
	i := slices.IndexFunc(w.Cases, func(s Status) bool { return s.Case == id && s.Kind == dispute.Name && s.Open })
	if i < 0 {
		return Casework{}, false
	}
	book, vehicle := NewMemory(), w.Cases[i].Subject
	m := &move{
		s: book, r: decision, f: f, vehicle: vehicle, hash: hex.EncodeToString(decision.Hash[:]),
		touched: map[string]*Standing{},
	}
	for _, s := range w.Cases { // in log order, so a target that is a decision finds its case
		c := s.state()
		for j, hash := range s.Targets {
			c.Targets[j] = m.target(hash)
		}
		book.SetCase(s.Subject, c)
	}
	for _, e := range w.Effects {
		t := m.standing(e.Target)
		t.Effects = append(t.Effects, e)
	}
	m.c = book.Case(vehicle, id)
	if needFindings(m, "") != nil || mayRevive(book, m.c) || m.findings(outcome) != nil {
		return Casework{}, false
	}
	if m.c.State = "decided"; decision.Type == rectype.DisputeAppealDecided {
		m.c.State = "final"
	}
	book.SetCase(vehicle, m.c)
	for _, t := range m.touched {
		book.SetTarget(vehicle, t)
	}
	after := Casework{slices.Clone(w.Cases), Effects(book, vehicle), Disputed(book, vehicle, f.Time)}
	s := &after.Cases[i]
	s.State, s.Words, s.Open = m.c.State, dispute.States[m.c.State], !dispute.closed(m.c.State)
	s.Decisions, s.Readings = m.c.Decisions, nil
	return after, true
}

// mayRevive reports whether a decision in a dispute can cancel an effect that has superseded another case's. An appeal
// cancels the effects of the first decision, and a dispute about a decision can cancel the effects of that decision.
func mayRevive(b Book, c *State) bool {
	for _, t := range c.Targets {
		for _, other := range b.Cases(c.Subject) {
			third := other.ID != c.ID && len(other.Decisions) > 0 && slices.Contains(other.readings(), t.Reading)
			if third && (len(c.Decisions) > 0 || t.Decided != "" && t.Decided != other.ID) {
				return true
			}
		}
	}
	return false
}
