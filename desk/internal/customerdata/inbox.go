package customerdata

import (
	"fmt"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/export"
)

// inboxPage lists a business function's deliveries and deletion notices.
type inboxPage struct{ pages }

func deliveryPath(d handovers.Delivery) string { return fmt.Sprint("/inbox/", d.ID) }

func (p inboxPage) Render(r *ui.Request, errs form.Errors) error {
	deliveries, err := p.Handovers.Inbox(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	notices, err := p.Handovers.Notices(r.Context(), r.Principal, r.FormValue("notices"))
	if err != nil {
		return err
	}
	view := struct {
		Deliveries, Notices ui.Table
		Confirm             *form.View
	}{
		Deliveries: ui.NewTable(r.Pager("after", deliveries.Next),
			i18n.M("flows.flow"), i18n.M("flows.data"), i18n.M("column.state")),
		Notices: ui.NewTable(r.Pager("notices", notices.Next),
			i18n.M("flows.notice"), i18n.M("flows.recipient"), i18n.M("column.state")),
	}
	for _, d := range deliveries.Items {
		view.Deliveries.Rows = append(view.Deliveries.Rows, []ui.Cell{
			{Text: d.Title(), URL: deliveryPath(d)}, dataCell(d.Route, d.Terms), deliveryCell(d),
		})
	}
	pending := form.Field{Name: "notice", Kind: form.Checkboxes, Label: i18n.M("flows.confirm.help")}
	for _, n := range notices.Items {
		view.Notices.Rows = append(view.Notices.Rows, []ui.Cell{{Text: noticeText(n)}, {Text: n.To.Label()}, noticeCell(r, n)})
		if n.Confirmed.IsZero() {
			label := i18n.M("flows.notice.to", "function", n.To.Label(), "notice", noticeText(n))
			pending.Options = append(pending.Options, form.Option{Value: fmt.Sprint(n.ID), Label: label})
		}
	}
	if len(pending.Options) > 0 {
		spec := form.Spec{Name: "confirm", Fields: []form.Field{pending}, Submit: i18n.M("flows.confirm")}
		view.Confirm = new(r.Present(spec, errs))
	}
	return r.Render(ui.FormStatus(errs), r.Page("inbox", "flows", i18n.M("flows.inbox")), view)
}

func (p inboxPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	var ids []int64
	for _, id := range r.PostForm["notice"] {
		ids = append(ids, ui.WholeNumber(id))
	}
	if len(ids) == 0 {
		return "", form.Errors{"notice": i18n.M("flows.error.choice")}
	}
	return "/inbox", p.Handovers.Confirm(r.Context(), r.Principal, ids...)
}

func noticeText(n handovers.Notice) i18n.Message {
	if n.Purpose == "" {
		return i18n.M("flows.notice.erased", "customer", fmt.Sprint(n.Customer))
	}
	if n.Unmerged {
		return i18n.M("identity.notice", "customer", fmt.Sprint(n.Customer), "purpose", n.Purpose.Label())
	}
	return i18n.M("flows.notice.withdrawn", "customer", fmt.Sprint(n.Customer), "purpose", n.Purpose.Label())
}

func noticeCell(r *ui.Request, n handovers.Notice) ui.Cell {
	cell := ui.Cell{Tone: "good", Text: i18n.M("flows.notice.confirmed"), Detail: i18n.Value(n.Confirmed)}
	if n.Confirmed.IsZero() {
		cell = ui.Cell{Tone: "warn", Text: i18n.M("flows.notice.pending"), Detail: i18n.Value(n.At)}
	}
	if r.Principal.CanForClient(n.Customer, authz.ManageFlows, authz.UsePortal) {
		cell.URL = receipts.Path(n.Receipt)
	}
	return cell
}

func (p pages) showDelivery(r *ui.Request) error {
	d, rows, err := p.Handovers.Open(r.Context(), r.Principal, r.PathID("delivery"), r.FormValue("after"))
	if err != nil {
		return err
	}
	list, columns := ui.NewTable(r.Pager("after", rows.Next)), d.Columns()
	for _, column := range columns {
		list.Columns = append(list.Columns, ui.Column{Label: facts.FieldLabel(column)})
	}
	for _, row := range rows.Items {
		cells := make([]ui.Cell, len(columns))
		for i, column := range columns {
			if cells[i] = ui.TextCell(row[column]); facts.FieldTypes[column] == facts.Day && row[column] != "" {
				cells[i] = ui.DayCell(row[column])
			}
			if column == "customer" {
				cells[i].URL = "/profiles/" + row[column]
			}
		}
		list.Rows = append(list.Rows, cells)
	}
	view := struct {
		handovers.Delivery
		Status      ui.Cell
		Rows        ui.Table
		ShowReceipt bool
	}{d, deliveryCell(d), list, d.Receipt != 0 && r.Principal.Can(authz.ViewAudit)}
	return r.Render(http.StatusOK, r.Page("delivery", "flows", d.Title()), view)
}

func (p pages) downloadDelivery(r *ui.Request) error {
	id := r.PathID("delivery")
	write, err := p.Handovers.Export(r.Context(), r.Principal, id)
	if err != nil {
		return err
	}
	return r.Stream(fmt.Sprintf("delivery-%d.csv", id), export.CSVType, write)
}
