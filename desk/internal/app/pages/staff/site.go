package staff

import (
	"embed"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// Templates holds the package's pages, for ui.Config.
//
//go:embed templates
var Templates embed.FS

// Some menu items are shown only to these kinds of member.
var (
	dealers       = []string{"DLR"}
	makers        = []string{"MFR"}
	sellers       = []string{"DLR", "MFR"} // members that sell parts or repairs
	auditors      = []string{"AUD"}
	customerKinds = []string{"DLR", "PTI", "INS", "FIN", "FLT"} // members that deal with vehicle owners
)

// Menu is the main menu of the staff site.
var Menu = []ui.MenuItem{
	{Section: "today", Label: i18n.M("menu.today"), URL: "/", Permission: authz.ViewVisits},
	{Section: "visit", Label: i18n.M("menu.visit"), URL: "/visit", Permission: authz.EnterVisits, Kinds: dealers},
	{Section: "record", Label: i18n.M("menu.record"), URL: "/record", Permission: authz.RecordReadings},
	{Section: "recalls", Label: i18n.M("menu.recalls"), URL: "/recalls", Permission: authz.ViewReports, Kinds: makers},
	{Section: "members", Label: i18n.M("menu.members"), URL: "/members", Permission: authz.ViewReports, Kinds: auditors},
	{Section: "cases", Label: i18n.M("menu.cases"), URL: "/cases", Permission: authz.ViewCases},
	{Section: "cars", Label: i18n.M("menu.cars"), URL: "/cars", Permission: authz.ViewVehicles},
	{
		Section: "customers", Label: i18n.M("menu.customers"), URL: "/customers", Permission: authz.ViewCustomers,
		Kinds: customerKinds,
	},
	{Section: "billing", Label: i18n.M("menu.billing"), URL: "/billing", Permission: authz.ManageBilling, Kinds: sellers},
	{Section: "help", Label: i18n.M("menu.tickets"), URL: "/tickets", Permission: authz.AnswerTickets, Kinds: sellers},
	{
		Section: "parts", Label: i18n.M("parts.menu"), URL: "/parts", Permission: authz.ViewParts,
		Kinds: []string{"DLR", "MFR"},
	},
	{Section: "flows", Label: i18n.M("flows.title"), URL: "/flows", Permission: authz.UseFunction},
	{Section: "segments", Label: i18n.M("segments.title"), URL: "/segments", Permission: authz.UseFunction},
	{Section: "people", Label: i18n.M("menu.people"), URL: "/people", Permission: authz.ManageAccounts},
	{Section: "status", Label: i18n.M("menu.status"), URL: "/status", Permission: authz.ViewStatus},
}
