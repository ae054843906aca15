package trade

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/internal/scalar"
)

// trendChart compares invoices and payments by month. It is nil if there were none.
func trendChart(seller billing.Seller, months []billing.Month) *ui.Chart {
	if !slices.ContainsFunc(months, func(m billing.Month) bool { return m.Invoiced != 0 || m.Paid != 0 }) {
		return nil
	}
	value := func(hundredths int64) ui.ChartValue {
		return ui.ChartValue{Value: float64(hundredths) / 100, Text: i18n.Value(seller.Amount(hundredths))}
	}
	chart := &ui.Chart{
		Title: i18n.M("billing.trend", "currency", seller.Currency), Axis: i18n.M("billing.trend.month"),
		Series: []i18n.Message{i18n.M("billing.trend.invoiced"), i18n.M("billing.trend.paid")},
	}
	for _, m := range months {
		chart.Points = append(chart.Points, ui.MonthPoint(m.Start, value(m.Invoiced), value(m.Paid)))
	}
	return chart
}

func (p billingPages) finder(permission authz.Permission) ui.Finder {
	find := func(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
		if strings.TrimSpace(query) == "" {
			return store.Page[ui.Hit]{}, nil
		}
		found, err := p.Billing.Search(r.Context(), r.Principal, query, after)
		return ui.Hits(found, func(d billing.Document) ui.Hit {
			return ui.Hit{
				Text: d.Title(), Detail: i18n.Join(i18n.Raw(d.Buyer.Name), i18n.Value(d.Total())), Status: p.statusCell(d),
				URL: d.Path(), Exact: search.Same(query, d.Number),
			}
		}), err
	}
	return ui.Finder{Position: 40, Name: "invoices", Title: i18n.M("billing.invoices"), Permission: permission, Find: find}
}

// customerInvoices lists a customer's latest invoices, with the balance of the account.
func (a *Area) customerInvoices(r *ui.Request, customer int64) (panel register.CustomerPanel, err error) {
	if !r.Principal.Can(authz.ManageBilling) {
		return panel, nil
	}
	latest, err := a.Billing.Latest(r.Context(), r.Principal, customer, register.PanelRows)
	if err != nil || len(latest.Items) == 0 {
		return panel, err
	}
	statement, err := a.Billing.Statement(r.Context(), r.Principal, customer, "")
	panel.Title, panel.Summary = i18n.M("billing.latest"), i18n.M("billing.balance.amount", "amount", statement.Balance)
	panel.Table = ui.NewTable(ui.Pager{}, label("document"), label("state"), i18n.M("billing.latest.total"))
	for _, d := range latest.Items {
		addRow(&panel.Table, link(d.Title(), d.Path()), billingPages{a}.statusCell(d), ui.MoneyCell(d.Total()))
	}
	return panel, err
}

// InvoiceTodos has one item for all overdue invoices, because they are chased or paid together.
func (a *Area) InvoiceTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.ManageBilling) && !r.Principal.Can(authz.ViewInvoices) {
		return ui.Todos{}, nil
	}
	debts, err := a.Billing.Debts(r.Context(), r.Principal)
	if err != nil || debts.OverdueInvoices == 0 {
		return ui.Todos{}, err
	}
	return ui.Todos{Items: []ui.Todo{{
		Text:   i18n.M("billing.todo", "count", debts.OverdueInvoices),
		Detail: i18n.Value(scalar.Amount{Hundredths: debts.Overdue, Currency: debts.Currency}),
		URL:    "/billing?show=overdue#documents", Action: i18n.M("todo.review"),
	}}}, nil
}

func (p billingPages) setup(r *ui.Request) ([]ui.SetupStep, error) {
	if !r.HostIs(sellers...) {
		return nil, nil
	}
	seller, err := p.Billing.Seller(r.Context(), r.Principal)
	return []ui.SetupStep{{
		Text: i18n.M("billing.setup"), Detail: i18n.M("billing.setup.help"), URL: "/billing#seller", Done: seller.Revision > 0,
	}}, err
}
