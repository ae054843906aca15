package visits

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// Role explains a name that differs from the expected customer's. Its values are stored.
type Role string

// The roles.
const (
	AsDriver   Role = "driver" // the order stays with the expected customer
	AsNewOwner Role = "owner"  // the order and the vehicle pass to this person
	AsPayer    Role = "payer"  // only the order passes to this person
	AsSame     Role = "same"   // the expected customer, whose name is corrected
)

// Roles lists the answers to a Question.
var Roles = []Role{AsDriver, AsNewOwner, AsPayer, AsSame}

// Question is asked when the typed name is not the expected customer's.
type Question struct {
	Expected string // the expected customer's name; empty if there is no question
	answered bool
}

// Open reports whether staff still have to answer the question.
func (q Question) Open() bool { return q.Expected != "" && !q.answered }

// keeperOf returns a vehicle's customer, or 0. It ignores a customer who obtained the vehicle after the given time. A
// company on the portal takes precedence over the registered name, which may be a driver's.
func keeperOf(tx *store.Tx, vehicle string, at time.Time) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(
		(SELECT customer FROM client_vehicles JOIN clients USING (customer) WHERE vin = ?1 AND owned_from <= ?2 AND kind = 'company'),
		(SELECT customer FROM registrations JOIN vehicles ON vehicles.id = vehicle
			WHERE vin = ?1 AND has_customer AND owner_changed_at <= ?2),
		(SELECT customer FROM client_vehicles WHERE vin = ?1 AND owned_from <= ?2),
		0)`, vehicle, at)
}

// LikelyCustomer returns the order's customer. An order that has never had one belongs to the vehicle's customer,
// unless the vehicle has been sold since the order began.
func LikelyCustomer(tx *store.Tx, v *Visit) (int64, error) {
	switch {
	case v.Customer != 0 || v.Assigned:
		return v.Customer, nil
	case v.Stage == "":
		return keeperOf(tx, v.Vehicle, tx.Now())
	}
	return keeperOf(tx, v.Vehicle, v.CreatedAt)
}

// expectedCustomer is like LikelyCustomer, but returns the details. They are zero if there is no customer.
func expectedCustomer(tx *store.Tx, v *Visit) (customers.Customer, error) {
	id, err := LikelyCustomer(tx, v)
	if err != nil || id == 0 {
		return customers.Customer{}, err
	}
	return customers.Current(tx, id)
}

// onFile returns the vehicle's plate, with the name and phone number of the order's customer.
func onFile(tx *store.Tx, v *Visit) (c Contact, err error) {
	if _, c, err = registration(tx, v.Vehicle); err != nil || v.State == Closed && v.Customer == 0 {
		return Contact{Plate: c.Plate}, err
	}
	customer, err := expectedCustomer(tx, v)
	c.Name, c.Phone = customer.Name, customer.Phone
	return c, err
}

// knownDetails returns the contact details that were typed into a visit, or are on file for it or its vehicle.
func knownDetails(tx *store.Tx, v *Visit) ([]string, error) {
	_, registered, err := registration(tx, v.Vehicle)
	own, errOwn := onFile(tx, v)
	driver := slices.DeleteFunc(strings.Split(v.Driver, ", "), func(part string) bool { return part == "" })
	return slices.Concat(v.Contact.Values(), registered.Values(), own.Values(), driver), errors.Join(err, errOwn)
}

// registration returns a vehicle's current customer, or 0, with the plate and contact details.
func registration(tx *store.Tx, vehicle string) (customer int64, c Contact, err error) {
	err = tx.Get(`SELECT coalesce(c.id, 0), r.plate, coalesce(c.name, ''), coalesce(c.phone, '')
		FROM vehicles v JOIN registrations r ON r.vehicle = v.id
		LEFT JOIN customers c ON c.id = r.customer AND v.has_customer WHERE v.vin = ?`, vehicle).
		Scan(&customer, &c.Plate, &c.Name, &c.Phone)
	if errors.Is(err, store.ErrNotFound) {
		err = nil
	}
	return customer, c, err
}

// matchingCustomers returns the existing customers whom staff may mean by the typed name or phone number.
func matchingCustomers(tx *store.Tx, v *Visit) ([]customers.Customer, error) {
	const shown, shortest = 5, 3
	expected, err := expectedCustomer(tx, v)
	if err != nil || len(v.Contact.Name) < shortest || search.Same(v.Contact.Name, expected.Name) {
		return nil, err
	}
	found, err := customers.Resembling(tx, v.Contact.Name, v.Contact.Phone)
	return found[:min(len(found), shown)], err
}

// chosenCustomer returns the existing customer whom staff chose, or the zero value. A choice lapses if the typed name
// no longer leads to it.
func chosenCustomer(tx *store.Tx, v *Visit) (customers.Customer, error) {
	if v.Contact.Known == "" {
		return customers.Customer{}, nil
	}
	matches, err := matchingCustomers(tx, v)
	for _, match := range matches {
		if strconv.FormatInt(match.ID, 10) == v.Contact.Known {
			return match, err
		}
	}
	return customers.Customer{}, err
}

func customerQuestion(tx *store.Tx, v *Visit) (Question, error) {
	if v.Contact.Name == "" {
		return Question{}, nil
	}
	expected, err := expectedCustomer(tx, v)
	chosen, errChosen := chosenCustomer(tx, v)
	if expected.ID == 0 || chosen.ID == expected.ID || search.NameKey(expected.Name) == search.NameKey(v.Contact.Name) {
		return Question{}, errors.Join(err, errChosen)
	}
	return Question{Expected: expected.Name, answered: slices.Contains(Roles, v.Contact.Role)}, errChosen
}

// assumeRole answers the question for a program: a company's vehicles have drivers, and other vehicles have owners.
func (v *Visit) assumeRole(tx *store.Tx) error {
	company, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM client_vehicles JOIN clients USING (customer)
		WHERE vin = ? AND kind = 'company')`, v.Vehicle)
	client, errClient := clientaccounts.Of(tx, v.Vehicle)
	switch {
	case v.Contact.Name == "" || v.Contact.Role != "":
	case company:
		v.Contact.Role = AsDriver
	case client != 0: // only staff end a client's access
		v.Contact.Role = AsPayer
	default:
		v.Contact.Role = AsNewOwner
	}
	return errors.Join(err, errClient)
}

func (v *Visit) checkIn() customers.CheckIn {
	return customers.CheckIn{VIN: v.Vehicle, Plate: v.Contact.Plate, Name: v.Contact.Name, Phone: v.Contact.Phone}
}

// assignCustomer moves the typed contact details to the customer directory, and sets the order's customer. Details that
// are invalid or await an answer stay in the form.
func (s *Service) assignCustomer(tx *store.Tx, by authz.Principal, v *Visit) error {
	question, err := customerQuestion(tx, v)
	if err != nil {
		return err
	}
	previous, err := expectedCustomer(tx, v)
	if err != nil {
		return err
	}
	if v.Customer == 0 {
		v.Customer = previous.ID
	}
	if v.Contact == (Contact{}) || question.Open() || len(v.checkIn().Validate()) > 0 {
		return nil
	}
	role := v.Contact.Role
	if question.Expected == "" {
		if role = AsSame; previous.ID == 0 {
			role = AsNewOwner
		}
	}
	customer, err := s.registerAs(tx, by, v, role, previous)
	if v.Contact = (Contact{}); err != nil || customer == previous.ID || customer == 0 {
		return err
	}
	if v.Customer = customer; previous.ID == 0 || v.Stage == "" {
		return nil
	}
	v.Driver = ""
	return errors.Join(v.note(tx, Event{Account: by.Account, Kind: "customer_changed"}), v.reopenDecisions(tx, by))
}

// registerAs stores the typed details in the given role, and returns the order's customer.
func (s *Service) registerAs(tx *store.Tx, by authz.Principal, v *Visit, role Role, expected customers.Customer) (int64, error) {
	// Only users who may edit customers can enter contact details, so the details here are already authorised. They
	// are therefore stored even when a mechanic saves a draft that a receptionist began.
	reception := authz.Principal{Account: by.Account, Role: authz.Reception}
	typed := v.checkIn()
	contact, plateOnly := customers.Contact{Name: typed.Name, Phone: typed.Phone}, customers.CheckIn{VIN: v.Vehicle,
		Plate: typed.Plate}
	chosen, err := chosenCustomer(tx, v)
	if err != nil {
		return 0, err
	}
	if role == AsNewOwner && expected.ID == 0 {
		if role, chosen, err = roleOfFirstCustomer(tx, v, chosen); err != nil {
			return 0, err
		}
	}
	customer := expected.ID
	switch {
	case typed.Name == "":
	case role == AsDriver:
		v.Driver = strings.Join(Contact{Name: cmp.Or(chosen.Name, typed.Name), Phone: typed.Phone}.Values(), ", ")
	case role == AsSame:
		if v.Contact.Role != AsSame || chosen.ID != 0 {
			contact.Name = expected.Name
		}
		err = customers.Correct(tx, reception, expected, contact)
	case role == AsPayer:
		if customer = chosen.ID; customer == 0 {
			customer, err = customers.Resolve(tx, reception, contact)
		}
	case chosen.ID != 0:
		_, registered, errPlate := registration(tx, v.Vehicle)
		customer, plateOnly.Plate = chosen.ID, cmp.Or(typed.Plate, registered.Plate)
		err = errors.Join(errPlate, releaseClient(tx, by, v.Vehicle, customer), customers.SetCustomer(tx, v.Vehicle, customer))
	default:
		customer, err = s.Customers.CheckIn(tx, reception, typed)
		return customer, errors.Join(err, releaseClient(tx, by, v.Vehicle, customer))
	}
	if err != nil {
		return 0, err
	}
	_, err = s.Customers.CheckIn(tx, reception, plateOnly)
	return customer, err
}

// roleOfFirstCustomer returns the role of the person who is named for an order without a customer. That is the owner,
// unless the order would take the vehicle from a later owner.
func roleOfFirstCustomer(tx *store.Tx, v *Visit, chosen customers.Customer) (Role, customers.Customer, error) {
	keeper, err := expectedCustomer(tx, &Visit{Vehicle: v.Vehicle})
	sold, errSold := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM vehicles WHERE vin = ? AND owner_changed_at > ?)`,
		v.Vehicle, v.CreatedAt)
	switch err = errors.Join(err, errSold); {
	case keeper.ID == 0 && (!sold || v.Stage == ""):
		return AsNewOwner, chosen, err
	case chosen.ID == 0 && search.Same(v.Contact.Name, keeper.Name):
		return AsPayer, keeper, err
	}
	return AsPayer, chosen, err
}

// releaseClient ends the previous owner's portal access to a vehicle.
func releaseClient(tx *store.Tx, by authz.Principal, vehicle string, owner int64) error {
	client, err := clientaccounts.Of(tx, vehicle)
	if err != nil || client == owner {
		return err
	}
	return clientaccounts.Release(tx, by.Account, vehicle)
}
