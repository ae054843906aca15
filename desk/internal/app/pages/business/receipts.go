package business

import (
	"fmt"
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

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
	return ui.Cell{Tone: "wait none", Text: i18n.M("receipts.pending")}
}

func (p Pages) listReceipts(r *ui.Request) error {
	events, err := p.Receipts.List(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := newTable(r.Pager("after", events.Next),
		i18n.M("activity.action"), i18n.M("activity.time"), i18n.M("column.state"))
	for _, event := range events.Items {
		list.Rows = append(list.Rows, []ui.Cell{
			{Text: actionLabel(event), URL: receipts.Path(event.ID)}, {Text: i18n.Value(event.At)}, anchorCell(event),
		})
	}
	return r.Render(http.StatusOK, pageAt(r, "event-receipts", "billing", i18n.M("receipts.all")), list)
}

func (p Pages) showReceipt(r *ui.Request) error {
	event, err := p.Receipts.Get(r.Context(), r.Principal, wholeNumber(r.PathValue("receipt")))
	if err != nil {
		return err
	}
	view := struct {
		receipts.Event
		Status ui.Cell
	}{event, anchorCell(event)}
	return r.Render(http.StatusOK, pageAt(r, "event-receipt", "billing", i18n.M("receipts.title")), view)
}

func (p Pages) downloadReceipt(r *ui.Request) error {
	id := wholeNumber(r.PathValue("receipt"))
	file, err := p.Receipts.File(r.Context(), r.Principal, id)
	if err != nil {
		return err
	}
	return r.Download(fmt.Sprintf("%d.milereceipt", id), "application/octet-stream", file)
}
