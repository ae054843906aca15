package app

import (
	"cmp"
	"context"

	"github.com/milepost-log/milepost/desk/internal/app/pages/api"
	"github.com/milepost-log/milepost/desk/internal/app/pages/shop"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/trade/shortcuts"
	"github.com/milepost-log/milepost/desk/internal/trade/tokens"
)

// Trade holds the components that sell parts.
type Trade struct {
	Parts  *parts.Service
	Orders *orders.Service
}

func (d *Desk) buildTrade() {
	d.Parts = parts.New(parts.Config{DB: d.DB, Currency: d.currency})
	d.Orders = &orders.Service{
		DB: d.DB, Billing: d.Billing, Vehicles: orders.Histories{Source: d.Model, Log: d.Log},
		Notify: d.Notify.Post, WorkingDays: d.Log.WorkingDays, Fit: orders.FitInto(d.Visits),
	}
	d.Model.Observe(orders.ObserveWear)
}

// currency returns the currency in which the host trades.
func (d *Desk) currency(ctx context.Context) (string, error) {
	seller, err := d.Billing.Seller(ctx, authz.Principal{Role: authz.Administrator})
	return cmp.Or(seller.Currency, i18n.CurrencyOf(d.Log.Host(ctx).Country)), err
}

// shop returns the parts pages for one site, identified by its auth service.
func (d *Desk) shop(accounts *auth.Service) shop.Pages {
	return shop.Pages{
		Parts: d.Parts, Orders: d.Orders, Attachments: d.Attachments,
		Tokens: tokens.Service{DB: d.DB, User: accounts.Principal}, Shortcuts: shortcuts.Service{DB: d.DB},
	}
}

// tradeRoutes returns the pages and the API that both sites serve.
func (d *Desk) tradeRoutes(accounts *auth.Service) []ui.Route {
	pages := d.shop(accounts)
	endpoints := api.API{Tokens: pages.Tokens, Parts: d.Parts, Orders: d.Orders, Billing: d.Billing, Log: d.cfg.Log}
	if accounts == d.Auth {
		endpoints.Imports = d.FactImports
	}
	return append(pages.Routes(), endpoints.Routes()...)
}
