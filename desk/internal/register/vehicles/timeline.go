package vehicles

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// Filter selects events of a vehicle's history. Empty fields match everything.
type Filter struct {
	Kind     string // one of eventKinds
	Author   string // legal name
	Year     string
	Work     string // work type of a line
	From, To string // first and last day, in the form 2026-01-02
	CostOver int64  // in whole units of currency
	Attached bool   // only events with a document that the user may open
	After    string // Timeline.Next of the previous page
}

// Timeline is one page of a vehicle's history, newest first.
type Timeline struct {
	store.Page[Event]
	Total, Matching int
	HasDocuments    bool          // any event, whether it matches or not, has a document that the user may open
	Filters         []form.Field  // the filters that apply to this history, with their current values
	WorkTypes       []form.Option // the values of Filter.Work that occur
}

// recentEvents is the number of events on a vehicle's overview.
const recentEvents = 6

// Recent returns the latest events. A visit whose work is named has no details.
func (t Timeline) Recent() []Event {
	recent := slices.Clone(t.Items[:min(len(t.Items), recentEvents)])
	for i := range recent {
		if recent[i].Work != "" && !recent[i].Inspected {
			recent[i].Details = nil
		}
	}
	return recent
}

// Event is a visit, a reading or another entry in a vehicle's history.
type Event struct {
	buyer.Event
	URL        string // the page on which staff can correct the event; empty for other users
	Work       string // the jobs of a visit, in the user's language
	Inspected  bool   // the event includes an inspection
	Failed     bool   // the vehicle failed that inspection
	Documents  []Document
	Cost       scalar.Amount // zero if unknown, hidden from the user, or in several currencies
	CostErased bool

	kind, year, day string
}

// eventKind is a category by which events can be filtered. It matches the record types that start with its prefix.
type eventKind struct{ prefix, label string }

const otherKind = "."

// eventKinds lists the categories. If an event consists of several records, the first matching category applies.
var eventKinds = []eventKind{
	{"service.", "history.kind.service"},
	{"inspection.", "history.kind.inspection"},
	{"insurance.", "history.kind.damage"},
	{"ownership.", "history.kind.ownership"},
	{"odometer.", "history.kind.odometer"},
	{otherKind, "history.kind.other"},
}

func (s *Service) timeline(
	ctx context.Context, by authz.Principal, history *readmodel.History, lang i18n.Language, filter Filter,
) (Timeline, error) {
	events := eventsOf(history, lang)
	if by.Can(authz.ViewPrices) || by.Can(authz.ViewInvoices) {
		if err := s.cfg.DB.View(ctx, func(tx *store.Tx) error { return addCosts(tx, history, events) }); err != nil {
			return Timeline{}, err
		}
	}
	hideOthersCosts(by, history, events)
	for i := range events {
		for _, r := range events[i].disclosed() {
			events[i].Documents = append(events[i].Documents, Documents(by, history, r)...)
		}
	}
	timeline := Timeline{Total: len(events), Filters: filter.fields(events), WorkTypes: workTypes(events)}
	timeline.HasDocuments = slices.ContainsFunc(events, Filter{Attached: true}.matches)
	events = slices.DeleteFunc(events, func(e Event) bool { return !filter.matches(e) })
	timeline.Matching = len(events)

	if filter.After != "" { // an unknown cursor yields the first page
		events = events[slices.IndexFunc(events, func(e Event) bool { return e.cursor() == filter.After })+1:]
	}
	if len(events) > store.PageSize {
		events = events[:store.PageSize]
		timeline.Next = events[len(events)-1].cursor()
	}
	printer := i18n.NewPrinter(lang, nil)
	for _, event := range events {
		event.summarise(printer)
		if by.Can(RecordReadings) && event.Records[0].Record != nil {
			event.URL = EntryPath(history.VIN, event.cursor())
		}
		timeline.Items = append(timeline.Items, event)
	}
	return timeline, nil
}

// summarise names the work that was done and the result of an inspection.
func (e *Event) summarise(printer *i18n.Printer) {
	var jobs []string
	for _, r := range e.disclosed() {
		switch r.Type {
		case rectype.ServiceVisit:
			for _, line := range recbody.LinesOf(r.Body) {
				job := cmp.Or(line.Correction, printer.Text(CodeLabel("component", line.WorkType)), line.OpCode)
				// A line without a description adds nothing to "Annual service" by its type, "service".
				if line.Correction != "" || !mentions(jobs, job) {
					jobs = append(jobs, job)
				}
			}
		case rectype.InspectionResult:
			e.Inspected, e.Failed = true, r.Body.Get("passed").Int != 1
		}
	}
	e.Work = locale.Capitalise(locale.List(slices.Compact(jobs)...))
}

// mentions reports whether one of the texts contains a phrase as whole words.
func mentions(texts []string, phrase string) bool {
	padded := func(text string) string { return " " + strings.ToLower(text) + " " }
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(padded(text), padded(phrase)) })
}

func eventsOf(history *readmodel.History, lang i18n.Language) (events []Event) {
	for _, described := range history.In(lang).Events {
		event := Event{Event: described}
		at := time.UnixMilli(event.Records[0].Time).UTC()
		if records := event.disclosed(); len(records) > 0 {
			at = records[0].EventTime
		}
		event.kind, event.year = kindOf(event.disclosed()), strconv.Itoa(at.Year())
		event.day = at.Format(time.DateOnly)
		events = append(events, event)
	}
	return events
}

func kindOf(records []*record.Record) string {
	for _, kind := range eventKinds {
		if slices.ContainsFunc(records, func(r *record.Record) bool { return strings.HasPrefix(r.Type, kind.prefix) }) {
			return kind.prefix
		}
	}
	return otherKind
}

func (e Event) cursor() string { return verify.Hex(e.Records[0].Hash) }

// disclosed returns the event's records, except those that the node withheld.
func (e Event) disclosed() (records []*record.Record) {
	for _, result := range e.Records {
		if result.Record != nil {
			records = append(records, result.Record)
		}
	}
	return records
}

// addCosts adds the total of each visit that was entered at this desk. Only the jobs that are in force count.
func addCosts(tx *store.Tx, history *readmodel.History, events []Event) error {
	for i := range events {
		var amounts []attachments.Amount
		for _, r := range events[i].disclosed() {
			if r = history.Meaning.Effective.Version(verify.Hex(r.Hash), r); r == nil || !r.Body.Has("lines") {
				continue
			}
			for _, line := range recbody.LinesOf(r.Body) {
				if line.Cost == "" {
					continue
				}
				committer := history.Meaning.Effective.Committer(verify.Hex(r.Hash), r, line.Cost)
				stated, err := attachments.Amounts(tx, verify.Hex(committer.Hash))
				if err != nil {
					return err
				}
				amounts = append(amounts, slices.DeleteFunc(stated, func(a attachments.Amount) bool { return a.Commitment != line.Cost })...)
			}
		}
		events[i].Cost, events[i].CostErased = total(amounts)
	}
	return nil
}

func total(amounts []attachments.Amount) (sum scalar.Amount, erased bool) {
	for _, amount := range amounts {
		if amount.State == attachments.Erased {
			return scalar.Amount{}, true
		}
		parsed, ok := scalar.ParseAmount(amount.Value, "")
		if ok {
			sum, ok = sum.Add(parsed)
		}
		if !ok {
			return scalar.Amount{}, false
		}
	}
	return sum, false
}

func (f Filter) matches(e Event) bool {
	return (f.Kind == "" || f.Kind == e.kind) &&
		(f.Author == "" || f.Author == e.Who) &&
		(f.Year == "" || f.Year == e.year) &&
		(f.Work == "" || slices.Contains(e.workTypes(), f.Work)) &&
		(!f.Attached || len(e.Documents) > 0) &&
		f.From <= e.day && (f.To == "" || e.day <= f.To) &&
		(f.CostOver <= 0 || e.Cost.Hundredths > f.CostOver*100)
}

// fields returns the filter's form fields, offering only the values that occur in the events.
func (f Filter) fields(events []Event) []form.Field {
	var kinds []form.Option
	for _, kind := range eventKinds {
		if slices.ContainsFunc(events, func(e Event) bool { return e.kind == kind.prefix }) {
			kinds = append(kinds, form.Option{Value: kind.prefix, Label: i18n.M(kind.label)})
		}
	}
	fields := []form.Field{
		{Name: "kind", Label: i18n.M("history.filter.kind"), Value: f.Kind, Options: kinds},
		{Name: "who", Label: i18n.M("history.filter.author"), Value: f.Author,
			Options: distinct(events, func(e Event) string { return e.Who })},
		{Name: "year", Label: i18n.M("history.filter.year"), Value: f.Year,
			Options: distinct(events, func(e Event) string { return e.year })},
	}
	if slices.ContainsFunc(events, func(e Event) bool { return !e.Cost.IsZero() }) {
		cost := form.Field{Name: "cost", Label: i18n.M("history.filter.cost"), Value: strconv.FormatInt(f.CostOver, 10)}
		for _, amount := range []string{"100", "500"} {
			label := i18n.M("history.filter.over", "amount", amount)
			cost.Options = append(cost.Options, form.Option{Value: amount, Label: label})
		}
		fields = append(fields, cost)
	}
	return fields
}

func distinct(events []Event, valueOf func(Event) string) (options []form.Option) {
	seen := map[string]bool{"": true}
	for _, event := range events {
		if value := valueOf(event); !seen[value] {
			seen[value] = true
			options = append(options, form.Option{Value: value, Label: i18n.Raw(value)})
		}
	}
	return options
}
