package register

import (
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

func (a *Area) vehicleFinder() ui.Finder {
	find := func(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
		found, err := a.Vehicles.Search(r.Context(), r.Principal, query, after)
		canCheckIn := r.Principal.Can(authz.EnterVisits) && r.HostIs("DLR")
		return ui.Hits(found, func(v vehicles.Summary) ui.Hit {
			hit := ui.Hit{
				Text: i18n.Raw(v.Title()), Detail: i18n.Join(i18n.Raw(v.Customer), i18n.Raw(v.VIN)), Plate: v.Plate,
				URL: vehicles.Path(v.VIN), Exact: search.Same(query, v.Plate) || search.Same(query, v.VIN),
			}
			if canCheckIn {
				hit.Shortcut = ui.Link{Label: i18n.M("repair.check_in"), URL: "/visit?vin=" + url.QueryEscape(v.VIN)}
			}
			return hit
		}), err
	}
	return ui.Finder{
		Position: 10, Name: "vehicles", Title: i18n.M("menu.cars"), Permission: authz.ViewVehicles, Find: find,
	}
}

func (a *Area) customerFinder() ui.Finder {
	find := func(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
		found, err := a.Customers.Search(r.Context(), r.Principal, query, after)
		return ui.Hits(found, func(c customers.Customer) ui.Hit {
			return ui.Hit{Text: i18n.Raw(c.Name), Detail: i18n.Join(i18n.Raw(c.Phone), i18n.Raw(c.Email)), URL: customerPath(c.ID)}
		}), err
	}
	return ui.Finder{
		Position: 20, Name: "customers", Title: i18n.M("menu.customers"), Permission: authz.ViewCustomers, Find: find,
	}
}
