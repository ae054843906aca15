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

// Menu is the main menu of the staff site.
var Menu = []ui.MenuItem{
	{Section: "today", Label: i18n.M("menu.today"), URL: "/", Permission: authz.ViewVisits},
	{Section: "visit", Label: i18n.M("menu.visit"), URL: "/visit", Permission: authz.EnterVisits},
	{Section: "cases", Label: i18n.M("menu.cases"), URL: "/cases", Permission: authz.ViewCases},
	{Section: "cars", Label: i18n.M("menu.cars"), URL: "/cars", Permission: authz.ViewVehicles},
	{Section: "customers", Label: i18n.M("menu.customers"), URL: "/customers", Permission: authz.ViewCustomers},
	{Section: "people", Label: i18n.M("menu.people"), URL: "/people", Permission: authz.ManageAccounts},
	{Section: "status", Label: i18n.M("menu.status"), URL: "/status", Permission: authz.ViewStatus},
}
