package orders

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Method is a way of delivering an order. Its values are stored.
type Method string

// The methods.
const (
	Pickup       Method = "pickup"
	Courier      Method = "courier"
	Consolidated Method = "consolidated" // one shipment, once every line is in stock
	Oversized    Method = "oversized"
)

// Methods lists every method.
var Methods = []Method{Pickup, Courier, Consolidated, Oversized}

// Label returns the method's name for display.
func (m Method) Label() i18n.Message { return i18n.M("parts.method." + string(m)) }

// Tariff specifies a delivery method's fee per order and its transit time in working days.
type Tariff struct {
	Method    Method
	Fee, Days int64
}

const selectTariff = `SELECT method, fee, days FROM delivery_tariffs `

func scanTariff(row store.Row) (t Tariff, err error) {
	err = row.Scan(&t.Method, &t.Fee, &t.Days)
	return t, err
}

func tariffOf(tx *store.Tx, method Method) (Tariff, error) {
	return store.One(tx, scanTariff, selectTariff+`WHERE method = ?`, method)
}

// Settings are the conditions under which a user's company orders.
type Settings struct {
	Currency   string // empty until a catalogue is imported
	Tariffs    []Tariff
	Warehouses []parts.Warehouse
	Limits     map[authz.Role]int64 // order limit for each role; larger orders need approval
}

// Settings returns the conditions that apply to a user.
func (s *Service) Settings(ctx context.Context, by authz.Principal) (Settings, error) {
	return parts.Read(ctx, s.DB, by, parts.ViewParts, func(tx *store.Tx) (settings Settings, err error) {
		catalogue, err := parts.Current(tx)
		if err != nil {
			return settings, err
		}
		settings.Currency = catalogue.Currency
		if settings.Tariffs, err = store.All(tx, scanTariff, selectTariff+`ORDER BY rowid`); err != nil {
			return settings, err
		}
		if settings.Warehouses, err = parts.Warehouses(tx); err != nil {
			return settings, err
		}
		settings.Limits, err = limitsOf(tx, by.Client)
		return settings, err
	})
}

// SetTariff changes the terms of a delivery method for future orders.
func (s *Service) SetTariff(ctx context.Context, by authz.Principal, t Tariff) error {
	return s.update(ctx, by, parts.PriceParts, func(op operation) error {
		if t.Fee < 0 || t.Fee > parts.MaxPrice {
			return form.Errors{"fee": i18n.M("form.invalid_amount")}
		}
		if err := cmp.Or(checkChoice("method", t.Method, Methods), checkRange("days", t.Days, 0, parts.MaxDays)); err != nil {
			return err
		}
		return errors.Join(
			op.tx.Exec(`UPDATE delivery_tariffs SET fee = ?, days = ? WHERE method = ?`, t.Fee, t.Days, t.Method),
			op.auditTerms("delivery/"+string(t.Method)),
		)
	})
}

// SetLimit sets the order limit for a role in the user's company. A nil amount removes the limit.
func (s *Service) SetLimit(ctx context.Context, by authz.Principal, role authz.Role, hundredths *int64) error {
	return s.update(ctx, by, authz.ManageClient, func(op operation) error {
		err := cmp.Or(checkChoice("role", role, authz.CompanyRoles), op.auditTerms(fmt.Sprint("customer/", by.Client)))
		switch {
		case err != nil:
			return err
		case hundredths == nil:
			return op.tx.Exec(`DELETE FROM order_limits WHERE customer = ? AND role = ?`, by.Client, role)
		case *hundredths < 0:
			return form.Errors{"limit": i18n.M("form.invalid_amount")}
		}
		return op.tx.Exec(`INSERT OR REPLACE INTO order_limits (customer, role, hundredths) VALUES (?, ?, ?)`,
			by.Client, role, *hundredths)
	})
}

func (op operation) auditTerms(subject string) error {
	return audit.Record(op.tx, audit.Event{Account: op.by.Account, Action: "parts.terms_changed", Subject: subject})
}

func limitsOf(tx *store.Tx, client int64) (limits map[authz.Role]int64, err error) {
	err = tx.Get(`SELECT json_group_object(role, hundredths) FROM order_limits WHERE customer = ?`, client).
		Scan(store.JSON(&limits))
	return limits, err
}

// withRoleLimit returns the acting user with the order limit of the user's role applied. A limit set on the account
// itself takes precedence.
func (op operation) withRoleLimit(currency string) (authz.Principal, error) {
	user := op.by
	limits, err := limitsOf(op.tx, user.Client)
	if limit, ok := limits[user.Role]; ok && user.Limit == nil {
		user.Limit = &scalar.Amount{Hundredths: limit, Currency: currency}
	}
	return user, err
}
