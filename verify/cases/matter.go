package cases

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
)

// Tell fills in Order and Matter from the record that opened the case.
func (s *Status) Tell(r *record.Record) {
	b := r.Body
	switch s.Kind {
	case warranty.Name:
		s.Order = b.Get("order_no").Str
		lines := b.Get("lines").List
		var all []string
		for _, l := range lines[:min(len(lines), 3)] {
			what := strings.ReplaceAll(l.Get("work_type").Str, "_", " ")
			if l.Has("complaint") {
				what += " (" + l.Get("complaint").Str + ")"
			}
			all = append(all, what)
		}
		if more := len(lines) - len(all); more > 0 {
			all = append(all, fmt.Sprintf("%d lines more", more))
		}
		s.Matter = strings.Join(all, ", ")
	case order.Name:
		s.Matter = fmt.Sprintf("%d x %s", b.Get("quantity").Int, b.Get("part_no").Str)
	case returns.Name:
		s.Matter = strings.ReplaceAll(b.Get("reason").Str, "_", " ")
	case dispute.Name:
		s.Matter = b.Get("remedy").Str
	case campaign.Name:
		s.Matter = b.Get("component").Str
	}
}

// Whom describes who may take a step, naming members where possible. The argument makers lists the members that act
// as the vehicle's manufacturer.
func (s *Status) Whom(p *Possible, makers []string) string {
	st := p.step
	var not, all []string
	for party := range strings.SplitSeq(st.Not, "|") {
		not = append(not, s.excluded(party)...)
	}
	for party := range strings.SplitSeq(st.Who, "|") {
		who, role, _ := strings.Cut(party, ":")
		switch {
		case who == "overdue" && s.OverdueSince() == 0, who == "breach" && !s.undecided(): // the deadline has not passed
		case who == "overdue" || who == "breach":
			all = append(all, partyWords["ARB:arbitrator"])
		case who == "opener":
			all = append(all, s.By.Member)
		case who == "author" && len(s.Authors) > 0 && p.Until != 0:
			// An author that has already responded is still listed, because it may appeal.
			all = append(all, slices.DeleteFunc(slices.Clone(s.Authors), func(m string) bool { return slices.Contains(all, m) })...)
		case who == "author" && len(s.Authors) > 0:
			all = append(all, slices.DeleteFunc(slices.Clone(s.Authors), s.answered)...)
		case who == "maker" && len(makers) > 0:
			for _, m := range makers {
				if !slices.Contains(not, m) {
					all = append(all, strings.TrimSuffix(m+" ("+role+")", " ()"))
				}
			}
		default:
			all = append(all, s.parties(party, nil))
		}
	}
	if len(all) == 0 && st.Else != "" {
		return s.parties(st.Else, nil)
	}
	return strings.Join(all, " or ")
}
