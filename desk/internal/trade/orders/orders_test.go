package orders

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl/ubltest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/cases"
)

func TestPricesDatesAndPartialShipment(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "pad1", 2)
	f.receive("central", "pad1", 5)
	d := draftOf("pad 1", 3)
	d.Items = append(d.Items, Item{Number: "oil1", Quantity: 1})
	o := f.order(buyer, d)
	f.equal("confirmed 152.99 EUR [{1 Local 0 2} {2 Central 2 1}]", o.State, o.Total(), o.Lines[0].Reservations)
	f.equal("2027-03-05 2027-03-11 2027-03-15", o.Day, o.Lines[0].Promised, o.Lines[1].Promised) // the 9th is a holiday
	f.equal("749", f.order(rival, draftOf("oil1", 1)).Lines[0].Price)

	f.publish("number,name,price\nPAD-1,Brake pads,99.00\n")
	stale := *o
	f.refused(f.apply(buyer, o, Ship, 1, 0), i18n.Raw("forbidden"))
	f.refused(f.apply(supplier, o, Ship, 1, 1), i18n.Raw("quantities[1]"))
	f.must(f.apply(supplier, o, Ship, 1, 0))
	f.refused(f.apply(supplier, &stale, Ship, 1, 0), i18n.Raw("desk_conflict"))
	f.must(f.apply(buyer, o, Redirect))
	f.must(f.apply(supplier, o, Ship, 2, 0))
	f.equal("partly_shipped 1 Depot Road 2 New Street", o.State, o.Shipments[0].Address, o.Shipments[1].Address)
	f.must(f.apply(buyer, o, Cancel))
	f.refused(f.apply(buyer, o, Cancel), i18n.M("parts.error.state"))
	f.refused(f.apply(buyer, o, Redirect), i18n.M("parts.error.state"))
	f.equal("shipped 171.60 EUR 0.00 EUR", o.State, f.account(1).Balance, f.account(1).OpenOrders)

	f.receive("Local", "pad1", 1)
	d.Method, d.Warehouse = Consolidated, "central"
	o = f.order(buyer, d)
	f.equal("[{2 Central 2 3}] 2027-03-17 2027-03-17", o.Lines[0].Reservations, o.Lines[0].Promised, o.Lines[1].Promised)
	f.refused(f.apply(supplier, o, Ship, 3, 0), i18n.M("parts.error.consolidated"))
	f.checkBooks()
}

func TestRefusedAndTestOrdersChangeNothing(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "pad1", 5)
	terms := f.account(1).Terms
	terms.Limit = new(int64(200_00))
	f.must(f.Billing.SaveTerms(f.ctx, supplier, 1, terms))
	f.order(buyer, draftOf("pad1", 1))
	before := f.rows()
	for _, test := range []struct {
		want  i18n.Message
		spoil func(*Draft)
	}{
		{i18n.Raw("items[0].quantity"), func(d *Draft) { d.Items[0].Quantity = -1 }},
		{i18n.Raw("items[0].price"), func(d *Draft) { d.Items[0].Price = new(int64(44_99)) }},
		{i18n.Raw("items[0].vin"), func(d *Draft) { d.Items[0].VIN = "VF1" }},
		{i18n.Raw("items[0].unit"), func(d *Draft) { d.Items[0].Unit = "LTR" }},
		{i18n.Raw("items[1].number"), func(d *Draft) { d.Items = append(d.Items, Item{Number: "X", Quantity: 1}) }},
		{i18n.M("parts.error.superseded", "successor", "PAD-1"), func(d *Draft) { d.Items[0].Number = "pad0" }},
		{i18n.M("parts.error.fit"), func(d *Draft) { d.Items[0].Number, d.Items[0].VIN = "door1", clio }},
		{i18n.M("parts.error.oversized"), func(d *Draft) { d.Items[0].Number = "door1" }},
		{i18n.M("billing.over_limit"), func(d *Draft) { d.Items[0].Quantity = 3 }}, // only because of the open order
		{i18n.M("parts.warranty.help"), func(d *Draft) { d.Warranty, d.Items[0].VIN = true, otherClio }},
		{i18n.Raw("items"), func(d *Draft) { d.Items = nil }},
		{i18n.Raw("method"), func(d *Draft) { d.Method = "drone" }},
		{i18n.Raw("address"), func(d *Draft) { d.Address = " " }},
		{i18n.Raw("warehouse"), func(d *Draft) { d.Warehouse = "Moon" }},
		{i18n.Raw("currency"), func(d *Draft) { d.Currency = "SEK" }},
		{i18n.Raw("total"), func(d *Draft) { d.Total = new(int64(45_00)) }},
	} {
		d := draftOf("pad1", 1)
		test.spoil(&d)
		for _, d.Test = range []bool{true, false} {
			f.refused(f.try(buyer, d), test.want)
		}
	}
	d := draftOf("pad1", 2)
	d.Test = true
	o := f.order(buyer, d)
	f.equal("0 98.00 EUR", o.ID, o.Total())

	for row, want := range map[string]string{
		"Local,X,1": "number", "Moon,pad1,1": "warehouse", "Local,pad1,0": "quantity", "local,OIL-1,2": "number",
	} {
		items, err := ParseStock([]byte("warehouse,number,quantity\nLocal,oil1,5\n" + row))
		f.must(err)
		f.refused(f.Book(f.ctx, supplier, "count", Booking{parts.Counted, items}),
			i18n.M("form.table.cell", "row", "3", "column", want))
	}
	f.equal(fmt.Sprint(before), f.rows())
	f.equal("P-2", f.order(buyer, draftOf("pad1", 2)).Number())
}

func TestApproval(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "pad1", 9)
	f.must(f.SetLimit(f.ctx, manager, authz.ClientCustomer, new(int64(53_00))))
	f.refused(f.SetLimit(f.ctx, buyer, authz.ClientCustomer, nil), i18n.Raw("forbidden"))
	o := f.order(buyer, draftOf("pad1", 2))
	f.equal("awaiting_approval confirmed", o.State, f.order(buyer, draftOf("pad1", 1)).State)

	junior, promoted := manager, buyer
	junior.Limit, promoted.Role = &scalar.Amount{Hundredths: 60_00, Currency: "EUR"}, authz.ClientAdministrator
	f.refused(f.apply(supplier, o, Ship, 2), i18n.M("parts.error.state"))
	f.refused(f.apply(supplier, o, Approve), i18n.Raw("forbidden"))
	f.refused(f.apply(promoted, o, Approve), i18n.Raw("forbidden"))
	f.refused(f.apply(rival, o, Approve), i18n.Raw("not_found"))
	f.refused(f.apply(junior, o, Approve), i18n.M("authz.limit.exceeded"))
	f.must(f.apply(manager, o, Approve))

	d := draftOf("pad1", 1)
	d.Warranty, d.Items[0].VIN = true, clio
	o = f.order(buyer, d)
	f.refused(f.apply(manager, o, Approve), i18n.Raw("forbidden"))
	f.must(f.apply(supplier, o, Approve))
	f.must(f.apply(supplier, o, Ship, 1))
	f.must(f.apply(buyer, o, Deliver))
	f.equal("0.00 EUR 0", f.account(1).Balance, o.Lines[0].ToFit) // the vehicle is not assigned to this client
}

func TestBackOrdersAreFilledOldestFirst(t *testing.T) {
	f := newFixture(t)
	first, second := f.order(buyer, draftOf("oil1", 2)), f.order(rival, draftOf("oil1", 2))
	third := f.order(buyer, draftOf("oil1", 3))
	reserved := func(o *Order) int64 { return f.reload(o).Lines[0].Reserved() }
	_, err := f.catalogue.Import(f.ctx, supplier, parts.Options{Mode: parts.Replace}, []byte("number,name,price\nA,Bolt,1\n"))
	f.must(err)
	f.receive("Local", "oil1", 3) // although it has been withdrawn
	f.equal("2 1 0", reserved(first), reserved(second), reserved(third))
	f.equal("2", f.count(`SELECT count(*) FROM notifications WHERE texts LIKE '%has arrived%'`))
	f.must(f.apply(buyer, first, Cancel))
	f.equal("cancelled 2 1", first.State, reserved(second), reserved(third))

	_, err = f.Requests().Open(f.ctx, rival, "key", RequestDraft{Description: "Grille", Quantity: 1}, []byte("%PDF-1.4\n"))
	f.must(err)
	erase := func(tx *store.Tx, c privacy.Customer) error { return f.Erase(tx, c.ID) }
	registry := &privacy.Registry{Features: []privacy.Data{{Erase: erase}}}
	f.must(customers.New(customers.Config{DB: f.DB, Privacy: registry}).Erase(f.ctx, supplier, rival.Client))
	f.equal("3 2 0", reserved(third),
		f.count(`SELECT count(*) FROM part_orders`), f.count(`SELECT count(*) FROM attachments`))
}

func TestCartTemplatesAndPriceChanges(t *testing.T) {
	f := newFixture(t)
	carts, pickup := f.Carts(), Draft{Terms: Terms{Method: Pickup}}
	for range 2 {
		f.must(carts.Add(f.ctx, buyer, "a", Addition{Item: Item{Number: "pad0", Quantity: 2}, VINs: []string{clio, otherClio}}))
	}
	f.must(carts.SaveTemplate(f.ctx, buyer, "Brakes"))
	f.publish("number,price,group\nPAD-1,60.00,\n")
	_, err := carts.Checkout(f.ctx, buyer, 1, pickup)
	f.refused(err, i18n.M("parts.error.price", "number", "PAD-1", "price", "60.00 EUR"))
	f.must(carts.AcceptPrices(f.ctx, buyer, 1, []int64{60_00, 60_00}))
	_, err = carts.Checkout(f.ctx, buyer, 1, pickup)
	f.refused(err, i18n.Raw("desk_conflict"))
	for range 2 {
		o, err := carts.Checkout(f.ctx, buyer, 2, pickup)
		f.must(err)
		f.equal("P-1 240.00 EUR", o.Number(), o.Total())
	}

	f.refused(carts.Add(f.ctx, rival, "b", Addition{Template: 1}), i18n.Raw("not_found"))
	f.refused(carts.Add(f.ctx, rival, "b", Addition{Order: 1}), i18n.Raw("not_found"))
	f.must(carts.DeleteTemplate(f.ctx, rival, 1))
	f.must(carts.Add(f.ctx, manager, "b", Addition{Template: 1, VINs: []string{clio}}))
	f.must(carts.Add(f.ctx, manager, "c", Addition{Order: 1}))
	cart, err := carts.Get(f.ctx, manager)
	f.must(err)
	f.equal("2 4", len(cart.Items), cart.Items[0].Quantity)
	f.must(carts.SetQuantities(f.ctx, manager, cart.Revision, []int64{0, 1}))
	o, err := carts.Checkout(f.ctx, manager, cart.Revision+1, pickup)
	f.must(err)
	f.equal("60.00 EUR "+otherClio, o.Total(), o.Lines[0].VIN)
}

func TestReturnsAndSpecialParts(t *testing.T) {
	f := newFixture(t)
	f.receive("Local", "pad1", 2)
	o := f.order(buyer, draftOf("pad1", 2))
	f.must(f.apply(supplier, o, Ship, 2))
	open := func(by authz.Principal, order, quantity int64, reason string) error {
		d := RequestDraft{Order: order, Quantity: quantity, Reason: reason, Description: "Details"}
		_, err := f.Requests().Open(f.ctx, by, rand.Text(), d, nil)
		return err
	}
	advance := func(by authz.Principal, id int64, stage Stage) error {
		return f.Requests().Advance(f.ctx, by, rand.Text(), id, Step{Stage: stage, Reply: "Noted", Part: "door1"})
	}
	due := func(id int64) string {
		r, err := f.Requests().Get(f.ctx, buyer, id)
		f.must(err)
		return r.Due.In(cases.ZoneAt("America/New_York", 0)).Format(time.DateOnly)
	}
	f.refused(open(rival, o.ID, 1, defective), i18n.Raw("not_found"))
	f.must(open(buyer, o.ID, 2, defective))
	f.equal("2027-03-15", due(1))
	f.refused(open(buyer, o.ID, 1, defective), i18n.M("parts.error.returnable", "quantity", "0"))
	f.refused(advance(buyer, 1, Credited), i18n.M("parts.error.state"))
	f.refused(advance(buyer, 1, Withdrawn), i18n.Raw("forbidden")) // only the supplier may reply
	f.must(advance(supplier, 1, Refused))
	f.must(errors.Join(open(buyer, o.ID, 1, defective), open(buyer, o.ID, 1, "not_needed")))
	f.must(errors.Join(advance(supplier, 2, Accepted), advance(supplier, 2, Credited), advance(supplier, 3, Credited)))
	f.refused(advance(supplier, 3, Credited), i18n.M("parts.error.state"))
	f.equal("9.60 EUR 1", f.account(1).Balance, f.count(`SELECT on_hand FROM stock_levels`))

	f.must(open(buyer, 0, 1, ""))
	f.equal("2027-04-04", due(4))
	f.must(advance(supplier, 4, Customs))
	f.refused(advance(buyer, 4, Withdrawn), i18n.M("parts.error.state"))
	f.must(advance(supplier, 4, Available))
}

func TestReturnsAndSalesLimitThePartsToFit(t *testing.T) {
	f := newFixture(t)
	assign := func(client int64) {
		storetest.Update(t, f.DB, func(tx *store.Tx) error {
			return tx.Exec(`REPLACE INTO client_vehicles (vin, customer, since) VALUES (?, ?, 0)`, clio, client)
		})
	}
	assign(buyer.Client)
	f.receive("Local", "pad1", 5)
	d := draftOf("pad1", 5)
	d.Items[0].VIN = clio
	o := f.order(buyer, d)
	returnOne := func() int64 {
		draft := RequestDraft{Order: o.ID, Quantity: 1, Reason: defective, Description: "Cracked"}
		id, err := f.Requests().Open(f.ctx, buyer, rand.Text(), draft, nil)
		f.must(err)
		return id
	}
	toFitAfter := func(id int64, stage Stage) int64 {
		f.must(f.Requests().Advance(f.ctx, supplier, rand.Text(), id, Step{Stage: stage, Reply: "Noted"}))
		return f.reload(o).Lines[0].ToFit
	}
	f.must(f.apply(supplier, o, Ship, 5))
	first, second := returnOne(), returnOne()
	f.must(f.apply(buyer, o, Deliver))
	f.equal("3 4", toFitAfter(first, Credited), toFitAfter(second, Refused))
	f.equal("3 3", toFitAfter(returnOne(), Credited), toFitAfter(returnOne(), Refused))

	f.Fit = func(*store.Tx, string, visits.DeliveredPart) (bool, error) { return true, nil }
	assign(rival.Client)
	f.refused(f.apply(supplier, o, Fit), i18n.M("parts.error.no_repair"))
	assign(buyer.Client)
	f.must(f.apply(supplier, o, Fit))
	f.equal("0", toFitAfter(returnOne(), Refused))
}

func TestTheOfficialUBLOrder(t *testing.T) {
	f := newFixture(t)
	data, err := os.ReadFile(ubltest.SharedFile(t, "ubl-2.1-examples/UBL-Order-2.1-Example.xml"))
	f.must(err)
	f.publish("number,name,price,unit,oversized\nSItemNo001,Paint,50,LTR,yes\nSItemNo011,Brush,15,,\n")
	f.receive("Local", "SItemNo001", 100)
	d, err := ParseUBL(data)
	f.must(err)
	f.refused(f.try(buyer, d), i18n.Raw("currency"))
	d.Currency, d.expires, d.Items[0].Whole = "EUR", "", false
	o := f.order(buyer, d)
	f.equal("6225.00 EUR oversized", o.Total(), o.Method)
	f.must(f.apply(supplier, o, Ship, 100, 0))
	for shipment, want := range []string{`"LTR">120<`, `"LTR">20<`} {
		document, err := f.Document(f.ctx, buyer, o.ID, int64(shipment))
		if err != nil || !bytes.Contains(document, []byte(want)) {
			t.Errorf("the document lacks %s: %v\n%s", want, err, document)
		}
		ubltest.CheckSchema(t, document)
	}
}

func FuzzParseStock(f *testing.F) {
	f.Add([]byte("warehouse,number,quantity\nLocal,oil1,5\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if items, err := ParseStock(data); err == nil && len(items) == 0 || err != nil && fault.Code(err) != "field" {
			t.Errorf("got %v, %v", items, err)
		}
	})
}
