package vehicles

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/readmodel"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// sheetRows is the number of alerts and events that fit on one printed page, at one line each.
const sheetRows = 26

// Sheet is a vehicle's history on one page, without prices or personal data.
type Sheet struct {
	VIN, Title string
	PrintedAt  time.Time
	Verdict    form.Fact
	Alerts     []form.Fact
	Events     []buyer.Event // the most recent events, newest first
	Omitted    int           // number of older events
}

// Sheet returns a vehicle's one-page history.
func (s *Service) Sheet(ctx context.Context, by authz.Principal, vin string, lang i18n.Language) (*Sheet, error) {
	history, err := s.open(ctx, by, vin, s.cfg.Model.History)
	if err != nil {
		return nil, err
	}
	sheet := &Sheet{
		VIN: vin, Title: history.Title(), PrintedAt: s.cfg.DB.Now(),
		Verdict: Verdict(history, lang), Alerts: alertsBelowVerdict(history, lang),
	}
	if len(history.Recalls) > 0 {
		sheet.Alerts = append(sheet.Alerts, form.Fact{Tone: "warn", Text: i18n.M("visit.recall", "number", history.Recalls)})
	}
	events := eventsOf(history, lang)
	shownWithWork := map[string]bool{} // leaf hashes of readings
	for i := range events {
		shownWithWork[events[i].summariseWork(history, i18n.NewPrinter(lang, nil))] = true
	}
	for _, event := range events {
		redundant := !slices.ContainsFunc(event.Records, func(r *verify.Result) bool {
			return r.Record == nil || r.Record.Type != "part.fitted/1" && !shownWithWork[verify.Hex(r.Hash)]
		})
		switch {
		case redundant && len(event.Marks) == 0:
		case len(sheet.Alerts)+len(sheet.Events) < sheetRows:
			sheet.Events = append(sheet.Events, event.Event)
		default:
			sheet.Omitted++
		}
	}
	return sheet, nil
}

// summariseWork describes a visit by its work lines and its mileage on arrival. It returns the leaf hash of the
// arrival reading, or "" if the event is not a visit.
func (e *Event) summariseWork(history *readmodel.History, printer *i18n.Printer) (reading string) {
	for _, r := range e.disclosed() {
		if r.Type != "service.visit/1" {
			continue
		}
		var work []string
		for _, line := range r.Body.Get("lines").List {
			work = append(work, cmp.Or(line.Get("correction").Str, line.Get("op_code").Str,
				printer.Text(CodeLabel("component", line.Get("work_type").Str))))
		}
		e.What, reading = printer.Format(work), r.Body.Get("reading_in").Str
		for _, judged := range history.Meaning.Judgement.Readings {
			if judged.Hash == reading && judged.Effective.Unit != "" {
				e.Mileage = printer.Text(i18n.Distance(judged.Effective.Value, judged.Effective.Unit))
			}
		}
	}
	return reading
}
