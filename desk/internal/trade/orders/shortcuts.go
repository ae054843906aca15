package orders

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// Shortcut is a page that can be pinned.
type Shortcut struct {
	Name   string // stored; the label is the message "parts." + Name
	URL    string
	Pinned bool

	permission authz.Permission
}

// Label returns the page's name for display.
func (s Shortcut) Label() i18n.Message { return i18n.M("parts." + s.Name) }

var shortcuts = []Shortcut{
	{Name: "cart", URL: "/parts/cart", permission: parts.OrderParts},
	{Name: "in_stock", URL: "/parts?available=1", permission: parts.ViewParts},
	{Name: "state.awaiting_approval", URL: "/parts/orders?state=awaiting_approval", permission: parts.ViewParts},
	{Name: "requests", URL: "/parts/requests", permission: parts.ViewParts},
	{Name: "proposals", URL: "/parts/proposals", permission: parts.ViewParts},
	{Name: "invoices", URL: "/billing", permission: authz.ViewInvoices},
	{Name: "help", URL: "/help", permission: authz.UsePortal},
}

// Shortcuts returns the pages that the user may pin.
func (s *Service) Shortcuts(ctx context.Context, by authz.Principal) ([]Shortcut, error) {
	var names []string
	err := s.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT (SELECT names FROM shortcuts WHERE account = ?)`, by.Account).Scan(store.JSON(&names))
	})
	var offered []Shortcut
	for _, shortcut := range shortcuts {
		if shortcut.Pinned = slices.Contains(names, shortcut.Name); by.Can(shortcut.permission) {
			offered = append(offered, shortcut)
		}
	}
	return offered, err
}

// Pin replaces the user's shortcuts. It ignores unknown names.
func (s *Service) Pin(ctx context.Context, by authz.Principal, names []string) error {
	if err := by.Require(authz.UsePortal); err != nil {
		return err
	}
	var known []string
	for _, shortcut := range shortcuts {
		if slices.Contains(names, shortcut.Name) {
			known = append(known, shortcut.Name)
		}
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`INSERT OR REPLACE INTO shortcuts (account, names) VALUES (?, ?)`, by.Account, store.JSON(&known))
	})
}
