package workshop_test

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
)

func TestFromBookingToInvoiceInTwelveClicks_Long(t *testing.T) {
	t.Parallel()
	b, g := desktest.NewBrowser(t), openGarage(t)
	g.ada.Post("/workshop/packages", g.ada.Get("/workshop/packages").Form("editor", "do", "save",
		"work0", "Annual service", "hours0", "1", "number0_0", "", "name0_0", "Service kit", "price0_0", "890"))
	clicks := 0
	click := func(selector string) {
		clicks++
		b.Click(selector)
	}
	b.As(g.ada)
	b.Open("/diary")
	b.Inspect("diary")
	click(`.heading a[href="/visit?book=1"]`)
	b.Fill("#vin", g.vin)
	b.See("Odile")
	b.Eval(`document.querySelector("[name=expected]").value = "2099-03-02"`)
	click(b.Button("Annual service"))
	b.Wait(`document.querySelector("[name=price0_0]")`)
	b.Inspect("order-form")
	click("#book")
	click("#edit")
	b.Fill("#km", "50000")
	click("#save")
	click("[name=channel][value=counter]")
	b.Inspect("order")
	click("[name=decision][value=approve]")
	b.See(msg("repair.event.recorded_by"))
	click("#review")
	click("#finish")
	click(`a[href$="/invoice"]`)
	click(b.Button(msg("billing.repair.issue")))
	b.Wait(`location.pathname.startsWith("/invoices/")`)
	b.See("1,164.00 EUR")
	if clicks > 12 {
		t.Errorf("the service took %d clicks", clicks)
	}

	b.Click(`.heading a[href^="/visit/"]`)
	b.Click("#amend")
	b.Fill("[name=price0_0]", "89")
	b.Fill("[name=reason]", "Mistyped price")
	b.Inspect("amendment")
	b.Click(b.Button(msg("repair.amend.save")))
	b.Click(`a[href$="/invoice"]`)
	b.Click(b.Button(msg("billing.repair.reissue")))
	b.Wait(`location.pathname.startsWith("/invoices/") && document.readyState === "complete"`)
	b.See("202.80 EUR")
	order := b.Eval(`document.querySelector('.heading a[href^="/visit/"]').pathname`)
	b.As(g.odile)
	b.Open(inPortal(order))
	b.See("202.80 EUR")
	b.InspectPhone("owner-order")
	g.wantBalance(g.odile.Principal.Client, 202_80)
}

func TestConflictAppearsWhileTyping_Long(t *testing.T) {
	t.Parallel()
	b, g := desktest.NewBrowser(t), openGarage(t)
	order := g.checkIn("work0", "Front pads", "price0", "100")
	b.As(g.ada)
	b.Open(order + "?go=on")
	g.mechanic.SaveVisit(editForm(g.mechanic, order, "work0", "Rear brakes", "work1", "Wipers"))
	b.Fill("[name=work0]", "Front brakes")
	b.See(msg("repair.conflict", "value", "Front brakes", "stored", "Rear brakes"))
	b.Inspect("conflict")
	b.Click("[name=accept]")
	b.Wait(`document.querySelector("[name=work1]")?.value === "Wipers" && document.querySelector("[name=work0]").value === "Front brakes"`)
}
