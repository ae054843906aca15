package staff

import (
	"embed"

	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/ui"
)

// Templates holds the package's pages, for ui.Config.
//
//go:embed templates
var Templates embed.FS

// sellers lists the kinds of member that sell parts or repairs.
var sellers = []string{"DLR", "MFR"}

// Menu is the main menu of the staff site.
var Menu = []ui.MenuItem{
	{Section: "today", Label: i18n.M("menu.today"), URL: "/", Permission: authz.ViewVisits},
	{Section: "visit", Label: i18n.M("menu.visit"), URL: "/visit", Permission: authz.EnterVisits},
	{Section: "cases", Label: i18n.M("menu.cases"), URL: "/cases", Permission: authz.ViewCases},
	{Section: "cars", Label: i18n.M("menu.cars"), URL: "/cars", Permission: authz.ViewVehicles},
	{Section: "customers", Label: i18n.M("menu.customers"), URL: "/customers", Permission: authz.ViewCustomers},
	{Section: "billing", Label: i18n.M("menu.billing"), URL: "/billing", Permission: authz.ManageBilling, Kinds: sellers},
	{Section: "help", Label: i18n.M("menu.tickets"), URL: "/tickets", Permission: authz.AnswerTickets, Kinds: sellers},
	{
		Section: "parts", Label: i18n.M("parts.menu"), URL: "/parts", Permission: authz.ViewParts,
		Kinds: []string{"DLR", "MFR"},
	},
	{Section: "people", Label: i18n.M("menu.people"), URL: "/people", Permission: authz.ManageAccounts},
	{Section: "status", Label: i18n.M("menu.status"), URL: "/status", Permission: authz.ViewStatus},
}
