package workshop

import (
	"embed"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

//go:embed assets/visits
var visitAssets embed.FS

// Visits is the check-in of vehicles, and their repair orders.
func Visits(a *Area) platform.Feature {
	p := visitPages{a}
	return platform.Feature{
		Name:        "workshop/visits",
		Permissions: []authz.Permission{authz.ViewVisits, authz.EnterVisits},
		Assets:      visitAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 20, Section: "visit", Icon: "spanner",
				Label: i18n.M("menu.visit"), URL: "/visit", Permission: authz.EnterVisits, Kinds: []string{"DLR"},
			}, {
				Position: 26, Section: "orders", Icon: "document",
				Label: i18n.M("orders.title"), URL: "/orders", Permission: authz.EnterVisits, Kinds: []string{"DLR"},
			}},
			Routes: p.routes(),
			Finders: []ui.Finder{
				{Position: 30, Name: "orders", Title: i18n.M("orders.title"), Permission: authz.EnterVisits, Find: p.find},
			},
			Todos: []ui.TodoSource{p.todos},
			Setup: []ui.SetupSource{p.setup},
		},
		Data: privacy.Data{
			Personal:   []string{"visits"},
			Unexported: map[string]string{"visit_former_customers": "it only lets an erasure find notes"},
			Erase: func(tx *store.Tx, c privacy.Customer) error {
				return visits.EraseContactDetails(tx, customers.Contact{Name: c.Name, Phone: c.Phone, Email: c.Email}, c.VINs)
			},
			Export: visits.Export,
		},
	}
}
