package trade

import (
	"context"
	"embed"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

var (
	//go:embed assets/billing
	billingAssets embed.FS
	//go:embed assets/parts
	partsAssets embed.FS
)

// sellers lists the kinds of member that sell parts or repairs.
var sellers = []string{"DLR", "MFR"}

// Billing is the clients' accounts, with their invoices and payments.
func Billing(a *Area) platform.Feature {
	const accounting = "the law requires accounting records to be retained; they are anonymised when that duty ends"
	p := billingPages{a}
	return platform.Feature{
		Name:        "trade/billing",
		Permissions: []authz.Permission{authz.ManageBilling, billing.ConfigureBilling, authz.ViewInvoices},
		Assets:      billingAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 90, Group: ui.GroupTrade, Section: "billing", Icon: "document",
				Label: i18n.M("menu.billing"), URL: "/billing", Permission: authz.ManageBilling, Kinds: sellers,
			}},
			Tabs: []ui.MenuItem{
				{Position: 10, Section: "billing", Label: i18n.M("billing.invoices"), URL: "/billing", Permission: authz.ManageBilling},
				{Position: 15, Section: "billing", Label: i18n.M("billing.reports"), URL: reportsPath, Permission: authz.ManageBilling},
				{Position: 20, Section: "billing", Label: i18n.M("receipts.all"), URL: "/receipts", Permission: authz.ViewAudit, Kinds: sellers},
			},
			Routes:    p.staffRoutes(),
			Endpoints: billingAPI{a}.staffEndpoints(),
			Finders:   []ui.Finder{p.finder(authz.ManageBilling)},
			Todos:     []ui.TodoSource{a.InvoiceTodos, a.repairTodos},
			Setup:     []ui.SetupSource{p.setup},
		},
		Portal: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 60, Section: "billing", Icon: "document",
				Label: i18n.M("menu.billing"), URL: "/billing", Permission: authz.ViewInvoices,
			}},
			Routes: append(p.sharedRoutes(authz.ViewInvoices),
				ui.Handle("GET /billing", authz.ViewInvoices, ui.Show(statementPage{p}))),
			Finders:   []ui.Finder{p.finder(authz.ViewInvoices)},
			Endpoints: billingAPI{a}.sharedEndpoints(),
		},
		Tasks: []jobs.Task{{Name: "retention", Every: time.Minute, Run: func(ctx context.Context) error {
			return a.DB.Update(ctx, billing.AnonymiseExpired)
		}}},
		Data: privacy.Data{
			Personal: []string{"billing_terms", "billing_reservations"},
			Retained: map[string]string{"invoices": accounting, "account_entries": accounting, "allocations": accounting},
			Erase:    a.restrictInvoices,
			Notice:   billing.Notice,
			Export:   billing.Export,
		},
	}
}

// restrictInvoices limits access to the documents of a customer who is being erased, and tells the customer why they
// are retained.
func (a *Area) restrictInvoices(tx *store.Tx, erased privacy.Customer) error {
	retained, err := billing.Restrict(tx, erased.ID)
	if err != nil || retained.Documents == 0 {
		return err
	}
	// A merged record has no portal accounts, and its address may be outdated.
	current, err := customers.Current(tx, erased.ID)
	if err != nil {
		return err
	}
	return a.Notify.ConfirmErasure(tx, current.ID, retained.Explanation())
}

// Parts is the catalogue, stock and parts orders, as pages and as an API.
func Parts(a *Area) platform.Feature {
	const company = "it belongs to a company, not to a person"
	p, endpoints := shopPages{a}, partsAPI{a}.endpoints()
	return platform.Feature{
		Name: "trade/parts",
		Permissions: []authz.Permission{
			parts.ViewParts, parts.OrderParts, parts.ApproveOrders, parts.SupplyParts, parts.PriceParts,
		},
		Assets: partsAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 80, Group: ui.GroupTrade, Section: "parts", Icon: "parts",
				Label: i18n.M("parts.menu"), URL: "/parts", Permission: parts.ViewParts, Kinds: sellers,
			}},
			Tabs: shopTabs(), Routes: append(p.sharedRoutes(), p.staffRoutes()...), Endpoints: endpoints,
			Finders: p.finders(), Todos: []ui.TodoSource{a.PartsOrderTodos, p.requestTodos, p.stockTodos},
		},
		Portal: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 25, Section: "parts", Icon: "parts",
				Label: i18n.M("parts.menu"), URL: "/parts", Permission: parts.ViewParts,
			}},
			Tabs:   shopTabs(ui.MenuItem{Label: label("warranty"), URL: "/parts/warranty", Permission: parts.ViewParts}),
			Routes: p.sharedRoutes(), Endpoints: endpoints, Finders: p.finders(),
		},
		Data: privacy.Data{
			Impersonal: []string{
				"catalogue_versions", "parts", "part_revisions", "part_terms", "warehouses", "stock_movements",
				"stock_levels", "stock_bitmap", "delivery_tariffs", "worn_parts", "workshop_stock",
			},
			Personal: []string{"part_orders", "carts", "shortcuts"},
			Unexported: map[string]string{
				"contract_discounts": company, "order_limits": company, "order_templates": company, "part_requests": company,
				"back_orders":      "it is an index of exported orders",
				"idempotency_keys": "it only prevents a request from being repeated",
			},
			Erase:  func(tx *store.Tx, c privacy.Customer) error { return a.Orders.Erase(tx, c.ID) },
			Export: orders.Export,
		},
	}
}
