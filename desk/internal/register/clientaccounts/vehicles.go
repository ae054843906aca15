package clientaccounts

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/record"
)

// Kind distinguishes private owners from corporate clients. Its values are stored.
type Kind string

// The kinds of client.
const (
	Owner   Kind = "owner"
	Company Kind = "company"
)

// Of returns the client to which a vehicle is assigned, or 0.
func Of(tx *store.Tx, vin string) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce((SELECT customer FROM client_vehicles WHERE vin = ?), 0)`, vin)
}

// IfOwned returns the VIN if the vehicle is assigned to the client, and otherwise "".
func IfOwned(tx *store.Tx, client int64, vin string) (string, error) {
	if current, err := Of(tx, vin); err != nil || current != client {
		return "", err
	}
	return vin, nil
}

// Assign gives a client access to a vehicle, and ends any other client's access. The caller checks the permission.
func Assign(tx *store.Tx, by authz.Principal, client int64, vin string) error {
	if current, err := Of(tx, vin); err != nil || current == client {
		return err
	}
	return errors.Join(
		Release(tx, by.Account, vin),
		tx.Exec(`INSERT INTO client_vehicles (vin, customer, since, owned_from) VALUES (?1, ?2, ?3, ?3)`,
			vin, client, tx.Now()),
		customers.SetCustomer(tx, vin, client),
		audit.Record(tx, audit.Event{Account: by.Account, Action: "client.assigned", Subject: record.VehicleSubject(vin)}),
	)
}

// Release ends a client's access to a vehicle, and deletes the notifications and calendar entries about the vehicle.
// The actor is the number of the acting account, or 0 if the desk acts automatically.
func Release(tx *store.Tx, actor int64, vin string) error {
	deleted, err := tx.ExecCount(`DELETE FROM client_vehicles WHERE vin = ?`, vin)
	if err != nil || deleted == 0 {
		return err
	}
	return audit.Record(tx, audit.Event{Account: actor, Action: "client.released", Subject: record.VehicleSubject(vin)})
}
