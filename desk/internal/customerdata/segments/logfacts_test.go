package segments

import (
	"errors"
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/verify/answers"
)

// saveVehicle stores the facts of a customer's vehicle, as after a read of its history at the desk of "lyon".
func (f *fixture) saveVehicle(customer int64, vehicle *vehiclefacts.Facts) {
	vehicle.VIN = fmt.Sprint("VIN", customer)
	storetest.Update(f.t, f.db, func(tx *store.Tx) error {
		return errors.Join(
			tx.Exec(`INSERT OR IGNORE INTO vehicles (id, vin, customer_since) VALUES (?, ?, 1)`, customer, vehicle.VIN),
			tx.Exec(`INSERT OR IGNORE INTO registrations (vehicle, plate, customer) VALUES (?1, '', ?1)`, customer),
			new(vehiclefacts.Store).Save(tx, vehicle, tx.Now()),
			IndexVehicle(tx, "lyon", vehicle),
		)
	})
}

func TestVehiclesAndVisitsFromTheLog(t *testing.T) {
	f := newFixture(t, 5)
	yesterday := f.now.AddDate(0, 0, -1)
	f.saveVehicle(1, &vehiclefacts.Facts{
		Make: "Renault", Year: 2019, Readings: []forecast.Reading{{At: yesterday, KM: 90_000}},
		Services: answers.Schedule{{State: answers.Ahead, Day: "2027-03-20", LastDay: "2027-03-20"}},
		Visits:   []vehiclefacts.Visit{{At: yesterday, Workshop: "turin"}},
	})
	f.saveVehicle(2, &vehiclefacts.Facts{
		Services: answers.Schedule{{State: answers.Overdue, Day: "2027-09-01", LastDay: "2027-09-01", KM: 30_000}},
		Visits:   []vehiclefacts.Visit{{At: yesterday, Workshop: "lyon", FormerOwner: true}},
	})
	f.saveVehicle(3, &vehiclefacts.Facts{
		Due:    []vehiclefacts.Due{{Kind: vehiclefacts.Inspection, Day: "2027-03-20"}},
		Visits: []vehiclefacts.Visit{{At: yesterday, Workshop: "lyon"}},
	})
	segment := func(conditions ...string) int64 { return f.create(AllFunctions, consent.ServiceCare, conditions...) }
	due := segment("vehicle.due due_within 30")
	f.wantMembers(due, 1, 2)
	f.wantMembers(segment("vehicle.inspection in_next 30"), 3)
	f.wantMembers(segment("vehicle.make is renault", "vehicle.year at_most 2019", "vehicle.mileage at_least 90000"), 1)
	f.wantMembers(segment("visit.date in_last 7"), 3)
	f.wantMembers(segment("other_visit.date in_last 7"), 1)

	// The vehicle is both registered to customer 1 and assigned to them in the portal.
	f.exec(`INSERT INTO clients (customer, kind) VALUES (1, 'company');
		INSERT INTO client_vehicles (vin, customer, since) VALUES ('VIN1', 1, 1)`)
	campaign := f.start(due, 0)
	f.now = f.now.AddDate(0, 0, 5)
	f.saveVehicle(1, &vehiclefacts.Facts{Visits: []vehiclefacts.Visit{{At: f.now, Workshop: "lyon"}}})
	f.saveVehicle(2, &vehiclefacts.Facts{Make: "Fiat", Visits: []vehiclefacts.Visit{{At: f.now, Workshop: "turin"}}})
	f.wantMembers(due)
	f.wantResults(campaign, Groups{2, 0},
		contacted(visitKind, 1, 1), contacted("service", 0, 0), contacted("sale", 0, 0), contacted("online_order", 0, 0))

	visited := segment("visit.date in_last 7")
	f.exec(`DELETE FROM registrations WHERE vehicle = 1`)
	f.wantMembers(visited, 1, 3)
	f.exec(`UPDATE vehicles SET owner_changed_at = 2 WHERE id = 3`)
	f.wantMembers(visited, 1)
	f.exec(`DELETE FROM vehicle_facts WHERE vin = 'VIN1'`) // the member loses the right to read the vehicle
	f.wantMembers(visited)
}
