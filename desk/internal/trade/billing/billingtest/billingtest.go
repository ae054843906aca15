// Package billingtest prepares billing details for tests.
package billingtest

import (
	"errors"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
)

// Configure enters the billing details that are needed to invoice the given customers in euros, with 20% VAT and no
// spending limit. It is safe to call more than once.
func Configure(t testing.TB, db *store.DB, customers ...int64) {
	t.Helper()
	service := &billing.Service{DB: db, Notify: func(*store.Tx, notify.Event) error { return nil }}
	ctx, admin := t.Context(), authz.Principal{Role: authz.Administrator}
	address := ubl.Address{Street: "1 rue Exemple", Postcode: "69001", City: "Lyon", Country: "FR"}
	seller, err := service.Seller(ctx, admin)
	if err == nil && seller.Revision == 0 {
		err = service.SaveSeller(ctx, admin, billing.Seller{
			Party:    ubl.Party{Name: "Garage de Lyon", Address: address, VATID: "FR00123456789"},
			Currency: "EUR", Rate: 20_00, IBAN: "FR14 2004 1010 0505 0001 3M02 606", Zone: "Europe/Paris",
		})
	}
	for _, customer := range customers {
		statement, readErr := service.Statement(ctx, admin, customer, "")
		statement.Terms.Address = address
		err = errors.Join(err, readErr, service.SaveTerms(ctx, admin, customer, statement.Terms))
	}
	if err != nil {
		t.Fatal(err)
	}
}
