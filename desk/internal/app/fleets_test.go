package app_test

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// fleetScene is a company with two vans at Lyon's portal. The first van covers 100 km a day.
type fleetScene struct {
	*parties
	client  int64
	manager *desktest.User
	other   string // VIN of the second van
}

func startFleet(t *testing.T) *fleetScene {
	t.Helper()
	s := &fleetScene{parties: startParties(t), other: desktest.VIN(2)}
	for _, vin := range []string{s.vin, s.other} {
		s.log.EnterAt(s.log.Now().AddDate(-3, 0, 0), desktest.Manufacturer, "vehicle.created/1", vin, fmt.Sprintf(
			`{"make":"Example","model":"Porto","fuel":"diesel","imported":false,"model_year":%d}`, s.log.Now().Year()-3))
	}
	s.log.Reading(desktest.Lyon, s.other, 12_000, 90)
	arrival := s.log.Reading(desktest.Lyon, s.vin, 30_000, 200)
	s.log.EnterAt(s.log.Now().AddDate(0, 0, -200), desktest.Lyon, "service.visit/1", s.vin, fmt.Sprintf(
		`{"lines":[{"pay":"internal","work_type":"oil"}],"odometer_work":false,"order_no":"1","reading_in":%q,
		"service_type":"maintenance","next_service":{"km":52000}}`, arrival))
	s.clerk.CheckIn(s.vin, "50000", "work0", "Brakes", "price0", "400",
		"work1", "Pump", "price1", "777", "pay1", "warranty")
	s.garage.Drain()
	s.addWarranty(45)
	s.progress(3, "awaiting_parts")
	s.client = s.garage.AddClient("Colis Express (example)", s.vin, s.other)
	s.backdateOwnership()
	s.manager = s.garage.PortalUser(s.client, authz.ClientAdministrator)
	s.garage.Sync()
	return s
}

// backdateOwnership states that the clients have always owned their vehicles.
func (s *fleetScene) backdateOwnership() {
	storetest.Update(s.t, s.garage.DB, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE client_vehicles SET owned_from = 0`)
	})
}

// progress reports on the second van's repair in Turin.
func (s *fleetScene) progress(daysAgo int, state string) {
	s.log.EnterAt(s.log.Now().AddDate(0, 0, -daysAgo), desktest.Turin, "service.progress/1", s.other, fmt.Sprintf(
		`{"order":"0197a3f2-79b0-7cc3-98c4-dc0c0c07398f","state":%q,"work_types":["gearbox"],"expected":%q}`,
		state, s.day(4)))
}

func (s *fleetScene) configure(action string, fields ...string) *desktest.Page {
	return s.manager.Post("/fleet/settings", s.manager.Get("/fleet/settings").Form("do="+action, fields...))
}

// importPrices imports 40 prices that all follow from age and distance, and any further rows.
func (s *fleetScene) importPrices(furtherRows string, fields ...string) *desktest.Page {
	file := "make,model,year,price,mileage\n"
	for i := range 40 {
		age, km := 1+i%5, 15_000+i/5*10_000
		price := 20_000 * math.Exp(-0.1*float64(age-3)-float64(km-50_000)/500_000)
		file += fmt.Sprintf("example,PORTO,%d,%.0f,%d\n", s.log.Now().Year()-age, price, km)
	}
	values := s.clerk.Get("/market").Form("do=prices", "source", "Asking prices (example)", "unit", "km")
	files := map[string][]byte{"file": []byte(file + furtherRows)}
	return s.clerk.PostFiles("/market", desktest.Set(values, fields...), files)
}

func TestFleetPagesFollowTheLog(t *testing.T) {
	t.Parallel()
	s := startFleet(t)
	stale := s.manager.Get("/fleet/settings").Form("do=amounts", "downtime", "1")
	s.configure("amounts", "downtime", "-1").WantStatus(http.StatusUnprocessableEntity)
	s.configure("amounts", "downtime", "2").Shows(msg("fleet.saved"))
	s.manager.Post("/fleet/settings", stale).WantStatus(http.StatusConflict)
	s.configure("label", "vin", s.other, "label", "=<i>Van 2", "depot", "Turin")
	s.configure("label", "vin", desktest.VIN(9), "label", "Not ours").Shows(msg("fleet.label.unknown"))

	turin := s.garage.Log.Member(t.Context(), desktest.Turin).LegalName
	overview := s.manager.Get("/fleet").Lacks("777").
		Shows(msg("fleet.headline", "count", "2"), msg("fleet.cover.ends"), msg("fleet.distance_expected"))
	overview.Labelled(msg("fleet.table.stays")).ShowsExactly("1")
	overview.Section(msg("fleet.attention")).Row("=<i>Van 2", turin)
	s.manager.Get(overview.Link(msg("fleet.table.stays")).Attr("href")).Row("=<i>Van 2", turin, msg("locale:code.gearbox"))
	overview.Labelled(msg("fleet.column.downtime")).ShowsExactly("3", msg("fleet.tile.downtime", "amount", "6.00 EUR"))
	overview.Labelled(msg("fleet.tile.cost")).
		ShowsExactly("400.00 EUR", msg("fleet.tile.rate", "rate", "0.020", "currency", "EUR"))
	if !strings.Contains(overview.HTML, "400.00\u00a0EUR") {
		t.Error("a line can break between an amount and its currency")
	}
	s.manager.Get("/fleet?table=components").Section(msg("fleet.column.cost", "currency", "EUR")).Shows("400.00 EUR")
	s.manager.Get("/fleet?table=workshops").Section(msg("fleet.column.downtime")).Shows(turin, "3")
	s.manager.Get("/fleet?depot=Turin").Shows(msg("fleet.headline", "count", "1")).Lacks("400.00")
	s.manager.Get("/fleet?to=" + s.day(-5)).Lacks("400.00").Labelled(msg("fleet.column.downtime")).ShowsExactly("0")
	s.manager.Get("/fleet/export?format=csv&table=stays").Shows("'=", s.day(4)+",3.00,6.00")
	for _, query := range []string{"?from=soon", "?from=2999-01-01", "?table=x", "?after=-1", "/export?format=doc"} {
		if status := s.manager.Try("/fleet" + query).Status; status/100 != 4 {
			t.Errorf("%s: status %d", query, status)
		}
	}

	driver := s.garage.PortalUser(s.client, authz.ClientCustomer)
	stranger := s.garage.PortalUser(s.garage.AddClient("Other"), authz.ClientAdministrator)
	for _, path := range []string{"/fleet", "/fleet/export?format=csv"} {
		driver.Get(path).Shows(s.vin).Lacks("EUR", "400.00")
		stranger.Get(path).Lacks(s.vin, "Porto")
	}
	driver.Try("/fleet/settings").WantStatus(http.StatusForbidden)

	s.progress(1, "collected")
	s.log.Enter(desktest.Lyon, "ownership.changed/1", s.vin, `{"kind":"sale"}`)
	s.garage.Sync()
	overview = s.manager.Get("/fleet").Lacks(s.vin, "400.00")
	overview.Labelled(msg("fleet.table.stays")).ShowsExactly("0")
	overview.Labelled(msg("fleet.column.downtime")).ShowsExactly("2")
	s.manager.Try(s.card + "/forecast").WantStatus(http.StatusForbidden)
	s.log.Advance(5 * time.Second)
	nextOwner := s.garage.PortalUser(s.garage.AddClient("Buyer", s.vin), authz.ClientAdministrator)
	s.garage.Sync()
	s.backdateOwnership() // even with a wrong purchase date, data from before the sale must stay hidden
	nextOwner.Get("/fleet").Shows(s.vin, "Porto").Lacks("400.00")
}

func TestEstimatesAreApprovedWithinTheFleetLimit(t *testing.T) {
	t.Parallel()
	s := startFleet(t)
	estimate := func(want visits.Stage, vin string, fields ...string) {
		t.Helper()
		values := desktest.Set(s.clerk.NewVisit(vin, "50000", fields...), "do", "save", "work0", "Clutch", "vat", "20")
		setStage(s.clerk, s.clerk.SaveVisit(values).Path, visits.AwaitingApproval).WantStatus(http.StatusOK)
		got := storetest.Value[string](t, s.garage.DB, `SELECT stage FROM visits WHERE id = ?`, values.Get("id"))
		if got != string(want) {
			t.Errorf("%s %q: the stage is %s, want %s", vin, fields, got, want)
		}
	}
	estimate(visits.AwaitingApproval, s.vin, "price0", "1")
	s.configure("amounts", "limit", "300").Shows(msg("fleet.saved"))
	estimate(visits.InProgress, s.vin, "price0", "250")
	estimate(visits.AwaitingApproval, s.vin, "price0", "250.01")
	estimate(visits.AwaitingApproval, s.vin, "price0", "10 CHF")
	estimate(visits.AwaitingApproval, s.vin, "price0", "200", "work1", "Engine", "price1", "60")
	unpriced := s.clerk.NewVisit(s.vin, "50000", "do", "save", "work0", "Clutch", "price0", "10", "work1", "Engine", "vat", "20")
	setStage(s.clerk, s.clerk.SaveVisit(unpriced).Path, visits.AwaitingApproval).Shows(msg("repair.error.no_estimate"))
	estimate(visits.AwaitingApproval, desktest.VIN(3), "price0", "10")
	s.manager.Get("/").Shows(msg("fleet.approved", "amount", "300.00 EUR"))

	ownLimit := &scalar.Amount{Hundredths: 500_00, Currency: "EUR"}
	s.manager = s.garage.AddUser(authz.Principal{
		Name: "Deputy", Role: authz.ClientAdministrator, Client: s.client, Limit: ownLimit,
	})
	s.configure("amounts", "limit", "501").Shows(msg("authz.limit.exceeded", "limit", "500.00 EUR"))
}

func TestFleetCostsRespectSharingAndErasure(t *testing.T) {
	t.Parallel()
	s := startFleet(t)
	turin := s.log.Desk(desktest.Turin)
	turin.Hire("Tea", authz.Reception).CheckIn(s.other, "15000", "work0", "Gearbox", "price0", "1500")
	turin.Drain()
	s.garage.Sync()
	s.manager.Get("/fleet").Lacks("1,500.00").
		Section(msg("fleet.chart.months")).Shows(msg("fleet.note.unpriced", "count", "1"))

	grant := s.log.Enter(desktest.Turin, "access.granted/1", s.other, fmt.Sprintf(
		`{"basis":"fleet_contract","grantee":{"member":%q},"purpose":"service","types":"all","expires":%q}`,
		desktest.Lyon, record.FormatUTC(s.log.Now().AddDate(0, 1, 0))))
	s.log.Enter(desktest.Turin, "documents.shared/1", s.other, fmt.Sprintf(`{"open":true,"with":{"grant":%q}}`, grant))
	s.garage.Sync()
	s.manager.Get("/fleet").Lacks(msg("fleet.note.unpriced")).Labelled(msg("fleet.tile.cost")).
		ShowsExactly("1,900.00 EUR")

	visit := storetest.Value[string](t, turin.DB, `SELECT leaf FROM records WHERE type = 'service.visit/1'`)
	s.log.Enter(desktest.Turin, "personal.erased/1", s.other,
		fmt.Sprintf(`{"basis":"request","fields":["cost"],"record":%q}`, visit))
	s.garage.Sync()
	s.manager.Get("/fleet").Labelled(msg("fleet.tile.cost")).ShowsExactly("400.00 EUR")

	// A service plan does not appear in the vehicle's change feed, so only the scheduled read finds it.
	s.log.Enter(desktest.Manufacturer, "service.plan/1", s.vin,
		`{"plan":"p","model_match":{"wmi":"VF1","vds_pattern":"??????"},"intervals":[{"km":40000,"op_codes":["BELT"]}]}`)
	storetest.Update(t, s.garage.DB, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE vehicle_facts SET refresh_at = 1`)
	})
	desktest.Must(t, s.garage.Facts.RequestDueReads(t.Context()))
	s.garage.Sync()
	s.manager.Get("/fleet").Shows(msg("fleet.cover.missed")).Labelled(msg("fleet.overdue")).ShowsExactly("1")

	// Costs stay private even if a vehicle changes hands without a sale on the log.
	successor := s.garage.PortalUser(s.garage.AddClient("Successor", s.vin), authz.ClientAdministrator)
	successor.Get("/fleet").Shows("Porto").Lacks("400.00")
}

func TestForecastsAndContactList(t *testing.T) {
	t.Parallel()
	s := startFleet(t)
	s.manager.Get(s.card).Shows(msg("forecast.title"), msg("damage.report"))
	s.importPrices("example,Porto,2020,cheap,5\n").Shows(msg("form.table.cell", "row", "42", "column", verbatim("price")))
	s.importPrices("", "month", "2999-01", "currency", "money").
		Shows(msg("market.month.invalid"), msg("market.currency.invalid"))
	withheld := msg("forecast.withheld")
	forecast := s.manager.Get(s.card+"/forecast").
		Shows(msg("forecast.caution"), msg("forecast.distance.range", "low", "59,900 km", "high", "76,100 km"),
			msg("forecast.distance.basis", "distance", "36,500 km"))
	forecast.Section(msg("vehicle.next_service")).Shows(msg("forecast.between"))
	forecast.Section(msg("fleet.table.expected")).Shows(withheld)
	forecast.Section(msg("forecast.value")).Shows(withheld)
	imported := s.importPrices("").Row("Asking prices (example)", "EUR")
	imported.Cell(msg("fleet.column.listings")).ShowsExactly("40")
	imported.Cell(msg("fleet.column.models")).ShowsExactly("1")
	s.manager.Get(s.card+"/forecast").Shows("20,000.00 EUR", msg("forecast.value.basis", "count", "40"),
		"Asking prices (example)")
	forecast = s.manager.Get("/cars/" + s.other + "/forecast")
	forecast.Section(msg("forecast.distance")).Shows(withheld)
	forecast.Section(msg("forecast.value")).Shows(withheld)

	s.clerk.Get("/contacts").Shows("Colis Express", s.vin, msg("fleet.due.service"), msg("fleet.cover.ends")).
		Lacks(s.other)
	s.clerk.Post("/contacts/"+s.vin, nil).WantStatus(http.StatusOK).Lacks(s.vin)

	s.log.Enter(desktest.Lyon, "ownership.changed/1", s.vin, `{"kind":"stolen"}`)
	s.garage.Sync()
	s.manager.Get(s.card + "/forecast").Section(msg("forecast.value")).Shows(withheld)
	s.clerk.Get("/contacts").Lacks(s.vin)
}

// checkPhoneLayout checks that tiles leave no empty cell, and that a long menu is easy to tap and hides no content.
func checkPhoneLayout(b *desktest.Browser) {
	b.Do(chromedp.EmulateViewport(320, 640))
	b.Wait(`innerWidth === 320 && document.querySelectorAll(".bottombar > *").length === 5`)
	b.Wait(`[...document.querySelectorAll(".bottombar > *")].map((link) => link.getBoundingClientRect()).every((box) =>
		box.width >= 44 && box.height >= 44 && box.right <= innerWidth && box.bottom <= innerHeight)`)
	b.Wait(`(scrollTo(0, document.body.scrollHeight), document.querySelector("#language").getBoundingClientRect().bottom <=
		document.querySelector(".bottombar").getBoundingClientRect().top)`)
	b.Eval(`String(document.querySelector(".tiles > :last-child:nth-child(even)")?.remove())`)
	b.Wait(`document.querySelector(".tiles > :last-child").offsetWidth === document.querySelector(".tiles").clientWidth`)
	b.Do(chromedp.EmulateViewport(1280, 800))
}

func TestFleetPagesInBrowser_Long(t *testing.T) {
	t.Parallel()
	b, s := desktest.NewBrowser(t), startFleet(t)
	s.importPrices("")
	b.As(s.manager)
	b.Open("/fleet/settings")
	b.Fill("#amounts-downtime", "120")
	b.Click(`form:has([value=amounts]) button`)
	b.See(msg("fleet.saved"))
	b.Open("/fleet")
	b.See(msg("fleet.tile.downtime"))
	b.Inspect("fleet")
	checkPhoneLayout(b)
	b.Eval(`String(document.querySelector("details:has(#filter-workshop)").open = true)`)
	b.Eval(fmt.Sprintf(`document.querySelector("#filter-workshop").value = %q`, desktest.Turin))
	b.Click(b.Button(msg("fleet.show")))
	b.See(msg("fleet.note.filter", "selection", "Officina di Torino (example)"))
	b.Open(s.card + "/forecast")
	b.Inspect("forecast")
	b.Open(s.card + "/damage")
	b.Fill("#report-text", "The rear door does not lock.")
	b.Upload("#report-photo", "door.jpg", desktest.JPEG(t, 400, 300))
	b.Click(b.Button(msg("damage.send")))
	b.See(msg("damage.waiting"))
	b.Wait(`document.querySelector("main img").naturalWidth == 400`)
	b.Inspect("damage")
	b.As(s.clerk)
	b.Open("/contacts")
	b.Inspect("contacts")
}
