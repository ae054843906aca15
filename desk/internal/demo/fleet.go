package demo

import (
	"fmt"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

// admitFleet adds a courier company with four vans. One van has an estimate awaiting approval, two have just been
// repaired, and one is damaged.
func admitFleet(w *world) {
	vans := []string{vin(9), vin(10), vin(11), vin(12)}
	w.repairOrder(vans[0], visits.AwaitingApproval, "km", "57240", "order", "OR-2049", "expected", day(2),
		"plate", "CX-101-AA", "work0", "Replace the clutch", "hours0", "4.5", "price0", "468", "pay0", "customer")
	w.repairOrder(vans[1], visits.Collected, "km", "59115", "order", "OR-2031",
		"plate", "CX-102-AA", "work0", "Front brake pads", "hours0", "0.8", "price0", "74.90", "pay0", "customer")
	w.repairOrder(vans[2], visits.Collected, "km", "60870", "order", "OR-2033",
		"plate", "CX-103-AA", "work0", "Battery", "hours0", "0.3", "price0", "169", "pay0", "customer")

	manager := w.join("fleet_client", w.addCompany(garage, "Colis Exemple", "8 quai Exemple", vans...))
	d := manager.desk
	for i, depot := range []string{"Lyon", "Lyon", "Grenoble", "Grenoble"} {
		w.check(d.Fleets.SetLabel(w.ctx, manager.Principal, vans[i], fmt.Sprint("Van ", i+1), depot))
	}
	w.check(d.Fleets.SaveSettings(w.ctx, manager.Principal, fleets.Settings{
		DowntimeCost: scalar.Amount{Hundredths: 140_00, Currency: "EUR"},
	}))
	w.notifyProgress(vans[0])

	report := fill(form.View{ID: drafts.NewID(time.Now())}, "day", day(-1), "text", "Oil is leaking from the gearbox.")
	report.Files = []form.Upload{{Field: "photo", Data: placeholderPhoto()}}
	_, err := d.Damage.Create(w.ctx, manager.Principal, vans[3], report)
	w.check(err)
}

// billFleet creates a partly paid invoice for the courier company, and a support ticket in which the company asks
// the garage about it.
func billFleet(w *world) {
	admin, manager := w.users["administrator"], w.users["fleet_client"]
	d := admin.desk
	w.check(d.DB.Update(w.ctx, func(tx *store.Tx) error {
		_, err := d.Billing.Issue(tx, admin.Account, billing.Draft{
			Key: "demo", Customer: manager.Client, Source: "demo", Reference: "PO-318", Currency: "EUR",
			Lines: []billing.Line{{Item: "RR-2210", Description: "Roof rack", Quantity: 3, UnitPrice: 289_00}},
		})
		return err
	}))
	w.check(d.Billing.RecordPayment(w.ctx, admin.Principal, drafts.NewID(time.Now()), billing.Payment{
		Customer: fmt.Sprint(manager.Client), Date: day(-1), Amount: "500", Reference: "TX-88121",
	}))
	_, err := d.Help.Post(w.ctx, manager.Principal, helpdesk.Post{
		FormID: drafts.NewID(time.Now()), Priority: helpdesk.High, Subject: "Damaged roof rack",
		Body: "One roof rack of order PO-318 arrived with a broken bracket. Please send a credit note.",
	})
	w.check(err)
}
