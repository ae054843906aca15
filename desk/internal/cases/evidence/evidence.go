// Package evidence selects and presents the records that bear on a doubt about a vehicle. Analysts and arbitrators see
// the same presentation. It shows only what the history contains, and links only to documents that the user may open.
// Holders are members, never people.
package evidence

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet"
)

const (
	neighbours = 2  // entries shown on each side of an entry in question
	maxBetween = 10 // longest run of other entries that is shown between two entries in question
	maxEntries = 60
)

// Focus identifies records in question, in addition to those that the history itself contradicts.
type Focus struct {
	Records []string // leaf hashes
	Days    []string // YYYY-MM-DD
}

// Sheet is the data of the "evidence" templates.
type Sheet struct {
	Chart   *vehicles.Chart // nil if there is too little to draw
	Entries []Entry         // oldest first
	Total   int             // number of entries in the whole history
	Holders []Holder

	// Suspects lists the leaf hashes of the lower readings of unexplained decreases, or else of the readings that
	// may be wrong in any other contradiction.
	Suspects []string
	Rollback bool // there is an unexplained decrease
}

// Entry is a visit, a reading or another entry of the history.
type Entry struct {
	buyer.Event
	InQuestion bool
	Source     i18n.Message // how the odometer was read; empty if the entry has no reading
	Documents  []vehicles.Document
	Delay      int              // whole days from the first record's date until it was logged
	Late       *fleet.LateEntry // nil unless the verdict treats one of its records as late
}

// Timing states when the entry was logged.
func (e Entry) Timing() i18n.Message {
	switch {
	case e.Late == nil && e.Delay < 1:
		return i18n.M("evidence.same_day")
	case e.Late == nil:
		return i18n.M("evidence.later", "count", e.Delay)
	case e.Late.Backdated:
		return i18n.M("evidence.backdated", "count", e.Late.Days)
	}
	return i18n.M("evidence.late", "count", e.Late.Days)
}

// Holder is a member that had the vehicle for sale.
type Holder struct {
	fleet.Holding
	Name string
}

// Period states when the member held the vehicle.
func (h Holder) Period() i18n.Message {
	switch {
	case h.From == "":
		return i18n.M("evidence.held.until", "to", i18n.Day(h.To))
	case h.To == "":
		return i18n.M("evidence.held.since", "from", i18n.Day(h.From))
	}
	return i18n.M("evidence.held", "from", i18n.Day(h.From), "to", i18n.Day(h.To))
}

// Remark states how a decrease relates to the holding. It is empty if none does.
func (h Holder) Remark() i18n.Message {
	switch {
	case h.Decrease:
		return i18n.M("evidence.held.decrease")
	case h.DecreaseAtPurchase:
		return i18n.M("evidence.held.at_purchase")
	}
	return i18n.Message{}
}

// Verdict returns the buyer's verdict in one word, for a badge.
func Verdict(state buyer.State) form.Fact {
	return form.Fact{Tone: vehicles.ShortVerdict(state).Tone, Text: i18n.M("evidence.verdict." + string(state))}
}

// Of returns the evidence in a history. If nothing is in question, it shows the latest entries.
func Of(by authz.Principal, history *readmodel.History, lang i18n.Language, focus Focus) *Sheet {
	narrative, conduct := history.In(lang), fleet.ConductOf(history.Meaning, history.Results)
	sheet := &Sheet{Chart: vehicles.NewChart(narrative.Plot), Total: len(narrative.Events)}
	sheet.findSuspects(conduct.Contradictions)
	focus.Records, focus.Days = slices.Clone(focus.Records), slices.Clone(focus.Days)
	for _, x := range conduct.Contradictions {
		focus.Records = append(focus.Records, x.Earlier, x.Later)
	}
	if history.Verdict != nil && len(conduct.Contradictions) == 0 {
		for _, reason := range history.Verdict.Reasons {
			if reason.InDoubtKM > 0 {
				focus.Days = append(focus.Days, reason.Date)
			}
		}
	}
	var entries []Entry
	for _, event := range slices.Backward(narrative.Events) {
		entries = append(entries, describe(by, history, event, focus, conduct.Late))
	}
	sheet.Entries = surrounding(entries)
	for _, holding := range conduct.Holdings {
		sheet.Holders = append(sheet.Holders, Holder{holding, legalName(history, holding.Member)})
	}
	return sheet
}

func (s *Sheet) findSuspects(contradictions []fleet.Contradiction) {
	s.Rollback = slices.ContainsFunc(contradictions, func(x fleet.Contradiction) bool { return x.Unexplained })
	for _, x := range contradictions {
		switch {
		case x.Unexplained:
			s.Suspects = append(s.Suspects, x.Later)
		case !s.Rollback && x.Suspect != "":
			s.Suspects = append(s.Suspects, x.Suspect)
		case !s.Rollback:
			s.Suspects = append(s.Suspects, x.Earlier, x.Later)
		}
	}
}

func describe(by authz.Principal, history *readmodel.History, event buyer.Event, focus Focus, late []fleet.LateEntry) Entry {
	entry := Entry{Event: event}
	if first := event.Records[0]; first.Record != nil {
		entry.Delay = int(time.UnixMilli(first.Time).Sub(first.Record.EventTime).Hours() / 24)
	}
	for _, result := range event.Records {
		leaf, r := verify.Hex(result.Hash), result.Record
		if r == nil {
			continue
		}
		entry.InQuestion = entry.InQuestion || slices.Contains(focus.Records, leaf) ||
			event.Mileage != "" && slices.Contains(focus.Days, r.EventTime.Format(time.DateOnly))
		if r.Def != nil && r.Def.Case == "" { // the documents of a case are open only to its parties, on the case's page
			entry.Documents = append(entry.Documents, vehicles.Documents(by, history, r)...)
		}
		if rectype.IsReading(r.Type) {
			entry.Source = vehicles.CodeLabel("evidence.source", r.Body.Get("source").Str)
		}
		if i := slices.IndexFunc(late, func(l fleet.LateEntry) bool { return l.Record == leaf }); i >= 0 {
			entry.Late = &late[i]
		}
	}
	return entry
}

// surrounding returns the entries in question with those next to and between them.
func surrounding(entries []Entry) (shown []Entry) {
	var marked []int
	for i, entry := range entries {
		if entry.InQuestion {
			marked = append(marked, i)
		}
	}
	if len(marked) == 0 {
		return entries[max(0, len(entries)-maxBetween):]
	}
	for i, entry := range entries {
		next, _ := slices.BinarySearch(marked, i)
		before, after := next > 0, next < len(marked)
		if after && marked[next]-i <= neighbours || before && i-marked[next-1] <= neighbours ||
			before && after && marked[next]-marked[next-1] <= maxBetween+1 {
			shown = append(shown, entry)
		}
	}
	return shown[max(0, len(shown)-maxEntries):]
}

func legalName(history *readmodel.History, member string) string {
	for _, result := range history.Results {
		if result.Author != nil && result.Author.Name == member {
			return result.Author.LegalName
		}
	}
	return member
}
