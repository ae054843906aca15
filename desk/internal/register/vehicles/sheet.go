package vehicles

import (
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/rectype"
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
		Verdict: Verdict(history, lang), Alerts: alertsBesideVerdict(history, lang),
	}
	if len(history.Recalls) > 0 {
		sheet.Alerts = append(sheet.Alerts, form.Fact{Tone: "warn", Text: i18n.M("visit.recall", "number", history.Recalls)})
	}
	printer, uncounted := i18n.NewPrinter(lang, nil), map[string]string{}
	if verdict := history.In(lang).Verdict; verdict != nil {
		uncounted = verdict.Uncounted()
	}
	for _, event := range eventsOf(history, lang) {
		onlyParts := !slices.ContainsFunc(event.Records, func(r *verify.Result) bool {
			return r.Record == nil || r.Record.Type != rectype.PartFitted
		})
		switch {
		case onlyParts && len(event.Marks) == 0:
		case len(sheet.Alerts)+len(sheet.Events) < sheetRows:
			event.summariseWork(history, printer)
			event.shortenMarks(uncounted, printer)
			sheet.Events = append(sheet.Events, event.Event)
		default:
			sheet.Omitted++
		}
	}
	return sheet, nil
}

// shortenMarks replaces the reasons why records were not counted with a mark that leaves room on the line.
func (e *Event) shortenMarks(uncounted map[string]string, printer *i18n.Printer) {
	marks := slices.DeleteFunc(slices.Clone(e.Marks), func(mark buyer.Note) bool {
		return slices.ContainsFunc(e.Records, func(r *verify.Result) bool { return uncounted[verify.Hex(r.Hash)] == mark.Text })
	})
	if len(marks) < len(e.Marks) {
		e.Marks = append(marks, buyer.Note{Sign: buyer.Warn, Text: printer.T("sheet.not_counted")})
	}
}

// summariseWork puts the work of a visit before its title, and replaces its mileage with the corrected mileage on
// arrival.
func (e *Event) summariseWork(history *readmodel.History, printer *i18n.Printer) {
	for _, r := range e.disclosed() {
		if r.Type != rectype.ServiceVisit {
			continue
		}
		for _, judged := range history.Meaning.Judgement.Readings {
			if judged.Hash == r.Body.Get("reading_in").Str && judged.Effective.Unit != "" {
				e.Mileage = printer.Text(i18n.Distance(judged.Effective.Value, judged.Effective.Unit))
			}
		}
	}
	e.summarise(printer)
	e.What = printer.Language.Remarked(e.Work, e.What)
}
