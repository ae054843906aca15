package customers

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Clean returns the normalised contact details, and any validation errors for the "customer", "phone" and "email"
// fields.
func (c Contact) Clean() (Contact, form.Errors) {
	c = c.tidy()
	return c, c.validate()
}

// Create stores a new customer. The caller checks the permission and validates the details with Contact.Clean.
func Create(tx *store.Tx, by authz.Principal, contact Contact) (int64, error) {
	return insert(tx, by, "", contact)
}

// SetCustomer registers a vehicle to a customer, and asks the read model to fetch the vehicle's history. If the
// vehicle had a different customer, its plate is cleared, because the plate is that customer's personal data. The
// caller checks the permission.
func SetCustomer(tx *store.Tx, vin string, customer int64) error {
	current, err := registrationOf(tx, vin)
	if err != nil {
		return err
	}
	if current.latest.ID != 0 && current.latest.ID != customer {
		current.Plate = ""
	}
	if err := register(tx, vin, current.Plate, customer); err != nil {
		return err
	}
	return tx.Exec(`UPDATE vehicles SET check_at = 0 WHERE vin = ?`, vin)
}

// EraseSelf is like Erase, but lets private owners erase their own data through the portal.
func (s *Service) EraseSelf(ctx context.Context, by authz.Principal) error {
	if by.Role != authz.Owner {
		return authz.ErrForbidden
	}
	return s.erase(ctx, by, by.Client)
}
