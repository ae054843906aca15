package facts

import (
	"errors"
	"slices"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

const maxTextLength = 2000 // characters

// Fact is one statement by a business function.
type Fact struct {
	Kind     string
	Source   string // the supplying system
	SourceID string // the fact's ID in that system
	Customer int64  // 0 for a document
	Fields   map[string]string
	Import   int64 // the import that supplied the fact; 0 if there was none
}

// Put stores a fact, replacing a different one with the same kind, source and source ID. Repeating it changes nothing.
// Invalid input gives form.Errors. A fact about a merged record is stored under the retained record.
func Put(tx *store.Tx, f Fact) error {
	if err := f.validate().Err(); err != nil {
		return err
	}
	args := []any{f.Kind, f.Source, f.SourceID, f.Customer, store.JSON(&f.Fields)}
	err := tx.Exec(`DELETE FROM facts WHERE kind = ? AND source = ? AND source_id = ?
		AND (coalesce(supplied_for, customer, 0) <> ? OR fields <> ?)`, args...)
	if err != nil {
		return err
	}
	return tx.Exec(`INSERT INTO facts (kind, source, source_id, customer, supplied_for, fields, import_id)
		SELECT ?1, ?2, ?3, coalesce(retained, nullif(?4, 0)), iif(retained, ?4, NULL), ?5, nullif(?6, 0)
		FROM (SELECT (SELECT merged_into FROM customers WHERE id = ?4) AS retained) WHERE true
		ON CONFLICT DO NOTHING`, append(args, f.Import)...)
}

// Merge moves a duplicate record's facts to the retained record.
func Merge(tx *store.Tx, m privacy.Merge) error {
	return tx.Exec(`UPDATE facts SET customer = ?1, supplied_for = ?2 WHERE customer = ?2`, m.Retained, m.Duplicate)
}

// Unmerge returns every fact that was supplied for a merged record, including those supplied during the merge.
func Unmerge(tx *store.Tx, m privacy.Merge) error {
	return tx.Exec(`UPDATE facts SET customer = supplied_for, supplied_for = NULL WHERE supplied_for = ?`, m.Duplicate)
}

// Export adds an owner's facts to the download of personal data.
func Export(e *privacy.Export) error {
	if !e.OwnsCustomer() {
		return nil
	}
	type exportedFact struct {
		Kind     string            `json:"kind"`
		Function authz.Function    `json:"function"`
		Source   string            `json:"source"`
		ID       string            `json:"id"`
		Imported time.Time         `json:"imported,omitzero"`
		Fields   map[string]string `json:"fields"`
	}
	var exported []exportedFact
	stored, err := OfCustomer(e.Tx, e.By.Client)
	for _, f := range stored {
		exported = append(exported, exportedFact{f.Kind, Kinds[f.Kind].Owner, f.Source, f.SourceID, f.Imported, f.Fields})
	}
	return errors.Join(err, privacy.Add(e, "facts", exported))
}

func (f Fact) validate() form.Errors {
	errs, invalid := form.Errors{}, i18n.M("fact.error.value")
	kind, known := Kinds[f.Kind]
	if !known {
		return form.Errors{"kind": invalid}
	}
	if kind.Document != (f.Customer == 0) {
		errs["customer"] = invalid
	}
	for name, value := range map[string]string{"source": f.Source, "id": f.SourceID, "date": f.Fields["date"]} {
		if value == "" {
			errs[name] = i18n.M("form.required")
		}
	}
	for name, value := range f.Fields {
		if !slices.Contains(kind.Fields, name) || !FieldTypes[name].accepts(value) {
			errs[name] = invalid
		}
	}
	return errs
}

// accepts reports whether a value is in the type's stored form.
func (t Type) accepts(value string) bool {
	switch t {
	case Number:
		n, err := strconv.ParseUint(value, 10, 32)
		return err == nil && strconv.FormatUint(n, 10) == value
	case Day:
		_, err := time.Parse(time.DateOnly, value)
		return err == nil
	case Amount:
		amount, _ := scalar.ParseAmount(value, "")
		return amount.Currency != "" && amount.String() == value
	case VIN:
		vin, err := authz.VehicleID(value)
		return err == nil && vin == value
	}
	return utf8.ValidString(value) && utf8.RuneCountInString(value) <= maxTextLength
}
