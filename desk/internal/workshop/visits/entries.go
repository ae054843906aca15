package visits

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

// maxOperations limits the operations of the service plan, because each takes one line of the record.
const maxOperations = 200 - work.MaxJobs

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
	return slices.ContainsFunc(in.Done(), func(job work.Job) bool { return hasKeyword(job.Work, topic) })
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

func partValue(part work.Part) jcs.Value {
	return jcs.Make(text("no", part.Number), number("quantity_100", part.Quantity))
}

// PartsValue converts parts to the log's format.
func PartsValue(parts []work.Part) jcs.Value {
	var values []jcs.Value
	for _, part := range parts {
		values = append(values, partValue(part))
	}
	return jcs.Array(values...)
}

// jobValue converts a valid job to the log's format. It has a cost only if that is already on the log.
func jobValue(job work.Job) jcs.Value {
	code, _ := classifyWork(job.Work)
	value := jcs.Make(text("correction", job.Work), text("pay", job.Payer()), text("work_type", code))
	value = withText(withText(value, "campaign", job.Campaign), "op_code", job.Operation)
	if hours := job.Labour(); hours > 0 {
		value = value.With("hours_100", jcs.Number(int64(hours)))
	}
	if parts := job.Parts(); len(parts) > 0 {
		value = value.With("parts", PartsValue(parts))
	}
	return withText(value, importer.CostField, job.Commitment)
}

// workLines converts validated input into record lines, and the prices that are not on the log yet. A line can hold
// only one operation code, so each service plan operation gets an additional line.
func (in Input) workLines() (lines []jcs.Value, prices []submit.Amount) {
	for i, job := range in.PricedDone() {
		if lines = append(lines, jobValue(job.Job)); !job.Net.IsZero() && job.Commitment == "" {
			prices = append(prices, submit.Amount{Field: importer.CostField, Value: job.Net.String(), Line: i})
		}
	}
	for _, operation := range in.Operations {
		lines = append(lines, jcs.Make(text("op_code", operation), text("pay", work.Customer), text("work_type", "service")))
	}
	return lines, prices
}

// serviceType classifies the whole visit, mainly by its first line.
func (in Input) serviceType() string {
	first := in.Done()[0]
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

// component is the record of a fitted part or a software update.
type component struct {
	step string // named after the content rather than the position, because jobs may change between attempts
	submit.Entry
}

func (v *Visit) components() (all []component) {
	occurrences := map[[sha256.Size]byte]int{}
	add := func(recordType string, body jcs.Value) {
		digest := sha256.Sum256(body.Bytes())
		occurrences[digest]++
		step := fmt.Sprintf("/component-%d-%x", occurrences[digest], digest[:8])
		all = append(all, component{step, submit.Entry{Type: recordType, Vehicle: v.Vehicle, Body: body}})
	}
	for _, job := range v.Done() {
		for _, part := range job.Parts() {
			body := withText(partValue(part), "origin", cmp.Or(job.Origin, "unknown"))
			add(rectype.PartFitted, withText(body, "reading_ref", v.ReadingLeaf()))
		}
		if job.ControlUnit != "" {
			body := jcs.Make(text("after", job.Version), text("ecu", job.ControlUnit), text("method", "shop"))
			add(rectype.SoftwareUpdated, withText(body, "campaign", job.Campaign))
		}
	}
	return all
}
