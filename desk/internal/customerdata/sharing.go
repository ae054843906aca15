package customerdata

import (
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// sharingPage shows customers which business functions received their data, and lets them withdraw consent.
type sharingPage struct{ pages }

func (p sharingPage) Render(r *ui.Request, errs form.Errors) error {
	disclosures, err := p.Handovers.Disclosures(r.Context(), r.Principal, r.Principal.Client, r.FormValue("after"))
	if err != nil {
		return err
	}
	view := struct {
		List     ui.Table
		Withdraw *form.View
		Receipt  int64 // of the withdrawal that was just saved
	}{Receipt: max(ui.WholeNumber(r.FormValue("withdrawn")), 0)}
	view.List = ui.NewTable(r.Pager("after", disclosures.Next),
		i18n.M("flows.flow"), i18n.M("flows.data"), i18n.M("flows.purpose"), i18n.M("column.state"), i18n.M("receipts.title"))
	for _, disclosure := range disclosures.Items {
		d := disclosure.Delivery
		state := ui.Cell{Text: i18n.M("flows.until", "date", i18n.Date(d.Expires))}
		if disclosure.Notice.ID != 0 {
			state = noticeCell(r, disclosure.Notice)
		}
		view.List.Rows = append(view.List.Rows, []ui.Cell{
			{Text: d.Title(), Detail: i18n.Value(d.At)}, dataCell(d.Route, d.Terms), purposeCell(d.Terms), state,
			{Text: i18n.M("todo.open"), URL: receipts.Path(disclosure.Receipt)},
		})
	}
	if consent.MayDecide(r.Principal, r.Principal.Client) {
		view.Withdraw = new(r.Present(form.Spec{
			Name: "withdraw", Submit: i18n.M("sharing.withdraw"), Footnote: i18n.M("sharing.withdraw.help"),
			Fields: []form.Field{{
				Name: "purpose", Kind: form.Radio, Label: i18n.M("sharing.withdraw.wording"), Required: true,
				Options: form.Options(consent.Purposes, consent.Purpose.Label),
			}},
		}, errs))
	}
	return r.Render(ui.FormStatus(errs), r.Page("sharing", "settings", i18n.M("sharing.title")), view)
}

func (p sharingPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	id, err := p.Consent.Set(r.Context(), r.Principal, consent.Decision{
		Customer: r.Principal.Client, Purpose: consent.Purpose(r.PostFormValue("purpose")), Channels: consent.Channels,
		Wording: r.Printer.T("sharing.withdraw.wording"), Source: "portal",
	})
	return fmt.Sprint("/sharing?withdrawn=", id), err
}
