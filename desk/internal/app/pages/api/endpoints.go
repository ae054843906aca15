package api

import (
	"cmp"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/trade/tokens"
)

func (a API) endpoints() []endpoint {
	return []endpoint{
		{id: "searchParts", pattern: "GET /parts", summary: "Search the catalogue", scope: tokens.ReadCatalogue,
			query: []string{"q", "vin", "model", "year", "available", "after"}, handler: handle(a.search)},
		{id: "replaceCatalogue", pattern: "PUT /catalogue", summary: "Replace the catalogue with a CSV or XLSX file",
			scope: tokens.WriteCatalogue, handler: a.importCatalogue(parts.Replace)},
		{id: "updateCatalogue", pattern: "PATCH /catalogue", summary: "Add or replace the parts in a CSV or XLSX file",
			scope: tokens.WriteCatalogue, handler: a.importCatalogue(parts.Update)},
		{id: "bookStock", pattern: "POST /stock", summary: "Book a delivery or a stocktake",
			scope: tokens.WriteStock, keyed: true, handler: handle(a.book)},
		{id: "listOrders", pattern: "GET /orders", summary: "List orders, newest first",
			scope: tokens.ReadOrders, query: []string{"state", "after"}, handler: handle(a.listOrders)},
		{id: "placeOrder", pattern: "POST /orders", summary: "Place or test an order",
			scope: tokens.WriteOrders, keyed: true, handler: handle(a.place)},
		{id: "placeUBLOrder", pattern: "POST /orders/ubl", summary: "Place or test a UBL order, once per order ID",
			scope: tokens.WriteOrders, query: []string{"test"}, handler: handle(a.placeUBL)},
		{id: "getOrder", pattern: "GET /orders/{order}", summary: "Get an order",
			scope: tokens.ReadOrders, handler: handle(a.getOrder)},
		{id: "changeOrder", pattern: "POST /orders/{order}", summary: "Apply an action to an order",
			scope: tokens.WriteOrders, keyed: true, handler: handle(a.change)},
		{id: "getOrderResponse", pattern: "GET /orders/{order}/response", summary: "Get the UBL order response",
			scope: tokens.ReadOrders, handler: handle(a.document)},
		{id: "getDespatchAdvice", pattern: "GET /orders/{order}/shipments/{shipment}",
			summary: "Get the UBL despatch advice of a shipment, numbered from 1",
			scope:   tokens.ReadOrders, handler: handle(a.document)},
		{id: "getInvoice", pattern: "GET /invoices/{invoice}", summary: "Get an invoice or credit note as EN 16931 UBL",
			scope: tokens.ReadInvoices, handler: handle(a.invoice)},
	}
}

// pathID returns the named numeric parameter from the URL path. It returns 0 if the route has no such parameter, and
// -1 if the value is malformed.
func pathID(r *ui.Request, name string) int64 {
	id, err := strconv.ParseInt(cmp.Or(r.PathValue(name), "0"), 10, 64)
	if err != nil {
		return -1
	}
	return id
}

func key(r *ui.Request) string { return r.Header.Get("Idempotency-Key") }

func boolean(r *ui.Request, name string) (bool, error) {
	value, err := strconv.ParseBool(r.FormValue(name))
	if err != nil && r.URL.Query().Has(name) {
		return false, fault.New("field", name, "expected true or false")
	}
	return value, nil
}

func (a API) search(r *ui.Request, _ none) (result page[part], err error) {
	q := parts.Query{Text: r.FormValue("q"), After: r.FormValue("after")}
	if q.Available, err = boolean(r, "available"); err != nil {
		return result, err
	}
	q.Model, err = a.Orders.ModelOf(r.Context(), r.Principal, r.FormValue("vin"), r.FormValue("model"), r.FormValue("year"))
	if err != nil {
		return result, err
	}
	found, err := a.Parts.Search(r.Context(), r.Principal, q)
	return newPage(found, newPart), err
}

func (a API) importCatalogue(mode parts.Mode) handler {
	return handle(func(r *ui.Request, file tableFile) (parts.Version, error) {
		return a.Parts.Import(r.Context(), r.Principal, mode, file)
	})
}

func (a API) book(r *ui.Request, booking orders.Booking) (booked, error) {
	return booked{len(booking.Items)}, a.Orders.Book(r.Context(), r.Principal, key(r), booking)
}

func (a API) listOrders(r *ui.Request, _ none) (page[order], error) {
	filter := orders.Filter{State: orders.State(r.FormValue("state")), After: r.FormValue("after")}
	found, err := a.Orders.List(r.Context(), r.Principal, filter)
	return newPage(found, newOrder), err
}

func orderOrError(o *orders.Order, err error) (order, error) {
	if err != nil {
		return order{}, err
	}
	return newOrder(o), nil
}

func (a API) place(r *ui.Request, draft orders.Draft) (order, error) {
	return orderOrError(a.Orders.Place(r.Context(), r.Principal, key(r), draft))
}

func (a API) placeUBL(r *ui.Request, document xmlDocument) (order, error) {
	draft, err := orders.ParseUBL(document)
	if err != nil {
		return order{}, err
	}
	if draft.Test, err = boolean(r, "test"); err != nil {
		return order{}, err
	}
	return orderOrError(a.Orders.Place(r.Context(), r.Principal, "ubl/"+draft.Reference, draft))
}

func (a API) getOrder(r *ui.Request, _ none) (order, error) {
	return orderOrError(a.Orders.Get(r.Context(), r.Principal, pathID(r, "order")))
}

func (a API) change(r *ui.Request, change orders.Change) (order, error) {
	return orderOrError(a.Orders.Change(r.Context(), r.Principal, key(r), pathID(r, "order"), change))
}

func (a API) document(r *ui.Request, _ none) (xmlDocument, error) {
	return a.Orders.Document(r.Context(), r.Principal, pathID(r, "order"), pathID(r, "shipment"))
}

func (a API) invoice(r *ui.Request, _ none) (xmlDocument, error) {
	document, err := a.Billing.Document(r.Context(), r.Principal, pathID(r, "invoice"))
	if err != nil {
		return nil, err
	}
	return document.UBL(), nil
}
