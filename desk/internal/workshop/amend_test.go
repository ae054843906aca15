package workshop_test

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/fleet"
)

func TestAmendmentReachesInvoiceOwnerAndLog(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Shock absorbers", "hours0", "1.5", "number0_0", "SA-1", "quantity0_0", "2", "price0_0", "1890",
		"work1", "Water pump", "price1", "200", "pay1", "warranty", "work2", "Road test", "price2", "50", "vat2", "0")
	g.finish(order)
	g.ada.Get("/orders?stage=not_invoiced").URL("^" + order + "$")
	first := g.invoice(order).Shows("50,000 km", "4,730.00 EUR")
	first.Row(msg("billing.labour"), "1.5 h × 80.00 EUR", "120.00 EUR")
	first.URL("^" + order + "$")
	g.ada.Get("/orders?stage=not_invoiced").Shows(msg("orders.none"))

	g.mechanic.Try(order + "/amend").WantStatus(http.StatusForbidden)
	g.amend(order).Shows(msg("repair.error.no_change"))
	g.amend(order, "price0_0", "189", "reason", "").WantStatus(http.StatusUnprocessableEntity)
	g.amend(order, "price0_0", "").Shows(msg("work.error.no_price"))
	g.amend(order, "price0_0", "189", "number0_0", "SA-2").Shows(msg("orders.invoice.outdated"), "Mistyped figure").
		Row(msg("repair.event.from_to", "previous", "3,900.00 EUR", "amount", "498.00 EUR"))
	g.ada.Get("/orders?stage=not_invoiced").URL("^" + order + "$")
	reissue := g.ada.Get(order + "/invoice").Form("do=invoice")
	g.ada.Post(order+"/invoice", reissue)
	g.ada.Post(order+"/invoice", reissue).Shows("647.60 EUR")
	g.wantBalance(g.odile.Principal.Client, 647_60)
	g.odile.Get(inPortal(order)).Shows("647.60 EUR").Lacks("1,890")
	if parts := g.inForce(g.vin, rectype.PartFitted); len(parts) != 1 || parts[0].Body.Get("no").Str != "SA-2" {
		t.Errorf("the log has the parts %v", parts)
	}

	// The manufacturer refuses the claim. The customer pays only after agreeing to that.
	g.amend(order, "pay1", "customer")
	g.ada.Get(order + "/invoice").Shows(msg("billing.repair.unapproved"))
	g.record(order, "decision", "approve", "channel", "writing")
	g.invoice(order)
	g.wantBalance(g.odile.Principal.Client, 887_60)
	g.wantLogged("Shock absorbers/customer", "Water pump/customer", "Road test/customer")
	g.Sync()
	g.odile.WaitFor("/cars/"+g.vin, "748.00 EUR")
	g.wantCosts(748_00)

	// No work was done at all.
	form := g.ada.Get(order+"/amend").Form("editor", "do", "amend", "reason", "Wrong vehicle")
	maps.DeleteFunc(form, func(name string, _ []string) bool { return strings.ContainsAny(name, "012") })
	g.ada.Post(order+"/amend", form).WantStatus(http.StatusOK)
	g.invoice(order)
	g.wantBalance(g.odile.Principal.Client, 0)
	g.wantLogged()
	g.ada.Get("/orders?stage=not_invoiced").Shows(msg("orders.none"))
}

func (g *garage) wantBalance(customer, want int64) {
	g.t.Helper()
	statement, err := g.Billing.Statement(context.Background(), g.ada.Principal, customer, "")
	if err != nil || statement.Balance.Hundredths != want {
		g.t.Errorf("customer %d owes %v (%v), want %d", customer, statement.Balance, err, want)
	}
}

// wantCosts checks the total that a fleet report computes from the node's data.
func (g *garage) wantCosts(want int64) {
	g.t.Helper()
	node, ctx, vehicle := g.Cluster.As(desktest.Lyon), context.Background(), fleet.Vehicle{VIN: g.vin}
	history, _, err := node.History(ctx, record.VehicleSubject(g.vin), nil)
	desktest.Must(g.t, err)
	openings, err := node.Openings(ctx, record.VehicleSubject(g.vin), "cost")
	desktest.Must(g.t, errors.Join(err, history.InFleet(&vehicle)))
	total := fleet.Of([]fleet.Vehicle{vehicle}, fleet.OpenCosts("cost", openings), fleet.Options{}).Total
	if total.Cost["EUR"] != want || total.Unopened != 0 {
		g.t.Errorf("the fleet report has %+v, want %d", total, want)
	}
}

func TestClosingWaitsForPrices(t *testing.T) {
	t.Parallel()
	g := openGarage(t)
	order := g.checkIn("work0", "Service", "price0", "120")
	g.mechanic.SaveVisit(editForm(g.mechanic, order, "number0_0", "24410", "name0_0", "Battery"))
	g.mechanic.Try(order + "/review").Shows(msg("repair.error.hidden_price"))
	g.mechanic.Post(order+"/finish", editForm(g.mechanic, order)).Lacks(msg("visit.accepted"))
	g.ada.Try(order + "/review").Shows(msg("work.error.no_price"))
	g.ada.SaveVisit(editForm(g.ada, order, "price0_0", "99", "rate", "40", "vat", "0"))
	g.finish(order)
	g.invoice(order).Labelled(msg("billing.total")).ShowsExactly("219.00 EUR")

	// Those rates were that order's own. An order without any prices can be closed, but not invoiced.
	unpriced := g.checkIn("work0", "Tyre check", "comeback", g.order(order).ID)
	g.finish(unpriced).Labelled(msg("repair.comeback")).URL("^" + order + "$")
	g.ada.Get(order).Labelled(msg("repair.came_back")).URL("^" + unpriced + "$")
	g.ada.Get(unpriced + "/invoice").Shows(msg("billing.repair.unpriced"))
	g.amend(unpriced, "hours0", "1")
	g.invoice(unpriced).Labelled(msg("billing.total")).ShowsExactly("96.00 EUR")
}
