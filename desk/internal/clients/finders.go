package clients

import (
	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// fleetNameFinder finds a company's vehicles by the names that it has given them.
func (a *Area) fleetNameFinder() ui.Finder {
	find := func(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
		found, err := a.Fleets.Named(r.Context(), r.Principal, query, after)
		return ui.Hits(found, func(v fleets.NamedVehicle) ui.Hit {
			return ui.Hit{
				Text: i18n.Raw(v.Label), Detail: i18n.Join(i18n.Raw(v.Model), i18n.Raw(v.VIN)), URL: vehicles.Path(v.VIN),
				Exact: search.Same(query, v.Label),
			}
		}), err
	}
	return ui.Finder{Position: 15, Name: "names", Title: i18n.M("menu.fleet"), Permission: fleets.ViewFleet, Find: find}
}

// repairFinder finds a client's repair orders by number.
func (a *Area) repairFinder() ui.Finder {
	find := func(r *ui.Request, query, _ string) (store.Page[ui.Hit], error) {
		found, err := a.SelfService.RepairsNumbered(r.Context(), r.Principal, query)
		return ui.Hits(store.Page[*visits.Visit]{Items: found}, func(order *visits.Visit) ui.Hit {
			return ui.Hit{
				Text: i18n.M("orders.number", "number", order.Order), URL: selfservice.RepairPath(order.ID), Exact: true,
				Detail: i18n.Join(i18n.Raw(order.Title()), i18n.Value(i18n.Date(order.CreatedAt))),
			}
		}), err
	}
	return ui.Finder{Position: 30, Name: "orders", Title: i18n.M("orders.title"), Permission: authz.UsePortal, Find: find}
}
