package profiles

import (
	"fmt"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// EventType distinguishes the events of a customer's vehicle.
type EventType string

// The event types.
const (
	Acquired   EventType = "acquired"   // the log reports the change of owner
	Registered EventType = "registered" // staff last confirmed the customer; used if the log reports no change of owner
	Visited    EventType = "visited"
	Sold       EventType = "sold"
)

// VehicleEvent is an event of one of the customer's vehicles.
type VehicleEvent struct {
	Type      EventType
	VIN, Name string
	Visit     vehiclefacts.Visit // zero unless Type is Visited
}

type registration struct {
	id, factsVersion        int64
	vin, name               string
	current                 bool
	confirmed, ownerChanged time.Time
}

func scanRegistration(row store.Row) (r registration, err error) {
	err = row.Scan(&r.id, &r.factsVersion, &r.vin, &r.name, &r.current, &r.confirmed, &r.ownerChanged)
	return r, err
}

// addVehicles omits the visits of previous and later owners. The desk stops following a vehicle when it is sold, so
// only the sale appears for such a vehicle.
func (b *builder) addVehicles(vehicles *vehiclefacts.Store) error {
	registrations, err := store.All(b.tx, scanRegistration, `SELECT v.id, coalesce(version, 0), vin, name, has_customer,
		customer_since, owner_changed_at FROM registrations JOIN vehicles v ON v.id = vehicle
		LEFT JOIN vehicle_facts USING (vin) WHERE customer = ?`, b.ID)
	if err != nil {
		return err
	}
	for _, r := range registrations {
		add := func(at time.Time, event EventType, visit vehiclefacts.Visit, sequence int) {
			b.entries = append(b.entries, Entry{
				Day: b.day(at), Vehicle: &VehicleEvent{Type: event, VIN: r.vin, Name: r.name, Visit: visit},
				key: fmt.Sprintf("v%d-%06d", r.id, sequence),
			})
		}
		switch {
		case !r.current:
			add(r.ownerChanged, Sold, vehiclefacts.Visit{}, 0)
			continue
		case r.ownerChanged.IsZero():
			add(r.confirmed, Registered, vehiclefacts.Visit{}, 0)
		default:
			add(r.ownerChanged, Acquired, vehiclefacts.Visit{}, 0)
		}
		history, err := vehicles.Load(b.tx, r.vin, r.factsVersion)
		if err != nil {
			return err
		}
		for i, visit := range history.Visits {
			if !visit.FormerOwner {
				add(visit.At, Visited, visit, i+1)
			}
		}
	}
	return nil
}
