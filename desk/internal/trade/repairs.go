package trade

import (
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// repairPage previews and issues the invoice of a repair order.
type repairPage struct{ billingPages }

func (p repairPage) Render(r *ui.Request, errs form.Errors) error {
	visit, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	state, err := p.Billing.PreviewRepair(r.Context(), r.Principal, visit)
	if err != nil {
		return err
	}
	view := struct {
		billing.Repair
		Visit *visits.Visit
		Form  form.View
	}{state, visit, r.Present(form.Spec{Name: "invoice", Submit: i18n.M("billing.repair.issue")}, errs)}
	return r.Render(ui.FormStatus(errs), r.Page("repair-invoice", "billing", i18n.M("billing.repair.title")), view)
}

func (p repairPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	visit, err := p.Visits.Get(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return "", err
	}
	invoice, err := p.Billing.InvoiceRepair(r.Context(), r.Principal, visit)
	return invoice.Path(), err
}
