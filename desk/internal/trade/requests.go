package trade

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

func requestID(r *ui.Request) int64 { return r.PathID("request") }

func attachmentField() form.Field { return withHelp(optional("attachment", form.File)) }

func requestTitle(request *orders.Request) i18n.Message {
	if request.Order != 0 {
		return i18n.M("parts.return_title", "number", request.Number())
	}
	return i18n.M("parts.special_title", "number", request.Number())
}

func (p shopPages) requestList(r *ui.Request, v *view) error {
	v.Title = label("requests")
	intro := section{Text: label("requests.help")}
	if r.Principal.Can(parts.OrderParts) {
		special := foldedForm("special",
			required("description", form.TextArea), quantityField(), optional("vin", form.Text), attachmentField())
		intro.Forms = []*form.View{special}
	}
	v.add(intro)
	for _, group := range []string{"open", "finished"} {
		found, err := p.Orders.Requests().List(r.Context(), r.Principal, group == "finished", r.FormValue(group))
		if err != nil {
			return err
		}
		list := newTable("request", "part", "state", "due")
		for _, request := range found.Items {
			title := link(requestTitle(request), orders.RequestPath(request.ID))
			title.Detail = buyerName(r, request.Client, request.ClientName)
			due := ui.DateCell(request.Due)
			if p.overdue(request) {
				due.Tone, due.Detail = "bad", label("overdue")
			}
			addRow(&list, title, ui.TextCell(request.Part), ui.Cell{Tone: "none", Text: request.Stage.Label()}, due)
		}
		list.Pager = r.Pager(group, found.Next)
		if len(list.Rows) > 0 || list.Pager.First != "" {
			v.add(section{Title: label(group), Table: list})
		}
	}
	return nil
}

func (p shopPages) overdue(request *orders.Request) bool {
	return !request.Due.IsZero() && p.Orders.DB.Now().After(request.Due)
}

// openRequest opens a request to return parts if the URL path names an order. Otherwise it opens a request for a
// special part.
func (p shopPages) openRequest(r *ui.Request, in input) error {
	d := orders.RequestDraft{Description: in.text("description"), Quantity: in.number("quantity"), VIN: in.text("vin")}
	if r.PathValue("order") != "" {
		shipment, line, _ := strings.Cut(in.text("part"), "/")
		d.Order, d.Reason = orderID(r), in.text("reason")
		d.Shipment, d.Line = int(ui.WholeNumber(shipment)), int(ui.WholeNumber(line))
	}
	id, err := p.Orders.Requests().Open(r.Context(), r.Principal, in.key(), d, in.file())
	return proceed(r, orders.RequestPath(id), err)
}

func (p shopPages) request(r *ui.Request, v *view) error {
	request, err := p.Orders.Requests().Get(r.Context(), r.Principal, requestID(r))
	if err != nil {
		return err
	}
	v.Title = requestTitle(request)
	v.Status, v.Subtitle = ui.Cell{Tone: "info", Text: request.Stage.Label()}, buyerName(r, request.Client, request.ClientName)
	if request.Part != "" {
		part, err := p.Parts.Get(r.Context(), r.Principal, request.Part)
		if err != nil && !errors.Is(err, store.ErrNotFound) { // the part may have been withdrawn
			return err
		}
		v.tile("part", i18n.Raw(cmp.Or(part.Name, request.Part)))
	}
	v.tile("quantity", i18n.Value(request.Quantity))
	if request.Hold != nil {
		v.tile("movement.reserved", i18n.Value(request.Hold.Reserved()))
	}
	v.tile("due", ui.DateCell(request.Due).Text)
	if p.overdue(request) {
		v.notice("bad", label("overdue"))
	}
	details := section{
		Title: label("description"), Text: i18n.Raw(strings.TrimSpace(request.VIN + "\n" + request.Description)),
	}
	if request.Part != "" {
		target := offerCell(parts.Offer{Part: parts.Part{Number: request.Part}}, request.VIN).URL
		details.Links = append(details.Links, link(i18n.M("parts.show_part", "number", request.Part), target))
	}
	if request.Order != 0 {
		v.tile("reason", label("reason."+request.Reason))
		order := orders.Order{ID: request.Order}
		details.Links = append(details.Links, link(i18n.M("parts.show_order", "number", order.Number()), orders.Path(order.ID)))
	}
	if request.File != "" {
		details.Links = append(details.Links, link(label("attachment"), orders.RequestPath(request.ID)+"/file"))
	}
	v.add(details)
	if request.Reply != "" {
		v.add(section{Title: label("reply"), Text: i18n.Raw(request.Reply)})
	}
	if next := request.Next(r.Principal); next != nil {
		f := openForm("advance", form.Field{
			Name: "state", Kind: form.Radio, Label: label("new_state"), Options: options("stage.", next...), Required: true,
		})
		if next[0] == orders.Withdrawn { // the only choice, and a rare one
			f.Title = f.Submit
		}
		if slices.Contains(next, orders.Available) {
			f.Fields = append(f.Fields, withHelp(optional("number", form.Text)))
		}
		if slices.Contains(next, orders.Refused) {
			f.Fields = append(f.Fields, optional("reply", form.TextArea))
		}
		v.add(section{Forms: []*form.View{f}})
	}
	v.add(history(r.Principal, request.Client, request.Events))
	return nil
}

func (p shopPages) advanceRequest(r *ui.Request, in input) error {
	step := orders.Step{Stage: orders.Stage(in.text("state")), Reply: in.text("reply"), Part: in.text("number")}
	err := p.Orders.Requests().Advance(r.Context(), r.Principal, in.key(), requestID(r), step)
	return proceed(r, orders.RequestPath(requestID(r)), err)
}

func (p shopPages) requestFile(r *ui.Request) error {
	file, err := p.Orders.Requests().File(r.Context(), r.Principal, requestID(r))
	if err != nil {
		return err
	}
	content, err := p.Attachments.Content(r.Context(), file)
	if err != nil {
		return err
	}
	_, extension, _ := strings.Cut(file.MediaType, "/")
	return r.Download(fmt.Sprintf("R-%d.%s", requestID(r), extension), file.MediaType, content)
}
