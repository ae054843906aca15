package segments

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Example is a ready-made filter that users adapt and save.
type Example struct {
	ID         string
	Purpose    consent.Purpose
	Conditions []Condition
}

// Label returns the example's name for display.
func (e Example) Label() i18n.Message { return i18n.M("segments.example." + e.ID) }

// examples lists alternatives with the same ID in order of preference.
var examples = []Example{
	{ID: "service_due", Purpose: consent.ServiceCare, Conditions: []Condition{
		{Kind: vehicleKind, Field: "due", Operator: DueWithin, Value: "30"},
	}},
	{ID: "service_due", Purpose: consent.ServiceCare, Conditions: []Condition{
		{Kind: "service", Field: "due", Operator: InNext, Value: "30"},
	}},
	{ID: "lease_ending", Purpose: consent.Marketing, Conditions: []Condition{
		{Kind: "finance", Field: "product", Operator: Contains, Value: "leas"}, // "lease" and "leasing"
		{Kind: "finance", Field: "ends", Operator: InNext, Value: "90"},
	}},
	{ID: "low_satisfaction", Purpose: consent.ServiceCare, Conditions: []Condition{
		{Kind: "survey", Field: "score", Operator: AtMost, Value: "3"},
		{Kind: "survey", Field: "date", Operator: InLast, Value: "90"},
	}},
}

// Examples returns the examples that these sources support. An example that uses a hand-over has its purpose.
func (sources Sources) Examples() (supported []Example) {
	for _, example := range examples {
		example.Purpose = cmp.Or(sources.find(example.Conditions[0].Kind).Purpose, example.Purpose)
		example.Conditions = slices.Clone(example.Conditions)
		filter := Filter{Purpose: example.Purpose, Conditions: example.Conditions}
		listed := slices.ContainsFunc(supported, func(other Example) bool { return other.ID == example.ID })
		if !listed && len(filter.validate(sources)) == 0 {
			supported = append(supported, example)
		}
	}
	return supported
}
