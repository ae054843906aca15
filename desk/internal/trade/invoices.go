package trade

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/export"
)

// documentPage shows an invoice or a credit note.
type documentPage struct{ billingPages }

type documentView struct {
	billing.Detail
	Status      ui.Cell
	AccountPath string
	OrderPath   string // empty unless the user can open the invoiced repair order
	PartsPath   string // empty unless the user can open the invoiced parts order
	Payments    ui.Table
	Forms       []form.View
}

func (p billingPages) document(r *ui.Request) (billing.Detail, error) {
	return p.Billing.Document(r.Context(), r.Principal, r.PathID("invoice"))
}

func (p documentPage) Render(r *ui.Request, errs form.Errors) error {
	d, err := p.document(r)
	if err != nil {
		return err
	}
	view := documentView{Detail: d, Status: p.statusCell(d.Document), AccountPath: "/billing"}
	allocations, err := p.Billing.Allocations(r.Context(), r.Principal, d.Document)
	if err != nil {
		return err
	}
	view.Payments = allocationTable(d.Seller, allocations, false)
	if id := d.RepairOrder(); id != "" && r.Principal.Can(authz.EnterVisits) {
		view.OrderPath = "/visit/" + id
	} else if id != "" && r.Principal.Can(authz.UsePortal) && d.Kind() == billing.InvoiceKind && len(d.Creditable()) > 0 {
		view.OrderPath = "/repairs/" + id
	}
	if id := d.PartsOrder(); id != "" && d.RestrictedUntil == "" && r.Principal.Can(parts.ViewParts) {
		view.PartsPath = orders.Path(ui.WholeNumber(id))
	}
	if r.Principal.Can(authz.ManageBilling) {
		view.AccountPath = accountPath(d.Customer)
		if d.Kind() == billing.InvoiceKind {
			view.Forms = append(view.Forms, r.Present(p.paymentSpec(r, d.Seller.Amount(d.Outstanding)), errs))
		}
		if len(d.Creditable()) > 0 || r.Posted("credit") {
			view.Forms = append(view.Forms, r.Present(creditSpec(d), errs))
		}
	}
	return r.Render(ui.FormStatus(errs), r.Page("invoice", "billing", d.Title()), view)
}

func (p documentPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	d, err := p.document(r)
	if err != nil {
		return "", err
	}
	if r.PostFormValue("do") == "payment" {
		return d.Path(), p.recordPayment(r, billing.Payment{Invoice: d.Number})
	}
	note, err := p.Billing.CreditByHand(r.Context(), r.Principal, postedCredit(r.PostForm, d))
	return note.Path(), err
}

func (p billingPages) downloadPDF(r *ui.Request) error {
	d, err := p.document(r)
	if err != nil {
		return err
	}
	file, err := d.PDF(r.Printer)
	if err != nil {
		return err
	}
	return r.Download(d.Number+".pdf", export.PDFType, file)
}

func (p billingPages) downloadUBL(r *ui.Request) error {
	d, err := p.document(r)
	if err != nil {
		return err
	}
	return r.Download(d.Number+".xml", "application/xml", d.UBL())
}

func (p billingPages) statusCell(d billing.Document) ui.Cell {
	owed := d.Seller.Amount(d.Outstanding)
	switch {
	case d.Kind() == billing.CreditKind:
		return ui.Cell{}
	case d.Outstanding == 0:
		return ui.Cell{Tone: "good", Text: i18n.M("billing.settled")}
	case d.Overdue(p.Now()):
		return ui.Cell{Tone: "bad", Text: i18n.M("billing.overdue", "amount", owed)}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("billing.due", "amount", owed, "due", i18n.Day(d.Due))}
}

func (p billingPages) documentTable(r *ui.Request, documents store.Page[billing.Document]) ui.Table {
	list := ui.NewTable(r.Pager("documents", documents.Next),
		i18n.M("billing.document"), i18n.M("billing.date"), i18n.M("billing.total"), i18n.M("column.state"))
	for _, d := range documents.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: d.Title(), Detail: i18n.Raw(d.Buyer.Name), URL: d.Path()},
			ui.DayCell(d.Date), ui.MoneyCell(d.Total()), p.statusCell(d),
		})
	}
	return list
}
