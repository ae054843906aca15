package demo

import (
	"errors"
	"fmt"
	"net/url"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// administrator is the principal that sets up the portals. It is needed because some desks in the demo have no
// administrator account.
var administrator = authz.Principal{Role: authz.Administrator}

// openPortals registers each portal's signing key, and enters the seller's details that are needed for invoices.
func openPortals(w *world) {
	for i, member := range []string{garage, maker} {
		d := w.desks[member]
		key, err := d.PortalAuth.PortalKey(w.ctx)
		if !w.check(err) {
			return
		}
		if request, err := d.Auth.KeyRequest(w.ctx, administrator, key.Account); w.check(err) {
			w.addKey(request)
		}
		seller := billing.Seller{Currency: "EUR", Rate: 20_00, Zone: "Europe/Paris", Party: ubl.Party{
			Name: d.Log.Host(w.ctx).LegalName, VATID: fmt.Sprint("FR0012345678", i),
			Address: inLyon(fmt.Sprint(i+1, " rue Exemple")),
		}}
		w.check(d.Billing.SaveSeller(w.ctx, administrator, seller))
	}
}

func inLyon(street string) ubl.Address {
	return ubl.Address{Street: street, Postcode: "69001", City: "Lyon", Country: "FR"}
}

// addCompany admits a company to a member's portal, and assigns the vehicles to it as their first owner. It returns
// the client's ID.
func (w *world) addCompany(member, name, street string, vins ...string) (id int64) {
	d := w.desks[member]
	w.check(d.DB.Update(w.ctx, func(tx *store.Tx) (err error) {
		if id, err = customers.Create(tx, administrator, customers.Contact{Name: name, Phone: "04 65 71 00 08"}); err != nil {
			return err
		}
		err = tx.Exec(`INSERT INTO clients (customer, kind) VALUES (?, ?)`, id, clientaccounts.Company)
		for _, vin := range vins {
			err = errors.Join(err, clientaccounts.Assign(tx, administrator, id, vin))
		}
		return errors.Join(err, tx.Exec(`UPDATE client_vehicles SET owned_from = 0 WHERE customer = ?`, id))
	}))
	w.check(d.Billing.SaveTerms(w.ctx, administrator, id, billing.Terms{
		Party: ubl.Party{Name: name, Address: inLyon(street)}, Category: ubl.StandardRate, PaymentDays: 30,
	}))
	return id
}

// admitOwner creates an account on the garage's portal for the customer who has an estimate to approve.
func admitOwner(w *world) {
	w.today(func() {
		reception, car := w.users["reception"], w.vehicle(ownersCar)
		admission := url.Values{
			"do": {"owner"}, "vins": {car.vin}, "since": {w.day(-vehicleAge)}, "seen": {"registration", "identity"},
			"email": {car.owner.Email},
		}
		_, err := reception.desk.Clients.Admit(w.ctx, reception.Principal, car.customer, admission, i18n.English)
		w.check(err)
		w.join("owner", car.customer)
		w.notifyProgress(car.vin, car.customer)
	})
}

// applyForAccess lets a customer apply for an account on the garage's portal.
func applyForAccess(w *world) {
	w.today(func() {
		car := w.vehicle(1)
		application := fill(form.View{ID: w.newID()},
			"customer", car.owner.Name, "email", car.owner.Email, "phone", car.owner.Phone, "vins", car.vin)
		application.Files = []form.Upload{
			{Field: "file:registration", Data: placeholderPhoto()}, {Field: "file:identity", Data: placeholderPhoto()},
		}
		w.check(w.desks[garage].Clients.Apply(w.ctx, clientaccounts.Owner, application, i18n.French))
	})
}

// notifyProgress tells a newly admitted client about a vehicle's open repair orders.
func (w *world) notifyProgress(vin string, client int64) {
	d := w.desks[garage]
	// Send the reminders first, so that the newest notification is about the repair.
	w.check(d.Reminders.CheckDue(w.ctx))
	w.check(d.DB.Update(w.ctx, func(tx *store.Tx) error {
		page, err := visits.Orders(tx, vin, time.Time{}, client, true, "")
		for _, order := range page.Items {
			if order.Editable() {
				err = errors.Join(err, d.SelfService.NotifyProgress(tx, order))
			}
		}
		return err
	}))
}
