package clientaccounts

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Admit processes an AdmissionForm for a customer. It assigns the vehicles and, unless the customer is already a
// client, invites its first users. Invalid input is reported as form.Errors.
func (s *Service) Admit(
	ctx context.Context, by authz.Principal, customer int64, values url.Values, language i18n.Language,
) (invitations []Invitation, err error) {
	inviter := s.inviter(ctx, by, language)
	err = s.updateAsStaff(ctx, by, func(tx *store.Tx) error {
		invitations, err = inviter.admit(tx, customer, Kind(values.Get("do")), values)
		return err
	})
	return invitations, err
}

func (i inviter) admit(tx *store.Tx, id int64, kind Kind, values url.Values) (invitations []Invitation, err error) {
	customer, err := load(tx, id)
	if err != nil {
		return nil, err
	}
	admitted := customer.Kind != ""
	if !kind.Valid() || admitted && customer.Kind != kind {
		return nil, store.ErrConflict
	}

	errs := form.Errors{}
	vins := readVehicles(values, admitted || kind == Owner, errs)
	ownedFrom := readOwnedFrom(values.Get("since"), tx.Now(), errs)
	for _, code := range documents[kind] {
		if !slices.Contains(values["seen"], code) {
			errs["seen"] = i18n.M("client.seen.missing")
		}
	}
	var company companyDetails
	if kind == Company && !admitted {
		company = readCompany(values, errs)
	}
	if len(errs) > 0 {
		return nil, errs
	}

	if !admitted {
		customer.Kind, customer.Email = kind, strings.TrimSpace(values.Get("email"))
		if invitations, err = i.enrol(tx, customer, company); err != nil {
			return nil, err
		}
	}
	for _, vin := range vins {
		if err := assignFrom(tx, i.by, id, vin, ownedFrom); err != nil {
			return nil, err
		}
	}
	return invitations, nil
}

// readOwnedFrom parses the purchase date and returns the end of that day, because the previous owner may have had
// the vehicle earlier in the day. If no date was entered, it returns the current time.
func readOwnedFrom(typed string, now time.Time, errs form.Errors) time.Time {
	if typed == "" {
		return now
	}
	day, err := time.Parse(time.DateOnly, scalar.NormaliseDay(typed))
	if err != nil || day.After(now.AddDate(0, 0, 1)) {
		errs["since"] = i18n.M("portal.past_date")
	}
	if end := day.AddDate(0, 0, 1); end.Before(now) {
		return end
	}
	return now
}

// enrol gives a customer access to the portal, which makes the customer a client. It invites the private owner or
// the company's administrators to create accounts.
func (i inviter) enrol(tx *store.Tx, customer Client, company companyDetails) (invitations []Invitation, err error) {
	err = tx.Exec(`INSERT INTO clients (customer, kind, tax_id, contract) VALUES (?, ?, ?, ?)`,
		customer.ID, customer.Kind, company.taxID, company.contract)
	if err != nil {
		return nil, err
	}
	people, role := company.administrators, authz.ClientAdministrator
	if customer.Kind == Owner {
		name := fmt.Sprintf("%.*s", maxPersonName, customer.Name)
		people, role = []auth.Identity{{Name: name, Email: customer.Email}}, authz.Owner
	}
	for _, person := range people {
		invitation, err := i.invite(tx, customer.ID, person, auth.Access{Role: role})
		if err != nil {
			return nil, err
		}
		invitations = append(invitations, invitation)
	}
	return invitations, audit.Record(tx, audit.Event{
		Account: i.by.Account, Action: "client.admitted", Subject: fmt.Sprintf("customer/%d", customer.ID),
	})
}

// assignFrom assigns a vehicle to a client, provided that no other client has it. Assigning the vehicle again
// updates the start of the ownership.
func assignFrom(tx *store.Tx, by authz.Principal, id int64, vin string, ownedFrom time.Time) error {
	current, err := Of(tx, vin)
	switch {
	case err != nil:
		return err
	case current == id && ownedFrom.Equal(tx.Now()):
		return nil
	case current != 0 && current != id:
		other, err := load(tx, current)
		return cmp.Or(err, form.Errors{"vins": i18n.M("client.vins.taken", "vin", vin, "name", other.Name)}.Err())
	}
	if err := Assign(tx, by, id, vin); err != nil {
		return err
	}
	return tx.Exec(`UPDATE client_vehicles
		SET check_at = 0, owned_from = max(?1, (SELECT owner_changed_at FROM vehicles WHERE vin = ?2)) WHERE vin = ?2`,
		ownedFrom, vin)
}
