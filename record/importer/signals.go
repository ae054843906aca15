package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
)

// Checks that Options.Confirm can switch off, in addition to confirmSentinel.
const (
	confirmVehicle = "vehicle" // accept the VIN even if another column suggests a different vehicle
	confirmUnit    = "unit"    // accept the mapped unit and currency even if the file specifies different ones
	confirmColumns = "columns" // accept rows in which an unquoted comma appears to have shifted the columns
)

var confirmable = []string{confirmSentinel, confirmVehicle, confirmUnit, confirmColumns}

var (
	unitColumn = table.NewVocabulary("unit units uom einheit unite unita unidad unidade eenheid",
		"odometer odo mileage meter distance dist reading of measure no nr number id name")
	currencyColumn = table.NewVocabulary("currency ccy cur curr wahrung waehrung devise valuta moneda moeda",
		"code iso cost")
	statusColumn    = table.NewVocabulary("status state statut etat stato estado", "order invoice job work ro wo line")
	cancelledStatus = table.NewVocabulary("cancelled canceled void voided deleted declined quote quotation estimate "+
		"storniert storno angebot annule annulee devis annullato preventivo cancelado anulado geannuleerd", "")
	epochColumn = table.NewVocabulary("timestamp ts epoch unix unixtime", "")
	utcColumn   = table.NewVocabulary("utc gmt", "")
	// otherUnits lists units, such as operating hours, whose values cannot be recorded as a mileage.
	otherUnits = table.NewVocabulary("m meters metres h hr hrs hours stunden betriebsstunden heures thousands tkm", "")
)

// signals checks the mapping against the parts of a file that are not imported: column names and unmapped columns.
type signals struct {
	*layout
	confirmed []string
	unitsRow  string // text in the mileage column, if a row of units follows the header

	// Indexes of unmapped columns, grouped by the content that their names suggest.
	vehicles, vins, units, currencies, statuses []int

	firstVehicle map[int]string // maps each vehicle column to the first value seen in it
}

func newSignals(l *layout, confirmed []string) *signals {
	s := &signals{layout: l, confirmed: confirmed, firstVehicle: map[int]string{}}
	for _, i := range l.unmapped {
		switch name := l.header[i]; {
		case table.VINColumn.Matches(name):
			s.vins = append(s.vins, i)
		case namesVehicle(name):
			s.vehicles = append(s.vehicles, i)
		case unitColumn.Matches(name):
			s.units = append(s.units, i)
		case currencyColumn.Matches(name):
			s.currencies = append(s.currencies, i)
		case statusColumn.Matches(name) && l.mapping.orders():
			s.statuses = append(s.statuses, i)
		}
	}
	if !l.hasColumn(FieldVehicle) {
		s.vins = l.unmapped // check every unmapped column, because a VIN is recognisable whatever its heading
	}
	return s
}

func namesVehicle(name string) bool {
	return table.VehicleColumn.Matches(name) || table.PlateColumn.Matches(name) || table.VINColumn.Matches(name)
}

// observe fails if the user gave one VIN for the whole file but the file names several vehicles.
func (s *signals) observe(row table.Row) error {
	if s.hasColumn(FieldVehicle) || slices.Contains(s.confirmed, confirmVehicle) {
		return nil
	}
	if name, label, ok := strings.Cut(row.Cells[0], ":"); ok && namesVehicle(name) {
		return fault.New("import_vehicle", fmt.Sprintf("line %d", row.Line),
			fmt.Sprintf("a heading starts the rows of the vehicle %.40q, but one VIN is given for the whole file",
				strings.TrimSpace(label))).
			WithHint("split the file by vehicle, or add --confirm " + confirmVehicle + " if it has only one")
	}
	if row.Err != nil {
		return nil
	}
	for _, i := range slices.Concat(s.vehicles, s.units) {
		label := row.Cells[i]
		// In fleet exports, a column named "unit" may hold a vehicle number.
		if label == "" || slices.Contains(s.units, i) && (!hasDigit(label) || s.mapping.orders()) {
			continue
		}
		first := cmp.Or(s.firstVehicle[i], label)
		if s.firstVehicle[i] = first; plate(first) != plate(label) {
			return fault.New("import_vehicle", fmt.Sprintf("line %d", row.Line),
				fmt.Sprintf("the column %.40q names several vehicles (%.40q and %.40q), but only one VIN is given",
					s.header[i], first, label)).
				WithHint(fmt.Sprintf("add %.60q to --map and --vehicle NAME=VIN for each vehicle, "+
					"or --confirm %s if they are the same vehicle", "vehicle="+s.header[i], confirmVehicle))
		}
	}
	return nil
}

// resolveUnit reads the unit from the header if the mapping specifies no unit. It fails if the header contradicts
// the mapping.
func (s *signals) resolveUnit() error {
	name := strings.TrimSpace(s.header[s.columns[FieldValue][0]] + " " + s.unitsRow)
	named := cmp.Or(unitOf(s.unitsRow), unitOf(name))
	if !s.hasColumn(FieldUnit) && s.mapping.Constants[FieldUnit] == "" {
		if s.mapping.Constants[FieldUnit] = named; named == "" {
			return fault.New("import_mapping", "", "the unit of the odometer is not given").
				WithHint("add unit=mi or unit=km to the mapping")
		}
	}
	if slices.Contains(s.confirmed, confirmUnit) {
		return nil
	}
	switch mapped := s.mapping.Constants[FieldUnit]; {
	case mapped == "":
	case named != "" && named != mapped:
		return unitConflict(name, unitNames[named], unitNames[mapped])
	case named == "" && otherUnits.Mentions(name) || strings.Contains(name, "000"):
		return unitConflict(name, "another unit", unitNames[mapped])
	}
	for _, i := range s.columns[FieldCost] {
		mapped, name := s.mapping.Constants[FieldCurrency], strings.ReplaceAll(s.header[i], "_", " ")
		if symbol := currencyInName.FindString(name); mapped != "" && !symbolMatches(symbol, mapped) {
			return unitConflict(s.header[i], symbol, mapped)
		}
	}
	return nil
}

var unitNames = map[string]string{"KMT": "kilometres", "SMI": "miles"}

func unitConflict(column, found, mapped string) error {
	return fault.New("import_mapping", "",
		fmt.Sprintf("the column %.60q specifies %s, but the mapping specifies %s", column, found, mapped)).
		WithHint("correct the unit or currency in --map, or add --confirm " + confirmUnit + " if the file is wrong")
}

// unitOf returns the unit in a column name such as "Odo (km)", or "" if there is none or more than one. A unit in
// brackets takes precedence, as in "Kilometerstand (mi)".
func unitOf(name string) (unit string) {
	if at := strings.LastIndexAny(name, "(["); at >= 0 {
		if unit = unitOf(name[at+1:]); unit != "" {
			return unit
		}
	}
	for _, word := range table.Words(strings.ReplaceAll(name, "-age", "age")) {
		code := scalar.Unit(word)
		if strings.HasPrefix(word, "kilomet") {
			code = "KMT"
		}
		if code != "" && unit != "" && code != unit {
			return ""
		}
		unit = cmp.Or(code, unit)
	}
	return unit
}

// checkVIN fails if an unmapped cell holds a different VIN.
func (s *signals) checkVIN(cells []string, vin record.VIN) error {
	if slices.Contains(s.confirmed, confirmVehicle) {
		return nil
	}
	for _, i := range s.vins {
		const vinLength = 17
		if len(cells[i]) != vinLength || scalar.IsDigits(cells[i]) || !hasDigit(cells[i]) {
			continue
		}
		if other, err := record.ParseVIN(strings.ToUpper(cells[i])); err == nil && other != vin {
			return fault.New("import_vehicle", "",
				fmt.Sprintf("the column %.40q has the VIN %s, but the row would be recorded for %s", s.header[i], other, vin)).
				WithHint("map that column as the vehicle, or add --confirm " + confirmVehicle + " to ignore it")
		}
	}
	return nil
}

// checkUnit fails if an unmapped cell contradicts the unit that the mapping gives for the whole file.
func (s *signals) checkUnit(cells []string, unit string) error {
	if s.hasColumn(FieldUnit) || slices.Contains(s.confirmed, confirmUnit) {
		return nil
	}
	// The cell after the mileage is often its unit, whatever the column is called. Ignore "MI" there, because it may
	// mean Michigan.
	next := s.columns[FieldValue][0] + 1
	for _, i := range s.unmapped {
		named := slices.Contains(s.units, i)
		if !named && (i != next || cells[i] == "MI") {
			continue
		}
		if code := scalar.Unit(cells[i]); code != "" && code != unit {
			return unitConflict(s.header[i], unitNames[code], unitNames[unit])
		}
		// Skip this check for work orders, where the unit may refer to hours of labour. Also allow "M", which may
		// mean miles.
		if named && !s.mapping.orders() && cells[i] != "M" && otherUnits.Matches(cells[i]) {
			return unitConflict(s.header[i], fmt.Sprintf("the unit %.20q", cells[i]), unitNames[unit])
		}
	}
	return nil
}

// checkCurrency fails if an amount's symbol or an unmapped currency column contradicts the row's currency.
func (s *signals) checkCurrency(cells []string, currency string) error {
	if slices.Contains(s.confirmed, confirmUnit) {
		return nil
	}
	for _, i := range s.columns[FieldCost] {
		if _, symbol := scalar.CutSymbol(cleanText(cells[i])); !symbolMatches(symbol, currency) {
			return unitConflict(s.header[i], fmt.Sprintf("the currency %.20q", symbol), currency)
		}
	}
	for _, i := range s.currencies {
		if !s.hasColumn(FieldCurrency) && isCurrency(cells[i]) && !symbolMatches(cells[i], currency) {
			return unitConflict(s.header[i], fmt.Sprintf("the currency %.20q", cells[i]), currency)
		}
	}
	return nil
}

// isCancelled reports whether a status column marks the row as work that was not done.
func (s *signals) isCancelled(cells []string) bool {
	return slices.ContainsFunc(s.statuses, func(i int) bool { return cancelledStatus.Matches(cells[i]) })
}
