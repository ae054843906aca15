package verify

import (
	"math"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// CaseFacts returns the context that cases.Apply needs for a record. The record must have passed Check, and the
// caller must set the Find field of the result.
func (a *Authority) CaseFacts(r *record.Record, at Place) *cases.Facts {
	rules := &a.Governance.Rules
	tolerance := judge.ParamsOf(rules.Judgement)
	f := &cases.Facts{
		Index: at.Index, Time: at.Time, Author: cases.Party{Member: r.Author, Actor: r.Actor},
		Makers: a.Makers, Member: a.kindsOf,
		Level: a.Governance.Level, Rules: rules.Version, Bounds: rules.Cases, Calendars: rules.Calendars,
		Tolerance: map[string]int64{"KMT": tolerance.TolKMT * 1000, "SMI": tolerance.TolSMI * 1000},
	}
	m := a.Members[r.Author]
	f.Kinds, f.Roles, f.Zone, f.Calendar = m.Kinds, m.Roles[r.Actor], m.Zone, m.Calendar
	if k := a.Key(r); k != nil && k.Device != nil {
		f.Kinds, f.Roles = []string{record.WriterDevice}, nil
	}
	return f
}

// Makers returns the sorted members that act as a vehicle's manufacturer.
func (a *Authority) Makers(vehicle string) []string {
	vin := strings.TrimPrefix(vehicle, "vehicle/")
	var names []string
	for _, m := range a.Members {
		if contains(m.Kinds, "MFR") && a.isMaker(m, vin) {
			names = append(names, m.Name)
		}
	}
	if central := a.Governance.Rules.CentralSupport; len(names) == 0 && central != "" {
		return []string{central}
	}
	slices.Sort(names)
	return names
}

// NoticeHistories returns the subjects of the notice histories that are relevant to a vehicle. These belong to the
// vehicle's manufacturers, which publish service plans, and to the authors of its records, which declare outages.
func (a *Authority) NoticeHistories(vehicle string, authors []string) (subjects, makers []string) {
	makers = a.Makers(vehicle)
	for _, name := range slices.Concat(makers, authors) {
		subjects = append(subjects, "notice/"+name)
	}
	slices.Sort(subjects)
	return slices.Compact(subjects), makers
}

// kindsOf returns a member's kinds. A suspended member has none, because it cannot act in a case.
func (a *Authority) kindsOf(member string) ([]string, bool) {
	m := a.Members[member]
	if m == nil || m.Suspended != nil {
		return nil, m != nil
	}
	return m.Kinds, true
}

// caseStep applies a record to its case during replay.
func (c *check) caseStep(s *shown, at Place) error {
	if s.rec.Def.Case == "" {
		return nil
	}
	f := c.auth.CaseFacts(s.rec, at)
	f.Partial, f.Gap = true, c.gap
	f.Find = func(subject, hash string) cases.Found { return c.find(s, subject, hash) }
	err := cases.Apply(c.casework, s.rec, f)
	s.doubts = f.Doubts
	return err
}

// find looks up a record that precedes s. It searches the named history, or all the vehicle's histories if no name
// is given. The result is marked Hidden if the record is withheld or could be in a history that the file omits.
func (c *check) find(s *shown, history, hash string) cases.Found {
	histories := []string{history}
	if history == "" {
		histories = historiesAbout(c.file.Subject)
	}
	lacking := false
	for _, h := range histories {
		lacking = lacking || c.file.History(h) == nil
		e, ok := c.byHash[h+" "+hash]
		if !ok || e.Index >= s.entry.Index {
			continue
		}
		found := cases.Found{Index: e.Index, Time: e.Time, Hidden: e.Note == nil}
		if e.Note != nil {
			found.Record = c.all[e.Index].rec
		}
		return found
	}
	return cases.Found{Hidden: lacking}
}

// gap reports whether entries of a history may be missing between two log indices, because the file withholds them
// or omits the whole history.
func (c *check) gap(history string, from, to uint64) bool {
	hidden := c.withheld[history]
	i, _ := slices.BinarySearch(hidden, from+1)
	return i < len(hidden) && hidden[i] < to || c.file.History(history) == nil
}

// leaveOpen marks open cases as unclear if withheld records follow their newest visible record.
func (c *check) leaveOpen() {
	for _, history := range historiesAbout(c.file.Subject) {
		for _, s := range c.casework.Cases(history) {
			if !s.Closed() && c.gap(history, s.LastIndex, math.MaxUint64) {
				s.Unclear = true
				c.casework.SetCase(history, s)
			}
		}
	}
}

func inDoubt(doubts []string) string {
	return "its case is not checked in full: " + strings.Join(doubts, "; ")
}

// TakesPart reports whether the reader's member is involved in a case and the reader may see that kind of history.
func (a *Authority) TakesPart(r Reader, s *cases.Status) bool {
	m := r.member()
	if m == nil || r.Customer() {
		return false
	}
	_, vin, _ := strings.Cut(s.Subject, "/")
	return s.TakesPart(m.Name, m.Kinds, a.Makers(vin))
}
