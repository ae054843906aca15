package register

import (
	"embed"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/imports"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
)

var (
	//go:embed assets/customers
	customerAssets embed.FS
	//go:embed assets/clients
	clientAssets embed.FS
	//go:embed assets/vehicles
	vehicleAssets embed.FS
	//go:embed assets/records
	recordAssets embed.FS
	//go:embed assets/recalls
	recallAssets embed.FS
	//go:embed assets/imports
	importAssets embed.FS
)

// Customers is the directory of customers and number plates.
func Customers(a *Area) platform.Feature {
	return platform.Feature{
		Name:        "register/customers",
		Permissions: []authz.Permission{authz.ViewCustomers, authz.EditCustomers, customers.EraseCustomers},
		Assets:      customerAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 24, Section: "customers", Icon: "person",
				Label: i18n.M("menu.customers"), URL: "/customers", Permission: authz.ViewCustomers, Kinds: []string{"DLR", "MFR", "PTI", "INS", "FIN", "FLT"},
			}},
			Tabs: []ui.MenuItem{{
				Position: 10, Section: "customers", Label: i18n.M("menu.customers"), URL: "/customers",
				Permission: authz.ViewCustomers,
			}},
			Routes:  customerPages{a}.routes(),
			Finders: []ui.Finder{a.customerFinder()},
		},
		Data: privacy.Data{
			Personal: []string{"customers", "registrations"},
			Unexported: map[string]string{
				"customer_terms":  "it is a search index of exported data",
				"merged_vehicles": "it only lets staff undo a merge",
			},
			Export: customers.Export,
		},
	}
}

// Clients is the admission of owners and companies to the portal, and their accounts there.
func Clients(a *Area) platform.Feature {
	var tabs []ui.MenuItem
	if a.PortalURL != nil {
		tabs = []ui.MenuItem{{
			Position: 30, Section: "customers", Label: i18n.M("client.tab"), URL: "/clients", Permission: authz.ManagePortal,
		}}
	}
	return platform.Feature{
		Name:        "register/clients",
		Permissions: []authz.Permission{authz.ManagePortal, authz.ManageClient},
		Assets:      clientAssets,
		Staff: platform.Site{
			Tabs:   tabs,
			Routes: append(clientPages{a}.routes(), teamPages{a}.routes()...),
			Todos:  []ui.TodoSource{a.applicationTodos},
		},
		Portal: platform.Site{
			Tabs: []ui.MenuItem{{
				Position: 20, Section: "settings",
				Label: i18n.M("team.title"), URL: "/team", Permission: authz.ManageClient,
			}},
			Routes: teamPages{a}.portalRoutes(),
		},
		Tasks: []jobs.Task{{Name: "applications", Every: time.Minute, Run: a.Clients.ExpireApplications}},
		Data: privacy.Data{
			Personal: []string{"clients", "client_vehicles"},
			Retained: map[string]string{
				"applications": "an applicant is not a customer yet; the application is deleted when it is decided or expires",
			},
			Export: func(e *privacy.Export) error {
				return errors.Join(
					privacy.Add(e, "vehicles", slices.Sorted(maps.Keys(e.By.Vehicles))),
					e.CustomerRows("portal_access", `SELECT kind, nullif(tax_id, '') AS tax_id, vin, since AS assigned_at
						FROM clients LEFT JOIN client_vehicles USING (customer) WHERE customer = ? ORDER BY vin`),
				)
			},
		},
	}
}

// Vehicles is the search for vehicles, and each vehicle's card and files.
func Vehicles(a *Area) platform.Feature {
	p := vehiclePages{a}
	return platform.Feature{
		Name:        "register/vehicles",
		Permissions: []authz.Permission{authz.ViewVehicles, authz.ShareVehicles, authz.ViewPrices},
		Assets:      vehicleAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 22, Section: "cars", Icon: "vehicle",
				Label: i18n.M("menu.cars"), URL: "/cars", Permission: authz.ViewVehicles,
			}},
			Routes:  p.routes(),
			Finders: []ui.Finder{a.vehicleFinder()},
		},
		Portal: platform.Site{Routes: p.sharedRoutes(), Finders: []ui.Finder{a.vehicleFinder()}},
		Tasks:  []jobs.Task{{Name: "vehicle_facts", Every: 5 * time.Second, Run: a.Facts.Refresh}},
		Data:   privacy.Data{Impersonal: []string{"vehicle_facts"}},
	}
}

// Records is the forms for records other than visits and cases.
func Records(a *Area) platform.Feature {
	return platform.Feature{
		Name: "register/records",
		Permissions: []authz.Permission{
			recording.RecordReadings, recording.RecordTechnical, recording.RecordCommercial, authz.ManageProducts,
			recording.PlaceHolds, recording.EraseDocuments,
		},
		Assets: recordAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 30, Section: "record", Icon: "edit",
				Label: i18n.M("menu.record"), URL: "/record", Permission: recording.RecordReadings,
			}},
			Routes: slices.Concat(recordPages{a}.routes(), entryPages{a}.routes(),
				[]ui.Route{ui.Handle("GET /follow-ups", recording.RecordReadings, a.showFollowUps)}),
			Todos:  []ui.TodoSource{a.followUpTodos},
			Boards: []ui.BoardSource{a.followUpBoard},
		},
		Data: privacy.Data{
			Impersonal: []string{"follow_ups"},
			Erase:      func(tx *store.Tx, c privacy.Customer) error { return recording.EraseDrafts(tx, c.VINs) },
		},
	}
}

// Recalls is the progress of a manufacturer's recalls.
func Recalls(a *Area) platform.Feature {
	return platform.Feature{
		Name:        "register/recalls",
		Permissions: []authz.Permission{authz.ViewReports},
		Assets:      recallAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 40, Section: "recalls", Icon: "calendar",
				Label: i18n.M("menu.recalls"), URL: "/recalls", Permission: authz.ViewReports, Kinds: []string{"MFR"},
			}},
			Routes:  recallPages{a}.routes(),
			Todos:   []ui.TodoSource{a.recallTodos},
			Boards:  []ui.BoardSource{a.recallBoard},
			Finders: []ui.Finder{a.recallFinder()},
		},
		Data: privacy.Data{Impersonal: []string{
			"campaigns", "recall_corrections", "recall_notices", "recall_index", "recall_index_vehicles",
		}},
		Tasks: []jobs.Task{{Name: "recall_index", Every: 10 * time.Minute, Run: a.OpenRecalls.Prepare}},
	}
}

// Imports is the import of readings and work orders from a file.
func Imports(a *Area) platform.Feature {
	return platform.Feature{
		Name:        "register/imports",
		Permissions: []authz.Permission{imports.ImportRecords},
		Assets:      importAssets,
		Staff:       platform.Site{Routes: importPages{a}.routes()},
	}
}
