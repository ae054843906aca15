package cases

import (
	"slices"
	"strings"
)

// Possible describes a step that may come next in a case.
type Possible struct {
	Type    string   // record type
	Outcome string   // outcome that selects this step, if any
	Who     string   // allowed authors
	Not     []string // exceptions to Who, as "MEMBER" or "MEMBER, ACTOR"
	Needs   []string // requirements beyond the fields of the record type
	Then    string   // resulting state; empty if unchanged
	From    int64    // earliest allowed time in Unix ms; 0 if the step is allowed now
	Until   int64    // latest allowed time in Unix ms; 0 if there is no limit

	step *Step
}

// Next lists the steps that a case accepts, including those that only become available later. A closed case has
// none. If records are withheld, it lists the steps of every state.
func Next(s *Status) []Possible {
	def := Lookup(s.Kind)
	if def == nil {
		return nil
	}
	var all []Possible
	for i := range def.Steps {
		st := &def.Steps[i]
		if st.From == "" || !among(st.From, s.State) && !s.Unclear {
			continue
		}
		if p := s.possible(def, st); p != nil {
			all = append(all, *p)
		}
	}
	return all
}

// possible describes a step, or returns nil if its requirements cannot be met.
func (s *Status) possible(def *Case, st *Step) *Possible {
	if condition, arg, _ := strings.Cut(st.If, ":"); condition == "was" && !was(s.Decisions, arg) && !s.Unclear {
		return nil
	}
	p := &Possible{Type: typeOf(st.On), Then: def.States[st.To], step: st}
	_, p.Outcome, _ = strings.Cut(st.On, ":")
	authors := s.Authors
	for need := range strings.FieldsSeq(st.Needs) {
		name, arg, _ := strings.Cut(need, ":")
		switch name {
		case "window":
			if t := s.clock(arg); t != nil {
				if t.Over {
					return nil
				}
				p.Until = t.Target
			}
		case "overdue":
			if t := s.clock(arg); t != nil && t.Met == 0 && !s.Unclear {
				p.From = t.Target + 1
			}
		case "first":
			if slices.Contains(s.Done, p.Outcome) {
				return nil
			}
		case "named":
			for _, kind := range s.Missing {
				p.Needs = append(p.Needs, plainNeed("attachment", kind))
			}
		case "same_vehicle":
			if s.Claim.aboutVehicle() {
				return nil
			}
		case "other_vehicle":
			if s.Claim != nil && !s.Claim.aboutVehicle() {
				return nil
			}
		case "effective":
			if s.Claim == nil || s.Claim.Reason != "duplicate" {
				p.Needs = append(p.Needs, "effective: the corrected values")
			}
		case "once":
			if authors = slices.DeleteFunc(slices.Clone(authors), s.answered); len(authors) == 0 && len(s.Authors) > 0 && !s.Unclear {
				return nil
			}
		default:
			p.Needs = append(p.Needs, plainNeed(name, arg))
		}
	}
	p.Who, p.Not = s.who(st, authors)
	return p
}

// who describes a step's allowed authors and lists the exceptions.
func (s *Status) who(st *Step, authors []string) (words string, not []string) {
	words = s.parties(st.Who, authors)
	if st.Else != "" {
		words += "; if the manufacturer is a party or not a member: " + s.parties(st.Else, authors)
	}
	for party := range strings.SplitSeq(st.Not, "|") {
		not = append(not, s.excluded(party)...)
	}
	slices.Sort(not)
	return words, slices.Compact(not)
}

func (s *Status) answered(member string) bool {
	return slices.ContainsFunc(s.Answered, func(p Party) bool { return p.Member == member })
}

// clock returns the most recent clock with this name, or nil.
func (s *Status) clock(name string) *ClockStatus {
	return newest(s.Clocks, func(t *ClockStatus) bool { return t.Name == name })
}

// partyWords describes parties that the case does not identify by name.
var partyWords = map[string]string{
	"any":                "any member",
	"opener":             "the opener",
	"author":             "the author of the records concerned",
	"maker":              "the vehicle's manufacturer",
	"maker:support":      "the manufacturer's support",
	"ARB:arbitrator":     "an arbitrator of any arbitration body",
	"arbitrator":         "an arbitrator of the named body",
	"maker:financier":    "the manufacturer's financier",
	"overdue:arbitrator": "once the decision is overdue, an arbitrator of any arbitration body",
	"breach:arbitrator":  "once the deadline is breached, an arbitrator of any arbitration body",
	"DLR":                "any dealer",
	"MFR":                "any manufacturer",
	"PTI":                "any inspection body",
	"INS":                "an insurer that may read it",
}

func (s *Status) parties(list string, authors []string) string {
	var all []string
	for party := range strings.SplitSeq(list, "|") {
		words := partyWords[party]
		switch {
		case party == "opener":
			words = s.By.Member + " (opened it)"
		case party == "author" && len(authors) > 0:
			words = strings.Join(authors, ", ") + " (wrote the records concerned)"
		case party == "arbitrator" && s.Arbitrator != "":
			words = "an arbitrator of " + s.Arbitrator
		}
		all = append(all, words)
	}
	return strings.Join(all, ", ")
}

// excluded returns the members and actors that make up a party.
func (s *Status) excluded(party string) (names []string) {
	switch party {
	case "opener's member":
		names = append(names, s.By.Member)
	case "author's member":
		names = append(names, s.Authors...)
	case "answerer's member":
		for _, p := range s.Answered {
			names = append(names, p.Member)
		}
	case "decider":
		for _, d := range s.Decisions {
			names = append(names, strings.TrimSuffix(d.By.Member+", "+d.By.Actor, ", "))
		}
	}
	return names
}

// needWords describes each requirement for users.
var needWords = map[string]string{
	"target":        "earlier records of this vehicle (for a correction, one odometer.reading)",
	"unopened":      "no undecided correction of the same reading",
	"after":         "`after` = the newest decision about the reading, if there is one",
	"chain":         "no newer decision on the reading",
	"changed":       "a change to the effective values",
	"unrepeated":    "not the claim that was just rejected",
	"proof":         "an attachment, unless by the author within 24 hours",
	"attachment":    "attachment of kind",
	"attachments":   "an attachment",
	"window":        "window",
	"overdue":       "overdue:",
	"same_vehicle":  "not about the wrong vehicle",
	"other_vehicle": "about the wrong vehicle",
	"note":          "the reading's note",
	"effective":     "`effective`, unless it is a duplicate",
	"older_proof":   "to lower the mileage, an attachment or a record in `refs` no newer than the reading",
	"arbitrator":    "an arbitrator that neither opened the case nor wrote a target",
	"once":          "not answered yet",
	"answer":        "attachment of kind answer for a denial",
	"findings":      "a finding for each target",
	"other_member":  "a different member from the first decision, if the rules require it",
	"field":         "the field",
	"first":         "not reported before",
	"named":         "an attachment of each kind that was named as missing",
	"reports":       "attachments of kind defect_report and specialist_report, if parts are requested",
	"prior":         "a replacement must name an unreplaced claim by the same dealer for this vehicle, and have the next version",
	"cover":         "cover_ref, or the reason no_cover",
	"lines":         "one decision per claim line (all accepted for approved, some for partly)",
	"relied":        "a supporting record of this vehicle in refs",
	"plan":          "with the reason maintenance_missed: plan_ref, the manufacturer's plan for this vehicle, and the missed interval",
	"request":       "the request in refs",
	"claim":         "claim_case, a warranty claim about this vehicle",
	"drawing":       "attachment of kind technical_description for a unique part",
	"order":         "order_case naming an order that this dealer has received",
	"campaign":      "a recall that the same member has published and not closed",
}

// needPhrase describes a requirement as in docs/reference/case-rules.md.
func needPhrase(name, arg string) string { return strings.TrimSpace(needWords[name] + " " + arg) }

func plainNeed(name, arg string) string { return strings.ReplaceAll(needPhrase(name, arg), "`", "") }

// Takes lists the record types that the case accepts next, in the order of Case.Steps.
func (s *Status) Takes() (types []string) {
	for _, p := range Next(s) {
		if !slices.Contains(types, p.Type) {
			types = append(types, p.Type)
		}
	}
	return types
}
