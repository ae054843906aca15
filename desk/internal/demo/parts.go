package demo

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

const partsCatalogue = `number,name,price,fits,superseded_by,oversized,wear
41 060 21R,Front brake pads,54.90,Renault Clio | Renault Captur,,,front_pads
41 060 07R,Front brake pads,52.40,Renault Clio | Renault Captur,41 060 21R,,front_pads
21 010 44R,Water pump,186.40,Renault Scenic | Renault Megane,,,
15 208 95R,Oil filter,11.80,,,,
24 410 70R,Battery 70 Ah,139.00,,,,battery
65 100 32R,Bonnet,412.00,Renault Clio:2019-,,yes,
`

// sellParts lets a dealer order parts from the manufacturer. It creates one order that awaits shipment and another
// that awaits approval.
func sellParts(w *world) {
	seller := w.users["manufacturer"]
	d := seller.desk
	_, err := d.Parts.Import(w.ctx, seller.Principal, parts.Replace, []byte(partsCatalogue))
	dealer := w.addCompany(maker, "Atelier Exemple", "5 cours Exemple")
	w.check(errors.Join(err,
		d.Parts.SetDiscount(w.ctx, seller.Principal, dealer, "", 15_00),
		d.Orders.SaveWarehouse(w.ctx, seller.Principal, parts.Warehouse{Name: "Central", Days: 1}),
		d.Orders.Book(w.ctx, seller.Principal, "demo", orders.Booking{Kind: parts.Received, Items: []orders.BookedItem{
			{Warehouse: "Central", Number: "41 060 21R", Quantity: 12},
			{Warehouse: "Central", Number: "15 208 95R", Quantity: 80},
			{Warehouse: "Central", Number: "21 010 44R", Quantity: 1},
		}}),
		d.Orders.SetLimit(w.ctx, w.join("parts_buyer", dealer).Principal, authz.ClientCustomer, new(int64(250_00))),
	))
	clerk := w.addAccount(maker, authz.Principal{Name: "Parts clerk", Role: authz.ClientCustomer, Client: dealer})
	for _, number := range []string{"41 060 21R", "21 010 44R"} {
		_, err := d.Orders.Place(w.ctx, clerk.Principal, number, orders.Draft{
			Terms: orders.Terms{Method: orders.Courier, Address: "5 cours Exemple, 69001 Lyon"},
			Items: []orders.Item{{Number: number, Quantity: 2}},
		})
		w.check(err)
	}
}
