package customers

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// EraseCustomers lets a user erase a customer's personal data.
var EraseCustomers = authz.Permit("customers.erase", authz.Administrator)

// Config holds the dependencies of a Service.
type Config struct {
	DB      *store.DB
	Privacy *privacy.Registry // erases and exports the data of the other features
}

// Service manages customers and number plates.
type Service struct{ cfg Config }

// New returns a service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Customer is a person or company that brings vehicles to the garage.
type Customer struct {
	ID       int64
	Revision int64
	Contact
}

const columns = "id, revision, name, phone, email"

func scan(row store.Row) (c Customer, err error) {
	err = row.Scan(&c.ID, &c.Revision, &c.Name, &c.Phone, &c.Email)
	return c, err
}

// get returns store.ErrNotFound for a merged record, so that an outdated page cannot change or erase it.
func get(tx *store.Tx, id int64) (Customer, error) {
	return store.One(tx, scan, `SELECT `+columns+` FROM customers WHERE id = ? AND merged_into IS NULL`, id)
}

// requireAll requires the user to have a permission for all vehicles, because customer data is not tied to one
// vehicle.
func requireAll(by authz.Principal, permission authz.Permission) error {
	if scope, err := by.Scope(permission); err != nil || !scope.All() {
		return authz.ErrForbidden
	}
	return nil
}

func recordEvent(tx *store.Tx, by authz.Principal, action string, id int64) error {
	return audit.Record(tx, audit.Event{Account: by.Account, Action: action, Subject: fmt.Sprintf("customer/%d", id)})
}

// Get returns one customer, or store.ErrNotFound. For a merged record, it returns the retained record.
func (s *Service) Get(ctx context.Context, by authz.Principal, id int64) (Customer, error) {
	if err := requireAll(by, authz.ViewCustomers); err != nil {
		return Customer{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (Customer, error) { return Current(tx, id) })
}

// Search finds customers by name, phone number or email address. An empty query lists all of them, newest first.
func (s *Service) Search(ctx context.Context, by authz.Principal, query, after string) (store.Page[Customer], error) {
	if query == "" {
		return s.Sorted(ctx, by, store.Sort{}, after)
	}
	if err := requireAll(by, authz.ViewCustomers); err != nil {
		return store.Page[Customer]{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Customer], error) { return findCurrent(tx, query, after) })
}

// Sorted returns a page of all customers, by default newest first. It can sort by the column "customer".
func (s *Service) Sorted(ctx context.Context, by authz.Principal, sort store.Sort, after string) (store.Page[Customer], error) {
	if err := requireAll(by, authz.ViewCustomers); err != nil {
		return store.Page[Customer]{}, err
	}
	query := store.Query{
		Select: columns, From: "customers", Where: "merged_into IS NULL", Key: []string{"id"}, Descending: true, After: after,
	}.Sorted(sort, map[string]string{"customer": "name COLLATE NOCASE"})
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Customer], error) { return store.List(tx, scan, query) })
}

// findCurrent is like find, but replaces merged records with the retained ones.
func findCurrent(tx *store.Tx, query, after string) (store.Page[Customer], error) {
	hits, err := find(tx, query, after)
	page := store.Page[Customer]{Next: hits.Next}
	for _, hit := range hits.Items {
		customer, err := Current(tx, hit.ID)
		if err != nil {
			return page, err
		}
		if !slices.Contains(page.Items, customer) {
			page.Items = append(page.Items, customer)
		}
	}
	return page, err
}

func find(tx *store.Tx, query, after string) (store.Page[Customer], error) {
	// A shorter key would match unrelated phone numbers, for example when the query is the VIN fragment 000012.
	const minPhoneKey = 4
	if key := search.PhoneKey(query); len(key) >= minPhoneKey {
		query = key
	}
	hits, err := search.Customers.Find(tx, search.Query{Text: query, After: after})
	if err != nil || len(hits.Items) == 0 {
		return store.Page[Customer]{}, err
	}
	found, err := store.All(tx, scan, `SELECT c.id, revision, name, phone, email
		FROM json_each(?) AS hit CROSS JOIN customers AS c ON c.id = hit.value ORDER BY hit.key`, store.JSON(&hits.Items))
	return store.Page[Customer]{Items: found, Next: hits.Next}, err
}

// NewFormID returns an idempotency key for Add.
func (s *Service) NewFormID() string { return drafts.NewID(s.cfg.DB.Now()) }

// Add stores a new customer and returns the ID. Repeating the request returns the same ID.
func (s *Service) Add(ctx context.Context, by authz.Principal, formID string, contact Contact) (id int64, err error) {
	if err := requireAll(by, authz.EditCustomers); err != nil {
		return 0, err
	}
	if !drafts.ValidID(formID) {
		return 0, drafts.ErrInvalidForm
	}
	contact = contact.tidy()
	if err := contact.validate().Err(); err != nil {
		return 0, err
	}
	err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		earlier, err := store.One(tx, scan, `SELECT `+columns+` FROM customers WHERE form_id = ?`, formID)
		switch {
		case errors.Is(err, store.ErrNotFound):
			id, err = insert(tx, by, formID, contact)
		case err == nil && earlier.Contact != contact:
			err = store.ErrConflict
		default:
			id = earlier.ID
		}
		return err
	})
	return id, err
}

func insert(tx *store.Tx, by authz.Principal, formID string, contact Contact) (int64, error) {
	id, err := store.Value[int64](tx,
		`INSERT INTO customers (form_id, name, phone, email) VALUES (nullif(?, ''), ?, ?, ?) RETURNING id`,
		formID, contact.Name, contact.Phone, contact.Email)
	if err != nil {
		return 0, err
	}
	return id, errors.Join(index(tx, id, contact), recordEvent(tx, by, "customer.added", id))
}

func index(tx *store.Tx, id int64, contact Contact) error {
	return errors.Join(
		search.Customers.Set(tx, id, search.Name, contact.Name),
		search.Customers.Set(tx, id, search.Phone, contact.Phone),
		search.Customers.Set(tx, id, search.Email, contact.Email),
	)
}

// Update replaces a customer's contact details, provided that edited.Revision is still current.
func (s *Service) Update(ctx context.Context, by authz.Principal, edited Customer) error {
	if err := requireAll(by, authz.EditCustomers); err != nil {
		return err
	}
	edited.Contact = edited.tidy()
	if err := edited.validate().Err(); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return update(tx, by, edited) })
}

func update(tx *store.Tx, by authz.Principal, edited Customer) error {
	stored, err := get(tx, edited.ID)
	if err != nil || stored.Contact == edited.Contact {
		return err
	}
	if stored.Revision != edited.Revision {
		return store.ErrConflict
	}
	return errors.Join(
		tx.Exec(`UPDATE customers SET revision = revision + 1, name = ?, phone = ?, email = ? WHERE id = ?`,
			edited.Name, edited.Phone, edited.Email, edited.ID),
		// The registration form of each vehicle also shows these details. Increase its revision, so that a form that
		// is already open cannot overwrite this change.
		tx.Exec(`UPDATE registrations SET revision = revision + 1 WHERE customer = ?`, edited.ID),
		index(tx, edited.ID, edited.Contact),
		recordEvent(tx, by, "customer.changed", edited.ID),
	)
}

// Erase permanently deletes a customer's contact details, portal accounts and the plates of the customer's vehicles.
// It also erases the records that were merged into the customer.
func (s *Service) Erase(ctx context.Context, by authz.Principal, id int64) error {
	if err := requireAll(by, EraseCustomers); err != nil {
		return err
	}
	return s.erase(ctx, by, id)
}

func (s *Service) erase(ctx context.Context, by authz.Principal, id int64) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		customer, err := get(tx, id)
		if err != nil {
			return err
		}
		merged, err := MergedInto(tx, id)
		if err != nil {
			return err
		}
		for _, record := range append(merged, customer) {
			if err := s.eraseRecord(tx, by, record); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *Service) eraseRecord(tx *store.Tx, by authz.Principal, customer Customer) error {
	id := customer.ID
	vins, err := store.All(tx, store.Column[string],
		`SELECT vin FROM registrations JOIN vehicles ON vehicles.id = vehicle WHERE customer = ?`, id)
	if err != nil {
		return err
	}
	for _, vin := range vins {
		if err := register(tx, vin, "", 0); err != nil {
			return err
		}
	}
	erased := privacy.Customer{ID: id, Name: customer.Name, Phone: customer.Phone, Email: customer.Email, VINs: vins}
	if err := s.cfg.Privacy.Erase(tx, erased); err != nil {
		return err
	}
	tx.Purge()
	return errors.Join(tx.Exec(`DELETE FROM customers WHERE id = ?`, id), recordEvent(tx, by, "customer.erased", id))
}
