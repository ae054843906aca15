package register

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/imports"
	"github.com/milepost-log/milepost/desk/internal/register/recalls"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// Area holds the services of this area and of those below it.
type Area struct {
	*platform.Area
	Customers   *customers.Service
	Clients     *clientaccounts.Service
	Vehicles    *vehicles.Service
	Facts       *vehiclefacts.Collector
	Recalls     *recalls.Service
	OpenRecalls recalls.Lookup
	Records     *recording.Service
	Imports     *imports.Service

	// OrdersOf returns a vehicle's repair orders, and nothing if the user may not see them. The workshop area sets it.
	OrdersOf func(r *ui.Request, vin string) (VehicleOrders, error)
	// CustomerPanels add to a customer's page. Higher areas append to the list.
	CustomerPanels []func(r *ui.Request, customer int64) (CustomerPanel, error)
}

// New builds the services.
func New(below *platform.Area) *Area {
	a := &Area{Area: below}
	a.Customers = customers.New(customers.Config{DB: a.DB, Privacy: a.Privacy})
	a.Clients = &clientaccounts.Service{DB: a.DB, Auth: a.PortalAuth, Notify: a.Notify, Host: a.Log}
	a.Vehicles = vehicles.New(vehicles.Config{
		DB: a.DB, Log: a.Log, Model: a.Model, Submit: a.Submit, Attachments: a.Attachments, Website: a.Cluster.Website,
	})
	a.Facts = &vehiclefacts.Collector{DB: a.DB, Store: new(vehiclefacts.Store), Member: a.Member}
	a.Model.Observe(a.Facts.Observe)
	a.Model.Observe(recording.ObserveDecisions)
	a.Recalls = recalls.New(a.DB, a.Log, a.Jobs)
	a.OpenRecalls = recalls.NewLookup(a.Recalls, a.Model)
	a.Model.ObserveCampaigns(func(tx *store.Tx, number string) error {
		return errors.Join(a.Recalls.NoteChange(tx, number), a.OpenRecalls.NoteChange(tx, number))
	})
	a.Model.Observe(a.Recalls.Observe)
	a.Records = &recording.Service{
		DB: a.DB, Log: a.Log, Model: a.Model, Submit: a.Submit, Attachments: a.Attachments, Customers: a.Customers,
		Vehicles: a.Vehicles, Recalls: a.Recalls, Website: a.Cluster.Website,
	}
	a.Imports = &imports.Service{DB: a.DB, Log: a.Log, Submit: a.Submit, Origin: a.Origin, Signer: a.Auth.Signer}
	return a
}
