package fleets

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

const (
	maxLabel      = 40 // characters
	maxHundredths = 1e10
)

// Settings holds a company's fleet settings. Setting an amount to zero disables the corresponding feature.
type Settings struct {
	Revision      int64
	ApprovalLimit scalar.Amount // estimates up to this total, including VAT, are approved automatically
	DowntimeCost  scalar.Amount // per vehicle and day
}

func loadSettings(tx *store.Tx, client int64) (s Settings, err error) {
	err = tx.Get(`SELECT revision, approval_limit, downtime_cost FROM fleet_settings WHERE customer = ?`, client).
		Scan(&s.Revision, store.JSON(&s.ApprovalLimit), store.JSON(&s.DowntimeCost))
	if errors.Is(err, store.ErrNotFound) {
		return Settings{}, nil
	}
	return s, err
}

// Settings returns the settings of the user's company.
func (s *Service) Settings(ctx context.Context, by authz.Principal) (Settings, error) {
	if err := by.Require(authz.ManageClient); err != nil {
		return Settings{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Settings, error) { return loadSettings(tx, by.Client) })
}

// ParseSettings parses the form fields "revision", "limit" and "downtime". Invalid input is reported as form.Errors.
func ParseSettings(values url.Values, currency string) (Settings, error) {
	errs := form.Errors{}
	parse := func(field string) scalar.Amount {
		amount, ok := scalar.ParseAmount(values.Get(field), currency)
		valid := ok && amount.Hundredths >= 0 && amount.Hundredths <= maxHundredths
		if !valid && strings.TrimSpace(values.Get(field)) != "" {
			errs[field] = i18n.M("form.invalid_amount")
		}
		if amount.Hundredths == 0 {
			return scalar.Amount{}
		}
		return amount
	}
	// Ignore the error, so that a malformed revision is treated like an outdated one.
	revision, _ := strconv.ParseInt(values.Get("revision"), 10, 64)
	return Settings{Revision: revision, ApprovalLimit: parse("limit"), DowntimeCost: parse("downtime")}, errs.Err()
}

// SaveSettings replaces the settings, or returns store.ErrConflict if they have changed since the given revision. A
// user cannot set a limit for automatic approval that is higher than the user's own approval limit.
func (s *Service) SaveSettings(ctx context.Context, by authz.Principal, settings Settings) error {
	if err := by.Require(authz.ManageClient); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		current, err := loadSettings(tx, by.Client)
		settings.Revision++
		switch {
		case err != nil, settings == current: // unchanged settings indicate a repeated request
			return err
		case settings.Revision != current.Revision+1:
			return store.ErrConflict
		case settings.ApprovalLimit != current.ApprovalLimit:
			if refusal, ok := errors.AsType[*i18n.Error](by.CheckApproval(settings.ApprovalLimit, true)); ok {
				return form.Errors{"limit": refusal.Message}
			}
		}
		return errors.Join(
			tx.Exec(`INSERT OR REPLACE INTO fleet_settings (customer, revision, approval_limit, downtime_cost)
				VALUES (?, ?, ?, ?)`,
				by.Client, settings.Revision, store.JSON(&settings.ApprovalLimit), store.JSON(&settings.DowntimeCost)),
			audit.Record(tx, audit.Event{
				Account: by.Account, Action: "fleet.configured", Subject: fmt.Sprintf("customer/%d", by.Client),
			}),
		)
	})
}

// SetLabel names one of the company's vehicles and assigns it to a depot.
func (s *Service) SetLabel(ctx context.Context, by authz.Principal, typedVIN, label, depot string) error {
	if err := by.Require(authz.ManageClient); err != nil {
		return err
	}
	for field, value := range map[string]string{"label": label, "depot": depot} {
		if utf8.RuneCountInString(value) > maxLabel {
			return form.Errors{field: i18n.M("form.too_long", "limit", maxLabel)}
		}
	}
	vin, _ := authz.VehicleID(typedVIN) // an invalid VIN matches no vehicle
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		changed, err := tx.ExecCount(`INSERT OR REPLACE INTO fleet_labels (vin, label, depot)
			SELECT vin, ?, ? FROM client_vehicles WHERE vin = ? AND customer = ?`,
			strings.TrimSpace(label), strings.TrimSpace(depot), vin, by.Client)
		if err == nil && changed == 0 {
			return form.Errors{"vin": i18n.M("fleet.label.unknown")}
		}
		return err
	})
}

// NamedVehicle is a vehicle with the name that its company has given it.
type NamedVehicle struct{ VIN, Label, Model string }

// Named returns a page of the company's vehicles whose name contains a text.
func (s *Service) Named(ctx context.Context, by authz.Principal, text, after string) (store.Page[NamedVehicle], error) {
	if err := by.Require(ViewFleet); err != nil {
		return store.Page[NamedVehicle]{}, err
	}
	scan := func(row store.Row) (v NamedVehicle, err error) {
		err = row.Scan(&v.VIN, &v.Label, &v.Model)
		return v, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[NamedVehicle], error) {
		return store.List(tx, scan, store.Query{
			Select: "c.vin, l.label, coalesce(v.name, '')",
			From:   "client_vehicles c JOIN fleet_labels l ON l.vin = c.vin LEFT JOIN vehicles v ON v.vin = c.vin",
			Where: `c.customer = ? AND coalesce(v.owner_changed_at, 0) <= c.since
				AND instr(replace(lower(l.label), ' ', ''), replace(lower(?), ' ', ''))`,
			Args: []any{by.Client, text}, Key: []string{"c.vin"}, After: after,
		})
	})
}
