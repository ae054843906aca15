package app

import (
	"github.com/milepost-log/milepost/desk/internal/app/pages/business"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
)

// ProfileServices holds the components that collect the business functions' data into one profile per customer.
type ProfileServices struct {
	FactImports *factimport.Service
	Identity    *identity.Service
	Profiles    *profiles.Service
}

func (d *Desk) buildProfileServices() {
	d.FactImports = &factimport.Service{DB: d.DB, Consent: d.Consent, Currency: d.currency}
	d.Identity = &identity.Service{DB: d.DB, Consent: d.Consent}
	d.Profiles = &profiles.Service{DB: d.DB, Vehicles: d.Facts.Store, Handovers: d.Handovers}
}

func (d *Desk) profilePages() business.ProfilePages {
	return business.ProfilePages{
		Pages: d.businessPages(), Customers: d.Customers, Imports: d.FactImports, Identity: d.Identity,
		Profiles: d.Profiles, Log: d.Log,
	}
}
