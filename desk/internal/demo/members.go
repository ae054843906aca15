package demo

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// leaseInsureAndInspect gives the lessor, the insurer and the inspection station their current work.
func leaseInsureAndInspect(w *world) {
	for _, lease := range []struct{ vehicle, due int }{{4, 6}, {5, 45}, {8, 130}, {2, 410}} {
		v := w.vehicle(lease.vehicle)
		w.at(w.ago(v.age, 15), func() {
			w.record("lessor", "lease-start", v.vin, "km", fmt.Sprint(v.km(w.now())), "due", w.day(lease.due))
		})
		w.at(w.ago(20, 11), func() {
			w.record("reception", "grant", "",
				"vins", v.vin, "for", "finance", "grantee", lessor, "checked", "contract", "days", "90")
		})
	}
	w.at(w.ago(140, 10), func() {
		w.record("insurer", "damage", vin(ownersCar), "kind", "damage", "severity", "minor", "claim", "S-20417")
	})
	w.at(w.ago(9, 10), func() { w.record("insurer", "theft", vin(7), "claim", "S-20988") })
	w.at(w.ago(20, 10), func() {
		w.record("inspector", "inspection", vin(1), "km", fmt.Sprint(w.vehicle(1).km(w.now())), "test_no", "CT-5512",
			"passed", "yes", "expires", w.day(710))
	})
	w.at(w.ago(4, 9), func() {
		car := w.vehicle(ownersCar)
		w.record("inspector", "inspection", car.vin, "km", fmt.Sprint(car.km(w.now())), "test_no", "CT-5630",
			"passed", "no", "code0", "1.1.14", "text0", "Front brake discs worn below the limit", "severity0", "major")
	})
	w.today(func() {
		w.record("mechanic", "scan", vin(ownersCar), "tool", "Workshop tester", "mil_on", "no")
		w.record("reception", "receipt", vin(ownersCar), "kind", "receipt", "issuer", "Pneus Exemple",
			"issued", w.day(-200), "trust", "document_seen", "file:document", "")
		w.addCustomers(insurer, ownersCar, 7)
		w.addCustomers(station, 1, ownersCar)
		w.addCustomers(lessor, 2, 4, 5, 8)
	})
}

// addCustomers enters the owners of some vehicles at a member's desk.
func (w *world) addCustomers(member string, vehicles ...int) {
	clerk := user{authz.Principal{Role: authz.Reception}, w.desks[member]}
	w.check(clerk.desk.DB.Update(w.ctx, func(tx *store.Tx) error {
		for _, number := range vehicles {
			if _, err := clerk.addCustomer(tx, w.vehicle(number)); err != nil {
				return err
			}
		}
		return nil
	}))
}

const earlierRecall = "DEMO-009"

// recallVehicles publishes a recall of vans that the garage has partly carried out, and a new recall of three cars.
func recallVehicles(w *world) {
	w.at(w.ago(w.friday(200), 17), func() {
		var vins []string
		for _, v := range w.vehicles[lastScripted:lastVan] {
			if v.recalled = v.model == kangoo; v.recalled {
				vins = append(vins, v.vin)
			}
		}
		w.record("manufacturer", "recall", "", "campaign", earlierRecall, "component", "Fuel line clip", "safety", "no",
			"defect", "The clip may work loose.", "consequence", "The fuel line may rattle against the body.",
			"remedy", "Replace the clip.", "vins", strings.Join(vins, "\n"))
	})
	w.at(w.ago(9, 10), func() {
		const number = "DEMO-014"
		w.record("manufacturer", "recall", "", "campaign", number, "component", "Brake booster", "safety", "yes",
			"defect", "The diaphragm may tear.", "consequence", "The braking distance may increase.",
			"remedy", "Replace the booster.", "vins", strings.Join([]string{vin(1), vin(5), vin(8)}, "\n"))
		w.record("manufacturer", "recall-notified", "", "campaign", number, "means", "post", "vins", vin(1))
	})
}

// countReadings lets the auditor compile the statistics on members.
func countReadings(w *world) {
	w.today(func() {
		auditor := w.users["auditor"]
		w.check(auditor.desk.Oversight.Start(w.ctx, auditor.Principal))
	})
}
