package factimport

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Row is one fact or decision as the function wrote it.
type Row struct {
	Values map[string]string // keyed by the columns of Layout

	line int // in the file; 0 for an item of a request
}

// entry is a row in canonical form.
type entry struct {
	ID       string
	Person   identity.Person
	Fields   map[string]string // a decision has only its date here
	Decision consent.Decision
}

// locate adds the position of the row with the given index to a validation error.
func locate(rows []Row, index int, err error) error {
	errs, ok := errors.AsType[form.Errors](err)
	if !ok {
		return err
	}
	if line := rows[index].line; line != 0 {
		return form.InRow(line, errs)
	}
	column := slices.Min(slices.Collect(maps.Keys(errs)))
	return form.Errors{fmt.Sprintf("items[%d].%s", index, column): errs[column]}
}

func parseRows(kind string, rows []Row, c conventions) ([]entry, error) {
	if len(rows) == 0 || len(rows) > MaxRows {
		return nil, form.Errors{"items": i18n.M("form.table.rows", "limit", MaxRows)}
	}
	columns, rows := Layout(kind).Columns(), slices.Clone(rows)
	for i, row := range rows {
		rows[i].Values = map[string]string{}
		for column, text := range row.Values {
			if !slices.Contains(columns, column) {
				unknown := form.Errors{fmt.Sprintf("%.40s", column): i18n.M("factimport.error.column", "columns", columns)}
				return nil, locate(rows, i, unknown)
			}
			rows[i].Values[column] = cleanText(text)
		}
	}
	c.order = c.dates.resolve(rows, columns)
	entries, seen := make([]entry, len(rows)), map[string]bool{}
	for i, row := range rows {
		e, errs := parseRow(kind, row.Values, c)
		if seen[e.ID] {
			errs["id"] = i18n.M("factimport.error.repeated")
		}
		maps.DeleteFunc(errs, func(_ string, problem i18n.Message) bool { return problem.IsZero() })
		if len(errs) > 0 {
			return nil, locate(rows, i, errs)
		}
		entries[i], seen[e.ID] = e, true
	}
	return entries, nil
}

// parseRow may leave zero messages in errs.
func parseRow(kind string, values map[string]string, c conventions) (e entry, errs form.Errors) {
	e, errs = entry{ID: values["id"], Fields: map[string]string{}}, form.Errors{"id": checkID(values["id"])}
	if currency := values["currency"]; currency != "" {
		if _, ok := scalar.ParseAmount("0 "+currency, ""); !ok {
			errs["currency"] = i18n.M("parts.error.example", "example", "EUR")
			return e, errs
		}
		c.currency = currency
	}
	e.Fields["date"], errs["date"] = c.parseDay(values["date"])
	for _, field := range facts.Kinds[kind].Fields {
		if values[field] != "" {
			e.Fields[field], errs[field] = c.parse(field, values[field])
		}
	}
	if kind == Consents {
		e.Decision = parseDecision(values, c, errs)
	}
	if !facts.Kinds[kind].Document {
		e.Person = parsePerson(values, errs)
	}
	return e, errs
}

func parsePerson(values map[string]string, errs form.Errors) (p identity.Person) {
	if p.SourceID = values["customer_id"]; p.SourceID != "" {
		errs["customer_id"] = checkID(p.SourceID)
	}
	if number := values["customer"]; number != "" {
		var ok bool
		if p.Number, ok = parseNumber(number); !ok || p.Number == 0 {
			errs["customer"] = i18n.M("identity.error.number")
		}
	}
	var problems form.Errors
	p.Contact, problems = customers.Contact{
		Name:  cmp.Or(values["name"], values["first_name"]+" "+values["last_name"]),
		Email: values["email"],
		// A spreadsheet needs the apostrophe to treat a leading plus sign as text.
		Phone: strings.TrimPrefix(values["phone"], "'"),
	}.Clean()
	errs["email"], errs["phone"] = problems["email"], problems["phone"]
	if p.Name != "" {
		errs["name"] = problems["customer"]
	}
	return p
}

func parseDecision(values map[string]string, c conventions, errs form.Errors) consent.Decision {
	d := consent.Decision{Purpose: consent.Purpose(strings.ToLower(values["purpose"])), Wording: values["wording"]}
	if !slices.Contains(consent.Purposes, d.Purpose) {
		errs["purpose"] = i18n.M("parts.error.choice", "choices", names(consent.Purposes))
	}
	isSeparator := func(r rune) bool { return strings.ContainsRune(" ,;|", r) }
	d.Channels = strings.FieldsFunc(strings.ToLower(values["channels"]), isSeparator)
	d.Channels = slices.Compact(slices.Sorted(slices.Values(d.Channels)))
	unknown := func(channel string) bool { return !slices.Contains(consent.Channels, channel) }
	if len(d.Channels) == 0 || slices.ContainsFunc(d.Channels, unknown) {
		errs["channels"] = i18n.M("parts.error.choice", "choices", consent.Channels)
	}
	var known bool
	if d.Granted, known = scalar.ParseBool(values["granted"]); !known {
		errs["granted"] = i18n.M("parts.error.choice", "choices", "yes, no")
	}
	if d.Granted { // exports often retain the expiry of a withdrawn consent
		var day string
		day, errs["expires"] = c.parseDay(values["expires"])
		d.Expires, _ = time.Parse(time.DateOnly, day)
	}
	return d
}

func names[T ~string](values []T) (texts []string) {
	for _, value := range values {
		texts = append(texts, string(value))
	}
	return texts
}
