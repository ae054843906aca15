package trade

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

// accountsPage gives staff an overview of all accounts and documents.
type accountsPage struct{ billingPages }

type accountsView struct {
	Facts               []form.Fact
	Accounts, Documents ui.Table
	Forms               []form.View
	Seller              billing.Seller
	Debts               billing.Debts
	Trend               *ui.Chart
	Filters             form.View
}

func accountPath(customer int64) string { return fmt.Sprintf("/billing/%d", customer) }

func (p accountsPage) Render(r *ui.Request, errs form.Errors) error {
	ctx, by := r.Context(), r.Principal
	seller, err := p.Billing.Seller(ctx, by)
	if err != nil {
		return err
	}
	accounts, err := p.Billing.Accounts(ctx, by, r.FormValue("accounts"))
	if err != nil {
		return err
	}
	selection := billing.Selection(r.FormValue("show"))
	var documents store.Page[billing.Document]
	query := strings.TrimSpace(r.FormValue("q"))
	if query == "" {
		documents, err = p.Billing.Documents(ctx, by, selection, r.Sort("documents"), r.FormValue("documents"))
	} else {
		selection = ""
		documents, err = p.Billing.SearchAll(ctx, by, query, r.FormValue("documents"))
	}
	if err != nil {
		return err
	}
	warnings, err := p.Receipts.Warnings(ctx, by)
	if err != nil {
		return err
	}
	debts, err := p.Billing.Debts(ctx, by)
	if err != nil {
		return err
	}
	months, err := p.Billing.Trend(ctx, by, 0)
	if err != nil {
		return err
	}
	view := accountsView{
		Seller: seller, Debts: debts, Trend: trendChart(seller, months), Filters: documentFilter(selection, query),
		Accounts: accountTable(r, accounts), Documents: p.documentTable(r, documents),
		Forms: []form.View{r.Present(importSpec(), errs)},
	}
	for column, name := range map[int]string{1: "date", 2: "total", 3: "due"} {
		if name == "date" && query == "" || selection != "" {
			r.MakeSortable(&view.Documents.Columns[column], "documents", name)
		}
	}
	if added := ui.WholeNumber(r.FormValue("added")); added >= 0 {
		result := i18n.M("billing.imported", "added", added, "skipped", ui.WholeNumber(r.FormValue("skipped")))
		view.Facts = append(view.Facts, form.Fact{Tone: "good", Text: result})
	}
	if unmatched := ui.WholeNumber(r.FormValue("unmatched")); unmatched > 0 {
		warnings = append(warnings, i18n.M("billing.imported.unmatched", "rows", unmatched))
	}
	if seller.Revision == 0 {
		warnings = append(warnings, i18n.M("billing.no_seller"))
	}
	for _, warning := range warnings {
		view.Facts = append(view.Facts, form.Fact{Tone: "warn", Text: warning})
	}
	if by.Can(billing.ConfigureBilling) {
		view.Forms = append(view.Forms, r.Present(sellerSpec(r, seller), errs))
	}
	return r.Render(ui.FormStatus(errs), r.Page("billing", "billing", i18n.M("menu.billing")), view)
}

func documentFilter(chosen billing.Selection, query string) form.View {
	return form.View{Action: "/billing#documents", Spec: form.Spec{Name: "filter", Fields: []form.Field{{
		Name: "q", Kind: form.Text, Label: i18n.M("billing.search"), Value: query,
	}, {
		Name: "show", Kind: form.Select, Label: i18n.M("column.state"), Value: string(chosen), Options: []form.Option{
			{Label: i18n.M("list.all")},
			{Value: string(billing.UnpaidInvoices), Label: i18n.M("billing.unpaid")},
			{Value: string(billing.OverdueInvoices), Label: i18n.M("billing.overdue_invoices")},
		},
	}}}}
}

func (p accountsPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	if r.PostFormValue("do") == "seller" {
		return "/billing", p.Billing.SaveSeller(r.Context(), r.Principal, postedSeller(r))
	}
	return p.importPayments(r, files)
}

func accountTable(r *ui.Request, accounts store.Page[billing.Account]) ui.Table {
	list := ui.NewTable(r.Pager("accounts", accounts.Next),
		i18n.M("column.customer"), i18n.M("billing.balance"), i18n.M("billing.open_orders"), i18n.M("billing.available"))
	for _, a := range accounts.Items {
		available := ui.MoneyCell(a.Available())
		if a.NearLimit() {
			available.Tone = "warn"
		}
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: i18n.Raw(a.Terms.Name), URL: accountPath(a.Customer)},
			ui.MoneyCell(a.Balance), ui.MoneyCell(a.OpenOrders), available,
		})
	}
	return list
}

// statementPage shows one account, to staff or to its client.
type statementPage struct{ billingPages }

type statementView struct {
	billing.Account
	Retained        billing.Retained
	Unpaid, Entries ui.Table
	Trend           *ui.Chart
	Forms           []form.View
}

func (p statementPage) Render(r *ui.Request, errs form.Errors) error {
	customer := cmp.Or(r.Principal.Client, r.PathID("customer"))
	statement, err := p.Billing.Statement(r.Context(), r.Principal, customer, r.FormValue("after"))
	if err != nil {
		return err
	}
	unpaid, err := p.Billing.Unpaid(r.Context(), r.Principal, customer, r.FormValue("documents"))
	if err != nil {
		return err
	}
	months, err := p.Billing.Trend(r.Context(), r.Principal, customer)
	if err != nil {
		return err
	}
	view := statementView{
		Trend:   trendChart(statement.Seller, months),
		Account: statement.Account, Unpaid: p.documentTable(r, unpaid), Entries: entryTable(r, statement),
	}
	if statement.Erased {
		if view.Retained, err = p.Billing.Retained(r.Context(), r.Principal, customer); err != nil {
			return err
		}
	}
	if r.Principal.Can(authz.ManageBilling) {
		view.Forms = append(view.Forms, r.Present(p.paymentSpec(r, statement.Balance), errs))
		if !statement.Erased {
			view.Forms = append(view.Forms, r.Present(termsSpec(r, statement.Account), errs))
		}
	}
	return r.Render(ui.FormStatus(errs), r.Page("statement", "billing", i18n.M("billing.statement")), view)
}

func (p statementPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	customer := r.PathID("customer")
	if r.PostFormValue("do") == "payment" {
		return accountPath(customer), p.recordPayment(r, billing.Payment{Customer: r.PathValue("customer")})
	}
	seller, err := p.Billing.Seller(r.Context(), r.Principal)
	if err != nil {
		return "", err
	}
	terms := postedTerms(r.PostForm, seller.Currency)
	return accountPath(customer), p.Billing.SaveTerms(r.Context(), r.Principal, customer, terms)
}

func entryTable(r *ui.Request, statement billing.Statement) ui.Table {
	list := ui.NewTable(r.Pager("after", statement.Entries.Next),
		i18n.M("billing.document"), i18n.M("billing.date"), i18n.M("billing.amount"), i18n.M("billing.balance"))
	for _, entry := range statement.Entries.Items {
		link := billing.Document{ID: entry.Document}.Path()
		if entry.Kind == billing.PaymentKind {
			link = paymentPath(entry.ID)
		}
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: entry.Kind.Label(), Detail: i18n.Raw(entry.Reference), URL: link}, ui.DayCell(entry.Day),
			ui.MoneyCell(statement.Seller.Amount(entry.Amount)), ui.MoneyCell(statement.Seller.Amount(entry.Balance)),
		})
	}
	return list
}
