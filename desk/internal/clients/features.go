package clients

import (
	"embed"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

var (
	//go:embed assets/portal
	portalAssets embed.FS
	//go:embed assets/fleets
	fleetAssets embed.FS
	//go:embed assets/forecasts
	forecastAssets embed.FS
	//go:embed assets/damage
	damageAssets embed.FS
	//go:embed assets/help
	helpAssets embed.FS
)

// Portal is the portal's home page, vehicles, bookings, reminders and settings.
func Portal(a *Area) platform.Feature {
	reminders := jobs.Task{Name: "reminders", Every: 2 * time.Second, Run: a.Reminders.CheckDue}
	if a.PortalURL == nil {
		reminders.Every = time.Minute // nobody can read them
	}
	return platform.Feature{
		Name:        "clients/portal",
		Permissions: []authz.Permission{authz.RequestService},
		Assets:      portalAssets,
		Portal: platform.Site{
			Menu: []ui.MenuItem{
				{
					Position: 10, Section: "home", Icon: "home",
					Label: i18n.M("menu.home"), URL: "/", Permission: authz.UsePortal,
				},
				{
					Position: 15, Section: "cars", Icon: "vehicle",
					Label: i18n.M("menu.cars"), URL: "/cars", Permission: fleets.ViewFleet,
				},
				{
					Position: 80, Group: ui.GroupOther, Section: "settings", Icon: "settings",
					Label: i18n.M("portal.settings"), URL: "/settings", Permission: authz.UsePortal,
				},
			},
			Tabs: []ui.MenuItem{
				{
					Position: 10, Section: "settings",
					Label: i18n.M("notify.title"), URL: "/settings", Permission: authz.UsePortal,
				},
				{
					Position: 60, Section: "settings",
					Label: i18n.M("portal.data"), URL: "/settings/data", Permission: authz.UsePortal,
				},
			},
			Finders: []ui.Finder{a.repairFinder()},
			Routes: slices.Concat(
				homePages{a}.routes(), vehiclePages{a}.routes(), settingsPages{a}.routes(), publicPages{a}.routes()),
		},
		Tasks: []jobs.Task{reminders},
	}
}

// Fleets is the reports and settings of corporate clients.
func Fleets(a *Area) platform.Feature {
	p := fleetPages{a}
	return platform.Feature{
		Name:        "clients/fleets",
		Permissions: []authz.Permission{fleets.ViewFleet},
		Assets:      fleetAssets,
		Portal: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 20, Section: "fleet", Icon: "chart",
				Label: i18n.M("menu.fleet"), URL: "/fleet", Permission: fleets.ViewFleet,
			}},
			Tabs: []ui.MenuItem{{
				Position: 30, Section: "settings",
				Label: i18n.M("fleet.settings"), URL: "/fleet/settings", Permission: authz.ManageClient,
			}},
			Finders: []ui.Finder{a.fleetNameFinder()},
			Routes: []ui.Route{
				ui.Handle("GET /fleet", fleets.ViewFleet, p.showReport),
				ui.Handle("GET /fleet/export", fleets.ViewFleet, p.exportReport),
				ui.Handle("GET /fleet/settings", authz.ManageClient, blank(p.renderSettings)),
				ui.Handle("POST /fleet/settings", authz.ManageClient, p.saveSettings),
			},
		},
		Data: privacy.Data{
			Impersonal: []string{"fleet_version"},
			Unexported: map[string]string{
				"fleet_settings": "only companies have fleets", "fleet_labels": "only companies have fleets",
			},
		},
	}
}

// Forecasts is the outlook for each vehicle, the list of customers to contact, and market prices.
func Forecasts(a *Area) platform.Feature {
	p := fleetPages{a}
	forecast := ui.Handle("GET /cars/{vin}/forecast", authz.ViewVehicles, p.showOutlook)
	return platform.Feature{
		Name:   "clients/forecasts",
		Assets: forecastAssets,
		Staff: platform.Site{Tabs: []ui.MenuItem{
			{Position: 20, Section: "customers", Label: i18n.M("contacts.title"), URL: "/contacts", Permission: authz.EditCustomers},
			{Position: 60, Section: "customers", Label: i18n.M("market.title"), URL: "/market", Permission: authz.ManagePortal},
		}, Routes: []ui.Route{
			forecast,
			ui.Handle("GET /contacts", authz.EditCustomers, p.listContacts),
			ui.Handle("POST /contacts/{vin}", authz.EditCustomers, p.markContacted),
			ui.Handle("GET /market", authz.ManagePortal, blank(p.renderPrices)),
			ui.Handle("POST /market", authz.ManagePortal, p.importPrices).WithUploads(maxFileUpload),
		}},
		Portal: platform.Site{Routes: []ui.Route{forecast}},
		Data: privacy.Data{
			Impersonal: []string{"price_files", "price_models"},
			Personal:   []string{"customer_contacts"},
			Export: func(e *privacy.Export) error {
				return e.CustomerRows("contacts",
					`SELECT vin, at AS contacted_at FROM customer_contacts WHERE customer IN `+customers.RecordsSQL)
			},
		},
	}
}

// Damage is the clients' reports of damage, and the claims that follow from them.
func Damage(a *Area) platform.Feature {
	p := fleetPages{a}
	return platform.Feature{
		Name:   "clients/damage",
		Assets: damageAssets,
		Staff: platform.Site{
			Tabs: []ui.MenuItem{{
				Position: 50, Section: "customers", Label: i18n.M("damage.list"), URL: "/damage",
				Permission: authz.OpenCases, Kinds: []string{"DLR"},
			}},
			Routes: append(p.damageRoutes(authz.OpenCases),
				ui.Handle("POST /damage/{report}/claim", authz.OpenCases, p.claimDamage)),
			Todos: []ui.TodoSource{a.damageTodos},
		},
		Portal: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 30, Section: "damage", Icon: "shield",
				Label: i18n.M("menu.damage"), URL: "/damage", Permission: authz.RequestService,
			}},
			Routes: append(p.damageRoutes(authz.RequestService),
				ui.Handle("GET /cars/{vin}/damage", authz.RequestService, blank(p.renderDamageForm)),
				ui.Handle("POST /cars/{vin}/damage", authz.RequestService, p.reportDamage).WithUploads(maxPhotoUpload),
			),
		},
		Data: privacy.Data{
			Personal:   []string{"damage_reports", "damage_messages"},
			Unexported: map[string]string{"damage_claim_forms": "it only lets an erasure find unsent claims"},
			Export:     a.Damage.Export,
		},
	}
}

// Help is the help articles, and the clients' tickets.
func Help(a *Area) platform.Feature {
	p := helpPages{a}
	return platform.Feature{
		Name:        "clients/help",
		Permissions: []authz.Permission{helpdesk.AnswerTickets},
		Assets:      helpAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 100, Group: ui.GroupOther, Section: "help", Icon: "message",
				Label: i18n.M("menu.tickets"), URL: "/tickets", Permission: helpdesk.AnswerTickets, Kinds: []string{"DLR", "MFR"},
			}},
			Routes: append(p.sharedRoutes(helpdesk.AnswerTickets),
				ui.Handle("GET /help/{id}", helpdesk.AnswerTickets, ui.Show(articlePage{p})),
				ui.Handle("POST /help/{id}", helpdesk.AnswerTickets, ui.Post(articlePage{p})),
			),
			Tabs:  helpTabs(helpdesk.AnswerTickets),
			Todos: []ui.TodoSource{p.ticketTodos},
		},
		Portal: platform.Site{
			Menu: []ui.MenuItem{
				{
					Position: 70, Group: ui.GroupOther, Section: "help", Icon: "message",
					Label: i18n.M("menu.help"), URL: "/help", Permission: authz.UsePortal,
				},
			},
			Routes: append(p.sharedRoutes(authz.UsePortal),
				ui.Handle("POST /tickets", authz.UsePortal, ui.Post(ticketsPage{p})).WithUploads(maxTicketUpload)),
			Tabs: helpTabs(authz.UsePortal),
		},
		Data: privacy.Data{
			Impersonal: []string{"help_articles", "help_terms"},
			Personal:   []string{"tickets", "ticket_messages"},
			Export:     helpdesk.Export,
		},
	}
}
