package trade

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/bank"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

func paymentPath(id int64) string { return fmt.Sprintf("/payments/%d", id) }

// allocationTable lists allocations by their invoices, or else by their payments.
func allocationTable(seller billing.Seller, all []billing.Allocation, byInvoice bool) ui.Table {
	list := ui.NewTable(ui.Pager{}, i18n.M("billing.document"), i18n.M("billing.amount"))
	for _, a := range all {
		cell, amount := link(billing.PaymentKind.Label(), paymentPath(a.Payment)), ui.MoneyCell(seller.Amount(a.Amount))
		switch invoice := (billing.Document{ID: a.Invoice, Number: a.Number}); {
		case !byInvoice:
			cell.Detail = i18n.Join(i18n.Value(i18n.Day(a.Day)), i18n.Raw(a.Reference))
		case a.Invoice == 0:
			cell = ui.Cell{Text: i18n.M("billing.payment.refunded")}
		default:
			cell = link(invoice.Title(), invoice.Path())
		}
		if a.Amount < 0 {
			amount.Detail = i18n.M("billing.allocation.reversed")
		}
		addRow(&list, cell, amount)
	}
	return list
}

func (p billingPages) payment(r *ui.Request, v *view) error {
	payment, err := p.Billing.Payment(r.Context(), r.Principal, r.PathID("payment"))
	if err != nil {
		return err
	}
	seller := payment.Account.Seller
	v.Title, v.section = payment.Kind.Label(), "billing"
	tile := func(label string, value i18n.Message) {
		if !value.IsZero() {
			v.Tiles = append(v.Tiles, ui.Cell{Detail: i18n.M(label), Text: value})
		}
	}
	tile("billing.amount", i18n.Value(seller.Amount(-payment.Amount)))
	tile("billing.date", i18n.Value(i18n.Day(payment.Day)))
	tile("billing.reference", i18n.Raw(payment.Reference))
	if payment.Unallocated > 0 {
		tile("billing.payment.unallocated", i18n.Value(seller.Amount(payment.Unallocated)))
	}
	if len(payment.Allocations) > 0 {
		v.add(section{Title: i18n.M("billing.allocations"), Table: allocationTable(seller, payment.Allocations, true)})
	}
	actions := section{Links: []ui.Cell{
		link(i18n.M("billing.statement"), "/billing"), link(label("receipt"), receipts.Path(payment.Receipt)),
	}}
	if r.Principal.Can(authz.ManageBilling) {
		actions.Links[0].URL = accountPath(payment.Account.Customer)
		if payment.Retained > 0 {
			reverse := foldedForm("reverse")
			reverse.Footnote = i18n.M("billing.payment.reverse.help")
			actions.Forms = []*form.View{foldedForm("reallocate", form.Field{
				Name: "invoice", Kind: form.Text, Label: i18n.M("billing.invoice_number"), Required: true,
			}), reverse}
		}
	}
	v.add(actions)
	return nil
}

func (p billingPages) postPayment(r *ui.Request, in input) error {
	id := r.PathID("payment")
	switch in.text("do") {
	case "reverse":
		return proceed(r, paymentPath(id), p.Billing.ReversePayment(r.Context(), r.Principal, id))
	case "reallocate":
		return proceed(r, paymentPath(id), p.Billing.Reallocate(r.Context(), r.Principal, id, in.text("invoice")))
	}
	return errUnknownForm
}

const columnPrefix, assignPrefix = "column_", "assign_"

func importSpec() form.Spec {
	spec := form.Spec{
		Name: "import", Title: i18n.M("billing.import"), Submit: i18n.M("billing.import"), Preview: label("preview"),
		Footnote: i18n.M("billing.file.columns"),
		Fields: []form.Field{{
			Name: "file", Kind: form.File, Accept: ".csv,.txt,.xlsx,.xml", Required: true,
			Label: i18n.M("billing.file"), Help: i18n.M("billing.file.help"),
		}, {
			Name: "dates", Kind: form.Select, Label: i18n.M("billing.dates.format"), Options: []form.Option{
				{Label: i18n.M("billing.dates.detect")},
				{Value: "day_first", Label: i18n.Raw("31/12/2026")}, {Value: "month_first", Label: i18n.Raw("12/31/2026")},
			},
		}},
	}
	for _, name := range bank.Mappable {
		spec.Fields = append(spec.Fields, form.Field{
			Name: columnPrefix + name, Kind: form.Text, Label: i18n.M("billing.column." + name), Inline: true,
		})
	}
	return spec
}

// formatFields lists the parameters that describe a file of payments, in a form and in the API.
func formatFields() []string {
	names := []string{"dates"}
	for _, name := range bank.Mappable {
		names = append(names, columnPrefix+name)
	}
	return names
}

func requestedFormat(r *ui.Request) bank.Format {
	format := bank.Format{Dates: r.FormValue("dates"), Columns: map[string]string{}}
	for _, name := range bank.Mappable {
		format.Columns[name] = strings.TrimSpace(r.FormValue(columnPrefix + name))
	}
	return format
}

// importPayments returns the next page's address, or "" if it has sent a page itself.
func (p billingPages) importPayments(r *ui.Request, files []form.Upload) (string, error) {
	file, err := p.previews.receive(r, files)
	if err != nil {
		return "", err
	}
	chosen := billing.ImportOptions{Format: requestedFormat(r), Test: file.preview, Assigned: map[int]string{}}
	for name := range r.PostForm {
		if line, ok := strings.CutPrefix(name, assignPrefix); ok {
			chosen.Assigned[int(ui.WholeNumber(line))] = r.PostFormValue(name)
		}
	}
	result, err := p.Billing.ImportPayments(r.Context(), r.Principal, file.data, chosen)
	problems, refused := problemSection(err)
	if refused && len(chosen.Assigned) > 0 { // show the preview again, so that the user can correct the assignments
		result, err = p.Billing.ImportPayments(r.Context(), r.Principal, file.data, billing.ImportOptions{Format: chosen.Format, Test: true})
	}
	var v *view
	switch {
	case refused && err != nil:
		retry := r.Present(importSpec(), nil)
		errors.As(err, &retry.Errors)
		v = &view{Title: retry.Title, Sections: []section{{Forms: []*form.View{&retry}}}}
	case err != nil:
		return "", err
	case refused || file.preview:
		v = p.previewPayments(r, file, result)
	default:
		return fmt.Sprintf("/billing?added=%d&skipped=%d&unmatched=%d", result.Count(billing.Added),
			result.Count(billing.Recorded), result.Count(billing.Unmatched)+result.Count(billing.Pending)), nil
	}
	if v.section = "billing"; refused {
		v.Sections = slices.Insert(v.Sections, 0, problems)
		return "", v.render(r, http.StatusUnprocessableEntity)
	}
	return "", v.render(r, http.StatusOK)
}

func (p billingPages) previewPayments(r *ui.Request, file upload, result billing.ImportResult) *view {
	confirm := p.previews.confirmation(r, file, i18n.M("billing.import"), formatFields()...)
	list := section{Table: ui.NewTable(ui.Pager{},
		i18n.M("billing.description"), i18n.M("billing.date"), i18n.M("billing.amount"), label("state"))}
	if result.Ignored != nil {
		list.Text = i18n.M("billing.file.ignored", "columns", result.Ignored)
	}
	for _, row := range result.Rows {
		state := ui.Cell{Tone: "none", Text: i18n.M("billing.outcome." + string(row.Outcome))}
		if row.Outcome == billing.Added {
			state.Tone, state.Detail = "good", i18n.Value(row.Invoices)
			if row.Invoices == nil {
				state.Detail = i18n.M("activity.customer", "number", fmt.Sprint(row.Customer))
			}
		}
		if row.Excess {
			state.Tone, state.Detail = "warn", i18n.Join(state.Detail, i18n.M("billing.outcome.excess"))
		}
		addRow(&list.Table, ui.Cell{Text: i18n.Raw(cmp.Or(row.Text, row.Reference))}, ui.DayCell(row.Day), ui.MoneyCell(row.Amount), state)
		if name := fmt.Sprint(assignPrefix, row.Line); row.Outcome == billing.Unmatched && row.Amount.Hundredths > 0 {
			confirm.Facts = []form.Fact{{Tone: "none", Text: i18n.M("billing.assign.help")}}
			confirm.Fields = append(confirm.Fields, form.Field{
				Name: name, Kind: form.Text, Value: r.PostFormValue(name), Inline: true,
				Label: i18n.Join(i18n.Value(row.Amount), i18n.Raw(fmt.Sprintf("%.60s", cmp.Or(row.Text, row.Reference)))),
			})
		}
	}
	return previewPage(r, confirm, list)
}
