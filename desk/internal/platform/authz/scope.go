package authz

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/record"
)

// Scope is a set of vehicles. The zero value is empty.
type Scope struct {
	all      bool
	vehicles map[string]time.Time
}

// All reports whether the scope covers every vehicle known to the desk.
func (s Scope) All() bool { return s.all }

// Allows reports whether the scope covers the vehicle with the given ID.
func (s Scope) Allows(vehicle string) bool {
	_, assigned := s.vehicles[vehicle]
	return s.all || assigned
}

// Vehicles lists the IDs in a limited scope, in order.
func (s Scope) Vehicles() []string { return slices.Sorted(maps.Keys(s.vehicles)) }

// SQL returns an SQL condition and its arguments. The condition matches rows whose vehicle ID, in the given column,
// is within the scope. The column name must be a constant.
func (s Scope) SQL(column string) (condition string, args []any) {
	if s.all {
		return "TRUE", nil
	}
	if len(s.vehicles) == 0 {
		return "FALSE", nil
	}
	for _, vehicle := range s.Vehicles() {
		args = append(args, vehicle)
	}
	return column + " IN (?" + strings.Repeat(", ?", len(args)-1) + ")", args
}

// VehicleID normalises a VIN entered by a user, or a classic vehicle's identifier of the form "short/NUMBER". The
// result is the vehicle's subject on the log without the "vehicle/" prefix.
func VehicleID(typed string) (string, error) {
	vin, _, err := record.TypedVIN(typed)
	if err == nil {
		return string(vin), nil
	}
	if !strings.HasPrefix(typed, "short/") {
		return "", err
	}
	subject, err := record.TypedVehicle(typed)
	return strings.TrimPrefix(subject, record.VehicleSubject("")), err
}
