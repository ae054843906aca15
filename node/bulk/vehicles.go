package bulk

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Listed is a vehicle in a list. Text is LABEL=VIN or a VIN alone, and At is its position for error messages.
type Listed struct{ Text, At string }

// ReadVehicles reads a file with one vehicle per line, or a CSV or XLSX table with a VIN column.
func ReadVehicles(path string) (listed []Listed, err error) {
	items, err := importplan.ReadVehicleList(path, "")
	for _, item := range items {
		listed = append(listed, Listed{item.Text, fmt.Sprintf("%s, line %d", path, item.Line)})
	}
	return listed, err
}

// ParseVehicles validates listed vehicles. A VIN that is listed twice is an error.
func ParseVehicles(listed []Listed) (vehicles []fleet.Vehicle, err error) {
	seen := map[string]bool{}
	for _, l := range listed {
		label, vin := "", l.Text
		if i := strings.LastIndexByte(vin, '='); i >= 0 {
			label, vin = strings.TrimSpace(vin[:i]), strings.TrimSpace(vin[i+1:])
		}
		subject, err := record.TypedVehicle(vin)
		if err != nil {
			return nil, fault.New(fault.Code(err), l.At, err.Error()).WithHint(fault.Hint(err))
		}
		vin = strings.TrimPrefix(subject, record.VehicleSubject(""))
		if seen[vin] {
			return nil, fault.New("usage", l.At, vin+" is listed twice")
		}
		seen[vin] = true
		vehicles = append(vehicles, fleet.Vehicle{Label: label, VIN: vin})
	}
	return vehicles, nil
}
