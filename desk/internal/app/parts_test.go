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
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/internal/receipt"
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
	upload("/parts/pricing", "import", partsCatalogue+"X,Y,free,,\n").
		Shows(msg("form.table.cell", "row", "5", "column", verbatim("price")))
	upload("/parts/pricing", "import", partsCatalogue).WantStatus(http.StatusOK)
	takeStep(admin, "/parts/pricing", "discount", "client", fmt.Sprint(company), "discount", "10 %").Shows("10%")
	takeStep(admin, "/parts/stock", "warehouse", "name", "Central", "days", "1").
		Shows(msg("parts.working_days", "count", "1"))
	upload("/parts/stock", "book", "warehouse,number,quantity\nCentral,4106R,2\n").Shows(msg("audit.parts.booked"))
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

	b.visit(buyer, "/parts/settings", msg("parts.tokens"))
	b.send("pin", msg("parts.cart"), "shortcuts", "cart")
	b.Wait(`location.pathname === "/"`)
	b.Inspect("parts-home")
	b.Click(`#shortcuts [href="/parts/cart"]`)
	b.See(msg("parts.cart.none"), msg("parts.orders"), msg("parts.warranty"), msg("parts.settings"))
	b.Click(`.tabs [href="/parts"]`)
	b.See("Van brake pads")
	b.Fill("#filter-vin", vin)
	b.Click(b.Button(msg("list.filter")))
	b.See(msg("parts.for_model", "model", "Renault Clio (2021)"))
	buyer.Get("/parts?vin="+vin).Shows("45.00 EUR", "Oil filter <b>").Lacks("Van brake pads")
	b.Inspect("parts-search")
	b.Click(`[href^="/parts/items/4106r"]`)
	b.send("add", msg("parts.do.quantities"), "quantity", "3")

	takeStep(admin, "/parts/pricing", "discount", "discount", "8")
	courier := []string{"method", "courier", "address", "1 quai Exemple, Lyon"}
	b.send("checkout", msg("parts.error.price", "price", "46.00 EUR"), courier...)
	b.Inspect("parts-cart")
	b.send("accept", "46.00 EUR")
	b.send("checkout", msg("parts.test_order.approval"), courier...)
	order := b.send("checkout", msg("parts.state.awaiting_approval"))
	b.visit(manager, order, "143.00 EUR")
	b.send("approve", msg("parts.state.confirmed"))
	promise := buyer.Get(order).Row(msg("audit.parts.approved")).URL(`^/receipts/\d+$`)

	b.visit(admin, order, msg("parts.share", "name", msg("parts.back_order"), "value", "1"))
	b.send("ship", msg("parts.state.partly_shipped"))
	b.Open("/parts/items/4106r")
	b.send("book", msg("audit.parts.booked"))
	buyer.Get("/").Shows(msg("parts.notify.arrived", "part", "41 06 R"))
	b.Open(order)
	b.send("ship", msg("parts.share", "name", msg("parts.state.shipped"), "value", "3"))
	b.Inspect("parts-order")
	for invoice, total := range map[string]string{"/invoices/1": "116.40 EUR", "/invoices/2": "55.20 EUR"} {
		b.visit(admin, invoice, total)
		b.send("payment", msg("billing.settled"))
	}

	b.visit(buyer, order, msg("parts.shipment_title", "number", "2"))
	b.send("deliver", msg("audit.parts.delivered"))
	request := b.send("return", msg("parts.return_title", "number", "R-1"), "description", "One set too many.",
		"attachment", evidencePDF)
	b.visit(admin, request, "One set too many.")
	b.send("advance", msg("audit.parts.request_updated"), "state", "credited")
	manager.Get(order).Shows(msg("billing.title.credit"))
	manager.Get("/billing").Shows("-55.20 EUR")

	rival := d.PortalUser(d.AddClient("Rival"), authz.ClientAdministrator)
	for _, target := range []string{order, order + "/ubl", request, request + "/file", promise, promise + "/file"} {
		buyer.Get(target)
		rival.Try(target).WantStatus(http.StatusNotFound)
	}
	rival.Get("/parts/items/4106r").Shows("50.00 EUR").Lacks("46.00", msg("parts.movements"))
	rival.Try("/parts?vin=" + vin).Shows(msg("parts.error.model")).Lacks("Clio")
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
	proposal := fleet.WaitFor("/parts/proposals", msg("parts.wear.front_pads")).Lacks(msg("parts.wear.rear_pads")).
		URL(`^/parts\?.+`)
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
	takeStep(p.clerk, order, "fit").Shows(msg("parts.error.no_repair"))
	repair := p.clerk.CheckIn(p.vin, "40100", "do", "save").Path
	takeStep(p.clerk, order, "fit").Lacks(msg("parts.do.fit"))
	p.clerk.Get(repair).Shows(verbatim("Front brake pads"), "50.00 EUR")
	supply(p.vin)
	p.clerk.Get(repair).Shows("100.00 EUR")
	takeStep(p.clerk, order, "return", "description", "One too many.").Shows(msg("parts.error.on_repair"))
	edited := p.clerk.Get(repair+"?go=on").Form("editor", "do", "save")
	for name := range edited {
		if strings.HasPrefix(name, "quantity") && edited.Get(name) != "" {
			edited.Set(name, "0.5") // on each of the two delivered lines
		}
	}
	p.clerk.SaveVisit(edited)
	takeStep(p.clerk, order, "return", "description", "One too many.").Shows(msg("parts.return_title"))

	// The dealer is a client of the manufacturer, where the vehicle is not assigned to it.
	dealer := p.manufacturer.PortalUser(openShop(t, p.support), authz.ClientCustomer)
	takeStep(p.support, "/parts/pricing", "member", "member", desktest.Lyon)
	p.addWarranty(100)
	p.fileClaim().WantStatus(http.StatusOK)
	orderPads(dealer, p.vin, "warranty", "yes").WantStatus(http.StatusUnprocessableEntity)
	claim := p.fileClaim("order", "W-2", "work0", "Hose", "parts", "yes", "file:specialist_report", evidencePDF).Path
	free := orderPads(dealer, p.vin, "warranty", "yes").Shows(msg("parts.state.warranty_review"))
	free.Labelled(msg("parts.total")).ShowsExactly("0.00 EUR")
	order = free.Path
	review := p.support.Get(order).Shows(msg("parts.beyond_claim", "number", "41 06 R"))
	review.Labelled(msg("parts.list_value")).ShowsExactly("100.00 EUR") // the refused set was still in the cart
	p.support.Get(claim).Row("P-1").Shows("100.00 EUR")
	other := p.manufacturer.PortalUser(p.manufacturer.AddClient("Rival"), authz.ClientCustomer)
	orderPads(other, p.vin, "warranty", "yes").Shows(msg("parts.error.no_member"))
	takeStep(p.support, order, "approve").Shows(msg("parts.state.confirmed")).URL(regexp.QuoteMeta(claim))
	dealer.Get("/parts/warranty").Shows("P-1")
}
