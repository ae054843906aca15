package app_test

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

func searchPath(query string) string { return "/search?q=" + url.QueryEscape(query) }

func TestSearchReachesEveryKindOfObject(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada, mechanic := d.Hire("Ada", authz.Administrator), d.Hire("Max", authz.Workshop)
	ids := recordCustomerData(t, ada, vin)
	recordPartsData(t, ada, ids)
	order := "/visit/" + ids["id"]
	setStage(ada, order, visits.Collected)
	company := d.AddClient("Colis Express")
	invoice := issueInvoice(t, d, company)
	booking := ada.SaveVisit(ada.NewVisit(desktest.VIN(2), "", "do", "book", "expected", "2099-03-02", "order", "B/5512")).Path

	for query, want := range map[string]string{
		"ab 123cd": "/cars/" + vin, vin: "/cars/" + vin, "odile ex": "/customers/" + ids["customer"], "or 7731": order,
		"b5512": booking, invoice.Number: invoice.Path(), ids["case"][:8]: fmt.Sprintf("/cases/%s/%s", vin, ids["case"]),
		"41 06 r": "/parts/items/4106R", "p-1": "/parts/orders/1", "R-1": "/parts/requests/1",
	} {
		if got := ada.Get(searchPath(query)).Path; !strings.EqualFold(got, want) {
			t.Errorf("%q leads to %s, want %s", query, got, want)
		}
		if suggested := ada.Get("/search/suggestions?q=" + url.QueryEscape(query)).HTML; !strings.Contains(strings.ToLower(suggested), strings.ToLower(want)) {
			t.Errorf("%q suggests %s, want %s", query, suggested, want)
		}
	}
	ada.Get(searchPath("7731")).Section(msg("orders.title")).URL("^" + order + "$")
	ada.CheckIn(desktest.VIN(3), "5000", "plate", "AB-124-CD")
	ada.Get(searchPath("ab12")).Section(msg("menu.cases")).URL(ids["case"])
	for _, nothing := range []string{"%", "'", "<b>x", "999999999999999999999"} {
		ada.Get(searchPath(nothing)).Shows(msg("search.no_match"))
	}
	ada.Try(searchPath("\x00")).WantStatus(http.StatusUnprocessableEntity)

	// Nobody finds what they may not open.
	mechanic.Get(searchPath(invoice.Number)).Shows(msg("search.no_match"))
	d.Hire("Rea", authz.Reader).Get(searchPath("AB-123-CD")).Shows(msg("search.no_match"))
	if got := d.PortalUser(company, authz.ClientFinancier).Get(searchPath(invoice.Number)).Path; got != invoice.Path() {
		t.Errorf("a client's search for its invoice leads to %s", got)
	}
	fleet := d.PortalUser(d.AddClient("Vans", desktest.VIN(4)), authz.ClientAdministrator)
	repair := path.Base(ada.CheckIn(desktest.VIN(4), "7000", "order", "OR-4004").Path)
	d.Drain()
	d.Sync()
	takeStep(fleet, "/fleet/settings", "label", "vin", desktest.VIN(4), "label", "Van 3")
	for query, want := range map[string]string{"van3": "/cars/" + desktest.VIN(4), "or 4004": "/repairs/" + repair} {
		if got := fleet.Get(searchPath(query)).Path; got != want {
			t.Errorf("a fleet's search for %q leads to %s, want %s", query, got, want)
		}
	}
	rival := d.PortalUser(d.AddClient("Taxis"), authz.ClientAdministrator)
	for _, query := range []string{invoice.Number, vin, "AB-123-CD", "Odile", "OR-7731", "OR-4004", "Van 3", "P-1", "R-1", ids["case"][:8]} {
		rival.Get(searchPath(query)).Shows(msg("search.no_match"))
	}
}

func TestCheckInAcceptsAPlateAndOffersTheBooking(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	booking := ada.SaveVisit(ada.NewVisit(vin, "", "do", "book", "expected", "2099-03-02", "plate", "AB-123-CD")).Path
	wantFields(t, ada.Get("/visit?vin=ab123cd"), "id", path.Base(booking))

	// The page's buttons ask before they open a second order, and the typed mileage moves to the booking.
	typed := ada.NewVisit("AB 123 CD", "84210", "do", "save")
	asked := ada.Post("/visit?ask=1", typed).WantStatus(http.StatusConflict)
	existing := asked.Button(msg("visit.existing.use_booking")).Attr("value")
	continued := ada.Post("/visit/instead", asked.Form("editor", "existing", existing))
	if got := ada.SaveVisit(continued.Form("editor", "do", "save")).Shows("84,210 km").Path; got != booking {
		t.Errorf("the booking %s was checked in as %s", booking, got)
	}
	wantRows(t, d, 1, "visits")
	again := ada.Post("/visit?ask=1", ada.NewVisit(vin, "84210", "do", "save")).Shows(msg("visit.existing.order"))
	ada.Post("/visit?ask=1", again.Form("editor", "do", "save", "separate", "1")).Shows(msg("repair.checked_in"))
	wantRows(t, d, 2, "visits WHERE state = 'open'")

	// Looking a vehicle up leaves no draft.
	ada.Post("/visit/check", ada.NewVisit(desktest.VIN(5), ""))
	wantRows(t, d, 0, "visits WHERE state = 'draft'")

	// A draft remains a booking or a check-in.
	for start, heading := range map[string]string{"/visit?book=1": "visit.book", "/visit": "visit.title"} {
		draft := ada.Post("/visit/check", ada.Get(start).Form("editor", "vin", desktest.VIN(5), "notes", "Rattles")).Form("editor")
		ada.Get("/visit/" + draft.Get("id")).Section(msg(heading))
	}

	// A part of a plate, or a plate that two vehicles have had, identifies nothing.
	ada.Post("/visit", ada.NewVisit("123-CD", "1")).Shows(msg("visit.error.unknown_plate"))
	ada.CheckIn(desktest.VIN(2), "5000", "plate", "AB-123-CD")
	ada.Post("/visit", ada.NewVisit("AB-123-CD", "90000")).WantStatus(http.StatusUnprocessableEntity)
}

func TestCheckInByKeyboardFromAnyPage_Long(t *testing.T) {
	t.Parallel()
	b, d := desktest.NewBrowser(t), desktest.Start(t)
	ada := d.Hire("Ada", authz.Reception)
	b.As(ada)
	for i, start := range []string{"/", "/billing", "/cases"} {
		vin, plate := desktest.VIN(i+1), fmt.Sprintf("AB-12%d-CD", i)
		ada.Post(ada.CheckIn(vin, "84210", "plate", plate).Path+"/close", nil)
		b.Resize(desktest.LaptopScreen)
		b.Open(start)
		b.Press("/" + strings.ToLower(plate) + kb.ArrowDown + kb.ArrowDown + "\r")
		b.Wait(`document.activeElement.id === "km"`)
		b.Press("84260")
		b.Wait(`scrollY === 0 && document.getElementById("save").getBoundingClientRect().bottom < innerHeight`)
		b.Press("\r")
		b.See(msg("repair.checked_in"), plate, "84,260 km")
	}

	b.Press("/ab")
	b.See("AB-121-CD")
	b.Press(kb.ArrowDown)
	b.InspectBothThemes("suggestions")
}
