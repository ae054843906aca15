package importer

import (
	"slices"
	"strings"
)

// Preset is a mapping for files whose header is known.
type Preset struct {
	Mapping
	About  string   // one-line description
	Header []string // columns that identify the format; nil for milepost's native format
	zone   string   // time zone of the format, if known
	refuse string   // why files of this format cannot be imported; usually ""
	hint   string
}

// motTest maps MOT results to a purpose. Every test has a reading, including a failed test and its retest.
var motTest = map[string]string{"passed": "inspection", "failed": "inspection", "prs": "inspection", "mot": "inspection"}

// dvsaResults maps DVSA's older odometer result types to codes.
var dvsaResults = map[string]string{"ok": "read", "not_recorded": "unreadable"}

// fillUps returns the mapping for a fuel app's export of one vehicle.
func fillUps(name, when, odometer string, order DateOrder, constants map[string]string) Mapping {
	return Mapping{Name: name, Columns: map[string]string{FieldEventTime: when, FieldValue: odometer},
		Constants: constants, Dates: order}
}

var inMiles, inKilometres = map[string]string{FieldUnit: "SMI"}, map[string]string{FieldUnit: "KMT"}

// presets are tried in order, so a more specific format must precede a general one.
var presets = []Preset{
	{
		About: "UK MOT histories with one row per test",
		Header: []string{"vehicle", "make", "model", "first_used", "completed_local_no_zone", "result", "odometer", "unit",
			"result_type", "source"},
		Mapping: Mapping{
			Name: "uk_mot",
			Columns: map[string]string{FieldVehicle: "vehicle", FieldEventTime: "completed_local_no_zone", FieldValue: "odometer",
				FieldUnit: "unit", FieldPurpose: "result", FieldResult: "result_type"},
			Words: map[string]map[string]string{FieldPurpose: motTest},
			Refuse: map[string]map[string]string{FieldPurpose: {
				"sale_advert": "a mileage from an advert is not a reading of the odometer",
			}},
		},
	},
	{
		About:  "JSON from DVSA's MOT history API; use registrations as the labels of --vehicle",
		Header: dvsaHeader,
		zone:   "Europe/London",
		Mapping: Mapping{
			Name: "dvsa_api",
			Columns: map[string]string{FieldVehicle: "registration", FieldEventTime: "completedDate", FieldValue: "odometerValue",
				FieldUnit: "odometerUnit", FieldResult: "odometerResultType"},
			Constants: map[string]string{FieldPurpose: "inspection"},
			Words:     map[string]map[string]string{FieldResult: dvsaResults},
		},
	},
	{
		About:  "DVSA's anonymised MOT results; use vehicle_id as the label, and add --map unit=mi",
		Header: []string{"test_id", "vehicle_id", "test_date", "test_result", "test_mileage"},
		zone:   "Europe/London",
		Mapping: Mapping{
			Name:      "dvsa_results",
			Columns:   map[string]string{FieldVehicle: "vehicle_id", FieldEventTime: "test_date", FieldValue: "test_mileage"},
			Constants: map[string]string{FieldPurpose: "inspection"},
		},
	},
	{
		About:  "fill-ups of one car in miles, newest first (my-mpg)",
		Header: []string{"model", "odometer_mi", "trip_mi", "fuelup_date", "date_added", "missed_fuelup", "partial_fuelup"},
		Mapping: Mapping{
			Name:      "fuelups",
			Columns:   map[string]string{FieldEventTime: "fuelup_date", FieldValue: "odometer_mi"},
			Constants: inMiles,
		},
	},
	{
		About:  "fill-ups of several cars in miles (fueleconomy)",
		Header: []string{"vehicle", "model", "date", "odometer_mi", "trip_mi", "gallons", "price_usd_per_gal"},
		Mapping: Mapping{
			Name:      "fuelups_cars",
			Columns:   map[string]string{FieldVehicle: "vehicle", FieldEventTime: "date", FieldValue: "odometer_mi"},
			Constants: inMiles,
		},
	},
	{
		About:  "Fuelly's fill-ups; car_name is the label of --vehicle",
		Header: []string{"car_name", "odometer", "miles", "fuelup_date"},
		Mapping: Mapping{Name: "fuelly", Constants: inMiles,
			Columns: map[string]string{FieldVehicle: "car_name", FieldEventTime: "fuelup_date", FieldValue: "odometer"}},
	},
	{
		Header: []string{"car_name", "odometer", "km", "fuelup_date"},
		Mapping: Mapping{Name: "fuelly", Constants: inKilometres,
			Columns: map[string]string{FieldVehicle: "car_name", FieldEventTime: "fuelup_date", FieldValue: "odometer"}},
	},
	{
		About:   "Fuelio's backup of one vehicle",
		Header:  []string{"Data", "Odo (km)", "Full"},
		Mapping: fillUps("fuelio", "Data", "Odo (km)", DatesYMD, inKilometres),
	},
	{
		Header:  []string{"Data", "Odo (mi)", "Full"},
		Mapping: fillUps("fuelio", "Data", "Odo (mi)", DatesYMD, inMiles),
	},
	{
		Header:  []string{"Date", "Odo (km)", "Full"},
		Mapping: fillUps("fuelio", "Date", "Odo (km)", DatesYMD, inKilometres),
	},
	{
		Header:  []string{"Date", "Odo (mi)", "Full"},
		Mapping: fillUps("fuelio", "Date", "Odo (mi)", DatesYMD, inMiles),
	},
	{
		About:   "Drivvo's export of one vehicle, in English, Portuguese or Spanish",
		Header:  []string{"Odometer (km)", "Date", "Total cost"},
		Mapping: fillUps("drivvo", "Date", "Odometer (km)", DatesYMD, inKilometres),
	},
	{
		Header:  []string{"Odometer (mi)", "Date", "Total cost"},
		Mapping: fillUps("drivvo", "Date", "Odometer (mi)", DatesYMD, inMiles),
	},
	{
		Header:  []string{"Odômetro (km)", "Data", "Valor total"},
		Mapping: fillUps("drivvo", "Data", "Odômetro (km)", DatesYMD, inKilometres),
	},
	{
		Header:  []string{"Odómetro (km)", "Fecha"},
		Mapping: fillUps("drivvo", "Fecha", "Odómetro (km)", DatesYMD, inKilometres),
	},
	{
		Header:  []string{"Odômetro (mi)", "Data", "Valor total"},
		Mapping: fillUps("drivvo", "Data", "Odômetro (mi)", DatesYMD, inMiles),
	},
	{
		Header:  []string{"Odómetro (mi)", "Fecha"},
		Mapping: fillUps("drivvo", "Fecha", "Odómetro (mi)", DatesYMD, inMiles),
	},
	{
		About:   "Spritmonitor's fill-ups of one vehicle; the English export needs --map unit=km or unit=mi",
		Header:  []string{"Datum", "Km-Stand", "Spritmenge"},
		Mapping: fillUps("spritmonitor", "Datum", "Km-Stand", DatesDMY, inKilometres),
	},
	{
		Header:  []string{"Date", "Odometer", "Trip", "Quantity", "BC-Consumption"},
		Mapping: fillUps("spritmonitor", "Date", "Odometer", DatesDMY, nil),
	},
	{
		About:   "LubeLogger's records of one vehicle; add --map unit=km or unit=mi",
		Header:  []string{"Date", "Odometer", "FuelConsumed"},
		Mapping: fillUps("lubelogger", "Date", "Odometer", DatesYMD, nil),
	},
	{
		Header:  []string{"Date", "InitialOdometer", "Odometer"},
		Mapping: fillUps("lubelogger", "Date", "Odometer", DatesYMD, nil),
	},
	{
		Header:  []string{"Date", "Description", "Cost", "Notes", "Odometer"},
		Mapping: fillUps("lubelogger", "Date", "Odometer", DatesYMD, nil),
	},
	{
		Header: []string{"kenteken", "tellerstandoordeel"},
		refuse: "RDW open data contains odometer verdicts but no readings",
		hint:   "readings are in the garage's own export, or on the report that the owner gets from RDW",
	},
	{
		About: "milepost's own: columns named vehicle, event_time, value, unit, result, purpose, source, precision",
	},
}

// Presets lists the formats that are recognised by their header.
func Presets() []Preset {
	return slices.DeleteFunc(slices.Clone(presets), func(p Preset) bool { return p.About == "" })
}

// recognise returns the preset for a header, or nil.
func recognise(header []string) *Preset {
	for i := range presets {
		if p := &presets[i]; p.Header != nil && p.fits(header) {
			return p
		}
	}
	return native(header)
}

// fits reports whether a header has all the columns that identify the preset.
func (p *Preset) fits(header []string) bool {
	return !slices.ContainsFunc(p.Header, func(name string) bool {
		return !slices.ContainsFunc(header, func(h string) bool { return folded(h) == folded(name) })
	})
}

// native recognises a header whose columns are named after the fields. Other columns are allowed, but no field may
// appear twice.
func native(header []string) *Preset {
	m := Mapping{Name: "milepost", Columns: map[string]string{}}
	for _, h := range header {
		at := slices.IndexFunc(fields, func(f string) bool { return folded(f) == folded(h) })
		if at < 0 {
			continue
		}
		if m.Columns[fields[at]] != "" {
			return nil
		}
		m.Columns[fields[at]] = h
	}
	if !m.complete() {
		return nil
	}
	return &Preset{Mapping: m}
}

// folded normalises a name by removing differences in case, spaces and punctuation.
func folded(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" \u00a0_-.:*", r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
}
