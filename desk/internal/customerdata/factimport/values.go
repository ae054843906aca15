package factimport

import (
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Length limits, in characters.
const (
	maxID   = 120
	maxText = 2000
)

// conventions determine the meaning of values that depend on a locale.
type conventions struct {
	dates    DateOrder    // as specified by the user
	order    scalar.Order // in effect; set by parseRows
	currency string
}

// cleanText collapses white space, because a workbook and a CSV file store line breaks differently.
func cleanText(text string) string {
	visible := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Bidi_Control, r) || unicode.IsControl(r) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, text)
	return norm.NFC.String(strings.Join(strings.Fields(visible), " "))
}

// checkID returns the zero message if text can identify a row, a customer or a source.
func checkID(text string) i18n.Message {
	switch {
	case text == "":
		return i18n.M("form.required")
	case utf8.RuneCountInString(text) > maxID:
		return i18n.M("parts.error.text", "limit", maxID)
	case scalar.IsRoundedOff(text):
		return i18n.M("parts.error.rounded")
	}
	return i18n.Message{}
}

// parse converts a field's text to its stored form, or returns a message that explains the problem.
func (c conventions) parse(field, text string) (value string, problem i18n.Message) {
	switch facts.FieldTypes[field] {
	case facts.Day:
		return c.parseDay(text)
	case facts.Number:
		var unit string
		if field == "mileage" {
			text, unit = scalar.CutUnit(text)
		}
		n, ok := parseNumber(text)
		if !ok || unit == "SMI" && n > scalar.MaxDistance {
			return "", i18n.M("factimport.error.number")
		}
		return strconv.FormatInt(scalar.Distance{Value: n, Unit: unit}.In("KMT"), 10), problem
	case facts.Amount:
		amount, _ := scalar.ParseAmount(text, c.currency)
		if amount.Currency == "" {
			return "", i18n.M("parts.error.example", "example", "312.40 EUR")
		}
		return amount.String(), problem
	case facts.VIN:
		vin, err := authz.VehicleID(text)
		if err != nil {
			return "", i18n.M("vehicle.invalid_vin")
		}
		return vin, problem
	}
	if utf8.RuneCountInString(text) > maxText {
		return "", i18n.M("parts.error.text", "limit", maxText)
	}
	return text, problem
}

// parseNumber reads a whole number such as 48200, "48 200" or "48.200,00".
func parseNumber(text string) (int64, bool) {
	n, ok := scalar.ParseWhole(text)
	return n, ok && n <= math.MaxUint32
}
