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
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

//go:embed assets/visits
var visitAssets embed.FS

//go:embed assets/setup
var setupAssets embed.FS

// Visits is the check-in of vehicles, and their repair orders.
func Visits(a *Area) platform.Feature {
	p := visitPages{a}
	return platform.Feature{
		Name:        "workshop/visits",
		Permissions: []authz.Permission{authz.ViewVisits, authz.EnterVisits, visits.RecordDecisions, visits.AmendOrders},
		Assets:      visitAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 20, Section: "visit", Icon: "spanner",
				Label: i18n.M("menu.visit"), URL: "/visit", Permission: authz.EnterVisits, Kinds: []string{"DLR"},
			}, {
				Position: 23, Section: "diary", Icon: "calendar",
				Label: i18n.M("diary.title"), URL: "/diary", Permission: authz.EnterVisits, Kinds: []string{"DLR"},
			}, {
				Position: 26, Section: "orders", Icon: "document",
				Label: i18n.M("orders.title"), URL: "/orders", Permission: authz.EnterVisits, Kinds: []string{"DLR"},
			}},
			Routes: p.routes(),
			Finders: []ui.Finder{
				{Position: 30, Name: "orders", Title: i18n.M("orders.title"), Permission: authz.EnterVisits, Find: p.find},
			},
			Todos: []ui.TodoSource{p.todos, p.lateTodos},
			Setup: []ui.SetupSource{p.setup},
		},
		Data: privacy.Data{
			Personal: []string{"visits", "visit_events"},
			Unexported: map[string]string{
				"visit_former_customers": "it only lets an erasure find notes",
				"visit_editors":          "it holds digests of the values on pages that are open",
				"visit_conflicts":        "it holds values that staff typed and that are not in force",
			},
			Erase: func(tx *store.Tx, c privacy.Customer) error {
				return a.Visits.EraseCustomer(tx, c.ID, customers.Contact{Name: c.Name, Phone: c.Phone, Email: c.Email}, c.VINs)
			},
			Export: visits.Export,
		},
	}
}

// Setup is the workshop's rates, service packages and calendar.
func Setup(a *Area) platform.Feature {
	p, dealers := setupPages{a}, []string{"DLR"}
	tab := func(position int, name string) ui.MenuItem {
		return ui.MenuItem{
			Position: position, Section: "settings", Label: i18n.M("workshop." + name), URL: "/workshop/" + name,
			Permission: setup.Configure, Kinds: dealers,
		}
	}
	return platform.Feature{
		Name:        "workshop/setup",
		Permissions: []authz.Permission{setup.Configure},
		Assets:      setupAssets,
		Staff: platform.Site{
			Tabs: []ui.MenuItem{tab(12, "rates"), tab(14, "packages"), tab(16, "calendar")},
			Routes: []ui.Route{
				ui.Handle("GET /workshop/rates", setup.Configure, ui.Show(ratesPage{p})),
				ui.Handle("POST /workshop/rates", setup.Configure, ui.Post(ratesPage{p})),
				ui.Handle("GET /workshop/calendar", setup.Configure, ui.Show(calendarPage{p})),
				ui.Handle("POST /workshop/calendar", setup.Configure, ui.Post(calendarPage{p})),
				ui.Handle("GET /workshop/packages", setup.Configure, p.showPackages),
				ui.Handle("POST /workshop/packages", setup.Configure, p.savePackages),
			},
			Setup: []ui.SetupSource{p.steps},
		},
	}
}
