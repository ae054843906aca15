package customers

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

// Registration is a vehicle's number plate and current customer. Either may be missing.
type Registration struct {
	Revision int64
	Plate    string
	Customer Customer // zero if there is none, or if the vehicle was sold after this registration

	latest Customer // the current customer or, if there is none, the previous customer
}

// CheckIn holds the details that staff enter for a vehicle.
type CheckIn struct {
	VIN   string
	Plate string
	Name  string
	Phone string
}

func (in CheckIn) plate() string { return strings.ToUpper(tidy(in.Plate)) }

func (in CheckIn) contact() Contact { return Contact{Name: in.Name, Phone: in.Phone}.tidy() }

// Validate returns errors for the plate, customer and phone fields. All are optional, but a phone number requires a
// customer name.
func (in CheckIn) Validate() form.Errors {
	errs := form.Errors{}
	if contact := in.contact(); contact != (Contact{}) {
		errs = contact.validate()
	}
	if !validPlate(in.plate()) {
		errs["plate"] = i18n.M("customer.invalid_plate", "limit", maxPlate)
	}
	return errs
}

func (in CheckIn) check(by authz.Principal) error {
	if err := by.RequireVehicle(authz.EditCustomers, in.VIN); err != nil {
		return err
	}
	return in.Validate().Err()
}

// OfVehicle returns a vehicle's registration, which is zero if none was entered.
func (s *Service) OfVehicle(ctx context.Context, by authz.Principal, vin string) (Registration, error) {
	if err := by.RequireVehicle(authz.ViewCustomers, vin); err != nil {
		return Registration{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (Registration, error) { return registrationOf(tx, vin) })
}

// PlateOf returns a vehicle's number plate if the vehicle is registered to the customer, and otherwise "". A plate that
// was entered for anyone else could be a later owner's.
func PlateOf(tx *store.Tx, vin string, customer int64) (string, error) {
	return store.Value[string](tx, `SELECT coalesce((SELECT plate FROM registrations
		JOIN vehicles ON vehicles.id = vehicle WHERE vin = ? AND customer = ?), '')`, vin, customer)
}

func registrationOf(tx *store.Tx, vin string) (r Registration, err error) {
	var customer int64
	var current bool
	err = tx.Get(`SELECT revision, plate, coalesce(customer, 0), has_customer
		FROM registrations JOIN vehicles ON vehicles.id = vehicle WHERE vin = ?`, vin).
		Scan(&r.Revision, &r.Plate, &customer, &current)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return r, nil
	case err == nil && customer != 0:
		r.latest, err = get(tx, customer)
	}
	if current {
		r.Customer = r.latest
	}
	return r, err
}

// CheckIn stores the details that were entered with a visit, in the visit's transaction. Empty fields leave the stored
// values unchanged. It returns the ID of the customer, or 0 if there is none or nothing was entered.
func (s *Service) CheckIn(tx *store.Tx, by authz.Principal, in CheckIn) (int64, error) {
	contact := in.contact()
	if in.plate() == "" && contact == (Contact{}) {
		return 0, nil
	}
	if err := in.check(by); err != nil {
		return 0, err
	}
	current, err := registrationOf(tx, in.VIN)
	if err != nil {
		return 0, err
	}
	customer := current.Customer.ID
	if contact.Name != "" {
		if current.latest.sameName(contact) {
			contact = Contact{Name: current.latest.Name, Phone: cmp.Or(contact.Phone, current.latest.Phone)}
		}
		if customer, err = resolve(tx, by, current.latest, contact); err != nil {
			return 0, err
		}
	}
	return customer, change(tx, by, in.VIN, current, cmp.Or(in.plate(), current.Plate), customer)
}

// Register replaces a vehicle's plate and customer, provided that the given revision is still current. An empty
// field clears the stored value.
func (s *Service) Register(ctx context.Context, by authz.Principal, in CheckIn, revision int64) error {
	if err := in.check(by); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		current, err := registrationOf(tx, in.VIN)
		if err != nil {
			return err
		}
		contact := in.contact()
		if current.Plate == in.plate() &&
			current.Customer.Name == contact.Name && current.Customer.Phone == contact.Phone {
			return nil // a repeated request
		}
		if current.Revision != revision {
			return store.ErrConflict
		}
		var customer int64
		if contact.Name != "" {
			if current.Customer.ID == 0 && current.latest.sameName(contact) {
				// The form did not show the previous customer's phone number, so an empty field must not clear it.
				contact.Phone = cmp.Or(contact.Phone, current.latest.Phone)
			}
			if customer, err = resolve(tx, by, current.latest, contact); err != nil {
				return err
			}
		}
		tx.Purge() // a cleared plate must also be removed from the database files
		return change(tx, by, in.VIN, current, in.plate(), customer)
	})
}

// Assign links a vehicle to an existing customer. If plate is empty, the stored plate is unchanged.
func (s *Service) Assign(ctx context.Context, by authz.Principal, customer int64, typedVIN, plate string) error {
	if err := requireAll(by, authz.EditCustomers); err != nil {
		return err
	}
	vin, err := authz.VehicleID(strings.TrimSpace(typedVIN))
	if err != nil {
		return form.Errors{"vin": i18n.M("vehicle.invalid_vin")}
	}
	in := CheckIn{VIN: vin, Plate: plate}
	if err := in.check(by); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if _, err := get(tx, customer); err != nil {
			return err
		}
		current, err := registrationOf(tx, vin)
		if err != nil {
			return err
		}
		return change(tx, by, vin, current, cmp.Or(in.plate(), current.Plate), customer)
	})
}

// resolve finds or adds the customer with the given name and phone number. For the vehicle's latest customer, a
// matching name is enough. For any other customer the phone number must match too, so that namesakes are not merged.
func resolve(tx *store.Tx, by authz.Principal, latest Customer, contact Contact) (int64, error) {
	if latest.sameName(contact) {
		latest.Name, latest.Phone = contact.Name, contact.Phone
		return latest.ID, update(tx, by, latest)
	}
	return Resolve(tx, by, contact)
}

// Resolve returns the customer with the given name and phone number, and adds that customer if there is none. The
// caller checks the permission and validates the details.
func Resolve(tx *store.Tx, by authz.Principal, contact Contact) (int64, error) {
	contact = contact.tidy()
	candidates, err := find(tx, contact.Phone, "")
	if err != nil {
		return 0, err
	}
	for _, candidate := range candidates.Items {
		if candidate.sameName(contact) && search.PhoneKey(candidate.Phone) == search.PhoneKey(contact.Phone) {
			current, err := Current(tx, candidate.ID)
			return current.ID, err
		}
	}
	return insert(tx, by, "", contact)
}

// Correct replaces a customer's name and, if one is given, phone number. The caller checks the permission and validates
// the details.
func Correct(tx *store.Tx, by authz.Principal, customer Customer, contact Contact) error {
	contact = contact.tidy()
	customer.Name, customer.Phone = contact.Name, cmp.Or(contact.Phone, customer.Phone)
	return update(tx, by, customer)
}

// Resembling returns the first customers that match a phone number or else a name. The caller checks the permission.
func Resembling(tx *store.Tx, name, phone string) ([]Customer, error) {
	if form.IsPhone(phone) {
		if page, err := findCurrent(tx, phone, ""); err != nil || len(page.Items) > 0 {
			return page.Items, err
		}
	}
	page, err := findCurrent(tx, name, "")
	return page.Items, err
}

// change stores a registration and records an audit event. It does nothing if the registration is unchanged.
func change(tx *store.Tx, by authz.Principal, vin string, current Registration, plate string, customer int64) error {
	if current.Plate == plate && current.Customer.ID == customer {
		return nil
	}
	event := audit.Event{Account: by.Account, Action: "vehicle.registered", Subject: record.VehicleSubject(vin)}
	return errors.Join(register(tx, vin, plate, customer), audit.Record(tx, event))
}

func register(tx *store.Tx, vin, plate string, customer int64) error {
	var since time.Time
	if customer != 0 {
		since = tx.Now()
	}
	vehicle, err := readmodel.Retain(tx, vin, since)
	if err != nil {
		return err
	}
	err = tx.Exec(`INSERT INTO registrations (vehicle, plate, customer) VALUES (?, ?, nullif(?, 0))
		ON CONFLICT (vehicle) DO UPDATE SET revision = revision + 1, plate = excluded.plate, customer = excluded.customer`,
		vehicle, plate, customer)
	if err != nil {
		return err
	}
	return search.Vehicles.Set(tx, vehicle, search.Plate, plate)
}
