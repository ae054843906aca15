package demo

import (
	"errors"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// supply is the trade in parts between a seller and one of its clients.
type supply struct {
	seller, buyer user
	address       string
	parts         []part // the parts that the buyer orders
}

// sellParts lets a dealer order parts from the manufacturer, also under warranty, and the courier company from the
// garage.
func sellParts(w *world) {
	small := slices.DeleteFunc(catalogue(), func(p part) bool { return p.group == "panels" })
	forVans := slices.DeleteFunc(slices.Clone(small), func(p part) bool {
		return p.fits != trafic || p.group != "filters" && p.group != "accessories"
	})
	w.at(w.ago(w.friday(deskAge)+5, 9), func() {
		company := w.addCompany(maker, "Atelier Exemple", "5 cours Exemple", vin(dealersCar), vin(dealersCar+1))
		w.check(w.desks[maker].Orders.SetMember(w.ctx, administrator, company, garage))
		dealer := w.join("parts_buyer", company)
		w.trade(supply{w.users["manufacturer_administrator"], dealer, "5 cours Exemple, 69001 Lyon", small}, 28)
		w.trade(supply{w.users["administrator"], w.users["fleet_client"], "8 quai Exemple, 69001 Lyon", forVans}, 112)
	})
	w.at(w.ago(1, 9), func() {
		buyer, car := w.users["parts_buyer"], w.vehicle(claimForParts)
		i := slices.IndexFunc(small, func(p part) bool { return p.fits == car.model && p.name == "Turbocharger" })
		_, err := buyer.desk.Orders.Place(w.ctx, buyer.Principal, w.newID(), orders.Draft{
			Terms: orders.Terms{Method: orders.Pickup, Warranty: true},
			Items: []orders.Item{{Number: small[i].number, Quantity: 1, VIN: car.vin}},
		})
		w.check(err)
	})
}

// trade fills the seller's warehouses, and schedules an order at regular intervals. At present, one order awaits
// shipment and another approval. A return and a request for a special part await the seller's response.
func (w *world) trade(s supply, intervalDays int) {
	d := s.seller.desk
	w.stock(s.seller)
	w.check(errors.Join(
		d.Parts.SetDiscount(w.ctx, s.seller.Principal, s.buyer.Client, "", 15_00),
		d.Orders.SetLimit(w.ctx, s.buyer.Principal, authz.ClientCustomer, new(int64(250_00))),
	))
	var delivered *orders.Order
	for daysAgo := w.friday(0); daysAgo < 380; daysAgo += intervalDays {
		w.at(w.ago(daysAgo, 17), func() { delivered = w.fulfil(s, w.placeOrder(s, s.buyer, 2), daysAgo) })
	}
	w.at(w.ago(1, 9), func() {
		clerk := w.addAccount(d.Member, authz.Principal{Name: "Parts clerk", Role: authz.ClientCustomer, Client: s.buyer.Client})
		w.placeOrder(s, s.buyer, 1)
		w.placeOrder(s, clerk, 4)
		for _, request := range []orders.RequestDraft{
			{Order: delivered.ID, Quantity: 1, Reason: "not_needed", Description: "Ordered twice. The box is unopened."},
			{Quantity: 1, Description: "Bulkhead with a window for a long-wheelbase Trafic"},
		} {
			_, err := d.Orders.Requests().Open(w.ctx, s.buyer.Principal, w.newID(), request, nil)
			w.check(err)
		}
	})
}

// stock imports the catalogue, and books most of its parts into a warehouse.
func (w *world) stock(seller user) {
	d := seller.desk
	_, err := d.Parts.Import(w.ctx, seller.Principal, parts.Options{Mode: parts.Replace}, catalogueFile())
	received := orders.Booking{Kind: parts.Received}
	for _, p := range catalogue() {
		item := orders.BookedItem{Warehouse: "Central", Number: p.number, Quantity: int64(w.between(20, 90))}
		if p.group == "panels" {
			item.Warehouse, item.Quantity = "Body store", int64(w.between(0, 3))
		}
		if item.Quantity > 0 {
			received.Items = append(received.Items, item)
		}
	}
	w.check(errors.Join(err,
		d.Orders.SaveWarehouse(w.ctx, seller.Principal, parts.Warehouse{Name: "Central", Days: 1}),
		d.Orders.SaveWarehouse(w.ctx, seller.Principal, parts.Warehouse{Name: "Body store", Days: 3}),
		d.Orders.Book(w.ctx, seller.Principal, w.newID(), received),
	))
}

// placeOrder orders several pieces each of three different parts. It returns nil after an error.
func (w *world) placeOrder(s supply, buyer user, quantity int64) *orders.Order {
	draft := orders.Draft{Terms: orders.Terms{
		Method: orders.Courier, Address: s.address, Reference: fmt.Sprint("PO-", w.between(100, 999)),
	}}
	for _, i := range w.random.Perm(len(s.parts))[:3] {
		draft.Items = append(draft.Items, orders.Item{Number: s.parts[i].number, Quantity: quantity + int64(i%3)})
	}
	order, err := buyer.desk.Orders.Place(w.ctx, buyer.Principal, w.newID(), draft)
	w.check(err)
	return order
}

// fulfil ships and delivers an order, and schedules the payment of its invoice.
func (w *world) fulfil(s supply, order *orders.Order, daysAgo int) *orders.Order {
	if w.err != nil {
		return nil
	}
	d := s.seller.desk
	ship := orders.Change{Action: orders.Ship, Tracking: fmt.Sprint("EX", 70_400+order.ID)}
	for _, line := range order.Lines {
		ship.Quantities = append(ship.Quantities, line.Reserved())
	}
	for _, change := range []orders.Change{ship, {Action: orders.Deliver, Shipment: 1}} {
		change.Revision = order.Revision
		changed, err := d.Orders.Change(w.ctx, s.seller.Principal, w.newID(), order.ID, change)
		if order = changed; !w.check(err) {
			return nil
		}
	}
	invoices, err := d.Orders.Invoices(w.ctx, s.seller.Principal, order.ID)
	w.check(err)
	for _, invoice := range invoices {
		w.schedulePayment(s.seller, invoice, daysAgo)
	}
	return order
}
