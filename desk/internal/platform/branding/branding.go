package branding

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Configure lets a user change the business details and see the checklist for a new desk.
var Configure = authz.Permit("desk.configure", authz.Administrator)

const (
	detailsSetting   = "branding.details"
	logoSetting      = "branding.logo" // PNG in base64
	checklistSetting = "branding.checklist_hidden"

	maxName  = 60
	maxPhone = 30
	// MaxHours is the length limit of the opening hours, in characters.
	MaxHours = 200
)

// Details is the host's public presentation. Revision is 0 until it is first saved.
type Details struct {
	Revision int64  `json:"revision"`
	Name     string `json:"name,omitempty"`   // replaces the legal name
	Colour   string `json:"colour,omitempty"` // #rrggbb
	Phone    string `json:"phone,omitempty"`
	Hours    string `json:"hours,omitempty"` // may have several lines
	Logo     string `json:"logo,omitempty"`  // digest of the logo; empty if there is none
}

// Edit is a change of the details.
type Edit struct {
	Details           // Logo is ignored
	NewLogo    []byte // a PNG or JPEG file; optional
	RemoveLogo bool
}

// Service reads and changes the details.
type Service struct{ DB *store.DB }

func load(tx *store.Tx) (d Details, err error) {
	err = tx.Get(`SELECT (SELECT value FROM settings WHERE name = ?)`, detailsSetting).Scan(store.JSON(&d))
	return d, err
}

// Details returns the stored details.
func (s *Service) Details(ctx context.Context) (Details, error) { return store.Read(ctx, s.DB, load) }

// Logo returns the logo as a PNG file, or store.ErrNotFound.
func (s *Service) Logo(ctx context.Context) ([]byte, error) {
	encoded, err := store.Read(ctx, s.DB, func(tx *store.Tx) (string, error) { return tx.Setting(logoSetting) })
	if err == nil && encoded == "" {
		err = store.ErrNotFound
	}
	if err != nil {
		return nil, err
	}
	return base64.StdEncoding.DecodeString(encoded)
}

// Save stores an edit. It returns form.Errors for invalid input, and store.ErrConflict for an outdated revision.
func (s *Service) Save(ctx context.Context, by authz.Principal, edit Edit) error {
	if err := by.Require(Configure); err != nil {
		return err
	}
	d, errs := edit.normalise()
	var logo []byte
	if len(edit.NewLogo) > 0 {
		var ok bool
		if logo, ok = shrinkLogo(edit.NewLogo); !ok {
			errs["logo"] = i18n.M("branding.error.logo", "limit", maxLogoSide)
		}
	}
	if len(errs) > 0 {
		return errs
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		stored, err := load(tx)
		if err != nil {
			return err
		}
		if stored.Revision != d.Revision {
			return store.ErrConflict
		}
		d.Revision, d.Logo = d.Revision+1, stored.Logo
		if logo != nil || edit.RemoveLogo {
			if d.Logo = ""; logo != nil {
				d.Logo = fmt.Sprintf("%.8x", sha256.Sum256(logo))
			}
			if err := tx.SetSetting(logoSetting, base64.StdEncoding.EncodeToString(logo)); err != nil {
				return err
			}
		}
		encoded, err := json.Marshal(d)
		return errors.Join(err, tx.SetSetting(detailsSetting, string(encoded)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "branding.changed"}))
	})
}

func (d Details) normalise() (Details, form.Errors) {
	tidy := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	var hours []string
	for line := range strings.Lines(d.Hours) {
		if line = tidy(line); line != "" {
			hours = append(hours, line)
		}
	}
	d.Name, d.Phone, d.Hours, d.Colour = tidy(d.Name), tidy(d.Phone), strings.Join(hours, "\n"), strings.ToLower(tidy(d.Colour))
	errs := form.Errors{}
	if !form.IsText(d.Name, maxName) {
		errs["name"] = i18n.M("form.too_long", "limit", maxName)
	}
	if !form.IsText(tidy(d.Hours), MaxHours) {
		errs["hours"] = i18n.M("form.too_long", "limit", MaxHours)
	}
	if d.Phone != "" && (!form.IsPhone(d.Phone) || len(d.Phone) > maxPhone) {
		errs["phone"] = i18n.M("customer.invalid_phone")
	}
	if _, ok := parseColour(d.Colour); !ok && d.Colour != "" {
		errs["colour"] = i18n.M("branding.error.colour")
	}
	return d, errs
}

// ChecklistHidden reports whether an administrator has removed the checklist from the home page.
func (s *Service) ChecklistHidden(ctx context.Context) (bool, error) {
	value, err := store.Read(ctx, s.DB, func(tx *store.Tx) (string, error) { return tx.Setting(checklistSetting) })
	return value != "", err
}

// HideChecklist removes the checklist from the home page. It remains in the settings.
func (s *Service) HideChecklist(ctx context.Context, by authz.Principal) error {
	if err := by.Require(Configure); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error { return tx.SetSetting(checklistSetting, "true") })
}
