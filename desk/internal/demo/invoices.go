package demo

import (
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
)

// invoice issues the invoice for a finished repair order, and schedules its payment.
func (w *world) invoice(orderID string, v *vehicle, daysAgo int) {
	u := w.users["reception"]
	account, err := store.Read(w.ctx, u.desk.DB, func(tx *store.Tx) (billing.Account, error) {
		return billing.AccountOf(tx, v.customer)
	})
	if w.check(err) && account.Terms.Revision == 0 {
		w.check(u.desk.Billing.SaveTerms(w.ctx, u.Principal, v.customer, billing.Terms{
			Party:    ubl.Party{Name: v.owner.Name, Address: inLyon(fmt.Sprint(v.number, " avenue Exemple"))},
			Category: ubl.StandardRate, PaymentDays: 14,
		}))
	}
	if invoice, err := u.desk.Billing.InvoiceRepair(w.ctx, u.Principal, orderID, billing.AnyVersion, ""); w.check(err) {
		w.schedulePayment(u, invoice, daysAgo)
	}
}

// schedulePayment lets the customer pay an invoice two or four weeks after its date. Some recent invoices are paid
// only in part or not at all, and so become overdue.
func (w *world) schedulePayment(clerk user, invoice billing.Document, issuedDaysAgo int) {
	daysAgo, amount := issuedDaysAgo-pick(w, 14, 14, 28), invoice.Outstanding
	if issuedDaysAgo < 110 {
		amount = pick(w, amount, amount, amount, amount, amount/2, 0)
	}
	if daysAgo <= 0 || amount == 0 {
		return
	}
	w.at(w.ago(daysAgo, 17), func() {
		w.check(clerk.desk.Billing.RecordPayment(w.ctx, clerk.Principal, w.newID(), billing.Payment{
			Invoice: invoice.Number, Date: w.day(-daysAgo), Amount: euros(amount),
			Reference: fmt.Sprint("TX-", 88_000+invoice.ID),
		}))
	})
}
