package factimport

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

var errKeyReused = i18n.NewError("desk_conflict", i18n.M("parts.error.key_reused"))

// Service runs and lists imports. All fields are required.
type Service struct {
	DB      *store.DB
	Consent *consent.Service
	// Currency returns the currency of amounts that name none.
	Currency func(context.Context) (string, error)
}

// Request describes an import.
type Request struct {
	Key    string // idempotency key
	Kind   string // Consents or one of facts.Kinds
	Source string // the supplying system, in any letter case
	// Function is needed only if an administrator imports consents. Otherwise the kind or the user determines it.
	Function authz.Function
	Dates    DateOrder // optional; inferred from the rows if possible
}

// Result is a completed import.
type Result struct {
	Import
	// Customers has the customer number of each row, or 0 for a document or an erased customer.
	Customers []int64
}

// KindsOf returns the kinds of fact that a user may supply and list.
func KindsOf(by authz.Principal) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(facts.Kinds)), func(kind string) bool {
		return !by.ActsFor(facts.Kinds[kind].Owner)
	})
}

// check authorises and normalises a request.
func (r Request) check(by authz.Principal) (Request, error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return r, err
	}
	kind, known := facts.Kinds[r.Kind]
	r.Function = cmp.Or(r.Function, kind.Owner, by.Role.Function())
	r.Source = strings.ToLower(cleanText(r.Source))
	switch {
	case !known && r.Kind != Consents:
		return r, form.Errors{"kind": i18n.M("parts.error.choice", "choices", KindsOf(by))}
	case !slices.Contains(authz.Functions, r.Function):
		return r, form.Errors{"function": i18n.M("parts.error.choice", "choices", names(authz.Functions))}
	case !by.ActsFor(r.Function) || known && r.Function != kind.Owner:
		return r, authz.ErrForbidden
	case !checkID(r.Source).IsZero():
		return r, form.Errors{"source": checkID(r.Source)}
	case r.Dates != "" && r.Dates != DayFirst && r.Dates != MonthFirst:
		return r, form.Errors{"dates": i18n.M("parts.error.choice", "choices", names([]DateOrder{DayFirst, MonthFirst}))}
	case r.Key == "":
		return r, form.Errors{"Idempotency-Key": i18n.M("form.required")}
	}
	return r, nil
}

// ImportFile is like Import for the rows of a CSV or XLSX file. It reports an invalid row for the field "file".
func (s *Service) ImportFile(ctx context.Context, by authz.Principal, r Request, file []byte) (Result, error) {
	if _, err := r.check(by); err != nil {
		return Result{}, err
	}
	rows, err := readFile(r.Kind, file)
	if err != nil {
		return Result{}, err
	}
	return s.Import(ctx, by, r, rows)
}

// Import stores all rows or none. Invalid input gives form.Errors. Repeating a request returns the earlier result and
// changes nothing.
func (s *Service) Import(ctx context.Context, by authz.Principal, r Request, rows []Row) (result Result, err error) {
	if r, err = r.check(by); err != nil {
		return Result{}, err
	}
	currency, err := s.Currency(ctx)
	if err != nil {
		return Result{}, err
	}
	entries, err := parseRows(r.Kind, rows, conventions{dates: r.Dates, currency: currency})
	if err != nil {
		return Result{}, err
	}
	content := digest(r.Kind, r.Source, entries)
	err = s.DB.Update(ctx, func(tx *store.Tx) (err error) {
		source := identity.Source{Function: r.Function, Name: r.Source}
		w := writer{tx: tx, by: by, consent: s.Consent, kind: r.Kind, source: source}
		var same bool
		err = tx.Get(`SELECT id, coalesce(digest = ?, true) FROM fact_imports WHERE function = ? AND key = ?`,
			content, r.Function, digest(r.Key)).Scan(&w.id, &same)
		switch {
		case errors.Is(err, store.ErrNotFound):
			err = w.write(digest(r.Key), content, rows, entries)
		case err == nil && !same:
			err = errKeyReused
		}
		if err != nil {
			return err
		}
		result, err = w.result(entries)
		return err
	})
	return result, err
}

// digest hashes values that consist only of strings, numbers and parsed dates, so encoding them cannot fail.
func digest(values ...any) []byte {
	hash := sha256.New()
	json.NewEncoder(hash).Encode(values)
	return hash.Sum(nil)
}
