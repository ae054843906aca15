package workshop_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
)

func TestApprovalPerJob(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Front pads", "price0", "300", "work1", "Rear tyres", "price1", "260")
	g.sendEstimate(order)
	repair := inPortal(order)
	answer := g.odile.Get(repair).Form("estimate", "decision", "each", g.verdict(order, 0), "approved")
	g.odile.Post(repair, answer).Shows(msg("repair.error.each_job"))
	answer.Set(g.verdict(order, 1), "declined")
	g.odile.Post(repair, answer)
	receipt := g.odile.Post(repair, answer).Row(msg("repair.event.approved"), "Front pads", "360.00 EUR",
		"Odile").URL(`^/receipts/\d+$`)
	g.odile.Get(receipt).Shows("approved: Front pads at 360.00 EUR", "declined: Rear tyres at 312.00 EUR")

	// A higher price needs a new approval, whoever closes the order. An answer to an older estimate does not count.
	g.ada.SaveVisit(editForm(g.ada, order, "price0", "350")).Shows(msg("work.standing.exceeded"))
	g.mechanic.Get(order+"/review").Shows(msg("repair.error.unapproved")).Lacks(msg("repair.finish"), "EUR")
	g.mechanic.Post(order+"/finish", editForm(g.mechanic, order)).Lacks(msg("visit.accepted"))
	g.sendEstimate(order)
	outdated := g.odile.Get(repair).Form("estimate", "decision", "approve")
	g.ada.SaveVisit(editForm(g.ada, order, "price0", "400"))
	g.odile.Post(repair, outdated).WantStatus(http.StatusConflict)
	g.record(order, "decision", "approve").Shows(msg("repair.error.channel"))
	g.record(order, "decision", "approve", "channel", "phone", "note", "Her son")

	// Work that nobody approved needs a reason.
	g.ada.SaveVisit(editForm(g.ada, order, "work2", "Brake fluid", "price2", "20"))
	g.record(order, g.verdict(order, 2), "overridden").Shows(msg("repair.error.override"))
	g.record(order, g.verdict(order, 2), "overridden", "note", "Not reachable")

	closed := g.finish(order)
	closed.Row(msg("repair.event.approved"), "360.00 EUR", msg("repair.channel.portal"))
	closed.Row(msg("repair.event.approved"), "480.00 EUR", msg("repair.channel.phone"), "Her son", "Ada")
	closed.Row(msg("repair.event.overridden"), "24.00 EUR", "Not reachable")
	g.invoice(order).Shows("504.00 EUR").Lacks("Rear tyres")
	g.odile.Get("/billing").Shows("504.00 EUR")
	g.wantLogged("Front pads/customer", "Brake fluid/customer")

	// The declined job is offered at the next visit, until it has been done.
	next := g.checkIn()
	offer := g.ada.Get(next)
	added := g.ada.Post("/visit/check", offer.Form("base", "again", offer.Button(msg("repair.offer_again")).Attr("value")))
	added.Lacks(msg("repair.offer_again"))
	g.finish(next).Row("Rear tyres", "260.00 EUR")
	g.ada.Get("/visit?vin=" + g.vin).Lacks(msg("repair.offer_again"))

	desktest.Must(t, g.Customers.Erase(t.Context(), g.ada.Principal, g.odile.Principal.Client))
	g.ada.Get(order).Lacks("Her son", "Odile").Row(msg("repair.event.approved"), "480.00 EUR")
}

func TestAnOrderWithOnlyDeclinedWorkLogsNone(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Clutch", "price0", "900")
	g.record(order, "decision", "decline", "channel", "counter").Shows(msg("repair.declined"))
	g.ada.Get("/").Shows(msg("repair.declined"))
	g.ada.Post(order+"/close", nil).Lacks(msg("repair.declined"))
	g.wantLogged()
	g.ada.Get("/orders?stage=not_invoiced").Shows(msg("orders.none"))
	g.ada.Get("/visit?vin="+g.vin).Shows("Clutch", msg("repair.offer_again"))
}

func TestAnotherNameAtCheckIn(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	marc := []string{"customer", "Marc Modele", "phone", "06 39 98 00 02", "work0", "Belt", "price0", "700"}
	g.ada.Post("/visit", desktest.Set(g.ada.NewVisit(g.vin, "50000", marc...), "do", "save")).
		WantStatus(http.StatusUnprocessableEntity).Shows(msg("repair.role.question", "name", "Odile"))

	driven := g.checkIn(append(marc, "role", "driver")...)
	g.ada.Get(driven).Labelled(msg("repair.driver")).Shows("Marc Modele")
	g.odile.Get(inPortal(driven)).Lacks("Marc")

	paid := g.checkIn(append(marc, "role", "payer")...)
	g.sendEstimate(paid)
	g.odile.Try(inPortal(paid)).WantStatus(http.StatusNotFound)
	g.odile.Get("/").Lacks("Belt", "840.00")

	// Marc buys the car. Odile's open order stays hers, and he is not added twice.
	bought := g.checkIn(append(marc, "role", "owner")...)
	g.odile.Try("/cars/" + g.vin).Lacks("50,000")
	g.sendEstimate(driven)
	g.odile.Get("/").URL("^" + inPortal(driven) + "$")
	g.odile.Post(inPortal(driven), g.odile.Get(inPortal(driven)).Form("estimate", "decision", "approve"))
	g.odile.Try(inPortal(bought)).WantStatus(http.StatusNotFound)
	g.finish(driven)
	g.invoice(driven).Shows("Odile").Lacks("Marc")
	if first, second := g.order(paid).Customer, g.order(bought).Customer; first != second || first == g.odile.Principal.Client {
		t.Errorf("Marc's orders have the customers %d and %d", first, second)
	}

	// An approval is its customer's own.
	g.record(bought, "decision", "approve", "channel", "counter").Shows(msg("work.standing.agreed"))
	g.ada.SaveVisit(editForm(g.ada, bought, "customer", "Odi", "known", fmt.Sprint(g.odile.Principal.Client), "role", "payer")).
		Shows("Odile", msg("work.standing.undecided"))
}

func TestADiscountIsPartOfTheApproval(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Clutch", "price0", "500", "discount0", "10%", "work1", "Goodwill", "price1", "-50")
	g.ada.Try(order + "/review").Shows(msg("work.error.negative"))
	g.sendEstimate(order).WantStatus(http.StatusUnprocessableEntity)
	g.ada.SaveVisit(editForm(g.ada, order, "work1", "", "price1", ""))
	g.sendEstimate(order)
	repair := inPortal(order)
	g.odile.Post(repair, g.odile.Get(repair).Shows(msg("portal.repair.approve", "amount", "540.00 EUR")).Form("estimate", "decision", "approve"))

	// Until she is asked again, the customer sees the job at the price that she approved.
	g.ada.SaveVisit(editForm(g.ada, order, "discount0", "")).Shows(msg("work.standing.exceeded"))
	g.odile.Get(repair).Lacks("600.00").Labelled(msg("visit.total")).ShowsExactly("540.00 EUR")
	g.ada.SaveVisit(editForm(g.ada, order, "discount0", "50"))
	g.finish(order)
	g.invoice(order).Shows("540.00 EUR").Row(msg("billing.discount_on"), "50.00 EUR")
	g.wantLogged("Clutch/customer")
}
