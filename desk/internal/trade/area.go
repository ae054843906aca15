// Package trade is the area of the desk for the parts catalogue, stock, parts orders, invoices and payments.
//
// An object has the same path on the staff site and the portal. Routes require a permission, and the services then
// limit a client to its own objects.
package trade

import (
	"cmp"
	"context"

	"github.com/milepost-log/milepost/desk/internal/cases"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// Area holds the services of this area and of those below it.
type Area struct {
	*cases.Area
	Billing *billing.Service
	Parts   *parts.Service
	Orders  *orders.Service

	previews previews
}

// New builds the services.
func New(below *cases.Area) *Area {
	a := &Area{Area: below}
	a.Billing = &billing.Service{DB: a.DB, Notify: a.Notify.Post}
	a.Parts = parts.New(parts.Config{DB: a.DB, Currency: a.Currency})
	a.Orders = &orders.Service{
		DB: a.DB, Billing: a.Billing, Vehicles: orders.Histories{Source: a.Model, Log: a.Log},
		Notify: a.Notify.Post, WorkingDays: a.Log.WorkingDays, Fit: orders.FitInto(a.Visits),
	}
	a.Visits.Stock, a.Visits.StandardVAT = orders.WorkshopStock{Orders: a.Orders}, billing.StandardRate
	a.CustomerPanels = append(a.CustomerPanels, a.customerInvoices)
	a.ClaimOrders = a.claimOrders
	a.Model.Observe(orders.ObserveWear)
	return a
}

// Currency returns the currency in which the host trades.
func (a *Area) Currency(ctx context.Context) (string, error) {
	seller, err := a.Billing.Seller(ctx, authz.Principal{Role: authz.Administrator})
	return cmp.Or(seller.Currency, i18n.CurrencyOf(a.Log.Host(ctx).Country)), err
}
