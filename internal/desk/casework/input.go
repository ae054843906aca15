package casework

import (
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/desk/attachments"
	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/money"
	"github.com/milepost-log/milepost/internal/desk/visits"
	"github.com/milepost-log/milepost/record/jcs"
)

// Limits of the record types, in bytes.
const (
	maxReasons = 1000
	maxWork    = 120
	maxNumber  = 32 // of an order or a part
)

// input is the content of a form.
type input struct {
	formID string
	values url.Values
	files  []attachments.Attachment
}

// newInput cleans the posted text. It adds the request's visit, so that a resumed draft refers to the same one.
func newInput(r Request, posted url.Values) input {
	in := input{formID: posted.Get("id"), values: url.Values{}}
	for name, values := range posted {
		for _, value := range values {
			in.values.Add(name, printable(value))
		}
	}
	in.values.Del("id")
	if r.Visit != "" {
		in.values.Set("visit", r.Visit)
	}
	return in
}

// printable removes the characters that records forbid, such as those that reverse the direction of text.
// It retains line breaks and tabs.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if jcs.Forbidden(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, text)
}

func (in input) text(name string) string { return strings.TrimSpace(in.values.Get(name)) }

func (in input) has(name string) bool { return in.text(name) != "" }

// line returns a field as a single line, for a record field with the given limit in bytes.
func (in input) line(name string, limit int) (string, form.Errors) {
	line := strings.Join(strings.Fields(in.values.Get(name)), " ")
	if len(line) > limit {
		return "", form.Errors{name: i18n.M("case.too_long", "limit", limit)}
	}
	return line, nil
}

// reasons returns the content of reasonsField.
func (in input) reasons() (jcs.Field, form.Errors) {
	reasons, errs := in.line(reasonsField.Name, maxReasons)
	return text("reasons", reasons), errs
}

// amount parses a sum that is claimed or paid, which is never negative.
func (in input) amount(name, currency string) (money.Amount, form.Errors) {
	amount, ok := money.ParseTyped(in.text(name), currency)
	if !ok || amount.Hundredths < 0 {
		return money.Amount{}, form.Errors{name: i18n.M("form.invalid_amount")}
	}
	return amount, nil
}

// mileage parses the value that is to replace a reading. The result names a unit only if it differs from the reading's.
func (in input) mileage(name, readingUnit string) (jcs.Value, form.Errors) {
	value, unit, ok := visits.ParseMileage(in.text(name), readingUnit)
	if !ok {
		return jcs.Value{}, form.Errors{name: i18n.M("case.invalid_mileage")}
	}
	if unit != readingUnit {
		return jcs.Make(number("value", value), text("unit", unit)), nil
	}
	return jcs.Make(number("value", value)), nil
}

func (in input) hasFile(kind string) bool {
	return slices.Contains(in.uploadedFields(), filePrefix+kind)
}

func (in input) uploadedFields() (fields []string) {
	for _, file := range in.files {
		fields = append(fields, filePrefix+file.Kind)
	}
	return fields
}

// freeText returns the content of the fields in which users write at length.
func (in input) freeText() (texts []string) {
	for _, name := range []string{"say", "why", "reasons", "done"} {
		if in.has(name) {
			texts = append(texts, in.text(name))
		}
	}
	return texts
}
