package demo

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
)

const (
	vehicleAge = 1050 // days
	clocked    = 6    // number of the vehicle whose odometer has been wound back
)

// buildVehicles gives vehicles 1 to 12 a warranty, a service plan and two annual services at different garages.
func buildVehicles(w *world) {
	models := []string{
		"Clio", "Scenic", "Captur", "Megane", "Clio", "Kangoo", "Captur", "Clio", "Trafic", "Trafic", "Kangoo", "Master",
	}
	for i, model := range models {
		vin, annual := vin(i+1), 13_870+i*612
		w.enter(maker, vehicleAge+20, rectype.VehicleCreated, vin, fmt.Sprintf(
			`{"make": "Renault", "model": %q, "model_year": %.4s, "first_registration": %[2]q, "imported": false}`,
			model, day(-vehicleAge)))
		for year, member := range []string{otherGarage, garage} {
			daysAgo := vehicleAge - 345*(year+1)
			reading := w.reading(member, daysAgo, vin, "service_in", annual*(year+1)+317*year)
			w.enter(member, daysAgo, rectype.ServiceVisit, vin, fmt.Sprintf(`{"order_no": "OR-%d", "reading_in": %q,
				"service_type": "maintenance", "odometer_work": false,
				"lines": [{"correction": "Annual service", "op_code": "OIL", "pay": "customer", "work_type": "oil"}]}`,
				1100+400*year+i, reading))
		}
	}
	w.record("manufacturer", "cover", "", "vins", vin(1)+"-"+vin(len(models)), "coverage", "powertrain",
		"starts", day(-vehicleAge), "ends", day(5*365-vehicleAge), "limit_km", "100000", "transferable", "yes",
		"parts_groups", "engine|gearbox|cooling", "exclusions", "wear")
	w.record("manufacturer", "plan", "", "plan", "Annual service", "op_codes0", "OIL", "km0", "20000", "months0", "12",
		"tolerance_km", "1500", "tolerance_days", "30")
}

func leaseInsureAndInspect(w *world) {
	w.record("lessor", "lease-start", vin(4), "day", day(-vehicleAge), "km", "14", "due", day(6))
	w.record("lessor", "lease-start", vin(5), "day", day(-vehicleAge), "km", "9", "due", day(45))
	w.record("insurer", "damage", vin(3), "day", day(-140), "kind", "damage", "severity", "minor", "claim", "S-20417")
	w.record("insurer", "theft", vin(7), "day", day(-9), "claim", "S-20988")
	w.record("inspector", "inspection", vin(1), "day", day(-20), "km", "41730", "test_no", "CT-5512", "passed", "yes",
		"expires", day(710))
	w.record("inspector", "inspection", vin(3), "day", day(-4), "km", "45880", "test_no", "CT-5630", "passed", "no",
		"code0", "1.1.14", "text0", "Front brake discs worn below the limit", "severity0", "major")
}

func recallVehicles(w *world) {
	const number = "DEMO-014"
	w.record("manufacturer", "recall", "", "campaign", number, "component", "Brake booster", "safety", "yes",
		"defect", "The diaphragm may tear.", "consequence", "The braking distance may increase.",
		"remedy", "Replace the booster.", "vins", strings.Join([]string{vin(1), vin(5), vin(8)}, "\n"))
	w.record("manufacturer", "recall-notified", "", "campaign", number, "means", "post", "vins", vin(1))
}

func fillWorkshop(w *world) {
	w.repairOrder(vin(1), visits.InProgress, "km", "42510", "order", "OR-2038", "expected", day(0),
		"plate", "AA-101-AA", "customer", "Camille Exemple", "phone", "06 39 98 01 01",
		"work0", "Annual service", "hours0", "1.2", "price0", "89.50", "pay0", "customer", "op", "OIL")
	w.repairOrder(vin(2), visits.AwaitingParts, "km", "44260", "order", "OR-2041", "expected", day(3),
		"plate", "AA-202-BB", "customer", "Boulangerie Exemple", "notes", "Loses coolant overnight.",
		"work0", "Replace the water pump", "hours0", "2.5", "price0", "186.40", "pay0", "warranty")
	w.repairOrder(vin(3), visits.AwaitingApproval, "km", "45935", "order", "OR-2044", "expected", day(1),
		"plate", "AA-303-CC", "customer", "Dominique Modèle", "phone", "06 39 98 03 03",
		"work0", "Front brake discs and pads", "hours0", "1.5", "price0", "214", "pay0", "customer")
	w.repairOrder(vin(8), visits.Booked, "order", "OR-2047", "expected", day(2),
		"plate", "AA-808-HH", "customer", "Taxis Exemple", "notes", "Service and recall.")
}

func openCases(w *world) {
	w.openCase("reception", "claim", vin(2), "broken", "The water pump leaks at the shaft seal.", "order", "OR-2041",
		"work0", "Replace the water pump", "group0", "cooling", "price0", "381.40")

	suspect := w.reading(otherGarage, 12, vin(clocked), "sale", 19_400)
	w.openCase("reception", "dispute", vin(clocked), "claim", "rolled_back", "targets", suspect, "for", "buyer",
		"arbitrator", arbitration, "say", "Our customer bought the van at 19,400 km. We serviced it at over 34,000 km.")
	history, err := w.desks[garage].Model.History(w.ctx, vin(clocked))
	if w.check(err) {
		dispute := history.Meaning.Cases[0].Case
		w.enter(otherGarage, 0, rectype.DisputeAnswered, vin(clocked),
			fmt.Sprintf(`{"case": %q, "prev": %[1]q, "position": "no_knowledge"}`, dispute))
	}
}

func countReadings(w *world) {
	auditor := w.users["auditor"]
	w.check(auditor.desk.Oversight.Start(w.ctx, auditor.Principal))
}

// hireStaff adds two accounts whose keys are not yet registered, so that the administrator has a task to complete.
func hireStaff(w *world) {
	w.addAccount(garage, authz.Principal{Name: "Apprentice", Role: authz.Workshop})
	w.addAccount(garage, authz.Principal{Name: "Deputy manager", Role: authz.Administrator})
}
