package register

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// VehicleTab is a view of a vehicle's page. Its value is the last element of its path.
type VehicleTab string

// The tabs, on the staff site and in the portal.
const (
	TabOverview  VehicleTab = ""
	TabHistory   VehicleTab = "history"
	TabOrders    VehicleTab = "orders"
	TabCondition VehicleTab = "condition"
	TabWarranty  VehicleTab = "warranty"
	TabCases     VehicleTab = "cases"
	TabDocuments VehicleTab = "documents"
	TabAccess    VehicleTab = "access"
)

var vehicleTabs = []VehicleTab{
	TabOverview, TabHistory, TabOrders, TabCondition, TabWarranty, TabCases, TabDocuments, TabAccess,
}

// historyParameters filter or page the history. On the overview's address they select the history's tab.
var historyParameters = []string{"kind", "who", "year", "cost", "work", "from", "to", "after"}

// Path returns the tab's address.
func (t VehicleTab) Path(vin string) string {
	return strings.TrimSuffix(vehicles.Path(vin)+"/"+string(t), "/")
}

func (t VehicleTab) label() i18n.Message {
	if t == TabOverview {
		return i18n.M("vehicle.tab.overview")
	}
	return i18n.M("vehicle.tab." + string(t))
}

// VehicleTabRoutes returns a route for each tab.
func VehicleTabRoutes(
	permission authz.Permission, show func(r *ui.Request, vin string, tab VehicleTab) error,
) (routes []ui.Route) {
	for _, tab := range vehicleTabs {
		pattern := strings.TrimSuffix("GET /cars/{vin}/"+string(tab), "/")
		routes = append(routes, ui.Handle(pattern, permission, ui.WithVIN(func(r *ui.Request, vin string) error {
			if tab == TabOverview && slices.ContainsFunc(historyParameters, r.URL.Query().Has) {
				return show(r, vin, TabHistory)
			}
			return show(r, vin, tab)
		})))
	}
	return routes
}

// VehicleTabs returns the links to the tabs that have content, and to the current tab.
func VehicleTabs(card *vehicles.Card, current VehicleTab, hasOrders bool) ui.Tabs {
	filled := map[VehicleTab]bool{
		TabOverview:  true,
		TabHistory:   card.Timeline.Total > 0,
		TabOrders:    hasOrders,
		TabCondition: len(card.Scan)+len(card.Software) > 0,
		TabWarranty:  len(card.Terms)+len(card.Recalls) > 0,
		TabCases:     len(card.Cases) > 0,
		TabDocuments: card.Timeline.HasDocuments,
		TabAccess:    card.Timeline.Total > 0,
	}
	tabs := ui.Tabs{Label: i18n.M("layout.tabs")}
	for _, tab := range vehicleTabs {
		if filled[tab] || tab == current {
			tabs.Links = append(tabs.Links, ui.Link{Label: tab.label(), URL: tab.Path(card.VIN), Current: tab == current})
		}
	}
	if len(tabs.Links) == 1 {
		return ui.Tabs{}
	}
	return tabs
}

// VehicleOrders is the workshop's share of a vehicle's page.
type VehicleOrders struct {
	Current ui.Link  // opens the order in progress, or else the booking; zero if there is neither
	Table   ui.Table // a page of the orders, newest first
}

// recentOrders is the number of orders on a vehicle's overview.
const recentOrders = 3

// Recent returns the newest orders.
func (o VehicleOrders) Recent() ui.Table {
	return ui.Table{Columns: o.Table.Columns, Rows: o.Table.Rows[:min(len(o.Table.Rows), recentOrders)]}
}
