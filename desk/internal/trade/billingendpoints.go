package trade

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/api"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/bank"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/internal/scalar"
)

var (
	readAccounts  = api.Scope{Name: "accounts:read", Permission: authz.ManageBilling}
	readReceipts  = api.Scope{Name: "receipts:read", Permission: parts.ViewParts} // the service checks each receipt
	writePayments = api.Scope{Name: "payments:write", Permission: authz.ManageBilling}
)

type bankFile []byte

func (bankFile) Format() (string, int64) { return "application/octet-stream", bank.MaxBytes }

type csvFile []byte

func (csvFile) Format() (string, int64) { return export.CSVType, 0 }

// billingAPI serves invoices, payments and reports to accounting programs.
type billingAPI struct{ *Area }

// sharedEndpoints returns the endpoints of both sites.
func (a billingAPI) sharedEndpoints() []api.Endpoint {
	return []api.Endpoint{
		{ID: "listInvoices", Pattern: "GET /invoices", Summary: "List or search invoices and credit notes, newest first",
			Scope: readInvoices, Query: []string{"q", "after"}, Handler: api.Handle(a.listInvoices)},
		{ID: "getReceipt", Pattern: "GET /receipts/{receipt}", Summary: "Get the receipt of an order, invoice or payment",
			Scope: readReceipts, Handler: api.Handle(a.receipt)},
	}
}

func (a billingAPI) staffEndpoints() []api.Endpoint {
	period := []string{"from", "to"}
	return append(a.sharedEndpoints(), []api.Endpoint{
		{ID: "recordPayment", Pattern: "POST /payments", Summary: "Record a payment or refund",
			Scope: writePayments, Keyed: true, Handler: api.Handle(a.recordPayment)},
		{ID: "importPayments", Pattern: "POST /payments/import", Summary: "Import or test a camt.053, CSV or XLSX file",
			Scope: writePayments, Query: append(formatFields(), "test"), Handler: api.Handle(a.importPayments)},
		{ID: "getPayment", Pattern: "GET /payments/{payment}", Summary: "Get a payment with its allocations",
			Scope: readAccounts, Handler: api.Handle(func(r *ui.Request, _ api.None) (payment, error) {
				return a.payment(r, pathID(r, "payment"), nil)
			})},
		{ID: "changePayment", Pattern: "POST /payments/{payment}", Summary: "Reallocate or reverse a payment",
			Scope: writePayments, Handler: api.Handle(a.changePayment)},
		{ID: "listAgedDebts", Pattern: "GET /accounts/debts", Summary: "List each customer's unpaid amounts by age",
			Scope: readAccounts, Query: []string{"after"}, Handler: api.Handle(a.agedDebts)},
		{ID: "getVATSummary", Pattern: "GET /accounts/vat", Summary: "Total a period's documents by VAT rate",
			Scope: readAccounts, Query: period, Handler: api.Handle(a.vatSummary)},
		{ID: "getJournal", Pattern: "GET /accounts/journal", Summary: "Export a period's documents and payments as CSV",
			Scope: readAccounts, Query: period, Handler: api.Handle(a.journal)},
	}...)
}

type receiptFile []byte

func (receiptFile) Format() (string, int64) { return "application/octet-stream", 0 }

func (a billingAPI) receipt(r *ui.Request, _ api.None) (receiptFile, error) {
	id := pathID(r, "receipt")
	event, err := a.Receipts.Get(r.Context(), r.Principal, id)
	if kind, _, _ := strings.Cut(event.Action, "."); !slices.Contains([]string{"parts", "invoice", "payment"}, kind) {
		return nil, cmp.Or(err, store.ErrNotFound) // a token for trade must not read consents or other audit events
	}
	return a.Receipts.File(r.Context(), r.Principal, id)
}

type invoice struct {
	ID          int64        `json:"id"`
	Kind        billing.Kind `json:"kind" doc:"invoice or credit"`
	Number      string       `json:"number"`
	Credits     int64        `json:"credits,omitempty" doc:"ID of the invoice that a credit note corrects"`
	Customer    int64        `json:"customer"`
	Reference   string       `json:"reference,omitempty"`
	Date        string       `json:"date"`
	Due         string       `json:"due,omitempty"`
	Currency    string       `json:"currency"`
	Net         int64        `json:"net"`
	VAT         int64        `json:"vat"`
	Total       int64        `json:"total"`
	Outstanding int64        `json:"outstanding"`
	Receipt     int64        `json:"receipt"`
}

func (a billingAPI) listInvoices(r *ui.Request, _ api.None) (page[invoice], error) {
	found, err := a.Billing.SearchAll(r.Context(), r.Principal, r.FormValue("q"), r.FormValue("after"))
	return newPage(found, func(d billing.Document) invoice {
		return invoice{
			ID: d.ID, Kind: d.Kind(), Number: d.Number, Credits: d.Credits, Customer: d.Customer, Reference: d.Reference,
			Date: d.Date, Due: d.Due, Currency: d.Seller.Currency, Net: d.Net, VAT: d.VAT, Total: d.Total().Hundredths,
			Outstanding: d.Outstanding, Receipt: d.Receipt,
		}
	}), err
}

type paymentDraft struct {
	Invoice   string `json:"invoice,omitempty" doc:"invoice number; required without customer"`
	Customer  int64  `json:"customer,omitempty"`
	Date      string `json:"date"`
	Amount    int64  `json:"amount" doc:"negative for a refund"`
	Currency  string `json:"currency"`
	Reference string `json:"reference,omitempty"`
}

type payment struct {
	ID int64 `json:"id"`
	paymentDraft
	Unallocated int64                `json:"unallocated"`
	Allocations []billing.Allocation `json:"allocations,omitempty"`
	Receipt     int64                `json:"receipt"`
}

// payment returns a payment, unless the action on it has failed.
func (a billingAPI) payment(r *ui.Request, id int64, failure error) (payment, error) {
	if failure != nil {
		return payment{}, failure
	}
	p, err := a.Billing.Payment(r.Context(), r.Principal, id)
	return payment{ID: id, Unallocated: p.Unallocated, Allocations: p.Allocations, Receipt: p.Receipt, paymentDraft: paymentDraft{
		Customer: p.Account.Customer, Date: p.Day, Amount: -p.Amount, Currency: p.Account.Seller.Currency, Reference: p.Reference,
	}}, err
}

func (a billingAPI) recordPayment(r *ui.Request, d paymentDraft) (payment, error) {
	if d.Currency == "" {
		return payment{}, form.Errors{"currency": i18n.M("form.required")}
	}
	in := billing.Payment{
		Invoice: d.Invoice, Date: d.Date, Reference: d.Reference, Amount: scalar.Amount{Hundredths: d.Amount, Currency: d.Currency}.String(),
	}
	if d.Customer != 0 {
		in.Customer = fmt.Sprint(d.Customer)
	}
	id, err := a.Billing.SubmitPayment(r.Context(), r.Principal, api.Key(r), in)
	return a.payment(r, id, err)
}

type paymentChange struct {
	Action  string `json:"action" doc:"reallocate or reverse"`
	Invoice string `json:"invoice,omitempty" doc:"for reallocate: the invoice number"`
}

func (a billingAPI) changePayment(r *ui.Request, c paymentChange) (payment, error) {
	switch id := pathID(r, "payment"); c.Action {
	case "reallocate":
		return a.payment(r, id, a.Billing.Reallocate(r.Context(), r.Principal, id, c.Invoice))
	case "reverse":
		return a.payment(r, id, a.Billing.ReversePayment(r.Context(), r.Principal, id))
	}
	return payment{}, form.Errors{"action": i18n.M("parts.error.choice", "choices", "reallocate, reverse")}
}

type importedPayment struct {
	Row      int             `json:"row"`
	Outcome  billing.Outcome `json:"outcome" doc:"added, already_recorded, unmatched or pending"`
	Date     string          `json:"date"`
	Amount   int64           `json:"amount"`
	Currency string          `json:"currency"`
	Text     string          `json:"text,omitempty"`
	Invoices []string        `json:"invoices,omitempty"`
}

func (a billingAPI) importPayments(r *ui.Request, file bankFile) (page[importedPayment], error) {
	test, err := boolean(r, "test")
	if err != nil {
		return page[importedPayment]{}, err
	}
	result, err := a.Billing.ImportPayments(r.Context(), r.Principal, file, billing.ImportOptions{Format: requestedFormat(r), Test: test})
	return newPage(store.Page[billing.ImportedRow]{Items: result.Rows}, func(row billing.ImportedRow) importedPayment {
		return importedPayment{row.Line, row.Outcome, row.Day, row.Amount.Hundredths, row.Amount.Currency, row.Text, row.Invoices}
	}), err
}

func (a billingAPI) agedDebts(r *ui.Request, _ api.None) (page[billing.AgedDebt], error) {
	debts, _, err := a.Billing.AgedDebts(r.Context(), r.Principal, r.FormValue("after"))
	return newPage(debts, func(d billing.AgedDebt) billing.AgedDebt { return d }), err
}

func (a billingAPI) vatSummary(r *ui.Request, _ api.None) (page[billing.VATTotal], error) {
	totals, err := a.Billing.VATSummary(r.Context(), r.Principal, a.period(r))
	return page[billing.VATTotal]{Items: append([]billing.VATTotal{}, totals...)}, err
}

func (a billingAPI) journal(r *ui.Request, _ api.None) (csvFile, error) {
	journal, err := a.Billing.Journal(r.Context(), r.Principal, a.period(r))
	return journal.CSV(), err
}
