package customers

import (
	"context"

	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/store"
)

// Clean returns the tidied contact, and any errors in the fields customer, phone and email.
func (c Contact) Clean() (Contact, form.Errors) {
	c = c.tidy()
	return c, c.validate()
}

// Create stores a customer whose contact details are clean. The caller checks the permission.
func Create(tx *store.Tx, by authz.Principal, contact Contact) (int64, error) {
	return insert(tx, by, "", contact)
}

// SetCustomer registers a vehicle to a customer, and makes the read model read its history. The plate of a different
// customer is cleared, because it is that customer's personal data. The caller checks the permission.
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

// EraseSelf is Erase for a private owner who uses the portal.
func (s *Service) EraseSelf(ctx context.Context, by authz.Principal) error {
	if by.Role != authz.Owner {
		return authz.ErrForbidden
	}
	return s.erase(ctx, by, by.Client)
}
