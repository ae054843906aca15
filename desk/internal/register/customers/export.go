package customers

import (
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

type exportedContact struct {
	Name  string `json:"name"`
	Phone string `json:"phone,omitempty"`
	Email string `json:"email,omitempty"`
}

// Export adds the customer's contact details to the download of personal data, and an owner's plates and merged
// records.
func Export(e *privacy.Export) error {
	customer, err := get(e.Tx, e.By.Client)
	if err != nil {
		return err
	}
	if err := privacy.Add(e, "customer", exportedContact(customer.Contact)); err != nil || !e.OwnsCustomer() {
		return err
	}
	var plates map[string]string
	err = e.Tx.Get(`SELECT nullif(json_group_object(vin, plate), '{}') FROM registrations JOIN vehicles ON id = vehicle
		WHERE customer = ? AND plate <> ''`, customer.ID).Scan(store.JSON(&plates))
	return errors.Join(err,
		privacy.Add(e, "plates", plates),
		e.CustomerRows("merged_records", `SELECT name, nullif(phone, '') AS phone, nullif(email, '') AS email
			FROM customers WHERE merged_into = ? ORDER BY id`),
	)
}

// ExportSelf returns the JSON file with a portal user's personal data.
func (s *Service) ExportSelf(ctx context.Context, by authz.Principal) ([]byte, error) {
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]byte, error) { return s.cfg.Privacy.Export(tx, by) })
}

// Notices lists what must be retained about an erased customer, for the user who could erase that customer.
func (s *Service) Notices(ctx context.Context, by authz.Principal, id int64) ([]privacy.Notice, error) {
	if own := by.Role == authz.Owner && by.Client == id; !own && requireAll(by, EraseCustomers) != nil {
		return nil, authz.ErrForbidden
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]privacy.Notice, error) { return s.cfg.Privacy.Notices(tx, id) })
}
