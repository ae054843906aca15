package demo

import (
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/clients/fleets"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
)

// admitFleet adds a courier company with its vans, and recent scans that show worn brake pads on some of them.
func admitFleet(w *world) {
	vans := w.vehicles[firstVan-1 : lastVan]
	w.at(w.ago(w.friday(deskAge)+5, 9), func() {
		var vins []string
		for _, van := range vans {
			vins = append(vins, van.vin)
		}
		company := w.addCompany(garage, "Colis Exemple", "8 quai Exemple", vins...)
		reception := w.users["reception"]
		d := reception.desk
		w.check(d.DB.Update(w.ctx, func(tx *store.Tx) (err error) {
			for _, van := range vans {
				van.customer = company
				_, plateErr := d.Customers.CheckIn(tx, reception.Principal, customers.CheckIn{VIN: van.vin, Plate: van.plate})
				err = errors.Join(err, plateErr)
			}
			return err
		}))
		manager := w.join("fleet_client", company)
		depots := []string{"Lyon", "Lyon", "Grenoble", "Grenoble", "Valence"}
		for i, van := range vans {
			w.check(d.Fleets.SetLabel(w.ctx, manager.Principal, van.vin, fmt.Sprint("Van ", i+1), depots[i%len(depots)]))
		}
		w.check(d.Fleets.SaveSettings(w.ctx, manager.Principal, fleets.Settings{
			DowntimeCost: scalar.Amount{Hundredths: 140_00, Currency: "EUR"},
		}))
	})
	for i, van := range vans[4:12] {
		at := w.ago(w.friday(0), 12)
		w.offline(at, func() {
			reading := w.reading(garage, at, van.vin, "periodic", van.km(at))
			w.enter(garage, at, rectype.DiagnosticScan, van.vin, fmt.Sprintf(`{"source": "workshop", "tool": "Example Scan",
				"reading_ref": %q, "brake_pad_wear": {"fl": %d, "fr": %[2]d}, "battery_12v_mv": %d}`, reading, 45+6*i, 12_650-90*i))
		})
	}
}
