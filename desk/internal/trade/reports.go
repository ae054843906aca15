package trade

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

const reportsPath = "/billing/reports"

// period returns the requested period. It defaults to the current month.
func (a *Area) period(r *ui.Request) billing.Period {
	today := a.Now().In(r.Printer.Zone)
	return billing.Period{
		From: cmp.Or(r.FormValue("from"), today.Format("2006-01")+"-01"), To: cmp.Or(r.FormValue("to"), today.Format(time.DateOnly)),
	}
}

func (p billingPages) reports(r *ui.Request, v *view) error {
	period := p.period(r)
	v.Title, v.section = i18n.M("billing.reports"), "billing"
	v.Filter = filter(r,
		form.Field{Name: "from", Kind: form.Date, Label: i18n.M("billing.from"), Value: period.From},
		form.Field{Name: "to", Kind: form.Date, Label: i18n.M("billing.to"), Value: period.To})
	totals, err := p.Billing.VATSummary(r.Context(), r.Principal, period)
	if errors.As(err, &v.Filter.Errors) {
		return nil
	}
	if err != nil {
		return err
	}
	list := ui.NewTable(ui.Pager{}, i18n.M("billing.category"), i18n.M("billing.net"), i18n.M("billing.vat_amount"))
	for _, t := range totals {
		treatment := billing.CategoryLabel(t.Category)
		if t.Category == ubl.StandardRate {
			treatment = i18n.M("billing.vat", "rate", i18n.Hundredths(t.Rate))
		}
		addRow(&list, append([]ui.Cell{{Text: treatment}}, moneyCells(t.Currency, t.Net, t.VAT)...)...)
	}
	download := reportsPath + "/journal?" + url.Values{"from": {period.From}, "to": {period.To}}.Encode()
	v.add(section{
		Title: i18n.M("billing.vat_summary"), Table: list.Or(r.Printer.T("billing.vat_summary.none")),
		Links: []ui.Cell{
			link(i18n.M("billing.journal", "format", "CSV"), download),
			link(i18n.M("billing.journal", "format", "XLSX"), download+"&format=xlsx"),
		},
	})
	return p.addAgedDebts(r, v)
}

func moneyCells(currency string, amounts ...int64) (cells []ui.Cell) {
	for _, hundredths := range amounts {
		cells = append(cells, ui.MoneyCell(scalar.Amount{Hundredths: hundredths, Currency: currency}))
	}
	return cells
}

func (p billingPages) addAgedDebts(r *ui.Request, v *view) error {
	debts, total, err := p.Billing.AgedDebts(r.Context(), r.Principal, r.FormValue("after"))
	days := func(span string) i18n.Message { return i18n.M("billing.aged.days", "days", span) }
	list := ui.NewTable(r.Pager("after", debts.Next), i18n.M("column.customer"), i18n.M("billing.aged.not_due"),
		days("1–30"), days("31–60"), days("61–90"), days("> 90"), i18n.M("billing.total"))
	add := func(name ui.Cell, d billing.AgedDebt) {
		addRow(&list, append([]ui.Cell{name}, moneyCells(d.Currency, d.NotDue, d.Days30, d.Days60, d.Days90, d.Older, d.Total)...)...)
	}
	for _, d := range debts.Items {
		add(link(i18n.Raw(cmp.Or(d.Name, fmt.Sprint(d.Customer))), accountPath(d.Customer)), d)
	}
	if len(debts.Items) > 0 {
		add(ui.Cell{Text: i18n.M("billing.aged.all")}, total)
	}
	v.add(section{Title: i18n.M("billing.aged"), Table: list.Or(r.Printer.T("billing.unpaid.none"))})
	return err
}

func (p billingPages) downloadJournal(r *ui.Request) error {
	period := p.period(r)
	journal, err := p.Billing.Journal(r.Context(), r.Principal, period)
	if err != nil {
		return err
	}
	name := "journal-" + period.From + "-" + period.To
	if r.FormValue("format") != "xlsx" {
		return r.Download(name+".csv", export.CSVType, journal.CSV())
	}
	file, err := export.XLSX([]export.Table{journal})
	if err != nil {
		return err
	}
	return r.Download(name+".xlsx", export.XLSXType, file)
}
