// Package workshop is the area of the desk for check-ins, bookings and repair orders.
package workshop

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// Area holds the services of this area and of those below it.
type Area struct {
	*register.Area
	Visits *visits.Service
	Setup  *setup.Service

	// OrderPanels lets the areas above add their objects to a repair order's page. An empty panel is omitted.
	OrderPanels []func(*ui.Request, *visits.Visit) (OrderPanel, error)
}

// New builds the services.
func New(below *register.Area) *Area {
	a := &Area{Area: below}
	a.Visits = &visits.Service{
		DB: a.DB, Log: a.Log, Model: a.Model, Submit: a.Submit, Attachments: a.Attachments, Customers: a.Customers,
		ClientSigner: a.clientSigner,
	}
	a.Setup = &setup.Service{DB: a.DB}
	a.Visits.HandleJobs(a.Jobs)
	a.Attachments.OnAmountErased = append(a.Attachments.OnAmountErased, visits.ErasePrices)
	a.OrdersOf = a.vehicleOrders
	a.CustomerPanels = append(a.CustomerPanels, a.customerOrders)
	return a
}

// clientSigner returns the account of the portal's key, or the zero principal while that key is not registered.
func (a *Area) clientSigner(ctx context.Context) (authz.Principal, error) {
	setup, err := a.PortalAuth.PortalKey(ctx)
	if err != nil || setup.KeyMissing {
		return authz.Principal{}, err
	}
	return authz.Principal{Account: setup.Account, Role: authz.PortalKey}, nil
}

// OrderPanel is a list on a repair order's page.
type OrderPanel struct {
	Title  i18n.Message
	Table  ui.Table
	Action ui.Link // optional
}
