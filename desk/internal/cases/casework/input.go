package casework

import (
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
)

// Length limits of record fields, in bytes.
const (
	maxReasons = 1000
	maxWork    = 120
	maxNumber  = 32 // order number or part number
)

// input is the content of a form.
type input struct{ intake.Form }

// newInput cleans the posted text. It adds the visit ID from the request, so that a resumed draft refers to the same
// visit.
func newInput(r Request, posted url.Values) input {
	in := input{r.page().Read(posted)}
	if r.Visit != "" {
		in.Values.Set("visit", r.Visit)
	}
	return in
}

func (in input) text(name string) string { return strings.TrimSpace(in.Values.Get(name)) }

func (in input) has(name string) bool { return in.text(name) != "" }

// line returns a form field's text as a single line that can be stored in a record. The limit is in bytes.
func (in input) line(name string, limit int) (string, form.Errors) {
	return in.permanentText(name, limit, privacy.Check)
}

// identifier returns an order or part number from the form. Unlike other text, the value is accepted even if it
// resembles a phone number.
func (in input) identifier(name string) (string, form.Errors) {
	return in.permanentText(name, maxNumber, privacy.CheckIdentifier)
}

// permanentText returns a field as a single line. It rejects text that contains contact details, because they could
// never be erased from the log.
func (in input) permanentText(
	name string, limit int, check func(string, ...string) i18n.Message,
) (string, form.Errors) {
	line := strings.Join(strings.Fields(in.Values.Get(name)), " ")
	if len(line) > limit {
		return "", form.Errors{name: i18n.M("case.too_long", "limit", limit)}
	}
	if problem := check(line); !problem.IsZero() {
		return "", form.Errors{name: problem}
	}
	return line, nil
}

// reasons returns the content of reasonsField.
func (in input) reasons() (jcs.Field, form.Errors) {
	reasons, errs := in.line(reasonsField.Name, maxReasons)
	return text("reasons", reasons), errs
}

// amount parses a claimed or paid sum. It rejects a negative sum.
func (in input) amount(name, currency string) (scalar.Amount, form.Errors) {
	amount, ok := scalar.ParseAmount(in.text(name), currency)
	if !ok || amount.Hundredths < 0 {
		return scalar.Amount{}, form.Errors{name: i18n.M("form.invalid_amount")}
	}
	return amount, nil
}

// mileage parses the corrected value for a reading. The result includes a unit only if the unit differs from
// readingUnit.
func (in input) mileage(name, readingUnit string) (jcs.Value, form.Errors) {
	value, unit, ok := form.ParseMileage(in.text(name), readingUnit)
	if !ok {
		return jcs.Value{}, form.Errors{name: i18n.M("case.invalid_mileage")}
	}
	if unit != readingUnit {
		return jcs.Make(number("value", value), text("unit", unit)), nil
	}
	return jcs.Make(number("value", value)), nil
}

func (in input) hasFile(kind string) bool {
	return slices.Contains(in.UploadedFields(), intake.FilePrefix+kind)
}

// freeText returns the content of the form's long text fields.
func (in input) freeText() (texts []string) {
	for _, name := range []string{"say", "why", "reasons", "done"} {
		if in.has(name) {
			texts = append(texts, in.text(name))
		}
	}
	return texts
}
