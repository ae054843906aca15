package outlook

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// contactPause is how long a vehicle is hidden from the contact list after staff have contacted its customer.
const contactPause = 30 * 24 * time.Hour

// contactTables joins each vehicle to the customer to contact. It prefers the vehicle's portal client, because the
// person who brought the vehicle in may only be a driver.
const contactTables = `vehicle_facts f
		JOIN vehicles v ON v.vin = f.vin AND v.has_customer
		JOIN registrations r ON r.vehicle = v.id
		LEFT JOIN client_vehicles cv ON cv.vin = f.vin
		JOIN customers c ON c.id = coalesce(cv.customer, r.customer)`

// Contact is a customer whose vehicle needs attention.
type Contact struct {
	Customer         customers.Customer
	VIN, Name, Plate string
	Reasons          []vehiclefacts.Alert
}

// Contacts returns a page of the customers to contact, starting with those who have waited longest.
// It omits vehicles that are booked or in the workshop.
func (s *Service) Contacts(ctx context.Context, by authz.Principal, after string) (store.Page[Contact], error) {
	scope, err := by.Scope(authz.EditCustomers)
	if err != nil {
		return store.Page[Contact]{}, err
	}
	inScope, args := scope.SQL("f.vin")
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Contact], error) {
		return store.List(tx, func(row store.Row) (Contact, error) { return s.scanContact(tx, row) }, store.Query{
			Select: "f.vin, f.version, r.plate, c.id, c.name, c.phone, c.email", From: contactTables,
			Where: inScope + ` AND f.contact_at <= ? AND NOT EXISTS (
				SELECT 1 FROM customer_contacts WHERE customer = c.id AND vin = f.vin AND at > ?) AND NOT EXISTS (
				SELECT 1 FROM visits WHERE vehicle = f.vin AND (state = 'open' OR stage IN ('booked', 'ready')))`,
			Args: append(args, tx.Now(), tx.Now().Add(-contactPause)),
			Key:  []string{"f.contact_at", "f.vin"}, After: after,
		})
	})
}

func (s *Service) scanContact(tx *store.Tx, row store.Row) (c Contact, err error) {
	var version int64
	err = row.Scan(&c.VIN, &version, &c.Plate, &c.Customer.ID, &c.Customer.Name, &c.Customer.Phone, &c.Customer.Email)
	if err != nil {
		return c, err
	}
	facts, err := s.Facts.Load(tx, c.VIN, version)
	if err != nil {
		return c, err
	}
	now := tx.Now().UTC()
	c.Name, c.Reasons = facts.Name(), append(facts.DueSoon(now), facts.CoverAtRisk(now)...)
	return c, nil
}

// MarkContacted hides a vehicle from the contact list for 30 days.
func (s *Service) MarkContacted(ctx context.Context, by authz.Principal, vin string) error {
	if err := by.RequireVehicle(authz.EditCustomers, vin); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		customer, err := store.Value[int64](tx, `SELECT c.id FROM `+contactTables+` WHERE f.vin = ?`, vin)
		if err != nil {
			return err
		}
		subject := fmt.Sprintf("customer/%d", customer)
		return errors.Join(
			tx.Exec(`INSERT OR REPLACE INTO customer_contacts (customer, vin, at) VALUES (?, ?, ?)`, customer, vin, tx.Now()),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "customer.contacted", Subject: subject}),
		)
	})
}
