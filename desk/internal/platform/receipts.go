package platform

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/receipt"
)

// receiptPages serves the receipts of audit events.
type receiptPages struct{ *Area }

func (p receiptPages) routes(view authz.Permission) []ui.Route {
	return []ui.Route{
		ui.Handle("GET /receipts/{receipt}", view, p.showReceipt),
		ui.Handle("GET /receipts/{receipt}/file", view, p.downloadReceipt),
		ui.Handle("GET /receipts/{receipt}/policy", view, p.downloadPolicy),
	}
}

func actionLabel(event receipts.Event) i18n.Message {
	if id := "audit." + event.Action; i18n.Has(id) {
		return i18n.M(id)
	}
	return i18n.Raw(event.Action)
}

func anchorCell(event receipts.Event) ui.Cell {
	if event.Anchored() {
		return ui.Cell{Tone: "good", Text: i18n.M("receipts.anchored")}
	}
	return ui.Cell{Tone: "none", Text: i18n.M("receipts.pending")}
}

// subjectCell names the document that an event concerns, or else the event's subject as the receipt states it.
func subjectCell(event receipts.Event) ui.Cell {
	facts := map[string]string{}
	for _, fact := range event.Facts() {
		facts[fact.Name] = fact.Value
	}
	return ui.Cell{
		Text:   i18n.Raw(cmp.Or(facts["document"], facts["invoice"], facts["request"], facts["order"], facts["subject"])),
		Detail: i18n.Raw(cmp.Or(facts["total"], facts["amount"])),
	}
}

func (p receiptPages) listReceipts(r *ui.Request) error {
	events, err := p.Receipts.List(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := ui.NewTable(r.Pager("after", events.Next),
		i18n.M("activity.action"), i18n.M("receipts.concerns"), i18n.M("activity.time"), i18n.M("column.state"))
	for _, event := range events.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: actionLabel(event), URL: receipts.Path(event.ID)}, subjectCell(event),
			{Text: i18n.Value(event.At)}, anchorCell(event),
		})
	}
	return r.Render(http.StatusOK, r.Page("event-receipts", "billing", i18n.M("receipts.all")), list)
}

func (p receiptPages) showReceipt(r *ui.Request) error {
	event, err := p.Receipts.Get(r.Context(), r.Principal, r.PathID("receipt"))
	if err != nil {
		return err
	}
	view := struct {
		receipts.Event
		Status, Subject ui.Cell
		Label           i18n.Message
		Revision        int64
		Checker         bool
	}{event, anchorCell(event), subjectCell(event), actionLabel(event), receipt.Revision(event.Facts()), p.Checker}
	return r.Render(http.StatusOK, r.Page("event-receipt", "billing", i18n.M("receipts.title")), view)
}

func (p receiptPages) downloadReceipt(r *ui.Request) error {
	id := r.PathID("receipt")
	file, err := p.Receipts.File(r.Context(), r.Principal, id)
	if err != nil {
		return err
	}
	return r.Download(fmt.Sprintf("%d.milereceipt", id), "application/octet-stream", file)
}

func (p receiptPages) downloadPolicy(r *ui.Request) error {
	if _, err := p.Receipts.Get(r.Context(), r.Principal, r.PathID("receipt")); err != nil {
		return err
	}
	policy, err := p.Log.Policy()
	if err != nil {
		return err
	}
	return r.Download("trust.policy", "text/plain; charset=utf-8", []byte(policy.Text()))
}
