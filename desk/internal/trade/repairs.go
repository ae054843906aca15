package trade

import (
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// repairPage previews and issues the invoice of a repair order.
type repairPage struct{ billingPages }

type repairView struct {
	billing.Repair
	Forms     []form.View
	Corrected i18n.Message // set if the work was withdrawn or struck out in the vehicle's history
}

func (p repairPage) Render(r *ui.Request, errs form.Errors) error {
	state, err := p.Billing.PreviewRepair(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	view := repairView{Repair: state, Corrected: p.Visits.Correction(r.Context(), state.Order)}
	issue := form.Spec{Name: "invoice", Submit: i18n.M("billing.repair.issue"), Fields: []form.Field{
		{Name: "version", Kind: form.Hidden, Value: fmt.Sprint(state.Order.BillVersion)},
	}}
	switch {
	case state.NeedsAddress():
		view.Forms = append(view.Forms, r.Present(termsSpec(r, state.Account), errs))
	case state.Outdated != nil && !state.Order.Chargeable():
		issue.Submit = i18n.M("billing.issue_credit")
		view.Forms = append(view.Forms, r.Present(issue, errs))
	case state.Preview != nil:
		if state.Outdated != nil {
			issue.Submit = i18n.M("billing.repair.reissue")
		}
		view.Forms = append(view.Forms, r.Present(issue, errs))
	}
	return r.Render(ui.FormStatus(errs), r.Page("repair-invoice", "billing", i18n.M("billing.repair.title")), view)
}

func (p repairPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	id, version := r.PathValue("id"), int64(billing.AnyVersion)
	if r.Posted("terms") {
		state, err := p.Billing.PreviewRepair(r.Context(), r.Principal, id)
		if err != nil {
			return "", err
		}
		terms := postedTerms(r.PostForm, state.Account.Seller.Currency)
		return r.URL.EscapedPath(), p.Billing.SaveTerms(r.Context(), r.Principal, state.Account.Customer, terms)
	}
	if r.PostForm.Has("version") {
		version = max(0, ui.WholeNumber(r.PostFormValue("version")))
	}
	invoice, err := p.Billing.InvoiceRepair(r.Context(), r.Principal, id, version, r.Printer.T("billing.repair.amended"))
	return invoice.Path(), err
}

// repairTodos counts the closed orders whose invoice is missing or outdated, at a desk that issues invoices.
func (a *Area) repairTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(authz.ManageBilling) || !r.Principal.Can(authz.EnterVisits) {
		return ui.Todos{}, nil
	}
	if seller, err := a.Billing.Seller(r.Context(), r.Principal); err != nil || seller.Revision == 0 {
		return ui.Todos{}, err
	}
	page, err := a.Visits.Archived(r.Context(), r.Principal, visits.UnbilledOrders, visits.ListFilter{})
	if err != nil || len(page.Items) == 0 {
		return ui.Todos{}, err
	}
	todo := ui.Todo{Text: i18n.M("billing.repair.todo", "count", len(page.Items)), URL: "/orders?stage=not_invoiced"}
	if page.Next != "" {
		todo.Text = i18n.M("billing.repair.todo.many", "count", len(page.Items))
	}
	return ui.Todos{Items: []ui.Todo{todo}}, nil
}

// suggestParts responds with the catalogue's parts that match what a user is typing into a repair order.
func (a *Area) suggestParts(r *ui.Request) error {
	type suggestion struct {
		Number string `json:"number"`
		Label  string `json:"label"`
	}
	found, err := a.Parts.Suggest(r.Context(), r.Principal, r.FormValue("q"))
	suggestions := []suggestion{}
	for _, offer := range found {
		label := i18n.Join(i18n.Raw(offer.Name), i18n.M("repair.parts.available", "count", offer.Available()))
		suggestions = append(suggestions, suggestion{offer.Number, r.Printer.Text(label)})
	}
	if err != nil {
		return err
	}
	return r.JSON(suggestions)
}
