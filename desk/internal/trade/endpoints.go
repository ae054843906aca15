package trade

import (
	"cmp"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/api"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
)

var (
	readCatalogue  = api.Scope{Name: "catalogue:read", Permission: parts.ViewParts}
	writeCatalogue = api.Scope{Name: "catalogue:write", Permission: parts.PriceParts}
	readStock      = api.Scope{Name: "stock:read", Permission: parts.SupplyParts}
	writeStock     = api.Scope{Name: "stock:write", Permission: parts.SupplyParts}
	readOrders     = api.Scope{Name: "orders:read", Permission: parts.ViewParts}
	// The services check the permission for each action on an order, and the access to each invoice.
	writeOrders  = api.Scope{Name: "orders:write", Permission: parts.ViewParts}
	readInvoices = api.Scope{Name: "invoices:read", Permission: parts.ViewParts}
)

type xmlDocument []byte

func (xmlDocument) Format() (string, int64) { return "application/xml", ubl.MaxOrderBytes }

type tableFile []byte

func (tableFile) Format() (string, int64) { return "application/octet-stream", parts.MaxFileBytes }

// partsAPI serves the catalogue, stock and orders to other programs.
type partsAPI struct{ *Area }

func (a partsAPI) endpoints() []api.Endpoint {
	return []api.Endpoint{
		{ID: "searchParts", Pattern: "GET /parts", Summary: "Search the catalogue", Scope: readCatalogue,
			Query: []string{"q", "vin", "model", "year", "available", "after"}, Handler: api.Handle(a.search)},
		{ID: "replaceCatalogue", Pattern: "PUT /catalogue", Summary: "Replace the catalogue with a CSV or XLSX file",
			Scope: writeCatalogue, Query: []string{"test", "merge"}, Handler: a.importCatalogue(parts.Replace)},
		{ID: "updateCatalogue", Pattern: "PATCH /catalogue", Summary: "Add or update the parts in a CSV or XLSX file",
			Scope: writeCatalogue, Query: []string{"test", "merge"}, Handler: a.importCatalogue(parts.Update)},
		{ID: "bookStock", Pattern: "POST /stock", Summary: "Book a delivery or a stocktake",
			Scope: writeStock, Query: []string{"test"}, Keyed: true, Handler: api.Handle(a.book)},
		{ID: "listStock", Pattern: "GET /stock", Summary: "List the stock, or the parts below their reorder levels",
			Scope: readStock, Query: []string{"low", "after"}, Handler: api.Handle(a.listStock)},
		{ID: "listOrders", Pattern: "GET /orders", Summary: "List orders, newest first",
			Scope: readOrders, Query: []string{"state", "after"}, Handler: api.Handle(a.listOrders)},
		{ID: "placeOrder", Pattern: "POST /orders", Summary: "Place or test an order",
			Scope: writeOrders, Keyed: true, Handler: api.Handle(a.place)},
		{ID: "placeUBLOrder", Pattern: "POST /orders/ubl", Summary: "Place or test a UBL order, once per order ID",
			Scope: writeOrders, Query: []string{"test"}, Handler: api.Handle(a.placeUBL)},
		{ID: "getOrder", Pattern: "GET /orders/{order}", Summary: "Get an order",
			Scope: readOrders, Handler: api.Handle(a.getOrder)},
		{ID: "changeOrder", Pattern: "POST /orders/{order}", Summary: "Apply an action to an order",
			Scope: writeOrders, Keyed: true, Handler: api.Handle(a.change)},
		{ID: "requestReturn", Pattern: "POST /orders/{order}/returns", Summary: "Request the return of shipped parts",
			Scope: writeOrders, Keyed: true, Handler: api.Handle(a.requestReturn)},
		{ID: "getOrderResponse", Pattern: "GET /orders/{order}/response", Summary: "Get the UBL order response",
			Scope: readOrders, Handler: api.Handle(a.document)},
		{ID: "getDespatchAdvice", Pattern: "GET /orders/{order}/shipments/{shipment}",
			Summary: "Get the UBL despatch advice of a shipment, numbered from 1",
			Scope:   readOrders, Handler: api.Handle(a.document)},
		{ID: "getInvoice", Pattern: "GET /invoices/{invoice}", Summary: "Get an invoice or credit note as EN 16931 UBL",
			Scope: readInvoices, Handler: api.Handle(a.invoice)},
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

func boolean(r *ui.Request, name string) (bool, error) {
	value, err := strconv.ParseBool(r.FormValue(name))
	if err != nil && r.URL.Query().Has(name) {
		return false, fault.New("field", name, "expected true or false")
	}
	return value, nil
}

func (a partsAPI) search(r *ui.Request, _ api.None) (result page[part], err error) {
	q := parts.Query{Text: r.FormValue("q"), After: r.FormValue("after")}
	if q.Available, err = boolean(r, "available"); err != nil {
		return result, err
	}
	q.Model, err = a.Orders.ModelOf(r.Context(), r.Principal, r.FormValue("vin"), r.FormValue("model"), r.FormValue("year"))
	if err != nil {
		return result, err
	}
	found, err := a.Parts.Search(r.Context(), r.Principal, q)
	return newPage(found.Page, newPart), err
}

func (a partsAPI) importCatalogue(mode parts.Mode) api.Handler {
	return api.Handle(func(r *ui.Request, file tableFile) (parts.Version, error) {
		test, err := boolean(r, "test")
		merge, mergeErr := boolean(r, "merge")
		if err := cmp.Or(err, mergeErr); err != nil {
			return parts.Version{}, err
		}
		return a.Parts.Import(r.Context(), r.Principal, parts.Options{Mode: mode, Merge: merge, Test: test}, file)
	})
}

func (a partsAPI) book(r *ui.Request, booking orders.Booking) (result booked, err error) {
	result.Items = len(booking.Items)
	switch test, err := boolean(r, "test"); {
	case err != nil:
		return result, err
	case test:
		result.Changes, err = a.Orders.TestBooking(r.Context(), r.Principal, booking)
		return result, err
	}
	return result, a.Orders.Book(r.Context(), r.Principal, api.Key(r), booking)
}

func (a partsAPI) listStock(r *ui.Request, _ api.None) (page[parts.StockItem], error) {
	low, err := boolean(r, "low")
	found, listErr := a.Parts.Stock(r.Context(), r.Principal, low, r.FormValue("after"))
	return newPage(found, func(item parts.StockItem) parts.StockItem { return item }), cmp.Or(err, listErr)
}

func (a partsAPI) listOrders(r *ui.Request, _ api.None) (page[order], error) {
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

func (a partsAPI) place(r *ui.Request, draft orders.Draft) (order, error) {
	return orderOrError(a.Orders.Place(r.Context(), r.Principal, api.Key(r), draft))
}

func (a partsAPI) placeUBL(r *ui.Request, document xmlDocument) (order, error) {
	draft, err := orders.ParseUBL(document)
	if err != nil {
		return order{}, err
	}
	if draft.Test, err = boolean(r, "test"); err != nil {
		return order{}, err
	}
	return orderOrError(a.Orders.Place(r.Context(), r.Principal, "ubl/"+draft.Reference, draft))
}

func (a partsAPI) getOrder(r *ui.Request, _ api.None) (order, error) {
	return orderOrError(a.Orders.Get(r.Context(), r.Principal, pathID(r, "order")))
}

func (a partsAPI) change(r *ui.Request, change orders.Change) (order, error) {
	return orderOrError(a.Orders.Change(r.Context(), r.Principal, api.Key(r), pathID(r, "order"), change))
}

func (a partsAPI) requestReturn(r *ui.Request, d returnDraft) (requestedReturn, error) {
	if pathID(r, "order") <= 0 {
		return requestedReturn{}, store.ErrNotFound
	}
	id, err := a.Orders.Requests().Open(r.Context(), r.Principal, api.Key(r), orders.RequestDraft{
		Order: pathID(r, "order"), Shipment: d.Shipment - 1, Line: d.Line - 1, Quantity: d.Quantity, Reason: d.Reason,
		Description: d.Description,
	}, nil)
	return requestedReturn{id, (&orders.Request{ID: id}).Number()}, err
}

func (a partsAPI) document(r *ui.Request, _ api.None) (xmlDocument, error) {
	return a.Orders.Document(r.Context(), r.Principal, pathID(r, "order"), pathID(r, "shipment"))
}

func (a partsAPI) invoice(r *ui.Request, _ api.None) (xmlDocument, error) {
	document, err := a.Billing.Document(r.Context(), r.Principal, pathID(r, "invoice"))
	if err != nil {
		return nil, err
	}
	return document.UBL(), nil
}
