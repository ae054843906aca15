package workshop_test

import (
	"net/http"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/internal/rectype"
)

func TestTwoPeopleEditOneOrder(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Front pads", "price0", "120", "work1", "Wash", "price1", "10")
	adas, maxs := editForm(g.ada, order), editForm(g.mechanic, order)

	// Each adds a job in the same empty row, and changes another value of the first job.
	g.mechanic.SaveVisit(desktest.Set(maxs, "hours0", "1", "work2", "Wipers", "price0", "1")).Lacks("120.00", "EUR")
	g.ada.Post("/visit/check", desktest.Set(adas, "work2", "Cabin")).Shows(msg("repair.behind"))
	page := g.ada.SaveVisit(desktest.Set(adas, "price0", "130", "work2", "Cabin filter", "price2", "25"))
	page.Row("Front pads", "210.00 EUR")
	page.Row("Wipers", msg("work.no_price"))
	page.Row("Cabin filter", "25.00 EUR")

	// A page that saves again does not undo a colleague's later change of a value that it set earlier.
	g.ada.SaveVisit(editForm(g.ada, order, "hours0", "2", "price2", "15"))
	g.mechanic.SaveVisit(maxs).Row(msg("work.labour"), msg("work.measure.hur", "quantity", "2"))

	// The same value is a conflict. It is shown on its job, and holds the order open.
	g.mechanic.SaveVisit(desktest.Set(maxs, "work0", "Rear brakes"))
	conflict := g.ada.Post("/visit", desktest.Set(adas, "work0", "Front brakes")).WantStatus(http.StatusUnprocessableEntity)
	conflict.Shows(msg("repair.conflict", "value", "Front brakes", "stored", "Rear brakes"))
	g.mechanic.Try(order + "/review").Shows(msg("repair.error.conflicts"))
	key := conflict.Button(msg("repair.conflict.use", "value", "Front brakes")).Attr("value")
	press(g.ada, conflict.Form("editor"), "accept", key).Lacks(msg("repair.conflict"), "Rear brakes")

	// So is the removal of a job that a colleague has changed, in either order.
	adas, maxs = editForm(g.ada, order), editForm(g.mechanic, order)
	press(g.ada, adas, "remove", adas.Get("job1")).Lacks("Wash")
	restored := g.mechanic.Post("/visit/check", desktest.Set(maxs, "work1", "Wash and wax", "hours2", "0.2"))
	restored.Shows(msg("repair.conflict.removed"))
	press(g.ada, editForm(g.ada, order), "accept", adas.Get("job1"))
	adas.Set("job1", "")
	adas.Del("work1")
	adas.Del("part1")
	adas.Del("price1")
	press(g.ada, adas, "remove", adas.Get("job2")).Shows(msg("repair.conflict.removed"))
	press(g.ada, editForm(g.ada, order), "reject", adas.Get("job2"))

	g.finish(order)
	g.wantLogged("Front brakes/customer", "Wipers/customer", "Cabin filter/customer")
	if readings := g.inForce(g.vin, rectype.OdometerReading); len(readings) != 2 {
		t.Errorf("the log has %d readings, want the earlier one and the arrival", len(readings))
	}
}

func TestEditsAfterClosingWaitForAnAmendment(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Front pads", "price0", "120")
	maxs := editForm(g.mechanic, order)
	g.finish(order)
	g.mechanic.SaveVisit(desktest.Set(maxs, "work1", "Timing belt", "hours1", "2")).Shows(msg("repair.late"), "Timing belt")
	g.ada.Get("/").Shows(msg("repair.late"))
	g.wantLogged("Front pads/customer")

	g.amend(order).Shows(msg("repair.late.confirm.error"), "Timing belt")
	g.amend(order, "late", "yes").Lacks(msg("repair.late")).Row("Timing belt", "160.00 EUR")
	g.wantLogged("Front pads/customer", "Timing belt/customer")
	g.ada.Get(order + "/invoice").Shows(msg("billing.repair.unapproved"))
}

func TestOneBookingCheckedInTwiceLogsOneReading(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.ada.SaveVisit(g.ada.NewVisit(g.vin, "", "do", "book", "expected", "2099-03-02")).Path
	first, second := editForm(g.ada, order, "km", "50000"), editForm(g.mechanic, order, "km", "50001", "work0", "Rear tyres")
	g.ada.SaveVisit(first)
	g.mechanic.Post("/visit", second).Shows(msg("repair.conflict.mileage", "value", "50001"))
	g.ada.Get(order).Shows("Rear tyres", "50,000 km")
	if readings := g.inForce(g.vin, rectype.OdometerReading); len(readings) != 2 {
		t.Errorf("the log has %d readings, want the earlier one and the arrival", len(readings))
	}
}

func TestOrderNumbersAreUnique(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	g.checkIn("order", "OR-41")
	g.ada.Post("/visit", g.ada.NewVisit(g.vin, "50000", "do", "save", "order", "or 41")).Shows(msg("repair.error.number_taken"))
	if number := g.order(g.checkIn()).Order; number != "OR-42" {
		t.Errorf("the next order is %q", number)
	}
}

func TestConflictingPricesAreNamed(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Front pads", "price0", "120")
	first, second := editForm(g.ada, order, "price0", "130"), editForm(g.ada, order, "price0", "140")
	g.ada.SaveVisit(first)
	g.ada.Post("/visit", second).WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("repair.conflict", "field", msg("work.price"), "value", "140", "stored", "130"))
}
