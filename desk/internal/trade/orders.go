package trade

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

func orderID(r *ui.Request) int64 { return r.PathID("order") }

func (p shopPages) orderList(r *ui.Request, v *view) error {
	v.Title, v.Filter = label("orders"), filter(r, choiceOrAny("state", options("state.", orders.States...)))
	return p.addOrders(r, v, orders.Filter{State: orders.State(r.FormValue("state"))})
}

func (p shopPages) warranty(r *ui.Request, v *view) error {
	v.Title = label("warranty")
	v.add(section{Text: label("warranty.help")})
	return p.addOrders(r, v, orders.Filter{Warranty: true})
}

func (p shopPages) addOrders(r *ui.Request, v *view, f orders.Filter) error {
	f.Sort, f.After = r.Sort("after"), r.FormValue("after")
	found, err := p.Orders.List(r.Context(), r.Principal, f)
	if err != nil {
		return err
	}
	list := newTable("order", "reference", "date", "state", "total")
	for column, name := range map[int]string{1: "reference", 2: "date", 3: "state"} {
		r.MakeSortable(&list.Columns[column], "after", name)
	}
	for _, o := range found.Items {
		state := stateBadge(o.State)
		if slices.ContainsFunc(o.Lines, func(l orders.Line) bool { return l.BackOrdered() > 0 }) {
			state.Detail = label("back_order")
		}
		addRow(&list,
			ui.Cell{Text: i18n.Raw(o.Number()), Detail: buyerName(r, o.Client, o.ClientName), URL: orders.Path(o.ID)},
			ui.TextCell(o.Reference), ui.DayCell(o.Day), state, ui.MoneyCell(o.Total()))
	}
	list.Pager = r.Pager("after", found.Next)
	v.add(section{Table: list.Or(r.Printer.Text(label("orders.none")))})
	return nil
}

func stateBadge(state orders.State) ui.Cell {
	tones := map[orders.State]string{
		orders.AwaitingApproval: "warn", orders.WarrantyReview: "warn", orders.Delivered: "good", orders.Cancelled: "none",
	}
	return ui.Cell{Tone: cmp.Or(tones[state], "info"), Text: state.Label()}
}

// orderValue returns an order's total, or the reason why it is free of charge.
func orderValue(o *orders.Order) i18n.Message {
	if o.Warranty && o.Total().Hundredths == 0 {
		return label("free_under_warranty")
	}
	return i18n.Value(o.Total())
}

// summarise adds the terms and lines of a real or test order.
func summarise(v *view, o *orders.Order) {
	v.tile("total", i18n.Value(o.Total()))
	v.tile("method", o.Method.Label())
	if o.Fee > 0 {
		v.tile("fee", i18n.Value(o.Amount(o.Fee)))
	}
	v.tile("reference", i18n.Raw(o.Reference))
	lines := section{Title: label("lines"), Table: newTable("part", "vehicle", "quantity", "price", "state", "promised")}
	if o.Address != "" {
		lines.Text = i18n.M("parts.deliver_to", "address", o.Address)
	}
	for _, l := range o.Lines {
		vehicle := ui.TextCell(l.VIN)
		if l.FitUnchecked {
			vehicle.Tone, vehicle.Detail = "warn", label("fit_unchecked")
		}
		var promised ui.Cell
		if l.Cancelled < l.Quantity {
			promised = ui.DayCell(l.Promised)
		}
		if l.Earliest != "" {
			promised.Detail = i18n.M("parts.not_before", "date", i18n.Day(l.Earliest))
		}
		if l.Whole {
			promised.Detail = i18n.Join(promised.Detail, label("one_shipment"))
		}
		addRow(&lines.Table, partCell(l.Number, l.Name), vehicle, ui.NumberCell(l.Quantity), ui.MoneyCell(o.Amount(l.Price)),
			ui.Cell{Text: progress(l)}, promised)
	}
	v.add(lines)
	if o.Note != "" {
		v.add(section{Title: label("note"), Text: i18n.Raw(o.Note)})
	}
	for _, change := range o.Deviations() {
		v.notice("warn", change)
	}
}

func progress(l orders.Line) i18n.Message {
	var shares []i18n.Message
	add := func(place i18n.Message, quantity int64) {
		if quantity > 0 {
			shares = append(shares, i18n.M("parts.share", "name", place, "value", quantity))
		}
	}
	add(orders.Shipped.Label(), l.Shipped)
	for _, reservation := range l.Reservations {
		if reservation.Quantity > 0 {
			shares = append(shares, i18n.M("parts.reserved_in", "name", reservation.Name, "quantity", reservation.Quantity))
		}
	}
	add(label("back_order"), l.BackOrdered())
	add(orders.Cancelled.Label(), l.Cancelled)
	return i18n.Value(shares)
}

func (p shopPages) order(r *ui.Request, v *view) error {
	o, err := p.Orders.Get(r.Context(), r.Principal, orderID(r))
	if err != nil {
		return err
	}
	invoices, err := p.Orders.Invoices(r.Context(), r.Principal, o.ID)
	if err != nil && !errors.Is(err, authz.ErrForbidden) {
		return err
	}
	v.Title = i18n.M("parts.order_title", "number", o.Number())
	v.Status, v.Subtitle = stateBadge(o.State), buyerName(r, o.Client, o.ClientName)
	actions := section{Forms: promoteNextStep(v, orderForms(r.Principal, o))}
	summarise(v, o)
	if o.Warranty {
		if err := p.addReview(r, v, o); err != nil {
			return err
		}
	}
	if o.Claim != "" && r.Principal.Can(authz.ViewCases) {
		actions.Links = append(actions.Links, link(label("claim"), "/cases/"+url.PathEscape(o.Lines[0].VIN)+"/"+o.Claim))
	}
	for _, invoice := range invoices {
		actions.Links = append(actions.Links, link(invoice.Title(), invoice.Path()))
	}
	v.add(actions)
	if len(o.Shipments) > 0 {
		v.add(section{Title: label("shipments"), Table: shipmentTable(o)})
	}
	events := history(r.Principal, o.Client, o.Events)
	if o.Client != 0 {
		events.Download = new(link(label("response"), orders.Path(o.ID)+"/ubl"))
	}
	v.add(events)
	return nil
}

// promoteNextStep puts the form that advances an order at the top of its page, and returns the other forms.
func promoteNextStep(v *view, forms []*form.View) []*form.View {
	if len(forms) == 0 {
		return nil
	}
	next, others := forms[0], forms[1:] // orders.Actions lists the steps in the order in which they are taken
	switch orders.Action(next.Name) {
	case orders.Approve:
		v.Buttons = []*form.View{next}
		if i := slices.IndexFunc(others, func(f *form.View) bool { return f.Name == string(orders.Cancel) }); i >= 0 {
			others[i].Submit = label("do.decline")
			v.Buttons = append(v.Buttons, others[i])
			others = slices.Delete(others, i, i+1)
		}
	case orders.Fit:
		v.Buttons = []*form.View{next}
	case orders.Ship, orders.Deliver:
		v.add(section{Title: next.Title, Forms: []*form.View{next}})
		next.Title = i18n.Message{}
	default:
		return forms
	}
	return others
}

func shipmentName(index int) i18n.Message { return i18n.M("parts.shipment_title", "number", index+1) }

func shipmentTable(o *orders.Order) ui.Table {
	list := newTable("shipment", "part", "state", "document")
	for i, s := range o.Shipments {
		var contents []string
		for _, shipped := range s.Lines {
			contents = append(contents, fmt.Sprintf("%d × %s", shipped.Quantity, o.Lines[shipped.Line].Number))
		}
		state := ui.Cell{Text: orders.Shipped.Label(), Detail: i18n.Raw(s.Tracking)}
		if s.Delivered {
			state.Text = orders.Delivered.Label()
		}
		var advice ui.Cell
		if o.Client != 0 {
			advice = link(label("advice"), fmt.Sprintf("%s/ubl?shipment=%d", orders.Path(o.ID), i+1))
		}
		addRow(&list, ui.Cell{Text: shipmentName(i), Detail: i18n.Value(i18n.Day(s.Day))},
			ui.Cell{Text: i18n.Value(contents)}, state, advice)
	}
	return list
}

func history(by authz.Principal, client int64, events []orders.Event) section {
	list := newTable("date", "event", "document")
	for _, event := range events {
		var proof ui.Cell
		if client != 0 && by.CanForClient(client, authz.ManageBilling, parts.ViewParts) {
			proof = link(label("receipt"), receipts.Path(event.Receipt))
		}
		addRow(&list, ui.Cell{Text: i18n.Value(event.At)}, ui.Cell{Text: i18n.M("audit." + event.Action)}, proof)
	}
	return section{Title: label("history"), Table: list}
}

func orderForms(by authz.Principal, o *orders.Order) (forms []*form.View) {
	for _, action := range orders.Actions {
		if o.Allows(by, action) != nil {
			continue
		}
		forms = append(forms, foldedForm(string(action), append(actionFields(o, action), hidden("revision", o.Revision))...))
	}
	if !by.Can(parts.OrderParts) {
		return forms
	}
	if returnable := returnableLines(o); returnable != nil {
		f := foldedForm("return", choice("part", returnable), quantityField(),
			choice("reason", options("reason.", orders.Reasons...)), required("description", form.TextArea), attachmentField())
		f.Footnote = label("return.help")
		forms = append(forms, f)
	}
	if by.Client == o.Client {
		forms = append(forms, foldedForm("repeat"))
	}
	return forms
}

func actionFields(o *orders.Order, action orders.Action) (fields []form.Field) {
	switch action {
	case orders.Ship:
		for i, l := range o.Lines {
			fields = append(fields, lineQuantityField(i, l.Number+" · "+l.Name, l.VIN, l.Reserved()))
		}
		return append(fields, optional("tracking", form.Text))
	case orders.Deliver:
		var travelling []form.Option
		for i, s := range o.Shipments {
			if !s.Delivered {
				travelling = append(travelling, form.Option{Value: fmt.Sprint(i + 1), Label: shipmentName(i)})
			}
		}
		return []form.Field{choice("shipment", travelling)}
	case orders.Reinvoice:
		shipment := choice("shipment", nil)
		for i, s := range o.Shipments {
			if s.Invoice != 0 {
				shipment.Options = append(shipment.Options, form.Option{Value: fmt.Sprint(i + 1), Label: shipmentName(i)})
			}
		}
		shipment.Help = label("reinvoice.help")
		return []form.Field{shipment}
	case orders.Redirect:
		return []form.Field{withValue(required("address", form.TextArea), o.Address)}
	}
	return nil
}

func returnableLines(o *orders.Order) (lines []form.Option) {
	for i, s := range o.Shipments {
		for j, shipped := range s.Lines {
			if l := o.Lines[shipped.Line]; shipped.Returned < shipped.Quantity {
				part := strings.TrimSuffix(strings.Join([]string{l.Number, l.Name, l.VIN}, " · "), " · ")
				lines = append(lines, form.Option{
					Value: fmt.Sprint(i, "/", j), Label: i18n.M("parts.share", "name", shipmentName(i), "value", part),
				})
			}
		}
	}
	return lines
}

func (p shopPages) postOrder(r *ui.Request, in input) error {
	switch in.text("do") {
	case "repeat":
		return p.addToCart(r, in, orders.Addition{Order: orderID(r)})
	case "return":
		return p.openRequest(r, in)
	}
	_, err := p.Orders.Change(r.Context(), r.Principal, in.key(), orderID(r), orders.Change{
		Action: orders.Action(in.text("do")), Revision: in.number("revision"), Address: in.text("address"),
		Quantities: in.numbers("quantities"), Tracking: in.text("tracking"), Shipment: in.number("shipment"),
	})
	return proceed(r, orders.Path(orderID(r)), err)
}

func (p shopPages) document(r *ui.Request) error {
	shipment := ui.WholeNumber(cmp.Or(r.FormValue("shipment"), "0"))
	data, err := p.Orders.Document(r.Context(), r.Principal, orderID(r), shipment)
	if err != nil {
		return err
	}
	return r.Download(fmt.Sprintf("P-%d-%d.xml", orderID(r), shipment), "application/xml", data)
}
