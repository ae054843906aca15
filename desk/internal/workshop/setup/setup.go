// Package setup stores a workshop's settings: its labour and VAT rates, service packages and calendar.
//
// An order copies what it uses, so a change of the settings never alters an existing order, and an order never changes
// the settings. Each save names the revision that it is based on, and fails with store.ErrConflict instead of
// overwriting a colleague's change.
package setup

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// Configure lets a user change the workshop's settings.
var Configure = authz.Permit("workshop.configure", authz.Administrator)

const (
	settingName   = "workshop.settings"
	defaultPrefix = "OR-"
)

// Settings holds everything that a workshop can configure.
type Settings struct {
	Revision int64          `json:"revision"`
	Labour   []LabourRate   `json:"labour,omitempty"` // the first is the default
	VAT      []string       `json:"vat,omitempty"`    // in per cent, besides the standard rate under Billing
	Prefix   string         `json:"prefix"`           // of order numbers
	Packages []work.Job     `json:"packages,omitempty"`
	Calendar diary.Calendar `json:"calendar"`
}

// LabourRate is the price of an hour, before VAT.
type LabourRate struct {
	Name  string `json:"name"` // empty for a rate that an earlier release stored
	Price string `json:"price"`
}

// Package returns the service package with an ID or name.
func (s Settings) Package(key string) (work.Job, bool) {
	i := slices.IndexFunc(s.Packages, func(p work.Job) bool { return p.ID == key || search.Same(p.Work, key) })
	if i < 0 {
		return work.Job{}, false
	}
	return s.Packages[i].Template(), true
}

// Load returns the settings. The caller checks the permission to see prices.
func Load(tx *store.Tx) (Settings, error) {
	s := Settings{Prefix: defaultPrefix}
	err := tx.Get(`SELECT (SELECT value FROM settings WHERE name = ?)`, settingName).Scan(store.JSON(&s))
	return s, err
}

// Service changes the settings.
type Service struct{ DB *store.DB }

// Settings returns the settings to a user who may change them.
func (s *Service) Settings(ctx context.Context, by authz.Principal) (Settings, error) {
	if err := by.Require(Configure); err != nil {
		return Settings{}, err
	}
	return store.Read(ctx, s.DB, Load)
}

func (s *Service) update(ctx context.Context, by authz.Principal, revision int64, change func(*Settings) error) error {
	if err := by.Require(Configure); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		settings, err := Load(tx)
		if err != nil {
			return err
		}
		if settings.Revision != revision {
			return store.ErrConflict
		}
		if err := change(&settings); err != nil {
			return err
		}
		settings.Revision++
		encoded, err := json.Marshal(settings)
		return errors.Join(err, tx.SetSetting(settingName, string(encoded)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "workshop.configured"}))
	})
}
