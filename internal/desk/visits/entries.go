package visits

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/money"
	"github.com/milepost-log/milepost/internal/desk/submit"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

// Limits of the record type service.visit/1.
const (
	maxWorkBytes    = 120
	maxNumberBytes  = 32 // of an order or part number
	maxPartsPerLine = 20
)

func text(name, value string) jcs.Field { return jcs.Field{Name: name, Value: jcs.Text(value)} }

func number(name string, value int64) jcs.Field {
	return jcs.Field{Name: name, Value: jcs.Number(value)}
}

// ParseMileage reads a mileage such as "84,210", "84.210" or "52300 miles".
func ParseMileage(typed, defaultUnit string) (value int64, unit string, ok bool) {
	body := record.Lookup("odometer.reading/1").Typed(jcs.Make(text("value", i18n.Ungroup(typed))))
	parsed := body.Get("value")
	if parsed.Kind != jcs.Int || parsed.Int < 0 || parsed.Int > record.MaxOdometer {
		return 0, defaultUnit, false
	}
	return parsed.Int, cmp.Or(body.Get("unit").Str, defaultUnit), true
}

func readingEntry(vehicle string, value int64, unit string, confirmed []string) submit.Entry {
	body := jcs.Make(
		text("precision", "exact"), text("purpose", "service_in"), text("result", "read"), text("source", "visual"),
		text("unit", unit), number("value", value),
	)
	if len(confirmed) > 0 {
		body = body.With("confirmed", jcs.Texts(confirmed))
	}
	return submit.Entry{Type: "odometer.reading/1", Vehicle: vehicle, Body: body}
}

// workTypes maps common work to the log's work_type and service_type codes.
var workTypes = []struct{ code, serviceType string }{
	{"service", "maintenance"}, {"oil", "maintenance"}, {"brakes", "repair"}, {"tyres", "tyres"},
	{"battery", "repair"}, {"diagnosis", "inspection"}, {"body", "body"},
}

// SuggestedWork returns the descriptions that the form offers while the user types.
func SuggestedWork() (descriptions []i18n.Message) {
	for _, t := range workTypes {
		descriptions = append(descriptions, i18n.M("visit.work."+t.code))
	}
	return descriptions
}

// classifyWork derives the log's codes from a description, using the catalogue's keywords in every language.
func classifyWork(description string) (code, serviceType string) {
	words := strings.FieldsFunc(strings.ToLower(description), func(r rune) bool { return !unicode.IsLetter(r) })
	for _, t := range workTypes {
		for _, language := range i18n.Languages {
			keywords := strings.Fields(i18n.NewPrinter(language, nil).T("visit.keywords." + t.code))
			if slices.ContainsFunc(words, func(word string) bool { return slices.Contains(keywords, word) }) {
				return t.code, t.serviceType
			}
		}
	}
	// A single word makes a useful code. A code for each phrase would group nothing.
	if code, ok := record.TypedCode(description); ok && !strings.Contains(code, "_") {
		return code, "repair"
	}
	return "other", "repair"
}

// work is a visit's lines in the log's format.
type work struct {
	lines       []jcs.Value
	prices      []submit.Amount
	serviceType string // determined by the first line
}

// parseWork converts the filled lines. Errors are keyed by form field, such as "price2".
func parseWork(lines []Line, currency string) (w work, problems form.Errors) {
	problems = form.Errors{}
	for i, line := range lines {
		if line.Empty() {
			continue
		}
		row := strconv.Itoa(i)
		if line.Work == "" {
			problems["work"+row] = i18n.M("visit.error.work_missing")
		} else if len(line.Work) > maxWorkBytes {
			problems["work"+row] = i18n.M("visit.error.too_long", "limit", maxWorkBytes)
		}
		code, serviceType := classifyWork(line.Work)
		value := jcs.Make(text("correction", line.Work), text("pay", line.Pay), text("work_type", code))
		if line.Campaign != "" {
			value, serviceType = value.With("campaign", jcs.Text(line.Campaign)), "recall"
		}
		if parts, problem := ParseParts(line.Part); !problem.IsZero() {
			problems["part"+row] = problem
		} else if len(parts) > 0 {
			value = value.With("parts", jcs.Array(parts...))
		}
		if price, ok := money.ParseTyped(line.Price, currency); ok {
			amount := submit.Amount{Field: importer.CostField, Value: price.String(), Line: len(w.lines)}
			w.prices = append(w.prices, amount)
		} else if line.Price != "" {
			problems["price"+row] = i18n.M("form.invalid_amount")
		}
		w.lines, w.serviceType = append(w.lines, value), cmp.Or(w.serviceType, serviceType)
	}
	return w, problems
}

func (w work) entry(v *Visit, zone *time.Location) submit.Entry {
	reading := v.Reading()
	body := jcs.Make(
		jcs.Field{Name: "lines", Value: jcs.Array(w.lines...)},
		jcs.Field{Name: "odometer_work", Value: jcs.Boolean(false)},
		text("opened_at", record.FormatTime(reading.SignedAt.In(zone))), text("order_no", v.Order),
		text("reading_in", reading.Leaf), text("service_type", w.serviceType),
	)
	return submit.Entry{Type: "service.visit/1", Vehicle: v.Vehicle, Body: body, Amounts: w.prices}
}

// quantityPrefix matches "4.5 l oil" and "2 x 41060-3NA0A". It requires a unit because part numbers contain spaces too.
var quantityPrefix = regexp.MustCompile(`^(\d{1,5})(?:[.,](\d{1,2}))?\s*(?:x|×|l|pcs|pz|Stk\.?)\s+(.+)$`)

// ParseParts reads a comma-separated list of parts, each with an optional quantity.
func ParseParts(typed string) (parts []jcs.Value, problem i18n.Message) {
	for part := range strings.SplitSeq(typed, ", ") {
		if part = strings.Trim(strings.TrimSpace(part), ","); part == "" {
			continue
		}
		hundredths := int64(100)
		if match := quantityPrefix.FindStringSubmatch(part); match != nil {
			if quantity, _ := strconv.ParseInt(match[1]+(match[2] + "00")[:2], 10, 64); quantity > 0 {
				hundredths, part = quantity, match[3]
			}
		}
		if len(part) > maxNumberBytes {
			return nil, i18n.M("visit.error.part_too_long", "limit", maxNumberBytes)
		}
		if len(parts) == maxPartsPerLine {
			return nil, i18n.M("visit.error.too_many_parts", "limit", maxPartsPerLine)
		}
		parts = append(parts, jcs.Make(text("no", part), number("quantity_100", hundredths)))
	}
	return parts, i18n.Message{}
}
