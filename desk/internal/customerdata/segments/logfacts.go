package segments

import (
	"maps"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// The kinds of fact that come from the log. Their values are stored.
const (
	vehicleKind    = "vehicle"
	visitKind      = "visit" // at the desk's member
	otherVisitKind = "other_visit"
)

var logSources = Sources{
	{Kind: vehicleKind, Fields: []string{"make", "model", "year", "mileage", "due", "inspection"}},
	{Kind: visitKind, Fields: []string{"date"}},
	{Kind: otherVisitKind, Fields: []string{"date"}},
}

// logFieldTypes gives the types of the fields that no business function's facts have.
var logFieldTypes = map[string]facts.Type{"make": facts.Text, "year": facts.Number, "inspection": facts.Day}

func isFromLog(kind string) bool { return logSources.find(kind).Kind != "" }

// logFact is a row of the table log_facts.
type logFact struct {
	Kind   string            `json:"kind"`
	Fields map[string]string `json:"fields"`
}

// IndexVehicle makes a vehicle and its current owner's visits available to segments. Call it in the transaction that
// saved the vehicle's facts. Replacing or deleting those facts deletes these rows too.
func IndexVehicle(tx *store.Tx, member string, vehicle *vehiclefacts.Facts) error {
	rows := []logFact{{Kind: vehicleKind, Fields: vehicleFields(vehicle, tx.Now())}}
	for _, visit := range vehicle.Visits {
		row := logFact{Kind: otherVisitKind, Fields: map[string]string{"date": dayOf(visit.At.In(tx.Now().Location()))}}
		if visit.Workshop == member {
			row.Kind = visitKind
		}
		if !visit.FormerOwner {
			rows = append(rows, row)
		}
	}
	return tx.Exec(`INSERT INTO log_facts (kind, vehicle, number, version, fields)
		SELECT j.value ->> 'kind', v.id, j.key, f.version, j.value -> 'fields'
		FROM vehicles v JOIN vehicle_facts f USING (vin), json_each(?) j WHERE v.vin = ?`, store.JSON(&rows), vehicle.VIN)
}

// vehicleFields returns the values that are known.
func vehicleFields(vehicle *vehiclefacts.Facts, now time.Time) map[string]string {
	service, inspection := vehicle.NextService(now), vehicle.NextInspection(now)
	fields := map[string]string{
		"make": vehicle.Make, "model": vehicle.Model,
		"due":        dueDay(service.Date(dayOf(now)), service.Reached(), now),
		"inspection": dueDay(inspection.Day, inspection.Overdue, now),
	}
	if vehicle.Year != 0 {
		fields["year"] = strconv.Itoa(vehicle.Year)
	}
	if n := len(vehicle.Readings); n > 0 {
		fields["mileage"] = strconv.FormatInt(int64(vehicle.Readings[n-1].KM), 10)
	}
	maps.DeleteFunc(fields, func(_, value string) bool { return value == "" })
	return fields
}

// dueDay returns a recorded or estimated due date, or "". Work that is already due has a date no later than now.
func dueDay(day string, reached bool, now time.Time) string {
	if reached && day == "" {
		return dayOf(now)
	}
	return day
}

func dayOf(t time.Time) string { return t.Format(time.DateOnly) }
