package demo

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/demo/sample"
	"github.com/milepost-log/milepost/record"
)

// importRealHistories enters the real MOT readings of the British cars in package sample, and books each car in at the
// garage. The booking's notes name the source and licence.
func importRealHistories(w *world) {
	all, err := sample.All()
	w.check(err)
	british := slices.DeleteFunc(all, func(s sample.Series) bool { return !strings.HasPrefix(s.Label, "UK") })
	for i, car := range british {
		var last time.Time
		imported := w.ago(w.friday(700), 12)
		w.offline(imported, func() {
			w.enter(motStation, imported, rectype.VehicleCreated, string(car.VIN),
				fmt.Sprintf(`{"make": %q, "model": %q, "imported": false}`, car.Make, car.Model))
			for _, reading := range car.Readings {
				last, err = record.ParseTime(reading.EventTime)
				w.check(err)
				w.enterDraft(motStation, imported, reading.Record())
			}
		})
		// The owner has since moved to Lyon, and has driven an invented 6,000 miles a year.
		arrival := w.ago(w.friday(20), 9)
		w.offline(arrival, func() {
			miles := int(car.Readings[len(car.Readings)-1].Value) + int(arrival.Sub(last).Hours()/24/365*6_000)
			w.readingIn("SMI", garage, arrival, string(car.VIN), "service_in", miles)
		})
		w.today(func() {
			owner := person(vehicleCount + 1 + i)
			w.openOrder(string(car.VIN), visits.Booked, "order", fmt.Sprint("OR-", 2025+i), "expected", w.day(3+i), "plate", fmt.Sprintf("GB-90%d-EX", i),
				"customer", owner.Name, "phone", owner.Phone,
				"notes", "First service in France.\nThe British readings are real. Source: "+car.Source+".")
		})
	}
}
