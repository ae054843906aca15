package vehicles

import (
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
	After    string // Timeline.Next of the previous page
}

// Timeline is one page of a vehicle's history, newest first.
type Timeline struct {
	store.Page[Event]
	Total, Matching int
	Filters         []form.Field  // the filters that apply to this history, with their current values
	WorkTypes       []form.Option // the values of Filter.Work that occur
}

// Event is a visit, a reading or another entry in a vehicle's history.
type Event struct {
	buyer.Event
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
		if err := s.cfg.DB.View(ctx, func(tx *store.Tx) error { return addCosts(tx, events) }); err != nil {
			return Timeline{}, err
		}
	}
	hideOthersCosts(by, history, events)
	timeline := Timeline{Total: len(events), Filters: filter.fields(events), WorkTypes: workTypes(events)}
	events = slices.DeleteFunc(events, func(e Event) bool { return !filter.matches(e) })
	timeline.Matching = len(events)

	if filter.After != "" { // an unknown cursor yields the first page
		events = events[slices.IndexFunc(events, func(e Event) bool { return e.cursor() == filter.After })+1:]
	}
	if len(events) > store.PageSize {
		events = events[:store.PageSize]
		timeline.Next = events[len(events)-1].cursor()
	}
	for _, event := range events {
		for _, r := range event.disclosed() {
			event.Documents = append(event.Documents, Documents(by, history, r)...)
		}
		timeline.Items = append(timeline.Items, event)
	}
	return timeline, nil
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

// addCosts adds the total of each visit that was entered at this desk.
func addCosts(tx *store.Tx, events []Event) error {
	for i := range events {
		var amounts []attachments.Amount
		for _, r := range events[i].disclosed() {
			if !r.Body.Has("lines") {
				continue
			}
			more, err := attachments.Amounts(tx, verify.Hex(r.Hash))
			if err != nil {
				return err
			}
			amounts = append(amounts, more...)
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
