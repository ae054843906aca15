package fleets

import (
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

func TestCachedRosterFollowsEveryChange(t *testing.T) {
	db := storetest.Open(t)
	s := &Service{DB: db, Facts: new(vehiclefacts.Store)}
	exec := func(statement string) func(*store.Tx) error {
		return func(tx *store.Tx) error { return tx.Exec(statement) }
	}
	save := func(vin, model string) func(*store.Tx) error {
		return func(tx *store.Tx) error {
			return s.Facts.Save(tx, &vehiclefacts.Facts{VIN: vin, Model: model}, time.Time{})
		}
	}
	for i, step := range []struct {
		change func(*store.Tx) error
		want   string
	}{
		{exec(`INSERT INTO customers (id, name, phone, email) VALUES (1, 'Vans', '', ''), (2, 'Rival', '', '');
			INSERT INTO clients (customer, kind) VALUES (1, 'company'), (2, 'company');
			INSERT INTO vehicles (id, vin, check_at) VALUES (1, 'A', 0), (2, 'B', 0)`), "[]"},
		{exec(`INSERT INTO client_vehicles (vin, customer, since) VALUES ('A', 1, 1), ('B', 1, 1)`), "[A: B:]"},
		{save("A", "Clio"), "[A:Clio B:]"},
		{save("A", "Zoe"), "[A:Zoe B:]"},
		{exec(`INSERT INTO registrations (vehicle, plate, customer) VALUES (1, 'P1', 1)`), "[B: P1:Zoe]"},
		{exec(`UPDATE registrations SET plate = 'P2'`), "[B: P2:Zoe]"},
		{exec(`UPDATE registrations SET customer = 2`), "[A:Zoe B:]"},
		{exec(`UPDATE client_vehicles SET observed = 5`), "[B: P2:Zoe]"},
		{exec(`DELETE FROM registrations`), "[A:Zoe B:]"},
		{exec(`INSERT INTO fleet_labels VALUES ('B', 'Van', '')`), "[A:Zoe Van:]"},
		{exec(`UPDATE fleet_labels SET label = 'Bus'`), "[A:Zoe Bus:]"},
		{exec(`DELETE FROM fleet_labels`), "[A:Zoe B:]"},
		{save("B", "Master"), "[A:Zoe B:Master]"},
		{exec(`DELETE FROM vehicle_facts WHERE vin = 'A'`), "[A: B:Master]"},
		{exec(`UPDATE client_vehicles SET customer = 2 WHERE vin = 'A'`), "[B:Master]"},
		{exec(`DELETE FROM clients WHERE customer = 1`), "[]"},
	} {
		storetest.Update(t, db, step.change)
		fleet, err := s.Vehicles(t.Context(), authz.Principal{Account: 1, Role: authz.ClientAdministrator, Client: 1})
		var got []string
		for _, v := range fleet {
			got = append(got, v.Label+":"+v.model)
		}
		if err != nil || fmt.Sprint(got) != step.want {
			t.Fatalf("after step %d, the fleet is %v (%v), want %s", i, got, err, step.want)
		}
	}
}
