package cases

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// parties holds one predicate for each party that a Step can name. The predicate reports whether the record's author
// is that party.
var parties = map[string]func(*move) bool{
	"any":             func(*move) bool { return true },
	"opener":          func(m *move) bool { return m.f.Author.Member == m.c.Opener.Member },
	"opener's member": func(m *move) bool { return m.f.Author.Member == m.c.Opener.Member },
	"author":          func(m *move) bool { return m.wroteTarget(m.f.Author.Member) },
	"author's member": func(m *move) bool { return m.wroteTarget(m.f.Author.Member) },
	"answerer's member": func(m *move) bool {
		return slices.ContainsFunc(m.c.Answered, func(p Party) bool { return p.Member == m.f.Author.Member })
	},
	"decider": func(m *move) bool {
		return slices.ContainsFunc(m.c.Decisions, func(d Decision) bool { return d.By == m.f.Author })
	},
	"maker":              func(m *move) bool { return m.makes(m.f.Author.Member) },
	"maker:support":      func(m *move) bool { return m.makes(m.f.Author.Member) && m.role("support") },
	"maker:financier":    func(m *move) bool { return m.makes(m.f.Author.Member) && m.role("financier") },
	"overdue:arbitrator": func(m *move) bool { return m.late() && m.kind("ARB") && m.role("arbitrator") },
	"breach:arbitrator":  func(m *move) bool { return m.undecided() && m.kind("ARB") && m.role("arbitrator") },
	"MFR":                func(m *move) bool { return m.kind("MFR") },
	"ARB:arbitrator":     func(m *move) bool { return m.kind("ARB") && m.role("arbitrator") },
	"arbitrator": func(m *move) bool {
		return m.f.Author.Member == m.c.Arbitrator && m.kind("ARB") && m.role("arbitrator")
	},
	"DLR": func(m *move) bool { return m.kind("DLR") },
	"PTI": func(m *move) bool { return m.kind("PTI") },
	"INS": func(m *move) bool { return m.kind("INS") },
}

func (m *move) makes(member string) bool { return slices.Contains(m.f.Makers(m.vehicle), member) }
func (m *move) kind(k string) bool       { return slices.Contains(m.f.Kinds, k) }
func (m *move) role(r string) bool       { return m.f.Author.Actor != "" && slices.Contains(m.f.Roles, r) }

// late reports whether any running deadline is overdue.
func (m *move) late() bool {
	return m.c.Unclear || slices.ContainsFunc(m.c.Clocks, func(t ClockTime) bool {
		return !t.Window && t.Met == 0 && t.Paused == 0 && m.f.Time > t.Target
	})
}

// undecided reports whether the case has passed its final deadline (Breach) without a decision.
func (m *move) undecided() bool {
	t := m.c.clock("decide")
	return t != nil && t.Met == 0 && m.f.Time > t.Breach
}

func (m *move) wroteTarget(member string) bool {
	return slices.ContainsFunc(m.c.Targets, func(t Target) bool { return t.Author.Member == member && member != "" })
}

// is reports whether the record's author is one of the listed parties.
func (m *move) is(list string) bool {
	for name := range strings.SplitSeq(list, "|") {
		if name != "" && parties[name](m) {
			return true
		}
	}
	return false
}

// who checks that the record's author may take this step.
func (m *move) who(st *Step) error {
	if m.kind(record.WriterDevice) && !slices.Contains(m.r.Def.Writers, record.WriterDevice) {
		return m.refuseAuthor(st, "a device cannot act for its member in a case: sign with one of the member's own keys")
	}
	allowed := m.is(st.Who)
	hidden := slices.ContainsFunc(m.c.Targets, func(t Target) bool { return t.Author.Member == "" })
	if !allowed && st.Else != "" && m.is(st.Else) && (m.noEligibleManufacturer(st.Not) || hidden) {
		// If the target is withheld, the manufacturer may be its author and thus be barred from deciding.
		allowed = true
		if m.f.Partial && len(m.f.Makers(m.vehicle)) == 0 {
			m.f.doubt("the file does not show whether a member acts for this vehicle's manufacturer")
		}
	}
	if !allowed && hidden && among(st.Who, "author") {
		m.f.doubt("the author of the case's target is withheld")
		allowed = true
	}
	if !allowed {
		return m.refuseAuthor(st, m.allowedAuthors(st))
	}
	if m.is(st.Not) {
		return m.refuseAuthor(st, "a party cannot decide its own case; "+m.allowedAuthors(st))
	}
	if hidden && among(st.Not, "author's member") {
		m.f.doubt("the author of the case's target is withheld")
	}
	return nil
}

// noEligibleManufacturer reports whether no manufacturer is eligible to decide.
func (m *move) noEligibleManufacturer(not string) bool {
	for _, maker := range m.f.Makers(m.vehicle) {
		other := *m
		facts := *m.f
		facts.Author = Party{Member: maker}
		other.f = &facts
		if !other.is(not) {
			return false
		}
	}
	return true
}

func (m *move) refuseAuthor(st *Step, hint string) error {
	who := m.f.Author.Member
	if m.f.Author.Actor != "" {
		who = m.f.Author.Actor + " of " + who
	}
	return fault.New("case_author", "author", who+" may not submit "+st.On+" in this "+m.def.Name).WithHint(hint)
}

// allowedAuthors describes who may take a step.
func (m *move) allowedAuthors(st *Step) string {
	s := m.c.Status(m.f.Time)
	who, not := s.who(st, s.Authors)
	if len(not) > 0 {
		who += "; but not " + strings.Join(not, " or ")
	}
	return "allowed authors: " + who
}
