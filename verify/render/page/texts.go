package page

import (
	"maps"
	"slices"
)

// findings describes an arbitrator's possible findings about a record.
var findings = map[string]string{"actual": "the actual mileage", "not_actual": "not the actual mileage", "undetermined": "undetermined"}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
