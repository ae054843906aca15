package desktest

import (
	"errors"
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// AddClient admits a company to the portal, assigns vehicles to it and returns its ID.
func (d *Desk) AddClient(name string, vins ...string) int64 {
	d.t.Helper()
	return d.addClient(clientaccounts.Company, name, vins)
}

// AddOwner admits a private owner of some vehicles to the portal, and signs that owner in.
func (d *Desk) AddOwner(name string, vins ...string) *User {
	d.t.Helper()
	return d.AddUser(authz.Principal{Name: name, Role: authz.Owner, Client: d.addClient(clientaccounts.Owner, name, vins)})
}

func (d *Desk) addClient(kind clientaccounts.Kind, name string, vins []string) (id int64) {
	d.t.Helper()
	Must(d.t, d.DB.Update(d.t.Context(), func(tx *store.Tx) (err error) {
		if id, err = customers.Create(tx, authz.Principal{}, customers.Contact{Name: name}); err != nil {
			return err
		}
		err = tx.Exec(`INSERT INTO clients (customer, kind) VALUES (?, ?)`, id, kind)
		for _, vin := range vins {
			err = errors.Join(err, clientaccounts.Assign(tx, authz.Principal{}, id, vin))
		}
		return err
	}))
	return id
}

// PortalUser returns a signed-in portal user who belongs to the given client.
func (d *Desk) PortalUser(client int64, role authz.Role) *User {
	d.t.Helper()
	return d.AddUser(authz.Principal{Name: role.Label().String(), Role: role, Client: client})
}

// PortalVisitor returns a user of the portal who is not signed in.
func (d *Desk) PortalVisitor() *User {
	u := d.Visitor()
	u.portal = true
	return u
}

// RegisterPortalKey registers the portal's shared signing key on the log.
func (d *Desk) RegisterPortalKey() {
	d.t.Helper()
	ctx := d.t.Context()
	setup, err := d.PortalAuth.PortalKey(ctx)
	Must(d.t, err)
	request, err := d.Auth.KeyRequest(ctx, authz.Principal{Role: authz.Administrator}, setup.Account)
	Must(d.t, err)
	Must(d.t, d.Cluster.AddKey(ctx, request))
}

// Site returns the address of the site that the user visits.
func (u *User) Site() *url.URL {
	if u.portal {
		return u.Desk.PortalURL
	}
	return u.Desk.URL
}

func (u *User) cookieName() string {
	if u.portal {
		return "portal" + u.Site().Port()
	}
	return "desk" + u.Site().Port()
}
