package segments

import (
	"context"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// AllFunctions owns the segments that use every function's facts and the log. Its value is stored.
const AllFunctions authz.Function = "all"

// FunctionLabel returns the name of a segment's owner for display.
func FunctionLabel(function authz.Function) i18n.Message {
	if function == AllFunctions {
		return i18n.M("segments.all_functions")
	}
	return function.Label()
}

// Functions returns the functions whose segments the user may use.
func Functions(by authz.Principal) (functions []authz.Function) {
	if by.Can(authz.ManageFlows) && by.Can(authz.ViewVehicles) && by.Can(authz.ViewCustomers) {
		functions = append(functions, AllFunctions)
	}
	for _, function := range authz.Functions {
		if by.ActsFor(function) {
			functions = append(functions, function)
		}
	}
	return functions
}

func actsFor(by authz.Principal, function authz.Function) bool {
	return slices.Contains(Functions(by), function)
}

// Source is a kind of fact that a function can filter.
type Source struct {
	Kind    string
	Fields  []string
	Purpose consent.Purpose // the only purpose for which the facts may be used; empty unless they are handed over
}

// Sources lists the data that is available to a function. It guides forms and validation, but does not protect data:
// each query checks the terms of the individual deliveries.
type Sources []Source

func (sources Sources) find(kind string) Source {
	if i := slices.IndexFunc(sources, func(s Source) bool { return s.Kind == kind }); i >= 0 {
		return sources[i]
	}
	return Source{}
}

func (s Source) serves(purpose consent.Purpose) bool { return s.Purpose == "" || s.Purpose == purpose }

// identifyingFields cannot be filtered, because the saved value would survive the customer's erasure.
var identifyingFields = []string{"vin", "comment"}

// Sources returns the data that a function can filter under the current terms of its data flows.
func (s *Service) Sources(ctx context.Context, by authz.Principal, function authz.Function) (Sources, error) {
	if !actsFor(by, function) {
		return nil, authz.ErrForbidden
	}
	flows, err := s.handovers.Flows(ctx, by)
	if err != nil {
		return nil, err
	}
	var sources Sources
	if function == AllFunctions {
		sources = slices.Clone(logSources)
	}
	for _, name := range slices.Sorted(maps.Keys(facts.Kinds)) {
		kind := facts.Kinds[name]
		source := Source{Kind: name, Fields: slices.Clone(kind.Fields)}
		var flow handovers.Flow
		if isHandedOver(name, function) {
			i := slices.IndexFunc(flows, func(f handovers.Flow) bool { return f.Kind == name && f.To == function })
			if i < 0 || flows[i].Aggregate {
				continue
			}
			flow = flows[i]
			source.Purpose = flow.Purpose
		}
		source.Fields = slices.DeleteFunc(source.Fields, func(field string) bool {
			return slices.Contains(identifyingFields, field) || source.Purpose != "" && !slices.Contains(flow.Fields, field)
		})
		if !kind.Document && len(source.Fields) > 0 {
			sources = append(sources, source)
		}
	}
	return sources, nil
}

// isHandedOver reports whether a function can see facts of a kind only through a hand-over.
func isHandedOver(kind string, function authz.Function) bool {
	return function != AllFunctions && facts.Kinds[kind].Owner != function
}

// KindLabel returns the name of a source for display.
func KindLabel(kind string) i18n.Message {
	if isFromLog(kind) {
		return i18n.M("segments.kind." + kind)
	}
	return facts.KindLabel(kind)
}

// FieldLabel names a field together with its source.
func FieldLabel(kind, field string) i18n.Message {
	label := facts.FieldLabel(field)
	if _, ok := logFieldTypes[field]; ok {
		label = i18n.M("segments.field." + field)
	}
	return i18n.M("segments.field_of", "kind", KindLabel(kind), "field", label)
}

func fieldType(field string) facts.Type {
	if t, ok := logFieldTypes[field]; ok {
		return t
	}
	return facts.FieldTypes[field]
}
