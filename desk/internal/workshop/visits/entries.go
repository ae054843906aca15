package visits

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

// Limits imposed by the record types.
const (
	maxWorkBytes    = 120
	maxNumberBytes  = 32 // length of an order number or part number
	maxPartsPerLine = 20
	maxVersionBytes = 64
	maxOperations   = 200 - MaxLines // each operation takes one line of the record
)

func text(name, value string) jcs.Field { return jcs.Field{Name: name, Value: jcs.Text(value)} }

// withText adds an optional field to an object.
func withText(object jcs.Value, name, value string) jcs.Value {
	if value == "" {
		return object
	}
	return object.With(name, jcs.Text(value))
}

func number(name string, value int64) jcs.Field {
	return jcs.Field{Name: name, Value: jcs.Number(value)}
}

func readingEntry(vehicle string, value int64, unit string, confirmed []string) submit.Entry {
	body := jcs.Make(
		text("precision", "exact"), text("purpose", "service_in"), text("result", "read"), text("source", "visual"),
		text("unit", unit), number("value", value),
	)
	if len(confirmed) > 0 {
		body = body.With("confirmed", jcs.Texts(confirmed))
	}
	return submit.Entry{Type: rectype.OdometerReading, Vehicle: vehicle, Body: body}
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

// hasKeyword reports whether a description contains one of the catalogue's keywords for a topic, in any language.
func hasKeyword(description, topic string) bool {
	words := strings.FieldsFunc(strings.ToLower(description), func(r rune) bool { return !unicode.IsLetter(r) })
	return slices.ContainsFunc(i18n.Languages, func(language i18n.Language) bool {
		keywords := strings.Fields(i18n.NewPrinter(language, nil).T("visit.keywords." + topic))
		return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(keywords, word) })
	})
}

func (in Input) mentions(topic string) bool {
	return slices.ContainsFunc(in.Lines, func(line Line) bool { return hasKeyword(line.Work, topic) })
}

// classifyWork derives the log's codes from a description.
func classifyWork(description string) (code, serviceType string) {
	for _, t := range workTypes {
		if hasKeyword(description, t.code) {
			return t.code, t.serviceType
		}
	}
	// Derive a code only from a single word. Phrases vary too much to be useful for grouping work.
	if code, ok := record.TypedCode(description); ok && !strings.Contains(code, "_") {
		return code, "repair"
	}
	return "other", "repair"
}

// value converts a valid line to the log's format, without its price.
func (l Line) value() jcs.Value {
	code, _ := classifyWork(l.Work)
	value := jcs.Make(text("correction", l.Work), text("pay", l.Pay), text("work_type", code))
	value = withText(withText(value, "campaign", l.Campaign), "op_code", l.Operation)
	if hours := l.Labour(); hours > 0 {
		value = value.With("hours_100", jcs.Number(int64(hours)))
	}
	if parts, _ := ParseParts(l.Part); len(parts) > 0 {
		value = value.With("parts", jcs.Array(parts...))
	}
	return value
}

// workLines converts validated input into record lines and prices. A line can hold only one operation code, so each
// service plan operation gets an additional line.
func (in Input) workLines() (lines []jcs.Value, prices []submit.Amount) {
	for i, line := range in.PricedLines() {
		if lines = append(lines, line.value()); line.Price != "" {
			prices = append(prices, submit.Amount{Field: importer.CostField, Value: line.Price, Line: i})
		}
	}
	for _, operation := range in.Operations {
		lines = append(lines, jcs.Make(text("op_code", operation), text("pay", Payers[0]), text("work_type", "service")))
	}
	return lines, prices
}

// serviceType classifies the whole visit, mainly by its first line.
func (in Input) serviceType() string {
	first := in.FilledLines()[0]
	switch {
	case len(in.Operations) > 0:
		return "maintenance"
	case first.Campaign != "":
		return "recall"
	}
	_, serviceType := classifyWork(first.Work)
	return serviceType
}

func (v *Visit) workEntry(zone *time.Location, readingOut string) submit.Entry {
	reading := v.Reading()
	lines, prices := v.workLines()
	body := jcs.Make(
		jcs.Field{Name: "lines", Value: jcs.Array(lines...)},
		jcs.Field{Name: "odometer_work", Value: jcs.Boolean(v.OdometerWork != "")},
		text("opened_at", record.FormatTime(reading.SignedAt.In(zone))), text("order_no", v.Order),
		text("reading_in", reading.Leaf), text("service_type", v.serviceType()),
	)
	body = withText(body, "reading_out", readingOut)
	if v.NextDay+v.NextMileage != "" {
		next := withText(jcs.Make(), "date", v.NextDay)
		if km, ok := v.nextServiceKM(); ok {
			next = next.With("km", jcs.Number(km))
		}
		body = body.With("next_service", next)
	}
	return submit.Entry{Type: rectype.ServiceVisit, Vehicle: v.Vehicle, Body: body, Amounts: prices}
}

// componentEntries returns a record for each fitted part and each software update.
func (v *Visit) componentEntries() (entries []submit.Entry) {
	for _, line := range v.Lines {
		parts, _ := ParseParts(line.Part)
		for _, part := range parts {
			body := withText(withText(part, "origin", cmp.Or(line.Origin, "unknown")), "reading_ref", v.ReadingLeaf())
			entries = append(entries, submit.Entry{Type: rectype.PartFitted, Vehicle: v.Vehicle, Body: body})
		}
		if line.ControlUnit != "" {
			body := jcs.Make(text("after", line.Version), text("ecu", line.ControlUnit), text("method", "shop"))
			body = withText(body, "campaign", line.Campaign)
			entries = append(entries, submit.Entry{Type: rectype.SoftwareUpdated, Vehicle: v.Vehicle, Body: body})
		}
	}
	return entries
}

// quantityPrefix matches the quantity in "4.5 l oil" and "2 x 41060-3NA0A". It requires a unit after the number,
// because a part number may also start with digits and a space.
var quantityPrefix = regexp.MustCompile(`^(\d{1,5})(?:[.,](\d{1,2}))?\s*(?:x|×|l|pcs|pz|Stk\.?)\s+(.+)$`)

// ParseParts reads a comma-separated list of parts, each with an optional quantity.
func ParseParts(typed string) (parts []jcs.Value, problem i18n.Message) {
	for part := range strings.SplitSeq(typed, ", ") {
		if part = strings.Trim(strings.TrimSpace(part), ","); part == "" {
			continue
		}
		hundredths := int64(100)
		if match := quantityPrefix.FindStringSubmatch(part); match != nil {
			if quantity, _ := scalar.ParseDecimal(match[1]+"."+match[2], 2); quantity > 0 {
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
