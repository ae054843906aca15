package demo

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
)

// writeHistories schedules the routine events in the life of every vehicle.
func writeHistories(w *world) {
	w.record("manufacturer", "plan", "", "plan", "Annual service", "op_codes0", "OIL", "km0", "20000", "months0", "12",
		"tolerance_km", "1500", "tolerance_days", "30")
	book := orderBook{}
	for _, v := range w.vehicles {
		w.deliver(v)
		if v.number <= lastScripted {
			w.serviceElsewhere(otherGarage, v, w.ago(vehicleAge-345, 10), annualService)
			if friday := w.friday(350); v.inFleet() || v.number == ownersCar {
				book[friday] = append(book[friday], plannedOrder{v, annualService})
			} else {
				w.serviceElsewhere(garage, v, w.ago(friday, 10), annualService)
			}
			continue
		}
		w.maintain(v, book)
		for daysAgo := v.age - 4*365 + 50; daysAgo > 0; daysAgo -= 2*365 - 40 {
			daysAgo = w.friday(daysAgo)
			w.inspect(v, w.ago(daysAgo, 8))
		}
		if v.number > lastStory && w.chance(10) {
			w.damage(v, w.friday(w.between(30, v.age-100)))
		}
	}
	w.scheduleOrders(book)
}

// duringDay returns a time in the working hours of an earlier day.
func (w *world) duringDay(daysAgo int) time.Time {
	return w.ago(daysAgo, 9).Add(time.Duration(w.between(0, 7*60)) * time.Minute)
}

// deliver enters a new vehicle, its first sale and any warranty.
func (w *world) deliver(v *vehicle) {
	at := v.registered
	w.offline(at, func() {
		author, day := otherGarage, at.Format(time.DateOnly)
		if v.wmi == makersWMI {
			author = maker
		}
		w.enter(author, at, rectype.VehicleCreated, v.vin, fmt.Sprintf(`{"make": %q, "model": %q, "fuel": %q,
			"model_year": %d, "first_registration": %q, "imported": false}`, v.make, v.name, v.fuel, at.Year(), day))
		w.reading(author, at, v.vin, "delivery", v.km(at))
		if author == maker {
			w.enter(maker, at, rectype.WarrantyCover, v.vin, fmt.Sprintf(`{"coverage": "powertrain", "starts": %q,
				"ends": %q, "limit_km": 100000, "transferable": true, "parts_groups": ["engine", "gearbox", "cooling"],
				"exclusions": ["wear"]}`, day, at.AddDate(5, 0, -1).Format(time.DateOnly)))
		}
	})
}

// maintain schedules a vehicle's services and repairs. A few owners have missed the latest service.
func (w *world) maintain(v *vehicle, book orderBook) {
	const interval = 355
	atDesk := v.inFleet() || v.number%20 == 0
	taken := map[int]bool{}
	visit := func(workshop string, friday int, work job) {
		switch {
		case taken[friday]:
		case atDesk && friday <= deskAge:
			book[friday] = append(book[friday], plannedOrder{v, work})
		default:
			w.serviceElsewhere(workshop, v, w.duringDay(friday), work)
		}
		taken[friday] = true
	}
	workshop := pick(w, garage, garage, otherGarage)
	for daysAgo := v.age - interval; daysAgo > 0; daysAgo -= interval {
		if daysAgo = w.friday(daysAgo); daysAgo < 2*interval {
			workshop = garage
		}
		if daysAgo < 120 && v.age > 800 && v.number > lastStory && w.chance(15) {
			break
		}
		visit(workshop, daysAgo, annualService)
	}
	likelihood := 14 // of a repair in half a year, in per cent
	if v.inFleet() {
		likelihood = 25
	}
	for daysAgo := 0; daysAgo < v.age-550; daysAgo += 180 {
		if w.chance(likelihood) {
			visit(garage, w.friday(daysAgo+w.between(0, 179)), pick(w, repairs...))
		}
	}
}

// serviceElsewhere enters a visit that no desk has handled.
func (w *world) serviceElsewhere(workshop string, v *vehicle, at time.Time, work job) {
	w.offline(at, func() {
		reading := w.reading(workshop, at, v.vin, "service_in", v.km(at))
		w.enter(workshop, at, rectype.ServiceVisit, v.vin, fmt.Sprintf(`{"order_no": "W%s-%d", "reading_in": %q,
			"service_type": %q, "odometer_work": false, "lines": [{"correction": %q, "op_code": %q, "pay": "customer",
			"work_type": %q, "hours_100": %d}]}`, at.Format("0601"), v.number, reading,
			work.serviceType, work.description, work.operation, work.workType, work.hundredthsOfHour))
	})
}

// inspect enters a roadworthiness test. A vehicle that fails passes its retest on the same day.
func (w *world) inspect(v *vehicle, at time.Time) {
	fails := w.chance(12)
	w.offline(at, func() {
		reading := w.reading(station, at, v.vin, "inspection", v.km(at))
		result := func(at time.Time, fields string) string {
			return w.enter(station, at, rectype.InspectionResult, v.vin, fmt.Sprintf(
				`{"test_no": "CT-%s-%d", "reading_ref": %q, %s}`, at.Format("0601"), v.number, reading, fields))
		}
		passed := fmt.Sprintf(`"passed": true, "expires": %q`, at.AddDate(2, 0, -1).Format(time.DateOnly))
		if fails {
			failed := result(at, `"passed": false,
				"defects": [{"code": "4.1.2", "severity": "major", "text": "Headlamp aim is outside the limits"}]`)
			passed += fmt.Sprintf(`, "retest_of": %q`, failed)
		}
		result(at.Add(40*time.Minute), passed)
	})
}

// damage enters an insurance claim.
func (w *world) damage(v *vehicle, friday int) {
	at, severity := w.duringDay(friday), pick(w, "minor", "minor", "moderate")
	w.offline(at, func() {
		claim := sha256.Sum256([]byte(w.newID())) // stands for a commitment that only the insurer can open
		w.enter(insurer, at, rectype.InsuranceEvent, v.vin, fmt.Sprintf(`{"kind": "damage", "severity": %q, "claim": %q}`,
			severity, base64.StdEncoding.EncodeToString(claim[:])))
	})
}
