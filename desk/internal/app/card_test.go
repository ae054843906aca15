package app_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

func TestCard(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	log, clerk, card := d.Cluster, d.Hire("Ada", authz.Reception), "/cars/"+vin
	log.Reading(desktest.Turin, vin, 60_120, 400)
	clerk.Try(card).Shows(msg("vehicle.unknown")).Lacks("60,120")
	clerk.CheckIn(vin, "84,210", "work0", "Yearly service", "price0", "312.40")

	recall := log.Enter(desktest.Manufacturer, "recall.published/1", "", `{"affected":1,"campaign":"26V-014",
		"component":"brakes","consequence":"longer braking distance","defect":"leak","remedy":"replace","safety":true}`)
	log.Enter(desktest.Manufacturer, "recall.affects/1", vin, fmt.Sprintf(`{"case":%q}`, recall))
	log.Enter(desktest.Manufacturer, "warranty.cover/1", vin, `{"coverage":"powertrain","starts":"2020-01-02",
		"ends":"2099-01-01","parts_groups":["engine","gearbox"],"transferable":true}`)
	reading := log.Reading(desktest.Lyon, vin, 84_215, 0)
	log.Enter("inspection.example/leeds", "inspection.result/1", vin, fmt.Sprintf(`{"expires":"2098-05-03","passed":true,
		"defects":[{"code":"5.2.3","severity":"minor","text":"worn tyre"}],"reading_ref":%q,"test_no":"T-1"}`, reading))
	log.Enter(desktest.Turin, "service.visit/1", vin, fmt.Sprintf(`{"next_service":{"date":"2099-05-04","km":100000},
		"lines":[{"pay":"customer","work_type":"oil","parts":[{"no":"5W30","quantity_100":450}]}],
		"odometer_work":false,"order_no":"T-7","reading_in":%q,"service_type":"maintenance"}`, reading))
	_, err := log.As("insurer.example/mutual").Proof(t.Context(), record.VehicleSubject(vin)) // as an auditor
	desktest.Must(t, err)

	clerk.WaitFor(card+"/access", msg("readers.read", "member", "Mutual Insurance (example)"))
	clerk.Get(card+"/history").
		Shows(msg("locale:defect.minor", "defect", "worn tyre (5.2.3)"), msg("locale:work.part", "part", "5W30", "quantity", "4.5"))
	page := clerk.Get(card)
	page.Labelled(msg("vehicle.recalls")).ShowsExactly("1", "26V-014")
	page.Section(msg("vehicle.warranty")).Labelled(verbatim("Powertrain")).
		Shows(msg("vehicle.until", "limit", "1 January 2099"))
	clerk.Get(card+"/warranty").Shows(msg("locale:code.gearbox"), "leak")
	page.Labelled(msg("vehicle.next_service")).Shows(msg("list.or", "first", "4 May 2099", "last", "100,000 km"))
	page.Labelled(msg("vehicle.inspection.valid")).Shows("3 May 2098")
	clerk.Get("/visit?vin="+vin).Shows("26V-014", msg("locale:code.engine")+", "+msg("locale:code.gearbox"), "4 May 2099",
		"3 May 2098")
	for _, test := range []struct{ filter, value, shown, hidden string }{
		{"kind", "inspection.", "worn tyre", verbatim("Yearly service")},
		{"who", "Officina di Torino (example)", "60,120 km", verbatim("Yearly service")},
		{"year", log.Now().UTC().AddDate(0, 0, -400).Format("2006"), "60,120 km", verbatim("Yearly service")},
		{"cost", "100", "312.40 EUR", "60,120 km"},
	} {
		clerk.Get(card + "?" + test.filter + "=" + url.QueryEscape(test.value)).
			Section(msg("vehicle.tab.history")).Shows(test.shown).Lacks(test.hidden)
	}
	mechanic := d.Hire("Wes", authz.Workshop)
	mechanic.Get(card).Shows(verbatim("Yearly service")).Lacks("312.40")
	mechanic.Get(card + "?cost=300").Lacks(verbatim("Yearly service")) // the filter must not reveal the price either
	if report := log.Verify(vin, []byte(clerk.Get(card+"/proof").HTML)); !report.Verified {
		t.Errorf("the proof file does not verify: %v", report.Failure)
	}
	clerk.Header.Set("Accept-Language", "de")
	clerk.Get(card).WantLanguage(i18n.German).
		Shows(msg("list.or", "first", "4. Mai 2099", "last", "100.000 km"), "312,40 EUR", "60.120 km").Lacks("60,120")
	clerk.Get(card + "/history").WantLanguage(i18n.German).Shows(msg("locale:work.part", "quantity", "4,5"))
}

func TestCardLeadsToTheVehiclesOrders(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk, card := d.Hire("Ada", authz.Reception), "/cars/"+vin
	clerk.Header.Set("Accept-Language", "de")
	closed := clerk.CheckIn(vin, "24000", "order", "OR-1", "work0", "Bremsen", "part0", "P-77", "price0", "1.200").Path
	d.Drain()
	open := clerk.CheckIn(vin, "24055", "order", "OR-2").Path
	d.Drain()

	page := clerk.Get(card).Lacks(msg("vehicle.check_in"), msg("vehicle.tab.condition"))
	if empty := page.URLs("^" + card + "/cases$"); len(empty) > 0 {
		t.Errorf("the page links to the empty tab %s", empty[0])
	}
	orders := page.Section(msg("vehicle.tab.orders"))
	got := []string{page.Link(msg("vehicle.order.open", "number", "OR-2")).Attr("href"), orders.Link("OR-1").Attr("href")}
	if want := []string{open, closed}; !slices.Equal(got, want) {
		t.Errorf("the page links to %v, want %v", got, want)
	}
	history := clerk.Get(card + "/history").Section(msg("vehicle.tab.history"))
	history.Row(verbatim("Bremsen"), "OR-1").Shows("24.000 km", "P-77", "1.200,00 EUR").Lacks("24.055")
	history.Row("24.055 km").Shows(msg("locale:record.odometer.reading.service_in")).Lacks("OR-1", "P-77")
}

func TestCardLabelsBothScalesAfterAReplacement(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	log := d.Cluster
	log.EnterAt(log.Now().AddDate(0, 0, -300), desktest.Lyon, "service.visit/1", vin, fmt.Sprintf(`{"order_no":"1",
		"lines":[{"pay":"customer","work_type":"oil"}],"next_service":{"km":59073},"odometer_work":false,
		"reading_in":%q,"service_type":"maintenance"}`, log.Reading(desktest.Lyon, vin, 44_073, 300)))
	before, after := log.Reading(desktest.Lyon, vin, 59_400, 1), log.Reading(desktest.Lyon, vin, 12, 0)
	log.Enter(desktest.Lyon, "odometer.replaced/1", vin,
		fmt.Sprintf(`{"kind":"cluster_swapped","before_ref":%q,"after_ref":%q,"door_notice":true}`, before, after))
	page := d.Hire("Ada", authz.Reception).Get("/cars/" + vin)
	page.Labelled(msg("vehicle.last_mileage")).ShowsExactly("12 km", msg("vehicle.mileage.total", "total", "59,400 km"))
	page.Section(msg("vehicle.due")).Shows(msg("alert.limit_total", "limit", "59,073 km"))
}

func TestOnlyExaminersSeeAdviceForBuyers(t *testing.T) {
	t.Parallel()
	c, vin := startConsortium(t), desktest.VIN(1)
	c.log.Reading(desktest.Lyon, vin, 90_000, 400)
	c.log.Reading(desktest.Lyon, vin, 40_000, 0)
	c.card(vin).Shows(msg("vehicle.verdict.no")).Lacks(msg("vehicle.advice"))
	c.insurer.Get("/cars/"+vin).Shows(msg("vehicle.verdict.no"), msg("vehicle.advice"))
}

func TestLongHistoryOfAClassicVehicle(t *testing.T) {
	t.Parallel()
	d, count := desktest.Start(t), store.PageSize+2
	for i := range count {
		d.Cluster.Reading(desktest.Lyon, "short/AB12345", 10_000+50*int64(i), count-i)
	}
	d.Sync()
	clerk := d.Hire("Ada", authz.Reception)
	got := followPages(clerk, clerk.Get("/cars?q=b1234").Link(msg("vehicle.tab.history")).Attr("href"), func(page *desktest.Page) (mileages []string) {
		for _, row := range page.Section(msg("vehicle.tab.history")).Rows() {
			mileages = append(mileages, row.Find(`[\d,]+ km`))
		}
		return mileages
	})
	if slices.Reverse(got); !slices.IsSorted(got) || len(got) != count || len(slices.Compact(got)) != count {
		t.Errorf("the pages list %v", got)
	}
}

func TestBuyersLink(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk, card, subject := d.Hire("Ada", authz.Reception), "/cars/"+vin, record.VehicleSubject(vin)
	clerk.CheckIn(vin, "84,210")
	clerk.Post(card+"/share", url.Values{"paper": {"hearsay"}}).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("share.proof.missing"))
	holder := buyersClient(t, clerk, vin)
	if file, err := holder.Proof(t.Context(), subject); err != nil || !d.Cluster.Verify(vin, file).Verified {
		t.Errorf("the link yields no valid proof: %v", err)
	}
	d.Model.Invalidate(vin)
	grant := clerk.WaitFor(card+"/access", msg("readers.used")).Button(msg("readers.revoke")).Attr("value")
	clerk.Post(card+"/stop", url.Values{"grant": {"nonsense"}}).WantStatus(http.StatusUnprocessableEntity)
	clerk.Post(card+"/stop", url.Values{"grant": {grant}}).WantStatus(http.StatusOK).Lacks(msg("readers.link"))
	if _, err := holder.Proof(t.Context(), subject); !logclient.IsForbidden(err) {
		t.Errorf("after the revocation the link yields %v", err)
	}
}

func TestAccessEndsWithASale(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk, card := d.Hire("Ada", authz.Reception), "/cars/"+vin
	visit := func(name, mileage string) (document string) {
		values := clerk.NewVisit(vin, mileage, "work0", "Brakes", "customer", name)
		clerk.Attach(values, desktest.PDF("Invoice for "+name))
		clerk.SaveVisit(values)
		d.Drain()
		return documentLink(clerk.Get(card), msg("document.kind.document"))
	}
	seller, sellersInvoice := addOwner(d, vin), visit("Odile Exemple", "84,210")
	d.Cluster.Enter(desktest.Lyon, "ownership.changed/1", vin, `{"kind":"stolen"}`) // not a change of owner
	if page := clerk.Get(card); page.Count(msg("locale:stolen")) != 1 {
		t.Errorf("the card does not state the theft exactly once: %s", page.Text())
	}
	seller.Get(sellersInvoice).Shows("Odile")
	seller.Get("/cars").Shows(vin)
	seller.Get("/cars?q=aaa00").Shows("84,210")

	d.Cluster.Advance(time.Minute)
	d.Cluster.Enter(desktest.Lyon, "ownership.changed/1", vin, `{"kind":"sale"}`)
	d.Cluster.Advance(time.Minute)
	d.Sync()
	for _, path := range []string{"/cars", card, "/visit?vin=" + vin} {
		clerk.Get(path).Lacks("Odile")
	}
	clerk.Get("/cars?q=odile").Shows(vin, msg("vehicle.sold"))

	purchaser, purchasersInvoice := addOwner(d, vin), visit("Marc Modele", "84,230")
	purchaser.Get(card).Shows("84,210", "84,230").Lacks("Odile", sellersInvoice)
	purchaser.Get(purchasersInvoice).Shows("Marc")
	purchaser.Try(sellersInvoice).WantStatus(http.StatusForbidden)
	purchaser.Get("/cars?q=exemple").Shows(msg("search.no_match"))
	for _, path := range []string{card, card + "/proof", card + "/report", purchasersInvoice, "/cars?q=" + vin} {
		seller.Try(path).WantStatus(http.StatusForbidden).Shows(msg("vehicle.sold"))
	}
	seller.Get("/cars").Lacks(vin)
}
