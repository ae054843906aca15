package app_test

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts/receipt"
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/verify"
)

const partsCatalogue = `number,name,price,fits,wear
41 06 R,Front brake pads,50.00,Renault Clio:2019-,front_pads
41 07 R,Van brake pads,70.00,Renault Master,front_pads
15 20 R,Oil filter <b>,9.90,,
`

// openShop publishes a catalogue with two sets of pads in stock, and returns a client with a 10% discount.
func openShop(t *testing.T, admin *desktest.User, vins ...string) int64 {
	company := admin.Desk.AddClient("Saône Taxis", vins...)
	billingtest.Configure(t, admin.Desk.DB, company)
	upload := func(path, action, file string) *desktest.Page {
		return admin.PostFiles(path, admin.Get(path).Form("do="+action), map[string][]byte{"file": []byte(file)})
	}
	upload("/parts/pricing", "import", partsCatalogue+"X,Y,free,,\n").Shows("Row 5, column price")
	upload("/parts/pricing", "import", partsCatalogue).WantStatus(http.StatusOK)
	takeStep(admin, "/parts/pricing", "discount", "client", fmt.Sprint(company), "discount", "10 %").Shows("10%")
	takeStep(admin, "/parts/stock", "warehouse", "name", "Central", "days", "1").Shows("1 working day")
	upload("/parts/stock", "book", "warehouse,number,quantity\nCentral,4106R,2\n").Shows("Stock booked")
	return company
}

// orderPads orders through the cart, and returns the last page.
func orderPads(u *desktest.User, vin string, fields ...string) *desktest.Page {
	takeStep(u, "/parts/items/4106r", "add", "vin", vin)
	page := takeStep(u, "/parts/cart", "checkout", fields...)
	if page.Status != http.StatusOK {
		return page
	}
	return u.Post("/parts/cart", page.Form("total"))
}

// recordPartsData creates the objects for the route test, and adds their IDs.
func recordPartsData(t *testing.T, admin *desktest.User, ids routeIDs) {
	buyer := admin.Desk.PortalUser(openShop(t, admin), authz.ClientCustomer)
	orderPads(buyer, "")
	takeStep(buyer, "/parts/requests", "special", "description", "Grille", "file:drawing", evidencePDF)
	maps.Copy(ids, routeIDs{"part": "4106r", "order": "1", "request": "1", "shipment": "1"})
}

func registerClio(log *desktest.Log, vin string) {
	log.Enter(desktest.Manufacturer, "vehicle.created/1", vin,
		`{"make": "Renault", "model": "Clio", "model_year": 2021, "imported": false}`)
}

func TestPartsOrderInABrowser_Long(t *testing.T) {
	t.Parallel()
	b := caseBrowser{desktest.NewBrowser(t), t}
	d, vin := desktest.Start(t), desktest.VIN(1)
	d.RegisterPortalKey()
	registerClio(d.Cluster, vin)
	d.Cluster.Reading(desktest.Lyon, vin, 40_000, 1)
	admin := d.Hire("Ada", authz.Administrator)
	company := openShop(t, admin, vin)
	buyer, manager := d.PortalUser(company, authz.ClientCustomer), d.PortalUser(company, authz.ClientAdministrator)
	takeStep(manager, "/parts/settings", "limit", "limit", "100").Shows("100.00 EUR")
	takeStep(admin, "/parts/settings", "tariff", "method", "courier", "fee", "5", "days", "1")

	b.visit(buyer, "/parts/settings", "API tokens")
	b.send("pin", "Orders Warehouse Warranty Reports Settings Cart", "shortcuts", "cart")
	b.Inspect("parts-home")
	b.Click(`#areas [href="/parts"]`)
	b.See("Van brake pads")
	b.Fill("#filter-vin", vin)
	b.Click(".shop-filter button")
	b.See("Parts for Renault Clio (2021)")
	buyer.Get("/parts?vin=" + vin).Shows("45.00 EUR").Lacks("Van brake pads").Find("Oil filter &lt;b&gt;")
	b.Inspect("parts-search")
	b.Click(`[href^="/parts/items/4106r"]`)
	b.send("add", "Change quantities", "quantity", "3")

	takeStep(admin, "/parts/pricing", "discount", "discount", "8")
	courier := []string{"method", "courier", "address", "1 quai Exemple, Lyon"}
	b.send("checkout", "is now 46.00 EUR", courier...)
	b.Inspect("parts-cart")
	b.send("accept", "46.00 EUR")
	b.send("checkout", "This order will need approval", courier...)
	order := b.send("checkout", "Awaiting approval")
	b.visit(manager, order, "143.00 EUR")
	b.send("approve", "Confirmed")
	promise := buyer.Get(order).Find(`(?s)Order approved.*?href="(/receipts/\d+)"`)

	b.visit(admin, order, "Back order: 1")
	b.send("ship", "Partly shipped")
	b.Open("/parts/items/4106r")
	b.send("book", "Stock booked")
	buyer.Get("/").Shows("Stock of 41 06 R has arrived")
	b.Open(order)
	b.send("ship", "Shipped: 3")
	b.Inspect("parts-order")
	for invoice, total := range map[string]string{"/invoices/1": "116.40 EUR", "/invoices/2": "55.20 EUR"} {
		b.visit(admin, invoice, total)
		b.send("payment", "Settled")
	}

	b.visit(buyer, order, "Shipment 2")
	b.send("deliver", "Parts delivered")
	request := b.send("return", "Return R-1", "description", "One set too many.", "attachment", evidencePDF)
	b.visit(admin, request, "One set too many.")
	b.send("advance", "Parts request updated", "state", "credited")
	manager.Get(order).Shows("Credit note")
	manager.Get("/billing").Shows("-55.20 EUR")

	rival := d.PortalUser(d.AddClient("Rival"), authz.ClientAdministrator)
	for _, target := range []string{order, order + "/ubl", request, request + "/file", promise, promise + "/file"} {
		buyer.Get(target)
		rival.Try(target).WantStatus(http.StatusNotFound)
	}
	rival.Get("/parts/items/4106r").Shows("50.00 EUR").Lacks("46.00", "Stock movements")
	rival.Try("/parts?vin=" + vin).Shows("Enter the model and year").Lacks("Clio")
	verifyPromiseOffline(t, d, buyer.Get(promise+"/file").HTML)
}

func verifyPromiseOffline(t *testing.T, d *desktest.Desk, file string) {
	policy, err := d.Log.Policy()
	desktest.Must(t, err)
	d.Stop()
	d.Cluster.Stop()
	options := verify.Options{Policy: policy, Now: d.Cluster.Now()}
	report, err := receipt.Verify([]byte(file), options)
	desktest.Must(t, err)
	if text := report.Text(); !strings.Contains(text, "46.00 EUR") || !strings.Contains(text, "line.1.promised") {
		t.Errorf("the receipt lacks the price or the date:\n%s", text)
	}
	if _, err := receipt.Verify([]byte(strings.Replace(file, "46.00 EUR", "36.00 EUR", 1)), options); err == nil {
		t.Error("a receipt with an altered price was accepted")
	}
}

func TestWornAndWarrantyParts(t *testing.T) {
	t.Parallel()
	p := startParties(t)
	registerClio(p.log, p.vin)
	p.log.Reading(desktest.Lyon, p.vin, 40_000, 1)
	p.log.Enter(desktest.Lyon, "diagnostic.scan/1", p.vin,
		`{"source": "workshop", "tool": "Gauge", "brake_pad_wear": {"fl": 85, "rl": 20}}`)
	fleet := p.garage.PortalUser(openShop(t, p.garage.Hire("Bo", authz.Administrator), p.vin), authz.ClientCustomer)
	p.garage.Sync()
	proposal := fleet.WaitFor("/parts/proposals", "Front brake pads").Lacks("Rear brake pads").Find(`href="(/parts\?[^"]+)"`)
	fleet.Get(proposal).Shows("41 06 R").Lacks("41 07 R", "15 20 R")
	order := orderPads(fleet, p.vin).Path
	p.clerk.Get("/parts/proposals").Lacks(p.vin)
	takeStep(fleet, order, "cancel")
	p.clerk.Get("/parts/proposals").Shows(p.vin)

	// The workshop's first delivery arrives before the vehicle, and its second afterwards.
	supply := func(vins string) string {
		order := orderPads(p.clerk, vins).Path
		takeStep(p.clerk, order, "ship")
		return takeStep(p.clerk, order, "deliver").Path
	}
	order = supply(p.vin)
	takeStep(p.clerk, order, "fit").Shows("no open repair order")
	repair := p.clerk.CheckIn(p.vin, "40100", "do", "save").Path
	takeStep(p.clerk, order, "fit").Lacks("Add to the repair order")
	p.clerk.Get(repair).Shows("Front brake pads", "50.00 EUR")
	supply(p.vin)
	p.clerk.Get(repair).Shows("100.00 EUR")

	// The dealer is a client of the manufacturer, where the vehicle is not assigned to it.
	dealer := p.manufacturer.PortalUser(openShop(t, p.support), authz.ClientCustomer)
	p.addWarranty(100)
	p.fileClaim().WantStatus(http.StatusOK)
	orderPads(dealer, p.vin, "warranty", "yes").WantStatus(http.StatusUnprocessableEntity)
	claim := p.fileClaim("order", "W-2", "parts", "yes", "file:specialist_report", evidencePDF).Path
	order = orderPads(dealer, p.vin, "warranty", "yes").Shows("Warranty review", "VAT 0.00 EUR").Path
	takeStep(p.support, order, "approve").Shows("Confirmed").Find(regexp.QuoteMeta(claim))
	dealer.Get("/parts/warranty").Shows("P-1")
}
