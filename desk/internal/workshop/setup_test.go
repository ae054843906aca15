package workshop_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

func TestPackagesTakePartsFromStock(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	ctx, admin := t.Context(), g.ada.Principal
	_, err := g.Parts.Import(ctx, admin, parts.Options{Mode: parts.Replace},
		[]byte("number,name,price,unit\nF-1,Oil filter,12,\nOIL,Engine oil,14,LTR\n"))
	desktest.Must(t, errors.Join(err, g.Orders.SaveWarehouse(ctx, admin, parts.Warehouse{Name: "Store"})))
	desktest.Must(t, g.Orders.Book(ctx, admin, "delivery", orders.Booking{Kind: parts.Received, Items: []orders.BookedItem{
		{Warehouse: "Store", Number: "F-1", Quantity: 1}, {Warehouse: "Store", Number: "OIL", Quantity: 20},
	}}))
	wantOil := func(onHand, reserved int64) {
		t.Helper()
		if oil, err := g.Parts.Get(ctx, admin, "OIL"); err != nil || oil.Stock[0].OnHand != onHand ||
			oil.Stock[0].Reserved != reserved {
			t.Errorf("the stock is %+v (%v), want %d with %d reserved", oil.Stock, err, onHand, reserved)
		}
	}
	g.ada.Post("/workshop/packages", g.ada.Get("/workshop/packages").Form("editor", "do", "save",
		"work0", "Lube service", "hours0", "0.5", "number0_0", "f1", "number0_1", "OIL", "quantity0_1", "4.5")).
		Shows(msg("workshop.saved"))
	g.mechanic.Get("/orders/parts?q=filter").Shows("F-1").Lacks("12")

	// A mechanic adds the package, and the order gets prices that he cannot see.
	first := g.checkIn()
	page := g.mechanic.Get(first + "?go=on")
	press(g.mechanic, page.Form("editor"), "package", page.Button("Lube service").Attr("value")).Lacks("EUR")
	g.ada.Get(first).Shows("138.00 EUR").Row("Engine oil", "4.5 l", "63.00 EUR", msg("repair.supply.reserved"))
	second := g.checkIn("work0", "lube service")
	g.ada.Get(second).Row("Oil filter", msg("repair.supply.short"))
	wantOil(20, 10)
	g.ada.SaveVisit(editForm(g.ada, second, "number0_0", "OIL")).Lacks("Oil filter", "12.00") // the price follows the number
	g.record(second, "decision", "decline", "channel", "phone")
	wantOil(20, 5)
	g.finish(first)
	wantOil(15, 0)
	g.amend(first, "quantity0_1", "3").WantStatus(http.StatusOK)
	wantOil(17, 0)
}

func TestDiary(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	const monday, tuesday, wednesday, thursday = "2099-03-02", "2099-03-03", "2099-03-04", "2099-03-05"
	g.ada.Post("/workshop/calendar", g.ada.Get("/workshop/calendar").Form("do=calendar", "capacity", "1",
		"hours1", "8-12", "hours2", "8-12", "hours4", "8-12, 14-18", "from0", tuesday)).Shows(msg("workshop.saved"))
	book := func(day, clock string) *desktest.Page {
		path := "/cars/" + g.vin + "/book"
		return g.odile.Post(path, g.odile.Get(path).Form("day", "day", day, "time", clock))
	}
	book(monday, "13:00").Shows(msg("diary.error.hours"))
	order := strings.Replace(book(monday, "9h30").Shows("09:30").Path, "/repairs/", "/visit/", 1)
	for _, day := range []string{monday, tuesday, wednesday} {
		book(day, "").WantStatus(http.StatusUnprocessableEntity).Shows(msg("diary.error.next", "day", "5 March 2099"))
	}

	// Staff may overbook after a warning.
	form := g.ada.NewVisit(desktest.VIN(2), "", "do", "book", "expected", monday, "time", "08:00")
	g.ada.Post("/visit", form).Shows(msg("diary.overbook.hint"))
	g.ada.SaveVisit(form)
	week := g.mechanic.Get("/diary?week=" + wednesday).Shows(msg("diary.full", "booked", "2"))
	if got := week.URLs(`^/visit/.+`); len(got) != 2 || got[1] != order {
		t.Errorf("the diary lists %q, want %s second", got, order)
	}
	move := func(fields ...string) *desktest.Page {
		return g.ada.Post(order+"/progress", g.ada.Get(order).Form("do=progress", fields...))
	}
	move("expected", wednesday).Shows(msg("diary.overbook"))
	move("expected", thursday, "time", "14:00").WantStatus(http.StatusOK)
	g.odile.Get(inPortal(order)).Shows("5 March 2099", "14:00")
	book(thursday, "").WantStatus(http.StatusUnprocessableEntity)
	move("stage", "cancelled")
	book(thursday, "").WantStatus(http.StatusOK)

	// Erasing the customer frees her day.
	desktest.Must(t, g.Customers.Erase(t.Context(), g.ada.Principal, g.odile.Principal.Client))
	if got := g.ada.Get("/diary?week=" + monday).URLs(`^/visit/.+`); len(got) != 1 {
		t.Errorf("the diary lists %q", got)
	}
}
