package work

import (
	"regexp"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Limits imposed by the record types, in bytes.
const (
	MaxNumberBytes  = 32 // of an order number, part number or code
	maxWorkBytes    = 120
	maxVersionBytes = 64
)

// InvalidText checks the jobs' texts. The argument lists the customer's contact details, which must not occur in any
// text that will be written to the log.
func (s Sheet) InvalidText(known []string) form.Errors {
	problems := form.Errors{}
	report := func(field string, problem i18n.Message) {
		if !problem.IsZero() {
			problems[field] = problem
		}
	}
	for row, job := range s.Jobs {
		for name, problem := range job.invalidText(known) {
			report(JobField(name, row), problem)
		}
		for i, line := range job.Lines {
			report(LineField("number", row, i), CheckPermanent(line.Number, MaxNumberBytes, known))
			if !line.Empty() && line.Number+line.Name == "" {
				report(LineField("name", row, i), i18n.M("work.error.no_part"))
			} else if !form.IsText(line.Name, maxWorkBytes) {
				report(LineField("name", row, i), i18n.M("form.too_long", "limit", maxWorkBytes))
			}
		}
	}
	return problems
}

// invalidText returns a message for each text of a job. The message is zero for a valid field.
func (j Job) invalidText(known []string) map[string]i18n.Message {
	problems := map[string]i18n.Message{
		"work":      CheckPermanent(j.Work, maxWorkBytes, known),
		"part":      privacy.CheckIdentifier(j.Part, known...),
		"operation": CheckPermanent(j.Operation, MaxNumberBytes, known),
		"campaign":  CheckPermanent(j.Campaign, MaxNumberBytes, known),
		"ecu":       CheckPermanent(j.ControlUnit, MaxNumberBytes, known),
		"version":   CheckPermanent(j.Version, maxVersionBytes, known),
	}
	if j.Work == "" && !j.Empty() {
		problems["work"] = i18n.M("visit.error.work_missing")
	} else if problems["work"].IsZero() {
		problems["work"] = privacy.Check(j.Work)
	}
	if _, problem := ParseParts(j.Part); !problem.IsZero() {
		problems["part"] = problem
	} else if len(j.Parts()) > MaxLines {
		problems["part"] = i18n.M("visit.error.too_many_parts", "limit", MaxLines)
	}
	if (j.ControlUnit == "") != (j.Version == "") {
		problems["version"] = i18n.M("repair.error.software")
	}
	return problems
}

// CheckPermanent checks a text that will be written to the log. See Sheet.InvalidText.
func CheckPermanent(text string, maxBytes int, known []string) i18n.Message {
	if len(text) > maxBytes {
		return i18n.M("visit.error.too_long", "limit", maxBytes)
	}
	return privacy.CheckIdentifier(text, known...)
}

// Part is a part as the log records it.
type Part struct {
	Number   string
	Quantity int64 // hundredths
}

// Parts returns the job's included parts, and its lines that have a part number.
func (j Job) Parts() []Part {
	parts, _ := ParseParts(j.Part)
	for _, line := range j.Lines {
		if line.Number != "" {
			parts = append(parts, Part{line.Number, line.Count()})
		}
	}
	return parts
}

// quantityPrefix matches the quantity in "4.5 l oil" and "2 x 41060-3NA0A". It requires a unit after the number,
// because a part number may also start with digits and a space.
var quantityPrefix = regexp.MustCompile(`^(\d{1,5})(?:[.,](\d{1,2}))?\s*(?:x|×|l|pcs|pz|Stk\.?)\s+(.+)$`)

// ParseParts reads a comma-separated list of parts, each with an optional quantity.
func ParseParts(typed string) (parts []Part, problem i18n.Message) {
	for number := range strings.SplitSeq(typed, ", ") {
		if number = strings.Trim(strings.TrimSpace(number), ","); number == "" {
			continue
		}
		hundredths := int64(100)
		if match := quantityPrefix.FindStringSubmatch(number); match != nil {
			if quantity, _ := scalar.ParseDecimal(match[1]+"."+match[2], 2); quantity > 0 {
				hundredths, number = quantity, match[3]
			}
		}
		if len(number) > MaxNumberBytes {
			return nil, i18n.M("visit.error.part_too_long", "limit", MaxNumberBytes)
		}
		if len(parts) == MaxLines {
			return nil, i18n.M("visit.error.too_many_parts", "limit", MaxLines)
		}
		parts = append(parts, Part{number, hundredths})
	}
	return parts, i18n.Message{}
}
