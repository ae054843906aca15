package shortcuts

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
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

var all = []Shortcut{
	{Name: "cart", URL: "/parts/cart", permission: authz.OrderParts},
	{Name: "in_stock", URL: "/parts?available=1", permission: authz.ViewParts},
	{Name: "state.awaiting_approval", URL: "/parts/orders?state=awaiting_approval", permission: authz.ViewParts},
	{Name: "requests", URL: "/parts/requests", permission: authz.ViewParts},
	{Name: "proposals", URL: "/parts/proposals", permission: authz.ViewParts},
	{Name: "invoices", URL: "/billing", permission: authz.ViewInvoices},
	{Name: "help", URL: "/help", permission: authz.UsePortal},
}

// Service stores the users' choices.
type Service struct{ DB *store.DB }

// List returns the pages that the user may pin.
func (s Service) List(ctx context.Context, by authz.Principal) ([]Shortcut, error) {
	var names []string
	err := s.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT (SELECT names FROM shortcuts WHERE account = ?)`, by.Account).Scan(store.JSON(&names))
	})
	var offered []Shortcut
	for _, shortcut := range all {
		if shortcut.Pinned = slices.Contains(names, shortcut.Name); by.Can(shortcut.permission) {
			offered = append(offered, shortcut)
		}
	}
	return offered, err
}

// Pin replaces the user's shortcuts. It ignores unknown names.
func (s Service) Pin(ctx context.Context, by authz.Principal, names []string) error {
	if err := by.Require(authz.UsePortal); err != nil {
		return err
	}
	var known []string
	for _, shortcut := range all {
		if slices.Contains(names, shortcut.Name) {
			known = append(known, shortcut.Name)
		}
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`INSERT OR REPLACE INTO shortcuts (account, names) VALUES (?, ?)`, by.Account, store.JSON(&known))
	})
}
