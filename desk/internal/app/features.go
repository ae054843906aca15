package app

import (
	"github.com/milepost-log/milepost/desk/internal/cases"
	"github.com/milepost-log/milepost/desk/internal/clients"
	"github.com/milepost-log/milepost/desk/internal/customerdata"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/trade"
	"github.com/milepost-log/milepost/desk/internal/workshop"
)

// build creates the services of the areas from the bottom up, and lists the features. A feature comes after those
// whose data it builds on.
func (d *Desk) build(cfg platform.Config) {
	platformArea := platform.New(cfg)
	registerArea := register.New(platformArea)
	workshopArea := workshop.New(registerArea)
	casesArea := cases.New(workshopArea)
	tradeArea := trade.New(casesArea)
	clientsArea := clients.New(tradeArea)
	d.Area = customerdata.New(clientsArea)

	d.Features = []platform.Feature{
		platform.Accounts(platformArea),
		platform.Submissions(),
		platform.Receipts(platformArea),
		platform.Notifications(platformArea),
		platform.Webhooks(),
		platform.Status(platformArea),
		platform.Branding(platformArea),

		register.Customers(registerArea),
		register.Clients(registerArea),
		register.Vehicles(registerArea),
		register.Records(registerArea),
		register.Recalls(registerArea),
		register.Imports(registerArea),

		workshop.Visits(workshopArea),
		workshop.Setup(workshopArea),

		cases.Casework(casesArea),
		cases.Oversight(casesArea),
		cases.Investigations(casesArea),

		trade.Billing(tradeArea),
		trade.Parts(tradeArea),

		clients.Portal(clientsArea),
		clients.Fleets(clientsArea),
		clients.Forecasts(clientsArea),
		clients.Damage(clientsArea),
		clients.Help(clientsArea),

		customerdata.Facts(d.Area),
		customerdata.Flows(d.Area),
		customerdata.Consent(d.Area),
		customerdata.Identity(d.Area),
		customerdata.Profiles(d.Area),
		customerdata.Segments(d.Area),

		outbox(d),
		today(d),
		search(d),
	}
}
