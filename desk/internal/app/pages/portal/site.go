package portal

import (
	"embed"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// Templates holds the package's pages, for ui.Config. They may use the partials of the staff site.
//
//go:embed templates
var Templates embed.FS

// Menu is the main menu of the portal.
var Menu = []ui.MenuItem{
	{Section: "home", Label: i18n.M("menu.home"), URL: "/", Permission: authz.UsePortal},
	{Section: "fleet", Label: i18n.M("menu.fleet"), URL: "/fleet", Permission: authz.ViewFleet},
	{Section: "damage", Label: i18n.M("menu.damage"), URL: "/damage", Permission: authz.RequestService},
	{Section: "parts", Label: i18n.M("parts.menu"), URL: "/parts", Permission: authz.ViewParts},
	{Section: "settings", Label: i18n.M("portal.settings"), URL: "/settings", Permission: authz.UsePortal},
	{Section: "billing", Label: i18n.M("menu.billing"), URL: "/billing", Permission: authz.ViewInvoices},
	{Section: "help", Label: i18n.M("menu.help"), URL: "/help", Permission: authz.UsePortal},
}

// withVIN passes the normalised {vin} of the path to a handler.
func withVIN(handler func(r *ui.Request, vin string) error) ui.Handler {
	return func(r *ui.Request) error {
		vin, err := authz.VehicleID(r.PathValue("vin"))
		if err != nil {
			return ui.ErrNotFound
		}
		return handler(r, vin)
	}
}
