package outlook

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

const maxSource = 120 // characters

// PriceFile describes the imported prices of one month.
type PriceFile struct {
	Month    string // YYYY-MM
	Source   string // origin of the prices, which owners see next to a valuation
	Currency string
	Listings int
	Models   int // number of vehicle models with enough listings to be valued
}

func (f *PriceFile) normalise(now time.Time) error {
	errs := form.Errors{}
	if month, err := time.Parse(monthLayout, f.Month); err != nil || month.After(now) {
		errs["month"] = i18n.M("market.month.invalid")
	}
	if amount, ok := scalar.ParseAmount("1.00 "+strings.ToUpper(f.Currency), ""); ok {
		f.Currency = amount.Currency
	} else {
		errs["currency"] = i18n.M("market.currency.invalid")
	}
	if f.Source = strings.TrimSpace(f.Source); f.Source == "" {
		errs["source"] = i18n.M("form.required")
	} else if utf8.RuneCountInString(f.Source) > maxSource {
		errs["source"] = i18n.M("form.too_long", "limit", maxSource)
	}
	return errs.Err()
}

// ImportPrices fits a price model for each vehicle model in a price file, and replaces any earlier file for the same
// month. The caller sets the file's month, source and currency. Invalid input yields form.Errors and changes
// nothing.
func (s *Service) ImportPrices(
	ctx context.Context, by authz.Principal, file PriceFile, unit dataset.Unit, content []byte,
) error {
	if err := by.Require(authz.ManagePortal); err != nil {
		return err
	}
	if err := file.normalise(s.DB.Now()); err != nil {
		return err
	}
	listings, err := dataset.Prices(bytes.NewReader(content), unit, file.Currency)
	if cell, ok := errors.AsType[*table.RowError](err); ok && cell.Column != "" {
		return form.CellError(cell.Line, cell.Column, i18n.M("market.file.cell"))
	}
	if err != nil {
		return form.Errors{"file": i18n.M("market.file.invalid", "reason", err.Error())}
	}
	models := forecast.FitPrices(listings)
	if len(models) == 0 {
		return form.Errors{"file": i18n.M("market.file.thin")}
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		err := errors.Join(
			tx.Exec(`DELETE FROM price_files WHERE month = ?`, file.Month),
			tx.Exec(`INSERT INTO price_files (month, source, currency, listings, models) VALUES (?, ?, ?, ?, ?)`,
				file.Month, file.Source, file.Currency, len(listings), len(models)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "market.imported", Subject: "prices/" + file.Month}),
		)
		if err != nil {
			return err
		}
		for key, model := range models {
			const insert = `INSERT INTO price_models (model, month, fit) VALUES (?, ?, ?)`
			if err := tx.Exec(insert, key, file.Month, store.JSON(model)); err != nil {
				return err
			}
		}
		return nil
	})
}

// PriceFiles returns a page of the imported files, newest first.
func (s *Service) PriceFiles(ctx context.Context, by authz.Principal, after string) (store.Page[PriceFile], error) {
	if err := by.Require(authz.ManagePortal); err != nil {
		return store.Page[PriceFile]{}, err
	}
	scan := func(row store.Row) (f PriceFile, err error) {
		err = row.Scan(&f.Month, &f.Source, &f.Currency, &f.Listings, &f.Models)
		return f, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[PriceFile], error) {
		return store.List(tx, scan, store.Query{
			Select: "month, source, currency, listings, models", From: "price_files", Where: "true",
			Key: []string{"month"}, Descending: true, After: after,
		})
	})
}
