package cases

import (
	"slices"
	"time"
)

// TakesPart reports whether a member is involved in a case as a party, the manufacturer or an eligible arbitrator.
func (s *Status) TakesPart(member string, kinds, makers []string) bool {
	return s.Party(member) || slices.Contains(makers, member) || slices.Contains(kinds, "ARB") && s.anyArbitrator(makers)
}

// anyArbitrator reports whether every arbitration body may currently act in the case. This is true if a step allows
// any arbitrator. It is also true if an arbitrator may decide in place of the manufacturer, because the manufacturer
// is late, is a party to the case, or is not a member.
func (s *Status) anyArbitrator(makers []string) bool {
	return slices.ContainsFunc(Lookup(s.Kind).Steps, func(st Step) bool {
		switch {
		case st.From == "" || !among(st.From, s.State):
			return false
		case among(st.Who, "ARB:arbitrator"), among(st.Who, "overdue:arbitrator") && s.OverdueSince() != 0, among(st.Who, "breach:arbitrator") && s.undecided():
			return true
		}
		_, not := s.who(&st, s.Authors)
		return among(st.Else, "ARB:arbitrator") && !slices.ContainsFunc(makers, func(m string) bool { return !slices.Contains(not, m) })
	})
}

// undecided reports whether the case has passed its final deadline (Breach) without a decision.
func (s *Status) undecided() bool {
	t := s.clock("decide")
	return t != nil && t.Met == 0 && t.Breached
}

// OverdueSince returns the time in ms at which an open case became overdue, or 0.
func (s *Status) OverdueSince() int64 {
	for _, t := range s.Clocks {
		if s.Open && t.Overdue != 0 && t.Met == 0 && t.Ended == 0 {
			return t.Overdue
		}
	}
	return 0
}

// Part holds the aspects of a case that determine read access.
type Part struct {
	Status
	Ended   int64    // end of the case in ms; 0 while it is open
	Records []string // hex leaf hashes of the records that the case concerns
}

// Part evaluates the case at the time asOf. The argument last is the log time of the case's newest record, and must
// not be after asOf. Both are in ms.
func (c *State) Part(asOf, last int64) Part {
	p := Part{Status: c.Status(asOf), Records: c.readings()}
	p.Records = append(p.Records, p.Targets...)
	if p.Open {
		return p
	}
	p.Ended = last
	for _, t := range p.Clocks {
		if t.Window && t.Over && p.State != c.State { // the case ended when its window expired
			p.Ended = max(p.Ended, t.Target)
		}
	}
	return p
}

// Lives reports whether the case is open or ended less than a month ago. Its parties have read access during this
// period.
func (p *Part) Lives(at time.Time) bool {
	return p.Ended == 0 || at.Before(time.UnixMilli(p.Ended).UTC().AddDate(0, 1, 0))
}

// Party reports whether a member is a party to the case. The parties are the member that opened the case, the
// authors of the records concerned, the named arbitrator, and any member that has responded or decided.
func (s *Status) Party(member string) bool {
	return s.By.Member == member || s.Arbitrator == member || slices.Contains(s.Authors, member) || s.answered(member) || s.decided(member)
}

// Decider reports whether a member may decide the case in its current state or has already decided it.
func (s *Status) Decider(member string, kinds, makers []string) bool {
	makersDecide := slices.Contains([]string{correction.Name, warranty.Name, order.Name, returns.Name}, s.Kind)
	return s.Arbitrator == member || s.decided(member) || makersDecide && slices.Contains(makers, member) ||
		slices.Contains(kinds, "ARB") && s.anyArbitrator(makers)
}

func (s *Status) decided(member string) bool {
	return slices.ContainsFunc(s.Decisions, func(d Decision) bool { return d.By.Member == member })
}
