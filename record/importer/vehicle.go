package importer

import (
	"errors"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// ParseVehicles builds Options.Vehicles from LABEL=VIN items, or from a single VIN for a file without a vehicle
// column. Several labels may refer to one vehicle. A classic vehicle without a VIN is written short/NUMBER. Errors
// have the code vin_form or import_vehicle.
func ParseVehicles(flags []string) (map[string]record.VIN, error) {
	vehicles := map[string]record.VIN{}
	for _, f := range flags {
		label, text := "", f
		if i := strings.LastIndexByte(f, '='); i >= 0 {
			label, text = strings.TrimSpace(f[:i]), f[i+1:]
			if label == "" {
				return nil, fault.New("import_vehicle", "", fmt.Sprintf("%.60q has no label before the =", f))
			}
		}
		subject, err := record.TypedVehicle(text)
		if err != nil {
			return nil, err
		}
		vin := record.VIN(strings.TrimPrefix(subject, record.VehicleSubject("")))
		if _, twice := vehicles[label]; twice {
			return nil, fault.New("import_vehicle", "", fmt.Sprintf("two VINs are given for the vehicle %.60q", label))
		}
		vehicles[label] = vin
	}
	if _, alone := vehicles[""]; alone && len(vehicles) > 1 {
		return nil, fault.New("import_vehicle", "", "a VIN without a label cannot be combined with other vehicles").
			WithHint("use NAME=VIN for each vehicle")
	}
	return vehicles, nil
}

// labels resolves the vehicle names in a file, ignoring differences in case and punctuation.
type labels struct {
	exact  map[string]record.VIN
	folded map[string]string // maps a normalised label to the original; "" if several vehicles match
	used   map[string]bool
}

func newLabels(vehicles map[string]record.VIN) *labels {
	l := &labels{exact: vehicles, folded: map[string]string{}, used: map[string]bool{}}
	for label := range vehicles {
		key := plate(label)
		if other, taken := l.folded[key]; taken && (other == "" || vehicles[other] != vehicles[label]) {
			l.folded[key] = ""
		} else {
			l.folded[key] = label
		}
	}
	return l
}

// plate normalises a vehicle label. Short numbers retain their punctuation, so 1-5 differs from 15. A longer number
// such as 12-345-67 is treated as a registration plate, and its punctuation is removed.
func plate(label string) string {
	label = cleanText(label)
	if whole, ok := strings.CutSuffix(label, ".0"); ok && scalar.IsDigits(whole) {
		return whole // spreadsheets and scripts often append ".0" to whole numbers
	}
	if key := folded(label); len(key) > 4 || !scalar.IsDigits(key) {
		return key
	}
	return label
}

// vehicle returns the VIN for a cell of the vehicle column.
func (l *labels) vehicle(cell string) (v record.VIN, note string, err error) {
	if v, ok := l.exact[cell]; ok {
		l.used[cell] = true
		return v, "", nil
	}
	if cell == "" {
		return "", "", errors.New("no vehicle is named")
	}
	if label := l.folded[plate(cell)]; label != "" {
		l.used[label] = true
		return l.exact[label], "", nil
	}
	if strings.HasPrefix(strings.ToLower(cell), "short/") {
		subject, err := record.TypedVehicle(cell)
		return record.VIN(strings.TrimPrefix(subject, record.VehicleSubject(""))), "", err
	}
	if v, note, err = record.TypedVIN(cell); err == nil {
		return v, note, nil
	}
	// If the cell resembles a VIN, report why it is invalid.
	if letters := len([]rune(strings.ReplaceAll(cell, " ", ""))); letters >= 15 && letters <= 19 &&
		strings.ContainsAny(cell, "0123456789") {
		return "", "", err
	}
	return "", "", fault.New("import_vehicle", "", fmt.Sprintf("no VIN is given for the vehicle %.40q", cell)).
		WithHint(fmt.Sprintf("add --vehicle %.60q", cell+"=VIN"))
}
