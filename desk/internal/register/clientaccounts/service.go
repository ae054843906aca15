package clientaccounts

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Service admits and manages clients.
type Service struct {
	DB     *store.DB
	Auth   *auth.Service // manages the portal's accounts
	Notify *notify.Service
	Host   auth.Directory
}

// Client is a customer together with the details of its access to the portal.
type Client struct {
	ID int64
	customers.Contact
	Kind     Kind // empty if the customer has not been admitted
	TaxID    string
	Contract string
}

const clientColumns = `id, name, phone, email, coalesce(kind, ''), coalesce(tax_id, ''), coalesce(contract, '')`

func scanClient(row store.Row) (c Client, err error) {
	err = row.Scan(&c.ID, &c.Name, &c.Phone, &c.Email, &c.Kind, &c.TaxID, &c.Contract)
	return c, err
}

func load(tx *store.Tx, id int64) (Client, error) {
	return store.One(tx, scanClient,
		`SELECT `+clientColumns+` FROM customers LEFT JOIN clients ON customer = id
		WHERE id = ? AND merged_into IS NULL`, id)
}

// readAsStaff runs a query for a user who manages the portal.
func readAsStaff[T any](ctx context.Context, s *Service, by authz.Principal, read func(*store.Tx) (T, error)) (T, error) {
	if err := by.Require(authz.ManagePortal); err != nil {
		return *new(T), err
	}
	return store.Read(ctx, s.DB, read)
}

func (s *Service) updateAsStaff(ctx context.Context, by authz.Principal, write func(*store.Tx) error) error {
	if err := by.Require(authz.ManagePortal); err != nil {
		return err
	}
	return s.DB.Update(ctx, write)
}

// Get returns a customer. The user must be a member of staff or one of that customer's portal users.
func (s *Service) Get(ctx context.Context, by authz.Principal, id int64) (Client, error) {
	if own := by.Can(authz.UsePortal) && by.Client == id; !own && !by.Can(authz.ManagePortal) {
		return Client{}, authz.ErrForbidden
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Client, error) { return load(tx, id) })
}

// List returns a page of the admitted clients, newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, after string) (store.Page[Client], error) {
	return readAsStaff(ctx, s, by, func(tx *store.Tx) (store.Page[Client], error) {
		return store.List(tx, scanClient, store.Query{
			Select: clientColumns, From: "clients JOIN customers ON customer = id", Where: "true",
			Key: []string{"customer"}, Descending: true, After: after,
		})
	})
}

// Vehicles returns a page of the VINs that are assigned to a client.
func (s *Service) Vehicles(ctx context.Context, by authz.Principal, id int64, after string) (store.Page[string], error) {
	return readAsStaff(ctx, s, by, func(tx *store.Tx) (store.Page[string], error) {
		return store.List(tx, store.Column[string], store.Query{
			Select: "vin", From: "client_vehicles", Where: "customer = ?", Args: []any{id},
			Key: []string{"vin"}, After: after,
		})
	})
}

// Withdraw ends a client's access to a vehicle. It does nothing if the client has no access.
func (s *Service) Withdraw(ctx context.Context, by authz.Principal, id int64, vin string) error {
	return s.updateAsStaff(ctx, by, func(tx *store.Tx) error {
		if current, err := Of(tx, vin); err != nil || current != id {
			return err
		}
		return Release(tx, by.Account, vin)
	})
}
